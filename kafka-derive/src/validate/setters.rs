//! Finds the fields that get setters.

use syn::Visibility;

use crate::keys::Key;
use crate::model::Setter;
use crate::parse::{Field, Item};
use crate::runtime_crate::is_runtime;

pub(super) fn of(item: &Item<'_>) -> Vec<Setter> {
    if !item.attrs.has(Key::Setters) && !has_setters_by_feature(item) {
        return Vec::new();
    }
    let setter = |field: &Field<'_>| {
        Some(Setter { vis: field.vis.clone(), ident: field.ident?.clone(), ty: field.ty.clone() })
    };
    item.fields.iter().filter_map(setter).collect()
}

/// Whether the `catalogue-setters` feature applies to this struct. The feature affects only the
/// public structs of `kafka-wire`, because Cargo's feature unification would otherwise add methods
/// to structs in other crates.
fn has_setters_by_feature(item: &Item<'_>) -> bool {
    cfg!(feature = "catalogue-setters")
        && is_runtime()
        && matches!(item.syntax.vis, Visibility::Public(_))
}
