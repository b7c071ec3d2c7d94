//! Requests in flight.

use core::fmt;
use core::marker::PhantomData;
use core::time::Duration;

use super::ClientError;
use super::scan::{Found, scan};
use crate::codec::Codec;
use crate::frame::ResponseFrame;
use crate::message::{KafkaMessage, Request};
use crate::options::DecodeOptions;
use crate::version::ApiVersion;

/// A handle to an in-flight request of type `M`, used to decode its response.
#[must_use = "keep this `Call` to decode the response"]
pub struct Call<M> {
    correlation_id: i32,
    version: ApiVersion,
    request: PhantomData<fn(&M)>,
}

impl<M: Request> Call<M> {
    pub(super) fn new(correlation_id: i32, version: ApiVersion) -> Self {
        Self { correlation_id, version, request: PhantomData }
    }

    /// The correlation id in the request's header.
    #[must_use]
    pub fn correlation_id(&self) -> i32 {
        self.correlation_id
    }

    /// The version of the request.
    #[must_use]
    pub fn version(&self) -> ApiVersion {
        self.version
    }

    /// Whether `frame` is this call's response.
    #[must_use]
    pub fn is_answered_by(&self, frame: &ResponseFrame) -> bool {
        frame.header.correlation_id == self.correlation_id && frame.api_key == M::API_KEY
    }

    /// The response's `throttle_time_ms`: how long to wait before the next request because a quota
    /// was exceeded (KIP-219). Zero if `frame` has no such field or belongs to another call.
    ///
    /// If a custom response calls the field something else, add `name = "ThrottleTimeMs"` to it.
    #[must_use]
    pub fn throttle_time(&self, frame: &ResponseFrame) -> Duration {
        let schema = <M::Response>::SCHEMA;
        let mut ms = 0;
        if self.is_answered_by(frame)
            && let Some(mut message) = frame.message_bytes(schema)
        {
            // If the message is malformed, decoding reports that.
            let _ = scan(schema, frame.version, &mut message, &mut |_, found| {
                if let Found::Fixed(field, value) = found
                    && field.schema_name == "ThrottleTimeMs"
                {
                    // The value is unsigned here, so a negative time fails the conversion to `i32`.
                    ms = i32::try_from(value).map_or(0, i32::unsigned_abs);
                }
            });
        }
        Duration::from_millis(ms.into())
    }

    /// Decodes the response.
    ///
    /// # Errors
    /// If `frame` belongs to another call, or is not a valid response to `M`.
    pub fn decode<'de>(self, frame: &'de ResponseFrame) -> Result<M::Response, ClientError>
    where
        M::Response: Codec<'de>,
    {
        self.decode_with(frame, &DecodeOptions::new())
    }

    /// Same as [`decode`](Self::decode), within the limits of `options`.
    ///
    /// # Errors
    /// Same as `decode`. Also fails if a limit is exceeded.
    pub fn decode_with<'de>(
        self,
        frame: &'de ResponseFrame,
        options: &DecodeOptions,
    ) -> Result<M::Response, ClientError>
    where
        M::Response: Codec<'de>,
    {
        if !self.is_answered_by(frame) {
            let received = frame.header.correlation_id;
            return Err(ClientError::CorrelationId { expected: self.correlation_id, received });
        }
        Ok(frame.message_with(options)?)
    }
}

impl<M> fmt::Debug for Call<M> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Call")
            .field("correlation_id", &self.correlation_id)
            .field("version", &self.version)
            .finish()
    }
}
