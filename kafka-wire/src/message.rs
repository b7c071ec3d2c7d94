//! The message traits that the derive implements.

use alloc::vec::Vec;

use bytes::Bytes;

use crate::api_key::ApiKey;
use crate::codec::{Codec, MethodsOf, Reader, Writer, entry, one_of};
use crate::error::{DecodeError, EncodeError};
use crate::options::DecodeOptions;
use crate::schema::MessageSchema;

/// A message of Kafka's protocol: a request, a response, a header, or data inside a record.
///
/// [`#[derive(KafkaMessage)]`](macro@crate::KafkaMessage) implements it. The methods encode and
/// decode only the message body; [`frame`](crate::frame) adds and removes the header and the size
/// prefix. In generic code, use [`KafkaMessageOwned`] or [`RequestOwned`] as the trait bound.
///
/// ```
/// use kafka_wire::bytes::Bytes;
/// use kafka_wire::messages::EndQuorumEpochResponse;
/// use kafka_wire::{ErrorCode, KafkaMessage};
///
/// let response =
///     EndQuorumEpochResponse { error_code: ErrorCode::FENCED_LEADER_EPOCH, ..Default::default() };
/// let bytes = response.to_bytes(1)?;
/// assert_eq!(bytes, &b"\x00\x4a\x01\x00"[..]);
/// assert_eq!(EndQuorumEpochResponse::from_bytes(&bytes, 1).unwrap(), response);
/// # Ok::<(), kafka_wire::EncodeError>(())
/// ```
#[diagnostic::on_unimplemented(
    message = "`{Self}` is not a message; derive `KafkaMessage` (in place of `Default`) with a kind, such as `#[kafka(request, …)]`",
    label = "not a message"
)]
pub trait KafkaMessage: Sized {
    /// The message's schema: kind, versions and fields.
    const SCHEMA: &'static MessageSchema;

    /// Decodes all of `bytes`. Zero-copy fields share the input buffer.
    ///
    /// # Errors
    /// If the message does not support `version`, or if the input is malformed or has trailing
    /// bytes.
    #[inline]
    fn from_bytes<'de>(bytes: &'de Bytes, version: i16) -> Result<Self, DecodeError>
    where
        Self: Codec<'de>,
    {
        Self::from_bytes_with(bytes, version, &DecodeOptions::new())
    }

    /// Same as [`from_bytes`](Self::from_bytes), within the limits of `options`.
    ///
    /// # Errors
    /// Same as `from_bytes`. Also fails if a limit is exceeded.
    #[inline]
    fn from_bytes_with<'de>(
        bytes: &'de Bytes,
        version: i16,
        options: &DecodeOptions,
    ) -> Result<Self, DecodeError>
    where
        Self: Codec<'de>,
    {
        let read = one_of!(
            Self::STRAIGHT || Self::SCHEMA.has_large_values(),
            entry::straight_from_bytes,
            entry::from_bytes
        );
        read(bytes, Some(bytes), version, options)
    }

    /// Decodes all of `bytes`. Owned fields copy from the input, and borrowed fields point into it.
    ///
    /// # Errors
    /// Same as [`from_bytes`](Self::from_bytes).
    #[inline]
    fn from_slice<'de>(bytes: &'de [u8], version: i16) -> Result<Self, DecodeError>
    where
        Self: Codec<'de>,
    {
        Self::from_slice_with(bytes, version, &DecodeOptions::new())
    }

    /// Same as [`from_slice`](Self::from_slice), within the limits of `options`.
    ///
    /// # Errors
    /// Same as `from_slice`. Also fails if a limit is exceeded.
    #[inline]
    fn from_slice_with<'de>(
        bytes: &'de [u8],
        version: i16,
        options: &DecodeOptions,
    ) -> Result<Self, DecodeError>
    where
        Self: Codec<'de>,
    {
        let read = one_of!(
            Self::STRAIGHT || Self::SCHEMA.has_large_values(),
            entry::straight_from_bytes,
            entry::from_bytes
        );
        read(bytes, None, version, options)
    }

    /// Decodes a message and advances `reader` past it. More bytes may follow.
    ///
    /// # Errors
    /// Same as [`from_bytes`](Self::from_bytes), except that trailing bytes are not an error.
    #[inline(always)]
    fn read<'de>(reader: &mut Reader<'de>, version: i16) -> Result<Self, DecodeError>
    where
        Self: Codec<'de>,
    {
        let read = one_of!(
            Self::SCHEMA.has_large_values(),
            entry::read_with_raised_limit,
            one_of!(Self::STRAIGHT, entry::straight_read, entry::read)
        );
        read(reader, version)
    }

    /// Encodes the message and appends it to `writer`.
    ///
    /// This leaves the writer set to `version`, and in flexible mode if that version is flexible.
    ///
    /// # Errors
    /// If the message does not have `version`, or if a value cannot be encoded in it. The writer
    /// then contains a part of the message.
    #[inline(always)]
    fn write<'de>(&self, writer: &mut Writer, version: i16) -> Result<(), EncodeError>
    where
        Self: Codec<'de>,
    {
        let write = one_of!(Self::STRAIGHT, entry::straight_write, entry::write);
        write(self, writer, version)
    }

    /// Encodes the message.
    ///
    /// The result's allocation is at most about twice its length. With `std`, each thread that
    /// calls this keeps up to 16 KiB of scratch space.
    ///
    /// # Errors
    /// If the message does not have `version`, or if a value cannot be encoded in it.
    #[inline]
    fn to_bytes<'de>(&self, version: i16) -> Result<Bytes, EncodeError>
    where
        Self: Codec<'de>,
    {
        let encode = one_of!(Self::STRAIGHT, entry::straight_to_bytes, entry::to_bytes);
        encode(self, version)
    }

    /// Encodes the message and appends it to `buf`. For a `BytesMut`, use [`Writer::append_to`].
    ///
    /// # Errors
    /// Same as [`to_bytes`](Self::to_bytes). After an error, `buf` is unchanged.
    fn encode_into<'de>(&self, version: i16, buf: &mut Vec<u8>) -> Result<(), EncodeError>
    where
        Self: Codec<'de>,
    {
        let encode = one_of!(Self::STRAIGHT, entry::straight_encode_into, entry::encode_into);
        encode(self, version, buf)
    }

    /// Encodes the message as segments for a vectored write. `Bytes`, `Records` and unknown tagged
    /// fields of at least 1024 bytes become separate, zero-copy segments.
    ///
    /// # Errors
    /// Same as [`to_bytes`](Self::to_bytes).
    fn to_segments<'de>(&self, version: i16) -> Result<Vec<Bytes>, EncodeError>
    where
        Self: Codec<'de>,
    {
        Writer::segments(|writer| self.write(writer, version))
    }

    /// Returns the encoded size in bytes. Unlike [`to_bytes`](Self::to_bytes), this does not
    /// allocate an output buffer, because it uses [`Writer::count`].
    ///
    /// # Errors
    /// Same as `to_bytes`.
    fn encoded_len<'de>(&self, version: i16) -> Result<usize, EncodeError>
    where
        Self: Codec<'de>,
    {
        Writer::count(|writer| self.write(writer, version))
    }
}

