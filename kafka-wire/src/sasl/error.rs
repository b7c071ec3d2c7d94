//! SASL authentication errors.

use core::fmt;

use super::Rejected;
use crate::api_key::ApiKey;
use crate::client::ClientError;
use crate::codec::KafkaString;
use crate::error::{DecodeError, EncodeError};
use crate::error_code::ErrorCode;
use crate::version::ApiVersion;

/// An authentication failure. Flush the buffer, then close the connection.
#[derive(Debug)]
#[non_exhaustive]
pub enum SaslError {
    /// A request that is not allowed in this state, such as Metadata before authentication. No
    /// response is appended. Kafka also closes the connection in this case, but if SaslHandshake
    /// has already taken place, it sends an error response first.
    UnexpectedRequest(ApiKey),
    /// A request in an unsupported version.
    UnsupportedVersion {
        /// The request's API key.
        api_key: ApiKey,
        /// The unsupported version.
        version: ApiVersion,
    },
    /// A frame before authentication that is larger than
    /// [`UNAUTHENTICATED_FRAME_LIMIT`](super::UNAUTHENTICATED_FRAME_LIMIT).
    FrameTooLarge {
        /// The frame's size.
        size: usize,
    },
    /// The listener does not offer the mechanism.
    UnsupportedMechanism(KafkaString),
    /// The mechanism rejected the peer's credentials or token.
    Rejected(Rejected),
    /// The server returned an error for SaslHandshake or SaslAuthenticate.
    Refused {
        /// The error code in the server's response.
        error_code: ErrorCode,
        /// The server's error message, if any.
        message: Option<KafkaString>,
    },
    /// A client re-authenticated with a different mechanism.
    MechanismChanged,
    /// A client re-authenticated as a different principal.
    PrincipalChanged,
    /// A request arrived after the session expired.
    SessionExpired,
    /// A method was called in the wrong state, for example `handle_frame` when no frame is
    /// expected, or `start` while requests are in flight.
    WrongState(&'static str),
    /// An earlier error has ended the exchange.
    Failed,
    /// A frame or message is malformed.
    Decode(DecodeError),
    /// A message cannot be encoded.
    Encode(EncodeError),
    /// The client could not send a request or match a response.
    Client(ClientError),
}

impl fmt::Display for SaslError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::UnexpectedRequest(api_key) => {
                write!(f, "unexpected {api_key} request during authentication")
            }
            Self::UnsupportedVersion { api_key, version } => {
                write!(f, "unsupported version {version} of {api_key}")
            }
            Self::FrameTooLarge { size } => write!(
                f,
                "frame too large before authentication: {size} bytes; the limit is {}",
                super::UNAUTHENTICATED_FRAME_LIMIT
            ),
            Self::UnsupportedMechanism(name) => write!(f, "unsupported SASL mechanism {name:?}"),
            Self::Rejected(rejected) => write!(f, "authentication failed: {:?}", rejected.text),
            Self::Refused { error_code, message: Some(message) } => {
                write!(f, "the server rejected authentication: {error_code}: {message:?}")
            }
            Self::Refused { error_code, message: None } => {
                write!(f, "the server rejected authentication: {error_code}")
            }
            Self::MechanismChanged => {
                f.write_str("re-authentication cannot change the SASL mechanism")
            }
            Self::PrincipalChanged => f.write_str("re-authentication cannot change the principal"),
            Self::SessionExpired => f.write_str("the session has expired"),
            Self::WrongState(text) => f.write_str(text),
            Self::Failed => f.write_str("authentication has failed; close the connection"),
            Self::Decode(error) => error.fmt(f),
            Self::Encode(error) => error.fmt(f),
            Self::Client(error) => error.fmt(f),
        }
    }
}

impl core::error::Error for SaslError {}

impl From<DecodeError> for SaslError {
    fn from(error: DecodeError) -> Self {
        Self::Decode(error)
    }
}

impl From<EncodeError> for SaslError {
    fn from(error: EncodeError) -> Self {
        Self::Encode(error)
    }
}

impl From<ClientError> for SaslError {
    fn from(error: ClientError) -> Self {
        Self::Client(error)
    }
}

impl From<Rejected> for SaslError {
    fn from(rejected: Rejected) -> Self {
        Self::Rejected(rejected)
    }
}

#[cfg(feature = "std")]
impl From<std::io::Error> for SaslError {
    fn from(error: std::io::Error) -> Self {
        Self::Client(error.into())
    }
}
