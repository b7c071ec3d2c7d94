//! Vectors whose elements are created and filled in place.

use alloc::vec::Vec;
use core::mem::{ManuallyDrop, forget, replace};

/// Replaces the unallocated vector `place` with `count` default elements, calling `fill` on each as
/// it is created. If `fill` returns false, stops after that element and returns false.
///
/// This avoids `push`, which includes code to grow the vector and to drop the element. rustc and
/// LLVM would compile that code for each of the hundreds of element types in Kafka's messages.
#[must_use]
#[inline(always)]
pub fn fill_defaults<T: Default>(
    place: &mut Vec<T>,
    count: usize,
    mut fill: impl FnMut(&mut T) -> bool,
) -> bool {
    // Dropping the old vector would compile a loop over its elements here.
    debug_assert!(place.is_empty());
    forget(replace(place, Vec::with_capacity(count)));
    let start = place.as_mut_ptr();
    let mut length = 0;
    while length < count {
        // SAFETY: the capacity is at least `count`.
        let element = unsafe { start.add(length) };
        // SAFETY: the place is aligned, within the capacity, and holds no element yet.
        unsafe { element.write(T::default()) };
        length += 1;
        // SAFETY: the loop has initialized `length` elements.
        unsafe { place.set_len(length) };
        // SAFETY: the element is initialized, and `fill` cannot reach the vector.
        if !fill(unsafe { &mut *element }) {
            return false;
        }
    }
    true
}

/// Same as `Vec::push`, but never grows the vector, so that LLVM can build the element in place.
///
/// # Panics
/// If the vector is full. The element is then leaked, so that its destructor is not compiled here.
#[inline(always)]
pub fn push_in_capacity<T>(elements: &mut Vec<T>, element: T) {
    let element = ManuallyDrop::new(element);
    let length = elements.len();
    assert!(length < elements.capacity());
    // SAFETY: the capacity exceeds the length.
    let place = unsafe { elements.as_mut_ptr().add(length) };
    // SAFETY: the place is aligned, within the capacity, and holds no element yet.
    unsafe { place.write(ManuallyDrop::into_inner(element)) };
    // SAFETY: one more element is initialized.
    unsafe { elements.set_len(length + 1) };
}
