//! Rules for tag numbers and tagged versions.

use crate::facts::{Fact, Field, Parent, Value};
use crate::rule::{Change, FieldRule, Group, Subject, Verdict, rules};
use crate::{Key, Primitive, Syntax, Text, VersionRange};

mod advice;
mod numbers;

use advice::{
    from_later, has_none, reached, suggest_removing_flexible, tagged_later, tagged_range_key,
};
pub(crate) use numbers::OF_STRUCT;
pub use numbers::{are_distinct, first_gap, of_struct};

/// Rules for a single field's tag.
pub(crate) const OF_FIELD: Group<FieldRule> = Group {
    subject: Subject::Tag,
    rules: rules! {
        tagged_versions_need_a_tag: "`tagged_versions` without `tagged`",
        a_tag_is_an_int31: "a tag that is not 0 to 2147483647",
        records_are_not_tagged: "tagged records",
        a_tag_is_tagged_somewhere: "a field that is tagged in no version",
        tagged_versions_have_no_end: "tagged versions with an upper bound",
        tagged_versions_lie_within_versions: "tagged versions outside the field's versions",
        tagged_versions_are_flexible: "tagged versions outside the flexible ones",
        tagged_versions_are_nullable_or_not: "null in only some of the tagged versions",
    },
};

/// A note that explains why a tagged field's versions cannot end. It is appended to suggestions
/// that extend the field to more versions than the user wrote.
const NEVER_RETIRED: &str =
    " (a tag cannot be retired: later versions send the field unless it has its default)";

/// Rejects `tagged_versions` on a field without a tag.
#[must_use]
#[inline]
pub const fn tagged_versions_need_a_tag(field: &Field<'_>, parent: &Parent<'_>) -> Option<Verdict> {
    match (field.tag, field.tagged_versions) {
        (Fact::Absent, Fact::Unknown) => {}
        (Fact::Absent, Fact::Is(versions)) if !versions.is_empty() => {}
        _ => return None,
    }
    let syntax = parent.syntax;
    if let Some(text) = never_tagged(field, parent) {
        let text = text.fix("remove ").removed(syntax, Key::TaggedVersions);
        return Some(Verdict::key(Key::TaggedVersions, text));
    }
    let text = Text::new("").key(syntax, Key::TaggedVersions).push(" without a tag").fix("add ");
    let text = text.tag_placeholder(syntax, parent.next_tag as i128);
    Some(Verdict::change(Key::TaggedVersions, text, Change::AddTag(parent.next_tag)))
}

/// Checks whether this field can have a tag at all. If it cannot, for example because it is a map
/// key, returns an error message with the reason.
#[inline]
const fn never_tagged(field: &Field<'_>, parent: &Parent<'_>) -> Option<Text> {
    if field.map_key && !parent.is_message {
        return Some(Text::new("a map key cannot be tagged"));
    }
    if let Some(Primitive::Records) = field.ty.outer() {
        return Some(Text::new("records cannot be tagged"));
    }
    let Some(flexible) = flexible_in(field, parent) else { return None };
    let reached = match field.tagged_versions.known() {
        Some(versions) => reached(flexible, versions, parent),
        None => flexible,
    };
    if !reached.is_empty() {
        return None;
    }
    let text = Text::new("tagged fields require flexible versions, but ")
        .push(flexible_source(field, parent));
    Some(has_none(text, flexible, parent))
}

/// Names what determines the field's flexible versions, for use in an error message: "the field",
/// "the message" or "a coordinator key".
#[inline]
const fn flexible_source(field: &Field<'_>, parent: &Parent<'_>) -> &'static str {
    match field.flexible {
        Fact::Absent if parent.is_never_flexible => "a coordinator key",
        Fact::Absent => "the message",
        _ => "the field",
    }
}

/// A tag must be a non-negative int32.
#[must_use]
#[inline]
pub const fn a_tag_is_an_int31(field: &Field<'_>, parent: &Parent<'_>) -> Option<Verdict> {
    let Fact::Is(tag) = field.tag else { return None };
    match not_a_tag(tag as i128, parent.next_tag, parent.syntax) {
        Some(text) => Some(Verdict::value(Key::Tag, text)),
        None => None,
    }
}

/// Returns an error message if `number` is not a valid tag. `free` is an unused tag, which the
/// message mentions as a hint.
#[must_use]
#[inline]
pub const fn not_a_tag(number: i128, free: u32, syntax: Syntax) -> Option<Text> {
    if number >= 0 && number <= i32::MAX as i128 {
        return None;
    }
    let text = Text::new("a tag must be between 0 and 2147483647, but ")
        .number(number)
        .push(" is not")
        .fix("write ");
    Some(text.tag_placeholder(syntax, free as i128))
}

