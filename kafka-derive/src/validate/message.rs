//! Validates the struct-level attributes of messages and nested structs.

use kafka_rules::facts::{self, Fact};
use kafka_rules::message::{OF_MESSAGE, OF_NAME_AND_KEY, api_name};
use kafka_rules::{At, Key as Property, Syntax, between};
use quote::ToTokens;
use syn::Type;

use crate::diagnostic::{Diagnostics, Fix};
use crate::hints;
use crate::keys::Key;
use crate::model::{Kind, Message, Role, Versions};
use crate::parse::{Attrs, Entry, Item};
use crate::types::{self, bare, classify, lifetimes, names_owner, renamed, spelled};

/// The validated struct-level attributes. A range is `None` if it is unknown.
pub(super) struct Head {
    pub(super) role: Role,
    pub(super) message: Option<Message>,
    pub(super) versions: Option<Versions>,
    pub(super) flexible: Option<Versions>,
}

/// Validates the struct-level attributes. `name` is the struct's schema name, or `None` if the name
/// is invalid.
pub(super) fn check(item: &Item<'_>, name: Option<&str>, errors: &mut Diagnostics) -> Head {
    let attrs = &item.attrs;
    let unknown = Head { role: Role::AnyMessage, message: None, versions: None, flexible: None };
    let kinds: Vec<_> = attrs.kinds().collect();
    match kinds.as_slice() {
        [(kind, entry)] => check_message(item, *kind, entry, name, errors),
        [] if !attrs.is_complete || !check_no_message_keys(attrs, errors) => unknown,
        [] => Head { role: Role::Field, versions: check_nested_versions(attrs, errors), ..unknown },
        [(first, _), others @ ..] => {
            others.iter().for_each(|(_, other)| report_second_kind(item, *first, other, errors));
            unknown
        }
    }
}

fn report_second_kind(item: &Item<'_>, first: Kind, second: &Entry, errors: &mut Diagnostics) {
    let problem = format!(
        "a message can have only one kind, and this one is already a `{}`",
        Key::Kind(first)
    );
    let error = errors.report(&second.ident, problem);
    if (first, second.key) == (Kind::Request, Key::Kind(Kind::Response))
        && !item.attrs.has(Key::Response)
        && item.syntax.ident.to_string().ends_with("Request")
    {
        error.fix(Fix::Set(Key::Response, response_name(item)).instead_of_entry());
    }
    error.fixes([Fix::Remove(second.key), Fix::Remove(Key::Kind(first))]);
}

/// The conventional response name for a request: `FooResponse` for `FooRequest`.
fn response_name(item: &Item<'_>) -> String {
    format!("{}Response", api_name(&item.syntax.ident.to_string()))
}

/// Reports message-only attributes on a struct without a kind. Returns `true` if there are none.
fn check_no_message_keys(attrs: &Attrs, errors: &mut Diagnostics) -> bool {
    let entries = || attrs.entries.iter().filter(|entry| entry.key.is_for_messages());
    let Some(Entry { key, ident, .. }) = entries().next() else { return true };
    let keys: Vec<_> = entries().map(|entry| entry.key).collect();
    errors
        .report(ident, format!("`{key}` belongs on a message, but this struct has no message kind"))
        .fix(hints::missing_kind(&keys))
        .fixes((keys.len() == 1).then_some(Fix::Remove(*key)));
    false
}

fn check_nested_versions(attrs: &Attrs, errors: &mut Diagnostics) -> Option<Versions> {
    if !attrs.has(Key::Versions) {
        return Some(Versions::ALL);
    }
    let Some(verdict) = between::no_version(attrs.versions?, Syntax::Attribute) else {
        return attrs.versions;
    };
    errors.report_rule(attrs.tokens_at(verdict.at), "a_struct_has_versions", &verdict.text);
    None
}

/// A placeholder for the topic name when the `log` attribute is invalid or may be misspelled. The
/// checks that compare record types ignore this name.
const UNKNOWN_LOG: &str = "";

