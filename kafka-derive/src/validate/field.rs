//! Validates one struct field against the rules in `kafka-rules`.

use kafka_rules::facts::{self, Fact, Parent};
use kafka_rules::field::OF_FIELD;
use kafka_rules::{Key as Property, Subject};
use quote::ToTokens;
use syn::spanned::Spanned;
use syn::{Ident, Type};

use super::conversion::{Layers, layers};
use super::field_type::{check_field_type, kafka_type};
use super::none::check_none;
use super::null::{check_null, check_null_as_empty};
use super::places::check_places;
use crate::diagnostic::{Diagnostics, Fix};
use crate::hints;
use crate::keys::{Key, Place};
use crate::model::{self, Absence, Assertion, DefaultLiteral, FieldDefault, Versions};
use crate::parse::{Attrs, Entry, Field, Item};
use crate::types::{Kind, classify, mentions};

/// Validates a field and returns its model, or `None` on error. `name` is the field's schema name,
/// or `None` if the name is invalid.
pub(super) fn check(
    item: &Item<'_>,
    ident: &Ident,
    field: &Field<'_>,
    name: Option<String>,
    parent: &Parent<'_>,
    assertions: &mut Vec<Assertion>,
    errors: &mut Diagnostics,
) -> Option<model::Field> {
    let attrs = &field.attrs;
    let before = errors.all().len();
    let Layers { present, is_nullable, wire: inner, adapter } = layers(field, errors);
    let has_layers = errors.all().len() == before;
    let mut facts = facts(attrs, &inner, is_nullable);
    errors.if_none(|errors| {
        check_places(attrs, Place::Field, errors);
        // With an adapter, only rustc knows the type on the wire.
        let check_type = |errors: &mut _| check_field_type(present, attrs, item, errors);
        if attrs.has(Key::With) || errors.if_none(check_type).is_some() {
            check_none(attrs, facts.ty.outer(), errors);
            check_null_as_empty(present, attrs, errors);
            check_null(item, present, attrs, &mut facts, parent, assertions, errors);
            check_default_spelling(attrs, &mut facts, errors);
        } else {
            // The type is invalid, so its nullability and default cannot be checked.
            facts.ty = kafka_rules::Type::UNKNOWN;
            (facts.nullable, facts.default) = (Fact::Absent, Fact::Unknown);
        }
        check_tag_has_number(attrs, parent.next_tag, errors);
        check_rules(ident, attrs, &mut facts, parent, errors);
    })?;
    // An invalid type hides whether `optional` is right at all.
    if has_layers && attrs.is_well_formed {
        errors.if_none(|errors| {
            if !has_no_common_default(item, &inner, &facts) {
                check_optional(attrs, &facts, parent, errors);
            }
            check_ignorable(attrs, &facts, parent, errors);
        })?;
    }
    if !attrs.is_well_formed || !has_layers {
        return None;
    }
    Some(model::Field {
        ident: ident.clone(),
        name: name?,
        is_nullable,
        null_as_empty: attrs.null_as_empty,
        absence: attrs.absence().map(|entry| match entry.key {
            Key::NoneValue => Absence::Sentinel,
            _ => Absence::Optional,
        }),
        adapter,
        versions: facts.versions?,
        tag: attrs.tag.and_then(|tag| tag.try_into().ok()),
        tagged_versions: facts.tagged_in()?,
        has_tagged_versions: attrs.has(Key::TaggedVersions),
        nullable_versions: if attrs.null_as_empty {
            facts.versions?
        } else {
            facts.nullable_in()?
        },
        flexible_versions: attrs.flexible,
        default: default(attrs, &inner)
            .filter(|_| facts.default.is_given())
            .or_else(|| empty(attrs)),
        ignorable: attrs.has(Key::Ignorable),
        map_key: facts.map_key,
        entity: attrs.entity,
        docs: attrs.docs.clone(),
        inner,
    })
}

