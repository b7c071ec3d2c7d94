//! Typed requests over a stream.

use std::time::Duration;

use ::tokio::io::{AsyncRead, AsyncWrite};
use ::tokio::time::{Instant, sleep_until};
use bytes::Buf;

use super::Connection;
use crate::client::{Call, Client as Inner, ClientError};
use crate::codec::{Codec, KafkaString};
use crate::frame::ResponseFrame;
use crate::io_error::closed_by_server;
use crate::message::Request;
use crate::options::DecodeOptions;
#[cfg(feature = "messages")]
use crate::sasl::{self, ClientMechanism, Progress, SaslError};
use crate::version::ApiVersion;

/// An async client for one connection. It sends one request at a time and waits for the response.
///
/// ```no_run
/// use kafka_wire::messages::{ApiVersionsRequest, MetadataRequest};
/// use kafka_wire::tokio::Client;
///
/// # async fn names(stream: ::tokio::io::DuplexStream) -> Result<(), kafka_wire::client::ClientError> {
/// let mut client = Client::new(stream, Some("tool".into()));
/// client.negotiate(&ApiVersionsRequest::default()).await?;
/// // `None` requests all topics. The default, an empty list, requests none.
/// let metadata = client.send(&MetadataRequest { topics: None, ..Default::default() }).await?;
/// println!("{} topics", metadata.topics.len());
/// # Ok(())
/// # }
/// ```
///
/// # Cancellation
/// If a call is cancelled, for example by a timeout, the connection remains usable. Once the client
/// has tried to write a request, it must complete it, because a TLS stream may have buffered it. The
/// next call therefore first writes the rest, and discards the response. A call that is cancelled
/// before that has finished is never sent, so retries against a stalled server do not pile up.
///
/// The server may process the first cancelled request, so a retried Produce can duplicate records
/// unless it is idempotent.
#[derive(Debug)]
pub struct Client<S> {
    connection: Connection<S>,
    inner: Inner,
    throttle_time: Duration,
    waits_when_throttled: bool,
    /// When the current throttle period ends. Set only if `waits_when_throttled` is enabled.
    resume_at: Option<Instant>,
    #[cfg(feature = "messages")]
    server_mechanisms: Vec<KafkaString>,
}

impl<S: AsyncRead + AsyncWrite + Unpin> Client<S> {
    /// Creates a client. The stream must have no requests in flight.
    pub fn new(stream: S, client_id: Option<KafkaString>) -> Self {
        Self::with_options(stream, client_id, DecodeOptions::new())
    }

    /// Same as [`new`](Self::new), with custom limits for responses.
    pub fn with_options(stream: S, client_id: Option<KafkaString>, options: DecodeOptions) -> Self {
        let inner = Inner::new(client_id).with_options(options);
        Self {
            connection: Connection::new(stream, options),
            inner,
            throttle_time: Duration::ZERO,
            waits_when_throttled: false,
            resume_at: None,
            #[cfg(feature = "messages")]
            server_mechanisms: Vec::new(),
        }
    }

    /// Makes each request wait until the last response's [throttle time](Self::throttle_time) has
    /// passed, as Kafka's clients do. Waiting needs a runtime with timers.
    #[must_use]
    pub fn wait_when_throttled(self) -> Self {
        Self { waits_when_throttled: true, ..self }
    }

    /// The throttle time of the last response: how long to wait before the next request because a
    /// quota was exceeded (KIP-219). The server reads no further requests during that time.
    #[must_use]
    pub fn throttle_time(&self) -> Duration {
        self.throttle_time
    }

    /// The sans-I/O client. Use it to read or override the negotiated versions.
    pub fn inner(&mut self) -> &mut Inner {
        &mut self.inner
    }

    /// Negotiates versions by sending ApiVersions, as Kafka's clients do on connecting. Retries
    /// with an older version of that request if the server does not support the newest (KIP-511).
    /// The client software name defaults to this crate's.
    ///
    /// # Errors
    /// If the connection fails, or if the server does not list its versions.
    #[cfg(feature = "messages")]
    pub async fn negotiate(
        &mut self,
        request: &crate::messages::ApiVersionsRequest,
    ) -> Result<(), ClientError> {
        let mut version = None;
        loop {
            self.prepare().await?;
            let call =
                self.inner.enqueue_api_versions(request, version, &mut self.connection.out)?;
            let request_version = call.version();
            let response = self.receive_response(call).await?;
            version = self.inner.handle_api_versions(request_version, &response)?;
            if version.is_none() {
                return Ok(());
            }
        }
    }

