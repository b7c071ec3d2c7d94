//! Tests the functions that test a struct in one line.

use std::collections::HashMap;
use std::time::Duration;

use kafka_wire::values::{assert_round_trip, assert_round_trip_keeps, assert_round_trip_of};
use kafka_wire::{
    Adapter, AsBytes, AsInt, AsMap, Codec, DecodeError, DecodeErrorKind, DefaultValue, EncodeError,
    FieldType, KafkaMessage, Millis, Reader, Writer,
};

/// A codec that refuses negative numbers if it is `STRICT`, and otherwise reads them as 0.
#[derive(Default, PartialEq)]
struct Count<const STRICT: bool>(i8);

impl<'de, const STRICT: bool> Codec<'de> for Count<STRICT> {
    const TYPE: FieldType = FieldType::Int8;

    fn decode(reader: &mut Reader<'de>) -> Result<Self, DecodeError> {
        match i8::decode(reader)? {
            ..0 if STRICT => Err(reader.error(DecodeErrorKind::Other("a negative count"))),
            number => Ok(Self(number.max(0))),
        }
    }

    fn encode(&self, writer: &mut Writer) -> Result<(), EncodeError> {
        self.0.encode(writer)
    }

    fn is_default(&self, _: DefaultValue) -> bool {
        self.0 == 0
    }
}

#[derive(Debug, PartialEq, KafkaMessage)]
#[kafka(data, versions = "0-1", flexible = "1+", optimize_for = code_size)]
struct Holder<T> {
    #[kafka(versions = "1+")]
    value: T,
}

#[test]
fn assertion_passes_for_float_and_borrowed_string_fields() {
    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-1", flexible = "1+", optimize_for = code_size)]
    struct Quota<'a> {
        user: Option<&'a str>,
        rates: Vec<f64>,
        // As in Kafka, NaN never equals the default, so version 0 has to drop it.
        #[kafka(versions = "1+", tagged = 0, default = NaN, ignorable)]
        limit: f64,
        #[kafka(versions = "1+", tagged = 1)]
        burst: f64,
    }

    assert_round_trip::<Quota<'_>>();
}

#[test]
#[should_panic(expected = "decoding failed: Holder.value: a negative count")]
fn assertion_panics_if_a_codec_rejects_a_generated_value() {
    assert_round_trip::<Holder<Count<true>>>();
}

#[test]
#[should_panic(
    expected = "failed to round-trip in version 1: re-encoding changes the bytes at offset 0"
)]
fn assertion_panics_if_a_codec_changes_a_generated_value() {
    assert_round_trip::<Holder<Count<false>>>();
}

#[test]
fn skips_versions_that_cannot_encode_a_supplied_value() {
    assert_round_trip_of([0, 5].map(|count| Holder { value: Count::<true>(count) }));
}

#[test]
#[should_panic(expected = "the Holder at index 1 failed to round-trip in version 1")]
fn assertion_panics_if_a_supplied_value_does_not_round_trip() {
    assert_round_trip_of([5, -5].map(|count| Holder { value: Count::<false>(count) }));
}

#[test]
#[should_panic(expected = "the Holder at index 0 cannot be encoded in any version")]
fn assertion_panics_if_no_version_can_encode_a_supplied_value() {
    assert_round_trip_of([Holder { value: "a".repeat(40_000) }]);
}

/// A codec that writes only the milliseconds after the last whole second, and has no `from_default`.
#[derive(Debug, Default, PartialEq)]
struct Timeout(Duration);

impl<'de> Codec<'de> for Timeout {
    const TYPE: FieldType = FieldType::Uint32;

    fn decode(reader: &mut Reader<'de>) -> Result<Self, DecodeError> {
        Ok(Self(Duration::from_millis(u32::decode(reader)?.into())))
    }

    fn encode(&self, writer: &mut Writer) -> Result<(), EncodeError> {
        self.0.subsec_millis().encode(writer)
    }

    fn is_default(&self, _: DefaultValue) -> bool {
        self.0.is_zero()
    }
}

