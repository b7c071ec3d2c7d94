//! The methods of a message.

use std::hint::black_box;

use bytes::{Bytes, BytesMut};
use kafka_protocol::messages as protocol;
use kafka_protocol::protocol::{Decodable, Encodable};
use kafka_wire_codec::EncodableZeroCopy;
use ours::{KafkaMessageOwned, Writer};

use peers::inputs::*;
use peers::row::{CODEC, Input, PROTOCOL, Row, SCALES};

mod codec {
    pub use kafka_wire_codec::generated::describe_configs_response::DescribeConfigsResponse;
    pub use kafka_wire_codec::generated::end_quorum_epoch_request::EndQuorumEpochRequest;
    pub use kafka_wire_codec::generated::fetch_request::FetchRequest;
    pub use kafka_wire_codec::generated::fetch_response::FetchResponse;
    pub use kafka_wire_codec::generated::join_group_response::JoinGroupResponse;
    pub use kafka_wire_codec::generated::list_offsets_response::ListOffsetsResponse;
    pub use kafka_wire_codec::generated::metadata_response::MetadataResponse;
    pub use kafka_wire_codec::generated::offset_commit_request::OffsetCommitRequest;
    pub use kafka_wire_codec::generated::produce_request::ProduceRequest;
}

pub fn time() {
    let time = methods::<_, codec::ProduceRequest, protocol::ProduceRequest>;
    time("Produce v11, one batch", 11, &|scale| produce(1, 1000 * scale));
    time("Produce v11, batches of 70 B", 11, &|scale| produce(scale, 70));
    time("Produce v7, batches of 600 B", 7, &|scale| produce(scale, 600));

    let time = methods::<_, codec::FetchResponse, protocol::FetchResponse>;
    time("Fetch response v17, batches of 1.2 KB", 17, &|scale| fetch_response(scale, 1200));
    time("Fetch response v11, no records", 11, &|scale| fetch_response(scale, 0));

    let time = methods::<_, codec::FetchRequest, protocol::FetchRequest>;
    time("Fetch v17", 17, &fetch);

    let time = methods::<_, codec::MetadataResponse, protocol::MetadataResponse>;
    time("Metadata response v12", 12, &|scale| metadata_response(12 * scale));

    let time = methods::<_, codec::OffsetCommitRequest, protocol::OffsetCommitRequest>;
    time("OffsetCommit v9", 9, &offset_commit);

    let time = methods::<_, codec::EndQuorumEpochRequest, protocol::EndQuorumEpochRequest>;
    time("EndQuorumEpoch v1", 1, &end_quorum_epoch);

    let time = methods::<_, codec::ListOffsetsResponse, protocol::ListOffsetsResponse>;
    time("ListOffsets response v8", 8, &list_offsets_response);

    let time = methods::<_, codec::JoinGroupResponse, protocol::JoinGroupResponse>;
    time("JoinGroup response v9", 9, &join_group_response);

    let time = methods::<_, codec::DescribeConfigsResponse, protocol::DescribeConfigsResponse>;
    time("DescribeConfigs response v4", 4, &describe_configs_response);
}

/// The same message in each library.
struct Values<M, C, P> {
    input: Input,
    version: i16,
    ours: M,
    codec: C,
    protocol: P,
}

