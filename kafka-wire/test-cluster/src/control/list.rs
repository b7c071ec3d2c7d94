//! Streams a JSON array in constant memory.

use std::io;
use std::pin::Pin;
use std::task::{Context, Poll};

use bytes::Bytes;
use hyper::body::{Body, Frame, SizeHint};
use serde_json::Value;

/// The size of each chunk of a streamed array, in bytes. An array that fits in one chunk is sent
/// with a `Content-Length`.
const CHUNK_BYTES: usize = 256 << 10;

pub(super) type Elements = Box<dyn Iterator<Item = io::Result<Value>> + Send>;

pub(super) struct List {
    first_chunk: Option<Bytes>,
    /// The remaining elements, or `None` once the array is complete.
    rest: Option<Elements>,
    is_empty: bool,
}

impl List {
    /// Builds the first chunk eagerly, so that a failure can still become an error response. A
    /// failure in a later chunk closes the connection.
    pub(super) fn new(elements: Elements) -> io::Result<Self> {
        let mut list = Self { first_chunk: None, rest: Some(elements), is_empty: true };
        list.first_chunk = Some(list.chunk("[")?);
        Ok(list)
    }

    fn chunk(&mut self, start: &str) -> io::Result<Bytes> {
        let mut text = start.to_owned();
        while text.len() < CHUNK_BYTES
            && let Some(rest) = &mut self.rest
        {
            match rest.next().transpose()? {
                Some(element) => {
                    text += if self.is_empty { "" } else { "," };
                    text += &element.to_string();
                    self.is_empty = false;
                }
                None => {
                    text += "]\n";
                    self.rest = None;
                }
            }
        }
        Ok(text.into())
    }
}

impl Body for List {
    type Data = Bytes;
    type Error = io::Error;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        _: &mut Context<'_>,
    ) -> Poll<Option<io::Result<Frame<Bytes>>>> {
        let chunk = match self.first_chunk.take() {
            Some(first) => Some(Ok(first)),
            None => self.rest.is_some().then(|| self.chunk("")),
        };
        Poll::Ready(chunk.map(|chunk| chunk.map(Frame::data)))
    }

    fn size_hint(&self) -> SizeHint {
        match (&self.first_chunk, &self.rest) {
            (Some(chunk), None) => SizeHint::with_exact(chunk.len() as u64),
            _ => SizeHint::default(),
        }
    }
}
