//! Hints for attributes that are unknown, misplaced or missing.

use super::nearest::{nearest, normalize};
use crate::diagnostic::Fix;
use crate::keys::{Key, Place};
use crate::model::{Kind, Versions};

/// Attribute aliases from Kafka's JSON and from serde. Case and underscores are ignored.
const ALIASES: &[(Key, &[&str])] = &[
    (Key::Versions, &["validVersions"]),
    (Key::Flexible, &["flexibleVersions"]),
    (Key::Nullable, &["nullableVersions"]),
    (Key::Entity, &["entityType"]),
    (Key::Tagged, &["tag", "tagId"]),
    (Key::Default, &["defaultValue"]),
    (Key::NoneValue, &["sentinel", "noneValue", "noneIf"]),
    (Key::Skip, &["skipped", "transient"]),
    (Key::Setters, &["builder"]),
    (Key::Name, &["rename"]),
    (Key::Replaces, &["override", "overrides"]),
    (Key::Fallback, &["other", "unknown"]),
];

/// Names from Kafka's JSON or serde that have no equivalent attribute here. Each row holds the
/// name, an explanation, and text to append to the "remove it" suggestion.
const WITHOUT_KEY: &[(&str, &str, &str)] = &[
    ("about", "use a doc comment for descriptions", ""),
    ("type", "the Rust type decides the wire type", ""),
    (
        "zeroCopy",
        "`Bytes` and `&'a [u8]` fields support zero-copy decoding without an attribute",
        "",
    ),
    ("deprecatedVersions", "it does not affect the wire format", ""),
    ("fields", "nested fields belong in a separate struct", ""),
    ("commonStructs", "declare each as a separate struct", ""),
    ("flatten", "a nested struct has its own tag section", ", and write that struct's fields here"),
];

/// Attributes that other derives use to customize a field's encoding.
const OWN_CODEC: &[&str] = &["serializewith", "deserializewith", "codec", "varint"];

/// Attributes that other derives use to convert a field to another type.
const CONVERSION: &[&str] = &["as", "into", "tryfrom", "tryinto", "map", "trymap"];

/// Attribute names that other crates use for a field's first version.
const FIRST_VERSION: &[&str] = &[
    "since",
    "min",
    "minversion",
    "apiminversion",
    "firstversion",
    "fromversion",
    "added",
    "addedin",
];
const LAST_VERSION: &[&str] =
    &["until", "max", "maxversion", "apimaxversion", "lastversion", "toversion"];
const FIRST_FLEXIBLE: &[&str] = &[
    "compact",
    "compactsince",
    "flexiblesince",
    "flexiblefrom",
    "firstflexible",
    "minflexibleversion",
];

/// Returns the error message and fixes for the unknown attribute `name`. `value` is the attribute's
/// value without quotes.
pub(crate) fn unknown_key(name: &str, value: Option<&str>, place: Place) -> (String, Vec<Fix>) {
    let problem = format!("unknown attribute `{name}`");
    let word = normalize(name);
    if let Some(fix) = rewritten_entry(&word, value, place) {
        return (problem, vec![fix]);
    }
    if place == Place::Field && matches!(word.as_str(), "ignore" | "ignored") {
        let skip = Fix::Rename(Key::Skip).when("to keep the field off the wire");
        let ignorable = Fix::Rename(Key::Ignorable)
            .when("to drop its value only in versions without the field");
        return (problem, vec![skip, ignorable]);
    }
    if is_conversion(name) && value.is_some() {
        let suggestion = "write `with = …` and name a type that implements `kafka_wire::Adapter`, such as `kafka_wire::Millis`";
        return (format!("{problem}: conversions use an adapter"), vec![Fix::manual(suggestion)]);
    }
    if OWN_CODEC.contains(&word.as_str()) {
        let suggestion = "write `with = …` and name an `Adapter`, or give the field a type with its own `Codec` (see \"Writing a `Codec`\" in ATTRIBUTES.md, the docs of this derive)";
        return (
            format!("{problem}: the field's type determines its encoding"),
            vec![Fix::manual(suggestion)],
        );
    }
    if let Some((_, reason, also)) = WITHOUT_KEY.iter().find(|(name, ..)| normalize(name) == word) {
        let fix = Fix::Sentence(format!("remove it{also}"), vec![Fix::RemoveEntry]);
        return (format!("{problem}: {reason}"), vec![fix]);
    }
    let here = || Key::all().filter(|key| key.belongs_on(place));
    let alias = alias(&word).filter(|key| key.belongs_on(place));
    if let Some(key) = alias.or_else(|| nearest(name, here(), Key::name)) {
        return (problem, vec![Fix::Rename(key)]);
    }
    let mut names: Vec<_> =
        here().map(|key| if let Key::Kind(_) = key { "a kind" } else { key.name() }).collect();
    names.dedup();
    let suggestion =
        "write one of these, or remove it if it does not affect the wire format".to_owned();
    let fix = Fix::Sentence(suggestion, vec![Fix::RemoveEntry]);
    (format!("{problem} ({place} takes: {})", names.join(", ")), vec![fix])
}

