//! Validates integer enums.

use kafka_rules::facts::Fact;
use syn::{Fields, Ident};

use super::body::Body;
use super::places::check_variant_places;
use crate::diagnostic::{Diagnostics, Fix};
use crate::keys::{Key, Place};
use crate::model::{Enum, Role, Shape};
use crate::parse::{Field, Item, Variant};
use crate::types::{Int, Kind, classify, ends_in, spelled};

pub(super) fn check(item: &Item<'_>, errors: &mut Diagnostics) -> Body {
    let ident = &item.syntax.ident;
    // An integer enum has one variant that holds a number, which may lack its `fallback`.
    let mut fields = item.variants.iter().flat_map(|variant| &variant.fields).enumerate();
    let is_data = |(index, field): (usize, &Field<'_>)| {
        index > 0 || field.ident.is_some() || !matches!(classify(field.ty), Kind::Int(_))
    };
    if item.repr.is_empty() && fields.any(is_data) {
        let add = |key| {
            Fix::Sentence(
                format!("add `#[kafka({key})]` to list {key}"),
                vec![Fix::Set(key, String::new())],
            )
        };
        let tag = Fix::manual(
            "add `#[kafka(default)]` to one unit variant and `#[kafka(tagged = <tag>)]`, from 0, to each other variant",
        );
        let mut fixes = [tag, add(Key::Requests), add(Key::Records)];
        let mut types = item.variants.iter().flat_map(Variant::tuple).map(spelled);
        if types.any(|ty| ["Request", "Record", "Key"].iter().any(|word| ty.contains(word))) {
            fixes.rotate_left(1);
        }
        errors
            .report(ident, format!("the variants of `{ident}` hold data, but have no tags"))
            .fixes(fixes);
        return Body::unknown(Role::AnyEnum);
    }
    let repr = check_repr(item, errors);
    let int = repr.map(|(_, int)| int);
    if !item.syntax.generics.params.is_empty() {
        errors
            .report(&item.syntax.generics, "an integer enum cannot have generic parameters")
            .fix(Fix::manual("remove them"));
    }
    for variant in &item.variants {
        check_variant_places(variant, Place::NumberVariant, errors);
    }
    let fallback = check_fallback(item, int, errors);
    let numbers = check_discriminants(item, int, errors);
    let shape = repr.zip(fallback).zip(numbers).map(|(((repr, int), fallback), numbers)| {
        let numbered =
            item.variants.iter().map(|variant| variant.syntax.ident.clone()).zip(numbers);
        let (own, variants): (Vec<_>, Vec<_>) = numbered.partition(|(name, _)| name == fallback);
        for (_, number) in own {
            check_fallback_number(fallback, number, &variants, int, errors);
        }
        Shape::Enum(Enum { repr: repr.clone(), variants, fallback: fallback.clone() })
    });
    Body { role: int.map_or(Role::Field, Role::Integer), shape }
}

fn check_repr<'i>(item: &'i Item<'_>, errors: &mut Diagnostics) -> Option<(&'i Ident, Int)> {
    let repr = item.repr.iter().find_map(|word| Some((word, Int::named(&word.to_string())?)));
    if repr.is_none() {
        let other = item.repr.iter().find(|word| word.to_string().starts_with(['i', 'u']));
        errors
            .report(
                other.unwrap_or(&item.syntax.ident),
                format!(
                    "the enum needs a `repr` with one of Kafka's integer types: {}",
                    Int::list()
                ),
            )
            .fix(Fix::manual("write `#[repr(<integer>)]` with the type from the schema"));
    }
    repr
}