/// Rejects a tag on a field of type `records`. As in Kafka, the tag is tolerated if the field is
/// tagged only in versions that the message does not have.
#[must_use]
#[inline]
pub const fn records_are_not_tagged(field: &Field<'_>, parent: &Parent<'_>) -> Option<Verdict> {
    let (Some(Primitive::Records), true, Some(tagged)) =
        (field.ty.outer(), field.tag.is_given(), field.tagged_in())
    else {
        return None;
    };
    if let Some(versions) = parent.versions
        && versions.intersect(tagged).is_empty()
    {
        return None;
    }
    let syntax = parent.syntax;
    let text = Text::new("records cannot be tagged").fix("remove ").removed(syntax, Key::Tag);
    let text = match field.tagged_versions {
        Fact::Absent => text,
        _ => text.push(" and ").removed(syntax, Key::TaggedVersions),
    };
    Some(Verdict::change(Key::Tag, text.place(parent.place), Change::Remove(Key::Tag)))
}

/// A field with a tag must be tagged in at least one version.
#[must_use]
#[inline]
pub const fn a_tag_is_tagged_somewhere(field: &Field<'_>, parent: &Parent<'_>) -> Option<Verdict> {
    match (field.tag.is_given(), field.tagged_in()) {
        (true, Some(versions)) if versions.is_empty() => {}
        _ => return None,
    }
    let key = tagged_range_key(field);
    let text = Text::new("the field has a tag but is not tagged in any version");
    let text = match (key, field.versions) {
        (Key::Versions, Some(versions)) if versions.is_empty() => {
            text.fix("remove the field").or("write ")
        }
        _ => text.fix("write "),
    };
    let text = text.placeholder(parent.syntax, key, "\"<first>+\"");
    Some(Verdict::value(key, text.push(" with the first tagged version")))
}

/// Checks that a field's tagged versions are open-ended, such as `"2+"`. This is required because a
/// tag is assigned permanently.
#[must_use]
#[inline]
pub const fn tagged_versions_have_no_end(
    field: &Field<'_>,
    parent: &Parent<'_>,
) -> Option<Verdict> {
    let (true, Some(tagged)) = (field.tag.is_given(), field.tagged_in()) else { return None };
    if tagged.is_open_ended() {
        return None;
    }
    let key = tagged_range_key(field);
    let suggested = match flexible_in(field, parent) {
        // Without flexible versions, no tagged versions are legal; another rule reports that.
        Some(flexible) if flexible.is_empty() => return None,
        Some(flexible) => from_later(flexible.min(), Some(tagged)),
        None => VersionRange::from(tagged.min()),
    };
    let suggested = from_later(suggested.min(), field.versions);
    let text = Text::new("tagged versions must be open-ended, but ")
        .range(tagged)
        .push(" is not")
        .fix("write ");
    if matches!(key, Key::Versions) && suggested.min() > tagged.min() {
        let text = tagged_later(text, None, suggested, field, parent).push(NEVER_RETIRED);
        return Some(Verdict::range(key, text, Key::TaggedVersions, suggested));
    }
    let text = text.setting(parent.syntax, key, suggested);
    // The field's `versions` must be open-ended too.
    let text = match (key, field.written_versions) {
        (Key::TaggedVersions, Fact::Is(versions)) if !versions.is_open_ended() => {
            let open = VersionRange::from(versions.min());
            text.push(", and write ").setting(parent.syntax, Key::Versions, open)
        }
        _ => text,
    };
    Some(Verdict::range(key, text.push(NEVER_RETIRED), key, suggested))
}

/// A field can only be tagged in versions in which it exists.
#[must_use]
#[inline]
pub const fn tagged_versions_lie_within_versions(
    field: &Field<'_>,
    parent: &Parent<'_>,
) -> Option<Verdict> {
    let (Fact::Is(tagged), Some(versions)) = (field.tagged_versions, field.versions) else {
        return None;
    };
    if versions.contains_range(tagged) {
        return None;
    }
    let text = Text::new("the tag applies to versions ")
        .range(tagged)
        .push(", but the field exists in versions ");
    let text = text.range(versions).fix("write ");
    let (key, suggested) = match (versions.is_open_ended(), flexible_in(field, parent)) {
        (true, Some(flexible)) if !flexible.is_empty() => {
            (Key::TaggedVersions, from_later(flexible.min(), Some(versions)))
        }
        (true, _) => (Key::TaggedVersions, versions),
        (false, _) if versions.min() <= tagged.min() => {
            (Key::Versions, VersionRange::from(versions.min()))
        }
        (false, Some(flexible)) if !flexible.is_empty() => {
            (Key::TaggedVersions, from_later(flexible.min(), Some(versions)))
        }
        (false, _) => (Key::TaggedVersions, VersionRange::from(versions.min())),
    };
    let text = text.setting(parent.syntax, key, suggested);
    // The field's `versions` must be open-ended too.
    let text = match (key, versions.is_open_ended()) {
        (Key::TaggedVersions, false) => {
            let open = VersionRange::from(versions.min());
            text.push(", and write ").setting(parent.syntax, Key::Versions, open)
        }
        _ => text,
    };
    let text = if versions.is_open_ended() { text } else { text.push(NEVER_RETIRED) };
    let text = text.or("correct the other range");
    Some(Verdict::range(Key::TaggedVersions, text, key, suggested))
}

