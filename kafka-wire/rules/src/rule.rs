//! Rules and their violations.

use crate::facts::{Field, Parent};
use crate::{Key, Primitive, Text, VersionRange};

/// A validation rule for schemas.
#[derive(Debug)]
pub struct Rule<Check> {
    /// The rule's identifier, such as `tags_are_distinct`.
    pub name: &'static str,
    /// A short description of the mistake, listed in `ERRORS.md`.
    pub mistake: &'static str,
    /// The function that checks the rule. It returns a violation if the rule is broken.
    pub check: Check,
}

/// A check that returns a violation if a field breaks a rule.
pub type FieldRule = fn(&Field<'_>, &Parent<'_>) -> Option<Verdict>;

/// A sequence of related rules. Only the first violation is reported, because later rules assume
/// that earlier ones hold.
#[derive(Debug)]
pub struct Group<Check: 'static> {
    /// The part of a schema that the rules check.
    pub subject: Subject,
    /// The rules, in the order in which they are checked.
    pub rules: &'static [Rule<Check>],
}

/// The part of a schema that a rule group checks. After a violation, that part is left out of the
/// validated schema.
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

/// A rule violation, with its location and error message.
#[derive(Debug, Clone, Copy)]
pub struct Verdict {
    /// Where to report the violation.
    pub at: At,
    /// The error: its [problem](Text::problem) and its [fixes](Text::fixes).
    pub text: Text,
    /// What the suggested fix would change in the schema. This is informational: no check reads it.
    pub change: Change,
}

/// The effect of an error's first suggested fix.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Change {
    /// The effect of the fix is not specified.
    Other,
    /// Sets a property to a version range.
    Write(Key, VersionRange),
    /// Adds this tag to the field.
    AddTag(u32),
    /// Removes a property.
    Remove(Key),
    /// The error can be fixed in two ways: by removing this property, or by making the message
    /// flexible.
    RemoveOrMakeFlexible(Key),
}

/// Where to report a rule violation: at a property's name or at its value.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum At {
    /// At the property's name. A missing property is reported at the property that requires it.
    Key(Key),
    /// At the property's value.
    Value(Key),
}

impl At {
    /// The property that the violation is reported at.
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

    /// Creates a violation that points at the name of the property `key`. `change` is the effect of
    /// the suggested fix.
    #[inline]
    pub(crate) const fn change(key: Key, text: Text, change: Change) -> Self {
        Self { at: At::Key(key), text, change }
    }

    /// Creates a violation that points at the value of the property `at`, and suggests setting the
    /// property `key` to the version range `suggested`.
    #[inline]
    pub(crate) const fn range(at: Key, text: Text, key: Key, suggested: VersionRange) -> Self {
        Self { at: At::Value(at), text, change: Change::Write(key, suggested) }
    }
}

/// Starts an error such as `an int32 cannot be null`. The caller appends the suggestion.
#[must_use]
#[inline]
pub const fn never_null(ty: Primitive) -> Text {
    Text::new(ty.article()).push(ty.name()).push(" cannot be null")
}

macro_rules! rules {
    ($($check:ident: $mistake:literal,)+) => {
        &[$($crate::rule::Rule {
            name: stringify!($check),
            mistake: $mistake,
            check: $check,
        }),+]
    };
}
pub(crate) use rules;