/// Checks that exactly one variant is the fallback and that no other variant holds a value. Returns
/// the fallback's name if it is valid.
fn check_fallback<'i>(
    item: &Item<'i>,
    int: Option<Int>,
    errors: &mut Diagnostics,
) -> Option<&'i Ident> {
    let mut fallbacks = item.variants.iter().filter(|variant| variant.is_fallback());
    let first = fallbacks.next();
    let name = int.map_or("…", Int::rust);
    // An attribute that failed to parse may be `fallback`.
    let unmarked =
        item.variants.iter().filter(|variant| !variant.is_fallback() && variant.attrs.is_complete);
    let with_value: Vec<_> =
        unmarked.filter(|variant| !matches!(variant.syntax.fields, Fields::Unit)).collect();
    let problem = "only the fallback variant of an integer enum can have a field";
    let holds_integer = |variant: &Variant<'_>| matches!(variant.tuple()[..], [ty] if matches!(classify(ty), Kind::Int(_)));
    match with_value[..] {
        [] => {}
        [only] if first.is_none() && holds_integer(only) => {
            errors
                .report(&only.syntax.fields, problem)
                .fix(Fix::Set(Key::Fallback, String::new()))
                .fix(Fix::manual("remove the value"));
        }
        [variant, ..] => {
            let tags = "give each variant a tag with `#[kafka(tagged = <tag>)]`, without `repr` and discriminants";
            errors
                .report(&variant.syntax.fields, problem)
                .fix(Fix::manual(tags))
                .fix(Fix::manual("remove the fields"));
        }
    }
    let Some(first) = first else {
        if with_value.is_empty() && item.variants.iter().all(|variant| variant.attrs.is_complete) {
            errors
                .report(
                    &item.syntax.ident,
                    "the enum needs a fallback variant to preserve unknown numbers",
                )
                .fix(Fix::manual(format!("add the variant `#[kafka(fallback)] Other({name})`")));
        }
        return None;
    };
    let ident = &first.syntax.ident;
    errors.if_none(|errors| {
        for other in fallbacks {
            errors
                .report(&other.syntax.ident, format!("`{ident}` is already the fallback variant"))
                .fix(Fix::manual("remove this variant"));
        }
        if let Some((_, number)) = &first.syntax.discriminant {
            errors
                .report(
                    number,
                    format!("`{ident}` is the fallback, so it cannot have a discriminant"),
                )
                .fix(Fix::manual("remove the discriminant"));
        }
        match first.tuple().as_slice() {
            [ty] if int.is_none() || ends_in(ty, name) => {}
            [ty] => {
                errors
                    .report(ty, format!("the fallback must hold the enum's integer type, `{name}`"))
                    .fix(Fix::ChangeType(name.to_owned()));
            }
            _ => {
                errors
                    .report(ident, "the fallback variant needs one field to store unknown values")
                    .fix(Fix::manual(format!("write `{ident}({name})`")));
            }
        }
        ident
    })
}

/// Returns each variant's explicit or implicit discriminant, or `None` if any is unknown or out of
/// range.
fn check_discriminants(
    item: &Item<'_>,
    int: Option<Int>,
    errors: &mut Diagnostics,
) -> Option<Vec<i128>> {
    let mut numbers = Vec::new();
    let mut previous = None::<&Variant<'_>>;
    let mut next = Some(0);
    for variant in &item.variants {
        let ident = &variant.syntax.ident;
        let written = variant.syntax.discriminant.as_ref();
        let number = match (variant.discriminant, written) {
            // The fallback's discriminant is checked by `check_fallback` if explicit, and by
            // `check_fallback_number` if implicit.
            (_, Some(_)) if variant.is_fallback() => None,
            (_, None) if variant.is_fallback() => next,
            (Fact::Is(number), Some((_, expr))) => check_fit(number, int, expr, errors),
            (_, Some((_, expr))) => {
                errors
                    .report(
                        expr,
                        "a discriminant must be an integer literal, because a macro cannot evaluate expressions",
                    )
                    .fix(Fix::manual("write the number"));
                None
            }
            (_, None) if previous.is_some_and(Variant::is_fallback) => next.and_then(|number| {
                errors
                    .report(
                        ident,
                        format!(
                            "`{ident}` gets the implicit discriminant {number}, because the preceding fallback also takes a discriminant"
                        ),
                    )
                    .fix(Fix::manual(format!("give `{ident}` an explicit discriminant")));
                None
            }),
            (_, None) => next.and_then(|number| check_fit(number, int, ident, errors)),
        };
        numbers.push(number);
        (next, previous) = (number.and_then(|number| number.checked_add(1)), Some(variant));
    }
    numbers.into_iter().collect()
}

/// Returns `number` if it fits the enum's integer type, and reports an error otherwise.
fn check_fit(
    number: i128,
    int: Option<Int>,
    at: impl quote::ToTokens,
    errors: &mut Diagnostics,
) -> Option<i128> {
    let Some(int) = int.filter(|int| !int.range().contains(&number)) else { return Some(number) };
    let (low, high) = int.range().into_inner();
    errors
        .report(at, format!("{number} does not fit `{}`", int.rust()))
        .fix(Fix::manual(format!("write a number from {low} to {high}")));
    None
}

/// Checks that the fallback's implicit discriminant, `number`, is unused and in range.
fn check_fallback_number(
    fallback: &Ident,
    number: i128,
    variants: &[(Ident, i128)],
    int: Int,
    errors: &mut Diagnostics,
) {
    let reason = match variants.iter().find(|(_, other)| *other == number) {
        Some((other, _)) => format!("`{other}` already uses"),
        None if !int.range().contains(&number) => format!("does not fit `{}`", int.rust()),
        None => return,
    };
    errors
        .report(
            fallback,
            format!("the fallback gets the implicit discriminant {number}, which {reason}"),
        )
        .fix(Fix::manual("move it so that its discriminant (the previous variant's plus 1) is unused and in range"));
}
