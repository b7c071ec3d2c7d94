//! `Debug` and `PartialEq` of structs with the key `std_traits`, over one list of a struct's fields.
//!
//! The expansion calls [`FieldPairs::pair`] for each field, with the field of two structs. That function
//! is compiled once for each type of a field, and never inlined: what the library's metadata contains
//! for a struct is a list of calls.

use core::fmt;

use super::{Struct, struct_of};
use crate::schema::StructSchema;

/// What is done with the fields of two structs of one type.
#[allow(missing_debug_implementations, reason = "a closure has no `Debug`")]
pub struct FieldPairs<'f>(Task<'f>);

enum Task<'f> {
    /// Whether all pairs so far are equal.
    Compare(bool),
    /// Prints the first of each pair.
    Print(&'f mut dyn FnMut(&dyn fmt::Debug)),
}

impl FieldPairs<'_> {
    /// Whether two structs have equal fields.
    #[inline(never)]
    pub fn eq<'de, T: Struct<'de>>(one: &T, other: &T) -> bool {
        let mut pairs = FieldPairs(Task::Compare(true));
        one.pair(other, &mut pairs);
        matches!(pairs.0, Task::Compare(true))
    }

    /// Whether a struct equals its default.
    #[inline(never)]
    pub fn is_default<'de, T: Struct<'de>>(value: &T) -> bool {
        Self::eq(value, &T::default())
    }

    /// Prints a struct as `#[derive(Debug)]` does. The schema has the names of all fields but the one
    /// with unknown tagged fields, which is `last`.
    #[inline(never)]
    pub fn fmt<'de, T: Struct<'de>>(
        value: &T,
        name: &str,
        last: &str,
        f: &mut fmt::Formatter<'_>,
    ) -> fmt::Result {
        print(f.debug_struct(name), struct_of::<T>(), last, &|pairs| value.pair(value, pairs))
    }

    /// The next field of both structs.
    #[inline(never)]
    pub fn pair<F: fmt::Debug + PartialEq>(&mut self, one: &F, other: &F) {
        match &mut self.0 {
            Task::Compare(equal) => *equal = *equal && one == other,
            Task::Print(print) => print(one),
        }
    }
}

/// The part of [`FieldPairs::fmt`] that is compiled only once.
fn print(
    mut to: fmt::DebugStruct<'_, '_>,
    schema: &StructSchema,
    last: &str,
    list: &dyn Fn(&mut FieldPairs<'_>),
) -> fmt::Result {
    let mut fields = schema.fields.iter();
    list(&mut FieldPairs(Task::Print(&mut |value| {
        to.field(fields.next().map_or(last, |field| field.name), value);
    })));
    to.finish()
}
