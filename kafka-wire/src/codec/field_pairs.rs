//! `Debug` and `PartialEq` of structs with the key `std_traits`, over one list of a struct's fields.
//!
//! The expansion calls [`FieldPairs::pair`] for each field, with the field of two structs. That function
//! is compiled once for each type of a field, and never inlined: what the library's metadata contains
//! for a struct is a list of calls.

use core::fmt;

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
    /// Whether all pairs that `list` gives are equal.
    #[inline(always)]
    pub(super) fn compare(list: impl FnOnce(&mut FieldPairs<'_>)) -> bool {
        let mut pairs = FieldPairs(Task::Compare(true));
        list(&mut pairs);
        matches!(pairs.0, Task::Compare(true))
    }

    /// Prints the first of each pair, with the names in `schema`, and then with those in `others`, which
    /// has spaces between them.
    pub(super) fn print(
        mut to: fmt::DebugStruct<'_, '_>,
        schema: &StructSchema,
        others: &str,
        list: &dyn Fn(&mut FieldPairs<'_>),
    ) -> fmt::Result {
        let mut names =
            schema.fields.iter().map(|field| field.name).chain(others.split_ascii_whitespace());
        list(&mut FieldPairs(Task::Print(&mut |value| {
            to.field(names.next().unwrap_or_default(), value);
        })));
        to.finish()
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
