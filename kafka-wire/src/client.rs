//! The client's side of a connection: typed requests and their responses.
//!
//! [`Client`] is sans-I/O. It encodes requests into a [`SendBuffer`], in the newest version that
//! both sides support, and you pass it the response frames. `kafka_wire::blocking::Client` adds the
//! I/O, as does `kafka_wire::tokio::Client` with the `tokio` feature.

use bytes::Bytes;

use crate::api_key::ApiKey;
#[cfg(feature = "unstable-kip-1313")]
use crate::client_identity::{ClientIdentity, IdentitySender};
use crate::codec::{Codec, KafkaString};
use crate::error::{EncodeError, EncodeErrorKind};
use crate::frame::{ResponseFrame, SendBuffer};
use crate::header::RequestHeader;
use crate::message::{KafkaMessage, Request};
use crate::options::DecodeOptions;
use crate::pairing::{Paired, Pairing, RequestInfo};
use crate::supported_versions::SupportedVersions;
use crate::version::{ApiVersion, VersionRange};

#[cfg(feature = "messages")]
mod api_versions;
mod call;
mod error;
mod scan;
mod timestamps;
mod topics;

pub use call::Call;
pub use error::ClientError;

/// Client-side connection state: the server's supported versions and the requests in flight.
///
/// ```
/// use kafka_wire::bytes::{Buf, Bytes};
/// use kafka_wire::client::Client;
/// use kafka_wire::frame::SendBuffer;
/// use kafka_wire::messages::EndQuorumEpochRequest;
/// use kafka_wire::{ApiKey, ErrorCode, VersionRange};
///
/// let mut client = Client::new(Some("c".into()));
/// // Usually taken from the ApiVersions response.
/// client.set_supported([(ApiKey::END_QUORUM_EPOCH, VersionRange::new(0, 5))].into_iter().collect());
///
/// let mut out = SendBuffer::new();
/// let call = client.enqueue(&EndQuorumEpochRequest::default(), &mut out)?;
/// assert_eq!(call.version(), 1);
/// assert_eq!(out.chunk(), b"\0\0\0\x10\0\x36\0\x01\0\0\0\0\0\x01c\0\0\x01\x01\0");
///
/// let frame = Bytes::from_static(b"\0\0\0\x09\0\0\0\0\0\0\x4a\x01\0");
/// let frame = client.handle_frame(&frame)?;
/// let response = call.decode(&frame)?; // an EndQuorumEpochResponse
/// assert_eq!(response.error_code, ErrorCode::FENCED_LEADER_EPOCH);
/// # Ok::<(), kafka_wire::client::ClientError>(())
/// ```
///
/// The client stores a few bytes for each request in flight. To limit the number of requests, check
/// [`in_flight`](Self::in_flight).
#[derive(Debug)]
pub struct Client {
    client_id: Option<KafkaString>,
    supported: SupportedVersions,
    next_correlation_id: i32,
    pairing: Pairing,
    #[cfg(feature = "unstable-kip-1313")]
    identity: Option<IdentitySender>,
}

impl Client {
    /// Creates a client for a connection without requests in flight.
    #[must_use]
    pub fn new(client_id: Option<KafkaString>) -> Self {
        Self {
            client_id,
            supported: SupportedVersions::default(),
            next_correlation_id: 0,
            pairing: Pairing::new(),
            #[cfg(feature = "unstable-kip-1313")]
            identity: None,
        }
    }

    /// Sets the client instance id (KIP-1313), which should be the same on all of this client's
    /// connections.
    ///
    /// By default, every request carries the client id. Once an instance id is set, only the first
    /// request with header version 3 carries the client id, and later version 3 headers omit it.
    #[cfg(feature = "unstable-kip-1313")]
    pub fn set_instance_id(&mut self, id: uuid::Uuid) {
        let client_id = self.client_id.clone();
        self.identity =
            Some(IdentitySender::new(ClientIdentity { client_id, instance_id: Some(id) }));
    }

    /// Sets the frame size and memory limits for decoding responses.
    #[must_use]
    pub fn with_options(mut self, options: DecodeOptions) -> Self {
        self.pairing.set_options(options);
        self
    }

    /// The frame size and memory limits for decoding responses.
    #[must_use]
    pub fn options(&self) -> &DecodeOptions {
        self.pairing.options()
    }

    /// The API versions that the server supports; empty until they are negotiated or set.
    #[must_use]
    pub fn supported(&self) -> &SupportedVersions {
        &self.supported
    }