/// Finds the attribute for which `word` is an alias. `word` must be in lower case, without
/// underscores.
pub(super) fn alias(word: &str) -> Option<Key> {
    let row = ALIASES.iter().find(|(_, names)| names.iter().any(|name| normalize(name) == word));
    row.map(|(key, _)| *key)
}

/// Whether the normalized name `word` is known to have no equivalent attribute.
pub(super) fn has_no_key(word: &str) -> bool {
    WITHOUT_KEY.iter().any(|(name, ..)| normalize(name) == word)
}

/// Suggests a single range for a pair of attributes such as `since` and `until`.
pub(crate) fn since_and_until(since: &str, until: &str) -> Fix {
    match format!("{since}-{until}").parse::<Versions>() {
        Ok(range) => Fix::manual(format!(
            "write `versions = \"{range}\"` instead of both, if version {until} is included"
        )),
        Err(_) => Fix::manual("write `versions` with a range in quotes instead of both"),
    }
}

pub(crate) fn is_conversion(name: &str) -> bool {
    CONVERSION.contains(&normalize(name).as_str())
}

pub(crate) fn is_first_version(name: &str) -> bool {
    FIRST_VERSION.contains(&normalize(name).as_str())
}

pub(crate) fn is_last_version(name: &str) -> bool {
    LAST_VERSION.contains(&normalize(name).as_str())
}

/// Translates an attribute from another crate, such as `since = 2`, rewriting both its name and its
/// value. Uses a placeholder if the value is not a number.
fn rewritten_entry(word: &str, value: Option<&str>, place: Place) -> Option<Fix> {
    let version = value.and_then(|value| value.parse::<i32>().ok()).filter(|version| *version >= 0);
    let range = |key: Key, form: &str, known: Option<String>| match known {
        Some(range) => Fix::set_quoted(key, range).instead_of_entry(),
        None => Fix::manual(format!("write `{key} = \"{form}\"` instead")),
    };
    let from = |key| range(key, "N+", version.map(|first| format!("{first}+")));
    let up_to =
        |last: Option<i32>| range(Key::Versions, "0-N", last.map(|last| format!("0-{last}")));

    Some(match word {
        _ if FIRST_VERSION.contains(&word) => from(Key::Versions),
        _ if LAST_VERSION.contains(&word) => up_to(version).when("if the last version is included"),
        "removed" | "removedin" => up_to(version.map(|next| next - 1).filter(|last| *last >= 0)),
        "nullablesince" | "nullablefrom" => from(Key::Nullable),
        "taggedsince" | "taggedfrom" => from(Key::TaggedVersions),
        "compact" if value == Some("false") => range(Key::Flexible, "", Some("none".to_owned())),
        _ if FIRST_FLEXIBLE.contains(&word) && place == Place::Struct => from(Key::Flexible),
        _ if FIRST_FLEXIBLE.contains(&word) => Fix::manual(
            "write `flexible = \"N+\"` on the message instead, which makes all its lengths compact",
        ),
        "skipserializingif" | "skipif" => Fix::manual(
            "write `versions` if only some versions have the field, or `tagged` to omit its default, \
             such as the `None` of a nullable field; add `optional` only to a tagged field that is \
             not nullable; an untagged field is always encoded",
        ),
        "type" if place == Place::Struct => {
            Fix::Set(Key::Kind(Kind::named(value?)?), String::new()).instead_of_entry()
        }
        _ => return None,
    })
}

/// Suggests fixes for the attribute `key`, which was found on a `place` where it is not allowed.
pub(crate) fn misplaced_key(key: Key, place: Place) -> Vec<Fix> {
    let suggestion = match place {
        Place::Enum if key == Key::Kind(Kind::Request) => return vec![Fix::Rename(Key::Requests)],
        Place::Field if key.belongs_on(Place::Struct) => "move it to the struct",
        Place::Struct | Place::DataVariant if key.belongs_on(Place::Field) => "move it to a field",
        Place::NewtypeField if key.belongs_on(Place::Newtype) => "move it to the struct",
        Place::Newtype
        | Place::NewtypeField
        | Place::InnerField
        | Place::Enum
        | Place::DataEnum
            if key.belongs_on(Place::Field) =>
        {
            "move it to each field that holds this type"
        }
        Place::Skipped if key.belongs_on(Place::Field) => {
            return vec![Fix::RemoveEntry, Fix::Remove(Key::Skip).when("to encode the field")];
        }
        _ => return vec![Fix::RemoveEntry],
    };
    vec![Fix::manual(suggestion), Fix::RemoveEntry]
}

/// Suggests adding a message kind, such as `request`, to a struct that has none. `keys` lists the
/// struct's attributes that are valid only on messages.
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