fn facts<'a>(attrs: &'a Attrs, inner: &Type, is_nullable: bool) -> facts::Field<'a> {
    let mut facts = facts::Field {
        ty: kafka_type(inner),
        versions: None,
        written_versions: attrs.fact(Key::Versions, attrs.versions),
        tag: attrs.fact(Key::Tagged, attrs.tag),
        tagged_versions: attrs.fact(Key::TaggedVersions, attrs.tagged_versions),
        is_nullable,
        nullable: attrs.fact(Key::Nullable, attrs.nullable),
        flexible: attrs.fact(Key::Flexible, attrs.flexible),
        default: match attrs.has(Key::NoneValue) {
            // The shared rules would suggest `default`, so `check_none` checks this value instead.
            true => Fact::Unknown,
            false => {
                attrs.fact(Key::Default, attrs.default.as_ref().and_then(DefaultLiteral::value))
            }
        },
        map_key: attrs.has(Key::MapKey),
        entity: attrs.entity,
    };
    facts.versions = match (facts.written_versions, facts.tagged_versions) {
        (Fact::Absent, _) if !attrs.is_complete => None,
        (Fact::Absent, Fact::Absent) if attrs.has_range_as_tag() => None,
        (Fact::Absent, Fact::Absent) => Some(Versions::ALL),
        (Fact::Absent, versions) | (versions, _) => versions.known(),
    };
    // A required attribute that seems missing may be the one that failed to parse.
    if !attrs.is_complete {
        if facts.tag.is_given() || facts.tagged_versions.is_given() {
            mark_absent_as_unknown(&mut facts.tag);
            mark_absent_as_unknown(&mut facts.tagged_versions);
        }
        mark_absent_as_unknown(&mut facts.default);
    }
    facts
}

fn mark_absent_as_unknown<T: Copy>(fact: &mut Fact<T>) {
    if !fact.is_given() {
        *fact = Fact::Unknown;
    }
}

/// Reports two mistakes in a default: a quoted number or bool, and a named constant on a
/// non-integer field.
fn check_default_spelling(attrs: &Attrs, facts: &mut facts::Field<'_>, errors: &mut Diagnostics) {
    let (Some(default), Some(ty)) = (&attrs.default, facts.ty.outer()) else { return };
    let at = attrs.entry(Key::Default).map(Entry::value_or_key);
    if let DefaultLiteral::Text(text) = default
        && let Some(fix) = hints::unquoted_default(Key::Default, text, ty)
    {
        errors
            .report(at, format!("the default of {}{} must not be quoted", ty.article(), ty.name()))
            .fix(fix);
        facts.default = Fact::Unknown;
    } else if matches!(default, DefaultLiteral::Named(_)) && ty.range().is_none() {
        errors
            .report(
                at,
                "a named constant can be the default only for an integer, an integer newtype or an enum",
            )
            .fix(Fix::manual("write the constant's value as a literal"));
    }
}

/// Requires a `default` on an `optional` field that is inline in some version. `None` is sent as that
/// value, and arrives as `Some`.
fn check_optional(
    attrs: &Attrs,
    facts: &facts::Field<'_>,
    parent: &Parent<'_>,
    errors: &mut Diagnostics,
) {
    let Some(entry) = attrs.entry(Key::Optional).filter(|_| !attrs.has(Key::Default)) else {
        return;
    };
    let Some(((versions, valid), tagged)) =
        facts.versions.zip(parent.versions).zip(facts.tagged_in())
    else {
        return;
    };
    if !tagged.contains_range(versions.intersect(valid)) && !versions.intersect(valid).is_empty() {
        errors
            .report(
                &entry.ident,
                "an untagged `optional` field sends its default for `None`, but has no `default`",
            )
            .fix(hints::form(Key::NoneValue).when("in place of `optional`"))
            .fix(Fix::manual(
                "add `default = <value>` with the value to send, which decodes as `Some`",
            ));
    }
}

/// Whether a type argument decides the kind of the wire type, so that no `default` fits every use.
fn has_no_common_default(item: &Item<'_>, inner: &Type, facts: &facts::Field<'_>) -> bool {
    let params: Vec<_> = item.syntax.generics.type_params().map(|it| it.ident.clone()).collect();
    !facts.is_nullable && facts.ty.outer().is_none() && mentions(inner, &params)
}

