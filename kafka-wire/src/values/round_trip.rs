//! Round-trip test assertions.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt::Debug;

use super::adapted::Adjuster;
use super::printed::Lines;
use super::{Values, defaults, printed};
use crate::codec::Codec;
use crate::error::{DecodeError, DecodeErrorKind};
use crate::inspect::write;
use crate::message::KafkaMessage;
use crate::schema::{FieldSchema, Marks, MessageSchema, StructSchema};
use crate::version::{ApiVersion, VersionRange};

/// The number of values that are tested in each version.
const CASES: usize = 64;

/// Asserts that generated values of `M` survive a round trip, in every version.
///
/// The assertion generates encoded values from the schema, decodes them as `M`, encodes them again
/// and compares the bytes. `M` therefore needs no `PartialEq`, and can hold NaN. The values are the
/// same in each run, and have no unknown tagged fields. A set or map may reorder its elements.
///
/// The values come from the schema of `M` itself, so **this assertion cannot detect a wrong
/// annotation**. It passes even if a field has the wrong versions, type or default. To compare
/// those with Kafka's message, use `assert_matches_kafka` from the `evolution` feature.
///
/// Use this function only in tests, because it leaks the encoded bytes so that `M` can borrow from
/// them.
///
/// ```
/// use kafka_wire::KafkaMessage;
///
/// #[derive(KafkaMessage)]
/// #[kafka(data, versions = "0-2", flexible = "1+")]
/// struct Quota<'a> {
///     user: &'a str,
///     #[kafka(versions = "2+", tagged = 0)]
///     rate: f64,
/// }
///
/// kafka_wire::values::assert_round_trip::<Quota>();
/// ```
///
/// # Panics
/// If a value is rejected or changed, or if a field's type cannot represent its `default`. If a
/// hand-written [`Codec`] rejects or changes values on purpose, use [`assert_round_trip_keeps`]
/// instead. If an [`Adapter`](crate::Adapter) rejects a generated value, the field gets its default
/// or placeholder.
#[track_caller]
pub fn assert_round_trip<M: KafkaMessage + Codec<'static>>() {
    assert_defaults(M::SCHEMA);
    // A struct without `TaggedFields` drops unknown tags, which would change the bytes.
    let mut values = Values { has_unknown_tags: false, ..Values::new(0) };

    for version in M::SCHEMA.versions.iter() {
        if let Err(failure) = generated_round_trips::<M>(&mut values, version) {
            panic!(
                "a generated {} failed to round-trip in version {version}: {failure}\n\
                 If your `Codec` or `Adapter` rejects or changes values that its wire type allows, \
                 pass your own values to `assert_round_trip_keeps`.",
                M::SCHEMA.name()
            );
        }
    }
}

/// Same as [`assert_round_trip`], but tests the given `values`. Each is tested in every version
/// that can encode it.
///
/// It compares only bytes, so it cannot detect a codec that loses data during encoding.
/// [`assert_round_trip_keeps`] compares the values too.
///
/// # Panics
/// If `values` is empty, if a value cannot be encoded in any version, if its bytes are rejected or
/// changed, or if a field's type cannot represent its `default`.
#[track_caller]
pub fn assert_round_trip_of<M: KafkaMessage + Codec<'static>>(values: impl IntoIterator<Item = M>) {
    assert_each(values, |_, _, _| Ok(()));
}

/// Same as [`assert_round_trip_of`], but also asserts that each decoded value equals the original.
///
/// A value is not compared in a version that drops one of its `ignorable` fields. An untagged
/// `optional` field may change between `None` and its default, which is recognized in the derived
/// `Debug` output.
///
/// ```should_panic
/// use std::time::Duration;
/// use kafka_wire::{KafkaMessage, Millis};
///
/// #[derive(Debug, PartialEq, KafkaMessage)]
/// #[kafka(data, versions = "0", flexible = "none")]
/// struct Wait {
///     #[kafka(with = Millis)]
///     time: Duration,
/// }
///
/// // Panics: Wait.time changes from `time: 1.5ms` to `time: 1ms`.
/// kafka_wire::values::assert_round_trip_keeps([Wait { time: Duration::from_micros(1500) }]);
/// ```
///
/// # Panics
/// Same as `assert_round_trip_of`. Also panics if a decoded value differs from the original.
#[track_caller]
pub fn assert_round_trip_keeps<M: KafkaMessage + Codec<'static> + PartialEq + Debug>(
    values: impl IntoIterator<Item = M>,
) {
    assert_each(values, compare_values);
}

