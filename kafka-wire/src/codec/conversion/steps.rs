//! The steps of a conversion, one for each attribute.

use super::methods::{AdapterMethods, Encode, ReadBack};
use crate::codec::Writer;
use crate::error::{EncodeError, Rejection};
use crate::schema::{DefaultValue, FieldType};

/// Functions that build and recognize a field's default wire value.
#[derive(Debug)]
pub struct WireDefault<W> {
    pub(super) make: fn() -> W,
    pub(super) test: fn(&W) -> bool,
    /// The default in the schema, if it stands for `None` and `W` cannot hold it.
    pub(super) rejected: Option<(FieldType, DefaultValue)>,
}

/// A composable two-way conversion between the wire type `W` and a Rust type.
pub trait Step<W> {
    /// The Rust type that this step produces.
    type Value;

    /// Whether the Rust type is the `Option` of an `optional` or `none` attribute.
    const HAS_NONE: bool = false;

    /// Returns the Rust value for a field that is absent from the encoded message.
    fn absent(&self, default: &WireDefault<W>) -> Self::Value;

    /// Converts a decoded value.
    fn take(&self, wire: W, default: &WireDefault<W>) -> Result<Self::Value, Rejection>;

    /// Converts `value` to its wire value and passes that to the callback `to`.
    fn lend<R>(
        &self,
        value: &Self::Value,
        default: &WireDefault<W>,
        to: impl FnOnce(&W) -> R,
    ) -> Result<R, Rejection>;

    /// The bytes that [`take`](Self::take) allocates for `wire`.
    #[inline(always)]
    fn memory(&self, _: &W) -> usize {
        0
    }

    /// Whether the Rust type is a set or a map.
    #[inline(always)]
    fn is_collection(&self) -> bool {
        false
    }

    /// Whether `value` is a set or map that is not empty.
    #[inline(always)]
    fn has_elements(&self, _: &Self::Value) -> bool {
        false
    }

    /// Writes a value that [has elements](Self::has_elements).
    #[inline(always)]
    fn write_elements(&self, _: &Self::Value, _: &mut Writer) -> Result<(), EncodeError> {
        Ok(())
    }

    /// Whether `value` is the `None` of an `optional` or `none` attribute.
    #[inline(always)]
    fn is_none(_: &Self::Value) -> bool {
        false
    }
}

/// Implements the methods for sets and maps of a step that puts another one into an `Option`.
macro_rules! elements_in_option {
    () => {
        #[inline(always)]
        fn has_elements(&self, value: &Self::Value) -> bool {
            value.as_ref().is_some_and(|value| self.0.has_elements(value))
        }

        #[inline(always)]
        fn write_elements(&self, value: &Self::Value, to: &mut Writer) -> Result<(), EncodeError> {
            value.as_ref().map_or(Ok(()), |value| self.0.write_elements(value, to))
        }
    };
}

/// The identity step: the Rust type is the wire type.
#[derive(Debug)]
pub struct Same;

impl<W> Step<W> for Same {
    type Value = W;

    #[inline(always)]
    fn absent(&self, default: &WireDefault<W>) -> W {
        (default.make)()
    }

    #[inline(always)]
    fn take(&self, wire: W, _: &WireDefault<W>) -> Result<W, Rejection> {
        Ok(wire)
    }

    #[inline(always)]
    fn lend<R>(
        &self,
        value: &W,
        _: &WireDefault<W>,
        to: impl FnOnce(&W) -> R,
    ) -> Result<R, Rejection> {
        Ok(to(value))
    }
}

/// The step for the `with` attribute: converts between `W` and `T` using an adapter's functions.
#[derive(Debug)]
pub struct With<W, T> {
    pub(super) adapter: AdapterMethods<T, W>,
    pub(super) encode: Encode<W>,
    pub(super) read_back: ReadBack<W>,
}

impl<W, T> With<W, T> {
    #[inline(always)]
    pub(super) fn or_placeholder(&self, default: W) -> T {
        (self.adapter.from_wire)(default).unwrap_or_else(|_| (self.adapter.placeholder)())
    }
}

impl<W, T> Step<W> for With<W, T> {
    type Value = T;

    #[inline(always)]
    fn absent(&self, default: &WireDefault<W>) -> T {
        self.or_placeholder((default.make)())
    }

    #[inline(always)]
    fn take(&self, wire: W, _: &WireDefault<W>) -> Result<T, Rejection> {
        (self.adapter.from_wire)(wire)
    }

    #[inline(always)]
    fn lend<R>(
        &self,
        value: &T,
        _: &WireDefault<W>,
        to: impl FnOnce(&W) -> R,
    ) -> Result<R, Rejection> {
        Ok(to(&(self.adapter.to_wire)(value)?))
    }

