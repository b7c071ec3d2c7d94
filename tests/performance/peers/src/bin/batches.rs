//! Times reading, validating and building batches of 1, 16 and 1,000 records of 100 bytes. Prints the
//! median of 31 rounds in nanoseconds of thread CPU time. The feature `crc-fast` changes the checksum.

use std::hint::black_box;

use ours::Records;
use ours::records::{
    BatchOptions, Compression, Decompressor, RecordBatch, RecordBatchBuilder, ValidationOptions,
};
use peers::cpu_time::cpu_ns;
use peers::rounds::median;

const ROUNDS: usize = 31;
const ROUND_NS: u64 = 2_000_000;

/// A name, and the work that is timed.
pub type Row = (String, Box<dyn FnMut()>);

fn build(compression: Compression, values: &[String]) -> Vec<u8> {
    let options = BatchOptions::new().with_compression(compression);
    let mut builder = RecordBatchBuilder::new(options).expect("options");
    for (value, timestamp) in values.iter().zip(1_700_000_000_000..) {
        builder.append(timestamp, None, Some(value.as_bytes()), &[]).expect("a record");
    }
    builder.build().expect("a batch")
}

pub fn rows(codec: &str, count: u64) -> [Row; 3] {
    let compression = match codec {
        "gzip" => Compression::GZIP,
        "zstd" => Compression::ZSTD,
        _ => Compression::NONE,
    };
    let value = |id: u64| {
        let user = (id + 1).wrapping_mul(0x9e37_79b9_7f4a_7c15);
        format!(
            r#"{{"id":{id:08},"user":"{user:016x}","state":"created","note":"{:31}"}}"#,
            user % 997
        )
    };
    let values: Vec<String> = (0..count).map(value).collect();
    let bytes = build(compression, &values);
    let records = Records::from(bytes.clone());
    let (mut reader, mut validator) = (Decompressor::default(), Decompressor::default());
    let read = move || {
        reader.reset();
        let batch = RecordBatch::from_slice(black_box(&bytes)).expect("a batch");
        for record in &batch.records(&mut reader).expect("records") {
            black_box(record.expect("a record"));
        }
    };
    let validate = move || {
        validator.reset();
        let now = 1_700_000_000_000;
        let batch = ValidationOptions::new().validate(black_box(&records), 13, now, &mut validator);
        black_box(batch.expect("a good batch"));
    };
    let build = move || drop(black_box(build(compression, black_box(&values))));
    let name = |operation| format!("{codec}\t{count}\t{operation}");
    [
        (name("read"), Box::new(read)),
        (name("validate"), Box::new(validate)),
        (name("build"), Box::new(build)),
    ]
}

/// The time of one call, from as many as fill a round.
fn time(work: &mut dyn FnMut()) -> f64 {
    let (start, mut calls) = (cpu_ns(), 0);
    while cpu_ns() - start < ROUND_NS {
        // Doubles, so that the clock is read only a few times.
        (0..=calls).for_each(|_| work());
        calls += calls + 1;
    }
    (cpu_ns() - start) as f64 / f64::from(calls)
}

fn main() {
    println!("codec\trecords\toperation\tns");
    for codec in ["none", "gzip", "zstd"] {
        for (name, mut work) in [1, 16, 1000].into_iter().flat_map(|count| rows(codec, count)) {
            let mut times: Vec<f64> = (0..ROUNDS).map(|_| time(&mut work)).collect();
            println!("{name}\t{:.0}", median(&mut times));
        }
    }
}
