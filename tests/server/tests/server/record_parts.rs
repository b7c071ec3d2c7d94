//! Tests records that consist of several buffers.

use kafka_wire::bytes::Bytes;
use kafka_wire::messages::fetch::{FetchResponse, FetchableTopicResponse, PartitionData};
use kafka_wire::{KafkaMessage, Records};

fn encoded(records: Records) -> Vec<u8> {
    let partitions = vec![PartitionData { records: Some(records), ..Default::default() }];
    let responses = vec![FetchableTopicResponse { partitions, ..Default::default() }];
    FetchResponse { responses, ..Default::default() }.to_bytes(12).unwrap().to_vec()
}

#[test]
fn parts_are_read_and_encoded_as_their_concatenation() {
    let parts = [Bytes::from(vec![1; 2000]), Bytes::new(), Bytes::from_static(b"not a batch")];
    for count in 0..=parts.len() {
        let whole = Records::from(Bytes::from(parts[..count].concat()));
        let records = Records::from_parts(parts[..count].to_vec());
        assert_eq!(records.len(), whole.len());
        assert_eq!(encoded(records.clone()), encoded(whole.clone()));
        assert_eq!(records, whole);
    }
}
