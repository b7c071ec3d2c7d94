//! Checks that attributes are where they belong.

use crate::diagnostic::Diagnostics;
use crate::hints;
use crate::keys::{Key, Place};
use crate::parse::{Attrs, Entry, Variant};

/// Reports each attribute that is not allowed on `place`. Returns `true` if there are none.
pub(super) fn check_places(attrs: &Attrs, place: Place, errors: &mut Diagnostics) -> bool {
    let misplaced = attrs.entries.iter().filter(|entry| !entry.key.belongs_on(place));
    let report = |errors: &mut Diagnostics| {
        for Entry { key, ident, .. } in misplaced {
            let problem = format!("`{key}` belongs on {}, not on {place}", describe_places(*key));
            errors.report(ident, problem).fixes(hints::misplaced_key(*key, place));
        }
    };
    errors.if_none(report).is_some()
}

/// Same as [`check_places`], for a variant and its fields.
pub(super) fn check_variant_places(variant: &Variant<'_>, place: Place, errors: &mut Diagnostics) {
    check_places(&variant.attrs, place, errors);
    for field in &variant.fields {
        check_places(&field.attrs, Place::InnerField, errors);
    }
}

fn describe_places(key: Key) -> String {
    match key {
        Key::Fallback => "a variant".to_owned(),
        Key::Versions => "a struct, a field or a variant that holds a request".to_owned(),
        Key::Name => "a struct or a field".to_owned(),
        Key::Default | Key::Entity | Key::With => "a named field or a tuple struct".to_owned(),
        Key::Crate => "a type".to_owned(),
        _ => key.places().take(1).map(|place| place.to_string()).collect(),
    }
}