    /// Sets the API versions that the server supports.
    pub fn set_supported(&mut self, supported: SupportedVersions) {
        self.supported = supported;
    }

    /// The number of requests in flight.
    #[must_use]
    pub fn in_flight(&self) -> usize {
        self.pairing.len()
    }

    /// Enqueues a request in the newest version supported by the server, the request type and its
    /// response type.
    ///
    /// The newest versions of Produce, Fetch and other APIs identify topics by id instead of by
    /// name (KIP-516). If the request has only names, it is sent in the newest version that uses
    /// names. In a private API, this requires `entity = "topicName"` on the name.
    ///
    /// The special timestamps of ListOffsets require version 7 for -3 (highest timestamp), 8 for -4
    /// (earliest local offset), 9 for -5 (last offset in remote storage) and 11 for -6 (first
    /// offset not yet in remote storage). Older versions do not count as common versions.
    ///
    /// # Errors
    /// Fails and leaves the buffer unchanged if there is no common version, or if a value cannot be
    /// encoded in the chosen version. Also fails for a Produce request with `acks = 0`, which has
    /// no response; use [`put_one_way`](Self::put_one_way) for that request.
    pub fn enqueue<'de, M: Request + Codec<'de>>(
        &mut self,
        request: &M,
        out: &mut SendBuffer,
    ) -> Result<Call<M>, ClientError> {
        self.enqueue_from(request, 0, out)
    }

    /// Same as [`enqueue`](Self::enqueue), but requires version `least` or newer. Use it when the
    /// request relies on behavior that older versions lack, or has a custom value that they would
    /// misinterpret.
    ///
    /// ```
    /// # use kafka_wire::client::Client;
    /// use kafka_wire::frame::SendBuffer;
    /// use kafka_wire::messages::ListOffsetsRequest;
    /// use kafka_wire::{ApiKey, VersionRange};
    ///
    /// # let mut out = SendBuffer::new();
    /// # let mut client = Client::new(None);
    /// client.set_supported([(ApiKey::LIST_OFFSETS, VersionRange::new(1, 7))].into_iter().collect());
    /// let request = ListOffsetsRequest::default();
    /// assert_eq!(
    ///     client.enqueue_from(&request, 8, &mut out).unwrap_err().to_string(),
    ///     "the server supports ListOffsets versions 1-7, but this client supports 8-11"
    /// );
    /// assert_eq!(client.enqueue_from(&request, 7, &mut out)?.version(), 7);
    /// # Ok::<(), kafka_wire::client::ClientError>(())
    /// ```
    ///
    /// # Errors
    /// Same as `enqueue`. Also fails if the server supports only older versions.
    pub fn enqueue_from<'de, M: Request + Codec<'de>>(
        &mut self,
        request: &M,
        least: ApiVersion,
        out: &mut SendBuffer,
    ) -> Result<Call<M>, ClientError> {
        self.put_call(request, self.version_for(request, least)?, out)
    }

    /// Same as [`enqueue`](Self::enqueue), in a version that you choose.
    ///
    /// # Errors
    /// Fails and leaves the buffer unchanged if:
    /// - `M` does not support `version`, or a value cannot be encoded in that version;
    /// - a topic has only a name but `version` identifies topics by id, or vice versa;
    /// - `version` does not know a special timestamp of ListOffsets;
    /// - the request has no response; or
    /// - the request is an Envelope whose inner header is malformed.
    pub fn enqueue_at<'de, M: Request + Codec<'de>>(
        &mut self,
        request: &M,
        version: ApiVersion,
        out: &mut SendBuffer,
    ) -> Result<Call<M>, ClientError> {
        if topics::are_lost(request, version) {
            return Err(ClientError::TopicsLost { api_key: M::API_KEY, version });
        }
        if version < timestamps::min_version(request, version) {
            let text = "a special timestamp needs a newer version of ListOffsets; \
                        let the client choose the version";
            return Err(EncodeError::new(EncodeErrorKind::Other(text)).into());
        }
        self.put_call(request, version, out)
    }

    /// Enqueues a request without a response: Produce with `acks = 0`.
    ///
    /// # Errors
    /// Same as [`enqueue`](Self::enqueue). Also fails if the request has a response.
    pub fn put_one_way<'de, M: Request + Codec<'de>>(
        &mut self,
        request: &M,
        out: &mut SendBuffer,
    ) -> Result<(), ClientError> {
        let version = self.version_for(request, 0)?;
        self.put_frame(request, version, false, out)?;
        Ok(())
    }

