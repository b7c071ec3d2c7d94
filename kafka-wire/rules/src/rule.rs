//! Rules and their violations.

use crate::facts::{Field, Parent};
use crate::{Key, Primitive, Text, VersionRange};

/// A validation rule for schemas.
#[derive(Debug)]
pub struct Rule<Check> {
    /// The name.
    pub name: &'static str,
    /// The "Mistake" column in `ERRORS.md`.
    pub mistake: &'static str,
    /// The "Fix" column in `ERRORS.md`.
    pub instead: &'static str,
    /// The predicate, which returns a verdict if the rule is broken.
    pub check: Check,
}

/// A rule of one field.
pub type FieldRule = fn(&Field<'_>, &Parent<'_>) -> Option<Verdict>;

/// Rules that build on each other: only the first broken one is reported.
#[derive(Debug)]
pub struct Group<Check: 'static> {
    /// The part of a schema that the rules check.
    pub subject: Subject,
    /// The rules, in the order in which they are checked.
    pub rules: &'static [Rule<Check>],
}

/// The part of a schema that a group checks. If a rule is broken, this part is left out of the model.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Subject {
    /// The message as a whole.
    Message,
    /// The type of a field.
    Type,
    /// Nullability.
    Nullable,
    /// The flexible versions of a field.
    Flexible,
    /// The tag and tagged versions.
    Tag,
    /// The default.
    Default,
    /// Attributes that do not affect the wire format.
    Note,
}

/// A rule violation: the part that must change, and the error message.
#[derive(Debug, Clone, Copy)]
pub struct Verdict {
    /// The part that must change.
    pub at: At,
    /// The error: its [problem](Text::problem) and its [fixes](Text::fixes).
    pub text: Text,
    /// The effect of the suggested fix, for rules that are checked later.
    pub change: Change,
}

/// The effect of an error's first suggested fix.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Change {
    /// Anything else, on which no other rule depends.
    Other,
    /// A key gets a range.
    Write(Key, VersionRange),
    /// A tag is added.
    AddTag(u32),
    /// A key is removed.
    Remove(Key),
    /// A key is removed, or the message becomes flexible.
    RemoveOrMakeFlexible(Key),
}

/// The smallest part that must change.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum At {
    /// A key, or the key that requires a missing one.
    Key(Key),
    /// The value of a key.
    Value(Key),
}

impl At {
    /// The key.
    #[must_use]
    #[inline]
    pub const fn key(self) -> Key {
        match self {
            Self::Key(key) | Self::Value(key) => key,
        }
    }
}

impl Verdict {
    #[inline]
    pub(crate) const fn key(key: Key, text: Text) -> Self {
        Self { at: At::Key(key), text, change: Change::Other }
    }

    #[inline]
    pub(crate) const fn value(key: Key, text: Text) -> Self {
        Self { at: At::Value(key), text, change: Change::Other }
    }

    /// Creates a violation at `key` whose fix makes `change`.
    #[inline]
    pub(crate) const fn change(key: Key, text: Text, change: Change) -> Self {
        Self { at: At::Key(key), text, change }
    }

    /// Creates a violation at the value of `at` whose fix sets `key` to the range `meant`.
    #[inline]
    pub(crate) const fn range(at: Key, text: Text, key: Key, meant: VersionRange) -> Self {
        Self { at: At::Value(at), text, change: Change::Write(key, meant) }
    }
}

/// Begins an error: `an int32 cannot be null`. The caller appends the advice.
#[must_use]
#[inline]
pub const fn never_null(ty: Primitive) -> Text {
    Text::new(ty.article()).push(ty.name()).push(" cannot be null")
}

macro_rules! rules {
    ($($check:ident: $mistake:literal => $instead:literal,)+) => {
        &[$($crate::rule::Rule {
            name: stringify!($check),
            mistake: $mistake,
            instead: $instead,
            check: $check,
        }),+]
    };
}
pub(crate) use rules;
