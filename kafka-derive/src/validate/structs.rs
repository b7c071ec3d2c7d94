//! Validates a unit struct or a struct with named fields: its attributes, each field, and the rules
//! across fields.

use kafka_rules::{Syntax, facts, tags};
use syn::{Ident, Type};

use super::body::Body;
use super::message::{self, first_tagged_version};
use super::places::check_places;
use super::{field, names};
use crate::diagnostic::{Diagnostics, Fix};
use crate::keys::{Key, Place};
use crate::model::{Assertion, Kind, Role, Shape, Struct, Versions};
use crate::parse::{Attrs, Entry, Field, Item};
use crate::types::{
    self, classify, holds_tagged_fields, is_plain_path, is_tagged_fields, is_value, spelled,
};

/// A field with its name.
pub(super) type Named<'a> = (&'a Ident, &'a Field<'a>);

pub(super) fn check(
    item: &Item<'_>,
    assertions: &mut Vec<Assertion>,
    errors: &mut Diagnostics,
) -> Body {
    check_places(&item.attrs, Place::Struct, errors);
    let name = names::check_struct_name(item, errors);
    let head = message::check(item, name.as_deref(), errors);

    let parent = facts::Parent {
        is_message: head.message.is_some(),
        versions: head.versions,
        flexible: head.flexible,
        is_never_flexible: item.attrs.has(Key::Kind(Kind::CoordinatorKey)),
        first_tagged: first_tagged_version(item),
        ..NESTED
    };
    let named: Vec<_> =
        item.fields.iter().filter_map(|field| Some((field.ident?, field))).collect();
    let name = name.unwrap_or_else(|| item.syntax.ident.to_string());
    let shape = Struct {
        message: head.message,
        ..check_fields(item, name, &named, &parent, assertions, errors)
    };
    Body { role: head.role, shape: (head.role != Role::AnyMessage).then_some(Shape::Struct(shape)) }
}

/// What the fields of a nested struct know about it.
pub(super) const NESTED: facts::Parent<'static> = facts::Parent {
    syntax: Syntax::Attribute,
    is_message: false,
    versions: Some(Versions::ALL),
    flexible: None,
    is_never_flexible: false,
    first_tagged: None,
    next_tag: 0,
    place: None,
};

/// Checks the fields of a struct or a variant, and returns them as the nested struct `name`.
pub(super) fn check_fields(
    item: &Item<'_>,
    name: String,
    named: &[Named<'_>],
    parent: &facts::Parent<'_>,
    assertions: &mut Vec<Assertion>,
    errors: &mut Diagnostics,
) -> Struct {
    let (skipped, wire_fields): (Vec<Named<'_>>, Vec<Named<'_>>) =
        named.iter().partition(|(_, field)| field.attrs.has(Key::Skip));
    for (_, field) in &skipped {
        check_places(&field.attrs, Place::Skipped, errors);
    }

    let (sections, fields): (Vec<Named<'_>>, Vec<Named<'_>>) =
        wire_fields.iter().partition(|field| keeps_unknown_tags(field, &wire_fields));
    let unknown_tagged_fields = check_tag_sections(&sections, errors);
    let attrs: Vec<_> = fields.iter().map(|(ident, field)| (*ident, &field.attrs)).collect();
    let names = names::check_field_names(&attrs, errors);

    // Suggest a different unused tag for each field with an invalid tag.
    let mut free = free_tags(&fields);
    let check_field = |((ident, field), name): (&Named<'_>, Option<String>)| {
        let needs_tag = is_tagged(&field.attrs) && valid_tag(&field.attrs).is_none();
        let next_tag = needs_tag.then(|| free.next()).flatten().unwrap_or_default();
        let parent = facts::Parent { next_tag, ..*parent };
        field::check(item, ident, field, name, &parent, assertions, errors)
    };
    let valid_fields = fields.iter().zip(names).filter_map(check_field).collect();
    check_tag_numbers(&fields, item, free, errors);

    Struct {
        name,
        versions: parent.versions.unwrap_or(Versions::ALL),
        has_versions: parent.versions.is_some(),
        message: None,
        fields: valid_fields,
        skipped: skipped
            .iter()
            .map(|(ident, field)| ((*ident).clone(), field.ty.clone()))
            .collect(),
        private_tags: item.attrs.has(Key::PrivateTags),
        unknown_tagged_fields,
        map_entry: check_map_entry(item, fields.len(), errors),
    }
}

/// Returns the key and the value of a struct with `map_entry`. A map could not keep any other field.
fn check_map_entry(
    item: &Item<'_>,
    on_the_wire: usize,
    errors: &mut Diagnostics,
) -> Option<[(Ident, Type); 2]> {
    let entry = item.attrs.entry(Key::MapEntry).filter(|_| !item.is_data_enum)?;
    if let ([key, value], 2) = (item.fields.as_slice(), on_the_wire) {
        if let Some(map_key) = value.attrs.entry(Key::MapKey) {
            errors
                .report(&map_key.ident, "the second field of a map entry is its value, not its key")
                .fix(Fix::manual("move the key first if the order on the wire is yours to choose"))
                .fix(Fix::manual(
                    "replace `map_entry` with `From` in both directions between this struct and `(key, value)`",
                ));
        }
        return Some([
            (key.ident?.clone(), key.ty.clone()),
            (value.ident?.clone(), value.ty.clone()),
        ]);
    }
    errors
        .report(
            &entry.ident,
            "a map entry must have exactly two fields, the key and then the value",
        )
        .fix(Fix::Remove(Key::MapEntry).when(
            "and implement `From` in both directions between this struct and `(key, value)`",
        ));
    None
}

/// Whether the field stores unknown tagged fields, as indicated by its attribute, type or name.
fn keeps_unknown_tags((ident, field): &Named<'_>, fields: &[Named<'_>]) -> bool {
    // A schema may have a regular field with this name. Unknown tagged fields then go into another
    // field.
    let is_named = || {
        *ident == Key::UnknownTaggedFields.name()
            && !is_value(field.ty)
            && !fields.iter().any(|(_, other)| holds_tagged_fields(other.ty))
    };
    field.attrs.has(Key::UnknownTaggedFields) || holds_tagged_fields(field.ty) || is_named()
}

