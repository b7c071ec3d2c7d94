//! Record batches: with each compression codec, and uncompressed with headers.

use std::hint::black_box;

use bytes::{Bytes, BytesMut};
use kafka_protocol::records::{RecordBatchDecoder, RecordBatchEncoder, RecordEncodeOptions};
use ours::records::{
    BatchOptions, Compression, Decompressor, RecordBatch, RecordBatchBuilder, RecordHeader,
};
use peers::row::{Input, PROTOCOL, Row, SCALES};

const HEADERS: [RecordHeader<'static>; 3] = [
    RecordHeader::new("traceparent", Some(&[b'7'; 55])),
    RecordHeader::new("content-type", Some(b"application/json")),
    RecordHeader::new("retry", None),
];

pub fn time() {
    let plain = ["read a batch", "build a batch"];
    batches(plain, "values of 100 B", Compression::NONE, 100, &[]);

    let compressed = ["read a compressed batch", "build a compressed batch"];
    batches(compressed, "gzip", Compression::GZIP, 100, &[]);
    batches(compressed, "snappy", Compression::SNAPPY, 100, &[]);
    batches(compressed, "lz4", Compression::LZ4, 100, &[]);
    batches(compressed, "zstd", Compression::ZSTD, 100, &[]);

    let with_headers = ["read a batch with headers", "build a batch with headers"];
    batches(with_headers, "values of 60 B", Compression::NONE, 60, &HEADERS);
    batches(with_headers, "values of 900 B", Compression::NONE, 900, &HEADERS);
}

fn batches(
    [read_call, build_call]: [&'static str; 2],
    name: &'static str,
    compression: Compression,
    length: usize,
    headers: &[RecordHeader<'_>],
) {
    for scale in SCALES {
        let values: Vec<String> = (0..scale as u64).map(|id| event(id, length)).collect();
        let build = || build(compression, black_box(&values), black_box(headers));
        let bytes = Bytes::from(build());
        let input = Input { name, scale, bytes: bytes.len() };

        let mut decompressor = Decompressor::default();
        let decode = || RecordBatchDecoder::decode(&mut black_box(&bytes).clone()).unwrap();
        Row::new(read_call, input, || read(black_box(&bytes), &mut decompressor))
            .against(PROTOCOL, decode)
            .print();

        // Building kafka-protocol's list of records is not timed.
        let set = decode();
        let options = RecordEncodeOptions { version: 2, compression: set.compression };
        Row::new(build_call, input, build)
            .against(PROTOCOL, || {
                let mut buf = BytesMut::new();
                RecordBatchEncoder::encode(&mut buf, black_box(&set.records), &options).unwrap();
                buf
            })
            .print();
    }
}

/// JSON of `length` bytes, with an id that does not compress.
fn event(id: u64, length: usize) -> String {
    let user = (id + 1).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    let json = format!(r#"{{"id":{id},"user":"{user:016x}","state":"created"}}"#);
    format!("{json:length$}")
}

fn build(compression: Compression, values: &[String], headers: &[RecordHeader<'_>]) -> Vec<u8> {
    let options = BatchOptions::new().with_compression(compression);
    let mut builder = RecordBatchBuilder::new(options).unwrap();
    for (value, timestamp) in values.iter().zip(1_700_000_000_000..) {
        builder.append(timestamp, Some(b"order-81234"), Some(value.as_bytes()), headers).unwrap();
    }
    builder.build().unwrap()
}

fn read(bytes: &Bytes, decompressor: &mut Decompressor) {
    decompressor.reset();
    let batch = RecordBatch::from_bytes(bytes).unwrap();
    for record in &batch.records(decompressor).unwrap() {
        for header in black_box(record.unwrap()).headers {
            black_box(&header);
        }
    }
}
