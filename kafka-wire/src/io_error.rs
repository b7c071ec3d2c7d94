//! Converts this crate's errors into `io::Error`, so that `?` works in I/O code.
//!
//! The `io::Error` holds the original error: `get_ref` and `downcast` return it.

use std::io::{self, ErrorKind};

use crate::client::ClientError;
use crate::error::{DecodeError, DecodeErrorKind, EncodeError};
use crate::pairing::PairingError;
use crate::requests::{RequestError, RequestErrorKind};
#[cfg(feature = "messages")]
use crate::sasl::SaslError;

/// The error for a connection that closes while the client is waiting for a response.
pub(crate) fn closed_by_server() -> io::Error {
    io::Error::new(ErrorKind::UnexpectedEof, "the server has closed the connection")
}

/// The resulting error kind is `UnexpectedEof` for truncated input, and `InvalidData` for any other
/// error.
impl From<DecodeError> for io::Error {
    fn from(error: DecodeError) -> Self {
        let kind = match error.kind() {
            DecodeErrorKind::UnexpectedEnd { .. } => ErrorKind::UnexpectedEof,
            _ => ErrorKind::InvalidData,
        };
        Self::new(kind, error)
    }
}

/// The resulting error kind is `InvalidInput`.
impl From<EncodeError> for io::Error {
    fn from(error: EncodeError) -> Self {
        Self::new(ErrorKind::InvalidInput, error)
    }
}

/// The resulting error kind is `Unsupported` for an unknown API or version, and `InvalidData` for a
/// malformed request. A truncated request is also `InvalidData`, because its frame arrived in full.
impl From<RequestError> for io::Error {
    fn from(error: RequestError) -> Self {
        let kind = match error.kind() {
            RequestErrorKind::Broken(_) => ErrorKind::InvalidData,
            _ => ErrorKind::Unsupported,
        };
        Self::new(kind, error)
    }
}

/// The resulting error kind is `InvalidData`.
impl From<PairingError> for io::Error {
    fn from(error: PairingError) -> Self {
        Self::new(ErrorKind::InvalidData, error)
    }
}

/// An I/O error is returned unchanged. Otherwise the kind is `InvalidInput` for a request that
/// cannot be encoded, `Unsupported` if there is no common version, `InvalidData` for an invalid
/// response, and `Other` if the server rejects ApiVersions.
impl From<ClientError> for io::Error {
    fn from(error: ClientError) -> Self {
        let kind = match error {
            ClientError::Io(error) => return error,
            ClientError::Encode(_) | ClientError::TopicsLost { .. } => ErrorKind::InvalidInput,
            ClientError::NotSupported { .. } => ErrorKind::Unsupported,
            ClientError::Decode(_)
            | ClientError::Pairing(_)
            | ClientError::CorrelationId { .. } => ErrorKind::InvalidData,
            ClientError::Refused(_) => ErrorKind::Other,
        };
        Self::new(kind, error)
    }
}

/// The resulting error kind is `PermissionDenied` if authentication fails, `InvalidData` for a
/// protocol violation, and `InvalidInput` for API misuse. A wrapped [`ClientError`] uses its own
/// conversion.
#[cfg(feature = "messages")]
impl From<SaslError> for io::Error {
    fn from(error: SaslError) -> Self {
        let kind = match error {
            SaslError::Client(error) => return error.into(),
            SaslError::Encode(_) | SaslError::WrongState(_) => ErrorKind::InvalidInput,
            SaslError::Decode(_) | SaslError::FrameTooLarge { .. } => ErrorKind::InvalidData,
            SaslError::UnsupportedVersion { .. } => ErrorKind::Unsupported,
            _ => ErrorKind::PermissionDenied,
        };
        Self::new(kind, error)
    }
}
