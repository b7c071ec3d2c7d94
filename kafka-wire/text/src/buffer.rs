//! A `Vec<u8>` split into its raw parts.

use alloc::vec::Vec;
use core::mem::{self, ManuallyDrop};
use core::ops::{Deref, DerefMut};
use core::{fmt, ptr};

/// Maximum item size for [`Buffer::append_each`], in bytes.
pub const MOST_OF_ITEM: usize = 128;

/// The raw parts of a `Vec<u8>`, with append methods that never reallocate.
///
/// It has no destructor, so that it can live in registers. Convert it back into a vector, or its
/// memory leaks.
///
/// The field order deliberately differs from `Vec`'s. With the same order, LLVM moves two fields
/// with one 16-byte load, which causes a store-forwarding stall.
#[repr(C)]
pub struct Buffer {
    /// Points to the `Vec`'s allocation, which this buffer owns exclusively.
    start: *mut u8,
    capacity: usize,
    /// The number of initialized bytes; at most `capacity`.
    length: usize,
}

impl Buffer {
    /// Creates an empty buffer without allocating.
    #[must_use]
    pub const fn new() -> Self {
        Self { start: ptr::dangling_mut(), capacity: 0, length: 0 }
    }

    /// Turns the buffer back into a vector.
    #[must_use]
    #[inline(always)]
    pub fn into_vec(self) -> Vec<u8> {
        // SAFETY: the fields are those of a `Vec`, and `self` owns its memory.
        unsafe { Vec::from_raw_parts(self.start, self.length, self.capacity) }
    }

    /// Takes the buffer and leaves an empty one, like `mem::take`.
    #[must_use]
    #[inline(always)]
    pub fn take(&mut self) -> Self {
        mem::take(self)
    }

    /// Runs `change` on the buffer as a `Vec`, for example to grow it. A panic leaves the buffer
    /// empty.
    #[inline]
    pub fn with_vec<R>(&mut self, change: impl FnOnce(&mut Vec<u8>) -> R) -> R {
        let mut vec = self.take().into_vec();
        let result = change(&mut vec);
        *self = Self::from(vec);
        result
    }

    /// The spare capacity in bytes.
    #[must_use]
    #[inline(always)]
    pub fn room(&self) -> usize {
        self.capacity - self.length
    }

    /// The total capacity in bytes.
    #[must_use]
    #[inline(always)]
    pub fn capacity(&self) -> usize {
        self.capacity
    }

    /// Keeps the first `length` bytes, or all if there are fewer.
    #[inline(always)]
    pub fn truncate(&mut self, length: usize) {
        self.length = self.length.min(length);
    }

    /// Appends `bytes`. Returns `false` and appends nothing if they do not fit in the spare
    /// capacity.
    ///
    /// Unlike [`Vec::extend_from_slice`], this never calls a function to grow the buffer. The
    /// buffer's address therefore does not escape, and the compiler can keep a local buffer in
    /// registers.
    #[must_use]
    #[inline(always)]
    pub fn append(&mut self, bytes: &[u8]) -> bool {
        let Some(spare) = self.spare_ptr(bytes.len()) else { return false };
        // SAFETY: the spare capacity holds `bytes.len()` bytes and is not aliased.
        unsafe { spare.copy_from_nonoverlapping(bytes.as_ptr(), bytes.len()) };
        // SAFETY: the capacity suffices, and the copy has initialized these bytes.
        unsafe { self.initialized(bytes.len()) };
        true
    }

    /// Same as [`append`](Self::append), for `prefix` followed by `bytes`.
    #[must_use]
    #[inline(always)]
    pub fn append_prefixed<const N: usize>(&mut self, prefix: [u8; N], bytes: &[u8]) -> bool {
        let Some(spare) = self.spare_ptr(N + bytes.len()) else { return false };
        // Update the length first, so that `memcpy` can be a tail call. Nothing can observe it
        // before the copy.
        self.length += N + bytes.len();
        // SAFETY: the spare capacity holds at least `N` bytes and is not aliased.
        unsafe { spare.copy_from_nonoverlapping(prefix.as_ptr(), N) };
        // SAFETY: `bytes.len()` bytes of capacity remain, and this copy initializes them.
        unsafe { spare.wrapping_add(N).copy_from_nonoverlapping(bytes.as_ptr(), bytes.len()) };
        true
    }

    /// Appends `size` bytes per item, zeroed and then passed to `fill`. Appends nothing and returns
    /// `false` if the capacity is insufficient, if `fill` returns `false`, or if `size` is 0 or
    /// exceeds [`MOST_OF_ITEM`].
    ///
    /// The capacity is checked and the length updated once for all items. `size` should be a
    /// constant, so that each item compiles to a few stores.
    #[must_use]
    #[inline(always)]
    pub fn append_each<T>(
        &mut self,
        items: &[T],
        size: usize,
        mut fill: impl FnMut(&T, &mut [u8]) -> bool,
    ) -> bool {
        if size == 0 || size > MOST_OF_ITEM {
            return false;
        }
        let Some(length) = items.len().checked_mul(size) else { return false };
        let Some(spare) = self.spare_ptr(length) else { return false };
        for (at, item) in items.iter().enumerate() {
            let mut bytes = [0; MOST_OF_ITEM];
            let Some(bytes) = bytes.get_mut(..size) else { return false };
            if !fill(item, bytes) {
                return false;
            }
            // SAFETY: the spare capacity holds `size` bytes per item.
            let place = unsafe { spare.add(at * size) };
            // SAFETY: both have `size` bytes, and nothing else refers to the array.
            unsafe { place.copy_from_nonoverlapping(bytes.as_ptr(), size) };
        }
        // SAFETY: the loop has initialized `size` bytes for each item, all within the capacity.
        unsafe { self.initialized(length) };
        true
    }

