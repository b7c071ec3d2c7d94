//! Tests fields whose adapter rejects zero or empty, so that they have a placeholder.
#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "tests fail by panicking")]

use std::cell::Cell;
use std::collections::BTreeSet;
use std::fmt;
use std::net::{IpAddr, SocketAddr};
use std::num::NonZero;
use std::str::FromStr;
use std::sync::atomic::{AtomicI16, Ordering};

use kafka_wire::evolution::{Level, compare};
use kafka_wire::gateway::Refusal;
use kafka_wire::inspect::{self, schema_json};
use kafka_wire::schemas::OwnedMessage;

use kafka_wire::{
    Adapter, AsBytes, AsInt, AsSet, AsString, Codec, Converted, DecodeError, DecodeOptions,
    DefaultValue, Each, EncodeError, ErrorCode, FieldType, KafkaMessage, MessageSchema, Parsed,
    Reader, Writer, json,
};

use crate::encoding_checks::assert_wire_bytes;

/// A positive number, whose `Default` is `USUAL`.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct Replicas<const USUAL: i16>(pub(crate) i16);

impl<const USUAL: i16> Default for Replicas<USUAL> {
    fn default() -> Self {
        Self(USUAL)
    }
}

impl<const USUAL: i16> From<Replicas<USUAL>> for i16 {
    fn from(replicas: Replicas<USUAL>) -> Self {
        replicas.0
    }
}

impl<const USUAL: i16> TryFrom<i16> for Replicas<USUAL> {
    type Error = String;

    fn try_from(count: i16) -> Result<Self, String> {
        if count > 0 { Ok(Self(count)) } else { Err(format!("{count} is not positive")) }
    }
}

thread_local!(static PARSED: Cell<usize> = const { Cell::new(0) });

#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub(crate) enum Retention {
    #[default]
    Keep,
    Delete,
}

impl fmt::Display for Retention {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(self, f)
    }
}

impl FromStr for Retention {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        PARSED.set(PARSED.get() + 1);
        match text {
            "Keep" => Ok(Self::Keep),
            "Delete" => Ok(Self::Delete),
            _ => Err(format!("no retention is called '{text}'")),
        }
    }
}

#[derive(Debug, Clone, PartialEq, KafkaMessage)]
pub(crate) struct Host(#[kafka(with = AsString)] pub(crate) IpAddr);

#[derive(KafkaMessage)]
pub(crate) struct Endpoint {
    host: String,
    port: i32,
}

/// The placeholder has the port `PORT`.
pub(crate) struct AsEndpoint<const PORT: u16 = 0>;

impl<const PORT: u16> Adapter<SocketAddr> for AsEndpoint<PORT> {
    type Wire = Endpoint;

    fn to_wire(address: &SocketAddr) -> Result<Endpoint, &'static str> {
        Ok(Endpoint { host: address.ip().to_string(), port: address.port().into() })
    }
    fn from_wire(Endpoint { host, port }: Endpoint) -> Result<SocketAddr, &'static str> {
        let port = port.try_into().map_err(|_| "not a port")?;
        Ok(SocketAddr::new(host.parse().map_err(|_| "not an address")?, port))
    }
    fn placeholder() -> SocketAddr {
        ([0; 4], PORT).into()
    }
}

/// Declares the message `$name`, which is called `Stored` in its schema.
macro_rules! stored {
    ($name:ident { $($field:tt)+ }) => {
        #[derive(Debug, PartialEq, KafkaMessage)]
        #[kafka(data, versions = "0-1", flexible = "0+", name = "Stored")]
        struct $name { $($field)+ }
    };
}

fn exported(schema: &MessageSchema) -> &'static MessageSchema {
    OwnedMessage::parse(&schema_json(schema)).unwrap().leak()
}

/// The changes from the export of `old` to `new` that break the wire format.
pub(crate) fn breaks(old: &MessageSchema, new: &MessageSchema) -> Vec<String> {
    let found = compare(&OwnedMessage::parse(&schema_json(old)).unwrap(), &new.into());
    found.iter().filter(|it| it.is_violation(Level::Wire)).map(|it| it.key()).collect()
}