/// Compares a value with the result of its round trip in `version`.
fn compare_values<M: KafkaMessage + Codec<'static> + PartialEq + Debug>(
    before: &M,
    after: &M,
    version: ApiVersion,
) -> Result<(), String> {
    let has_field = |test: &dyn Fn(&FieldSchema, VersionRange) -> bool| {
        any_field(&M::SCHEMA.root, M::SCHEMA.versions, test)
    };
    // A dropped value shows in a version that has its field, unless that version is an error.
    let may_differ_in =
        |other| before.to_bytes(other).ok().is_none_or(|it| after.to_bytes(other) != Ok(it));
    let is_dropped = |field: &FieldSchema, versions: VersionRange| {
        field.ignorable && !versions.contains(version) && versions.iter().any(may_differ_in)
    };
    if before == after || has_field(&is_dropped) {
        return Ok(());
    }

    let may_gain_default = has_field(&|field, _| field.optional && field.is_positional(version));
    // `Some(default)` is not sent if its version lacks the field, or if its struct's tag is omitted.
    let may_lose_default = has_field(&|field, versions| match field.ty.nested() {
        _ if field.optional && !versions.contains(version) => true,
        Some(nested) if field.is_tagged(version) => {
            any_field(nested, versions, &|field, _| field.optional)
        }
        _ => false,
    });
    let is_allowed = |lines: &Lines<'_>| {
        let is_unsent_here = |field: &FieldSchema, versions| {
            lines.field == Some(field.name) && show_unsent_part(lines, field, versions)
        };
        may_gain_default && lines.gain_value()
            || may_lose_default && lines.lose_value()
            || has_field(&is_unsent_here)
    };
    if let Some(change) = printed::change(before, after, &is_allowed) {
        return Err(format!("{}{change}", M::SCHEMA.name()));
    }
    // A value with NaN does not equal itself.
    match printed::change(before, after, &|_| false).is_some() || before.ne(before) {
        true => Ok(()),
        false => Err(
            "the decoded value differs from the original, but their `Debug` output is identical"
                .into(),
        ),
    }
}

/// Whether `lines`, which belong to `field`, show a part that no version of the message sends. A
/// shared struct can have such a part.
fn show_unsent_part(lines: &Lines<'_>, field: &FieldSchema, versions: VersionRange) -> bool {
    // `Debug` does not name the payload of a tuple variant or the value of a map entry.
    let holds_unnamed_part = |holder: &FieldSchema, versions: VersionRange| {
        let Some(nested) = holder.ty.nested() else { return false };
        let is_unsent = |part: &FieldSchema| versions.intersect(part.versions).is_empty();
        match nested.fields {
            // Without the unsent part, the others can equal the sentinel.
            _ if holder.rust.has_sentinel && lines.lose_value() => {
                any_field(nested, versions, &|part, versions| part.ignorable && versions.is_empty())
            }
            [payload] => lines.open_variant(holder.name) && is_unsent(payload),
            [_key, value] => {
                holder.marks.has(Marks::COLLECTION) && lines.have_same_key() && is_unsent(value)
            }
            _ => false,
        }
    };
    versions.is_empty()
        || holds_unnamed_part(field, versions)
        || field.ty.nested().is_some_and(|nested| any_field(nested, versions, &holds_unnamed_part))
}

/// Whether a field at any depth passes `test`, which also gets the versions in which it occurs.
fn any_field(
    schema: &StructSchema,
    within: VersionRange,
    test: &dyn Fn(&FieldSchema, VersionRange) -> bool,
) -> bool {
    schema.fields.iter().any(|field| {
        let versions = within.intersect(field.versions);
        test(field, versions) || field.ty.nested().is_some_and(|it| any_field(it, versions, test))
    })
}

#[track_caller]
fn assert_defaults(schema: &MessageSchema) {
    if let Err(failure) = defaults::check(&schema.root, schema.versions, schema.name()) {
        panic!("{failure}");
    }
}

