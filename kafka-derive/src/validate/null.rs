//! Checks that a field's nullability attributes agree with its type.

use kafka_rules::Primitive;
use kafka_rules::facts::{self, Fact, Parent, Value};
use proc_macro2::TokenStream;
use quote::ToTokens;
use syn::{Generics, Type};

use crate::diagnostic::{Diagnostics, Fix};
use crate::hints;
use crate::keys::Key;
use crate::model::{Assertion, Versions};
use crate::parse::{Attrs, Item};
use crate::types::{Kind, classify, lifetimes, mentions, spelled};

const NEEDS_DEFAULT: &str =
    ", and write `default = <value>` with the schema's default (`empty` if it states none)";

/// Checks that `nullable` and `default = null` agree with the field's type. `present` is that type
/// without the `Option` that belongs to `none` or `optional`.
///
/// An invalid attribute is reported here or, if the type may be an alias for `Option`, added to
/// `assertions` for rustc to report. It is then cleared from `facts`.
pub(super) fn check_null(
    item: &Item<'_>,
    present: &Type,
    attrs: &Attrs,
    facts: &mut facts::Field<'_>,
    parent: &Parent<'_>,
    assertions: &mut Vec<Assertion>,
    errors: &mut Diagnostics,
) {
    // `kafka-rules` reports nullable numbers.
    let Some(ty) =
        facts.ty.outer().map_or(Some(Primitive::Struct), |ty| ty.can_be_null().then_some(ty))
    else {
        return;
    };
    let nullable = attrs.entry(Key::Nullable);
    let default = attrs.entry(Key::Default);
    let absence = attrs.absence().map(|entry| entry.key);
    let optional = absence.is_some();
    let field_type = |ty: String| if optional { format!("Option<{ty}>") } else { ty };
    let is_text = ty == Primitive::String || facts.ty.outer().is_none();
    if facts.default == Fact::Is(Value::Text("null")) && (is_text || facts.is_nullable) {
        let fix = if facts.is_nullable {
            Fix::Set(Key::Default, "null".to_owned())
        } else {
            Fix::Remove(Key::Default).when("for an empty default, or use an `Option` for null")
        };
        errors
            .report(
                default.map(|entry| &entry.value),
                "the text \"null\" means null in Kafka's schemas",
            )
            .fix(fix);
        facts.default = Fact::Unknown;
    }
    if let Kind::Option(inner) = classify(present) {
        if is_never_null(facts, parent) {
            let without_option =
                vec![Fix::ChangeType(field_type(spelled(inner))), Fix::Remove(Key::Nullable)];
            errors
                .report(
                    nullable.map(|entry| &entry.value),
                    "this `Option` is not nullable in any of its versions",
                )
                .fix(Fix::Sentence("remove `nullable` and the `Option`".to_owned(), without_option))
                .fix(Fix::Sentence(
                    "remove only `nullable` to allow null".to_owned(),
                    vec![Fix::Remove(Key::Nullable)],
                ));
            facts.nullable = Fact::Unknown;
        }
        return;
    }
    // With an `Option`, the default would be null, which must be legal in all versions.
    let is_partial = facts
        .nullable
        .known()
        .zip(facts.versions)
        .is_some_and(|(null, versions)| !null.contains_range(versions));
    let mut report = |key: Key, on: TokenStream, also| {
        if !optional && !attrs.has(Key::With) && may_hide_option(present, &item.syntax.generics) {
            assertions.push(Assertion { ty: present.clone(), key: key.name(), also, on });
            return;
        }
        let option = Fix::wrap_in_option(field_type(format!("Option<{}>", spelled(present))));
        let problem = match absence {
            Some(Key::NoneValue) => {
                "a nullable field with `none` needs two `Option`s: one for the `none` value and one for null"
            }
            Some(_) => {
                "a nullable `optional` field needs two `Option`s: one for absence and one for null"
            }
            None => "only an `Option` can be null",
        };
        let empty = (key == Key::Nullable && ty != Primitive::Struct).then(hints::null_as_empty);
        errors.report(on, problem).fix(option).fixes(empty).fix(Fix::Remove(key));
    };
    if let Some(entry) = nullable.filter(|_| facts.nullable != Fact::Unknown) {
        let also = if is_partial && default.is_none() { NEEDS_DEFAULT } else { "" };
        report(Key::Nullable, entry.ident.to_token_stream(), also);
    }
    facts.nullable = Fact::Absent;
    if let Some(entry) = default.filter(|_| facts.default == Fact::Is(Value::Null)) {
        let also = if is_partial { NEEDS_DEFAULT } else { "" };
        report(Key::Default, entry.value.clone(), also);
        facts.default = Fact::Absent;
    }
}

/// Checks that the field's type supports `nullable = empty`. Two cases are checked elsewhere:
/// `kafka-rules` rejects the attribute on numbers, and rustc checks user-defined types.
pub(super) fn check_null_as_empty(present: &Type, attrs: &Attrs, errors: &mut Diagnostics) {
    let Some(entry) = attrs.entry(Key::Nullable).filter(|_| attrs.null_as_empty) else { return };
    match classify(present) {
        Kind::Option(inner) => {
            let without = match attrs.absence() {
                Some(_) => format!("Option<{}>", spelled(inner)),
                None => spelled(inner),
            };
            errors
                .report(
                    &entry.value,
                    "`nullable = empty` conflicts with `Option`, which decodes null as `None`",
                )
                .fixes([
                    Fix::Remove(Key::Nullable),
                    Fix::Sentence(
                        "remove the `Option` if null and empty mean the same".to_owned(),
                        vec![Fix::ChangeType(without)],
                    ),
                ]);
        }
        Kind::Box(_) if !attrs.has(Key::With) => {
            errors
                .report(
                    &entry.value,
                    "only arrays, strings, bytes and records can decode null as empty",
                )
                .fix(Fix::Remove(Key::Nullable));
        }
        _ => {}
    }
}

/// Whether the `nullable` range excludes all of the field's versions.
fn is_never_null(facts: &facts::Field<'_>, parent: &Parent<'_>) -> bool {
    let Fact::Is(nullable) = facts.nullable else { return false };
    let reached = facts
        .versions
        .zip(parent.versions)
        .map(|(field_versions, valid_versions)| field_versions.intersect(valid_versions));
    // A range outside the field's versions is harmless if the field has an explicit default.
    let is_apart = |reached: Versions| {
        !facts.default.is_given() && !reached.is_empty() && nullable.intersect(reached).is_empty()
    };
    nullable.is_empty() || reached.is_some_and(is_apart)
}

/// Whether the type may be an alias for an `Option`. Generic types are excluded, because rustc
/// cannot check them at the struct's definition.
fn may_hide_option(ty: &Type, generics: &Generics) -> bool {
    let types = generics.type_params().map(|param| param.ident.clone());
    let params: Vec<_> =
        types.chain(generics.const_params().map(|param| param.ident.clone())).collect();
    matches!(classify(ty), Kind::Other)
        && !mentions(ty, &params)
        && lifetimes(ty).is_some_and(|names| names.is_empty())
}
