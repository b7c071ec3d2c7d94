//! Items for the other crates of this workspace, which require exactly this version. They are not
//! public API.

#[cfg(feature = "records")]
pub use crate::records::validate::{PlainRecords, discard_records};
pub use crate::roles::{Role, Roles};
#[cfg(feature = "evolution")]
pub use crate::schema::about::Markers;
pub use crate::secret::{PLAIN_MAP_ENTRY, is_secret_config};
#[cfg(feature = "server")]
pub use crate::server::internal::*;

#[cfg(feature = "gateway")]
pub use frames::{request_message, response_message};

/// The body of a private API's frame starts with a part of the header.
#[cfg(feature = "gateway")]
mod frames {
    use bytes::Bytes;

    use crate::frame::{RequestFrame, ResponseFrame};
    use crate::schema::MessageSchema;

    /// The end of the body, which holds the message. Returns `None` if the header is malformed.
    pub fn request_message(frame: &RequestFrame, schema: &MessageSchema) -> Option<Bytes> {
        frame.message_bytes(schema).ok()
    }

    /// Same as [`request_message`], for a response.
    pub fn response_message(frame: &ResponseFrame, schema: &MessageSchema) -> Option<Bytes> {
        frame.message_bytes(schema).map(|message| frame.body.slice_ref(message))
    }
}
