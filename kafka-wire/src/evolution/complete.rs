//! Adds the enum numbers, markers and entity types that a saved schema lacks.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::pairs::pairs;
use crate::schema::about::{
    marks_optional, marks_secret, variants, with_optional_marker, with_secret_marker, with_variants,
};
use crate::schemas::{OwnedField, OwnedStruct, OwnedType};
use crate::version::VersionRange;

/// What was added to a saved schema.
#[derive(Default)]
pub(super) struct Added {
    pub(super) variants: bool,
    pub(super) secrets: bool,
    /// The markers of `optional` fields, and entity types.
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
        let listed = variants(&new.docs);
        if !listed.is_empty() && variants(&old.docs).is_empty() {
            old.docs = with_variants(&old.docs, &listed);
            added.variants = true;
        }
        if marks_secret(&new.docs) && !marks_secret(&old.docs) {
            old.docs = with_secret_marker(&old.docs);
            added.secrets = true;
        }
        if marks_optional(&new.docs) && !marks_optional(&old.docs) {
            old.docs = with_optional_marker(&old.docs);
            added.others = true;
        }
        // An export has only Kafka's entity types.
        let entity = new.entity_type.filter(|entity| entity.is_kafkas());
        if entity.is_some() && old.entity_type.is_none() && old.ty == new.ty {
            old.entity_type = entity;
            added.others = true;
        }
        if let Some((old, new)) = nested_mut(&mut old.ty).zip(new.ty.nested()) {
            complete(old, new, message, both, added);
        }
    }
}

/// Counts the fields inside a struct that are marked as secrets.
pub(super) fn secrets(schema: &OwnedStruct) -> usize {
    let count = |field: &OwnedField| {
        usize::from(marks_secret(&field.docs)) + field.ty.nested().map_or(0, |it| secrets(it))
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
