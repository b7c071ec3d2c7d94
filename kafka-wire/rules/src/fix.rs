//! The ways out of a mistake, as data.

use alloc::vec::Vec;

use crate::Key;

/// One way to remove a mistake.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Fix<'a> {
    /// The advice in words.
    pub sentence: &'a str,
    /// The changes that carry it out, on the field or message that the verdict is about. It is empty
    /// if only a person can follow the advice, or if the advice applies elsewhere.
    pub edits: Vec<Edit<'a>>,
}

/// A change to a field or message. Values are in the syntax of the schema.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum Edit<'a> {
    /// Adds a key, or replaces its value.
    Set(Key, &'a str),
    /// Removes a key.
    Remove(Key),
    /// Replaces the field's type.
    ChangeType(&'a str),
    /// Lets the tags of the enclosing struct leave gaps.
    AllowPrivateTags,
}
