//! Writes a send buffer to a stream, for clients, servers and proxies.

use std::io::{self, ErrorKind};
use std::pin::Pin;
use std::task::{Context, Poll, ready};

use ::tokio::io::AsyncWrite;
use bytes::Buf;
use tokio_util::io::poll_write_buf;

use crate::frame::SendBuffer;

/// Writes until `out` is empty. It does not flush the stream.
#[inline]
pub(crate) fn poll_send<S: AsyncWrite + Unpin>(
    stream: &mut S,
    context: &mut Context<'_>,
    out: &mut SendBuffer,
) -> Poll<io::Result<()>> {
    while out.has_remaining() {
        let stream = Pin::new(&mut *stream);
        let written = match out.chunk() {
            // A plain write costs the kernel less than a vectored one.
            bytes if bytes.len() == out.remaining() => {
                ready!(stream.poll_write(context, bytes)).inspect(|count| out.advance(*count))
            }
            _ => ready!(poll_write_buf(stream, context, out)),
        };

        if written? == 0 {
            return Poll::Ready(Err(ErrorKind::WriteZero.into()));
        }
    }
    Poll::Ready(Ok(()))
}
