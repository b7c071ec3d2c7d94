//! Rejects field types that Kafka's protocol does not support, where the macro can tell from the
//! type's spelling. rustc checks all other types.

use kafka_rules::field::{self, Refused};
use syn::Type;

use crate::diagnostic::{Diagnostics, Fix};
use crate::hints;
use crate::keys::Key;
use crate::parse::{Attrs, Item};
use crate::types::{
    Int, Kind, classify, ends_in, is_sized, is_tagged_fields, names_owner, spelled, static_lifetime,
};

/// Converts a Rust type to the wire type description that `kafka-rules` checks.
pub(super) fn kafka_type(ty: &Type) -> kafka_rules::Type {
    match classify(ty) {
        Kind::Array(element) => {
            let element = kafka_type(element);
            kafka_rules::Type { arrays: element.arrays + 1, ..element }
        }
        // A struct, a tuple struct or an enum, which only rustc can tell apart.
        Kind::Option(_) | Kind::Other => kafka_rules::Type::UNKNOWN,
        kind => kafka_rules::Type::of(kind.primitive()),
    }
}

/// Checks a named field's type. The caller has removed the `Option` that belongs to `none` or
/// `optional`, so a remaining `Option` means nullable.
pub(super) fn check_field_type(
    ty: &Type,
    attrs: &Attrs,
    item: &Item<'_>,
    errors: &mut Diagnostics,
) {
    let (Kind::Option(inner), None) = (classify(ty), find_owner(ty, item)) else {
        return check_type(ty, item, errors);
    };
    let is_plain = attrs.absence().is_none();
    let optional = is_plain.then(|| {
        Fix::Set(Key::Optional, String::new())
            .when("if `None` means absent (an untagged field also needs the `default` to send for `None`)")
    });

    match (kafka_type(inner).outer().filter(|ty| !ty.can_be_null()), classify(inner)) {
        (Some(number), _) => {
            let none = is_plain.then(|| hints::none_form(number));
            let bare = Fix::change_type(spelled(inner));
            errors.report(ty, field::never_null(number)).fixes(none).fixes(optional).fix(bare);
        }
        (None, Kind::Option(value)) => {
            let problem = "a nested `Option` cannot be encoded, because Kafka has only one null";
            errors.report(inner, problem).fixes(optional).fix(Fix::change_type(spelled(value)));
        }
        (None, _) => check_type(inner, item, errors),
    }
}

/// Checks a type that cannot be null.
pub(super) fn check_type(ty: &Type, item: &Item<'_>, errors: &mut Diagnostics) {
    if let Some(own) = find_owner(ty, item) {
        let owner = &item.syntax.ident;
        errors
            .report(
                own,
                format!("`{owner}` contains itself, but Kafka structs cannot be recursive"),
            )
            .fix(Fix::manual("flatten it into a `Vec` of nodes that refer to each other by index, or remove the field"));
    } else if errors.if_none(|errors| check_part(ty, errors)).is_some() {
        check_lifetimes(ty, errors);
    }
}

/// Finds the derived type inside any arrays, boxes and options; rustc finds longer cycles. This
/// precedes the other checks, which would take a struct named `Records` for the built-in type.
fn find_owner<'t>(ty: &'t Type, item: &Item<'_>) -> Option<&'t Type> {
    match classify(ty) {
        _ if names_owner(ty, &item.syntax.ident) => Some(ty),
        Kind::Array(inner) | Kind::Box(inner) | Kind::Option(inner) => find_owner(inner, item),
        _ => None,
    }
}

/// Checks a type and its type arguments from the outside in, and reports the first unsupported one.
fn check_part(ty: &Type, errors: &mut Diagnostics) {
    match classify(ty) {
        Kind::Option(inner) => {
            let problem = "`Option` must be the outermost type of a named field, because only fields can be null";
            errors.report(ty, problem).fix(Fix::change_type(spelled(inner)));
        }
        Kind::Array(element) => check_array(ty, element, errors),
        Kind::Box(inner) => check_box(ty, inner, errors),
        Kind::Other => check_unknown_type(ty, errors),
        _ => {}
    }
}

/// Checks that the `Box` type `outer` holds a struct, looking through nested boxes. `inner` is the
/// boxed type.
fn check_box(outer: &Type, inner: &Type, errors: &mut Diagnostics) {
    let fixes = match classify(inner) {
        Kind::Box(inner) => return check_box(outer, inner, errors),
        Kind::Other | Kind::Option(_) if is_sized(inner) => return check_part(inner, errors),
        Kind::Other => hints::unsupported_type(inner).map_or_default(|(_, fixes)| fixes),
        _ => vec![Fix::change_type(spelled(inner))],
    };
    errors
        .report(outer, "only a struct can be boxed")
        .fixes(hints::string_adapter(inner, ""))
        .fixes(fixes);
}

fn check_array(array: &Type, element: &Type, errors: &mut Diagnostics) {
    if let Some(Refused { why, advice }) = field::element(kafka_type(element)) {
        errors.report(element, why).fix(Fix::manual(advice));
    } else if ends_in(array, "IntArray") && !matches!(classify(element), Kind::Int(_) | Kind::Other)
    {
        errors
            .report(
                array,
                format!("an `IntArray` holds {}, not `{}`", Int::list(), spelled(element)),
            )
            .fix(Fix::change_type(spelled(array).replacen("IntArray", "LazyArray", 1)));
    } else if let (Kind::Other, Some((problem, fixes))) =
        (classify(element), hints::unsupported_element(element))
    {
        errors.report(element, format!("`{}` {problem}", spelled(element))).fixes(fixes);
    } else {
        check_part(element, errors);
    }
}

fn check_unknown_type(ty: &Type, errors: &mut Diagnostics) {
    if is_tagged_fields(ty) {
        errors
            .report(ty, "`TaggedFields` must be a named field of a struct")
            .fix(Fix::manual("write `unknown_tagged_fields: TaggedFields` there"));
    } else if let Some((problem, fixes)) = hints::unsupported_type(ty) {
        errors.report(ty, format!("`{}` {problem}", spelled(ty))).fixes(fixes);
    }
}

/// Rejects `'static` in a field type. A user whose custom codec supports `'static` can bypass this
/// check with a type alias.
pub(super) fn check_lifetimes(ty: &Type, errors: &mut Diagnostics) {
    if let Some(lifetime) = static_lifetime(ty) {
        errors
            .report(
                lifetime,
                "a field that borrows from the input cannot have the lifetime `'static`",
            )
            .fix(Fix::manual("write a lifetime that the type declares, such as `'a`"));
    }
}