    /// Handles the next frame from the server, including its size prefix, as the response to the
    /// oldest request in flight.
    ///
    /// # Errors
    /// If no request is in flight, if the frame's correlation id does not match the oldest request,
    /// or if the frame's size or header is malformed. The connection is then out of sync; close it.
    pub fn handle_frame(&mut self, frame: &Bytes) -> Result<ResponseFrame, ClientError> {
        Ok(self.handle_paired(frame)?.response)
    }

    /// Same as [`handle_frame`](Self::handle_frame), and also returns the matching request. For an
    /// Envelope, the result includes the inner request, and
    /// [`enveloped_response`](Paired::enveloped_response) reads the inner response (KIP-590).
    ///
    /// # Errors
    /// Same as `handle_frame`.
    pub fn handle_paired(&mut self, frame: &Bytes) -> Result<Paired<()>, ClientError> {
        Ok(self.pairing.response(frame)?)
    }

    /// Picks the newest common version that can identify every topic in `request`, and that knows
    /// its special timestamps. Versions below `least` are excluded.
    fn version_for<'de, M: Request + Codec<'de>>(
        &self,
        request: &M,
        least: ApiVersion,
    ) -> Result<ApiVersion, ClientError> {
        let api_key = M::API_KEY;
        let server = self.supported.get(M::API_KEY);
        let newest = self.supported.newest_from::<M>(least);
        let least = least.max(newest.map_or(0, |newest| timestamps::min_version(request, newest)));
        let client = M::SCHEMA.versions.intersect(VersionRange::new(least, ApiVersion::MAX));
        let version = newest
            .filter(|newest| *newest >= least)
            .ok_or(ClientError::NotSupported { api_key, server, client })?;
        if !topics::are_lost(request, version) {
            return Ok(version);
        }
        let usable = server.intersect(client).intersect(<M::Response>::SCHEMA.versions);
        topics::last_without_ids::<M>()
            .filter(|last| usable.contains(*last) && !topics::are_lost(request, *last))
            .ok_or(ClientError::TopicsLost { api_key, version })
    }

    fn put_call<'de, M: Request + Codec<'de>>(
        &mut self,
        request: &M,
        version: ApiVersion,
        out: &mut SendBuffer,
    ) -> Result<Call<M>, ClientError> {
        // An Envelope is encoded an extra time here, to read the header of its inner request.
        let enveloped = match M::API_KEY {
            ApiKey::ENVELOPE => self.pairing.enveloped(M::API_KEY, &request.to_bytes(version)?)?,
            _ => None,
        };
        let correlation_id = self.put_frame(request, version, true, out)?;
        self.pairing.expect(RequestInfo::new(M::API_KEY, version, correlation_id), enveloped, ());
        Ok(Call::new(correlation_id, version))
    }

    /// Adds the client identity to the header. Also returns the updated sender state, which the
    /// caller stores once the request is enqueued.
    #[cfg(feature = "unstable-kip-1313")]
    fn with_identity<M: Request>(
        &self,
        mut header: RequestHeader,
    ) -> (RequestHeader, Option<IdentitySender>) {
        let mut identity = self.identity.clone();
        if let Some(identity) = &mut identity {
            let version = header.request_api_version;
            identity.write(&mut header, M::SCHEMA.header_version(version));
        }
        (header, identity)
    }

    fn put_frame<'de, M: Request + Codec<'de>>(
        &mut self,
        request: &M,
        version: ApiVersion,
        expected: bool,
        out: &mut SendBuffer,
    ) -> Result<i32, EncodeError> {
        let correlation_id = self.next_correlation_id;
        let header = RequestHeader {
            request_api_key: M::API_KEY,
            request_api_version: version,
            correlation_id,
            client_id: self.client_id.clone(),
            ..RequestHeader::default()
        };
        #[cfg(feature = "unstable-kip-1313")]
        let (header, sent) = self.with_identity::<M>(header);
        out.put_request_if(&header, request, expected)?;
        #[cfg(feature = "unstable-kip-1313")]
        {
            self.identity = sent;
        }
        // Wrap around to 0 on overflow, like Kafka's client.
        self.next_correlation_id = correlation_id.checked_add(1).unwrap_or(0);
        Ok(correlation_id)
    }
}
