//! Structured diagnostics and their rendering as compile errors.

use std::fmt;
use std::panic::Location;

use kafka_rules::{Edit, Text};
use proc_macro2::{Delimiter, TokenStream, TokenTree};
use quote::ToTokens;

use crate::keys::Key;

/// An error in the derive input.
pub(crate) struct Diagnostic {
    /// The tokens that the error points at.
    pub(crate) at: TokenStream,
    problem: String,
    /// Alternative fixes, most likely first.
    pub(crate) fixes: Vec<Fix>,
    #[cfg_attr(not(test), expect(dead_code, reason = "tests tell errors apart by it"))]
    pub(crate) origin: Origin,
}

/// The check that found a mistake.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) enum Origin {
    Derive(&'static Location<'static>),
    /// The name of a rule in `kafka-rules`.
    Rule(&'static str),
}

/// A suggested fix. It contains a concrete value only if that value follows from the user's tokens
/// or from Kafka's schema.
#[derive(Debug, Clone, PartialEq)]
pub(crate) enum Fix {
    /// Adds an attribute or replaces its value. The value of a flag is empty.
    Set(Key, String),
    Remove(Key),
    /// Removes the attribute that the error points at, which may be unknown or a duplicate.
    RemoveEntry,
    /// Renames the attribute that the error points at and keeps its value.
    Rename(Key),
    /// Replaces the type that the error points at. If the error points at an attribute, replaces
    /// the field's type.
    ChangeType(String),
    /// A suggestion with custom wording, and the source edits that implement it. There are no edits
    /// if the user must apply it manually.
    Sentence(String, Vec<Self>),
}

impl Fix {
    /// A suggestion that is not machine-applicable, such as "move the inner array into a struct".
    pub(crate) fn manual(suggestion: impl Into<String>) -> Self {
        Self::Sentence(suggestion.into(), Vec::new())
    }

    /// Suggests changing the type to `ty`. If `ty` contains a number type that Kafka does not
    /// support, the suggestion shows a placeholder in its place.
    pub(crate) fn change_type(ty: String) -> Self {
        let is_bytes = ["Vec<u8>", "[u8]", "::u8>", "::u8]"].iter().any(|form| ty.contains(form));
        let is_unsupported = |word: &&str| {
            matches!(*word, "u64" | "u128" | "i128" | "usize" | "isize" | "f32")
                || *word == "u8" && !is_bytes
        };
        let words = ty.split(|c: char| !c.is_alphanumeric() && c != '_');
        let form = words.filter(is_unsupported).fold(ty.clone(), |ty, word| ty.replace(word, "…"));
        match form.as_str() {
            _ if form == ty => Self::ChangeType(ty),
            "…" => Self::manual("use the number type from the schema"),
            _ => Self::manual(format!("write `{form}` with the number type from the schema")),
        }
    }

    /// Suggests wrapping the field's type in an `Option`. `ty` is the resulting type.
    pub(crate) fn wrap_in_option(ty: String) -> Self {
        Self::Sentence("wrap the type in an `Option`".to_owned(), vec![Self::ChangeType(ty)])
    }

    /// Appends a clause that says when to choose this fix.
    pub(crate) fn when(self, clause: &str) -> Self {
        let sentence = format!("{self} {clause}");
        match self {
            Self::Sentence(_, edits) => Self::Sentence(sentence, edits),
            edit => Self::Sentence(sentence, vec![edit]),
        }
    }

    /// Suggests setting the attribute `key` to the string literal `text`.
    pub(crate) fn set_quoted(key: Key, text: impl fmt::Display) -> Self {
        Self::Set(key, format!("\"{text}\""))
    }

    /// Makes this fix replace the whole attribute that the error points at.
    pub(crate) fn instead_of_entry(self) -> Self {
        let sentence = match &self {
            Self::Set(key, value) => format!("write `{}`", key.entry(value)),
            other => other.to_string(),
        };
        Self::Sentence(sentence, vec![Self::RemoveEntry, self])
    }

    fn from_rule(fix: kafka_rules::Fix<'_>) -> Self {
        let edit = |edit| match edit {
            Edit::Set(key, value) => Some(Self::Set(Key::from_rule(key)?, value.to_owned())),
            Edit::Remove(key) => Key::from_rule(key).map(Self::Remove),
            Edit::ChangeType(ty) => Some(Self::ChangeType(ty.to_owned())),
            Edit::AllowPrivateTags => Some(Self::Set(Key::PrivateTags, String::new())),
            _ => None,
        };
        let edits: Option<Vec<_>> = fix.edits.into_iter().map(edit).collect();
        Self::Sentence(fix.sentence.to_owned(), edits.unwrap_or_default())
    }
}

