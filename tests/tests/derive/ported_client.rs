//! Three APIs as a client would already have them: with its own names, `Option`s, `Duration`s and a typed
//! assignment.
#![allow(clippy::unwrap_used, reason = "tests fail by panicking")]

use std::time::Duration;

use kafka_wire::evolution::assert_matches_kafka;
use kafka_wire::messages::{
    ConsumerProtocolAssignment, FetchRequest, FetchResponse, HeartbeatRequest, HeartbeatResponse,
    SyncGroupRequest, SyncGroupResponse,
};
use kafka_wire::values::Values;
use kafka_wire::{
    Codec, DecodeError, DefaultValue, EncodeError, ErrorCode, FieldType, KafkaMessage,
    KafkaMessageOwned, Millis, Reader, Records, RequestOwned, TaggedFields, Writer,
};
use uuid::Uuid;

#[derive(KafkaMessage)]
#[kafka(request, api_key = 12, versions = "0-4", flexible = "4+", response = Beaten)]
struct BeatRequest {
    group: String,
    generation: i32,
    member: String,
    #[kafka(versions = "3+", optional, default = null)]
    instance: Option<Option<String>>,
    rest: TaggedFields,
}

#[derive(KafkaMessage)]
#[kafka(response, api_key = 12, versions = "0-4", flexible = "4+")]
struct Beaten {
    #[kafka(versions = "1+", optional, default = 0, with = Millis)]
    throttle: Option<Duration>,
    error: ErrorCode,
    rest: TaggedFields,
}

#[derive(KafkaMessage)]
#[kafka(request, api_key = 1, versions = "4-16", flexible = "12+", response = Read)]
struct ReadRequest {
    #[kafka(versions = "0-14", optional, default = -1)]
    replica: Option<i32>,
    #[kafka(with = Millis)]
    wait: Duration,
    least: i32,
    most: i32,
    isolation: i8,
    #[kafka(versions = "7+", optional, default = 0)]
    session: Option<i32>,
    #[kafka(versions = "7+", optional, default = -1)]
    sequence: Option<i32>,
    wanted: Vec<Topic<Wanted>>,
    #[kafka(versions = "7+", optional, default = empty)]
    forgotten: Option<Vec<Topic<i32>>>,
    #[kafka(versions = "11+", optional, default = empty)]
    rack: Option<String>,
    #[kafka(versions = "15+", optional, tagged = 1)]
    follower: Option<Follower>,
    #[kafka(versions = "12+", tagged = 0)]
    cluster: Option<String>,
    rest: TaggedFields,
}

#[derive(KafkaMessage)]
struct Follower {
    id: i32,
    epoch: i64,
    rest: TaggedFields,
}

#[derive(KafkaMessage)]
struct Topic<P> {
    #[kafka(versions = "0-12", optional, default = empty)]
    name: Option<String>,
    #[kafka(versions = "13+", optional, default = "AAAAAAAAAAAAAAAAAAAAAA")]
    id: Option<Uuid>,
    partitions: Vec<P>,
    rest: TaggedFields,
}

#[derive(KafkaMessage)]
struct Wanted {
    index: i32,
    #[kafka(versions = "9+", optional, default = -1)]
    epoch: Option<i32>,
    from: i64,
    #[kafka(versions = "12+", optional, default = -1)]
    last_epoch: Option<i32>,
    #[kafka(versions = "5+", optional, default = -1)]
    start: Option<i64>,
    most: i32,
    rest: TaggedFields,
}

/// Leaves out Kafka's tagged fields, which then stay among the unknown ones.
#[derive(KafkaMessage)]
#[kafka(response, api_key = 1, versions = "4-16", flexible = "12+")]
struct Read {
    #[kafka(with = Millis)]
    throttle: Duration,
    #[kafka(versions = "7+", optional, default = 0)]
    error: Option<ErrorCode>,
    #[kafka(versions = "7+", optional, default = 0)]
    session: Option<i32>,
    topics: Vec<Topic<Got>>,
    rest: TaggedFields,
}

#[derive(KafkaMessage)]
struct Got {
    index: i32,
    error: ErrorCode,
    end: i64,
    stable: i64,
    #[kafka(versions = "5+", optional, default = -1)]
    start: Option<i64>,
    aborted: Option<Vec<Aborted>>,
    #[kafka(versions = "11+", optional, default = -1)]
    nearer: Option<i32>,
    data: Option<Records>,
    rest: TaggedFields,
}

#[derive(KafkaMessage)]
struct Aborted {
    producer: i64,
    from: i64,
    rest: TaggedFields,
}

#[derive(KafkaMessage)]
#[kafka(request, api_key = 14, versions = "0-5", flexible = "4+", response = Synced)]
struct SyncRequest<A> {
    group: String,
    generation: i32,
    member: String,
    #[kafka(versions = "3+")]
    instance: Option<String>,
    #[kafka(versions = "5+")]
    kind: Option<String>,
    #[kafka(versions = "5+")]
    strategy: Option<String>,
    shares: Vec<Share<A>>,
    rest: TaggedFields,
}

