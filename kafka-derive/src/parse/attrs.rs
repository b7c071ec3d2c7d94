//! The attributes of one item, field or variant.

use kafka_rules::facts::Fact;
use kafka_rules::{At, HeaderVersion};
use proc_macro2::{TokenStream, TokenTree};
use quote::ToTokens;
use syn::{Attribute, Lit, Meta, Path, Type};

use super::entries::{self, Entries, Entry, Form};
use super::values::Value;
use super::{default, literal};
use crate::diagnostic::{Diagnostics, Fix};
use crate::hints;
use crate::keys::{Key, Place};
use crate::model::{DefaultLiteral, Entity, Goal, Kind, Listener, Versions};

/// The parsed attributes of one item, field or variant. A value is `None` if its attribute is
/// absent or has an invalid value.
#[derive(Default)]
pub(crate) struct Attrs {
    /// The attributes that are present, without duplicates.
    pub(crate) entries: Vec<Entry>,
    /// Whether every attribute in `#[kafka(…)]` was recognized. If not, an attribute that seems
    /// absent may only be misspelled.
    pub(crate) is_complete: bool,
    /// Whether all attribute names and values parsed without errors.
    pub(crate) is_well_formed: bool,
    /// The doc comment; empty unless the `doc-comments` feature is enabled.
    pub(crate) docs: String,
    /// Whether there is an `#[expect(dead_code)]`.
    pub(crate) expects_dead_code: bool,
    pub(crate) api_key: Option<i64>,
    pub(crate) versions: Option<Versions>,
    pub(crate) flexible: Option<Versions>,
    pub(crate) response: Option<Type>,
    pub(crate) listeners: Option<Vec<Listener>>,
    pub(crate) header_versions: Option<Vec<HeaderVersion>>,
    pub(crate) log: Option<String>,
    pub(crate) name: Option<String>,
    pub(crate) re_export: Option<Path>,
    pub(crate) tag: Option<i64>,
    pub(crate) tagged_versions: Option<Versions>,
    pub(crate) nullable: Option<Versions>,
    /// Whether `nullable` has the value `empty` in place of a range.
    pub(crate) null_as_empty: bool,
    pub(crate) adapter: Option<Type>,
    pub(crate) none: Option<DefaultLiteral>,
    pub(crate) default: Option<DefaultLiteral>,
    pub(crate) entity: Option<Entity>,
    pub(crate) optimize_for: Option<Goal>,
}

pub(crate) fn parse(attributes: &[Attribute], place: Place, errors: &mut Diagnostics) -> Attrs {
    let mut attrs = Attrs {
        docs: docs(attributes),
        expects_dead_code: attributes.iter().any(expects_dead_code),
        ..Attrs::default()
    };
    let mut entries = Entries::default();
    let is_split = errors.if_none(|errors| {
        attributes.iter().for_each(|attribute| split(attribute, place, &mut entries, errors));
        entries.report_unknown(place, errors);
    });
    attrs.is_complete = is_split.is_some();
    let has_values = errors.if_none(|errors| {
        entries.known.into_iter().for_each(|entry| attrs.add(entry, place, errors));
    });
    attrs.is_well_formed = attrs.is_complete && has_values.is_some();
    attrs
}

fn split(attribute: &Attribute, place: Place, entries: &mut Entries, errors: &mut Diagnostics) {
    match &attribute.meta {
        Meta::List(list) if list.path.is_ident("kafka") => {
            entries::split(list.tokens.clone(), entries, errors);
        }
        meta if meta.path().is_ident("kafka") => {
            errors.report(meta, "expected attributes in parentheses: `#[kafka(…)]`");
        }
        // The derive registers `#[default]` only to report this error. Otherwise rustc would
        // suggest `#[derive(Default)]`, which conflicts with the generated impl.
        meta if meta.path().is_ident("default") => {
            errors.report(meta, "this derive does not read `#[default]`").fix(Fix::manual(match place {
                Place::DataVariant => "write `#[kafka(default)]`",
                _ => "remove it, and write `#[kafka(default = …)]` on each field whose default is not zero or empty",
            }));
        }
        _ => {}
    }
}

fn expects_dead_code(attribute: &Attribute) -> bool {
    let Meta::List(list) = &attribute.meta else { return false };
    let is_lint =
        |token| matches!(token, TokenTree::Ident(lint) if lint == "dead_code" || lint == "unused");
    list.path.is_ident("expect") && list.tokens.clone().into_iter().any(is_lint)
}

fn docs(attributes: &[Attribute]) -> String {
    if !cfg!(feature = "doc-comments") {
        return String::new();
    }
    let docs = attributes.iter().filter(|attribute| attribute.path().is_ident("doc"));
    let lines = docs.filter_map(|doc| {
        let (_, Lit::Str(line)) = literal::in_expr(&doc.meta.require_name_value().ok()?.value)?
        else {
            return None;
        };
        let line = line.value();
        Some(line.trim_prefix(' ').to_owned())
    });
    lines.collect::<Vec<_>>().join("\n").trim().to_owned()
}

