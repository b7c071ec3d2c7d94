//! Produces output of unknown size without a sizing pass.
//!
//! The output goes to a scratch buffer first, with large `Bytes` values kept by reference. It is
//! then copied to an allocation of the right size, unless it fills most of the buffer.

use alloc::vec::Vec;

use bytes::{Bytes, BytesMut};

use super::{LONG, Writer, scratch};
use crate::error::EncodeError;

/// For `to_bytes`, copying a shorter value twice is cheaper than cloning and dropping it.
const COPIED_BELOW: usize = 4096;

impl Writer {
    /// Returns what `write` writes.
    #[inline(always)]
    pub(crate) fn bytes(
        write: impl FnOnce(&mut Self) -> Result<(), EncodeError>,
    ) -> Result<Bytes, EncodeError> {
        // `Bytes` is built last, in place, because moving it would stall on store forwarding.
        let joined = scratch::encode(COPIED_BELOW, write, Self::joined)?;
        Ok(joined.into())
    }

    /// Same as [`append`](Self::append), for a `BytesMut`. It encodes into a scratch buffer, like
    /// [`to_bytes`](crate::KafkaMessage::to_bytes), and then copies the result to `buf`.
    ///
    /// ```
    /// use kafka_wire::bytes::BytesMut;
    /// use kafka_wire::messages::EndQuorumEpochResponse;
    /// use kafka_wire::{KafkaMessage, Writer};
    ///
    /// let mut buf = BytesMut::from("so far");
    /// Writer::append_to(&mut buf, |writer| EndQuorumEpochResponse::default().write(writer, 1))?;
    /// assert_eq!(buf, &b"so far\0\0\x01\0"[..]);
    /// # Ok::<(), kafka_wire::EncodeError>(())
    /// ```
    ///
    /// # Errors
    /// Returns any error from `write`, leaving `buf` unchanged.
    pub fn append_to(
        buf: &mut BytesMut,
        write: impl FnOnce(&mut Self) -> Result<(), EncodeError>,
    ) -> Result<(), EncodeError> {
        // `buf` cannot take the scratch buffer over, so keep more values out of it.
        scratch::encode(LONG, write, |writer| {
            buf.reserve(writer.written());
            writer.for_each_piece(|piece| buf.extend_from_slice(piece));
        })
    }

    /// Writes segments for a vectored write. `Bytes`, `Records` and unknown tagged fields of at
    /// least 1024 bytes become separate, zero-copy segments. It uses the same scratch space as
    /// [`to_bytes`](crate::KafkaMessage::to_bytes).
    ///
    /// # Errors
    /// Returns any error from `write`.
    pub fn segments(
        write: impl FnOnce(&mut Self) -> Result<(), EncodeError>,
    ) -> Result<Vec<Bytes>, EncodeError> {
        scratch::encode(LONG, write, |writer| {
            let own = Bytes::from(writer.own_bytes());
            match writer.shared_mut() {
                Some(segments) => segments.interleave(own),
                None => alloc::vec![own],
            }
        })
    }

    /// Returns the whole output in one allocation.
    #[inline(always)]
    fn joined(&mut self) -> Vec<u8> {
        match self.written() == self.encoded() {
            true => self.own_bytes(),
            false => self.joined_with_segments(),
        }
    }

    fn joined_with_segments(&self) -> Vec<u8> {
        let mut joined = Vec::with_capacity(self.written());
        self.for_each_piece(|piece| joined.extend_from_slice(piece));
        joined
    }

    /// Returns the buffer's contents, excluding zero-copy segments. A buffer that is more than half
    /// full is handed over instead of copied.
    #[inline(always)]
    fn own_bytes(&mut self) -> Vec<u8> {
        match self.buf.len() > self.buf.room() {
            true => self.buf.take().into_vec(),
            false => self.buf.to_vec(),
        }
    }

    /// Passes the output to `put`, in order.
    #[inline(always)]
    fn for_each_piece(&self, mut put: impl FnMut(&[u8])) {
        let mut start = 0;
        for (at, bytes) in self.shared().map_or(&[][..], |segments| &segments.shared) {
            put(self.between(start, *at));
            put(bytes);
            start = *at;
        }
        put(self.encoded_since(start));
    }
}
