//! Adds the client's identity to outgoing requests.

use super::{ApiVersion, ClientIdentity, FIRST_VERSION, RequestHeader, set_instance_id};

/// Writes the sender's ids into the outgoing requests on one connection from a client or gateway to
/// a broker.
#[derive(Debug, Clone)]
pub struct IdentitySender {
    identity: ClientIdentity,
    sent: bool,
}

impl IdentitySender {
    /// Creates a sender for a new connection.
    #[must_use]
    pub const fn new(identity: ClientIdentity) -> Self {
        Self { identity, sent: false }
    }

    /// The client identity that is written into requests.
    #[must_use]
    pub const fn identity(&self) -> &ClientIdentity {
        &self.identity
    }

    /// Sets the client id and client instance id in the next request's header. With header version
    /// 3, only the first request carries them, and they are cleared from later requests. Older
    /// header versions always carry the client id.
    ///
    /// ```
    /// use kafka_wire::RequestHeader;
    /// use kafka_wire::client_identity::{ClientIdentity, IdentitySender};
    /// use kafka_wire::uuid::Uuid;
    ///
    /// let instance_id = Some(Uuid::from_u128(7));
    /// let mut sender = IdentitySender::new(ClientIdentity { client_id: Some("c".into()), instance_id });
    /// let mut header = RequestHeader::default();
    /// sender.write(&mut header, 3);
    /// assert_eq!(header.client_id.as_deref(), Some("c"));
    /// assert_eq!(header.unknown_tagged_fields.len(), 1);
    /// sender.write(&mut header, 3);
    /// assert_eq!(header.client_id, None);
    /// assert!(header.unknown_tagged_fields.is_empty());
    /// ```
    ///
    /// If you call this method but do not send the request, either close the connection or call
    /// [`start_again`](Self::start_again) before the next request.
    pub fn write(
        &mut self,
        header: &mut RequestHeader,
        header_version: impl Into<Option<ApiVersion>>,
    ) {
        let header_version = header_version.into();
        if self.sent && header_version >= Some(FIRST_VERSION) {
            header.client_id = None;
            set_instance_id(header, None);
            return;
        }
        self.identity.write(header, header_version);
        self.sent |= header_version >= Some(FIRST_VERSION);
    }

    /// Makes the next request with header version 3 carry both ids again. Call it after
    /// reconnecting, or if the previous request was not sent.
    pub fn start_again(&mut self) {
        self.sent = false;
    }

    /// Whether the client id and client instance id have already been written to a version 3
    /// header.
    #[must_use]
    pub const fn is_sent(&self) -> bool {
        self.sent
    }
}
