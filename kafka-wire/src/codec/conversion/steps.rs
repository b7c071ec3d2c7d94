//! The steps of a conversion, one for each attribute.

use crate::codec::{Writer, wire_default};
use crate::error::EncodeError;
use crate::schema::{DefaultValue, FieldType};

/// Why an adapter rejected a value.
pub(super) type Refusal = &'static str;

pub(super) type Encode<W> = fn(&W, &mut Writer) -> Result<(), EncodeError>;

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

    /// Returns the Rust value for a field that is absent from the encoded message.
    fn absent(&self, default: &WireDefault<W>) -> Self::Value;

    /// Converts a decoded value.
    fn take(&self, wire: W, default: &WireDefault<W>) -> Result<Self::Value, Refusal>;

    /// Converts `value` to its wire value and passes that to the callback `to`.
    fn lend<R>(
        &self,
        value: &Self::Value,
        default: &WireDefault<W>,
        to: impl FnOnce(&W) -> R,
    ) -> Result<R, Refusal>;

    /// The bytes that [`take`](Self::take) allocates for `wire`.
    #[inline(always)]
    fn memory(&self, _: &W) -> usize {
        0
    }

    /// Whether `wire` stands in for a default that the adapter rejects.
    #[inline(always)]
    fn is_placeholder(&self, _: &W, _: &WireDefault<W>) -> bool {
        false
    }

    /// Whether `value` is the `None` of an `optional` or `none` attribute.
    #[inline(always)]
    fn is_none(_: &Self::Value) -> bool {
        false
    }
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
    fn take(&self, wire: W, _: &WireDefault<W>) -> Result<W, Refusal> {
        Ok(wire)
    }

    #[inline(always)]
    fn lend<R>(
        &self,
        value: &W,
        _: &WireDefault<W>,
        to: impl FnOnce(&W) -> R,
    ) -> Result<R, Refusal> {
        Ok(to(value))
    }
}

/// The step for the `with` attribute: converts between `W` and `T` using an adapter's functions.
#[derive(Debug)]
pub struct With<W, T> {
    pub(super) from_wire: fn(W) -> Result<T, Refusal>,
    pub(super) to_wire: fn(&T) -> Result<W, Refusal>,
    pub(super) placeholder: fn() -> T,
    pub(super) memory: fn(&W) -> usize,
    /// The encoder and schema of `W`. Set only if the field has no explicit default, so that the
    /// placeholder may stand in for the implicit one.
    pub(super) codec: Option<(Encode<W>, FieldType)>,
}

impl<W, T> With<W, T> {
    #[inline(always)]
    pub(super) fn or_placeholder(&self, default: W) -> T {
        (self.from_wire)(default).unwrap_or_else(|_| (self.placeholder)())
    }

    /// Whether the placeholder stands in for the default.
    #[inline(always)]
    pub(super) fn needs_placeholder(&self, default: &WireDefault<W>) -> bool {
        self.codec.is_some() && (self.from_wire)((default.make)()).is_err()
    }

    pub(super) fn placeholder_on_the_wire(&self) -> Option<W> {
        (self.to_wire)(&(self.placeholder)()).ok()
    }
}

impl<W, T> Step<W> for With<W, T> {
    type Value = T;

    #[inline(always)]
    fn absent(&self, default: &WireDefault<W>) -> T {
        self.or_placeholder((default.make)())
    }

    #[inline(always)]
    fn take(&self, wire: W, _: &WireDefault<W>) -> Result<T, Refusal> {
        (self.from_wire)(wire)
    }

    #[inline(always)]
    fn lend<R>(
        &self,
        value: &T,
        _: &WireDefault<W>,
        to: impl FnOnce(&W) -> R,
    ) -> Result<R, Refusal> {
        Ok(to(&(self.to_wire)(value)?))
    }

    #[inline(always)]
    fn memory(&self, wire: &W) -> usize {
        (self.memory)(wire)
    }

    /// Compares encodings, because neither type has to implement `PartialEq`.
    #[inline(always)]
    fn is_placeholder(&self, wire: &W, default: &WireDefault<W>) -> bool {
        self.needs_placeholder(default)
            && self.codec.zip(self.placeholder_on_the_wire()).is_some_and(
                |((encode, ty), placeholder)| {
                    wire_default::have_same_bytes(ty, encode, [wire, &placeholder])
                },
            )
    }
}

/// The step for the `with` attribute on a nullable field. Null maps to `None`.
#[derive(Debug)]
pub struct WithNullable<W, T>(pub(super) With<W, T>);

impl<W, T> Step<Option<W>> for WithNullable<W, T> {
    type Value = Option<T>;

    #[inline(always)]
    fn absent(&self, default: &WireDefault<Option<W>>) -> Option<T> {
        (default.make)().map(|wire| self.0.or_placeholder(wire))
    }

    #[inline(always)]
    fn take(&self, wire: Option<W>, _: &WireDefault<Option<W>>) -> Result<Option<T>, Refusal> {
        wire.map(self.0.from_wire).transpose()
    }

    #[inline(always)]
    fn lend<R>(
        &self,
        value: &Option<T>,
        _: &WireDefault<Option<W>>,
        to: impl FnOnce(&Option<W>) -> R,
    ) -> Result<R, Refusal> {
        Ok(to(&value.as_ref().map(self.0.to_wire).transpose()?))
    }

    #[inline(always)]
    fn memory(&self, wire: &Option<W>) -> usize {
        wire.as_ref().map_or(0, self.0.memory)
    }
}

/// The step for the `optional` attribute: wraps `S` and maps an absent field to `None`.
#[derive(Debug)]
pub struct Optional<S>(pub(super) S);

impl<W, S: Step<W>> Step<W> for Optional<S> {
    type Value = Option<S::Value>;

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
    fn take(&self, wire: W, default: &WireDefault<W>) -> Result<Self::Value, Refusal> {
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
    ) -> Result<R, Refusal> {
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
    fn take(&self, wire: W, default: &WireDefault<W>) -> Result<Self::Value, Refusal> {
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
    ) -> Result<R, Refusal> {
        let Some(value) = value else { return Ok(to(&(default.make)())) };
        self.0.lend(value, default, |wire| match (default.test)(wire) {
            true => Err("`Some` contains the value reserved for `None`"),
            false => Ok(to(wire)),
        })?
    }
}
