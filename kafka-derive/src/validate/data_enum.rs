//! Validates an enum with data, and lowers it to structs: one with a tagged field for each variant,
//! and one for the fields of each variant.

use syn::ext::IdentExt;
use syn::spanned::Spanned;
use syn::{Fields, Ident, Type, Visibility, parse_quote};

use super::body::Body;
use super::names;
use super::places::check_places;
use super::structs::{NESTED, check_fields};
use crate::diagnostic::{Diagnostics, Fix};
use crate::keys::{Key, Place};
use crate::model::{Assertion, DataEnum, Payload, Role, Shape, Struct};
use crate::parse::{self, Field, Item, Variant};
use crate::types::is_tagged_fields;

pub(super) fn check(
    item: &Item<'_>,
    assertions: &mut Vec<Assertion>,
    errors: &mut Diagnostics,
) -> Body {
    check_places(&item.attrs, Place::DataEnum, errors);
    let name = names::check_struct_name(item, errors).unwrap_or_default();
    let (fallbacks, others): (Vec<_>, Vec<_>) =
        item.variants.iter().partition(|it| it.is_fallback());
    let (defaults, tagged): (Vec<_>, Vec<_>) =
        others.into_iter().partition(|it| it.attrs.has(Key::Default));

    let is_placed = errors.if_none(|errors| {
        for variant in &item.variants {
            check_places(&variant.attrs, Place::DataVariant, errors);
        }
        check_untagged(&fallbacks, Key::Fallback, errors);
        check_untagged(&defaults, Key::Default, errors);
        check_missing(item, !defaults.is_empty() || !fallbacks.is_empty(), &tagged, errors);
    });
    check_discriminants(item, errors);
    let is_valid = is_placed.is_some() && item.variants.iter().all(|it| it.attrs.is_well_formed);
    let tags = is_valid.then(|| tags(item, &name, &tagged, errors));
    let payloads = tagged.iter().map(|variant| payload(item, &name, variant, assertions, errors));
    let payloads = payloads.collect();

    let default = defaults.first().and_then(|variant| {
        let ident = &variant.syntax.ident;
        Some((ident.clone(), names::check_field_names(&[(ident, &variant.attrs)], errors).pop()??))
    });
    let fallback = fallbacks.first().map(|variant| variant.syntax.ident.clone());
    let shape = tags
        .filter(|_| default.is_some() || defaults.is_empty() && fallback.is_some())
        .map(|tags| Shape::DataEnum(DataEnum { tags, payloads, default, fallback }));
    Body { role: Role::Field, shape }
}

fn check_discriminants(item: &Item<'_>, errors: &mut Diagnostics) {
    if let Some((_, number)) = item.variants.iter().find_map(|it| it.syntax.discriminant.as_ref()) {
        errors
            .report(
                number,
                "an enum with tags is a struct on the wire, so it cannot have discriminants",
            )
            .fix(Fix::manual("remove them, or remove `tagged` and `default` to send an integer"));
    }
}

