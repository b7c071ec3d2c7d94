//! Checks enums of records.

use super::body::Body;
use super::lists::List;
use crate::diagnostic::{Diagnostics, Fix};
use crate::keys::Place;
use crate::model::{Framing, RecordVariant, Records, Role, Shape};
use crate::parse::{Item, Variant};
use crate::types::{Kind, classify, ends_in, spelled};

const METADATA: List =
    List { what: "record", place: Place::RecordVariant, frame: "MetadataRecord" };
const COORDINATOR: List = List { frame: "CoordinatorRecord", ..METADATA };

pub(super) fn check(item: &Item<'_>, errors: &mut Diagnostics) -> Body {
    let framing = framing(item);
    let (variants, fallback) = match framing {
        Framing::Metadata => METADATA.check(item, errors, check_value),
        Framing::Coordinator => COORDINATOR.check(item, errors, check_key_and_value),
    };
    let is_partial = !errors.all().is_empty();
    let records = Records { framing, variants, fallback, is_partial };
    Body { role: Role::Records, shape: Some(Shape::Records(records)) }
}

/// Infers the enum's record framing from its first record variant, or from the fallback if it has
/// no record variants.
fn framing(item: &Item<'_>) -> Framing {
    let first = item
        .variants
        .iter()
        .filter(|variant| !variant.fields.is_empty())
        .min_by_key(|variant| variant.is_fallback());
    match first.map(|variant| variant.fields.as_slice()) {
        Some([only]) if ends_in(only.ty, COORDINATOR.frame) => Framing::Coordinator,
        Some([_, _]) => Framing::Coordinator,
        _ => Framing::Metadata,
    }
}

fn report_form(variant: &Variant<'_>, form: &str, example: &str, errors: &mut Diagnostics) {
    let ident = &variant.syntax.ident;
    errors
        .report(
            ident,
            format!(
                "each variant of this enum must hold {form}, because all records in a log use the same framing"
            ),
        )
        .fix(Fix::manual(format!("write `{ident}({example})`")));
}

fn check_value(variant: &Variant<'_>, errors: &mut Diagnostics) -> Option<RecordVariant> {
    let ident = variant.syntax.ident.clone();
    let [value] = *variant.tuple() else {
        report_form(variant, "one record", &format!("{ident}Record"), errors);
        return None;
    };
    Some(RecordVariant { ident, key: None, value: METADATA.check_message(value, errors)?.clone() })
}

fn check_key_and_value(variant: &Variant<'_>, errors: &mut Diagnostics) -> Option<RecordVariant> {
    let ident = variant.syntax.ident.clone();
    let [key, value] = *variant.tuple() else {
        report_form(
            variant,
            "a key and a value",
            &format!("{ident}Key, Option<{ident}Value>"),
            errors,
        );
        return None;
    };
    let key = COORDINATOR.check_message(key, errors);
    let Kind::Option(value) = classify(value) else {
        errors
            .report(value, "a record's value must be an `Option`, where `None` is a tombstone")
            .fix(Fix::ChangeType(format!("Option<{}>", spelled(value))));
        return None;
    };
    let value = COORDINATOR.check_message(value, errors)?.clone();
    Some(RecordVariant { ident, key: Some(key?.clone()), value })
}
