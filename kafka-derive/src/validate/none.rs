//! Validates `none = …`, which sets the wire value that stands for `None`. That value is also the
//! field's default.

use kafka_rules::facts::Value;
use kafka_rules::{Primitive, Syntax, defaults};

use crate::diagnostic::{Diagnostics, Fix};
use crate::hints;
use crate::keys::Key;
use crate::model::DefaultLiteral;
use crate::parse::{Attrs, Entry};

/// Validates a field's `none` attribute. `ty` is the wire type, or `None` if the macro cannot
/// resolve it.
pub(super) fn check_none(attrs: &Attrs, ty: Option<Primitive>, errors: &mut Diagnostics) {
    let Some(none) = attrs.entry(Key::NoneValue) else { return };

    if let Some(default) = attrs.entry(Key::Default) {
        errors
            .report(
                &default.ident,
                "`default` conflicts with `none`, whose value is already the field's default",
            )
            .fix(Fix::Remove(Key::Default))
            .fix(Fix::manual("replace `none` with `optional` to encode `None` as this default"));
    }
    if let Some(optional) = attrs.entry(Key::Optional) {
        errors
            .report(
                &optional.ident,
                "`optional` conflicts with `none`, which already decodes an absent field as `None`",
            )
            .fix(Fix::Remove(Key::Optional))
            .fix(Fix::manual("rename `none` to `default` to decode the sentinel value as `Some`"));
    }
    if let Some(literal) = &attrs.none {
        check_value(none, literal, ty, errors);
    }
}

fn check_value(
    none: &Entry,
    literal: &DefaultLiteral,
    ty: Option<Primitive>,
    errors: &mut Diagnostics,
) {
    let value = literal.value();
    let is_null = matches!(value, Some(Value::Null | Value::Text("null")));
    if is_null && ty.is_none_or(Primitive::can_be_null) {
        errors
            .report(&none.value, "a plain `Option` already encodes `None` as null")
            .fix(Fix::Remove(Key::NoneValue));
        return;
    }

    let Some(ty) = ty else { return };
    let fits = match &value {
        Some(value) => defaults::misfit(ty, value, Syntax::Attribute).is_none(),
        // Only integers have named values.
        None => ty.range().is_some(),
    };
    if fits {
        return;
    }

    let unquoted = match value {
        Some(Value::Text(text)) => hints::unquoted_default(Key::NoneValue, text, ty),
        _ => None,
    };
    let fix = unquoted.unwrap_or_else(|| hints::none_form(ty));
    let null = ty.can_be_null().then(|| Fix::Remove(Key::NoneValue).when("if `None` is null"));
    let problem = format!(
        "the value of `none` must fit the wire type, which is {}{}",
        ty.article(),
        ty.name()
    );
    errors.report(&none.value, problem).fixes(null).fix(fix);
}
