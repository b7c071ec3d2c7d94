//! Rules that involve two types. They check a nested struct against each field that holds it, and a
//! request against its response.

use crate::facts::Place;
use crate::rule::{Rule, Verdict};
use crate::text::Part;
use crate::{Key, Syntax, Text, VersionRange};

/// This module's rows in `ERRORS.md`.
pub(crate) const RULES: &[Rule<()>] = &[
    Rule {
        name: "a_struct_exists_where_it_is_used",
        mistake: "a field in versions that its struct or nested message does not have",
        check: (),
    },
    Rule {
        name: "a_struct_can_occur",
        mistake: "a field that holds a struct, in none of the message's versions",
        check: (),
    },
    Rule { name: "a_struct_has_versions", mistake: "a nested struct with no versions", check: () },
    Rule {
        name: "a_response_shares_versions",
        mistake: "a response that has no version in common with its request",
        check: (),
    },
];

/// A field whose type is a nested struct. Holds the version ranges needed to check that the struct
/// exists in every version that has the field.
#[derive(Debug, Clone, Copy)]
pub struct Use<'a> {
    /// The schema syntax to use in error messages.
    pub syntax: Syntax,
    /// The versions of the field.
    pub field: VersionRange,
    /// Whether the field has a tag. A tagged field's version range must be open-ended.
    pub is_tagged: bool,
    /// The versions in which the field's parent struct can occur.
    pub within: VersionRange,
    /// The name of the nested struct.
    pub name: &'a str,
    /// The versions in which the nested struct exists.
    pub exists: VersionRange,
    /// The field and struct names to include in an error that cannot point at the field itself.
    pub place: Place<'a>,
}

impl Use<'_> {
    /// The versions in which both the field and its parent exist.
    #[must_use]
    #[inline]
    pub const fn here(&self) -> VersionRange {
        self.field.intersect(self.within)
    }

    /// Checks that the field exists in at least one version, and that the nested struct exists in
    /// every version that has the field.
    #[must_use]
    #[inline]
    pub const fn check(&self) -> Option<Verdict> {
        let here = self.here();
        if here.is_empty() {
            let text =
                Text::new("a struct field must exist in at least one version of its parent (");
            let text = text.range(self.within).push(")");
            if !self.within.is_empty() {
                return Some(Verdict::value(Key::Versions, self.outside(text)));
            }
            let suggested = self.within.intersect(self.exists);
            if suggested.is_empty() {
                return Some(Verdict::value(Key::Versions, self.without_the_field(text)));
            }
            return Some(self.verdict(text.fix("write "), suggested));
        }
        if self.exists.contains_range(here) {
            return None;
        }
        let text = Text::new("").push(self.name).push(" exists in versions ").range(self.exists);
        let text = text.push(", but the field exists in versions ").range(here);
        // Narrowing the versions of a header field would encode a second header in the body. A
        // nested struct's schema has no kind, so headers are recognized by their names and versions.
        let is_header = matches!(
            (self.name.as_bytes(), self.exists.min(), self.exists.max()),
            (b"RequestHeader", 0, 2) | (b"ResponseHeader", 0, 1)
        );
        if is_header && matches!(self.syntax, Syntax::Attribute) {
            let text = text.fix("the frame carries the header, so remove the field");
            let text = text.or("make `skip` its only attribute");
            let text = text.or("correct `versions` if the body contains a header too");
            return Some(Verdict::value(Key::Versions, text));
        }
        if self.within.intersect(self.exists).is_empty() {
            let text = self.without_the_field(text.push(", with no version in common"));
            return Some(Verdict::value(Key::Versions, text));
        }
        let both = self.field.intersect(self.exists);
        let both = if both.is_empty() { self.exists } else { both };
        let open = VersionRange::from(both.min());
        let suggested = if self.is_tagged { open } else { both };
        if self.is_tagged && !self.exists.contains_range(open.intersect(self.within)) {
            return Some(Verdict::value(Key::Versions, self.without_the_field(text)));
        }
        if matches!(self.syntax, Syntax::Json) {
            let text = text.fix("widen the versions of ").push(self.name);
            return Some(self.verdict(text.or("write "), suggested));
        }
        // Suggest widening the struct first, because that keeps the field in all of its versions.
        let text = self.widen(text.fix("write ")).or("write ");
        let text = text.setting(self.syntax, Key::Versions, suggested);
        Some(Verdict::value(
            Key::Versions,
            match self.place {
                Some(_) => text.place(self.place),
                None => text.push(" on the field"),
            },
        ))
    }

    /// Suggests a fix for a field whose versions are all older or all newer than the message's.
    #[inline]
    const fn outside(&self, text: Text) -> Text {
        if self.field.is_empty() || self.field.max() < self.within.min() {
            return self.remove_the_field(text);
        }
        let text = match (self.syntax, self.place) {
            (Syntax::Attribute, None) => {
                let suggested = VersionRange::new(self.within.min(), self.field.min());
                text.fix("write ")
                    .setting(self.syntax, Key::Versions, suggested)
                    .push(" on the message")
                    .mark(Part::Elsewhere)
            }
            _ => {
                let text = text.fix("raise the versions of the message to ");
                text.number(self.field.min() as i128)
            }
        };
        let text = text.push(" if it has version ").number(self.field.min() as i128);
        text.or("else correct the field's versions")
    }

    #[inline]
    const fn remove_the_field(&self, text: Text) -> Text {
        self.name_the_field(text.fix("remove the field"))
    }

    #[inline]
    const fn name_the_field(&self, text: Text) -> Text {
        match self.place {
            Some((field, parent)) => {
                text.push(" `").push(field).push("` of `").push(parent).push("`")
            }
            None => text,
        }
    }

    /// Suggests a fix when no version range would make the field valid.
    #[inline]
    const fn without_the_field(&self, text: Text) -> Text {
        if matches!(self.syntax, Syntax::Json) || self.here().is_empty() {
            let text = self.remove_the_field(text);
            return text.or("widen the versions of ").push(self.name);
        }
        let text = self.widen(text.fix("write "));
        self.name_the_field(text.or("remove the field"))
    }

    /// Suggests widening the nested struct's version range to cover the field's versions. If the
    /// struct's range is open-ended, the suggested range covers all versions of the field's parent,
    /// so that all fields that use the struct get the same suggestion.
    #[inline]
    const fn widen(&self, text: Text) -> Text {
        let exists = self.exists;
        let here = if exists.is_open_ended() { self.within } else { self.here() };
        let min = if here.min() < exists.min() { here.min() } else { exists.min() };
        let max = if here.max() > exists.max() { here.max() } else { exists.max() };
        let text = text.setting(self.syntax, Key::Versions, VersionRange::new(min, max));
        text.push(" on `").push(self.name).push("`").mark(Part::Elsewhere)
    }

    #[inline]
    const fn verdict(&self, text: Text, suggested: VersionRange) -> Verdict {
        let text = text.setting(self.syntax, Key::Versions, suggested);
        Verdict::value(Key::Versions, text.place(self.place))
    }
}

