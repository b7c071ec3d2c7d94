//! Hints for keys that are unknown, misplaced or missing.

use super::nearest::{nearest, normalize};
use crate::diagnostic::Fix;
use crate::keys::{Key, Place};
use crate::model::{Kind, Versions};

/// Other names of keys, from Kafka's JSON and from serde. Case and underscores do not matter.
const ALIASES: &[(Key, &[&str])] = &[
    (Key::Versions, &["validVersions"]),
    (Key::Flexible, &["flexibleVersions"]),
    (Key::Nullable, &["nullableVersions"]),
    (Key::Entity, &["entityType"]),
    (Key::Tagged, &["tag"]),
    (Key::Name, &["rename"]),
    (Key::Replaces, &["override", "overrides"]),
    (Key::Fallback, &["other", "unknown"]),
];

/// Names that have no key: why, and what to do besides removing them.
const WITHOUT_KEY: &[(&str, &str, &str)] = &[
    ("about", "doc comments describe an item", ""),
    ("type", "the Rust type decides the wire type", ""),
    ("zeroCopy", "the type decides: `Bytes` shares, and `&'a [u8]` borrows", ""),
    ("deprecatedVersions", "it changes no byte", ""),
    ("fields", "nested fields are a struct of their own", ""),
    ("commonStructs", "each is a struct of its own", ""),
    ("skip", "everything in the type is on the wire", ", and keep this outside the type"),
    ("flatten", "a nested struct has its own tag section", ", and write that struct's fields here"),
];

/// Keys with which other derives change the bytes of a field.
const OWN_CODEC: &[&str] = &["with", "serializewith", "deserializewith", "varint"];

/// The problem of the unknown key `name`, and its fixes. `value` is its value without quotes.
pub(crate) fn unknown_key(name: &str, value: Option<&str>, place: Place) -> (String, Vec<Fix>) {
    let (problem, word) = (format!("unknown key `{name}`"), normalize(name));
    if let Some(fix) = value.and_then(|value| rewritten_entry(&word, value, place)) {
        return (problem, vec![fix.instead_of_entry()]);
    }
    if OWN_CODEC.contains(&word.as_str()) {
        let advice = "remove it, and give the field a type with its own `Codec` (see \"Writing a `Codec`\" in ATTRIBUTES.md, the docs of this derive)";
        return (format!("{problem}: the type decides the bytes"), vec![Fix::manual(advice)]);
    }
    if let Some((_, why, also)) = WITHOUT_KEY.iter().find(|(name, ..)| normalize(name) == word) {
        let fix = Fix::Sentence(format!("remove it{also}"), vec![Fix::RemoveEntry]);
        return (format!("{problem}: {why}"), vec![fix]);
    }
    let here = || Key::all().filter(|key| key.belongs_on(place));
    let alias = alias(&word).filter(|key| key.belongs_on(place));
    if let Some(key) = alias.or_else(|| nearest(name, here(), Key::name)) {
        return (problem, vec![Fix::Rename(key)]);
    }
    let mut names: Vec<_> =
        here().map(|key| if let Key::Kind(_) = key { "a kind" } else { key.name() }).collect();
    names.dedup();
    (format!("{problem} ({place} takes: {})", names.join(", ")), vec![Fix::RemoveEntry])
}

/// The key that has `word` as another name. The word is normalized.
pub(super) fn alias(word: &str) -> Option<Key> {
    let row = ALIASES.iter().find(|(_, names)| names.iter().any(|name| normalize(name) == word));
    row.map(|(key, _)| *key)
}

/// Whether `word` is a name that needs no key. The word is normalized.
pub(super) fn has_no_key(word: &str) -> bool {
    WITHOUT_KEY.iter().any(|(name, ..)| normalize(name) == word)
}

/// The one fix for the values of `since` and `until`.
pub(crate) fn since_and_until(since: &str, until: &str) -> Fix {
    match format!("{since}-{until}").parse::<Versions>() {
        Ok(range) => Fix::manual(format!("write `versions = \"{range}\"` instead of both")),
        Err(_) => Fix::manual("write `versions` with a range in quotes instead of both"),
    }
}

/// The key and value for an entry whose value changes with its key.
fn rewritten_entry(word: &str, value: &str, place: Place) -> Option<Fix> {
    let version = || value.parse::<u16>().ok();
    match word {
        "since" => Some(Fix::set_quoted(Key::Versions, format!("{}+", version()?))),
        "until" => Some(Fix::set_quoted(Key::Versions, format!("0-{}", version()?))),
        "type" if place == Place::Struct => {
            Some(Fix::Set(Key::Kind(Kind::named(value)?), String::new()))
        }
        _ => None,
    }
}

/// The fixes for a key that does not belong on `place`.
pub(crate) fn misplaced_key(key: Key, place: Place) -> Vec<Fix> {
    let advice = match place {
        Place::Enum if key == Key::Kind(Kind::Request) => return vec![Fix::Rename(Key::Requests)],
        Place::Field if key.belongs_on(Place::Struct) => "move it to the struct",
        Place::Struct if key.belongs_on(Place::Field) => "move it to a field",
        Place::Newtype | Place::InnerField | Place::Enum if key.belongs_on(Place::Field) => {
            "move it to each field that holds this type"
        }
        _ => return vec![Fix::RemoveEntry],
    };
    vec![Fix::manual(advice), Fix::RemoveEntry]
}

/// The fix for a struct that has `keys` of a message, and no kind.
pub(crate) fn missing_kind(keys: &[Key]) -> Fix {
    let add = |kind| Fix::Set(Key::Kind(kind), String::new());
    match keys {
        _ if keys.iter().any(|key| key.is_for_requests()) => add(Kind::Request),
        [Key::Flexible] => add(Kind::Data),
        _ => Fix::manual(
            "add its kind: `request`, `response`, `metadata`, `coordinator_key` or `coordinator_value`",
        ),
    }
}
