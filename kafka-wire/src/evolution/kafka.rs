//! Checks that a struct is wire-compatible with Kafka's message for the same API.

use core::fmt;

use super::range::symmetric_difference;
use crate::message::KafkaMessage;
use crate::messages::SCHEMAS;
use crate::schema::{MessageKind, MessageSchema};
use crate::version::VersionRange;

mod field;
mod fields;
mod members;
mod pairs;
mod swaps;
mod words;

use fields::{Comparison, Scope};
use words::versions;

/// A way in which a struct differs from Kafka's message.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Mismatch {
    /// The field's path, using your names: `Fetch.topics.partitions.epoch`. For a missing field,
    /// this is the struct's path.
    pub place: String,
    /// A description of the difference, followed by a semicolon and the suggested fix.
    pub text: String,
}

impl fmt::Display for Mismatch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.place, self.text)
    }
}

/// Asserts that `M` encodes and decodes like Kafka's message, in the versions that both support.
///
/// Kafka's message is looked up in [`messages`](crate::messages) by API key and kind. If several
/// logs use the same record type number, set the `log` attribute or use Kafka's name for the
/// record. A `data` message has no API key, so it must have Kafka's name.
///
/// | Compared | Not compared |
/// |---|---|
/// | flexible versions and header versions | versions that only one side has |
/// | the order, types and versions of inline fields | how you group fields into structs, in versions without tag sections |
/// | the number, type and versions of each of your tags | tagged fields that you omit; with `private_tags`, tags that Kafka does not have |
/// | nullability, in both directions; `nullable = empty` passes only for a response's records, aborted transactions and error messages | `ignorable`, `map_key`, `entity` and `listeners` |
/// | the default, if the field or its tag can be absent | the default of a plain field that is always inline |
/// | the value that an inline `None` encodes to, if Kafka's schema states a non-zero default or the field is an error code (an int16 whose name in Kafka ends in `ErrorCode`) | an untagged `none` on any other field |
/// | whether your adapter can decode a default that Kafka's schema states | other values that an adapter rejects |
/// | swapped fields that use Kafka's names, with or without a unit such as `_ms` | custom names, so **two swapped fields of the same type can go undetected** |
///
/// As an exception, the ReplicaId of OffsetForLeaderEpoch may encode `None` as -1. Kafka's schema
/// gives that field the default -2, but consumers send -1.
///
/// Some conventions are not in the schema, so the assertion cannot check them. Peers send -1 for
/// "none" in fields such as the InitProducerId timeout, and [`Millis`](crate::Millis) rejects that
/// value at run time. Make such a field an `Option` with `none = -1`.
///
/// The assertion trusts the `TYPE` of a hand-written [`Codec`](crate::Codec). To accept a difference, use
/// [`assert_matches_kafka_except`]. To check versions that Kafka 4.0 removed, use [`assert_matches_schema`].
///
/// ```
/// use kafka_wire::{ErrorCode, KafkaMessage};
///
/// #[derive(KafkaMessage)]
/// #[kafka(response, api_key = 54, versions = "0-1", flexible = "1+")]
/// struct Resigned {
///     error: ErrorCode,
///     topics: Vec<Topic>,
/// }
///
/// #[derive(KafkaMessage)]
/// struct Topic {
///     name: String,
///     partitions: Vec<Partition>,
/// }
///
/// #[derive(KafkaMessage)]
/// struct Partition {
///     index: i32,
///     error: ErrorCode,
///     leader: i32,
///     epoch: i32,
/// }
///
/// kafka_wire::evolution::assert_matches_kafka::<Resigned>();
/// ```
///
/// # Panics
/// If there are any [`differences_from_kafka`]. The panic message has one line per difference.
#[track_caller]
pub fn assert_matches_kafka<M: KafkaMessage>() {
    assert_matches_kafka_except::<M>(&[]);
}

/// Same as [`assert_matches_kafka`], but ignores all differences at the field paths in `accepted`.
/// Write each path as it appears at the start of a line in the failure report (see
/// [`place`](Mismatch::place)). A path does not cover the fields nested below it.
///
/// ```
/// use kafka_wire::{ErrorCode, KafkaMessage};
///
/// #[derive(KafkaMessage)]
/// #[kafka(response, api_key = 54, versions = "0", flexible = "none")]
/// struct Resigned {
///     error: u16, // an int16 in Kafka
///     topics: Vec<Topic>,
/// }
/// # #[derive(KafkaMessage)]
/// # struct Topic { name: String, partitions: Vec<Partition> }
/// # #[derive(KafkaMessage)]
/// # struct Partition { index: i32, error: ErrorCode, leader: i32, epoch: i32 }
///
/// kafka_wire::evolution::assert_matches_kafka_except::<Resigned>(&["Resigned.error"]);
/// ```
///
/// # Panics
/// If there is a difference at a path that is not in `accepted`, or if a path in `accepted` has no
/// difference.
#[track_caller]
pub fn assert_matches_kafka_except<M: KafkaMessage>(accepted: &[&str]) {
    assert_accepted(M::SCHEMA, &differences_from_kafka(M::SCHEMA), accepted);
}

/// Same as [`assert_matches_kafka`], but compares `M` with `reference` instead of the built-in message.
///
/// Use this for versions that Kafka 4.0 removed, for a fork, or for a later Kafka release. Generate the
/// reference with `kafka-wire import-schema`, and pass its [`SCHEMA`](KafkaMessage::SCHEMA).
/// To accept a difference, call [`differences_from_schema`] instead and filter the result by
/// [`place`](Mismatch::place).
///
/// # Panics
/// If there are any [`differences_from_schema`]. The panic message has one line per difference.
#[track_caller]
pub fn assert_matches_schema<M: KafkaMessage>(reference: &MessageSchema) {
    assert_accepted(M::SCHEMA, &differences_from_schema(M::SCHEMA, reference), &[]);
}

