//! Frees a writer after a panic. It has no destructor, and may have been moved out of its owner.

use core::mem::DropGuard;

use super::Writer;

impl Writer {
    /// Calls `write`, which runs an adapter or a custom codec, and frees this writer if it panics.
    #[inline(always)]
    pub(in crate::codec) fn guarded<R>(&mut self, write: impl FnOnce(&mut Self) -> R) -> R {
        free_on_panic(self, |writer| writer, write)
    }
}

/// Calls `write`, and frees the writer in `cursor` if that panics.
#[inline(always)]
pub(in crate::codec) fn free_on_panic<C, R>(
    cursor: &mut C,
    writer: fn(&mut C) -> &mut Writer,
    write: impl FnOnce(&mut C) -> R,
) -> R {
    // Freeing a copy lets the writer stay in registers.
    let mut guard = DropGuard::new(
        cursor,
        #[inline(always)]
        |cursor| writer(cursor).take().free(),
    );
    let result = write(&mut guard);
    DropGuard::dismiss(guard);
    result
}