    /// Authenticates with a SASL mechanism, such as a `sasl::Login`, and returns the session
    /// lifetime, if any. Call it again to re-authenticate before the session expires (KIP-368). If
    /// the server's versions are unknown, it [negotiates](Self::negotiate) them first.
    ///
    /// # Errors
    /// If either side rejects the other, or if the connection fails. Drop the client after an error
    /// or after cancelling this call.
    #[cfg(feature = "messages")]
    pub async fn authenticate(
        &mut self,
        mechanism: impl ClientMechanism,
    ) -> Result<Option<Duration>, SaslError> {
        if self.inner.supported().iter().len() == 0 {
            self.negotiate(&Default::default()).await?;
        }
        self.prepare().await?;
        let mut sasl = sasl::Client::new(mechanism);
        sasl.start(&mut self.inner, &mut self.connection.out)?;
        loop {
            let frame = self.connection.exchange().await?.ok_or_else(closed_by_server)?;
            let progress = sasl.handle_frame(&frame, 0, &mut self.inner, &mut self.connection.out);
            self.server_mechanisms = sasl.server_mechanisms().to_vec();
            if progress? == Progress::Authenticated {
                return Ok(sasl.expires_at_ms().map(Duration::from_millis));
            }
        }
    }

    /// The SASL mechanisms that the server listed in its last SaslHandshake response.
    #[cfg(feature = "messages")]
    #[must_use]
    pub fn server_mechanisms(&self) -> &[KafkaString] {
        &self.server_mechanisms
    }

    /// Sends a request in the newest version that both sides support, and waits for the response.
    /// If the request identifies topics by name and has no topic ids, it is sent in the newest
    /// version that still uses topic names.
    ///
    /// # Errors
    /// If no suitable version is supported by both sides, if a value cannot be encoded in the
    /// chosen version, if the request has no response (see [`send_one_way`](Self::send_one_way)),
    /// if the connection fails, or if the response is malformed.
    pub async fn send<M>(&mut self, request: &M) -> Result<M::Response, ClientError>
    where
        M: Request + for<'de> Codec<'de>,
        M::Response: for<'de> Codec<'de>,
    {
        self.prepare().await?;
        let call = self.inner.enqueue(request, &mut self.connection.out)?;
        self.receive_response(call).await
    }

    /// Same as [`send`](Self::send), in version `least` or newer: see
    /// [`enqueue_from`](Inner::enqueue_from).
    ///
    /// # Errors
    /// Same as `send`. Also fails if the server supports only older versions.
    pub async fn send_from<M>(
        &mut self,
        request: &M,
        least: ApiVersion,
    ) -> Result<M::Response, ClientError>
    where
        M: Request + for<'de> Codec<'de>,
        M::Response: for<'de> Codec<'de>,
    {
        self.prepare().await?;
        let call = self.inner.enqueue_from(request, least, &mut self.connection.out)?;
        self.receive_response(call).await
    }

    /// Same as [`send`](Self::send), in a version that you choose.
    ///
    /// # Errors
    /// Same as `send`.
    pub async fn send_at<M>(
        &mut self,
        request: &M,
        version: ApiVersion,
    ) -> Result<M::Response, ClientError>
    where
        M: Request + for<'de> Codec<'de>,
        M::Response: for<'de> Codec<'de>,
    {
        self.prepare().await?;
        let call = self.inner.enqueue_at(request, version, &mut self.connection.out)?;
        self.receive_response(call).await
    }

    /// Sends a request that has no response: Produce with `acks = 0`.
    ///
    /// # Errors
    /// If the request has a response or cannot be encoded, or if the connection fails.
    pub async fn send_one_way<M>(&mut self, request: &M) -> Result<(), ClientError>
    where
        M: Request + for<'de> Codec<'de>,
    {
        self.prepare().await?;
        self.inner.put_one_way(request, &mut self.connection.out)?;
        Ok(self.connection.flush().await?)
    }

    /// Completes a cancelled call, and waits for the throttle period to end.
    async fn prepare(&mut self) -> Result<(), ClientError> {
        while self.inner.in_flight() > 0 {
            self.next_response().await?;
        }
        if self.connection.out.has_remaining() {
            self.connection.flush().await?;
        }
        if let Some(end) = self.resume_at {
            sleep_until(end).await;
            self.resume_at = None;
        }
        Ok(())
    }

    async fn receive_response<M>(&mut self, call: Call<M>) -> Result<M::Response, ClientError>
    where
        M: Request,
        M::Response: for<'de> Codec<'de>,
    {
        let frame = self.next_response().await?;
        self.throttle_time = call.throttle_time(&frame);
        let waits = self.waits_when_throttled && !self.throttle_time.is_zero();
        self.resume_at = waits.then(|| Instant::now() + self.throttle_time);
        call.decode_with(&frame, self.inner.options())
    }

    async fn next_response(&mut self) -> Result<ResponseFrame, ClientError> {
        let frame = self.connection.exchange().await?.ok_or_else(closed_by_server)?;
        self.inner.handle_frame(&frame)
    }
}
