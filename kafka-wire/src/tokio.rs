//! Frames over tokio's streams.
//!
//! A [`Connection`] reads frames from a stream, and writes the frames queued in a [`SendBuffer`] to
//! that stream. Use it for a server or a proxy. It can be split into [two
//! halves](Connection::into_halves) that run in separate tasks. A [`Client`] sends typed requests
//! over a connection. [`FrameCodec`] works with `Framed` and `FramedRead` from `tokio_util`.
//!
//! [`SendBuffer`]: crate::frame::SendBuffer

mod client;
mod codec;
mod connection;
mod errors;
mod halves;
mod send;

pub use client::Client;
pub use codec::FrameCodec;
pub use connection::Connection;
pub use halves::{ReceiveHalf, SendHalf};
#[cfg(feature = "server")]
pub(crate) use send::poll_send;