/// Checks that at most one field stores unknown tagged fields. Returns that field if its type is
/// valid.
fn check_tag_sections(fields: &[Named<'_>], errors: &mut Diagnostics) -> Option<(Ident, Type)> {
    let ((first, field), others) = fields.split_first()?;
    for (other, _) in others {
        errors
            .report(other, format!("`{first}` already keeps the unknown tagged fields"))
            .fix(Fix::manual("remove this field"));
    }
    check_places(&field.attrs, Place::TagSection, errors);
    // If the type may be an alias, rustc checks it.
    let may_be_alias = matches!(classify(field.ty), types::Kind::Other) && is_plain_path(field.ty);
    if !is_tagged_fields(field.ty) && !may_be_alias {
        errors
            .report(field.ty, format!("`{}` cannot keep unknown tagged fields", spelled(field.ty)))
            .fix(Fix::ChangeType("kafka_wire::TaggedFields".to_owned()));
        return None;
    }
    Some(((*first).clone(), field.ty.clone()))
}

/// The unused tags, in ascending order.
fn free_tags(fields: &[Named<'_>]) -> impl Iterator<Item = u32> {
    (0..).filter(|tag| fields.iter().all(|(_, field)| field.attrs.tag != Some(i64::from(*tag))))
}

fn is_tagged(attrs: &Attrs) -> bool {
    attrs.has(Key::Tagged) || attrs.has(Key::TaggedVersions)
}

fn valid_tag(attrs: &Attrs) -> Option<i64> {
    attrs.tag.filter(|tag| tags::not_a_tag((*tag).into(), 0, Syntax::Attribute).is_none())
}

/// Reports duplicate tags and, without `private_tags`, gaps in the sequence 0, 1, 2, …
fn check_tag_numbers(
    fields: &[Named<'_>],
    item: &Item<'_>,
    mut free: impl Iterator<Item = u32>,
    errors: &mut Diagnostics,
) {
    let tag = |(index, (_, Field { attrs, .. })): (usize, &Named<'_>)| {
        (is_tagged(attrs) || !attrs.is_complete).then(|| (index, valid_tag(attrs)))
    };
    let declared_tags: Vec<_> = fields.iter().enumerate().filter_map(tag).collect();
    let name = |index: usize| fields.get(index).map(|(ident, _)| ident.to_string());
    let names: Vec<_> =
        (0..fields.len()).filter(|_| !declared_tags.is_empty()).filter_map(name).collect();
    let name = |index: usize| names.get(index).map_or("", String::as_str);
    let free_tag = |_| free.next().unwrap_or_default();
    let report = |index: usize, verdict: kafka_rules::Verdict| {
        let entry = fields.get(index).and_then(|(_, field)| field.attrs.entry(Key::Tagged));
        errors.report_rule(entry.map(Entry::value_or_key), "tag_numbers", &verdict.text);
    };
    match item.attrs.has(Key::PrivateTags) || !item.attrs.is_complete {
        true => tags::are_distinct(Syntax::Attribute, &declared_tags, name, free_tag, report),
        false => tags::of_struct(Syntax::Attribute, &declared_tags, name, free_tag, report),
    }
}