/// Rejects an `ignorable` field that is newer than its message, because it would always be dropped.
/// A nested struct may be shared with a newer message.
fn check_ignorable(
    attrs: &Attrs,
    facts: &facts::Field<'_>,
    parent: &Parent<'_>,
    errors: &mut Diagnostics,
) {
    let Some(entry) = attrs.entry(Key::Ignorable).filter(|_| parent.is_message) else { return };
    let Some((versions, valid)) = facts.versions.zip(parent.versions) else { return };
    if !versions.is_empty() && !valid.is_empty() && versions.min() > valid.max() {
        let first = versions.min();
        let widened = Versions::new(valid.min(), first);
        errors
            .report(&entry.ident, format!("this field starts in version {first}, but the message has versions {valid}, so its value is never sent"))
            .fix(Fix::manual(format!("write `versions = \"{widened}\"` on the message if it has version {first}")))
            .fix(Fix::Remove(Key::Ignorable).when("to make encoding such a value an error"));
    }
}

fn check_tag_has_number(attrs: &Attrs, next_tag: u32, errors: &mut Diagnostics) {
    if let Some(entry) = attrs.entry(Key::Tagged).filter(|entry| entry.is_flag()) {
        errors
            .report(&entry.ident, "`tagged` has no value")
            .fix(hints::form(Key::Tagged).when(&format!("(the next unused tag is {next_tag})")));
    }
}

/// Checks a field against the rules in `kafka-rules`. Only the first violation in each rule group
/// is reported, except that all violations for `map_key` and `entity` are reported. Once a value is
/// found to be invalid, later rules ignore it, to avoid follow-on errors.
fn check_rules(
    ident: &Ident,
    attrs: &Attrs,
    facts: &mut facts::Field<'_>,
    parent: &Parent<'_>,
    errors: &mut Diagnostics,
) {
    // `check_field_type` applies the type rules, because it has the tokens for each part of the
    // type.
    for group in OF_FIELD.iter().filter(|group| group.subject != Subject::Type) {
        for rule in group.rules {
            let Some(verdict) = (rule.check)(facts, parent) else { continue };
            let at = attrs.tokens_at(verdict.at);
            let at = at.or_else(|| attrs.entry(Key::Tagged).map(|tag| tag.ident.to_token_stream()));
            errors.report_rule(
                at.unwrap_or_else(|| ident.to_token_stream()),
                rule.name,
                &verdict.text,
            );
            match verdict.at.key() {
                Property::MapKey => facts.map_key = false,
                Property::Flexible => facts.flexible = Fact::Unknown,
                Property::Nullable => facts.nullable = Fact::Unknown,
                Property::Versions | Property::TaggedVersions => facts.versions = None,
                Property::Tag => (facts.tag, facts.tagged_versions) = (Fact::Absent, Fact::Absent),
                _ => {}
            }
            // The rules for `map_key` and `entity` are independent, so report all of them.
            if group.subject != Subject::Note {
                break;
            }
        }
    }
}

fn default(attrs: &Attrs, inner: &Type) -> Option<FieldDefault> {
    let (entry, literal) = attrs.declared_default()?;
    let value = match (literal.clone(), classify(inner)) {
        // Integers up to 2^53 are exact; larger ones are rounded, as in Kafka.
        (DefaultLiteral::Int(value), Kind::Float64) => DefaultLiteral::Float(value as f64),
        (value, _) => value,
    };
    Some(FieldDefault { value, span: entry.value.span() })
}

/// Gives a `nullable = empty` field an explicit empty default, because a nullable field would
/// otherwise default to null.
fn empty(attrs: &Attrs) -> Option<FieldDefault> {
    let entry = attrs.entry(Key::Nullable).filter(|_| attrs.null_as_empty)?;
    Some(FieldDefault { value: DefaultLiteral::Empty, span: entry.value.span() })
}
