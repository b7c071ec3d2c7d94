//! Client errors.

use core::fmt;

use crate::api_key::ApiKey;
use crate::error::{DecodeError, EncodeError};
use crate::error_code::ErrorCode;
use crate::pairing::PairingError;
use crate::version::{ApiVersion, VersionRange};

/// An error while sending a request or receiving its response.
#[derive(Debug)]
#[non_exhaustive]
pub enum ClientError {
    /// The request cannot be encoded.
    Encode(EncodeError),
    /// The response cannot be decoded.
    Decode(DecodeError),
    /// The server and the client have no version of the API in common.
    NotSupported {
        /// The request's API key.
        api_key: ApiKey,
        /// The versions that the server supports; empty if they have not been negotiated.
        server: VersionRange,
        /// The versions in which the client can send this request.
        client: VersionRange,
    },
    /// The server returned an error for ApiVersions.
    Refused(ErrorCode),
    /// The frame is not the response to the oldest request.
    Pairing(PairingError),
    /// A [`Call`](super::Call) was given the response to a different request.
    CorrelationId {
        /// The correlation id of the call.
        expected: i32,
        /// The correlation id in the response.
        received: i32,
    },
    /// The connection failed or ended.
    #[cfg(feature = "std")]
    Io(std::io::Error),
    /// The request identifies a topic only by name but the version requires ids, or vice versa.
    TopicsLost {
        /// The request's API key.
        api_key: ApiKey,
        /// The version that the caller chose, or else the newest version that both sides support.
        version: ApiVersion,
    },
}

impl fmt::Display for ClientError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Encode(error) => error.fmt(f),
            Self::Decode(error) => error.fmt(f),
            Self::NotSupported { api_key, server, .. } if server.is_empty() => {
                write!(f, "the server does not support {api_key}, or ApiVersions was not sent yet")
            }
            Self::NotSupported { api_key, server, client } => {
                write!(
                    f,
                    "the server supports {api_key} versions {server}, but this client supports {client}"
                )
            }
            Self::Refused(error) => write!(f, "ApiVersions failed: {error}"),
            Self::Pairing(error) => error.fmt(f),
            Self::CorrelationId { expected, received } => write!(
                f,
                "the response belongs to a different request: expected correlation id {expected}, received {received}"
            ),
            #[cfg(feature = "std")]
            Self::Io(error) => error.fmt(f),
            Self::TopicsLost { api_key, version } => {
                // Brokers reject a name together with an id in DeleteTopics, and any id in Metadata
                // below version 12.
                let fix = match *api_key {
                    ApiKey::DELETE_TOPICS => {
                        "list each topic in `topics` instead of `topic_names`, with either its name \
                         or its id"
                    }
                    ApiKey::METADATA => "set only the name of each topic",
                    _ => "set both the name and the id of each topic",
                };
                write!(f, "a topic cannot be identified in version {version} of {api_key}; {fix}")
            }
        }
    }
}

impl core::error::Error for ClientError {
    fn source(&self) -> Option<&(dyn core::error::Error + 'static)> {
        match self {
            #[cfg(feature = "std")]
            Self::Io(error) => error.source(),
            _ => None,
        }
    }
}

impl From<EncodeError> for ClientError {
    fn from(error: EncodeError) -> Self {
        Self::Encode(error)
    }
}

impl From<PairingError> for ClientError {
    fn from(error: PairingError) -> Self {
        match error {
            PairingError::Decode(error) => Self::Decode(error),
            error => Self::Pairing(error),
        }
    }
}

impl From<DecodeError> for ClientError {
    fn from(error: DecodeError) -> Self {
        Self::Decode(error)
    }
}

#[cfg(feature = "std")]
impl From<std::io::Error> for ClientError {
    fn from(error: std::io::Error) -> Self {
        Self::Io(error)
    }
}
