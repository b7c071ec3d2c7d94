//! What a variant requires of its request.

use super::{Received, RequestError, Responder};
use crate::codec::{Codec, Reader};
use crate::header::RequestHeader;
use crate::message::{KafkaMessage, Request};
use crate::schema::MessageSchema;

/// A request that can be decoded, implemented by the derive.
#[doc(hidden)]
pub trait RequestCodec<'de>: Request + Codec<'de> {
    /// The schemas of the request and of its response.
    const SCHEMAS: (&'static MessageSchema, &'static MessageSchema) =
        (Self::SCHEMA, <Self::Response as KafkaMessage>::SCHEMA);

    /// Decodes the message of a variant directly into its final place, because moving a large
    /// request is expensive.
    #[inline(always)]
    fn read_variant<R>(
        header: RequestHeader,
        reader: &mut Reader<'de>,
        variant: impl FnOnce(Self) -> R,
    ) -> Result<Received<R>, RequestError> {
        let responder = Responder::new(Self::API_KEY, &header, reader);
        match Self::read(reader, header.request_api_version) {
            Ok(message) => Ok(Received {
                header,
                request: variant(message),
                responder,
                trailing_bytes: reader.remaining(),
            }),
            Err(error) => Err(RequestError::broken(error, Some(header))),
        }
    }
}