/// A field can only be tagged in flexible versions.
#[must_use]
#[inline]
pub const fn tagged_versions_are_flexible(
    field: &Field<'_>,
    parent: &Parent<'_>,
) -> Option<Verdict> {
    let flexible = flexible_in(field, parent);
    let (true, Some(tagged), Some(flexible)) = (field.tag.is_given(), field.tagged_in(), flexible)
    else {
        return None;
    };
    if flexible.contains_range(tagged) {
        return None;
    }
    let key = tagged_range_key(field);
    let syntax = parent.syntax;
    let subject = flexible_source(field, parent);
    let text = Text::new("tagged fields require flexible versions, but ").push(subject);
    if reached(flexible, tagged, parent).is_empty() {
        let text = has_none(text, flexible, parent);
        let text = text.fix("remove ").removed(syntax, Key::Tag);
        let text = match field.tagged_versions {
            Fact::Absent => text,
            _ => text.push(" and ").removed(syntax, Key::TaggedVersions),
        };
        let text = text.place(parent.place);
        // A bounded tagged range would also be invalid in a flexible message. In a nested struct,
        // the range only appears bounded, because it is clipped to the message's versions.
        let is_wrong_anyway = parent.place.is_none() && !tagged.is_open_ended();
        if is_wrong_anyway || parent.is_never_flexible {
            let text = match parent.is_never_flexible {
                true => text,
                false => text.push(" (a tag needs flexible versions, and an open-ended range)"),
            };
            return Some(Verdict::change(Key::Tag, text, Change::Remove(Key::Tag)));
        }
        if field.flexible.is_given() {
            let text = suggest_removing_flexible(text, field, tagged, parent);
            return Some(Verdict::key(Key::Tag, text));
        }
        let text = text.or("write ").placeholder(syntax, Key::Flexible, "\"<first>+\"");
        let text = text.push(" on ").push(subject).push(" with its first flexible version");
        let change = Change::RemoveOrMakeFlexible(Key::Tag);
        return Some(Verdict::change(Key::Tag, text, change));
    }
    let text = text.push(" is flexible in ").range(flexible).push(", not in ").range(tagged);
    let both = from_later(flexible.min(), Some(tagged));
    let text = text.fix("write ");
    if matches!(key, Key::Versions) {
        let text = tagged_later(text, None, both, field, parent);
        return Some(Verdict::range(key, text, Key::TaggedVersions, both));
    }
    let text = text.setting(syntax, key, both);
    Some(Verdict::range(
        key,
        text.place(parent.place).or("correct the flexible versions"),
        key,
        both,
    ))
}

/// Checks that a tagged field is nullable in all of its tagged versions or in none. Otherwise, the
/// null marker would be undefined in the tagged versions that are not nullable.
#[must_use]
#[inline]
pub const fn tagged_versions_are_nullable_or_not(
    field: &Field<'_>,
    parent: &Parent<'_>,
) -> Option<Verdict> {
    let (true, Fact::Is(nullable), Some(tagged)) =
        (field.is_nullable, field.nullable, field.tagged_in())
    else {
        return None;
    };
    if nullable.intersect(tagged).is_empty() || nullable.contains_range(tagged) {
        return None;
    }
    let text = Text::new("a tagged field must be nullable in all of its tagged versions (");
    let text = text
        .range(tagged)
        .push(") or in none, but this field is nullable in ")
        .range(nullable)
        .fix("write ");
    // A null default must be legal in the versions without the tag too.
    let suggested = match (field.default, parent.syntax, field.versions) {
        (Fact::Is(Value::Null), _, Some(versions)) => versions,
        (Fact::Absent, Syntax::Attribute, Some(versions)) => versions,
        _ => tagged,
    };
    let text =
        text.setting(parent.syntax, Key::Nullable, suggested).or("make the field non-nullable");
    Some(Verdict::range(Key::Nullable, text, Key::Nullable, suggested))
}

/// Returns the flexible versions that apply to the field. A `flexible` attribute on the field
/// overrides the message's flexible versions.
#[inline]
const fn flexible_in(field: &Field<'_>, parent: &Parent<'_>) -> Option<VersionRange> {
    match field.flexible {
        Fact::Absent => parent.flexible,
        own => own.known(),
    }
}
