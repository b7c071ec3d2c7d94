//! Implements `Debug` and `PartialEq` for structs with the `std_traits` attribute. Both traits use
//! the same generated function, which visits each field.
//!
//! Generated code calls [`FieldPairs::pair`] with each field of two structs. That function is
//! compiled once per field type and never inlined, so a struct adds only a list of calls to the
//! crate's metadata.

use core::fmt;

use crate::schema::StructSchema;

/// An operation on the corresponding fields of two structs of the same type.
#[allow(missing_debug_implementations, reason = "a closure has no `Debug`")]
pub struct FieldPairs<'f>(Task<'f>);

enum Task<'f> {
    /// Whether all pairs so far are equal.
    Compare(bool),
    /// Prints the first value of each pair.
    Print(&'f mut dyn FnMut(&dyn fmt::Debug)),
}

impl FieldPairs<'_> {
    /// Whether every field pair that `list` visits is equal.
    #[inline(always)]
    pub(super) fn compare(list: impl FnOnce(&mut FieldPairs<'_>)) -> bool {
        let mut pairs = FieldPairs(Task::Compare(true));
        list(&mut pairs);
        matches!(pairs.0, Task::Compare(true))
    }

    /// Formats a struct for `Debug`, printing the first value of each field pair that `list`
    /// visits. Field names come from `schema`. `others` holds the space-separated names of any
    /// further fields, which are not in the schema.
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

    /// Prints the fields of a config entry that `list` visits, with a placeholder for a secret value.
    /// The config's name comes before its value. The fields are available only as `Debug` text, in
    /// which a name that needs escaping counts as unknown.
    pub(super) fn hide_config(
        &mut self,
        schema: &StructSchema,
        list: &dyn Fn(&mut FieldPairs<'_>),
    ) {
        use crate::secret::{HIDDEN, is_secret_config};

        let Task::Print(print) = &mut self.0 else { return };
        let mut names = schema.fields.iter().map(|field| field.name);
        let mut is_secret = None;
        list(&mut FieldPairs(Task::Print(&mut |value| {
            let text = || alloc::format!("{value:?}");
            match names.next() {
                // If the struct has both fields, either may hold the config's name.
                Some("name" | "key") if is_secret != Some(true) => {
                    is_secret = Some(is_secret_config(text().trim_matches('"')));
                }
                Some("value") if is_secret != Some(false) && text() != "None" => {
                    return print(&format_args!("{HIDDEN}"));
                }
                _ => {}
            }
            print(value);
        })));
    }

    /// Compares or prints the next field, given its value in each of the two structs.
    #[inline(never)]
    pub fn pair<F: fmt::Debug + PartialEq>(&mut self, one: &F, other: &F) {
        match &mut self.0 {
            Task::Compare(equal) => *equal = *equal && one == other,
            Task::Print(print) => print(one),
        }
    }
}
