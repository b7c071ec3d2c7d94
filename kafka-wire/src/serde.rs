//! `Serialize` and `Deserialize` for the field types. Each serializes like its underlying type.

use alloc::collections::BTreeMap;
use alloc::string::String;

use bytes::Bytes;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::{ApiKey, ErrorCode, KafkaBytes, KafkaString, Records, SecretBytes, TaggedFields};

macro_rules! serialize {
    ($($doc:literal $type:ty = |$value:ident| $plain:expr;)*) => {$(
        #[doc = $doc]
        impl Serialize for $type {
            fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                let $value = self;
                $plain.serialize(serializer)
            }
        }
    )*};
}

serialize! {
    "Serializes as a string." KafkaString = |text| text.as_str();
    "Serializes as bytes." KafkaBytes = |bytes| bytes.as_bytes();
    "Serializes as the raw bytes of the batches." Records = |records| records.as_bytes();
    "Serializes as an integer." ErrorCode = |code| code.0;
    "Serializes as an integer." ApiKey = |key| key.0;
}

/// Serializes as a map from tag to bytes.
impl Serialize for TaggedFields {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_map(self.iter())
    }
}

macro_rules! deserialize {
    ($($type:ty = $from:expr, $plain:ty;)*) => {$(
        impl<'de> Deserialize<'de> for $type {
            fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                <$plain>::deserialize(deserializer).map($from)
            }
        }
    )*};
}

deserialize! {
    KafkaString = Self::from, String;
    KafkaBytes = Self::from, Bytes;
    SecretBytes = Self::from, Bytes;
    Records = Self::from, Bytes;
    ErrorCode = Self, i16;
    ApiKey = Self, i16;
    TaggedFields = Self::from_iter, BTreeMap<u32, Bytes>;
}

impl SecretBytes {
    /// Serializes the secret as bytes. `SecretBytes` does not implement `Serialize`, so each field
    /// must opt in to exposing its secret:
    ///
    /// ```
    /// use kafka_wire::SecretBytes;
    ///
    /// #[derive(serde::Serialize, serde::Deserialize)]
    /// struct Token {
    ///     #[serde(serialize_with = "SecretBytes::serialize_exposed")]
    ///     hmac: SecretBytes,
    /// }
    /// ```
    ///
    /// Without that attribute, the struct does not compile:
    ///
    /// ```compile_fail,E0277
    /// #[derive(serde::Serialize)]
    /// struct Token {
    ///     hmac: kafka_wire::SecretBytes,
    /// }
    /// ```
    ///
    /// # Errors
    /// If the serializer fails.
    pub fn serialize_exposed<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.expose().serialize(serializer)
    }
}
