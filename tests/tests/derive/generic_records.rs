//! Tests that a generic record enum is checked even if a program only encodes it.

use std::assert_matches;
use std::path::Path;

use kafka_wire::KafkaMessage;
use kafka_wire::logs::{ConsumerOffsetsRecord, LogRecords};
use kafka_wire::messages::{OffsetCommitKey, OffsetCommitValue};

use crate::rustc::diagnose_program;

#[test]
fn mismatched_key_and_value_do_not_compile() {
    let program = "
        use kafka_wire::{KafkaMessage, logs::LogRecords, messages::*};

        #[derive(KafkaMessage)]
        #[kafka(records)]
        enum Log<V> {
            Offset(OffsetCommitKey, Option<V>),
        }

        fn main() {
            let _ = Log::<GroupMetadataValue>::Offset(Default::default(), None).to_bytes(0);
        }";
    let found = diagnose_program("generic_records", Path::new("."), program, &[]);
    let errors = Vec::from_iter(found.iter().filter(|it| it.is_error).map(|it| &it.message));
    assert_matches!(errors[..], [only] if only.contains("record type mismatch"));
}

#[test]
fn valid_records_encode_even_if_decoding_could_not_tell_the_variants_apart() {
    #[derive(KafkaMessage)]
    #[kafka(records)]
    #[allow(dead_code, reason = "the second variant only has to compile")]
    enum Log<V> {
        Offset(OffsetCommitKey, Option<V>),
        SameType(OffsetCommitKey, Option<OffsetCommitValue>),
    }

    let own = Log::Offset(OffsetCommitKey::default(), Some(OffsetCommitValue::default()));
    let built_in =
        ConsumerOffsetsRecord::OffsetCommit(Default::default(), Some(Default::default()));
    assert_eq!(own.to_bytes(3), built_in.to_bytes(3));
}
