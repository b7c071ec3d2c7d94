//! Validation shared by request enums and record enums.

use syn::{Ident, Type};

use super::field_type::check_lifetimes;
use super::places::check_variant_places;
use crate::diagnostic::{Diagnostics, Fix};
use crate::keys::{Key, Place};
use crate::parse::{Item, Variant};
use crate::types::{Kind, bare, classify, ends_in, is_sized, shared, spelled};

/// The terms that error messages use for a request enum or a record enum.
pub(super) struct List {
    /// The noun for a variant's message: `request` or `record`.
    pub(super) what: &'static str,
    pub(super) place: Place,
    /// The type that the fallback holds.
    pub(super) frame: &'static str,
}

impl List {
    /// Checks the enum's fallback variant, and calls `check_variant` for every other variant.
    /// Returns the valid variants, and the fallback variant's name if it is valid.
    pub(super) fn check<T>(
        &self,
        item: &Item<'_>,
        errors: &mut Diagnostics,
        check_variant: impl Fn(&Variant<'_>, &mut Diagnostics) -> Option<T>,
    ) -> (Vec<T>, Option<Ident>) {
        let Self { what, place, frame } = self;
        if item.variants.is_empty() {
            errors
                .report(&item.syntax.ident, format!("this enum lists no {what}"))
                .fix(Fix::manual(format!("add a variant for each {what}")));
        }
        let first_fallback = item.variants.iter().find(|variant| variant.is_fallback());
        let mut variants = Vec::new();
        let mut fallback = None;
        for variant in &item.variants {
            let ident = &variant.syntax.ident;
            check_variant_places(variant, *place, errors);
            if let Some((_, number)) = &variant.syntax.discriminant {
                errors
                    .report(number, format!("the variant cannot have a discriminant, because the API key identifies the {what}"))
                    .fix(Fix::manual("remove it"));
            }
            let holds_frame = matches!(variant.tuple().as_slice(), [ty] if ends_in(ty, frame));
            match first_fallback.map(|first| &first.syntax.ident) {
                Some(first) if std::ptr::eq(first, ident) => {
                    fallback = errors
                        .if_none(|errors| self.check_fallback(variant, errors))
                        .map(|()| ident.clone());
                }
                Some(first) if variant.is_fallback() || holds_frame => {
                    errors
                        .report(
                            ident,
                            format!("`{first}` is already the fallback for other {what}s"),
                        )
                        .fix(Fix::manual("remove this variant"));
                }
                // The attribute that failed to parse may be `fallback` or `versions`.
                _ if !variant.attrs.is_complete => {}
                _ if holds_frame => {
                    errors
                        .report(ident, format!("only the fallback can hold a `{frame}`"))
                        .fix(Fix::Set(Key::Fallback, String::new()));
                }
                _ => variants
                    .extend(errors.if_none(|errors| check_variant(variant, errors)).flatten()),
            }
        }
        (variants, fallback)
    }

    fn check_fallback(&self, variant: &Variant<'_>, errors: &mut Diagnostics) {
        let Self { what, place, frame } = self;
        let ident = &variant.syntax.ident;
        if let Some(versions) =
            variant.attrs.entry(Key::Versions).filter(|entry| entry.key.belongs_on(*place))
        {
            errors
                .report(&versions.ident, "the fallback cannot have `versions`, because it receives all unmatched versions")
                .fix(Fix::Remove(Key::Versions));
        }
        if let Some(replaces) =
            variant.attrs.entry(Key::Replaces).filter(|entry| entry.key.belongs_on(*place))
        {
            errors
                .report(&replaces.ident, "the fallback cannot replace an API, because it receives only unmatched requests")
                .fix(Fix::Remove(Key::Replaces));
        }

        let problem = format!("the fallback variant needs one field to store the undecoded {what}");
        match variant.tuple().as_slice() {
            [ty] if ends_in(ty, frame) => {}
            [ty] => _ = errors.report(ty, problem).fix(Fix::ChangeType((*frame).to_owned())),
            _ => {
                _ = errors
                    .report(ident, problem)
                    .fix(Fix::manual(format!("write `{ident}({frame})`")))
            }
        }
    }

    /// Returns the message type in a variant's field, with any `Box` removed. Reports an error if
    /// `ty` cannot be a message. Whether it is the right kind of message is checked later by rustc.
    pub(super) fn check_message<'t>(
        &self,
        ty: &'t Type,
        errors: &mut Diagnostics,
    ) -> Option<&'t Type> {
        let message = match classify(ty) {
            Kind::Box(inner) => inner,
            _ => ty,
        };
        let is_path = matches!((classify(message), bare(message)), (Kind::Other, Type::Path(_)));
        if is_path && is_sized(message) && shared(message).is_none() {
            check_lifetimes(message, errors);
            return Some(message);
        }
        errors
            .report(ty, format!("`{}` is not a {}", spelled(ty), self.what))
            .fix(Fix::manual("write the message's struct, or a `Box` of it"));
        None
    }
}
