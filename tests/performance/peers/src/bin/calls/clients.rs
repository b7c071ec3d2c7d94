//! A client's round trip over loopback TCP. Only the client's thread is timed.

use std::hint::black_box;
use std::io::Write;
use std::net::{TcpListener, TcpStream};

use bytes::{Bytes, BytesMut};
use kafka_wire_codec::frame::{
    EncodedFrame, frame_request_zero_copy, read_frame_into, read_frame_into_async,
};
use kafka_wire_codec::header::{RequestHeader, ResponseHeader};
use kafka_wire_codec::{Encodable, EncodableZeroCopy};
use ours::frame::{SIZE_LENGTH, encode_response};
use ours::{KafkaMessageOwned, RequestOwned, SupportedVersions, VersionRange};
use tokio::io::{AsyncWriteExt, BufStream};

use peers::inputs::*;
use peers::row::{CODEC, Input, Row, SCALES};

mod codec {
    pub use kafka_wire_codec::generated::fetch_request::FetchRequest;
    pub use kafka_wire_codec::generated::fetch_response::FetchResponse;
    pub use kafka_wire_codec::generated::list_offsets_request::ListOffsetsRequest;
    pub use kafka_wire_codec::generated::list_offsets_response::ListOffsetsResponse;
    pub use kafka_wire_codec::generated::produce_request::ProduceRequest;
    pub use kafka_wire_codec::generated::produce_response::ProduceResponse;
}

const CLIENT_ID: &str = "billing-1";

pub fn time() {
    let time = round_trips::<_, codec::ProduceRequest, codec::ProduceResponse>;
    time("Produce v13, one batch", 13, &|scale| (produce(1, 1000 * scale), produce_response(1)));
    time("Produce v13, batches of 70 B", 13, &|scale| {
        (produce(scale, 70), produce_response(scale))
    });

    let time = round_trips::<_, codec::FetchRequest, codec::FetchResponse>;
    time("Fetch v17, one batch", 17, &|scale| (fetch(1), fetch_response(1, 1000 * scale)));
    time("Fetch v17, no records", 17, &|scale| (fetch(scale), fetch_response(scale, 0)));

    let time = round_trips::<_, codec::ListOffsetsRequest, codec::ListOffsetsResponse>;
    time("ListOffsets v8", 8, &|scale| (list_offsets(scale), list_offsets_response(scale)));
}

/// Connects to a new thread that sends `response` for every request.
fn connect(response: &[u8]) -> TcpStream {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let client = TcpStream::connect(listener.local_addr().unwrap()).unwrap();
    let (mut server, _) = listener.accept().unwrap();
    client.set_nodelay(true).unwrap();
    server.set_nodelay(true).unwrap();

    let mut response = response.to_vec();
    std::thread::spawn(move || {
        let mut buf = BytesMut::new();
        while let Ok(request) = read_frame_into(&mut server, &mut buf) {
            let correlation_id = &request[4..8];
            response[SIZE_LENGTH..][..4].copy_from_slice(correlation_id);
            server.write_all(&response).unwrap();
        }
    });
    client
}

fn connect_async(response: &[u8]) -> tokio::net::TcpStream {
    let stream = connect(response);
    stream.set_nonblocking(true).unwrap();
    tokio::net::TcpStream::from_std(stream).unwrap()
}

fn codec_frame<C: EncodableZeroCopy>(request: &C, api_version: i16) -> EncodedFrame {
    let header = RequestHeader {
        api_key: C::API_KEY,
        api_version,
        correlation_id: 1,
        client_id: Some(CLIENT_ID.into()),
        tagged_fields: Vec::new(),
    };
    frame_request_zero_copy(&header, 2, request, api_version).unwrap()
}

fn codec_response<R: Encodable>(mut frame: Bytes, version: i16) -> R {
    ResponseHeader::decode(&mut frame, 1).unwrap();
    R::read_all(version, &mut frame).unwrap()
}

type Exchange<M> = (M, <M as ours::Request>::Response);

fn round_trips<M, C, R>(name: &'static str, version: i16, build: &dyn Fn(usize) -> Exchange<M>)
where
    M: RequestOwned<Response: KafkaMessageOwned>,
    C: EncodableZeroCopy,
    R: Encodable,
{
    let runtime = tokio::runtime::Builder::new_current_thread().enable_io().build().unwrap();
    let _context = runtime.enter();
    let supported: SupportedVersions =
        [(M::API_KEY, VersionRange::new(0, version))].into_iter().collect();

    for scale in SCALES {
        let (request, response) = build(scale);
        let mut frame = Vec::new();
        encode_response(&Default::default(), &response, version, &mut frame).unwrap();
        let mut body = request.to_bytes(version).unwrap();
        let input = Input { name, scale, bytes: body.len() + frame.len() };
        let codec = C::read_all(version, &mut body).unwrap();
        let mut buf = BytesMut::new();

        let mut client = ours::blocking::Client::new(connect(&frame), Some(CLIENT_ID.into()));
        client.inner().set_supported(supported.clone());
        // kafka-wire-codec reads and writes the size prefix separately, so it gets buffers.
        let stream = connect(&frame);
        let mut reader = std::io::BufReader::new(&stream);
        let mut writer = std::io::BufWriter::new(&stream);
        Row::new("blocking::Client::send", input, || client.send(black_box(&request)).unwrap())
            .against(CODEC, || {
                codec_frame(black_box(&codec), version).write_to(&mut writer).unwrap();
                writer.flush().unwrap();
                codec_response::<R>(read_frame_into(&mut reader, &mut buf).unwrap(), version)
            })
            .print();

        let mut client = ours::tokio::Client::new(connect_async(&frame), Some(CLIENT_ID.into()));
        client.inner().set_supported(supported.clone());
        let send = || runtime.block_on(client.send(black_box(&request))).unwrap();
        let mut stream = BufStream::new(connect_async(&frame));
        let mut codec_send = async || {
            codec_frame(black_box(&codec), version).write_to_async(&mut stream).await.unwrap();
            stream.flush().await.unwrap();
            let frame = read_frame_into_async(&mut stream, &mut buf).await.unwrap();
            codec_response::<R>(frame, version)
        };
        Row::new("tokio::Client::send", input, send)
            .against(CODEC, || runtime.block_on(codec_send()))
            .print();
    }
}
