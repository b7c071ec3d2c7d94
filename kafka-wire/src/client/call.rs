//! Requests in flight.

use core::fmt;
use core::marker::PhantomData;
use core::ops::ControlFlow;
use core::time::Duration;

use super::ClientError;
use super::scan::{Found, Input, scan, signed};
use crate::codec::Codec;
use crate::frame::ResponseFrame;
use crate::message::{KafkaMessage, Request};
use crate::options::DecodeOptions;
use crate::roles::{Place, Role};
use crate::schema::{FieldSchema, MessageSchema, StructSchema};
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
    /// In a custom response with Kafka's layout, the field can have any name. Otherwise, its schema
    /// name must be `ThrottleTimeMs`.
    #[must_use]
    pub fn throttle_time(&self, frame: &ResponseFrame) -> Duration {
        let schema = <M::Response>::SCHEMA;
        let message = frame.message_bytes(schema).filter(|_| self.is_answered_by(frame));
        let place = const { Place::of_throttle_time(<M::Response>::SCHEMA) };
        message.map_or_default(|message| throttle_time(schema, place, frame.version, message))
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

fn throttle_time(
    schema: &'static MessageSchema,
    place: Place,
    version: ApiVersion,
    message: &[u8],
) -> Duration {
    let in_place = place.in_version(version);
    let has_role = |field: &FieldSchema| Role::of(field) == Some(Role::ThrottleTime);
    let is_top_level = in_place.is_none()
        && schema.root.fields.iter().any(|field| field.is_positional(version) && has_role(field));
    let is_throttle_time = |owner: &StructSchema, field: &FieldSchema| match in_place {
        Some(names) => names == (owner.name, field.name),
        None => (!is_top_level || core::ptr::eq(owner, &raw const schema.root)) && has_role(field),
    };
    let mut ms = 0;
    // If the message is malformed, decoding reports that.
    let _ = scan(schema, version, Input::whole(message), |owner, found| match found {
        Found::Fixed(field, bytes) if is_throttle_time(owner, field) => {
            ms = signed(bytes);
            ControlFlow::Break(())
        }
        _ => ControlFlow::Continue(()),
    });
    // A negative time counts as none.
    Duration::from_millis(ms.try_into().unwrap_or(0))
}

impl<M> fmt::Debug for Call<M> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Call")
            .field("correlation_id", &self.correlation_id)
            .field("version", &self.version)
            .finish()
    }
}
