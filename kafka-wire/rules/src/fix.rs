//! Structured suggestions.

use alloc::vec::Vec;

use crate::Key;

/// One way to fix an error.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Fix<'a> {
    /// The text of the suggestion.
    pub sentence: &'a str,
    /// The edits that apply the fix to the offending field or message. Empty if the fix is not
    /// machine-applicable or applies elsewhere.
    pub edits: Vec<Edit<'a>>,
}

/// A change to a field or message. Values are in the syntax of the schema.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum Edit<'a> {
    /// Adds a property or replaces its value.
    Set(Key, &'a str),
    /// Removes a property.
    Remove(Key),
    /// Replaces the field's type.
    ChangeType(&'a str),
    /// Allows gaps in the enclosing struct's tag numbers.
    AllowPrivateTags,
}
