//! The functions of an adapter, as a constant table.
//!
//! Generated code passes the table instead of naming the adapter in a trait bound. With a bound,
//! rustc would repeat the error for a wrong adapter at every later call.

use crate::codec::{Reader, Writer};
use crate::error::{EncodeError, Rejection};

pub(crate) type Encode<W> = fn(&W, &mut Writer) -> Result<(), EncodeError>;
/// Decodes a `W` from a temporary buffer. `None` if `W` may borrow from its input.
pub(crate) type ReadBack<W> = Option<fn(&mut Reader<'_>) -> Option<W>>;
type Write<T, W> = fn(&T, Encode<W>, ReadBack<W>, &mut Writer) -> Result<(), EncodeError>;

/// Converts between the Rust type `T` and the wire type `W`.
#[derive(Debug)]
pub struct AdapterMethods<T, W> {
    pub(crate) from_wire: fn(W) -> Result<T, Rejection>,
    pub(crate) to_wire: fn(&T) -> Result<W, Rejection>,
    pub(crate) placeholder: fn() -> T,
    pub(crate) memory: fn(&W) -> usize,
    /// Whether different values always have different bytes.
    pub(crate) is_exact: bool,
    /// Returns the value itself, if `T` is the wire type.
    pub(crate) borrow: Option<fn(&T) -> &W>,
    pub(crate) collection: Option<Collection<T, W>>,
}

/// What a set or map has beyond other adapted types.
#[derive(Debug)]
pub(crate) struct Collection<T, W> {
    pub(crate) is_empty: fn(&T) -> bool,
    /// Writes the array, given the codec of `W`. Fails if two keys have the same bytes.
    pub(crate) write: Write<T, W>,
}

impl<T, W> AdapterMethods<T, W> {
    /// Whether `T` is a set or a map.
    #[must_use]
    pub const fn is_collection(&self) -> bool {
        self.collection.is_some()
    }

    /// Replaces the adapter's placeholder.
    #[inline(always)]
    #[must_use]
    pub fn with_placeholder(self, placeholder: fn() -> T) -> Self {
        Self { placeholder, ..self }
    }

    /// Returns the `specialized` table if the adapter has one for this type.
    #[inline(always)]
    #[must_use]
    pub fn or(self, specialized: impl MaybeMethods<T, W>) -> Self {
        specialized.unwrap_or(self)
    }
}

/// A table, or `()` for none.
pub trait MaybeMethods<T, W> {
    fn unwrap_or(self, general: AdapterMethods<T, W>) -> AdapterMethods<T, W>;
}

impl<T, W> MaybeMethods<T, W> for AdapterMethods<T, W> {
    #[inline(always)]
    fn unwrap_or(self, _: Self) -> Self {
        self
    }
}

impl<T, W> MaybeMethods<T, W> for () {
    #[inline(always)]
    fn unwrap_or(self, general: AdapterMethods<T, W>) -> AdapterMethods<T, W> {
        general
    }
}