#[derive(KafkaMessage)]
struct Share<A> {
    member: String,
    assignment: A,
    rest: TaggedFields,
}

#[derive(KafkaMessage)]
#[kafka(response, api_key = 14, versions = "0-5", flexible = "4+")]
struct Synced {
    #[kafka(versions = "1+", optional, default = 0, with = Millis)]
    throttle: Option<Duration>,
    error: ErrorCode,
    #[kafka(versions = "5+", optional, default = null)]
    kind: Option<Option<String>>,
    #[kafka(versions = "5+", optional, default = null)]
    strategy: Option<Option<String>>,
    assignment: Vec<u8>,
    rest: TaggedFields,
}

/// Calls a message's `read` and `write` on the cursor of the outer message.
#[derive(Debug, Default, PartialEq)]
struct Typed(ConsumerProtocolAssignment);

impl<'de> Codec<'de> for Typed {
    const TYPE: FieldType = FieldType::Bytes;

    fn decode(reader: &mut Reader<'de>) -> Result<Self, DecodeError> {
        reader.length()?;
        let version = i16::decode(reader)?;
        ConsumerProtocolAssignment::read(reader, version).map(Self)
    }

    fn encode(&self, writer: &mut Writer) -> Result<(), EncodeError> {
        writer.put_length(2 + self.0.encoded_len(0)?)?;
        0_i16.encode(writer)?;
        self.0.write(writer, 0)
    }

    fn is_default(&self, _: DefaultValue) -> bool {
        *self == Self::default()
    }
}

fn assert_api_is_compatible<Own: RequestOwned, Kafkas: RequestOwned>() {
    assert_message_is_compatible::<Own, Kafkas>();
    assert_message_is_compatible::<Own::Response, Kafkas::Response>();
}

fn assert_message_is_compatible<Own: KafkaMessageOwned, Kafkas: KafkaMessageOwned>() {
    assert_matches_kafka::<Own>();

    let mut values = Values::new(3);
    for version in Own::SCHEMA.versions.iter() {
        let mut exchanged = 0;
        for _ in 0..24 {
            let bytes = values.message::<Kafkas>(version).unwrap().to_bytes(version).unwrap();
            match Own::from_bytes(&bytes, version) {
                Ok(own) => {
                    assert_eq!(own.to_bytes(version).unwrap(), bytes);
                    exchanged += 1;
                }
                Err(error) => {
                    assert!(error.to_string().contains("duration is negative"), "{error}");
                }
            }
        }
        assert!(exchanged >= 8, "only {exchanged} of {} in {version}", Own::SCHEMA.name());

        Kafkas::from_bytes(&Own::default().to_bytes(version).unwrap(), version).unwrap();
    }
}

#[test]
fn custom_heartbeat_structs_are_wire_compatible_with_kafka() {
    assert_api_is_compatible::<BeatRequest, HeartbeatRequest>();
    let bytes =
        HeartbeatResponse { throttle_time_ms: 1500, ..Default::default() }.to_bytes(4).unwrap();
    assert_eq!(Beaten::from_bytes(&bytes, 4).unwrap().throttle, Some(Duration::from_millis(1500)));
}

#[test]
fn custom_fetch_structs_are_wire_compatible_with_kafka() {
    assert_api_is_compatible::<ReadRequest, FetchRequest>();
    let bytes =
        ReadRequest { wait: Duration::from_secs(2), ..Default::default() }.to_bytes(12).unwrap();
    let request = FetchRequest::from_bytes(&bytes, 12).unwrap();
    assert_eq!((request.replica_id, request.max_wait_ms, request.session_epoch), (-1, 2000, -1));
    assert_eq!(
        Read::from_bytes(&FetchResponse::default().to_bytes(4).unwrap(), 4).unwrap().error,
        None
    );
}

#[test]
fn custom_sync_group_structs_are_wire_compatible_with_kafka() {
    assert_api_is_compatible::<SyncRequest<Vec<u8>>, SyncGroupRequest>();
    assert_eq!(
        Synced::from_bytes(&SyncGroupResponse::default().to_bytes(0).unwrap(), 0).unwrap().kind,
        None
    );
}

#[test]
fn typed_sync_group_assignment_encodes_like_raw_bytes() {
    fn request<A: Default>(assignment: fn() -> A) -> SyncRequest<A> {
        let share = |id: &str| Share {
            member: id.into(),
            assignment: assignment(),
            rest: TaggedFields::new(),
        };
        SyncRequest { shares: vec![share("a"), share("b")], ..Default::default() }
    }

    assert_matches_kafka::<SyncRequest<Typed>>();
    for version in 0..=5 {
        let bytes = request(|| b"\0\0\0\0\0\0\xff\xff\xff\xff".to_vec()).to_bytes(version).unwrap();
        assert_eq!(request(Typed::default).to_bytes(version).unwrap(), bytes);
        let again = SyncRequest::<Typed>::from_bytes(&bytes, version).unwrap();
        assert_eq!(again.shares.iter().map(|share| &*share.member).collect::<Vec<_>>(), ["a", "b"]);
    }
}
