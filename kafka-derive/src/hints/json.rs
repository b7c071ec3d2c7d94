//! Translates entries pasted from Kafka's JSON schemas into attribute syntax.

use super::keys::{alias, has_no_key};
use super::nearest::normalize;
use super::values::listeners;
use crate::diagnostic::Fix;
use crate::keys::Key;
use crate::model::Kind;

/// Suggests fixes for JSON that was pasted into `#[kafka(…)]`. Each item in `entries` is a
/// property's name without quotes, and its value as written.
pub(crate) fn pasted_json(entries: &[(String, String)]) -> [Fix; 2] {
    let ours: Vec<_> = entries.iter().filter_map(|(name, value)| entry(name, value)).collect();
    let rewritten = match ours.is_empty() {
        true => "remove this".to_owned(),
        false => format!("write `{}`", ours.join(", ")),
    };
    [Fix::manual(rewritten), Fix::manual("convert the schema file with `kafka-wire import-schema`")]
}

/// Translates one JSON property into an attribute. Returns `None` if the property needs no
/// attribute.
fn entry(name: &str, value: &str) -> Option<String> {
    let word = normalize(name);
    let text = value.trim_matches('"');
    if word == "type" {
        return Kind::named(text).map(|kind| Key::Kind(kind).to_string());
    }
    if has_no_key(&word) {
        return None;
    }

    let named = Key::named(name, !value.is_empty()).or_else(|| alias(&word));
    let Some(key) = named.or_else(|| Key::all().find(|key| normalize(key.name()) == word)) else {
        return Some(format!("{name} = {value}"));
    };
    Some(match key {
        _ if key.is_flag() => (text != "false").then(|| key.to_string())?,
        Key::ApiKey | Key::Tagged => key.entry(text),
        Key::Default if text == "null" => key.entry(text),
        // Whether the quotes stay depends on the field's type, which is unknown here.
        Key::Default if text != value => key.entry("…"),
        Key::Listeners => match listeners(value) {
            Fix::Set(_, names) => key.entry(&names),
            _ => key.entry("…"),
        },
        _ => key.entry(value),
    })
}
