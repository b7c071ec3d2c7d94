//! Tests record batches: reading, building, compression, hostile bytes.

#[path = "../../support/batch_bytes.rs"]
mod batch_bytes;
#[path = "../../support/batch_checksum.rs"]
mod batch_checksum;
mod batch_index;
#[path = "../../support/batch_json.rs"]
mod batch_json;
mod building;
mod checksums;
mod codecs;
mod committed;
#[path = "../../support/committed.rs"]
mod committed_support;
mod compaction;
#[path = "../../support/compressed_record.rs"]
mod compressed_record;
mod corrupt_output;
#[path = "../../support/counting.rs"]
mod counting;
mod custom_compression;
mod errors;
mod gzip;
mod header_fields;
mod hostile;
mod inspect_tree;
#[path = "../catalogue/lines.rs"]
#[allow(dead_code, reason = "not all of it is used here")]
mod lines;
mod properties;
mod reading;
mod repair;
mod reuse;
mod round_trip;
#[path = "../../support/seeded.rs"]
mod seeded;
mod stricter_than_kafka;
mod validation;
mod varints;

use counting::Counting;

#[global_allocator]
static ALLOCATOR: Counting = Counting;
