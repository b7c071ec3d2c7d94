//! Identifies the client that sent a request. With KIP-1313, only the first request on a connection
//! has to carry the client's ids.
//!
//! Up to header version 2, every request carries the client id. Header version 3 adds a client
//! instance id, which is a UUID. The first request with header version 3 on a connection carries
//! both ids, and later requests inherit them. Requests with older headers may precede that first
//! request, for example during version negotiation.
//!
//! [`IdentityReceiver`] tracks the sender of incoming requests, and [`IdentitySender`] writes the
//! ids into outgoing requests. A gateway needs both, because it receives and forwards a request on
//! different connections.
//!
//! ```
//! use kafka_wire::KafkaMessage;
//! use kafka_wire::bytes::Bytes;
//! use kafka_wire::client_identity::{ClientIdentity, IdentityReceiver};
//! use kafka_wire::requests::Requests;
//! use kafka_wire::uuid::Uuid;
//!
//! # #[derive(Debug, Clone, PartialEq, KafkaMessage)]
//! # #[kafka(response, api_key = 900, versions = "0", flexible = "0+")]
//! # struct PingResponse {}
//! #[derive(Debug, Clone, PartialEq, KafkaMessage)]
//! #[kafka(request, api_key = 900, versions = "0", flexible = "0+", header_versions = "0+: 3",
//!     response = PingResponse)]
//! struct PingRequest {}
//!
//! #[derive(KafkaMessage)]
//! #[kafka(requests)]
//! enum Request {
//!     Ping(PingRequest),
//! }
//!
//! // Client id "c", a tag section with the client instance id, and an empty message.
//! let first = b"\0\0\0\x1f\x03\x84\0\0\0\0\0\x07\0\x01c\x01\0\x10abcdefghijklmnop\0";
//! // A null client id and an empty tag section.
//! let later = b"\0\0\0\x0c\x03\x84\0\0\0\0\0\x08\xff\xff\0\0";
//!
//! let mut sender = IdentityReceiver::new();
//! for frame in [Bytes::from_static(first), Bytes::from_static(later)] {
//!     let received = Request::from_frame(&frame)?;
//!     let ClientIdentity { client_id, instance_id } = sender.receive(&received)?;
//!     assert_eq!(client_id.as_deref(), Some("c"));
//!     assert_eq!(instance_id, Some(Uuid::from_bytes(*b"abcdefghijklmnop")));
//! }
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! Pass the identity to [`Pairing::request`](crate::pairing::Pairing::request) to get it back with
//! the matching response.
//! [`Client::set_instance_id`](crate::client::Client::set_instance_id) makes a client send an instance id.
//! A request inside an Envelope always carries both ids (KIP-590); use [`ClientIdentity::read`] and
//! [`ClientIdentity::write`] for its header.
//!
//! # Assumptions
//! KIP-1313 is accepted but not released. In Kafka's trunk of autumn 2026, header version 3 is
//! version 2 plus the client instance id as tagged field 0. `RequestHeader` will get a field for
//! this id once a Kafka release has that field. The KIP reserves the UUIDs 0 and 1.
//!
//! According to the KIP, requests after the first omit both ids, but the clients in trunk still
//! repeat them. This module accepts both forms. A repeated id that differs from the id in the first
//! request is an error, to which a broker responds with `INVALID_REQUEST`.

use core::fmt;

use uuid::Uuid;

use crate::codec::KafkaString;
use crate::error_code::ErrorCode;
use crate::header::RequestHeader;
use crate::requests::{Received, Requests};
use crate::version::ApiVersion;

mod receiver;
mod sender;

pub use receiver::IdentityReceiver;
pub use sender::IdentitySender;

/// The first header version with a client instance id.
const FIRST_VERSION: ApiVersion = 3;

/// The header tag that holds the 16-byte client instance id.
const INSTANCE_ID_TAG: u32 = 0;

/// A UUID that KIP-1313 reserves. Like the nil UUID, it is not a valid client instance id.
const RESERVED: Uuid = Uuid::from_u128(1);

