//! Adds the enum numbers and secret markers that a saved schema lacks.

use std::sync::Arc;

use super::pairs::pairs;
use crate::schema::about::{marks_secret, variants, with_secret_marker, with_variants};
use crate::schemas::{OwnedStruct, OwnedType};
use crate::version::VersionRange;

/// What was added to a saved schema.
#[derive(Default)]
pub(super) struct Added {
    pub(super) variants: bool,
    pub(super) secrets: bool,
}

/// Completes each field of `old` that shares one of `versions` with a field of `new`.
pub(super) fn complete(
    old: &mut Arc<OwnedStruct>,
    new: &OwnedStruct,
    versions: VersionRange,
    added: &mut Added,
) {
    let paired: Vec<_> = pairs(old, new, versions).iter().map(|pair| pair.numbers).collect();
    for (in_old, in_new) in paired {
        let Some((old, new)) =
            Arc::make_mut(old).fields.get_mut(in_old).zip(new.fields.get(in_new))
        else {
            continue;
        };
        let both = versions.intersect(old.versions).intersect(new.versions);
        if both.is_empty() {
            continue;
        }
        let listed = variants(&new.docs);
        if !listed.is_empty() && variants(&old.docs).is_empty() {
            old.docs = with_variants(&old.docs, &listed);
            added.variants = true;
        }
        if marks_secret(&new.docs) && !marks_secret(&old.docs) {
            old.docs = with_secret_marker(&old.docs);
            added.secrets = true;
        }
        if let Some((old, new)) = nested_mut(&mut old.ty).zip(new.ty.nested()) {
            complete(old, new, both, added);
        }
    }
}

fn nested_mut(ty: &mut OwnedType) -> Option<&mut Arc<OwnedStruct>> {
    match ty {
        OwnedType::Struct(schema) => Some(schema),
        OwnedType::Array(element) => nested_mut(element),
        _ => None,
    }
}