impl fmt::Display for Fix {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Set(key, value) if value.is_empty() => write!(f, "add `{key}`"),
            Self::Set(key, value) => write!(f, "write `{}`", key.entry(value)),
            Self::Remove(key) => write!(f, "remove `{key}`"),
            Self::RemoveEntry => f.write_str("remove it"),
            Self::Rename(key) => write!(f, "write `{key}`"),
            Self::ChangeType(ty) => write!(f, "write `{ty}`"),
            Self::Sentence(sentence, _) => f.write_str(sentence),
        }
    }
}

impl Diagnostic {
    pub(crate) fn fix(&mut self, fix: Fix) -> &mut Self {
        self.fixes([fix])
    }

    pub(crate) fn fixes(&mut self, fixes: impl IntoIterator<Item = Fix>) -> &mut Self {
        self.fixes.extend(fixes);
        self
    }
}

impl fmt::Display for Diagnostic {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.problem)?;
        self.fixes.iter().enumerate().try_for_each(|(index, fix)| {
            write!(f, "{}{fix}", if index == 0 { "; " } else { ", or " })
        })
    }
}

/// A token that proves that an error was reported for the derive input, so compilation will fail.
/// Only [`Diagnostics`] can create this token.
pub(crate) struct Reported(());

/// An append-only list of the errors in one item.
#[derive(Default)]
pub(crate) struct Diagnostics(Vec<Diagnostic>);

impl Diagnostics {
    #[track_caller]
    pub(crate) fn report(
        &mut self,
        at: impl ToTokens,
        problem: impl Into<String>,
    ) -> &mut Diagnostic {
        self.push(at.into_token_stream(), problem.into(), Origin::Derive(Location::caller()))
    }

    /// Reports a violation of the named rule.
    pub(crate) fn report_rule(
        &mut self,
        at: impl ToTokens,
        rule: &'static str,
        violation: &Text,
    ) -> &mut Diagnostic {
        self.push(at.into_token_stream(), violation.problem().to_owned(), Origin::Rule(rule))
            .fixes(violation.fixes().into_iter().map(Fix::from_rule))
    }

    fn push(&mut self, at: TokenStream, problem: String, origin: Origin) -> &mut Diagnostic {
        let at = at.into_iter().map(without_invisible_group).collect();
        self.0.push_mut(Diagnostic { at, problem, fixes: Vec::new(), origin })
    }

    pub(crate) fn all(&self) -> &[Diagnostic] {
        &self.0
    }

    /// Returns proof that the item named `at` has an error. If no check has reported one, this
    /// reports an internal error.
    pub(crate) fn reported(&mut self, at: impl ToTokens) -> Reported {
        if self.0.is_empty() {
            self.report(at, "internal error in kafka-derive: cannot process this type");
        }
        Reported(())
    }

    /// Runs `check` and returns its result, or `None` if `check` reported any error.
    pub(crate) fn if_none<T>(&mut self, check: impl FnOnce(&mut Self) -> T) -> Option<T> {
        let before = self.0.len();
        let result = check(self);
        (self.0.len() == before).then_some(result)
    }

    /// Emits a `compile_error!` for each error, in source order.
    pub(crate) fn into_compile_errors(self) -> TokenStream {
        let error = |error: &Diagnostic| syn::Error::new_spanned(&error.at, error);
        let mut errors: Vec<_> = self.0.iter().map(error).collect();
        // Line and column numbers are available only when running inside the compiler.
        if proc_macro::is_available() {
            errors.sort_by_key(|error| {
                let span = error.span().unwrap();
                (span.line(), span.column())
            });
        }
        errors.into_iter().map(syn::Error::into_compile_error).collect()
    }
}

/// Unwraps the invisible group around a macro fragment. The group's span points at `$name`, while
/// its contents point at the macro argument.
fn without_invisible_group(token: TokenTree) -> TokenStream {
    match token {
        TokenTree::Group(group) if group.delimiter() == Delimiter::None => group.stream(),
        token => token.into(),
    }
}
