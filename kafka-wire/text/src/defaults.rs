//! Vectors of default values.

use alloc::vec::Vec;
use core::mem::ManuallyDrop;

/// Creates a vector of `count` defaults, each in its final place. If `T::default` panics, the vector is
/// leaked.
///
/// Collecting an iterator does the same with a dozen generic functions, which rustc and LLVM would compile
/// for each of the hundreds of structs in Kafka's arrays.
#[must_use]
#[inline(always)]
pub fn defaults<T: Default>(count: usize) -> Vec<T> {
    // Without a destructor, so that no code that drops elements is compiled for a panic.
    let mut elements = ManuallyDrop::new(Vec::<T>::with_capacity(count));
    let start = elements.as_mut_ptr();
    let mut at = 0;
    while at < count {
        // SAFETY: the capacity is at least `count`.
        let place = unsafe { start.add(at) };
        // SAFETY: the place is aligned, within the capacity, and holds no element yet.
        unsafe { place.write(T::default()) };
        at += 1;
    }
    // SAFETY: the loop has initialized so many elements.
    unsafe { elements.set_len(count) };
    ManuallyDrop::into_inner(elements)
}
