//! Tests `default`, `entity` and `with` on a newtype.
#![allow(clippy::unwrap_used, reason = "tests fail by panicking")]

use std::fmt;
use std::net::IpAddr;
use std::str::FromStr;
use std::time::Duration;

use kafka_wire::evolution::{Level, Rule, compare};
use kafka_wire::inspect::schema_json;
use kafka_wire::schemas::OwnedMessage;
use kafka_wire::values::assert_round_trip;
use kafka_wire::{AsInt, AsString, DefaultValue, EntityType, KafkaMessage, Millis, Parsed};

use crate::encoding_checks::assert_wire_bytes;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, KafkaMessage)]
#[kafka(default = -1, entity = "brokerId")]
pub(crate) struct NodeId(pub(crate) i32);

#[derive(Debug, PartialEq, KafkaMessage)]
#[kafka(with = Parsed, default = "unknown", entity = "topicName")]
pub(crate) struct TopicName(String);

impl FromStr for TopicName {
    type Err = ();

    fn from_str(name: &str) -> Result<Self, ()> {
        if name.is_empty() || name.contains('/') { Err(()) } else { Ok(Self(name.to_owned())) }
    }
}

impl fmt::Display for TopicName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

#[derive(Debug, PartialEq, KafkaMessage)]
#[repr(i8)]
pub(crate) enum Policy {
    Keep,
    Delete,
    #[kafka(fallback)]
    Other(i8),
}

#[derive(Debug, PartialEq, KafkaMessage)]
struct Leader(NodeId);

#[derive(Debug, PartialEq, KafkaMessage)]
#[kafka(default = "r", entity = "groupId")]
struct Label<'a>(&'a str);

