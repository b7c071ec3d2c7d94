//! Uncompressed batches whose records have headers.

use std::hint::black_box;

use bytes::{Bytes, BytesMut};
use kafka_protocol::records::{RecordBatchDecoder, RecordBatchEncoder, RecordEncodeOptions};
use ours::records::{Decompressor, RecordBatch, RecordBatchBuilder, RecordHeader};

use crate::row::{Input, PROTOCOL, Row, SCALES};

const HEADERS: [RecordHeader<'static>; 3] = [
    RecordHeader::new("traceparent", Some(&[b'7'; 55])),
    RecordHeader::new("content-type", Some(b"application/json")),
    RecordHeader::new("retry", None),
];

fn build(records: usize, value: &[u8]) -> Vec<u8> {
    let mut builder = RecordBatchBuilder::default();
    for timestamp in (1_700_000_000_000..).take(records) {
        let key = black_box(&b"order-81234"[..]);
        builder.append(timestamp, Some(key), Some(black_box(value)), black_box(&HEADERS)).unwrap();
    }
    builder.build().unwrap()
}

fn read(bytes: &Bytes) {
    let mut decompressor = Decompressor::default();
    let batch = RecordBatch::from_bytes(bytes).unwrap();
    for record in &batch.records(&mut decompressor).unwrap() {
        for header in record.unwrap().headers {
            black_box(&header);
        }
    }
}

pub fn time() {
    batches("values of 60 B", &[7; 60]);
    batches("values of 900 B", &[7; 900]);
}

fn batches(name: &'static str, value: &[u8]) {
    for scale in SCALES {
        let bytes = Bytes::from(build(scale, value));
        let input = Input { name, scale, bytes: bytes.len() };

        let decode = || RecordBatchDecoder::decode(&mut black_box(&bytes).clone()).unwrap();
        Row::new("read a batch with headers", input, || read(black_box(&bytes)))
            .against(PROTOCOL, decode)
            .print();

        // Building kafka-protocol's list of records is not timed.
        let set = decode();
        let options = RecordEncodeOptions { version: 2, compression: set.compression };
        Row::new("build a batch with headers", input, || build(scale, value))
            .against(PROTOCOL, || {
                let mut buf = BytesMut::new();
                RecordBatchEncoder::encode(&mut buf, black_box(&set.records), &options).unwrap();
                buf
            })
            .print();
    }
}
