//! Validates schema names, which come from the `name` attribute or the Rust identifier.

use kafka_rules::Syntax;
use kafka_rules::names::{are_distinct, is_name, not_a_name, not_a_struct_name, pascal_case};
use proc_macro2::TokenStream;
use quote::ToTokens;
use syn::Ident;
use syn::ext::IdentExt;

use crate::diagnostic::{Diagnostics, Fix};
use crate::keys::Key;
use crate::parse::{Attrs, Entry, Item};

/// Returns the schema name of a struct, if it is known and valid.
pub(super) fn check_struct_name(item: &Item<'_>, errors: &mut Diagnostics) -> Option<String> {
    let ident = &item.syntax.ident;
    let attrs = &item.attrs;
    let name = check_name(ident, attrs, ident.unraw().to_string(), errors)?;
    let is_nested = attrs.kinds().next().is_none() && attrs.is_complete;
    let Some(verdict) = not_a_struct_name(&name, Syntax::Attribute).filter(|_| is_nested) else {
        return Some(name);
    };
    errors.report_rule(name_tokens(ident, attrs), "a_struct_has_a_capital", &verdict);
    None
}

/// Returns the schema name of each field, if it is known and valid. Reports names that collide.
pub(super) fn check_field_names(
    fields: &[(&Ident, &Attrs)],
    errors: &mut Diagnostics,
) -> Vec<Option<String>> {
    let name = |(ident, attrs): &(&Ident, &Attrs)| {
        check_name(ident, attrs, pascal_case(&ident.unraw().to_string()), errors)
    };
    let names: Vec<_> = fields.iter().map(name).collect();
    let idents: Vec<_> = fields.iter().map(|(ident, _)| ident.to_string()).collect();
    // rustc already reports duplicate field names.
    let is_first = |index: usize| {
        idents.iter().position(|ident| Some(ident) == idents.get(index)) == Some(index)
    };
    let known =
        names.iter().enumerate().filter_map(|(index, name)| Some((index, name.as_deref()?)));
    let describe = |index: usize| idents.get(index).map(String::as_str);
    are_distinct(known, Syntax::Attribute, describe, |index, verdict| {
        if let Some((ident, attrs)) = fields.get(index).filter(|_| is_first(index)) {
            errors.report_rule(name_tokens(ident, attrs), "names_are_distinct", &verdict);
        }
    });
    names
}

/// The tokens that a naming error points at: the `name` value if present, otherwise the identifier.
fn name_tokens(ident: &Ident, attrs: &Attrs) -> TokenStream {
    attrs.entry(Key::Name).map_or_else(|| ident.to_token_stream(), Entry::value_or_key)
}

fn check_name(
    ident: &Ident,
    attrs: &Attrs,
    derived: String,
    errors: &mut Diagnostics,
) -> Option<String> {
    if attrs.has(Key::Name) {
        let Some(verdict) = not_a_name(attrs.name.as_ref()?) else { return attrs.name.clone() };
        errors.report_rule(name_tokens(ident, attrs), "a_name_is_ascii", &verdict);
        return None;
    }
    // The attribute that failed to parse may be `name`.
    if !attrs.is_complete {
        return None;
    }
    // Check the original identifier, because uppercasing can turn a letter such as `ß` into ASCII.
    let is_ascii = ident.to_string().is_ascii();
    if is_ascii && is_name(&derived) {
        return Some(derived);
    }
    let fix = match pascal_case(&derived) {
        name if is_ascii && is_name(&name) => Fix::set_quoted(Key::Name, name),
        _ => Fix::manual("add `name = \"…\"`"),
    };
    let problem = format!(
        "`{ident}` is not a valid schema name, which must be ASCII letters and digits and start with a letter"
    );
    errors.report(ident, problem).fix(fix);
    None
}
