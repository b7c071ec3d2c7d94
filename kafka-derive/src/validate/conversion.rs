//! Determines a field's wire type. This removes the `Option` that belongs to a `none` or `optional`
//! attribute, and then applies the `with` adapter, if there is one.

use syn::Type;

use crate::diagnostic::{Diagnostics, Fix};
use crate::keys::Key;
use crate::model::{Adapter, DefaultLiteral};
use crate::parse::Field;
use crate::types::{Kind, adapter_item, classify, ends_in, spelled};

/// A field's Rust type, unwrapped step by step down to its wire type.
pub(super) struct Layers<'t> {
    /// The field's type, with the outer `Option` removed if the field has a `none` or `optional`
    /// attribute.
    pub(super) present: &'t Type,
    pub(super) is_nullable: bool,
    /// The type on the wire, without an `Option`.
    pub(super) wire: Type,
    pub(super) adapter: Option<Adapter>,
}

pub(super) fn layers<'t>(
    Field { ty, attrs, .. }: &Field<'t>,
    errors: &mut Diagnostics,
) -> Layers<'t> {
    let present = match (attrs.absence(), classify(ty)) {
        (None, _) => ty,
        (Some(_), Kind::Option(present)) => present,
        (Some(entry), _) => {
            let (problem, other) = match entry.key {
                Key::NoneValue => {
                    let suggestion = "write `default` in place of `none`".to_owned();
                    (
                        "`none` requires an `Option` field",
                        Fix::Sentence(suggestion, vec![Fix::Rename(Key::Default)]),
                    )
                }
                _ => ("`optional` requires an `Option` field", Fix::Remove(Key::Optional)),
            };
            let option = Fix::wrap_in_option(format!("Option<{}>", spelled(ty)));
            errors.report(&entry.ident, problem).fixes([option, other]);
            ty
        }
    };
    let (value, is_nullable) = match classify(present) {
        Kind::Option(value) => (value, true),
        _ => (present, false),
    };
    let Some(by) = &attrs.adapter else {
        return Layers { present, is_nullable, wire: value.clone(), adapter: None };
    };

    // Catches a constant of the unconverted type, such as `Duration::MAX`. rustc type-checks other
    // constants.
    if let Some((entry, DefaultLiteral::Named(path))) = attrs.declared_default()
        && let Some(owner) = path.segments.iter().nth_back(1)
        && !matches!(classify(value), Kind::Int(_))
        && ends_in(value, &owner.ident.to_string())
    {
        errors
            .report(
                &entry.value,
                "the default of a field with an adapter must be a value of the wire type",
            )
            .fix(Fix::manual("write the constant's wire value"));
    }
    let wire = Type::Verbatim(adapter_item(by, value, "Wire"));
    Layers {
        present,
        is_nullable,
        wire,
        adapter: Some(Adapter { by: by.clone(), of: value.clone() }),
    }
}
