//! Names for rustc's notes. A note prints the first public path of a trait or type, and the name of this
//! module says what they are for.

pub use crate::codec::{
    ArrayOfStructs, DebugElement, Disguised, DisguisedInOption, LazyElement, Milliseconds,
    Misplaced, NumberInOption, OnTheWire, OptionInField, OptionInOption, OptionOfNumber,
    StructOfFields, UnknownTaggedFields,
};

pub use crate::__private::{
    DoesNotContainItself, Field, FieldPairs, Nested, OptionalField, RecordCodec, RequestCodec,
    TagSection, Through,
};
