// The README is the documentation of this crate, and its code is tested. Markdown uses the first
// definition of a link: in these docs the links lead to items, in the README to files.
#![doc = "[attribute reference]: macro@crate::KafkaMessage\n[features]: #features\n[guides]: #guides\n\n"]
#![doc = include_str!("../README.md")]
#![cfg_attr(
    all(
        doc,
        feature = "messages",
        feature = "records",
        feature = "gateway",
        feature = "json",
        feature = "schemas",
        feature = "evolution",
        feature = "explain",
        feature = "values",
        feature = "server"
    ),
    doc = include_str!("guide/modules.md")
)]
#![cfg_attr(
    all(doc, feature = "messages", feature = "records", feature = "gateway"),
    doc = "\n## Guides\n\n- [Coming from kafka-protocol](guide::from_kafka_protocol)\n- [Coming from serde](guide::from_serde)\n- [Gateways and proxies](guide::gateways)\n- [KRaft and logs](guide::kraft_and_logs)\n"
)]
#![cfg_attr(
    all(
        doc,
        feature = "messages",
        feature = "records",
        feature = "gateway",
        feature = "evolution"
    ),
    doc = "- [Schema evolution](guide::evolution)\n"
)]
#![doc = "\n## Features\n"]
#![cfg_attr(feature = "document-features", doc = document_features::document_features!())]
#![cfg_attr(
    not(feature = "document-features"),
    doc = "See the list in `Cargo.toml`. With the feature `document-features`, these docs show it here."
)]
#![cfg_attr(docsrs, feature(doc_cfg))]
#![cfg_attr(not(feature = "std"), no_std)]

extern crate alloc;
// The derive generates paths that start with `::kafka_wire`, also in this crate.
extern crate self as kafka_wire;

// Only one feature can enable each of these, although their use depends on both `std` and
// `records`. Without these lines, Cargo would report them as unused.
#[cfg(all(feature = "std", feature = "records"))]
use crc as _;
#[cfg(all(feature = "std", not(feature = "records")))]
use crc32c as _;

// With the `crate = …` attribute, the derive's generated code imports only this name.
#[doc(hidden)]
pub use __private as __kafka_wire;

// Declared before `__private`, so that rustc's diagnostics print the `compile_errors` path.
#[doc(hidden)]
#[allow(missing_docs)]
pub mod compile_errors;

#[doc(hidden)]
#[path = "private.rs"]
#[allow(missing_docs)]
pub mod __private;
mod adapter;
#[cfg(feature = "any-message")]
pub mod any_message;
mod api_key;
mod base64_uuid;
#[cfg(feature = "std")]
pub mod blocking;
#[cfg(feature = "records")]
mod checksum;
pub mod client;
#[cfg(feature = "unstable-kip-1313")]
pub mod client_identity;
mod codec;
pub mod coordinator_record;
mod debug;
mod error;
mod error_code;
#[cfg(feature = "evolution")]
pub mod evolution;
#[cfg(feature = "explain")]
pub mod explain;
pub mod frame;
#[cfg(feature = "gateway")]
pub mod gateway;
#[cfg(all(doc, feature = "messages", feature = "records", feature = "gateway"))]
pub mod guide;
mod header;
#[cfg(feature = "inspect")]
pub mod inspect;
pub mod int_enum;
#[doc(hidden)]
pub mod internal;
#[cfg(feature = "std")]
mod io_error;
#[cfg(feature = "json")]
pub mod json;
pub mod logs;
mod message;
pub mod messages;
pub mod metadata_record;
mod options;
pub mod pairing;
#[cfg(all(feature = "messages", feature = "records"))]
pub mod producer_snapshot;
#[cfg(feature = "records")]
pub mod records;
pub mod requests;
mod roles;
#[cfg(feature = "messages")]
pub mod sasl;
mod schema;
#[cfg(feature = "schemas")]
pub mod schemas;
mod secret;
#[cfg(feature = "serde")]
mod serde;
#[cfg(feature = "server")]
pub mod server;
mod supported_versions;
mod tagged;
#[cfg(feature = "tokio")]
pub mod tokio;
#[cfg(feature = "values")]
pub mod values;
mod version;
pub mod version_prefixed;

/// The version of `bytes` that this crate uses.
pub use bytes;
/// The version of `uuid` that this crate uses.
pub use uuid;

pub use adapter::Adapter;
pub use adapter::bytes::AsBytes;
pub use adapter::collections::maps::AsOrderedMap;
pub use adapter::collections::{AsMap, AsSet, Each};
pub use adapter::numbers::{AsInt, Converted};
pub use adapter::text::{AsString, Parsed};
#[cfg(feature = "std")]
pub use adapter::time::EpochMillis;
pub use adapter::time::Millis;
pub use api_key::ApiKey;
pub use base64_uuid::{Base64Uuid, ParseBase64UuidError};
pub use codec::{
    Codec, IntArray, IntElement, KafkaBytes, KafkaString, LazyArray, Nullable, Reader, Records,
    RecordsRef, SecretBytes, Writer,
};
pub use error::{
    DecodeError, DecodeErrorKind, EncodeError, EncodeErrorKind, Path, PathSegment, Protocol,
};
pub use error_code::ErrorCode;
pub use header::{RequestHeader, ResponseHeader};
pub use kafka_derive::KafkaMessage;
pub use message::{KafkaMessage, KafkaMessageOwned, Request, RequestOwned, Response};
pub use options::DecodeOptions;
pub use schema::{
    DefaultValue, EntityType, FieldSchema, FieldType, HeaderVersion, Listener, MessageKind,
    MessageSchema, StructSchema,
};
pub use supported_versions::SupportedVersions;
pub use tagged::TaggedFields;
pub use version::{ApiVersion, ParseVersionRangeError, VersionRange};