#[test]
fn tagged_placeholder_is_sent_and_an_absent_tag_still_decodes_to_it() {
    stored!(Old { #[kafka(tagged = 0, with = Converted<i16>)] replicas: Replicas<3> });
    stored!(New { #[kafka(tagged = 0, with = Converted<i16>)] replicas: Replicas<5> });

    assert_wire_bytes(&Old::default(), 0, "01 00 02 0003");
    assert_eq!(New::from_bytes(&Old::default().to_bytes(0).unwrap(), 0).unwrap().replicas.0, 3);
    assert_eq!(Old::from_slice(b"\0", 0).unwrap().replicas.0, 3);
}

#[derive(Debug, PartialEq, KafkaMessage)]
struct Node {
    #[kafka(with = AsInt<i8>)]
    parts: NonZero<u8>,
    host: Host,
}

#[test]
fn tagged_struct_of_placeholders_is_sent_and_an_absent_tag_still_decodes_to_it() {
    stored!(Moved {
        #[kafka(versions = "1+", tagged = 0)]
        leader: Node
    });

    assert_wire_bytes(&Moved::default(), 0, "00");
    assert_wire_bytes(&Moved::default(), 1, "01 00 0a 01 08302e302e302e30 00");
    assert_eq!(Moved::from_slice(b"\0", 1).unwrap(), Moved::default());
}

#[test]
fn struct_of_placeholders_can_stand_for_none() {
    stored!(Led {
        #[kafka(none = empty)] leader: Option<Node>,
        #[kafka(versions = "1+", optional, default = empty)] next: Option<Node>,
    });

    assert_wire_bytes(&Led::default(), 0, "01 08302e302e302e30 00 00");
    assert!(Led { leader: Some(Node::default()), next: None }.to_bytes(0).is_err());
    assert!(Led { leader: None, next: Some(Node::default()) }.to_bytes(0).is_ok());
}

#[test]
fn none_survives_if_its_struct_has_an_optional_struct_of_placeholders() {
    #[derive(Debug, PartialEq, KafkaMessage)]
    struct Replication {
        #[kafka(with = AsInt<i8>)]
        factor: NonZero<u8>,
    }
    #[derive(Debug, PartialEq, KafkaMessage)]
    struct Settings {
        #[kafka(optional, default = empty)]
        replication: Option<Replication>,
    }
    #[derive(Debug, PartialEq, KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none")]
    struct Topic {
        #[kafka(none = empty)]
        settings: Option<Settings>,
    }

    assert_wire_bytes(&Topic { settings: None }, 0, "01");
    let replication = Some(Replication { factor: NonZero::new(2).unwrap() });
    assert_wire_bytes(&Topic { settings: Some(Settings { replication }) }, 0, "02");
}

#[test]
fn evolution_check_reports_a_changed_placeholder_in_a_tagged_struct() {
    #[derive(Debug, PartialEq, KafkaMessage)]
    #[kafka(name = "Policy")]
    struct Policy<const USUAL: i16> {
        #[kafka(with = Converted<i16>)]
        replicas: Replicas<USUAL>,
    }
    stored!(Three { #[kafka(tagged = 0)] policy: Policy<3> });
    stored!(Five { #[kafka(tagged = 0)] policy: Policy<5> });

    assert_eq!(breaks(Three::SCHEMA, Five::SCHEMA), ["Stored.Policy.Replicas default 0-1"]);
}

#[test]
fn evolution_check_reports_a_changed_placeholder() {
    stored!(Three { #[kafka(tagged = 0, with = Converted<i16>)] value: Replicas<3> });
    stored!(Five { #[kafka(tagged = 0, with = Converted<i16>)] value: Replicas<5> });
    stored!(Stated { #[kafka(tagged = 0, with = Converted<i16>, default = 3)] value: Replicas<5> });
    stored!(Plain {
        #[kafka(tagged = 0)]
        value: i16
    });
    stored!(Port0 {
        #[kafka(versions = "1+", with = AsEndpoint<0>)]
        value: SocketAddr
    });
    stored!(Port1 {
        #[kafka(versions = "1+", with = AsEndpoint<1>)]
        value: SocketAddr
    });

    let changed = ["Stored.Value default 0-1"];
    assert_eq!(breaks(Three::SCHEMA, Five::SCHEMA), changed);
    assert_eq!(breaks(Three::SCHEMA, Plain::SCHEMA), changed);
    assert_eq!(breaks(Plain::SCHEMA, Three::SCHEMA), changed);
    assert_eq!(breaks(Port0::SCHEMA, Port1::SCHEMA), changed);
    assert_eq!(breaks(Three::SCHEMA, Stated::SCHEMA), [""; 0]);
}

#[test]
fn evolution_check_reports_a_type_that_rejects_stored_values() {
    stored!(Text { value: String });
    stored!(Address { value: Host });
    stored!(List { value: Vec<i8> });
    stored!(Set { #[kafka(with = AsSet)] value: BTreeSet<i8> });

    assert_eq!(breaks(Text::SCHEMA, Address::SCHEMA), ["Stored.Value default 0-1"]);
    assert_eq!(breaks(List::SCHEMA, Set::SCHEMA), ["Stored.Value type 0-1"]);
    assert_eq!(breaks(Set::SCHEMA, List::SCHEMA), ["Stored.Value type 0-1"]);
}

#[test]
fn error_response_in_kafkas_layout_has_the_placeholder_of_a_struct() {
    #[derive(Debug, KafkaMessage)]
    #[kafka(response, api_key = 10, versions = "0", flexible = "3+")]
    struct Found {
        error_code: ErrorCode,
        node_id: i32,
        #[kafka(with = AsEndpoint)]
        address: SocketAddr,
    }
    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 10, versions = "0", flexible = "3+", response = Found)]
    struct FindRequest {
        key: String,
    }

    let refusal = Refusal::new(ErrorCode::COORDINATOR_NOT_AVAILABLE, None);
    let body = refusal.answer_message(&FindRequest::default(), 0).unwrap().unwrap();
    let found = Found::from_bytes(&body, 0).unwrap();
    assert_eq!((found.error_code, found.node_id), (ErrorCode::COORDINATOR_NOT_AVAILABLE, -1));
}

#[test]
fn export_gives_the_error_response_of_the_derived_schema() {
    #[derive(KafkaMessage)]
    struct Wanted {
        name: String,
        #[kafka(with = AsInt<i32>)]
        shard: NonZero<u32>,
    }
    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 20_000, versions = "0", flexible = "0+", response = LockResponse)]
    struct LockRequest {
        locks: Vec<Wanted>,
    }
    #[derive(KafkaMessage)]
    struct Granted {
        name: String,
        #[kafka(with = AsInt<i32>)]
        shard: NonZero<u32>,
        error_code: ErrorCode,
        #[kafka(with = AsBytes)]
        token: [u8; 4],
        #[kafka(with = AsEndpoint)]
        holder: SocketAddr,
    }
    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 20_000, versions = "0", flexible = "0+")]
    struct LockResponse {
        locks: Vec<Granted>,
    }

    let shard = NonZero::new(7).unwrap();
    let request = LockRequest { locks: vec![Wanted { name: "a".to_owned(), shard }] };
    let refusal = Refusal::new(ErrorCode::POLICY_VIOLATION, None);
    let derived = refusal.answer_message(&request, 0).unwrap().unwrap();
    assert_eq!(LockResponse::from_bytes(&derived, 0).unwrap().locks[0].shard, shard);

    let [asked, answered] = [LockRequest::SCHEMA, LockResponse::SCHEMA].map(exported);
    let body = request.to_bytes(0).unwrap();
    let loaded = refusal.answer(asked, answered, 0, &body, &DecodeOptions::new());
    assert_eq!(loaded.unwrap().unwrap(), derived);
}

#[test]
fn export_keeps_the_tag_of_a_placeholder_present_or_absent() {
    stored!(Kept {
        #[kafka(tagged = 0, with = Converted<i16>)] replicas: Replicas<3>, #[kafka(tagged = 1)] node: Node });

    let schema = exported(Kept::SCHEMA);
    for bytes in [Kept::default().to_bytes(0).unwrap().to_vec(), vec![0]] {
        let read = inspect::read(schema, &bytes, 0, &DecodeOptions::new()).unwrap();
        assert_eq!(inspect::write(schema, &read, 0).unwrap(), bytes);
    }
}

#[test]
fn default_is_checked_once_and_not_for_every_value() {
    #[derive(Debug, Clone, PartialEq, KafkaMessage)]
    #[kafka(default = "Keep")]
    struct Policy(#[kafka(with = Parsed)] Retention);
    #[derive(Debug, Clone, PartialEq, KafkaMessage)]
    struct Row {
        #[kafka(with = Parsed, default = "Keep")]
        stated: Retention,
        #[kafka(with = Parsed, versions = "1+")]
        absent: Retention,
        #[kafka(none = empty)]
        none: Option<Policy>,
    }
    stored!(Table { policies: Vec<Policy>, rows: Vec<Row> });

    let table = Table { policies: vec![Policy::default(); 1000], rows: vec![Row::default(); 1000] };
    PARSED.set(0);
    let bytes = table.to_bytes(0).unwrap();
    assert!(PARSED.replace(0) < 10);
    assert_eq!(Table::from_bytes(&bytes, 0).unwrap(), table);
    assert!((2000..2010).contains(&PARSED.get()), "{}", PARSED.get());
}

#[test]
fn each_instantiation_has_its_own_verdict_on_a_default() {
    struct AtLeast<const MIN: i8>;

    impl<const MIN: i8> Adapter<i8> for AtLeast<MIN> {
        type Wire = i8;

        fn to_wire(number: &i8) -> Result<i8, &'static str> {
            Ok(*number)
        }
        fn from_wire(number: i8) -> Result<i8, &'static str> {
            if number < MIN { Err("too small") } else { Ok(number) }
        }
        fn placeholder() -> i8 {
            MIN
        }
    }

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none")]
    struct Limit<const MIN: i8> {
        #[kafka(with = AtLeast<{ MIN }>, default = 1)]
        value: i8,
    }

    for _ in 0..2 {
        assert!(Limit::<1>::default().to_bytes(0).is_ok());
        assert!(Limit::<2>::default().to_bytes(0).is_err());
    }
}

#[test]
fn error_keeps_the_reason_as_one_short_line() {
    stored!(Checked {
        #[kafka(with = Converted<i16>)] replicas: Replicas<3>,
        #[kafka(with = Each<Parsed>)] policies: Vec<Retention>,
    });
    stored!(Unchecked { replicas: i16, policies: Vec<String> });
    let error = |replicas, policy: &str| {
        let bytes = Unchecked { replicas, policies: vec![policy.to_owned()] }.to_bytes(0).unwrap();
        Checked::from_bytes(&bytes, 0).unwrap_err().to_string()
    };

    assert_eq!(
        error(-2, ""),
        "Stored.replicas: value is not valid for the field's type: -2 is not positive (offset 0, version 0)"
    );
    let escaped = error(1, "a\n\x1b[2J\u{202e}é");
    assert!(escaped.contains(r"is called 'a\n\u{1b}[2J\u{202e}é' (offset"), "{escaped}");
    let long = error(1, &"é".repeat(10_000));
    assert!(long.len() < 400 && long.contains("é… (offset"), "{long}");
}

#[test]
fn custom_adapter_may_have_the_name_of_a_ready_one() {
    struct AsString;

    impl Adapter<IpAddr> for AsString {
        type Wire = String;

        fn to_wire(address: &IpAddr) -> Result<String, &'static str> {
            Ok(if address.is_loopback() { "localhost".to_owned() } else { address.to_string() })
        }
        fn from_wire(text: String) -> Result<IpAddr, &'static str> {
            text.replace("localhost", "127.0.0.1").parse().map_err(|_| "not an address")
        }
        fn placeholder() -> IpAddr {
            [0; 4].into()
        }
    }
    stored!(Node {
        #[kafka(with = AsString, default = "localhost")]
        host: IpAddr
    });

    assert!(Node::default().host.is_loopback());
    assert_wire_bytes(&Node::default(), 0, "0a 6c6f63616c686f7374 00");
}

#[test]
fn generated_placeholder_is_not_exported_and_not_echoed() {
    #[derive(Debug, PartialEq)]
    struct Fresh(i16);
    impl Adapter<Self> for Fresh {
        type Wire = i16;

        fn to_wire(id: &Self) -> Result<i16, &'static str> {
            Ok(id.0)
        }
        fn from_wire(id: i16) -> Result<Self, &'static str> {
            (id > 0).then_some(Self(id)).ok_or("not positive")
        }
        fn placeholder() -> Self {
            static NEXT: AtomicI16 = AtomicI16::new(100);
            Self(NEXT.fetch_add(1, Ordering::Relaxed))
        }
    }
    #[derive(KafkaMessage)]
    struct Task {
        #[kafka(with = Fresh)]
        id: Fresh,
    }
    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 20_000, versions = "0", flexible = "0+", response = Stopped)]
    struct StopRequest {
        tasks: Vec<Task>,
    }
    #[derive(KafkaMessage)]
    struct Outcome {
        #[kafka(with = Fresh)]
        task: Fresh,
        error_code: ErrorCode,
    }
    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 20_000, versions = "0", flexible = "0+")]
    struct Stopped {
        tasks: Vec<Outcome>,
    }
    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none")]
    struct Plan {
        active: Task,
        standby: Task,
    }

    assert_eq!(schema_json(Plan::SCHEMA), schema_json(Plan::SCHEMA));
    assert!(breaks(Plan::SCHEMA, Plan::SCHEMA).is_empty());
    let request = StopRequest { tasks: vec![Task { id: Fresh(7) }] };
    let body = Refusal::new(ErrorCode::NOT_CONTROLLER, None).answer_message(&request, 0);
    assert_eq!(Stopped::from_bytes(&body.unwrap().unwrap(), 0).unwrap().tasks[0].task, Fresh(7));
}

#[test]
fn optional_newtype_exports_no_placeholder() {
    stored!(Optional { #[kafka(tagged = 0, optional)] host: Option<Host> });
    assert_eq!(exported(Optional::SCHEMA).root.fields[0].default, DefaultValue::Unset);
}

#[test]
fn placeholder_behind_a_second_adapter_is_exported() {
    stored!(Twice {
        #[kafka(with = Converted<Host>)]
        host: Host
    });
    assert_eq!(exported(Twice::SCHEMA).root.fields[0].default, DefaultValue::Text("0.0.0.0"));
}

#[test]
fn placeholder_with_the_text_null_is_not_exported_as_null() {
    stored!(Settings {
        #[kafka(with = Parsed)]
        json: serde_json::Value
    });
    assert!(breaks(Settings::SCHEMA, Settings::SCHEMA).is_empty());
}

#[test]
fn json_keeps_a_tagged_zero_that_the_adapter_rejects() {
    stored!(Sharded { #[kafka(tagged = 0, with = AsInt<i8>)] shards: NonZero<u8>, #[kafka(tagged = 1)] node: Node });

    for text in [r#"{"shards":0}"#, r#"{"node":{"parts":0,"host":""}}"#] {
        assert!(json::from_str::<Sharded>(text, 0).is_err());
        let bytes = json::encode_str(Sharded::SCHEMA, text, &[], 0).unwrap();
        let decoded = json::decode(Sharded::SCHEMA, &bytes, 0, &DecodeOptions::new()).unwrap();
        assert_eq!(decoded.value.to_string(), text);
    }
}

#[test]
fn a_placeholder_inside_a_handwritten_codec_needs_no_field() {
    #[derive(Debug, Default, PartialEq)]
    struct Wrapper(Host);
    impl<'de> Codec<'de> for Wrapper {
        const TYPE: FieldType = FieldType::String;

        fn decode(reader: &mut Reader<'de>) -> Result<Self, DecodeError> {
            Host::decode(reader).map(Self)
        }

        fn encode(&self, writer: &mut Writer) -> Result<(), EncodeError> {
            self.0.encode(writer)
        }

        fn is_default(&self, default: DefaultValue) -> bool {
            self.0.is_default(default)
        }
    }
    stored!(Late {
        #[kafka(versions = "1+")]
        host: Wrapper
    });

    assert_wire_bytes(&Late::default(), 0, "00");
    assert!(Late { host: Wrapper(Host([10, 0, 0, 1].into())) }.to_bytes(0).is_err());
}

#[test]
fn the_own_default_of_a_handwritten_codec_that_accepts_zero_needs_its_field() {
    #[derive(Debug, PartialEq)]
    struct Timeout(i32);
    impl Default for Timeout {
        fn default() -> Self {
            Self(30_000)
        }
    }
    impl<'de> Codec<'de> for Timeout {
        const TYPE: FieldType = FieldType::Int32;

        fn decode(reader: &mut Reader<'de>) -> Result<Self, DecodeError> {
            i32::decode(reader).map(Self)
        }

        fn encode(&self, writer: &mut Writer) -> Result<(), EncodeError> {
            self.0.encode(writer)
        }

        fn is_default(&self, default: DefaultValue) -> bool {
            self.0.is_default(default)
        }
    }
    #[derive(Debug, PartialEq, KafkaMessage)]
    struct Limits {
        timeout: Timeout,
    }
    stored!(Late {
        #[kafka(versions = "1+")]
        timeout: Timeout,
        #[kafka(versions = "1+")]
        limits: Limits
    });

    // Java would read 0 instead of 30,000.
    let late =
        |outer, inner| Late { timeout: Timeout(outer), limits: Limits { timeout: Timeout(inner) } };
    assert!(late(30_000, 0).to_bytes(0).is_err());
    assert!(late(0, 30_000).to_bytes(0).is_err());
    assert_eq!(late(0, 0).to_bytes(0).unwrap().len(), 1);
}
