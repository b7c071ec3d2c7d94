//! Adds the enum numbers, markers and entity types that a saved schema lacks.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::pairs::pairs;
use crate::schema::about::Markers;
use crate::schemas::{OwnedField, OwnedStruct, OwnedType};
use crate::version::VersionRange;

/// What was added to a saved schema.
#[derive(Default)]
pub(super) struct Added {
    pub(super) variants: bool,
    pub(super) secrets: bool,
    /// The markers of `optional` fields and error codes, and entity types.
    pub(super) others: bool,
}

/// Completes each field of `old` that has a counterpart in `new`. `message` is the versions that
/// both messages have, and `here` is those in which the struct occurs at this place.
pub(super) fn complete(
    old: &mut Arc<OwnedStruct>,
    new: &OwnedStruct,
    message: VersionRange,
    here: VersionRange,
    added: &mut Added,
) {
    // The copies of a shared struct must stay equal, so fields that are absent here are completed
    // too. Pairing within `here` comes last and wins, because it finds more renamed fields.
    let mut paired = BTreeMap::new();
    for versions in [message, here] {
        for pair in pairs(old, new, versions) {
            if !versions.intersect(pair.old.versions).intersect(pair.new.versions).is_empty() {
                paired.insert(pair.numbers.0, pair.numbers.1);
            }
        }
    }

    for (in_old, in_new) in paired {
        let Some((old, new)) =
            Arc::make_mut(old).fields.get_mut(in_old).zip(new.fields.get(in_new))
        else {
            continue;
        };
        let both = here.intersect(old.versions).intersect(new.versions);
        complete_markers(old, &new.markers, added);
        if new.entity_type.is_some() && old.entity_type.is_none() && old.ty == new.ty {
            old.entity_type = new.entity_type;
            added.others = true;
        }
        if let Some((old, new)) = nested_mut(&mut old.ty).zip(new.ty.nested()) {
            complete(old, new, message, both, added);
        }
    }
}

/// Adds no placeholder and no enum with data, because that would hide a change.
fn complete_markers(old: &mut OwnedField, new: &Markers, added: &mut Added) {
    let mut markers = old.markers.clone();
    if markers.variants.is_empty() {
        markers.variants.clone_from(&new.variants);
    }
    markers.is_secret |= new.is_secret;
    markers.is_optional |= new.is_optional;
    markers.is_error_code |= new.is_error_code;
    if markers == old.markers {
        return;
    }

    added.variants |= markers.variants != old.markers.variants;
    added.secrets |= markers.is_secret != old.markers.is_secret;
    added.others |= markers.is_optional != old.markers.is_optional
        || markers.is_error_code != old.markers.is_error_code;
    old.docs = markers.after(Markers::split(&old.docs).0);
    old.markers = markers;
}

/// Counts the fields inside a struct that are marked as secrets.
pub(super) fn secrets(schema: &OwnedStruct) -> usize {
    let count = |field: &OwnedField| {
        usize::from(field.markers.is_secret) + field.ty.nested().map_or(0, |it| secrets(it))
    };
    schema.fields.iter().map(count).sum()
}

fn nested_mut(ty: &mut OwnedType) -> Option<&mut Arc<OwnedStruct>> {
    match ty {
        OwnedType::Struct(schema) => Some(schema),
        OwnedType::Array(element) => nested_mut(element),
        _ => None,
    }
}