#[test]
#[should_panic(
    expected = "failed to round-trip in version 0: Wait.time changes from `30s` to `0ns`"
)]
fn assert_round_trip_keeps_panics_if_encoding_loses_data() {
    #[derive(Debug, PartialEq, KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none")]
    struct Wait {
        time: Timeout,
    }

    assert_round_trip_keeps([Wait { time: Timeout(Duration::from_secs(30)) }]);
}

#[test]
#[should_panic(expected = "the type of Holder.value.time cannot build its default, Int(500)")]
fn assertion_panics_on_an_unconvertible_default_even_in_an_empty_array() {
    #[derive(KafkaMessage)]
    struct Wait {
        #[kafka(default = 500)]
        time: Timeout,
    }

    assert_round_trip_of([Holder::<Vec<Wait>>::default()]);
}

#[derive(Debug, Clone, PartialEq, KafkaMessage)]
struct File {
    #[kafka(optional, default = -1)]
    size: Option<i64>,
    #[kafka(versions = "1+", with = AsBytes, ignorable)]
    hash: [u8; 2],
    #[kafka(none = 0)]
    rate: Option<f64>,
}

#[derive(Debug, PartialEq, KafkaMessage)]
#[kafka(data, versions = "0-1", flexible = "0+")]
struct Files {
    #[kafka(with = AsMap)]
    all: HashMap<i32, File>,
    #[kafka(tagged = 0)]
    newest: File,
    timeout: Timeout,
}

fn files(seconds: u64) -> Files {
    let file = File { size: None, hash: [1, 2], rate: None };
    let timeout = Timeout(Duration::from_secs(seconds));
    Files { all: (0..20).map(|key| (key, file.clone())).collect(), newest: file, timeout }
}

#[test]
fn assertions_accept_another_order_a_dropped_field_and_an_added_tag() {
    assert_round_trip_keeps([files(0)]);
    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-1", flexible = "0+")]
    struct Newest {
        #[kafka(tagged = 0)]
        file: File,
    }
    assert_round_trip::<Newest>();
}

#[test]
#[should_panic(expected = "in version 1: Files.timeout changes from `30s` to `0ns`")]
fn allowed_changes_do_not_hide_a_loss() {
    assert_round_trip_keeps([files(30)]);
}

#[test]
fn assertion_accepts_a_present_optional_struct_that_encodes_as_its_default() {
    #[derive(KafkaMessage)]
    struct Digest {
        #[kafka(versions = "1+", with = AsBytes)]
        hash: [u8; 2],
    }
    #[derive(KafkaMessage)]
    struct Upload {
        #[kafka(tagged = 0, none = empty)]
        digest: Option<Digest>,
    }
    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-1", flexible = "0+")]
    struct Job {
        #[kafka(tagged = 0, optional)]
        upload: Option<Upload>,
    }

    assert_round_trip::<Job>();
}

#[test]
fn assertion_accepts_an_omitted_tag_whose_inline_optional_field_is_none() {
    #[derive(Debug, PartialEq, KafkaMessage)]
    struct Limits {
        #[kafka(versions = "1+", ignorable)]
        priority: i8,
        #[kafka(versions = "0+", tagged = 0, tagged_versions = "1+")]
        #[kafka(optional, default = -2, with = AsInt<i16>)]
        replicas: Option<u16>,
    }
    #[derive(Debug, PartialEq, KafkaMessage)]
    #[kafka(data, versions = "0-1", flexible = "0+")]
    struct Topic {
        #[kafka(tagged = 0)]
        limits: Limits,
    }

    assert_round_trip::<Topic>();
    assert_round_trip_keeps([Topic { limits: Limits { priority: 1, replicas: None } }]);
}

#[derive(Debug, PartialEq, KafkaMessage)]
struct Shared {
    #[kafka(optional, default = -1)]
    size: Option<i8>,
    #[kafka(versions = "2+", ignorable)]
    never_sent: i8,
    #[kafka(with = Forgets)]
    owner: Owner,
}

#[derive(Debug, PartialEq)]
struct Owner(Option<i8>);

struct Forgets;