/// Round-trips each value in every version that can encode it. `compare` gets the original and the
/// decoded value.
#[track_caller]
fn assert_each<M: KafkaMessage + Codec<'static>>(
    values: impl IntoIterator<Item = M>,
    compare: impl Fn(&M, &M, ApiVersion) -> Result<(), String>,
) {
    assert_defaults(M::SCHEMA);
    let name = M::SCHEMA.name();
    let versions = M::SCHEMA.versions;
    let mut values = values.into_iter().enumerate().peekable();
    assert!(values.peek().is_some(), "`values` is empty; pass at least one {name}");

    for (index, value) in values {
        let mut is_carried = false;
        for version in versions.iter() {
            let Ok(bytes) = value.to_bytes(version) else { continue };
            is_carried = true;
            let again = round_trip::<M>(bytes.into(), version).map_err(Failure::into_text);
            if let Err(failure) = again.and_then(|again| compare(&value, &again, version)) {
                panic!(
                    "the {name} at index {index} failed to round-trip in version {version}: {failure}"
                );
            }
        }

        if !is_carried && let Err(error) = value.to_bytes(versions.max()) {
            panic!("the {name} at index {index} cannot be encoded in any version: {error}");
        }
    }
}

fn generated_round_trips<M: KafkaMessage + Codec<'static>>(
    values: &mut Values,
    version: ApiVersion,
) -> Result<(), String> {
    let adjuster = Adjuster { schema: M::SCHEMA, version };
    let mut passed = 0;
    let mut last_error = String::new();
    for _ in 0..CASES {
        let mut value = values.value(M::SCHEMA, version);
        adjuster.insert_placeholders(&mut value);
        loop {
            let bytes = write(M::SCHEMA, &value, version);
            let bytes = bytes.map_err(|error| format!("schema-driven encoding failed: {error}"))?;
            match round_trip::<M>(bytes, version) {
                Ok(_) => passed += 1,
                Err(Failure::Rejected(error)) if adjuster.reset_rejected(&mut value, &error) => {
                    continue;
                }
                Err(rejected @ Failure::Rejected(_)) => last_error = rejected.into_text(),
                Err(Failure::Wrong(text)) => return Err(text),
            }
            break;
        }
    }
    if passed == 0 { Err(last_error) } else { Ok(()) }
}

/// Why a round trip failed.
enum Failure {
    /// An adapter rejected a value.
    Rejected(DecodeError),
    Wrong(String),
}

impl Failure {
    fn into_text(self) -> String {
        match self {
            Self::Rejected(error) => format!("decoding failed: {error}"),
            Self::Wrong(text) => text,
        }
    }
}

/// Decodes and encodes `bytes`. Returns the value, or says which step failed.
fn round_trip<M: KafkaMessage + Codec<'static>>(
    bytes: Vec<u8>,
    version: ApiVersion,
) -> Result<M, Failure> {
    let bytes: &'static [u8] = bytes.leak();
    let value = M::from_slice(bytes, version).map_err(|error| match error.kind() {
        DecodeErrorKind::Conversion(_) => Failure::Rejected(error),
        _ => Failure::Wrong(format!("decoding failed: {error}")),
    })?;
    let again = value.to_bytes(version);
    let again = again.map_err(|error| Failure::Wrong(format!("encoding failed: {error}")))?;
    // A set or map may change its order, and an absent placeholder gains its tag.
    let normalized = |bytes| Adjuster { schema: M::SCHEMA, version }.normalized(bytes);
    let is_equivalent = || normalized(bytes).is_some_and(|it| Some(it) == normalized(&again));
    if again == bytes || is_equivalent() {
        return Ok(value);
    }

    let offset = bytes.iter().zip(&again).take_while(|(before, after)| before == after).count();
    let excerpt = |bytes: &[u8]| bytes.iter().skip(offset).take(8).copied().collect::<Vec<_>>();
    let before = excerpt(bytes);
    let after = excerpt(&again);
    Err(Failure::Wrong(format!(
        "re-encoding changes the bytes at offset {offset}, from {before:02x?} to {after:02x?}"
    )))
}
