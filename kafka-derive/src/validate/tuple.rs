//! Validates tuple structs. A tuple struct must be a newtype: it has exactly one field, and is
//! encoded as that field.

use syn::FieldsUnnamed;

use super::body::Body;
use super::field_type::check_type;
use super::places::check_places;
use crate::diagnostic::{Diagnostics, Fix};
use crate::keys::Place;
use crate::model::{Newtype, Role, Shape};
use crate::parse::Item;
use crate::types::{Kind, classify};

pub(super) fn check(item: &Item<'_>, syntax: &FieldsUnnamed, errors: &mut Diagnostics) -> Body {
    for field in &item.fields {
        check_type(field.ty, item, errors);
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
    check_places(&field.attrs, Place::InnerField, errors);
    let role = match classify(field.ty) {
        Kind::Int(int) => Role::Integer(int),
        _ => Role::Field,
    };
    Body { role, shape: Some(Shape::Newtype(Newtype { ty: field.ty.clone() })) }
}
