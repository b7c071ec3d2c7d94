//! Upper bounds for the memory of collections.

use crate::adapter::Adapter;

/// What the adapter `A` allocates for the elements of `wire`.
pub(super) fn of_each<A: Adapter<T>, T>(wire: &[A::Wire]) -> usize {
    wire.iter().map(A::memory).fold(0, usize::saturating_add)
}

/// A B-tree of `count` elements. A node has 11 slots, of which all but the root fill at least 5. At
/// most every fifth node also has 12 pointers to children.
pub(super) fn of_tree<T>(count: usize) -> usize {
    let nodes = count.div_ceil(5);
    let children = (count / 12).min(nodes.div_ceil(5)) * 12 * size_of::<usize>();
    nodes.saturating_mul(11 * size_of::<T>() + 24).saturating_add(children)
}

/// A hash table of `count` elements. The number of buckets is a power of two, at most 7/8 of them
/// are full, and each has a control byte.
pub(super) fn of_table<T>(count: usize) -> usize {
    if count == 0 {
        return 0;
    }
    let buckets = (count + count / 7 + 1).next_power_of_two().max(4);
    buckets.saturating_mul(size_of::<T>() + 1).saturating_add(48)
}

/// A vector of `count` elements with their hashes, and a hash table of their indexes.
pub(super) fn of_indexed<T>(count: usize) -> usize {
    of_table::<(T, usize, usize)>(count)
}
