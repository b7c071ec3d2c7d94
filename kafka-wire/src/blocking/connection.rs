//! A blocking stream of frames, in both directions.

use std::io::{self, ErrorKind, IoSlice, Read, Write};
use std::vec::Vec;
use std::{fmt, mem};

use bytes::{Buf, Bytes};

use crate::frame::{SendBuffer, Splitter};
use crate::options::DecodeOptions;

/// Maximum bytes per read, except inside a larger frame.
const READ: usize = 16 << 10;

/// Maximum slices per vectored write.
const PIECES: usize = 64;

/// Reads frames from a stream and writes frames to it.
///
/// ```
/// use kafka_wire::DecodeOptions;
/// use kafka_wire::blocking::Connection;
///
/// let frame = &b"\0\0\0\x04\0\0\0\x07"[..];
/// let mut connection = Connection::new(frame, DecodeOptions::new());
/// assert_eq!(connection.next_frame()?.unwrap(), frame);
/// assert_eq!(connection.next_frame()?, None);
/// # Ok::<(), std::io::Error>(())
/// ```
///
/// If the stream times out, you can retry the call without losing data. The memory bounds of
/// [`Splitter`] and [`SendBuffer`] apply.
pub struct Connection<S> {
    stream: S,
    splitter: Splitter,
    /// The target of small reads. It is kept so that it is zeroed only once.
    chunk: Vec<u8>,

    /// Frames waiting to be sent.
    pub out: SendBuffer,
}

/// Omits the bytes, which may contain a secret.
impl<S: fmt::Debug> fmt::Debug for Connection<S> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Connection")
            .field("stream", &self.stream)
            .field("splitter", &self.splitter)
            .field("out", &self.out)
            .finish_non_exhaustive()
    }
}

impl<S> Connection<S> {
    /// Creates a connection over `stream`. `options` sets the maximum size of incoming frames.
    pub fn new(stream: S, options: DecodeOptions) -> Self {
        Self { stream, splitter: Splitter::new(options), chunk: Vec::new(), out: SendBuffer::new() }
    }

    /// Returns a reference to the underlying stream.
    pub fn stream(&self) -> &S {
        &self.stream
    }

    /// Returns the stream, discarding any buffered input and unsent output.
    pub fn into_stream(self) -> S {
        self.stream
    }
}

impl<S: Read> Connection<S> {
    /// Reads the next frame, including its size prefix. Returns `None` if the stream ends cleanly
    /// between frames.
    ///
    /// # Errors
    /// Returns any error from the stream. An invalid size prefix causes `InvalidData`, and a
    /// truncated frame causes `UnexpectedEof`; both wrap a [`DecodeError`](crate::DecodeError).
    pub fn next_frame(&mut self) -> io::Result<Option<Bytes>> {
        loop {
            if let Some(frame) = self.splitter.next_frame()? {
                return Ok(Some(frame));
            }
            let count = match self.splitter.missing() {
                missing @ READ.. => self.read_in_place(missing)?,
                _ => self.read_chunk()?,
            };
            if count == 0 {
                return Ok(self.splitter.finish().map(|()| None)?);
            }
        }
    }

    /// Reads once, which may return several frames.
    fn read_chunk(&mut self) -> io::Result<usize> {
        self.chunk.resize(READ, 0);
        let count = retry_on_interrupt(|| self.stream.read(&mut self.chunk))?;
        self.splitter.push(self.chunk.get(..count).unwrap_or_default());
        Ok(count)
    }

    /// Reads the rest of a large frame into its final buffer.
    ///
    /// `read_to_end` reads into uninitialized memory, grows the buffer only as bytes arrive, and
    /// keeps them after an error. The conversions reuse the allocation unless a frame shares it.
    fn read_in_place(&mut self, missing: usize) -> io::Result<usize> {
        let buffer = self.splitter.room();
        let mut bytes = Vec::from(mem::take(buffer));
        let result = self.stream.by_ref().take(missing as u64).read_to_end(&mut bytes);
        *buffer = Bytes::from(bytes).into();
        result
    }
}

impl<S: Write> Connection<S> {
    /// Writes the frames in [`out`](Self::out), with vectored writes if the stream supports them.
    ///
    /// # Errors
    /// If writing fails.
    pub fn flush(&mut self) -> io::Result<()> {
        while self.out.has_remaining() {
            let mut pieces = [IoSlice::new(&[]); PIECES];
            let count = self.out.chunks_vectored(&mut pieces);
            let write = || match pieces.get(..count).unwrap_or_default() {
                // On a socket, `send` costs less than `writev`.
                [piece] => self.stream.write(piece),
                pieces => self.stream.write_vectored(pieces),
            };
            match retry_on_interrupt(write)? {
                0 => return Err(ErrorKind::WriteZero.into()),
                count => self.out.advance(count),
            }
        }
        retry_on_interrupt(|| self.stream.flush())
    }
}

/// Retries a call that was interrupted by a signal.
fn retry_on_interrupt<T>(mut call: impl FnMut() -> io::Result<T>) -> io::Result<T> {
    loop {
        match call() {
            Err(error) if error.kind() == ErrorKind::Interrupted => {}
            result => return result,
        }
    }
}
