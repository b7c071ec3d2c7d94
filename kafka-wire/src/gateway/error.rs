//! Errors from schema-driven processing of requests and responses.

use core::fmt;

use crate::api_key::ApiKey;
use crate::error::{DecodeError, EncodeError};

/// An error from decoding or encoding a message by its schema.
#[derive(Debug, Clone, PartialEq)]
#[non_exhaustive]
pub enum GatewayError {
    /// The API has no built-in schema. Pass its schemas to the `_by` variant of the function.
    UnknownApi(ApiKey),
    /// The message is malformed, or its schema does not support the version.
    Decode(DecodeError),
    /// A value cannot be encoded.
    Encode(EncodeError),
}

impl fmt::Display for GatewayError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::UnknownApi(key) => {
                write!(f, "no built-in schema for API key {}; pass the schemas explicitly", key.0)
            }
            Self::Decode(error) => error.fmt(f),
            Self::Encode(error) => error.fmt(f),
        }
    }
}

impl core::error::Error for GatewayError {}

impl From<DecodeError> for GatewayError {
    fn from(error: DecodeError) -> Self {
        Self::Decode(error)
    }
}

impl From<EncodeError> for GatewayError {
    fn from(error: EncodeError) -> Self {
        Self::Encode(error)
    }
}
