//! Suggestions for invalid tags.

use crate::facts::{Fact, Field, Parent};
use crate::{Key, Text, VersionRange};

/// Returns the flexible versions in which a field could be tagged. If the range `tagged` overlaps
/// the parent's versions, the result is limited to the parent's versions and may be empty.
#[inline]
pub(super) const fn reached(
    flexible: VersionRange,
    tagged: VersionRange,
    parent: &Parent<'_>,
) -> VersionRange {
    match parent.versions {
        Some(versions) if !versions.intersect(tagged).is_empty() => versions.intersect(flexible),
        _ => flexible,
    }
}

/// Appends a suggestion for a field that cannot be tagged because of its own `flexible` attribute.
/// The suggestion is to remove that attribute, so that the message's flexible versions apply.
#[inline]
pub(super) const fn suggest_removing_flexible(
    text: Text,
    field: &Field<'_>,
    tagged: VersionRange,
    parent: &Parent<'_>,
) -> Text {
    let syntax = parent.syntax;
    let Some(flexible) = parent.flexible else {
        return text.or("remove ").removed(syntax, Key::Flexible);
    };
    if reached(flexible, tagged, parent).is_empty() {
        return text;
    }
    let text = text.or("remove ").removed(syntax, Key::Flexible);
    if flexible.contains_range(tagged) {
        return text;
    }
    let both = from_later(flexible.min(), Some(tagged));
    let text = text.push(" and write ");
    match tagged_range_key(field) {
        Key::Versions => tagged_later(text, Some(Key::Flexible), both, field, parent),
        key => text.setting(syntax, key, both),
    }
}

/// Suggests fixes for a field that is tagged in all its versions, although a tag is valid only in
/// the range `suggested`. In older versions, the field could be either encoded inline or omitted.
/// Only the schema's author knows which is right, so both fixes are suggested. If the first fix
/// began by removing the attribute `removed`, the second fix removes it too.
#[inline]
pub(super) const fn tagged_later(
    text: Text,
    removed: Option<Key>,
    suggested: VersionRange,
    field: &Field<'_>,
    parent: &Parent<'_>,
) -> Text {
    const IF_OMITTED: &str = " if older versions do not have the field";
    let there = if parent.place.is_some() { " there" } else { "" };

    // Without `versions`, the field is probably new: none of Kafka's tagged fields was ever inline.
    if matches!(field.written_versions, Fact::Absent) {
        let text = text.setting(parent.syntax, Key::Versions, suggested).place(parent.place);
        let text = text.push(IF_OMITTED).push(" (if a later version added it, start there)");
        let text = inline_before(or_write(text, removed, parent), suggested, field, parent);
        return text.push(there).push(" if they encode it inline");
    }
    let text = inline_before(text, suggested, field, parent).place(parent.place);
    let text = or_write(text, removed, parent).setting(parent.syntax, Key::Versions, suggested);
    text.push(there).push(IF_OMITTED)
}

/// Starts an alternative fix that removes the attribute `removed`, if any, and writes another.
#[inline]
const fn or_write(text: Text, removed: Option<Key>, parent: &Parent<'_>) -> Text {
    match removed {
        Some(key) => text.or("remove ").removed(parent.syntax, key).push(" and write "),
        None => text.or("write "),
    }
}

/// Appends the attributes that make a field tagged in the range `suggested` and inline in earlier
/// versions. Unless the field already has an open-ended `versions` attribute, one is appended too,
/// because `versions` defaults to the tagged versions.
#[inline]
pub(super) const fn inline_before(
    text: Text,
    suggested: VersionRange,
    field: &Field<'_>,
    parent: &Parent<'_>,
) -> Text {
    let versions = match field.written_versions {
        Fact::Is(versions) if versions.is_open_ended() => None,
        Fact::Is(versions) => Some(VersionRange::from(versions.min())),
        Fact::Absent | Fact::Unknown => Some(VersionRange::ALL),
    };
    match versions {
        Some(versions) => {
            let versions = (Key::Versions, versions);
            let tagged = (Key::TaggedVersions, suggested);
            text.settings(parent.syntax, versions, tagged)
        }
        None => text.setting(parent.syntax, Key::TaggedVersions, suggested),
    }
}

/// Appends the reason why there is no flexible version to tag a field in: either `flexible` is
/// empty, or it lies outside the parent's versions.
#[inline]
pub(super) const fn has_none(text: Text, flexible: VersionRange, parent: &Parent<'_>) -> Text {
    if flexible.is_empty() {
        return text.push(" has none");
    }
    let text = text.push(" is flexible in ").range(flexible);
    match (parent.is_message, parent.versions) {
        (false, Some(versions)) => text.push(", and the struct exists in ").range(versions),
        _ => text.push(", which is outside its valid versions"),
    }
}

/// Returns the attribute that determines when the field is tagged: `tagged_versions` if it is set,
/// and `versions` if not.
#[inline]
pub(super) const fn tagged_range_key(field: &Field<'_>) -> Key {
    match field.tagged_versions {
        Fact::Absent => Key::Versions,
        _ => Key::TaggedVersions,
    }
}

/// An open-ended range from `first`, or from the start of `versions` if that is later.
#[inline]
pub(super) const fn from_later(first: i16, versions: Option<VersionRange>) -> VersionRange {
    match versions {
        Some(versions) if versions.min() > first => VersionRange::from(versions.min()),
        _ => VersionRange::from(first),
    }
}
