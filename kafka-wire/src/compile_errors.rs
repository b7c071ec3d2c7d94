//! Items that exist only to produce compile errors. They are re-exported here because rustc prints
//! an item's first public path in diagnostics, and `compile_errors::…` makes their purpose clear.

pub use crate::codec::{
    ArrayOfStructs, DebugElement, Disguised, DisguisedInOption, LazyElement, Milliseconds,
    Misplaced, NeedsAdapter, NumberInOption, OnTheWire, OptionInField, OptionInOption,
    OptionOfNumber, StructOfFields, UnknownTaggedFields,
};

pub use crate::__private::{
    DoesNotContainItself, Field, FieldPairs, Nested, OptionalField, RecordCodec, RequestCodec,
    TagSection, Through,
};
