//! Tests the derive in unusual surroundings. The package `compile-fail` tests its errors.
// These lint groups work only at the root of a crate; `hygiene_pedantic` denies the others.
#![deny(clippy::cargo, future_incompatible, non_ascii_idents, rust_2024_compatibility)]

mod bounds;
mod captured;
mod collections;
mod conversions;
mod custom_codecs;
mod data_enums;
mod domain_types;
#[path = "../../support/encoding_checks.rs"]
mod encoding_checks;
mod forbidden_lints;
mod generic_records;
mod hygiene;
pub mod hygiene_pedantic;
mod int_enums;

mod matrix;
#[path = "../../support/message.rs"]
mod message;
mod model;
mod named_defaults;
mod names_of_borrowing_types;
mod newtype_attributes;
mod none_and_empty;
mod placeholders;
mod plain_maps;
mod ported_client;
mod private_tags;
mod qualified_primitives;
#[path = "../../support/random.rs"]
#[allow(dead_code, reason = "only the numbers are used")]
mod random;
mod round_trip_assertions;
#[path = "../../support/rustc.rs"]
mod rustc;
mod self_type;
mod setters;
mod skip;
mod std_traits;
mod two_paths;
mod unusable_defaults;
