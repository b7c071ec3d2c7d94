//! The scratch writer, which each thread reuses if `std` is enabled.

use super::Writer;
use crate::error::EncodeError;

/// Calls `write` with an empty writer, and then `finish` if that succeeds. The writer keeps `Bytes`
/// values of at least `min_shared` bytes by reference.
#[inline(always)]
pub(super) fn encode<T>(
    min_shared: usize,
    write: impl FnOnce(&mut Writer) -> Result<(), EncodeError>,
    finish: impl FnOnce(&mut Writer) -> T,
) -> Result<T, EncodeError> {
    #[cfg(feature = "std")]
    let mut scratch = per_thread::take();
    #[cfg(not(feature = "std"))]
    let mut scratch = Scratch(Writer::empty());

    let writer = &mut scratch.0;
    writer.keep_segments();
    if let Some(segments) = writer.shared_mut() {
        segments.min_length = min_shared;
    }
    let written = write(writer);
    #[cfg(feature = "std")]
    per_thread::remember_length(writer);
    let result = written.map(|()| finish(writer));

    #[cfg(feature = "std")]
    per_thread::keep(scratch);
    result
}

/// A writer that frees its memory when dropped.
struct Scratch(Writer);

impl Drop for Scratch {
    fn drop(&mut self) {
        self.0.free();
    }
}

#[cfg(feature = "std")]
mod per_thread {
    use alloc::boxed::Box;
    use core::cell::Cell;

    use super::{Scratch, Writer};

    /// The capacity of a thread's buffer in bytes, and the limit for its list of segments.
    const KEPT: usize = 8 << 10;

    /// The most that is allocated because an earlier output needed it.
    const MAX_EXPECTED: usize = 2 << 20;

    std::thread_local! {
        static IDLE: Cell<Option<Box<Scratch>>> = const { Cell::new(None) };
    }

    /// Takes this thread's writer. A nested call gets a new one, and so does a call during thread
    /// teardown.
    #[inline]
    pub(super) fn take() -> Box<Scratch> {
        match IDLE.try_with(Cell::take) {
            Ok(Some(scratch)) if scratch.0.buf.capacity() > 0 => scratch,
            idle => with_new_buffer(idle.ok().flatten()),
        }
    }

    #[cold]
    fn with_new_buffer(idle: Option<Box<Scratch>>) -> Box<Scratch> {
        let mut scratch = idle.unwrap_or_else(|| Box::new(Scratch(Writer::empty())));
        scratch.0.buf.with_vec(|buf| buf.reserve_exact(KEPT));
        scratch
    }

    /// Lets the next large output grow in one step if it is no larger than this one.
    #[inline]
    pub(super) fn remember_length(writer: &mut Writer) {
        let length = writer.encoded();
        if length > KEPT
            && let Some(segments) = writer.shared_mut()
        {
            segments.expected = length.min(MAX_EXPECTED);
        }
    }

    #[inline]
    pub(super) fn keep(mut scratch: Box<Scratch>) {
        scratch.0.clear(KEPT);
        scratch.0.set_version(0, false);
        let _ = IDLE.try_with(|idle| idle.set(Some(scratch)));
    }
}