/// Checks the variants with `key`, which is `default` or `fallback`. There may be only one, and it has
/// no tag of its own.
fn check_untagged(variants: &[&Variant<'_>], key: Key, errors: &mut Diagnostics) {
    let Some((first, others)) = variants.split_first() else { return };
    let ident = &first.syntax.ident;
    for other in others.iter().filter_map(|other| other.attrs.entry(key)) {
        errors
            .report(&other.ident, format!("`{ident}` is already the {key} variant"))
            .fix(Fix::RemoveEntry);
    }
    let is_extra =
        |other| other != key && matches!(other, Key::Tagged | Key::Versions | Key::Default);
    for entry in first.attrs.entries.iter().filter(|entry| is_extra(entry.key)) {
        errors
            .report(&entry.ident, format!("the {key} variant cannot have `{}`", entry.key))
            .fix(Fix::RemoveEntry);
    }
    match (key, first.tuple().as_slice()) {
        (Key::Default, _) if matches!(first.syntax.fields, Fields::Unit) => {}
        (Key::Default, _) => {
            errors
                .report(
                    &first.syntax.fields,
                    "the default variant is an empty struct on the wire, so it cannot have fields",
                )
                .fix(Fix::manual("move `default` to a unit variant, and give this one a tag"));
        }
        (_, [ty]) if is_tagged_fields(ty) => {}
        _ => {
            errors
                .report(
                    ident,
                    "the fallback of an enum with data must hold the unknown tag and its bytes",
                )
                .fix(Fix::manual(format!("write `{ident}(kafka_wire::TaggedFields)`")));
        }
    }
}

/// Reports an enum with neither a default variant nor a fallback, and each other variant that has no
/// tag.
fn check_missing(
    item: &Item<'_>,
    has_default: bool,
    tagged: &[&Variant<'_>],
    errors: &mut Diagnostics,
) {
    // An attribute that failed to parse may be the missing one.
    if item.variants.iter().any(|variant| !variant.attrs.is_complete) {
        return;
    }
    let mut bare: Vec<_> =
        tagged.iter().filter(|variant| !variant.attrs.has(Key::Tagged)).collect();
    if !has_default {
        let problem = "the enum needs a default value, for absent fields and error responses";
        let unit = bare.iter().position(|variant| matches!(variant.syntax.fields, Fields::Unit));
        let (place, default) = match unit {
            Some(index) => (
                &bare.remove(index).syntax.ident,
                Fix::Set(Key::Default, String::new()).when("to this variant"),
            ),
            None => (
                &item.syntax.ident,
                Fix::manual("add a unit variant with `#[kafka(default)]` and no tag"),
            ),
        };
        let fallback = "add the variant `#[kafka(fallback)] Other(kafka_wire::TaggedFields)`";
        errors.report(place, problem).fix(default).fix(Fix::manual(fallback));
    }
    let unused = (0..).filter(|tag| tagged.iter().all(|variant| variant.attrs.tag != Some(*tag)));
    for (variant, tag) in bare.into_iter().zip(unused) {
        let ident = &variant.syntax.ident;
        errors.report(ident, format!("the variant `{ident}` has no tag")).fix(
            Fix::Set(Key::Tagged, tag.to_string()).when("if no released variant had that tag"),
        );
    }
}

/// Checks the variants' tags, versions and names as if they were bool fields.
fn tags(item: &Item<'_>, name: &str, tagged: &[&Variant<'_>], errors: &mut Diagnostics) -> Struct {
    let ty: Type = parse_quote!(bool);
    let field = |variant: &&Variant<'_>| {
        let attrs = parse::attributes(&variant.syntax.attrs, Place::DataVariant, errors);
        Field { vis: &Visibility::Inherited, ident: None, ty: &ty, attrs }
    };
    let fields: Vec<_> = tagged.iter().map(field).collect();
    let named: Vec<_> = tagged.iter().map(|variant| &variant.syntax.ident).zip(&fields).collect();
    check_fields(item, name.to_owned(), &named, &NESTED, &mut Vec::new(), errors)
}

fn payload(
    item: &Item<'_>,
    owner: &str,
    variant: &Variant<'_>,
    assertions: &mut Vec<Assertion>,
    errors: &mut Diagnostics,
) -> Option<Payload> {
    let syntax = variant.syntax;
    let is_tuple = matches!(syntax.fields, Fields::Unnamed(_));
    if matches!(syntax.fields, Fields::Unit) {
        return None;
    }
    if is_tuple && variant.fields.len() > 1 {
        errors
            .report(&syntax.fields, "a variant can have only one unnamed field, because the schema needs a name for each")
            .fix(Fix::manual("name the fields"));
        return None;
    }
    let value = Ident::new("value", syntax.fields.span());
    let named: Vec<_> =
        variant.fields.iter().map(|field| (field.ident.unwrap_or(&value), field)).collect();
    let own = variant
        .attrs
        .name
        .clone()
        .unwrap_or_else(|| syntax.ident.unraw().to_string().replace('_', ""));
    let shape = check_fields(item, format!("{owner}{own}"), &named, &NESTED, assertions, errors);
    Some(Payload { shape, is_tuple })
}