fn check_message(
    item: &Item<'_>,
    kind: Kind,
    kind_entry: &Entry,
    name: Option<&str>,
    errors: &mut Diagnostics,
) -> Head {
    let attrs = &item.attrs;
    let facts = facts(item, kind, name);
    let mut wrong = Vec::new();
    for group in OF_NAME_AND_KEY.iter().chain(OF_MESSAGE) {
        let broken = group.rules.iter().find_map(|rule| Some((rule.name, (rule.check)(&facts)?)));
        let Some((rule, verdict)) = broken else { continue };
        let at = match verdict.at {
            // The missing attribute may be the one that failed to parse.
            At::Key(Property::Kind) if !attrs.is_complete => continue,
            At::Key(Property::Kind) => kind_entry.ident.to_token_stream(),
            at => attrs.tokens_at(at).unwrap_or_else(|| item.syntax.ident.to_token_stream()),
        };
        errors.report_rule(at, rule, &verdict.text);
        wrong.push(verdict.at);
    }
    let is_right = |property| wrong.iter().all(|at| at.key() != property);
    let flexible = match kind {
        Kind::CoordinatorKey => Some(Versions::NONE),
        _ => attrs.flexible.filter(|_| is_right(Property::Flexible)),
    };
    let response = attrs.response.as_ref().filter(|_| kind == Kind::Request);
    let response =
        response.filter(|ty| errors.if_none(|errors| check_response(item, ty, errors)).is_some());
    let log = attrs.log.clone().filter(|_| is_right(Property::Log));
    let may_have_log = attrs.has(Key::Log) || !attrs.is_complete;
    let header_versions =
        attrs.header_versions.clone().filter(|_| is_right(Property::HeaderVersions));
    let message = Message {
        kind,
        api_key: attrs
            .api_key
            .filter(|_| is_right(Property::ApiKey))
            .and_then(|api_key| api_key.try_into().ok()),
        // Assume that all versions are flexible, which avoids follow-on errors on fields.
        flexible: flexible.unwrap_or(Versions::ALL),
        response: response.cloned(),
        listeners: attrs.listeners.clone().unwrap_or_default(),
        latest_version_unstable: attrs.has(Key::LatestVersionUnstable),
        log: log.or_else(|| may_have_log.then(|| UNKNOWN_LOG.to_owned())),
        header_versions: header_versions.unwrap_or_default(),
    };
    let versions = attrs.versions.filter(|_| is_right(Property::ValidVersions));
    // If an attribute or the name does not fit the kind, the kind may be the mistake.
    let contradicts_kind = |at: &At| match at {
        At::Key(property) => *property != Property::Kind,
        At::Value(property) => *property == Property::Name,
    };
    let is_certain = response.is_some() || !wrong.iter().any(contradicts_kind);
    let role = if is_certain { Role::Message(kind) } else { Role::AnyMessage };
    Head { role, message: Some(message), versions, flexible }
}

fn facts<'a>(item: &'a Item<'_>, kind: Kind, name: Option<&'a str>) -> facts::Message<'a> {
    let attrs = &item.attrs;
    let of_fields = item.fields.iter().map(|field| &field.attrs);
    let ranges =
        of_fields.flat_map(|attrs| [attrs.versions, attrs.tagged_versions, attrs.nullable]);
    let ranges = ranges.chain([attrs.flexible]).flatten().filter(|range| !range.is_empty());
    facts::Message {
        syntax: Syntax::Attribute,
        kind,
        name: name.filter(|_| attrs.is_complete),
        api_key: attrs.fact(Key::ApiKey, attrs.api_key),
        versions: attrs.fact(Key::Versions, attrs.versions),
        flexible: match attrs.fact(Key::Flexible, attrs.flexible) {
            Fact::Absent if !attrs.is_complete => Fact::Unknown,
            flexible => flexible,
        },
        newest: ranges
            .map(|range| if range.is_open_ended() { range.min() } else { range.max() })
            .max(),
        first_tagged: first_tagged_version(item),
        response: attrs.has(Key::Response),
        listeners: attrs.has(Key::Listeners),
        latest_version_unstable: attrs.has(Key::LatestVersionUnstable),
        log: attrs.fact(Key::Log, attrs.log.as_deref()),
        header_versions: attrs.fact(Key::HeaderVersions, attrs.header_versions.as_deref()),
    }
}

/// The first version in which any field of the struct is tagged.
pub(super) fn first_tagged_version(item: &Item<'_>) -> Option<i16> {
    let tagged =
        item.fields.iter().map(|field| &field.attrs).filter(|attrs| attrs.has(Key::Tagged));
    let ranges =
        tagged.map(|attrs| attrs.tagged_versions.or(attrs.versions).unwrap_or(Versions::ALL));
    ranges.filter(|range| !range.is_empty()).map(Versions::min).min()
}

/// Checks the `response = …` type syntactically. rustc checks that it implements `Response`.
fn check_response(item: &Item<'_>, ty: &Type, errors: &mut Diagnostics) {
    let usual = || Fix::Set(Key::Response, response_name(item));
    let is_path = matches!(bare(ty), Type::Path(_) | Type::Macro(_) | Type::Verbatim(_));
    let generics = &item.syntax.generics;
    let is_declared = |name: &syn::Ident| {
        name == "static" || generics.lifetimes().any(|param| param.lifetime.ident == *name)
    };
    if !is_path || !matches!(classify(ty), types::Kind::Other) {
        errors.report(ty, format!("`{}` is not a response struct", spelled(ty))).fix(usual());
    } else if let Some(response) = renamed(ty, "Request", "Response") {
        errors
            .report(ty, format!("expected a response type, but `{}` is a request", spelled(ty)))
            .fix(Fix::Set(Key::Response, response));
    } else if names_owner(ty, &item.syntax.ident) {
        errors.report(ty, "a request cannot be its own response").fix(usual());
    } else if let Some(name) = lifetimes(ty).into_iter().flatten().find(|name| !is_declared(name)) {
        errors
            .report(&name, format!("the request does not declare `'{name}`"))
            .fix(Fix::manual("write one of the request's lifetime parameters, or `'static`"));
    }
}