impl Attrs {
    fn add(&mut self, entry: Entry, place: Place, errors: &mut Diagnostics) {
        let Entry { key, ident, form, value } = &entry;
        if self.has(*key) {
            errors
                .report(ident, format!("`{key}` is specified twice"))
                .fixes([Fix::RemoveEntry, Fix::manual("remove the first one")]);
            return;
        }
        let expected = if *key == Key::Listeners { Form::List } else { Form::Assignment };
        match form {
            // Validation reports a bare `tagged`, because it can name the next unused tag.
            Form::Flag if key.is_flag() || *key == Key::Tagged => {}
            Form::Flag if *key == Key::Default && place == Place::DataVariant => {}
            _ if key.is_flag() || *key == Key::Default && place == Place::DataVariant => {
                let fixes = hints::flag_with_value(*key, &literal::unquoted(value));
                errors.report(entry.value_or_key(), format!("`{key}` takes no value")).fixes(fixes);
                self.is_complete = false;
                return;
            }
            _ if value.is_empty() => {
                let fixes = hints::missing_value(*key, place);
                errors.report(ident, format!("`{key}` has no value")).fixes(fixes);
            }
            _ if *form != expected => {
                let problem = format!("expected `{}`", key.entry("…"));
                errors.report(value, problem).fixes(Self::syntax_fixes(&entry, place));
            }
            _ => self.parse_value(Value { key: *key, tokens: value, place, errors }),
        }
        self.entries.push(entry);
    }

    /// Suggests fixes for writing `key(value)` instead of `key = value`, or the reverse.
    fn syntax_fixes(Entry { key, value, .. }: &Entry, place: Place) -> Vec<Fix> {
        let mut errors = Diagnostics::default();
        Self::default().parse_value(Value { key: *key, tokens: value, place, errors: &mut errors });
        match errors.all().first() {
            Some(error) => error.fixes.clone(),
            None => vec![Fix::Set(*key, literal::written(value))],
        }
    }

    fn parse_value(&mut self, value: Value<'_>) {
        match value.key {
            Key::ApiKey => self.api_key = value.integer(),
            Key::Versions => self.versions = value.versions(),
            Key::Flexible => self.flexible = value.versions(),
            Key::Response => self.response = value.ty(),
            Key::Listeners => self.listeners = value.listeners(),
            Key::HeaderVersions => self.header_versions = value.header_versions(),
            Key::Log => self.log = value.text(),
            Key::Name => self.name = value.text(),
            Key::Crate => self.re_export = value.path(),
            Key::Tagged => self.tag = value.integer(),
            Key::TaggedVersions => self.tagged_versions = value.versions(),
            Key::Nullable if value.tokens.to_string() == "empty" => self.null_as_empty = true,
            Key::Nullable => self.nullable = value.versions(),
            Key::With => self.adapter = value.ty(),
            Key::Default => self.default = default::parse(value),
            Key::NoneValue => self.none = default::parse(value),
            Key::Entity => self.entity = value.entity(),
            Key::OptimizeFor => self.optimize_for = value.goal(),
            key => debug_assert!(key.is_flag(), "`{key}` has no parser"),
        }
    }

    pub(crate) fn entry(&self, key: Key) -> Option<&Entry> {
        self.entries.iter().find(|entry| entry.key == key)
    }

    pub(crate) fn has(&self, key: Key) -> bool {
        self.entry(key).is_some()
    }

    /// Whether the field has a mistake such as `tagged = "1+"`, whose fix also sets its versions.
    pub(crate) fn has_range_as_tag(&self) -> bool {
        let invalid = self.entry(Key::Tagged).filter(|_| self.tag.is_none());
        invalid.is_some_and(|entry| hints::range_as_tag(&literal::unquoted(&entry.value)).is_some())
    }

    /// Returns the field's `none` or `optional` attribute, if present. These attributes make a Rust
    /// `None` stand for a sentinel value or an absent field, instead of null.
    pub(crate) fn absence(&self) -> Option<&Entry> {
        self.entry(Key::NoneValue).or_else(|| self.entry(Key::Optional))
    }

    /// Returns the field's `none` or `default` attribute and its parsed value.
    pub(crate) fn declared_default(&self) -> Option<(&Entry, &DefaultLiteral)> {
        match self.entry(Key::NoneValue) {
            Some(entry) => Some((entry, self.none.as_ref()?)),
            None => self.entry(Key::Default).zip(self.default.as_ref()),
        }
    }

    /// Iterates over the message kind attributes, such as `request`.
    pub(crate) fn kinds(&self) -> impl Iterator<Item = (Kind, &Entry)> {
        self.entries.iter().filter_map(|entry| match entry.key {
            Key::Kind(kind) => Some((kind, entry)),
            _ => None,
        })
    }

    /// Wraps the parsed `value` of attribute `key` in a `Fact`, the input type of `kafka-rules`.
    pub(crate) fn fact<T>(&self, key: Key, value: Option<T>) -> Fact<T> {
        match value {
            Some(value) => Fact::Is(value),
            None if self.has(key) => Fact::Unknown,
            None => Fact::Absent,
        }
    }

    /// The tokens that a rule violation points at, if the attribute is present.
    pub(crate) fn tokens_at(&self, at: At) -> Option<TokenStream> {
        let entry = self.entry(Key::from_rule(at.key())?)?;
        Some(match at {
            At::Key(_) => entry.ident.to_token_stream(),
            At::Value(_) => entry.value_or_key(),
        })
    }
}