fn methods<M, C, P>(name: &'static str, version: i16, build: &dyn Fn(usize) -> M)
where
    M: KafkaMessageOwned + Clone,
    C: EncodableZeroCopy + Clone + Default,
    P: Encodable + Decodable + Clone + Default,
{
    for scale in SCALES {
        let bytes = build(scale).to_bytes(version).unwrap();
        let values = Values {
            input: Input { name, scale, bytes: bytes.len() },
            version,
            ours: M::from_bytes(&bytes, version).unwrap(),
            codec: C::read_all(version, &mut bytes.clone()).unwrap(),
            protocol: P::decode(&mut bytes.clone(), version).unwrap(),
        };
        assert_eq!(values.codec.to_bytes(version).unwrap(), bytes);

        values.decode(&bytes);
        values.encode_to_new_buffer();
        values.encode_to_reused_buffer();
        values.construct();
    }
}

impl<M, C, P> Values<M, C, P>
where
    M: KafkaMessageOwned + Clone,
    C: EncodableZeroCopy + Clone + Default,
    P: Encodable + Decodable + Clone + Default,
{
    fn decode(&self, bytes: &Bytes) {
        let Self { input, version, .. } = *self;
        let shared = || black_box(bytes).clone();
        Row::new("from_bytes", input, || M::from_bytes(black_box(bytes), version).unwrap())
            .against(CODEC, || C::read_all(version, &mut shared()).unwrap())
            .against(PROTOCOL, || P::decode(&mut shared(), version).unwrap())
            .print();

        let slice = || black_box(&bytes[..]);
        Row::new("from_slice", input, || M::from_slice(slice(), version).unwrap())
            .against(CODEC, || C::read_all(version, &mut Bytes::copy_from_slice(slice())).unwrap())
            .against(PROTOCOL, || P::decode(&mut slice(), version).unwrap())
            .print();
    }

    fn encode_to_new_buffer(&self) {
        let Self { input, version, ref ours, ref codec, ref protocol } = *self;
        Row::new("to_bytes", input, || black_box(ours).to_bytes(version).unwrap())
            .against(CODEC, || black_box(codec).to_bytes(version).unwrap())
            .against(PROTOCOL, || {
                let mut buf = BytesMut::with_capacity(protocol.compute_size(version).unwrap());
                black_box(protocol).encode(&mut buf, version).unwrap();
                buf
            })
            .print();

        Row::new("to_segments", input, || black_box(ours).to_segments(version).unwrap())
            .against(CODEC, || black_box(codec).to_segments(version).unwrap().into_segments())
            .print();

        Row::new("encoded_len", input, || black_box(ours).encoded_len(version).unwrap())
            .against(CODEC, || black_box(codec).wire_size(version).unwrap())
            .against(PROTOCOL, || black_box(protocol).compute_size(version).unwrap())
            .print();
    }

    fn encode_to_reused_buffer(&self) {
        let Self { input, version, ref ours, .. } = *self;
        let mut buf = Vec::new();
        let row = Row::new("encode_into", input, move || {
            buf.clear();
            black_box(ours).encode_into(version, black_box(&mut buf)).unwrap();
        });
        self.against_reused_buffers(row).print();

        let mut buf = BytesMut::new();
        let row = Row::new("Writer::append_to", input, move || {
            buf.clear();
            let write = |writer: &mut Writer| black_box(ours).write(writer, version);
            Writer::append_to(black_box(&mut buf), write).unwrap();
        });
        self.against_reused_buffers(row).print();
    }

    fn against_reused_buffers<'a>(&'a self, row: Row<'a>) -> Row<'a> {
        let mut codec_buf = BytesMut::new();
        let mut protocol_buf = BytesMut::new();
        row.against(CODEC, move || {
            codec_buf.clear();
            black_box(&self.codec).write(self.version, black_box(&mut codec_buf)).unwrap();
        })
        .against(PROTOCOL, move || {
            protocol_buf.clear();
            black_box(&self.protocol).encode(black_box(&mut protocol_buf), self.version).unwrap();
        })
    }

    fn construct(&self) {
        Row::new("Clone", self.input, || black_box(&self.ours).clone())
            .against(CODEC, || black_box(&self.codec).clone())
            .against(PROTOCOL, || black_box(&self.protocol).clone())
            .print();

        if self.input.scale == 1 {
            Row::new("Default", self.input, M::default)
                .against(CODEC, C::default)
                .against(PROTOCOL, P::default)
                .print();
        }
    }
}
