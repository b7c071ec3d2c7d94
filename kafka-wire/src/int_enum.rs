//! Converts integer-backed enums to and from their wire values.

// This trait is not at the crate's root, so that `use kafka_wire::*` adds no methods to a user's enum.
/// An integer-backed enum. `#[derive(KafkaMessage)]` implements this trait.
///
/// The built-in messages use plain integers, which you can convert to your own enum:
///
/// ```
/// use kafka_wire::KafkaMessage;
/// use kafka_wire::int_enum::IntEnum;
///
/// #[derive(Debug, PartialEq, KafkaMessage)]
/// #[repr(i8)]
/// enum IsolationLevel {
///     ReadUncommitted = 0,
///     ReadCommitted = 1,
///     #[kafka(fallback)]
///     Other(i8),
/// }
///
/// assert_eq!(IsolationLevel::from_number(1), IsolationLevel::ReadCommitted);
/// assert_eq!(IsolationLevel::from_number(7), IsolationLevel::Other(7));
/// assert_eq!(IsolationLevel::ReadCommitted.to_number(), 1);
/// ```
#[diagnostic::on_unimplemented(
    message = "`{Self}` is not an integer enum; derive `KafkaMessage` on an enum with a `repr`",
    label = "not an integer enum"
)]
pub trait IntEnum: Sized {
    /// The integer type in the enum's `repr` attribute.
    type Number: Copy;

    /// Returns the variant with this number, or else the fallback.
    #[must_use]
    fn from_number(number: Self::Number) -> Self;

    /// Returns the number on the wire.
    #[must_use]
    fn to_number(&self) -> Self::Number;
}
