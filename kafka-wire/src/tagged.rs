//! Unknown tagged fields.

use alloc::boxed::Box;
use alloc::vec::Vec;
use core::fmt;
use core::hash::{Hash, Hasher};
use core::mem::ManuallyDrop;

use bytes::Bytes;

use crate::debug::Length;

/// The unknown tagged fields of a struct, in ascending order of tags.
///
/// Decoding preserves these fields, and encoding merges them with the known ones, so a message from
/// a newer peer passes through unchanged. The type is pointer-sized, and does not allocate when
/// empty.
///
/// In flexible versions, every struct ends with a tag section (KIP-482). The section starts with
/// the number of tagged fields, both known and unknown, as a uvarint. Each field consists of its
/// tag (a uvarint up to 2147483647), the size of its value in bytes (a uvarint), and the value. An
/// empty section is the byte `00`.
///
/// Dropping the fields never unwinds: if a value comes from `Bytes::from_owner`, and the owner's destructor
/// panics, the process aborts.
///
/// ```
/// use kafka_wire::TaggedFields;
///
/// let mut fields = TaggedFields::new();
/// fields.insert(7, &b"\x01"[..]);
/// fields.insert(3, &b""[..]);
/// assert_eq!(fields.iter().map(|(tag, _)| tag).collect::<Vec<_>>(), [3, 7]);
/// assert_eq!(fields.get(7).map(|value| &value[..]), Some(&[1][..]));
/// ```
#[derive(Default, Eq, Hash)]
#[allow(clippy::derived_hash_with_manual_eq, reason = "it is what would be derived")]
pub struct TaggedFields(
    /// Never `Some` when empty, so that the empty set has a single representation.
    // `ManuallyDrop` keeps the drop code in `drop_fields`, instead of in every containing struct.
    ManuallyDrop<Option<Box<Fields>>>,
);

/// Storage for a non-empty set. It is boxed, so that an empty set takes one word instead of four.
#[derive(Default)]
struct Fields {
    /// The fields, stored in `all[start..]` in ascending tag order. The slots before `start` are
    /// spare capacity, so that inserting tags in descending order does not shift every field each
    /// time.
    all: Vec<(u32, Bytes)>,
    start: usize,
}

/// The minimum number of fields for which `Fields` keeps spare slots at the front of its vector. A
/// smaller set just shifts its fields on insertion and removal.
const MANY: usize = 64;

impl Fields {
    fn as_slice(&self) -> &[(u32, Bytes)] {
        self.all.get(self.start..).unwrap_or_default()
    }

    fn len(&self) -> usize {
        self.all.len() - self.start
    }

    fn find(&self, tag: u32) -> Result<usize, usize> {
        self.as_slice().binary_search_by_key(&tag, |(tag, _)| *tag)
    }

    /// Inserts a field at index `at`. In a large set, it shifts whichever side is shorter.
    #[inline]
    fn insert(&mut self, at: usize, field: (u32, Bytes)) {
        let count = self.len();
        if count < MANY || at >= count / 2 {
            return self.all.insert(self.start + at, field);
        }
        if self.start == 0 {
            // Doubles the capacity to amortize the cost.
            self.all.resize_with(2 * count, Default::default);
            self.all.rotate_left(count);
            self.start = count;
        }
        self.start -= 1;
        if let Some(moved) = self.all.get_mut(self.start..=self.start + at) {
            moved.rotate_left(1);
            if let Some(place) = moved.last_mut() {
                *place = field;
            }
        }
    }

    #[inline]
    fn remove(&mut self, at: usize) -> Bytes {
        let count = self.len();
        if count < MANY || at >= count / 2 {
            return self.all.remove(self.start + at).1;
        }
        let mut removed = Bytes::new();
        if let Some(moved) = self.all.get_mut(self.start..=self.start + at) {
            moved.rotate_right(1);
            if let Some((_, value)) = moved.first_mut() {
                removed = core::mem::take(value);
            }
        }
        self.start += 1;
        removed
    }
}

impl Clone for Fields {
    fn clone(&self) -> Self {
        Self { all: self.as_slice().to_vec(), start: 0 }
    }
}

impl PartialEq for Fields {
    fn eq(&self, other: &Self) -> bool {
        self.as_slice() == other.as_slice()
    }
}

impl Eq for Fields {}

impl Hash for Fields {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.as_slice().hash(state);
    }
}

/// Nearly all sets are empty, so only the emptiness check is inlined into each struct's destructor.
impl Drop for TaggedFields {
    #[inline(always)]
    fn drop(&mut self) {
        if self.0.is_some() {
            drop_fields(self.0.take());
        }
    }
}

// Clone and comparison are out of line too; otherwise, each struct's derives would contain that
// code.

impl Clone for TaggedFields {
    #[inline(never)]
    fn clone(&self) -> Self {
        Self(self.0.clone())
    }
}

