//! Frames over blocking streams, for scripts and tests without a runtime.
//!
//! A [`Connection`] reads and writes frames over `std::io::{Read, Write}`, and a [`Client`] sends
//! typed requests over a connection. Neither has a built-in timeout, so set one on the stream, for
//! example with `TcpStream::set_read_timeout`.

mod client;
mod connection;

pub use client::Client;
pub use connection::Connection;