    /// A pointer to the spare capacity, if it holds at least `length` bytes.
    #[inline(always)]
    pub(crate) fn spare_ptr(&mut self, length: usize) -> Option<*mut u8> {
        // SAFETY: `self.length` is at most the capacity, so the offset stays within the allocation.
        (length <= self.room()).then(|| unsafe { self.start.add(self.length) })
    }

    /// Extends the buffer's length by `length` bytes.
    ///
    /// # Safety
    /// The first `length` bytes of spare capacity must exist and be initialized.
    #[inline(always)]
    pub(crate) unsafe fn initialized(&mut self, length: usize) {
        self.length += length;
    }
}

/// Moves the allocation of `vec` into a `Buffer` and passes it to `write`, which returns the buffer
/// along with a result. On error, `vec` is truncated to its previous length. If `write` panics,
/// `vec` is left empty.
///
/// `vec` is not modified while `write` runs. It is overwritten only once, with the returned buffer.
///
/// # Errors
/// The error that `write` returns.
#[inline(always)]
pub fn lend<R, E>(
    vec: &mut Vec<u8>,
    write: impl FnOnce(Buffer) -> (Buffer, Result<R, E>),
) -> Result<R, E> {
    let start = vec.as_mut_ptr();
    let capacity = vec.capacity();
    let length = vec.len();
    let place: *mut Vec<u8> = vec;
    let lent = Lent(place);
    let (buffer, result) = write(Buffer { start, capacity, length });
    mem::forget(lent);
    match result {
        Ok(value) => {
            // SAFETY: `place` comes from a reference. The old vector's allocation moved into the
            // buffer, so it is overwritten without being dropped.
            unsafe { place.write(buffer.into_vec()) };
            Ok(value)
        }
        Err(error) => {
            // SAFETY: `place` comes from a reference, and its allocation moved into the buffer.
            unsafe { shorten(place, buffer.start, buffer.capacity, buffer.length) };
            Err(error)
        }
    }
}

/// The error path of `lend`: stores a buffer in `place`, truncated to the length that the vector in
/// `place` had before.
///
/// The buffer's fields are passed separately, so that the caller can keep them in registers. The
/// old length is read from `place` instead of being passed, which saves another register.
///
/// # Safety
/// `place` must be valid, and its allocation must have been moved into the buffer.
#[cold]
#[inline(never)]
unsafe fn shorten(place: *mut Vec<u8>, start: *mut u8, capacity: usize, length: usize) {
    let mut buffer = Buffer { start, capacity, length };
    // SAFETY: the caller guarantees that `place` is valid. `len` does not access the allocation.
    let before = unsafe { (*place).len() };
    buffer.truncate(before);
    // SAFETY: the caller guarantees that the old vector no longer owns its allocation.
    unsafe { place.write(buffer.into_vec()) };
}

/// Drop guard that resets a vector to empty if a panic occurs while its allocation is lent out.
struct Lent(*mut Vec<u8>);

impl Drop for Lent {
    #[cold]
    fn drop(&mut self) {
        // SAFETY: the pointer comes from a reference that outlives `self`. The old vector no longer
        // owns its allocation, so it is overwritten without being dropped.
        unsafe { self.0.write(Vec::new()) };
    }
}

impl Default for Buffer {
    #[inline(always)]
    fn default() -> Self {
        Self::new()
    }
}

impl From<Vec<u8>> for Buffer {
    #[inline(always)]
    fn from(vec: Vec<u8>) -> Self {
        let mut vec = ManuallyDrop::new(vec);
        Self { start: vec.as_mut_ptr(), capacity: vec.capacity(), length: vec.len() }
    }
}

impl Deref for Buffer {
    type Target = [u8];

    #[inline(always)]
    fn deref(&self) -> &[u8] {
        // SAFETY: the first `length` bytes are initialized, and `self` owns them.
        unsafe { core::slice::from_raw_parts(self.start, self.length) }
    }
}

impl DerefMut for Buffer {
    #[inline(always)]
    fn deref_mut(&mut self) -> &mut [u8] {
        // SAFETY: same as for `deref`.
        unsafe { core::slice::from_raw_parts_mut(self.start, self.length) }
    }
}

/// Omits the contents, which may include secrets.
impl fmt::Debug for Buffer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Buffer").field("length", &self.length).finish_non_exhaustive()
    }
}

// SAFETY: it owns its memory, like a `Vec<u8>`.
unsafe impl Send for Buffer {}
// SAFETY: same as for `Send`.
unsafe impl Sync for Buffer {}
