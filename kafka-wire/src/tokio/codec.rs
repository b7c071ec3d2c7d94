//! Frames for `tokio_util`.

use std::io;

use bytes::{Buf, BufMut, Bytes, BytesMut};
use tokio_util::codec::{Decoder, Encoder};

use super::errors::{ended, invalid};
use crate::frame::{Split, end_of_stream, split, take};
use crate::options::DecodeOptions;

/// A framing codec for `Framed` and `FramedRead`. It works for both servers and clients, because it
/// does not inspect frames.
///
/// ```
/// use kafka_wire::bytes::BytesMut;
/// use kafka_wire::tokio::FrameCodec;
/// use kafka_wire::{DecodeOptions, frame::RequestFrame};
/// use tokio_util::codec::Decoder;
///
/// let mut codec = FrameCodec::new(DecodeOptions::new());
/// let mut read = BytesMut::from(&b"\0\0\0\x0a\0\x12\0\0\0\0\0\x07\xff\xff\0\0"[..]);
/// let frame = codec.decode(&mut read)?.unwrap(); // `framed.next().await`, in a server
/// assert_eq!(RequestFrame::from_bytes(&frame).unwrap().header.correlation_id, 7);
/// # Ok::<(), std::io::Error>(())
/// ```
///
/// The encoder takes any `Buf`, for example a [`SendBuffer`](crate::frame::SendBuffer). It copies
/// the bytes into the write buffer of `Framed`, because `Framed` does not use vectored writes. To
/// send records without that copy, read with `FramedRead`, and write a `SendBuffer` with
/// `write_all_buf`. A [`Connection`](super::Connection) handles both directions without the copy.
///
/// A decoding error has the kind `InvalidData`, or `UnexpectedEof` if the stream ends inside a
/// frame. It wraps a [`DecodeError`](crate::DecodeError). Memory use is limited in the same way as
/// for a [`Splitter`](crate::frame::Splitter).
#[derive(Debug, Clone, Default)]
pub struct FrameCodec {
    options: DecodeOptions,
}

/// The bytes to reserve at a time for an incomplete frame.
const GROWTH: usize = 8 << 10;

impl FrameCodec {
    /// Creates a codec. `options` sets the maximum size of incoming frames.
    #[must_use]
    pub const fn new(options: DecodeOptions) -> Self {
        Self { options }
    }
}

impl Decoder for FrameCodec {
    type Item = Bytes;
    type Error = io::Error;

    fn decode(&mut self, src: &mut BytesMut) -> io::Result<Option<Bytes>> {
        if let Split::Incomplete { missing } = split(src, &self.options).map_err(invalid)? {
            // Grow in proportion to the bytes received, because the size prefix is untrusted.
            src.reserve(missing.min(src.len().max(GROWTH)));
            return Ok(None);
        }
        take(src, &self.options).map_err(invalid)
    }

    fn decode_eof(&mut self, src: &mut BytesMut) -> io::Result<Option<Bytes>> {
        match self.decode(src)? {
            None => end_of_stream(src, &self.options).map_err(ended).map(|()| None),
            frame => Ok(frame),
        }
    }
}

impl<B: Buf> Encoder<B> for FrameCodec {
    type Error = io::Error;

    fn encode(&mut self, frame: B, dst: &mut BytesMut) -> io::Result<()> {
        dst.reserve(frame.remaining());
        dst.put(frame);
        Ok(())
    }
}
