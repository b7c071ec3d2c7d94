//! Tests `--guess` on unidentified bytes.

use kafka_wire::messages::{ConsumerProtocolSubscription, ListGroupsResponse, TopicRecord};
use kafka_wire::{KafkaMessage, version_prefixed};

use crate::explain::{REQUEST, explain, hex, objects};

#[test]
fn guess_identifies_a_request_frame_and_prints_its_reasons() {
    let run = explain(&["--guess", REQUEST], b"");
    assert_eq!(run.code, Some(0));
    let first = run.out.lines().next().expect("a guess");
    assert_eq!(
        first,
        "EndQuorumEpochRequest v1, frame: the size fits; the header says api key 54 and version 1; \
         readable: \"client\"; 3 lengths fit"
    );
}

#[test]
fn guess_identifies_the_type_of_messages_without_a_header() {
    let groups =
        ["billing", "shipping"].map(|name| kafka_wire::messages::list_groups::ListedGroup {
            group_id: name.into(),
            protocol_type: "consumer".into(),
            group_state: "Stable".into(),
            group_type: "classic".into(),
            ..Default::default()
        });
    let response = ListGroupsResponse { groups: groups.into(), ..Default::default() };
    let mut subscription = Vec::new();
    let topics = vec!["orders".into(), "customers".into()];
    let message = ConsumerProtocolSubscription { topics, ..Default::default() };
    version_prefixed::encode(&message, 3, &mut subscription).expect("a subscription");
    let mut topic = Vec::new();
    let record = TopicRecord { name: "orders".into(), ..Default::default() };
    kafka_wire::metadata_record::encode(&record, 0, &mut topic).expect("a record");
    for (bytes, message, form) in [
        (response.to_bytes(5).expect("a response").to_vec(), "ListGroupsResponse", "body"),
        (subscription, "ConsumerProtocolSubscription", "prefixed"),
        (topic, "TopicRecord", "metadata-record"),
    ] {
        let run = explain(&["--guess", "--json", &hex(&bytes)], b"");
        assert_eq!(run.code, Some(0));
        let first = &objects(&run)[0];
        assert_eq!((&first["message"], &first["form"]), (&message.into(), &form.into()), "{first}");
        assert!(first["reasons"].as_array().is_some_and(|reasons| !reasons.is_empty()), "{first}");
    }
}

#[test]
fn guess_exits_with_1_if_no_known_message_decodes_the_input() {
    let run = explain(&["--guess", &hex(&[0xff; 30])], b"");
    assert_eq!(run.code, Some(1), "{}", run.out);
    assert!(run.err.contains("no known message matches the whole input"));
}
