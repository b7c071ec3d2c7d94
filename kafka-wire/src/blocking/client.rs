//! Typed requests over a blocking stream.

use std::io::{self, Read, Write};
use std::time::Duration;

use bytes::{Buf, Bytes};

use super::Connection;
use crate::client::{Call, Client as Inner, ClientError};
use crate::codec::{Codec, KafkaString};
use crate::io_error::closed_by_server;
use crate::message::Request;
use crate::options::DecodeOptions;
#[cfg(feature = "messages")]
use crate::sasl::{self, ClientMechanism, Progress, SaslError};
use crate::version::ApiVersion;

/// A blocking client for one connection. It sends one request at a time and waits for the response.
///
/// ```no_run
/// use kafka_wire::blocking::Client;
/// use kafka_wire::messages::{ApiVersionsRequest, MetadataRequest};
///
/// let mut client = Client::new(std::net::TcpStream::connect("localhost:9092")?, None);
/// client.negotiate(&ApiVersionsRequest::default())?;
/// println!("{} brokers", client.send(&MetadataRequest::default())?.brokers.len());
/// # Ok::<(), std::io::Error>(())
/// ```
///
/// The connection remains usable after the stream times out: the next call first completes the
/// earlier request, and discards its response. If that times out too, the new request is not sent.
#[derive(Debug)]
pub struct Client<S> {
    connection: Connection<S>,
    inner: Inner,
    throttle_time: Duration,
    #[cfg(feature = "messages")]
    server_mechanisms: Vec<KafkaString>,
}

impl<S: Read + Write> Client<S> {
    /// Creates a client. The stream must have no requests in flight.
    pub fn new(stream: S, client_id: Option<KafkaString>) -> Self {
        Self::with_options(stream, client_id, DecodeOptions::new())
    }

    /// Same as [`new`](Self::new), with custom limits for responses.
    pub fn with_options(stream: S, client_id: Option<KafkaString>, options: DecodeOptions) -> Self {
        Self {
            connection: Connection::new(stream, options),
            inner: Inner::new(client_id).with_options(options),
            throttle_time: Duration::ZERO,
            #[cfg(feature = "messages")]
            server_mechanisms: Vec::new(),
        }
    }

    /// The stream. Use it to change a timeout.
    pub fn stream(&self) -> &S {
        self.connection.stream()
    }

    /// The sans-I/O client. Use it to read or override the negotiated versions.
    pub fn inner(&mut self) -> &mut Inner {
        &mut self.inner
    }

    /// The throttle time of the last response: how long to wait before the next request because a
    /// quota was exceeded (KIP-219). To comply, pass it to `std::thread::sleep`.
    #[must_use]
    pub fn throttle_time(&self) -> Duration {
        self.throttle_time
    }

    /// Negotiates versions by sending ApiVersions. Retries with an older version of that request if
    /// the server does not support the newest (KIP-511).
    ///
    /// # Errors
    /// If the connection fails, or if the server does not list its versions.
    #[cfg(feature = "messages")]
    pub fn negotiate(
        &mut self,
        request: &crate::messages::ApiVersionsRequest,
    ) -> Result<(), ClientError> {
        let mut version = None;
        loop {
            self.prepare()?;
            let call =
                self.inner.enqueue_api_versions(request, version, &mut self.connection.out)?;
            let request_version = call.version();
            let response = self.receive_response(call)?;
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
    /// If either side rejects the other, or if the connection fails or times out. Drop the client
    /// after an error.
    #[cfg(feature = "messages")]
    pub fn authenticate(
        &mut self,
        mechanism: impl ClientMechanism,
    ) -> Result<Option<Duration>, SaslError> {
        if self.inner.supported().iter().len() == 0 {
            self.negotiate(&Default::default())?;
        }
        self.prepare()?;
        let mut sasl = sasl::Client::new(mechanism);
        sasl.start(&mut self.inner, &mut self.connection.out)?;
        loop {
            let frame = self.exchange()?;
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

    /// Sends a request in the version that [`enqueue`](Inner::enqueue) picks, and waits for the
    /// response.
    ///
    /// # Errors
    /// Same as `enqueue`. Also fails if the connection fails or the response is malformed.
    pub fn send<M>(&mut self, request: &M) -> Result<M::Response, ClientError>
    where
        M: Request + for<'de> Codec<'de>,
        M::Response: for<'de> Codec<'de>,
    {
        self.send_from(request, 0)
    }

    /// Same as [`send`](Self::send), but requires version `least` or newer. See
    /// [`enqueue_from`](Inner::enqueue_from).
    ///
    /// # Errors
    /// Same as `send`. Also fails if the server supports only older versions.
    pub fn send_from<M>(
        &mut self,
        request: &M,
        least: ApiVersion,
    ) -> Result<M::Response, ClientError>
    where
        M: Request + for<'de> Codec<'de>,
        M::Response: for<'de> Codec<'de>,
    {
        self.prepare()?;
        let call = self.inner.enqueue_from(request, least, &mut self.connection.out)?;
        self.receive_response(call)
    }

    /// Same as [`send`](Self::send), in a version that you choose.
    ///
    /// # Errors
    /// Same as `send`.
    pub fn send_at<M>(
        &mut self,
        request: &M,
        version: ApiVersion,
    ) -> Result<M::Response, ClientError>
    where
        M: Request + for<'de> Codec<'de>,
        M::Response: for<'de> Codec<'de>,
    {
        self.prepare()?;
        let call = self.inner.enqueue_at(request, version, &mut self.connection.out)?;
        self.receive_response(call)
    }

    /// Sends a request that has no response: Produce with `acks = 0`.
    ///
    /// # Errors
    /// If the request has a response or cannot be encoded, or if the connection fails.
    pub fn send_one_way<M>(&mut self, request: &M) -> Result<(), ClientError>
    where
        M: Request + for<'de> Codec<'de>,
    {
        self.prepare()?;
        self.inner.put_one_way(request, &mut self.connection.out)?;
        Ok(self.connection.flush()?)
    }

    fn receive_response<M>(&mut self, call: Call<M>) -> Result<M::Response, ClientError>
    where
        M: Request,
        M::Response: for<'de> Codec<'de>,
    {
        let frame = self.exchange()?;
        let frame = self.inner.handle_frame(&frame)?;
        self.throttle_time = call.throttle_time(&frame);
        call.decode_with(&frame, self.inner.options())
    }

    /// Completes a call that timed out. The server may not accept a new request until the
    /// late response is read.
    fn prepare(&mut self) -> Result<(), ClientError> {
        while self.inner.in_flight() > 0 {
            let frame = self.exchange()?;
            self.inner.handle_frame(&frame)?;
        }
        if self.connection.out.has_remaining() {
            self.connection.flush()?;
        }
        Ok(())
    }

    fn exchange(&mut self) -> io::Result<Bytes> {
        self.connection.flush()?;
        self.connection.next_frame()?.ok_or_else(closed_by_server)
    }
}
