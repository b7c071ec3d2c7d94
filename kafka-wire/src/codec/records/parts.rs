//! Records stored in several buffers, which a server sends without concatenating them.

use alloc::vec::Vec;
use std::sync::OnceLock;

use bytes::Bytes;

use crate::codec::Writer;

pub(super) struct Parts {
    parts: Vec<Bytes>,
    length: usize,
    /// The concatenated parts, built lazily when a hook or handler reads the records.
    joined: OnceLock<Bytes>,
}

impl Parts {
    pub(super) fn new(parts: Vec<Bytes>) -> Self {
        let length = parts.iter().map(Bytes::len).sum();
        Self { parts, length, joined: OnceLock::new() }
    }

    pub(super) fn len(&self) -> usize {
        self.length
    }

    #[cold]
    pub(super) fn joined(&self) -> &Bytes {
        self.joined.get_or_init(|| self.parts.concat().into())
    }

    pub(super) fn put(&self, writer: &mut Writer) {
        for part in &self.parts {
            writer.put_shared(part);
        }
    }
}
