//! Strategies for `proptest`.
//!
//! ```
//! use kafka_wire::values::{Versioned, strategy};
//! use kafka_wire::{KafkaMessage, KafkaString};
//! use proptest::prelude::*;
//!
//! #[derive(Debug, Clone, PartialEq, KafkaMessage)]
//! #[kafka(data, versions = "0-3", flexible = "2+")]
//! struct Greeting {
//!     to: KafkaString,
//!     #[kafka(versions = "1+")]
//!     words: Vec<KafkaString>,
//! }
//!
//! proptest! {
//! # #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::with_cases(16) })]
//!     // As a test, with #[test].
//!     fn comes_back(Versioned { version, message } in any::<Versioned<Greeting>>()) {
//!         let bytes = message.to_bytes(version)?;
//!         // Compares bytes, because an `f64` can be NaN, which does not equal itself.
//!         prop_assert_eq!(Greeting::from_slice(&bytes, version)?.to_bytes(version)?, bytes);
//!     }
//!
//!     fn is_short(greeting in strategy::message::<Greeting>(3)) {
//!         prop_assert!(greeting.words.len() < 100);
//!     }
//! }
//! comes_back();
//! is_short();
//! ```

use alloc::vec::Vec;
use core::fmt;

use proptest::arbitrary::{Arbitrary, any};
use proptest::collection::vec;
use proptest::strategy::{BoxedStrategy, Strategy};

use super::{Values, Versioned};
use crate::codec::Codec;
use crate::error::DecodeErrorKind;
use crate::inspect::StructValue;
use crate::message::KafkaMessage;
use crate::schema::MessageSchema;
use crate::version::ApiVersion;

/// Maximum random input per generated value, in bytes. Once it runs out, the remaining fields get
/// their defaults.
const DATA: usize = 1024;
/// The number of seeds to try if an adapter rejects even the default message.
const SEEDS: u64 = 1024;

/// Returns a strategy that generates messages valid in `version`. Failing cases shrink towards the
/// default message. Values that an [`Adapter`](crate::Adapter) rejects are skipped.
///
/// # Panics
/// If `M` does not support `version`. The strategy panics if a hand-written [`Codec`] rejects a
/// generated value, or if an adapter rejects all of them.
pub fn message<M>(version: ApiVersion) -> impl Strategy<Value = M> + Clone
where
    M: KafkaMessage + for<'de> Codec<'de> + fmt::Debug,
{
    check_version(M::SCHEMA, version);
    data().prop_map(move |data| generate(&data, version))
}

/// Returns a strategy that generates dynamic values of `schema`, which
/// [`write`](crate::inspect::write) can encode in `version`.
///
/// # Panics
/// If the message does not support `version`.
pub fn value(
    schema: &'static MessageSchema,
    version: ApiVersion,
) -> impl Strategy<Value = StructValue> + Clone {
    check_version(schema, version);
    data().prop_map(move |data| Values::from_data(&data).value(schema, version))
}

/// Generates messages in any supported version, shrinking towards the newest version.
impl<M> Arbitrary for Versioned<M>
where
    M: KafkaMessage + for<'de> Codec<'de> + fmt::Debug + 'static,
{
    type Parameters = ();
    type Strategy = BoxedStrategy<Self>;

    fn arbitrary_with((): ()) -> Self::Strategy {
        let oldest = M::SCHEMA.versions.min();
        let newest = M::SCHEMA.versions.max();
        // Integers shrink towards 0, so count back from the newest version.
        let versions = (0..=newest.saturating_sub(oldest)).prop_map(move |back| newest - back);
        (versions, data())
            .prop_map(|(version, data)| Self { version, message: generate(&data, version) })
            .boxed()
    }
}

fn data() -> impl Strategy<Value = Vec<u8>> + Clone {
    vec(any::<u8>(), 0..=DATA)
}

/// Generates a message from `data`. If an adapter rejects it, retries with ever shorter suffixes of
/// `data`, which end at the default message, and then with fixed seeds.
// A proptest filter would reach its rejection limit on a message with many adapted fields.
fn generate<M: KafkaMessage + for<'de> Codec<'de>>(data: &[u8], version: ApiVersion) -> M {
    let suffixes = (1..).map_while(|start| data.get(start..)).map(Values::from_data);
    let mut retries = suffixes.chain((0..SEEDS).map(Values::new));
    let mut values = Values::from_data(data);
    loop {
        let error = match values.message(version) {
            Ok(message) => return message,
            Err(error) => error,
        };
        assert!(
            matches!(error.kind(), DecodeErrorKind::Conversion(_)),
            "a `Codec` rejected a value that is valid for its wire type: {error}"
        );
        values = retries.next().unwrap_or_else(|| {
            panic!("an `Adapter` rejected every generated value: {error}; write a custom strategy")
        });
    }
}

fn check_version(schema: &MessageSchema, version: ApiVersion) {
    assert!(
        schema.versions.contains(version),
        "{} has no version {version}; it has {}",
        schema.name(),
        schema.versions
    );
}