/// Checks that a nested struct exists in at least one version. Otherwise no field could use it.
#[must_use]
#[inline]
pub const fn no_version(versions: VersionRange, syntax: Syntax) -> Option<Verdict> {
    if !versions.is_empty() {
        return None;
    }
    let text = Text::new("a struct that exists in no version cannot be used").fix("write ");
    let text = text
        .placeholder(syntax, Key::Versions, "\"<range>\"")
        .push(" with the versions that use it");
    Some(Verdict::value(Key::Versions, text))
}

/// Checks that the response shares a version with the request.
#[must_use]
#[inline]
pub const fn no_common_version(
    request: (&str, VersionRange),
    response: (&str, VersionRange),
) -> Option<Text> {
    if !request.1.intersect(response.1).is_empty() {
        return None;
    }
    let text = Text::new(request.0).push(" has versions ").range(request.1).push(", but ");
    let text = text.push(response.0).push(" has ").range(response.1);
    let text = text.push(", with no version in common").fix("write ");
    let text = text.setting(Syntax::Attribute, Key::Versions, response.1);
    let text = text.push(" if the response is right").or("write ");
    let text = text.setting(Syntax::Attribute, Key::Versions, request.1);
    Some(text.push(" on `").push(response.0).push("`").mark(Part::Elsewhere))
}

/// Checks that the response has every version of the request. This is stricter than
/// [`no_common_version`], which is all that Kafka's JSON schemas must satisfy.
#[must_use]
#[inline]
pub const fn unanswered_versions(
    request: (&str, VersionRange),
    response: (&str, VersionRange),
) -> Option<Text> {
    let common = request.1.intersect(response.1);
    if common.is_empty() {
        return no_common_version(request, response);
    }
    if response.1.contains_range(request.1) {
        return None;
    }
    let min = if request.1.min() < response.1.min() { request.1.min() } else { response.1.min() };
    let max = if request.1.max() > response.1.max() { request.1.max() } else { response.1.max() };
    let text = Text::new(request.0).push(" has versions ").range(request.1).push(", but ");
    let text = text.push(response.0).push(" has ").range(response.1);
    let text = text.push(", so some requests could not get a response").fix("write ");
    let text = text.setting(Syntax::Attribute, Key::Versions, VersionRange::new(min, max));
    let text = text.push(" on `").push(response.0).push("`").mark(Part::Elsewhere).or("write ");
    Some(text.setting(Syntax::Attribute, Key::Versions, common).push(" if the response is right"))
}