/// The sender of a request.
#[derive(Debug, Clone, Default, PartialEq, Eq, Hash)]
pub struct ClientIdentity {
    /// A name chosen by the client, used in logs and quotas. It need not be unique.
    pub client_id: Option<KafkaString>,
    /// The client instance id, shared by all of a client's connections. `None` before header
    /// version 3.
    pub instance_id: Option<Uuid>,
}

impl ClientIdentity {
    /// Reads the ids from one header, without inheriting any from earlier requests. Use it for a
    /// request inside an Envelope, for example.
    ///
    /// # Errors
    /// If the header has version 3 and its client instance id is malformed or reserved.
    pub fn read(
        header: &RequestHeader,
        header_version: impl Into<Option<ApiVersion>>,
    ) -> Result<Self, IdentityError> {
        let instance_id = match header_version.into() {
            Some(FIRST_VERSION..) => instance_id(header)?,
            _ => None,
        };
        Ok(Self { client_id: header.client_id.clone(), instance_id })
    }

    /// Writes the client id into `header`. From header version 3, also writes the client instance
    /// id.
    pub fn write(&self, header: &mut RequestHeader, header_version: impl Into<Option<ApiVersion>>) {
        header.client_id.clone_from(&self.client_id);
        if let Some(FIRST_VERSION..) = header_version.into() {
            set_instance_id(header, self.instance_id);
        }
    }
}

/// Reads the client instance id from a version 3 header. The nil UUID counts as absent.
fn instance_id(header: &RequestHeader) -> Result<Option<Uuid>, IdentityError> {
    let Some(bytes) = header.unknown_tagged_fields.get(INSTANCE_ID_TAG) else { return Ok(None) };
    let malformed = |_| IdentityError::MalformedInstanceId { length: bytes.len() };
    match Uuid::from_slice(bytes).map_err(malformed)? {
        RESERVED => Err(IdentityError::ReservedInstanceId),
        id => Ok(Some(id).filter(|id| !id.is_nil())),
    }
}

fn set_instance_id(header: &mut RequestHeader, id: Option<Uuid>) {
    let fields = &mut header.unknown_tagged_fields;
    match id {
        Some(id) => fields.insert(INSTANCE_ID_TAG, id.into_bytes().to_vec()),
        None => fields.remove(INSTANCE_ID_TAG),
    };
}

/// The reason why the sender of a request cannot be identified.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub enum IdentityError {
    /// The first request with header version 3 has no client instance id.
    MissingInstanceId,
    /// The client instance id is 1, which is reserved.
    ReservedInstanceId,
    /// The client instance id does not have sixteen bytes.
    MalformedInstanceId {
        /// The actual length of the id, in bytes.
        length: usize,
    },
    /// A later request has a different client instance id than the first one.
    OtherInstanceId {
        /// The id in the first request.
        expected: Uuid,
        /// The id in the later request.
        received: Uuid,
    },
    /// A later request with header version 3 has a different client id than the first request.
    OtherClientId {
        /// The id in the first request, if it has one.
        expected: Option<KafkaString>,
        /// The id in the later request.
        received: KafkaString,
    },
}

impl IdentityError {
    /// The error code for the response, `INVALID_REQUEST`.
    #[must_use]
    pub const fn error_code(&self) -> ErrorCode {
        ErrorCode::INVALID_REQUEST
    }
}

impl fmt::Display for IdentityError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::MissingInstanceId => {
                f.write_str("missing client instance id in the first version 3 request header")
            }
            Self::ReservedInstanceId => {
                f.write_str("invalid client instance id: UUID 1 is reserved")
            }
            Self::MalformedInstanceId { length } => {
                write!(f, "invalid client instance id: expected 16 bytes, received {length}")
            }
            Self::OtherInstanceId { expected, received } => write!(
                f,
                "client instance id changed on this connection: expected {expected}, received {received}"
            ),
            Self::OtherClientId { expected: Some(expected), received } => write!(
                f,
                "client id changed on this connection: expected {:?}, received {:?}",
                expected.as_str(),
                received.as_str()
            ),
            Self::OtherClientId { expected: None, received } => write!(
                f,
                "client id changed on this connection: expected none, received {:?}",
                received.as_str()
            ),
        }
    }
}

impl core::error::Error for IdentityError {}
