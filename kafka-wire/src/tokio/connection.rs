//! A stream of frames, in both directions.

use std::future::{pending, poll_fn};
use std::io;
use std::pin::Pin;
use std::task::{Context, Poll};

use ::tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use bytes::Bytes;
use tokio_util::io::poll_read_buf;

use super::errors::{ended, invalid};
use super::halves::{ReceiveHalf, SendHalf, halves};
use super::send::poll_send;
use crate::frame::{SendBuffer, Splitter};
use crate::options::DecodeOptions;

/// Reads frames from a stream and writes frames to it.
///
/// ```
/// use kafka_wire::DecodeOptions;
/// use kafka_wire::bytes::Bytes;
/// use kafka_wire::tokio::Connection;
///
/// # ::tokio::runtime::Builder::new_current_thread().build()?.block_on(async {
/// let (ours, theirs) = ::tokio::io::duplex(1024);
/// let mut ours = Connection::new(ours, DecodeOptions::new());
/// let mut theirs = Connection::new(theirs, DecodeOptions::new());
///
/// ours.out.put_bytes(&Bytes::from_static(b"\0\0\0\x04\0\0\0\x07"));
/// ours.flush().await?;
/// drop(ours);
/// assert_eq!(theirs.next_frame().await?.unwrap(), &b"\0\0\0\x04\0\0\0\x07"[..]);
/// assert_eq!(theirs.next_frame().await?, None);
/// # Ok::<(), std::io::Error>(())
/// # })?;
/// # Ok::<(), std::io::Error>(())
/// ```
///
/// Its futures are cancel safe: you can drop them, as `select` and `timeout` do, and call the
/// function again. Nothing is lost.
///
/// # Memory
/// A connection allocates memory in two places. Its [`Splitter`] reuses one receive buffer, whose
/// size stays proportional to the largest frame so far, even while the connection is idle. Its
/// [`SendBuffer`] holds the unsent frames.
///
/// If a server flushes each response before reading the next request, it buffers only one request
/// and one response, however slow the peer is. Use `timeout` to limit how long it waits for the
/// peer.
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

    /// Splits the connection into receive and send halves, which can run in separate tasks. While
    /// the send half is blocked on the peer, it buffers up to `read_ahead` bytes of incoming
    /// frames; beyond that, [`SendHalf::flush`] fails. Choose a small limit for a server with many
    /// clients. A client may use [`DecodeOptions::frame_limit`].
    pub fn into_halves(self, read_ahead: usize) -> (ReceiveHalf<S>, SendHalf<S>) {
        halves(self.stream, self.splitter, self.out, read_ahead)
    }

    /// Returns the stream, discarding any buffered input and unsent output.
    pub fn into_stream(self) -> S {
        self.stream
    }
}

impl<S: AsyncRead + Unpin> Connection<S> {
    /// Reads the next frame, including its size. Returns `None` if the stream ended after the last
    /// frame.
    ///
    /// # Errors
    /// Fails if reading fails, with `InvalidData` if a size prefix is invalid, or with
    /// `UnexpectedEof` if the stream ends inside a frame. The last two errors wrap a
    /// [`DecodeError`](crate::DecodeError). Close the connection after any error.
    pub async fn next_frame(&mut self) -> io::Result<Option<Bytes>> {
        loop {
            if let Some(frame) = self.splitter.next_frame().map_err(invalid)? {
                return Ok(Some(frame));
            }
            if self.stream.read_buf(self.splitter.room()).await? == 0 {
                self.splitter.finish().map_err(ended)?;
                return Ok(None);
            }
        }
    }
}

impl<S: AsyncRead + Unpin> Connection<S> {
    /// Resolves when the peer closes the connection, so that a server can cancel a long poll. This
    /// method reads at most one frame ahead. Once the next complete frame has arrived, it stops
    /// reading and never resolves.
    ///
    /// # Errors
    /// If reading fails, for example because the connection was reset.
    pub async fn closed(&mut self) -> io::Result<()> {
        while !self.splitter.is_ready() {
            if self.stream.read_buf(self.splitter.room()).await? == 0 {
                return Ok(());
            }
        }
        pending().await
    }
}

impl<S: AsyncWrite + Unpin> Connection<S> {
    /// Writes the frames in [`out`](Self::out), with vectored writes if the stream supports them.
    ///
    /// # Errors
    /// If writing fails.
    pub async fn flush(&mut self) -> io::Result<()> {
        poll_fn(|context| poll_send(&mut self.stream, context, &mut self.out)).await?;
        self.stream.flush().await
    }
}

impl<S: AsyncRead + AsyncWrite + Unpin> Connection<S> {
    /// Same as [`next_frame`](Self::next_frame), and writes the frames in [`out`](Self::out) at the
    /// same time. Use this when requests are pipelined: the peer may not accept more data until its
    /// responses are read.
    ///
    /// # Errors
    /// Same as `next_frame`. Also fails if writing fails.
    pub async fn exchange(&mut self) -> io::Result<Option<Bytes>> {
        loop {
            if let Some(frame) = self.splitter.next_frame().map_err(invalid)? {
                return Ok(Some(frame));
            }
            if poll_fn(|context| self.poll_both(context)).await? == 0 {
                self.splitter.finish().map_err(ended)?;
                return Ok(None);
            }
        }
    }

    /// Writes as much as possible, and reads once.
    fn poll_both(&mut self, context: &mut Context<'_>) -> Poll<io::Result<usize>> {
        if poll_send(&mut self.stream, context, &mut self.out)?.is_ready() {
            // A pending flush must not block reading. It is retried on the next poll.
            let _ = Pin::new(&mut self.stream).poll_flush(context)?;
        }
        poll_read_buf(Pin::new(&mut self.stream), context, self.splitter.room())
    }
}
