//! Kafka's base64 format for UUIDs.

use core::fmt;
use core::str::FromStr;

use kafka_rules::uuid::{from_base64, to_base64};
use uuid::Uuid;

/// Prints and parses a UUID as Kafka's tools, files and JSON do: its 16 bytes in URL-safe base64.
///
/// ```
/// use kafka_wire::Base64Uuid;
///
/// let Base64Uuid(id) = "ASNFZ4mrze_-3LqYdlQyEA".parse()?;
/// assert_eq!(id.to_string(), "01234567-89ab-cdef-fedc-ba9876543210");
/// assert_eq!(Base64Uuid(id).to_string(), "ASNFZ4mrze_-3LqYdlQyEA");
/// # Ok::<(), kafka_wire::ParseBase64UuidError>(())
/// ```
///
/// Printing omits the base64 padding. Parsing accepts text with or without padding.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct Base64Uuid(pub Uuid);

impl fmt::Display for Base64Uuid {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(str::from_utf8(&to_base64(self.0.as_u128())).map_err(|_| fmt::Error)?)
    }
}

impl FromStr for Base64Uuid {
    type Err = ParseBase64UuidError;

    #[inline]
    fn from_str(text: &str) -> Result<Self, Self::Err> {
        from_base64(text).map(Uuid::from_u128).map(Self).ok_or(ParseBase64UuidError(()))
    }
}

/// The error returned when a string is not a UUID in Kafka's base64 format.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ParseBase64UuidError(());

impl fmt::Display for ParseBase64UuidError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("not a UUID; expected 22 characters of URL-safe base64")
    }
}

impl core::error::Error for ParseBase64UuidError {}