impl PartialEq for TaggedFields {
    #[inline(never)]
    fn eq(&self, other: &Self) -> bool {
        self.0 == other.0
    }
}

/// Drops a non-empty set out of line. `extern "C"` tells other crates that this cannot unwind, so
/// their struct and array destructors need no unwind cleanup path.
#[cold]
#[inline(never)]
extern "C" fn drop_fields(fields: Option<Box<Fields>>) {
    drop(fields);
}

impl TaggedFields {
    /// Creates an empty set.
    #[must_use]
    #[inline]
    pub const fn new() -> Self {
        Self(ManuallyDrop::new(None))
    }

    /// Whether there are no fields.
    #[must_use]
    #[inline(always)]
    pub fn is_empty(&self) -> bool {
        self.0.is_none()
    }

    /// The number of fields.
    #[must_use]
    pub fn len(&self) -> usize {
        self.as_slice().len()
    }

    /// The value of `tag`.
    #[must_use]
    pub fn get(&self, tag: u32) -> Option<&Bytes> {
        let fields = self.as_slice();
        let at = fields.binary_search_by_key(&tag, |(tag, _)| *tag).ok()?;
        fields.get(at).map(|(_, value)| value)
    }

    /// Sets the value of `tag`, and returns the previous value, if any.
    ///
    /// Inserting is fast if tags are added in ascending or descending order. To insert many tags in
    /// any other order, use `collect` or `extend`, which sort only once.
    pub fn insert(&mut self, tag: u32, value: impl Into<Bytes>) -> Option<Bytes> {
        let fields = self.0.get_or_insert_default();
        match fields.find(tag) {
            Ok(at) => {
                let field = fields.all.get_mut(fields.start + at);
                field.map(|field| core::mem::replace(&mut field.1, value.into()))
            }
            Err(at) => {
                fields.insert(at, (tag, value.into()));
                None
            }
        }
    }

    /// Removes and returns the value of `tag`.
    #[inline]
    pub fn remove(&mut self, tag: u32) -> Option<Bytes> {
        let fields = self.0.as_mut()?;
        let at = fields.find(tag).ok()?;
        let value = fields.remove(at);
        if fields.len() == 0 {
            *self.0 = None;
        }
        Some(value)
    }

    /// The tags and their values, in ascending order.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = (u32, &Bytes)> + ExactSizeIterator {
        self.as_slice().iter().map(|(tag, value)| (*tag, value))
    }

    #[inline]
    pub(crate) fn as_slice(&self) -> &[(u32, Bytes)] {
        self.0.as_deref().map_or(&[], Fields::as_slice)
    }

    /// Adds a field with a tag higher than all others.
    pub(crate) fn push_last(&mut self, tag: u32, value: Bytes) {
        let fields = &mut self.0.get_or_insert_default().all;
        if fields.len() == fields.capacity() {
            // There is usually only one field, but a `Vec` would allocate space for four.
            fields.reserve_exact(fields.capacity().max(1));
        }
        fields.push((tag, value));
    }

    /// The memory that [`push_last`](Self::push_last) allocates, excluding the value.
    pub(crate) fn growth(&self) -> usize {
        const FIELD: usize = size_of::<(u32, Bytes)>();
        match self.0.as_deref().map(|fields| &fields.all) {
            None => size_of::<Fields>() + FIELD,
            Some(fields) if fields.len() == fields.capacity() => fields.capacity() * FIELD,
            Some(_) => 0,
        }
    }
}

/// Prints only the length of each value, because a field from a later release can be a secret.
impl fmt::Debug for TaggedFields {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_map().entries(self.iter().map(|(tag, value)| (tag, Length(value.len())))).finish()
    }
}

impl<V: Into<Bytes>> FromIterator<(u32, V)> for TaggedFields {
    fn from_iter<I: IntoIterator<Item = (u32, V)>>(fields: I) -> Self {
        let mut tagged_fields = Self::new();
        tagged_fields.extend(fields);
        tagged_fields
    }
}

/// Inserts the fields. If a tag occurs twice, the last value wins.
impl<V: Into<Bytes>> Extend<(u32, V)> for TaggedFields {
    fn extend<I: IntoIterator<Item = (u32, V)>>(&mut self, fields: I) {
        let fields = fields.into_iter().map(|(tag, value)| (tag, value.into()));
        let mut merged: Vec<(u32, Bytes)> = self.as_slice().to_vec();
        merged.extend(fields);
        // The sort is stable, so the last value of a duplicate tag wins below.
        merged.sort_by_key(|(tag, _)| *tag);
        merged.dedup_by(|later, earlier| {
            let twice = later.0 == earlier.0;
            if twice {
                earlier.1 = core::mem::take(&mut later.1);
            }
            twice
        });
        *self.0 = (!merged.is_empty()).then(|| Box::new(Fields { all: merged, start: 0 }));
    }
}
