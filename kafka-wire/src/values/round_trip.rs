//! Tests a struct in one line.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::Values;
use crate::codec::Codec;
use crate::message::KafkaMessage;
use crate::version::ApiVersion;

/// The number of values that are generated for each version.
const CASES: usize = 64;

/// Asserts that generated values of `M` survive a round trip, in every version.
///
/// It writes values from the schema, decodes them as `M`, encodes them again and compares the bytes. `M`
/// therefore needs no `PartialEq`, and can hold NaN. The values are the same in each run, and have no
/// unknown tagged fields.
///
/// This function is for tests: it leaks the bytes, so that `M` can borrow from them.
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
/// If a value is refused or changed. A hand-written [`Codec`] may do that on purpose; test such a
/// message with [`assert_round_trip_of`].
#[track_caller]
pub fn assert_round_trip<M: KafkaMessage + Codec<'static>>() {
    // A struct without `TaggedFields` drops unknown tags, which would change the bytes.
    let mut values = Values { has_unknown_tags: false, ..Values::new(0) };
    let name = M::SCHEMA.name();

    for version in M::SCHEMA.versions.iter() {
        for _ in 0..CASES {
            let bytes = values.bytes(M::SCHEMA, version);
            let bytes = bytes.map_err(|error| format!("the schema cannot write it: {error}"));
            if let Err(failure) = bytes.and_then(|bytes| round_trip::<M>(bytes, version)) {
                panic!(
                    "a generated {name} fails in version {version}: {failure}\n\
                     If a `Codec` of yours refuses or changes values that its `TYPE` allows, \
                     pass your own values to `assert_round_trip_of`."
                );
            }
        }
    }
}

/// Same as [`assert_round_trip`], for your own values, each in every version that can carry it.
///
/// # Panics
/// If there is no value, if no version can carry a value, or if a value's bytes are refused or changed.
#[track_caller]
pub fn assert_round_trip_of<M: KafkaMessage + Codec<'static>>(values: impl IntoIterator<Item = M>) {
    let (name, versions) = (M::SCHEMA.name(), M::SCHEMA.versions);
    let mut values = values.into_iter().enumerate().peekable();
    assert!(values.peek().is_some(), "there is no {name} to test");

    for (index, value) in values {
        let mut is_carried = false;
        for version in versions.iter() {
            let Ok(bytes) = value.to_bytes(version) else { continue };
            is_carried = true;
            if let Err(failure) = round_trip::<M>(bytes.into(), version) {
                panic!("the {name} at index {index} fails in version {version}: {failure}");
            }
        }

        if !is_carried && let Err(error) = value.to_bytes(versions.max()) {
            panic!("no version can carry the {name} at index {index}: {error}");
        }
    }
}

/// Decodes and encodes `bytes`. The error says which step failed.
fn round_trip<M: KafkaMessage + Codec<'static>>(
    bytes: Vec<u8>,
    version: ApiVersion,
) -> Result<(), String> {
    let bytes: &'static [u8] = bytes.leak();
    let value =
        M::from_slice(bytes, version).map_err(|error| format!("decoding refuses it: {error}"))?;
    let again = value.to_bytes(version).map_err(|error| format!("encoding refuses it: {error}"))?;
    if again == bytes {
        return Ok(());
    }

    let offset = bytes.iter().zip(&again).take_while(|(before, after)| before == after).count();
    let excerpt = |bytes: &[u8]| bytes.iter().skip(offset).take(8).copied().collect::<Vec<_>>();
    let (before, after) = (excerpt(bytes), excerpt(&again));
    Err(format!("its bytes change at offset {offset}, from {before:02x?} to {after:02x?}"))
}