impl Adapter<Owner> for Forgets {
    type Wire = i8;

    fn to_wire(_: &Owner) -> Result<i8, &'static str> {
        Ok(0)
    }
    fn from_wire(_: i8) -> Result<Owner, &'static str> {
        Ok(Owner(None))
    }
    fn placeholder() -> Owner {
        Owner(None)
    }
}

#[test]
fn assertion_accepts_a_field_that_is_never_sent_and_a_default_in_an_omitted_tag() {
    #[derive(Debug, PartialEq, KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "0+")]
    struct Tagged {
        #[kafka(tagged = 0)]
        value: Shared,
    }

    let shared = |size, never_sent| Shared { size, never_sent, owner: Owner(None) };
    assert_round_trip_keeps([shared(None, 7), shared(Some(-1), 0)].map(|value| Tagged { value }));
}

#[derive(Debug, Clone, PartialEq, KafkaMessage)]
#[kafka(map_entry)]
struct Lease {
    #[kafka(with = Millis)]
    time: Duration,
    #[kafka(versions = "2+", ignorable)]
    never_sent: i8,
}

#[derive(Debug, PartialEq, KafkaMessage)]
enum Vote {
    #[kafka(tagged = 0)]
    Granted(#[kafka(versions = "2+", ignorable)] i8),
    #[kafka(tagged = 1)]
    Delayed(#[kafka(with = Millis)] Duration),
    #[kafka(default)]
    Unset,
}

#[derive(Debug, PartialEq, KafkaMessage)]
#[kafka(data, versions = "0", flexible = "0+")]
struct Election {
    #[kafka(with = AsMap<Lease>)]
    by_time: HashMap<Duration, i8>,
    #[kafka(with = AsMap)]
    by_id: HashMap<i8, Lease>,
    vote: Vote,
    #[kafka(none = empty)]
    leader: Option<Lease>,
}

const FRACTION: Duration = Duration::from_micros(1500);

#[test]
fn assertion_accepts_a_map_a_variant_and_a_sentinel_with_a_part_that_is_never_sent() {
    let lease = Lease { time: Duration::ZERO, never_sent: 7 };
    assert_round_trip_keeps([Election {
        by_time: (1..20).map(|seconds| (Duration::from_secs(seconds), 7)).collect(),
        by_id: [(1, lease.clone())].into(),
        vote: Vote::Granted(7),
        leader: Some(lease),
    }]);
}

#[test]
#[should_panic(expected = "Election.by_time changes from `1.5ms: 7` to `1ms: 0`")]
fn unsent_value_does_not_hide_a_loss_in_its_key() {
    assert_round_trip_keeps([Election { by_time: [(FRACTION, 7)].into(), ..Election::default() }]);
}

#[test]
#[should_panic(expected = "Election.by_id.time changes from `time: 1.5ms` to `time: 1ms`")]
fn unsent_field_does_not_hide_a_loss_in_a_map_value() {
    let by_id = [(1, Lease { time: FRACTION, never_sent: 7 })].into();
    assert_round_trip_keeps([Election { by_id, ..Election::default() }]);
}

#[test]
#[should_panic(expected = "Election.vote changes from `1.5ms` to `1ms`")]
fn unsent_payload_does_not_hide_a_loss_in_another_variant() {
    assert_round_trip_keeps([Election { vote: Vote::Delayed(FRACTION), ..Election::default() }]);
}

#[test]
#[should_panic(expected = "Election.leader.time changes from `time: 1.5ms` to `time: 1ms`")]
fn unsent_field_does_not_hide_a_loss_in_a_struct_with_a_sentinel() {
    let leader = Some(Lease { time: FRACTION, never_sent: 7 });
    assert_round_trip_keeps([Election { leader, ..Election::default() }]);
}

#[test]
#[should_panic(expected = "in version 1: Holder.value.owner changes from `Some(` to `None`")]
fn optional_and_unsent_fields_do_not_hide_a_loss_in_another_field() {
    let value = Shared { size: None, never_sent: 7, owner: Owner(Some(3)) };
    assert_round_trip_keeps([Holder { value }]);
}
