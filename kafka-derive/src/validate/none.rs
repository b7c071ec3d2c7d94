//! Checks `none = …`, whose value is the field's default.

use kafka_rules::facts::Value;
use kafka_rules::{Primitive, Syntax, defaults};

use crate::diagnostic::{Diagnostics, Fix};
use crate::hints;
use crate::keys::Key;
use crate::model::DefaultLiteral;
use crate::parse::{Attrs, Entry};

/// `ty` is the type on the wire, unless only rustc knows it.
pub(super) fn check_none(attrs: &Attrs, ty: Option<Primitive>, errors: &mut Diagnostics) {
    let Some(none) = attrs.entry(Key::NoneValue) else { return };

    if let Some(default) = attrs.entry(Key::Default) {
        errors
            .report(&default.ident, "the value of `none` is the field's default")
            .fix(Fix::Remove(Key::Default));
    }
    if let Some(optional) = attrs.entry(Key::Optional) {
        errors
            .report(&optional.ident, "with `none`, a field that is absent is `None` already")
            .fix(Fix::Remove(Key::Optional));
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
            .report(&none.value, "`None` is null in an `Option` without a key")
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
    let fix = unquoted.unwrap_or_else(|| {
        let example = Fix::Set(Key::NoneValue, hints::none_for(ty).unwrap_or("false").to_owned());
        Fix::Sentence(format!("{example} or another such literal"), vec![example])
    });
    let problem =
        format!("`none` takes a value of the type on the wire, {}{}", ty.article(), ty.name());
    errors.report(&none.value, problem).fix(fix);
}
