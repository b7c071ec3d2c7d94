//! Checks enums of requests.

use syn::spanned::Spanned;

use super::body::Body;
use super::lists::List;
use crate::diagnostic::{Diagnostics, Fix};
use crate::keys::{Key, Place};
use crate::model::{RequestVariant, Requests, Role, Shape, Versions};
use crate::parse::{Item, Variant};
use crate::types::{renamed, spelled};

const REQUESTS: List =
    List { what: "request", place: Place::RequestVariant, frame: "RequestFrame" };

pub(super) fn check(item: &Item<'_>, errors: &mut Diagnostics) -> Body {
    let (variants, fallback) =
        REQUESTS.check(item, errors, |variant, errors| check_variant(item, variant, errors));
    let fallback_expects_dead_code = item
        .variants
        .iter()
        .any(|variant| variant.is_fallback() && expects_dead_code(item, variant));
    let shape = Requests { variants, fallback, fallback_expects_dead_code };
    Body { role: Role::Requests, shape: Some(Shape::Requests(shape)) }
}

fn expects_dead_code(item: &Item<'_>, variant: &Variant<'_>) -> bool {
    let of_fields = variant.fields.iter().map(|field| &field.attrs);
    of_fields.chain([&variant.attrs, &item.attrs]).any(|attrs| attrs.expects_dead_code)
}

fn check_variant(
    item: &Item<'_>,
    variant: &Variant<'_>,
    errors: &mut Diagnostics,
) -> Option<RequestVariant> {
    let ident = &variant.syntax.ident;
    let attrs = &variant.attrs;
    let written = attrs.entry(Key::Versions).map(|entry| &entry.value);
    if attrs.versions == Some(Versions::NONE) {
        errors
            .report(written, "a request needs at least one version to be served")
            .fixes([Fix::manual("remove the variant"), Fix::Remove(Key::Versions)]);
    }
    let [ty] = *variant.tuple() else {
        errors
            .report(ident, "a variant must hold exactly one request")
            .fix(Fix::manual(format!("write `{ident}({ident}Request)`")));
        return None;
    };
    let request = REQUESTS.check_message(ty, errors)?;
    if let Some(instead) = renamed(request, "Response", "Request") {
        errors
            .report(
                request,
                format!("expected a request type, but `{}` is a response", spelled(request)),
            )
            .fix(Fix::ChangeType(instead));
    }
    let versions = match written {
        Some(tokens) => Some((attrs.versions?, tokens.span())),
        None => None,
    };
    Some(RequestVariant {
        ident: ident.clone(),
        request: request.clone(),
        versions,
        replaces: attrs.has(Key::Replaces),
        expects_dead_code: expects_dead_code(item, variant),
    })
}