#[derive(Debug, PartialEq, KafkaMessage)]
#[kafka(default = 500)]
struct Timeout(#[kafka(with = Millis)] Duration);

#[derive(Debug, PartialEq, KafkaMessage)]
struct Epoch(#[kafka(with = AsInt<i8>)] u64);

#[derive(Debug, PartialEq, KafkaMessage)]
struct Host(#[kafka(with = AsString)] IpAddr);

#[test]
fn fields_inherit_the_default_and_entity_unless_they_have_their_own() {
    #[derive(Debug, PartialEq, KafkaMessage)]
    #[kafka(data, versions = "0-1", flexible = "1+")]
    struct Nodes<'a> {
        #[kafka(versions = "1+", tagged = 0)]
        leader: Leader,
        #[kafka(versions = "1+", tagged = 1, default = 0, entity = "nodePort")]
        own: NodeId,
        #[kafka(versions = "1+")]
        timeout: Timeout,
        voters: Vec<NodeId>,
        #[kafka(nullable = empty)]
        rack: Label<'a>,
        zone: Option<Label<'a>>,
    }

    let [leader, own, timeout, voters, _, zone] = Nodes::SCHEMA.root.fields else { panic!() };
    assert_eq!(
        (leader.default, leader.entity_type),
        (DefaultValue::Int(-1), Some(EntityType::BrokerId))
    );
    assert_eq!((own.default, own.entity_type), (DefaultValue::Int(0), Some(EntityType::NodePort)));
    assert_eq!(
        (voters.default, voters.entity_type),
        (DefaultValue::Unset, Some(EntityType::BrokerId))
    );
    assert_eq!((timeout.default, zone.default), (DefaultValue::Int(500), DefaultValue::Unset));

    let nodes = Nodes::from_slice(b"\0\0\0\0\xff\xff\xff\xff", 0).unwrap();
    assert_eq!(nodes, Nodes::default());
    assert_eq!((&nodes.leader, nodes.own), (&Leader(NodeId(-1)), NodeId(0)));
    assert_eq!((&nodes.rack, &nodes.zone), (&Label(""), &None));
    assert_eq!(nodes.to_bytes(1).unwrap(), &b"\0\0\x01\xf4\x01\x01\0\0"[..]);
    let zero = Nodes { leader: Leader(NodeId(0)), ..nodes };
    assert_eq!(zero.to_bytes(1).unwrap(), &b"\0\0\x01\xf4\x01\x01\0\x01\0\x04\0\0\0\0"[..]);
    assert_round_trip::<Nodes<'_>>();
}

#[test]
fn validated_newtype_rejects_a_bad_value_with_its_path() {
    #[derive(Debug, PartialEq, KafkaMessage)]
    #[kafka(data, versions = "0-1", flexible = "1+")]
    struct Topics {
        names: Vec<TopicName>,
        first: Option<TopicName>,
    }

    assert_wire_bytes(
        &Topics { names: vec!["a".parse().unwrap()], first: None },
        1,
        "02 0261 00 00",
    );
    let error = Topics::from_slice(b"\x03\x02a\x02/\0\0", 1).unwrap_err().to_string();
    assert_eq!(
        error,
        "Topics.names[1]: text is not valid for the field's type (offset 3, version 1)"
    );
    assert!(Topics::from_slice(b"\0\0\0\0\0\0", 0).is_err());
    assert_eq!(TopicName::default().0, "unknown");
}

#[test]
fn none_may_be_a_value_that_the_newtype_rejects() {
    #[derive(Debug, PartialEq, KafkaMessage)]
    #[kafka(data, versions = "0-1", flexible = "1+")]
    struct State {
        #[kafka(none = -1)]
        epoch: Option<Epoch>,
        #[kafka(optional, default = -2)]
        last: Option<Epoch>,
        #[kafka(none = empty)]
        topic: Option<TopicName>,
    }

    assert_wire_bytes(&State::default(), 0, "ff fe 0000");
    assert_wire_bytes(&State::default(), 1, "ff fe 01 00");
    let topic = Some(TopicName::default());
    assert_wire_bytes(
        &State { epoch: Some(Epoch(0)), last: Some(Epoch(0)), topic },
        1,
        "00 00 08756e6b6e6f776e 00",
    );
    assert!(State::from_slice(b"\xfe\0\x01\0", 1).is_err());
    assert_round_trip::<State>();
}

#[test]
fn placeholder_of_a_newtype_counts_as_its_default() {
    #[derive(Debug, PartialEq, KafkaMessage)]
    #[kafka(data, versions = "0-1", flexible = "none")]
    struct Node {
        #[kafka(versions = "1+")]
        host: Host,
    }

    assert_wire_bytes(&Node::default(), 0, "");
    assert!(Node { host: Host("::1".parse().unwrap()) }.to_bytes(0).is_err());
}

#[test]
fn evolution_check_finds_a_renumbered_enum_in_an_array_of_newtypes() {
    #[derive(KafkaMessage)]
    #[repr(i8)]
    enum Reordered {
        Delete,
        Keep,
        #[kafka(fallback)]
        Other(i8),
    }

    #[derive(KafkaMessage)]
    struct Wrapped<T>(T);

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none")]
    struct Entry<T> {
        /// What to do.
        actions: Vec<Wrapped<T>>,
    }

    let saved = OwnedMessage::parse(&schema_json(Entry::<Policy>::SCHEMA)).unwrap();
    assert_eq!(compare(&saved, &Entry::<Policy>::SCHEMA.into()), []);
    let found = compare(&saved, &Entry::<Reordered>::SCHEMA.into());
    let broken = found.iter().filter(|found| found.is_violation(Level::Wire));
    assert_eq!(
        broken.map(|found| found.key()).collect::<Vec<_>>(),
        ["Entry.Actions.Keep enum-number 0", "Entry.Actions.Delete enum-number 0"]
    );
    assert_eq!(compare(&Entry::<i8>::SCHEMA.into(), &saved)[0].rule, Rule::EnumUnchecked);
}

#[test]
fn evolution_check_finds_a_lost_version_of_stored_data() {
    let entry = |kind: &str, versions: &str| {
        let json = format!(
            r#"{{"type": "{kind}", "apiKey": 900, "name": "Entry", "validVersions": "{versions}", "flexibleVersions": "0+"}}"#
        );
        OwnedMessage::parse(&json).unwrap()
    };
    let breaks = |kind| compare(&entry(kind, "0-1"), &entry(kind, "1"))[0].breaks;
    assert_eq!([breaks("metadata"), breaks("response")], [Some(Level::Wire), None]);
}
