//! Catches Rust errors that rustc would otherwise repeat for each generated impl.
//!
//! Missing lifetime arguments are not checked, because a name such as `Cow` does not reveal whether
//! the type has a lifetime parameter.

use std::collections::HashSet;

use syn::Ident;
use syn::ext::IdentExt;

use crate::diagnostic::{Diagnostics, Fix};
use crate::parse::Item;
use crate::types;

pub(super) fn check(item: &Item<'_>, errors: &mut Diagnostics) {
    let fields = item.fields.iter().filter_map(|field| field.ident);
    let names = fields.chain(item.variants.iter().map(|variant| &variant.syntax.ident));
    let mut seen = HashSet::new();
    for name in names.filter(|name| !seen.insert(name.unraw())) {
        errors.report(name, format!("`{name}` is declared twice")).fix(Fix::manual("rename one"));
    }

    let owner = &item.syntax.ident;
    let declared = item.syntax.generics.lifetimes().map(|param| param.lifetime.ident.unraw());
    let mut seen: HashSet<Ident> = declared.collect();
    let fields = item.fields.iter().chain(item.variants.iter().flat_map(|variant| &variant.fields));
    let used = fields.filter_map(|field| types::lifetimes(field.ty)).flatten();
    for name in used.filter(|name| name != "static" && name != "_" && seen.insert(name.unraw())) {
        errors
            .report(&name, format!("`{owner}` does not declare `'{name}`"))
            .fix(Fix::manual(format!("add `'{name}` to its parameters")));
    }
}