/// Decodes the rest of `reader` as exactly one message.
#[inline(always)]
pub(crate) fn whole<'de, M: KafkaMessage + Codec<'de>>(
    reader: &mut Reader<'de>,
    version: i16,
) -> Result<M, DecodeError> {
    // Keep the message inside its `Result`, which avoids a move on success.
    let message = M::read(reader, version);
    if message.is_ok()
        && let Err(error) = reader.finish()
    {
        return Err(error.in_message(M::SCHEMA, version));
    }
    message
}

/// A request, with the type of its response.
#[diagnostic::on_unimplemented(
    message = "`{Self}` is not a request; use the request struct itself. To define a request, derive `KafkaMessage` (in place of `Default`) with `#[kafka(request, …)]`",
    label = "not a request",
    note = "for a `Box<R>`, write `impl Handle<R>`, or pass `&*request`",
    note = "for an enum of requests, implement `Handle` for each request in it"
)]
pub trait Request: KafkaMessage {
    /// The request's API key.
    const API_KEY: ApiKey;
    /// The response, which the server sends in the request's version.
    type Response: Response;
}

/// The response to a request.
#[diagnostic::on_unimplemented(
    message = "`{Self}` is not a response; derive `KafkaMessage` (in place of `Default`) with `#[kafka(response, …)]`",
    label = "not a response"
)]
pub trait Response: KafkaMessage {
    /// The API key, the same as the request's.
    const API_KEY: ApiKey;
}

/// A message that borrows nothing from its input, like serde's `DeserializeOwned`. Use it as the
/// bound in generic code; it is implemented automatically.
///
/// ```
/// use kafka_wire::KafkaMessageOwned;
///
/// fn copy<M: KafkaMessageOwned>(message: &M, version: i16) -> Option<M> {
///     M::from_bytes(&message.to_bytes(version).ok()?, version).ok()
/// }
/// ```
///
/// To accept borrowing messages too, use the bound `M: KafkaMessage + Codec<'de>`, where `'de` is
/// the lifetime of the input.
pub trait KafkaMessageOwned: KafkaMessage + for<'de> Codec<'de> {}

impl<M: KafkaMessage + for<'de> Codec<'de>> KafkaMessageOwned for M {}

/// A [`KafkaMessageOwned`] request whose response is also owned. It is implemented automatically.
///
/// ```
/// use kafka_wire::{KafkaMessage, RequestOwned};
///
/// fn call<R: RequestOwned>(request: &R, peer: fn(&[u8]) -> Vec<u8>) -> Option<R::Response> {
///     let response = peer(&request.to_bytes(0).ok()?);
///     R::Response::from_slice(&response, 0).ok()
/// }
/// ```
pub trait RequestOwned: Request<Response: KafkaMessageOwned> + KafkaMessageOwned {}

impl<R: Request<Response: KafkaMessageOwned> + KafkaMessageOwned> RequestOwned for R {}