    #[inline(always)]
    fn memory(&self, wire: &W) -> usize {
        (self.adapter.memory)(wire)
    }

    #[inline(always)]
    fn is_collection(&self) -> bool {
        self.adapter.is_collection()
    }

    #[inline(always)]
    fn has_elements(&self, value: &T) -> bool {
        self.adapter.collection.as_ref().is_some_and(|collection| !(collection.is_empty)(value))
    }

    #[inline(always)]
    fn write_elements(&self, value: &T, writer: &mut Writer) -> Result<(), EncodeError> {
        let Some(collection) = &self.adapter.collection else { return Ok(()) };
        let write = |own: &mut Writer| (collection.write)(value, self.encode, self.read_back, own);
        writer.with_moved(|own| own.guarded(write))
    }
}

/// The step for the `with` attribute on a nullable field. Null maps to `None`.
#[derive(Debug)]
pub struct WithNullable<W, T>(pub(super) With<W, T>);

impl<W, T> Step<Option<W>> for WithNullable<W, T> {
    type Value = Option<T>;

    elements_in_option!();

    #[inline(always)]
    fn absent(&self, default: &WireDefault<Option<W>>) -> Option<T> {
        (default.make)().map(|wire| self.0.or_placeholder(wire))
    }

    #[inline(always)]
    fn take(&self, wire: Option<W>, _: &WireDefault<Option<W>>) -> Result<Option<T>, Rejection> {
        wire.map(self.0.adapter.from_wire).transpose()
    }

    #[inline(always)]
    fn lend<R>(
        &self,
        value: &Option<T>,
        _: &WireDefault<Option<W>>,
        to: impl FnOnce(&Option<W>) -> R,
    ) -> Result<R, Rejection> {
        Ok(to(&value.as_ref().map(self.0.adapter.to_wire).transpose()?))
    }

    #[inline(always)]
    fn memory(&self, wire: &Option<W>) -> usize {
        wire.as_ref().map_or(0, self.0.adapter.memory)
    }
}

/// The step for the `optional` attribute: wraps `S` and maps an absent field to `None`.
#[derive(Debug)]
pub struct Optional<S>(pub(super) S);

impl<W, S: Step<W>> Step<W> for Optional<S> {
    type Value = Option<S::Value>;

    const HAS_NONE: bool = true;

    elements_in_option!();

    #[inline(always)]
    fn memory(&self, wire: &W) -> usize {
        self.0.memory(wire)
    }

    #[inline(always)]
    fn is_none(value: &Self::Value) -> bool {
        value.is_none()
    }

    #[inline(always)]
    fn absent(&self, _: &WireDefault<W>) -> Self::Value {
        None
    }

    #[inline(always)]
    fn take(&self, wire: W, default: &WireDefault<W>) -> Result<Self::Value, Rejection> {
        let is_default = (default.test)(&wire);
        match self.0.take(wire, default) {
            // `None` is written as the default, so the default must decode even if the adapter
            // rejects it.
            Err(_) if is_default => Ok(None),
            result => result.map(Some),
        }
    }

    #[inline(always)]
    fn lend<R>(
        &self,
        value: &Self::Value,
        default: &WireDefault<W>,
        to: impl FnOnce(&W) -> R,
    ) -> Result<R, Rejection> {
        match value {
            Some(value) => self.0.lend(value, default, to),
            None => Ok(to(&(default.make)())),
        }
    }
}

/// The step for the `none` attribute: maps the sentinel value to `None`, and passes all other
/// values to `S`.
#[derive(Debug)]
pub struct Sentinel<S>(pub(super) S);

impl<W, S: Step<W>> Step<W> for Sentinel<S> {
    type Value = Option<S::Value>;

    const HAS_NONE: bool = true;

    elements_in_option!();

    #[inline(always)]
    fn memory(&self, wire: &W) -> usize {
        self.0.memory(wire)
    }

    #[inline(always)]
    fn is_none(value: &Self::Value) -> bool {
        value.is_none()
    }

    #[inline(always)]
    fn absent(&self, _: &WireDefault<W>) -> Self::Value {
        None
    }

    #[inline(always)]
    fn take(&self, wire: W, default: &WireDefault<W>) -> Result<Self::Value, Rejection> {
        match (default.test)(&wire) {
            true => Ok(None),
            false => self.0.take(wire, default).map(Some),
        }
    }

    #[inline(always)]
    fn lend<R>(
        &self,
        value: &Self::Value,
        default: &WireDefault<W>,
        to: impl FnOnce(&W) -> R,
    ) -> Result<R, Rejection> {
        let Some(value) = value else { return Ok(to(&(default.make)())) };
        self.0.lend(value, default, |wire| match (default.test)(wire) {
            true => Err("`Some` contains the value reserved for `None`".into()),
            false => Ok(to(wire)),
        })?
    }
}
