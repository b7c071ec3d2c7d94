//! A blocking stream of frames, in both directions.

use std::io::{self, ErrorKind, IoSlice, Read, Write};

use bytes::{Buf, Bytes};

use crate::frame::{SendBuffer, Splitter};
use crate::options::DecodeOptions;

/// Maximum bytes per read.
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
#[derive(Debug)]
pub struct Connection<S> {
    stream: S,
    splitter: Splitter,
    /// Frames waiting to be sent.
    pub out: SendBuffer,
}

impl<S> Connection<S> {
    /// Creates a connection over `stream`. `options` sets the maximum size of incoming frames.
    pub fn new(stream: S, options: DecodeOptions) -> Self {
        Self { stream, splitter: Splitter::new(options), out: SendBuffer::new() }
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
        let mut buffer = [0; READ];
        loop {
            if let Some(frame) = self.splitter.next_frame()? {
                return Ok(Some(frame));
            }
            match retry_on_interrupt(|| self.stream.read(&mut buffer))? {
                0 => return Ok(self.splitter.finish().map(|()| None)?),
                count => self.splitter.push(buffer.get(..count).unwrap_or_default()),
            }
        }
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
            let pieces = pieces.get(..count).unwrap_or_default();
            match retry_on_interrupt(|| self.stream.write_vectored(pieces))? {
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
