//! Validates tuple structs. A tuple struct must be a newtype: it has exactly one field, and is
//! encoded as that field.

use syn::{FieldsUnnamed, Type, parse_quote};

use super::body::Body;
use super::field;
use super::field_type::check_type;
use super::places::check_places;
use super::structs::NESTED;
use crate::diagnostic::{Diagnostics, Fix};
use crate::keys::{Key, Place};
use crate::model::{DefaultLiteral, Newtype, Role, Shape, Struct};
use crate::parse::{self, Field, Item};
use crate::types::{Kind, classify};

pub(super) fn check(item: &Item<'_>, syntax: &FieldsUnnamed, errors: &mut Diagnostics) -> Body {
    let adapts_itself = item.attrs.has(Key::With);
    let before = errors.all().len();
    for field in &item.fields {
        // The field of an adapted newtype can have any type, but is not itself a nullable field.
        let is_adapted = adapts_itself || field.attrs.has(Key::With);
        let is_nullable = matches!(classify(field.ty), Kind::Option(_));
        if (!is_adapted || is_nullable) && !field.attrs.has(Key::Skip) {
            check_type(field.ty, item, errors);
        }
    }
    let is_message = item.attrs.kinds().next().is_some();
    let field = match item.fields.as_slice() {
        [field] if !is_message => field,
        fields => {
            let problem = match is_message {
                true => "a message cannot be a tuple struct",
                false => "a tuple struct must have exactly one field",
            };
            let suggestion =
                if fields.is_empty() { "remove the parentheses" } else { "name the fields" };
            errors.report(syntax, problem).fix(Fix::manual(suggestion));
            return Body::unknown(Role::AnyMessage);
        }
    };
    check_places(&item.attrs, Place::Newtype, errors);
    check_places(&field.attrs, Place::NewtypeField, errors);
    let is_valid =
        errors.all().len() == before && item.attrs.is_well_formed && field.attrs.is_well_formed;
    let declared = is_valid.then(|| declared(item, field, syntax, errors)).flatten();
    let role = match classify(field.ty) {
        Kind::Int(int) => Role::Integer(int),
        _ => Role::Field,
    };
    let newtype = Newtype { ty: field.ty.clone(), declared, adapts_itself };
    Body { role, shape: Some(Shape::Newtype(newtype)) }
}

/// Validates `default`, `entity` and `with` as if they were the attributes of one named field.
fn declared(
    item: &Item<'_>,
    inner: &Field<'_>,
    syntax: &FieldsUnnamed,
    errors: &mut Diagnostics,
) -> Option<Struct> {
    let first = item
        .attrs
        .entries
        .iter()
        .chain(&inner.attrs.entries)
        .find(|entry| entry.key != Key::Crate)?;
    let generics = &item.syntax.generics;
    if generics.params.len() > generics.lifetimes().count() {
        errors
            .report(
                &first.ident,
                format!("a newtype with type or const parameters cannot have `{}`", first.key),
            )
            .fix(Fix::manual("move it to each field that holds this type"));
        return None;
    }

    let written = [item.syntax.attrs.as_slice(), &syntax.unnamed.first()?.attrs].concat();
    let mut attrs = errors.if_none(|errors| parse::attributes(&written, Place::Field, errors))?;
    attrs.entries.retain(|entry| entry.key != Key::Crate);
    if let Some((entry, DefaultLiteral::Null)) = attrs.declared_default() {
        errors
            .report(&entry.value, "a newtype cannot be null")
            .fix(Fix::Remove(Key::Default).when("and write an `Option` in each nullable field"));
        return None;
    }

    let ident = &item.syntax.ident;
    let ty: Type = match item.attrs.entry(Key::With) {
        None => inner.ty.clone(),
        // The adapter's placeholder may be the type's `Default`, which this derive must implement.
        Some(with) if !attrs.has(Key::Default) => {
            errors
                .report(&with.ident, "a newtype that is converted as a whole needs a valid value for absent fields and error responses")
                .fix(Fix::manual("add `default = <value>` with a wire value that the adapter accepts"))
                .fix(Fix::manual("move `with` to the field if the adapter converts the field's type"));
            return None;
        }
        Some(_) => {
            let arguments = generics.split_for_impl().1;
            parse_quote!(#ident #arguments)
        }
    };
    let field = Field { vis: inner.vis, ident: Some(ident), ty: &ty, attrs };
    let name = Some(ident.to_string());
    field::check(item, ident, &field, name, &NESTED, &mut Vec::new(), errors).map(Struct::of)
}
