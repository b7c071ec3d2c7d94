//! Reuses gzip's decoder and encoder tables, because creating them takes longer than processing a
//! small batch.
//!
//! Each thread caches one decoder (30 KiB) and one set of encoder tables (280 KiB), which never
//! grow. They are thread-local for the same reasons as zstd's contexts.

use std::cell::Cell;
use std::thread::LocalKey;

use sirocco::Format;
use sirocco::deflate::{Encoder, Level, TABLES_LEN};
use sirocco::inflate::Decoder;

thread_local! {
    static DECODER: Cell<Option<Box<Decoder>>> = const { Cell::new(None) };
    static TABLES: Cell<Option<Box<[u16]>>> = const { Cell::new(None) };
}

/// Calls `work` with a decoder that is ready for a new gzip member.
pub(super) fn with_decoder<T>(work: impl FnOnce(&mut Decoder) -> T) -> T {
    let create = || Box::new(Decoder::new(Format::Gzip));
    with_cached(&DECODER, create, |decoder| {
        // The previous batch may have exceeded its limit in the middle of a member.
        decoder.reset();
        work(decoder)
    })
}

/// Calls `work` with a new encoder. All levels share the same tables.
pub(super) fn with_encoder<T>(level: Level, work: impl FnOnce(&mut Encoder<&mut [u16]>) -> T) -> T {
    let create = || std::vec![0; TABLES_LEN].into_boxed_slice();
    with_cached(&TABLES, create, |tables| {
        work(&mut Encoder::with_tables(Format::Gzip, level, tables))
    })
}

fn with_cached<S: ?Sized, T>(
    cache: &'static LocalKey<Cell<Option<Box<S>>>>,
    create: impl FnOnce() -> Box<S>,
    work: impl FnOnce(&mut S) -> T,
) -> T {
    // `try_with` fails only during thread teardown.
    let mut state = cache.try_with(Cell::take).ok().flatten().unwrap_or_else(create);
    let result = work(&mut state);
    let _ = cache.try_with(|cache| cache.set(Some(state)));
    result
}