#[track_caller]
fn assert_accepted(own: &MessageSchema, differences: &[Mismatch], accepted: &[&str]) {
    let others =
        differences.iter().filter(|difference| !accepted.contains(&difference.place.as_str()));
    let unused = accepted
        .iter()
        .filter(|path| differences.iter().all(|difference| difference.place != **path));

    let mut lines: String = others.map(|difference| format!("\n  {difference}")).collect();
    lines.extend(unused.map(|path| {
        format!(
            "\n  {path}: is listed as an exception, but has no difference; remove it from the list"
        )
    }));
    assert!(lines.is_empty(), "{} differs from Kafka's message:{lines}", own.name());
}

/// Returns the differences that [`assert_matches_kafka`] reports for this schema. A difference is
/// also reported if Kafka has no matching message, or supports none of the versions of `own`.
#[must_use]
pub fn differences_from_kafka(own: &MessageSchema) -> Vec<Mismatch> {
    match built_in_message(own) {
        Ok(kafka) => differences_from_schema(own, kafka),
        Err(text) => vec![Mismatch { place: own.name().to_owned(), text }],
    }
}

/// Returns the differences that [`assert_matches_schema`] reports between `own` and the reference schema
/// `kafka`. A different kind or API key is a difference, and so is having no version in common.
#[must_use]
pub fn differences_from_schema(own: &MessageSchema, kafka: &MessageSchema) -> Vec<Mismatch> {
    let of_message = |text| Mismatch { place: own.name().to_owned(), text };
    if (own.kind, own.api_key) != (kafka.kind, kafka.api_key) {
        return vec![of_message(format!(
            "the kind or API key differs from {}; correct it, or pass the matching schema",
            kafka.name()
        ))];
    }
    let shared = own.versions.intersect(kafka.versions);
    if shared.is_empty() {
        let name = kafka.name();
        let known = kafka.versions;
        return vec![of_message(format!(
            "Kafka's {name} has none of these versions, only {known}; correct `versions`, \
             or pass the schema from another Kafka release to `assert_matches_schema`"
        ))];
    }

    let of_framing = flexible(own, kafka, shared).or_else(|| header(own, kafka, shared));
    let mut found: Vec<_> = of_framing.map(of_message).into_iter().collect();

    let is_response = kafka.kind == MessageKind::Response;
    let mut comparison = Comparison { flexible: kafka.flexible, is_response, found: Vec::new() };
    let members =
        |message: &MessageSchema| members::of_struct(&message.root, shared, kafka.flexible);
    let scope = Scope { place: own.name(), versions: shared, stands_for_absent: false };
    comparison.structs(members(own), &members(kafka), scope);

    found.extend(comparison.found.into_iter().map(|(place, text)| Mismatch { place, text }));
    found
}

/// Finds the built-in message that corresponds to `own`.
fn built_in_message(own: &MessageSchema) -> Result<&'static MessageSchema, String> {
    let is_match = |kafka: &&MessageSchema| {
        (kafka.kind, kafka.api_key) == (own.kind, own.api_key)
            && (own.log.is_none() || own.log == kafka.log)
    };
    let matching: Vec<_> = SCHEMAS.iter().copied().filter(is_match).collect();
    if let Some(named) = matching.iter().find(|kafka| kafka.name() == own.name()) {
        return Ok(named);
    }

    let kind = own.kind.as_str();
    match (own.api_key, matching.as_slice()) {
        (Some(_), [only]) => Ok(only),
        _ if !cfg!(feature = "messages") => {
            Err("this build does not include Kafka's messages; enable the feature `messages`"
                .to_owned())
        }
        (None, _) => Err(format!(
            "a {kind} message has no API key, and no Kafka message has this name; write Kafka's name in `name = \"…\"`"
        )),
        (Some(key), []) => {
            let log = own.log.map_or_default(|log| format!(" in {log}"));
            Err(format!(
                "Kafka has no {kind} with API key {key}{log}; write Kafka's number in `api_key`"
            ))
        }
        (Some(key), several) => {
            let key_of = |kafka: &&MessageSchema| match kafka.log {
                Some(log) if own.log.is_none() => format!("`log = \"{log}\"` for {}", kafka.name()),
                _ => format!("`name = \"{}\"`", kafka.name()),
            };
            let keys: Vec<_> = several.iter().map(key_of).collect();
            Err(format!(
                "several of Kafka's records have API key {key}; write {}",
                keys.join(", or ")
            ))
        }
    }
}

fn flexible(own: &MessageSchema, kafka: &MessageSchema, shared: VersionRange) -> Option<String> {
    let wrong = versions(symmetric_difference(
        own.flexible.intersect(shared),
        kafka.flexible.intersect(shared),
    ))?;
    Some(format!(
        "the use of flexible encoding differs from Kafka's in {wrong}; write `flexible = \"{}\"`",
        kafka.flexible
    ))
}

fn header(own: &MessageSchema, kafka: &MessageSchema, shared: VersionRange) -> Option<String> {
    let differs = |version: &i16| own.header_version(*version) != kafka.header_version(*version);
    let wrong =
        versions(shared.iter().filter(differs).map(|version| VersionRange::new(version, version)))?;
    Some(format!(
        "the header version differs from Kafka's in {wrong}; copy `header_versions` from Kafka's schema, or remove it if the schema has none"
    ))
}
