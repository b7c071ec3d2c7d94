//! Re-exports for rustc's diagnostics. A note prints an item's first public path, so this module's
//! name tells the reader that these items exist only to produce compile errors.

pub use crate::codec::{
    ArrayOfStructs, DebugElement, Disguised, DisguisedInOption, LazyElement, Milliseconds,
    Misplaced, NumberInOption, OnTheWire, OptionInField, OptionInOption, OptionOfNumber,
    StructOfFields, UnknownTaggedFields,
};

pub use crate::__private::{
    DoesNotContainItself, Field, FieldPairs, Nested, OptionalField, RecordCodec, RequestCodec,
    TagSection, Through,
};
