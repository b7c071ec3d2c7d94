//! Whole frames, as a gateway handles them.

use std::hint::black_box;

use bytes::{Buf, BufMut, Bytes, BytesMut};
use kafka_wire_codec::frame::{frame_request, read_frame_into};
use kafka_wire_codec::generated::dispatch::request_header_version;
use kafka_wire_codec::{Encodable, header};
use ours::frame::{RequestFrame, SIZE_LENGTH, Splitter, decode_request, encode_request};
use ours::{DecodeOptions, RequestHeader, RequestOwned};

use peers::inputs::{fetch, produce};
use peers::row::{CODEC, Input, Row, SCALES};

mod codec {
    pub use kafka_wire_codec::generated::fetch_request::FetchRequest;
    pub use kafka_wire_codec::generated::produce_request::ProduceRequest;
}

pub fn time() {
    let one_batch = |scale| produce(1, 1000 * scale);
    frames::<_, codec::ProduceRequest>("Produce v11, one batch", 11, one_batch);
    frames::<_, codec::FetchRequest>("Fetch v17", 17, fetch);
}

/// Decodes the header with kafka-wire-codec. Returns it with its version and the body.
fn codec_split(frame: &Bytes) -> (header::RequestHeader, i16, Bytes) {
    let mut body = frame.slice(SIZE_LENGTH..);
    let mut start = &body[..];
    let version = request_header_version(start.get_i16(), start.get_i16()).unwrap();
    (header::RequestHeader::decode(&mut body, version).unwrap(), version, body)
}

fn frames<M: RequestOwned, C: Encodable>(name: &'static str, version: i16, build: fn(usize) -> M) {
    let header = RequestHeader {
        request_api_key: M::API_KEY,
        request_api_version: version,
        client_id: Some("billing-1".into()),
        ..Default::default()
    };
    for scale in SCALES {
        let request = build(scale);
        let encode = || {
            let mut buf = Vec::new();
            encode_request(&header, black_box(&request), &mut buf).unwrap();
            buf
        };
        let frame = Bytes::from(encode());
        let input = Input { name, scale, bytes: frame.len() };

        let (codec_header, header_version, mut body) = codec_split(&frame);
        let codec = C::read_all(version, &mut body).unwrap();
        Row::new("encode_request, new Vec", input, encode)
            .against(CODEC, || {
                frame_request(&codec_header, header_version, black_box(&codec), version).unwrap()
            })
            .print();

        let options = DecodeOptions::new();
        let decode = || decode_request::<M>(black_box(&frame), &options).unwrap();
        Row::new("decode_request", input, decode)
            .against(CODEC, || {
                let (header, _, mut body) = codec_split(black_box(&frame));
                (header, C::read_all(version, &mut body).unwrap())
            })
            .print();

        undecoded(input, &frame);
    }
}

/// The calls that leave the body undecoded.
fn undecoded(input: Input, frame: &Bytes) {
    let split = || RequestFrame::from_bytes(black_box(frame)).unwrap();
    Row::new("RequestFrame::from_bytes", input, split)
        .against(CODEC, || codec_split(black_box(frame)))
        .print();

    let ours = split();
    let (header, version, body) = codec_split(frame);
    Row::new("RequestFrame::to_bytes", input, || black_box(&ours).to_bytes().unwrap())
        .against(CODEC, || {
            let size = black_box(&header).encoded_size(version) + body.len();
            let mut buf = BytesMut::with_capacity(SIZE_LENGTH + size);
            buf.put_u32(size as u32);
            header.encode(&mut buf, version);
            buf.extend_from_slice(&body);
            buf
        })
        .print();

    let mut splitter = Splitter::new(DecodeOptions::new());
    let mut buf = BytesMut::new();
    let next_frame = || {
        splitter.push(black_box(frame));
        splitter.next_frame().unwrap().unwrap()
    };
    Row::new("Splitter", input, next_frame)
        .against(CODEC, || read_frame_into(&mut black_box(&frame[..]), &mut buf).unwrap())
        .print();
}
