//! Hints for values that are missing or written in another notation.

use kafka_rules::{Json, Primitive};

use super::nearest::{nearest, normalize};
use crate::diagnostic::Fix;
use crate::keys::{Key, Place};
use crate::model::{Entity, Listener, Versions};

/// Suggests the general form of a value for the attribute `key`. This is used when the intended
/// value cannot be inferred. The suggestion contains no example value, because users would copy it.
pub(crate) fn form(key: Key) -> Fix {
    let form = match key {
        Key::ApiKey => "`api_key = <number>` with the number of the API or record type",
        Key::Tagged => "`tagged = <tag>` with the field's tag from the schema",
        Key::Versions | Key::Nullable => "a range in quotes, as \"N\", \"N-M\" or \"N+\"",
        Key::Flexible => {
            "`flexible = \"<first>+\"` with the first flexible version, or `flexible = \"none\"` if there is none"
        }
        Key::TaggedVersions => "a range in quotes, as \"N+\"",
        Key::HeaderVersions => "ascending pairs in quotes, as \"RANGE: HEADER, RANGE: HEADER\"",
        Key::Response => "the name of the response struct",
        Key::With => "the name of a type that implements `Adapter`",
        Key::Listeners => "`broker`, `controller` or both in parentheses",
        Key::Log => "the topic's name in quotes",
        Key::Name => "the schema's name in quotes",
        Key::Crate => "the path to the `kafka_wire` crate",
        Key::Entity => "an entity type in quotes",
        Key::OptimizeFor => "`speed` or `code_size`",
        Key::NoneValue => "`none = <value>` with the wire value that peers send for `None`",
        _ => "`default = <value>` with the schema's default as a literal",
    };
    Fix::manual(format!("write {form}"))
}

/// Suggests the form of `none` for the wire type `ty`. For a UUID, the suggestion also spells the
/// zero UUID, because Kafka's base64 notation is hard to guess.
pub(crate) fn none_form(ty: Primitive) -> Fix {
    let fix = form(Key::NoneValue);
    match ty {
        Primitive::Uuid => fix.when(&format!("(the zero UUID is `{ZERO_UUID}`)")),
        _ => fix,
    }
}

/// Suggests `tagged_versions` if `text`, the value of `tagged`, is an open-ended version range.
pub(crate) fn range_as_tag(text: &str) -> Option<Fix> {
    let range = text.parse::<Versions>().ok().filter(|_| text.ends_with('+'))?;
    Some(Fix::manual(format!(
        "write `tagged = <tag>, tagged_versions = \"{range}\"` with the field's tag from the schema"
    )))
}

pub(crate) fn missing_value(key: Key, place: Place) -> Vec<Fix> {
    match key {
        // A serde-style `default` without a value is redundant, because the derive already uses the
        // type's default.
        Key::Default => vec![Fix::Remove(key).when("for zero, empty or null"), form(key)],
        _ => switched(key, place, "true").unwrap_or_else(|| vec![form(key)]),
    }
}

/// Suggests fixes for a version range attribute that was set to `true` or `false`.
pub(crate) fn switched(key: Key, place: Place, value: &str) -> Option<Vec<Fix>> {
    let remove = Fix::Remove(key);
    Some(match (key, value) {
        (Key::Flexible, "false") => vec![Fix::set_quoted(key, Versions::NONE)],
        (Key::Flexible, "true") if place == Place::Field => {
            vec![remove.when("to use the message's flexible versions")]
        }
        (Key::Nullable, "true") => {
            vec![remove.when("and use an `Option`, which is nullable by itself"), null_as_empty()]
        }
        (Key::Nullable, "false") => vec![remove.when("and use a type without `Option`")],
        _ => return None,
    })
}

pub(crate) fn null_as_empty() -> Fix {
    Fix::Set(Key::Nullable, "empty".to_owned())
        .when("to decode null as empty if both mean the same")
}

/// Suggests fixes for an attribute that takes no value but was given one, as in `skip = true`. The
/// fixes preserve what the user probably meant by the value.
pub(crate) fn flag_with_value(key: Key, value: &str) -> Vec<Fix> {
    let flag = Fix::Set(key, String::new());
    let ranges = version_range(Key::Versions, value);
    match (key, ranges.first()) {
        _ if value == "false" => vec![Fix::RemoveEntry],
        (Key::Optional, _) if value.parse::<i64>().is_ok_and(i64::is_negative) => {
            vec![Fix::Set(Key::NoneValue, value.to_owned()).instead_of_entry()]
        }
        // Dropping the value would add the field to all versions.
        (Key::Optional, Some(versions @ Fix::Set(_, range))) => {
            let suggestion = format!(
                "write `optional, versions = {range}` if only those versions have the field"
            );
            vec![
                Fix::Sentence(suggestion, vec![Fix::RemoveEntry, flag, versions.clone()]),
                form(Key::NoneValue),
            ]
        }
        (Key::Optional, _) if value != "true" => {
            vec![flag.instead_of_entry().when("if `None` means absent"), form(Key::NoneValue)]
        }
        // Dropping the value would remove the field from all versions.
        (Key::Skip, _) if value != "true" => {
            vec![Fix::manual("write `versions` with the versions that have the field instead")]
        }
        _ => vec![flag.instead_of_entry()],
    }
}

/// Converts the numbers in a range notation to the lowest and highest version.
type Bounds = fn(i32, i32) -> (i32, i32);

const NO_END: i32 = i16::MAX as i32;

/// Range notations that users may try, with `#` in place of each number.
const RANGES: &[(&[&str], Bounds)] = &[
    (&["#", "#+", "#-", "#..", ">=#"], |first, _| (first, NO_END)),
    (&["#"], |only, _| (only, only)),
    (&[">#"], |before, _| (before + 1, NO_END)),
    (&["<=#", "..=#"], |last, _| (0, last)),
    (&["<#", "..#"], |end, _| (0, end - 1)),
    (&["#-#", "#..=#"], |one, other| (one.min(other), one.max(other))),
    (&["#..#"], |first, end| (first, end - 1)),
];

/// Suggests Kafka version ranges for `text`, which is a range in another notation, such as `0..=3`.
/// If `text` is ambiguous, each possible meaning is suggested.
pub(crate) fn version_range(key: Key, text: &str) -> Vec<Fix> {
    let text = text.to_lowercase().replace([' ', 'v'], "");
    if text == "none" {
        return vec![Fix::set_quoted(key, Versions::NONE)];
    }
    let mut notation = text.replace(|c: char| c.is_ascii_digit(), "#");
    while notation.contains("##") {
        notation = notation.replace("##", "#");
    }
    let numbers = text.split(|c: char| !c.is_ascii_digit()).filter(|digits| !digits.is_empty());
    let Ok(numbers) = numbers.map(str::parse).collect::<Result<Vec<i16>, _>>() else {
        return Vec::new();
    };
    let number = |index| numbers.get(index).copied().map_or(0, i32::from);
    let rows = RANGES.iter().filter(|(notations, _)| notations.contains(&notation.as_str()));
    let ranges = rows.filter_map(|(_, bounds)| {
        let (min, max) = bounds(number(0), number(1));
        Some(Versions::new(min.try_into().ok()?, max.try_into().ok()?))
    });
    ranges.filter(|range| !range.is_empty()).map(|range| Fix::set_quoted(key, range)).collect()
}

pub(crate) fn entity(word: &str) -> Vec<Fix> {
    let entities = || Entity::ALL.iter().copied();
    let start = normalize(word);
    let longer =
        entities().find(|entity| start.len() > 3 && normalize(entity.as_str()).starts_with(&start));
    match longer.or_else(|| nearest(word, entities(), Entity::as_str)) {
        Some(entity) => vec![Fix::set_quoted(Key::Entity, entity.as_str())],
        None => {
            let names: Vec<_> = entities().map(Entity::as_str).collect();
            vec![
                Fix::manual(format!("write one of {}", names.join(", "))),
                Fix::Remove(Key::Entity),
            ]
        }
    }
}

/// Suggests the listeners whose names are closest to `words`.
pub(crate) fn listeners(words: &str) -> Fix {
    let words = words.split(|c: char| !c.is_alphanumeric() && c != '_');
    let listeners = || Listener::ALL.iter().copied();
    let near: Vec<_> =
        words.filter_map(|word| nearest(word, listeners(), Listener::as_str)).collect();
    let names: Vec<_> =
        listeners().filter(|listener| near.contains(listener)).map(Listener::as_str).collect();
    match names.is_empty() {
        true => form(Key::Listeners),
        false => Fix::Set(Key::Listeners, names.join(", ")),
    }
}

const ZERO_UUID: &str = "\"AAAAAAAAAAAAAAAAAAAAAA\"";

/// Maps each default value to the alternative spellings that users may try.
const DEFAULTS: &[(&str, &[&str])] = &[
    ("null", &["None", "Option::None", "Null", "NULL", "nil", "none"]),
    ("empty", &["Empty", "[]", "vec![]", "Vec::new()", "String::new()"]),
    ("true", &["True", "TRUE"]),
    ("false", &["False", "FALSE"]),
    (ZERO_UUID, &["Uuid::nil()", "uuid::Uuid::nil()"]),
    ("NaN", &["nan", "NAN", "f64::NAN"]),
    ("Infinity", &["inf", "f64::INFINITY"]),
    ("-Infinity", &["-inf", "f64::NEG_INFINITY"]),
];

pub(crate) fn default_word(word: &str) -> Option<&'static str> {
    DEFAULTS.iter().find(|(_, others)| others.contains(&word)).map(|(default, _)| *default)
}

/// Suggests removing the quotes from a number or bool default. `text` is interpreted as in Kafka's
/// JSON schemas, where every default is a string.
pub(crate) fn unquoted_default(key: Key, text: &str, ty: Primitive) -> Option<Fix> {
    let value = match (ty.json(), text) {
        (Json::Bool | Json::Integer | Json::Float, "") => {
            return (key == Key::Default).then_some(Fix::Remove(key));
        }
        (Json::Bool, _) => text.to_lowercase().parse::<bool>().ok()?.to_string(),
        (Json::Integer, _) => match text.strip_prefix("0x") {
            Some(digits) => format!("{:#x}", u64::from_str_radix(digits, 16).ok()?),
            None => octal(text).or_else(|| text.parse().ok())?.to_string(),
        },
        (Json::Float, "NaN" | "Infinity" | "-Infinity") => text.to_owned(),
        (Json::Float, _) => {
            format!("{:?}", text.parse::<f64>().ok().filter(|number| number.is_finite())?)
        }
        _ => return None,
    };
    Some(Fix::Set(key, value))
}

/// Parses `text` as an octal number if it has a leading 0. The Java code that Kafka's generator
/// emits treats such a number as octal.
pub(crate) fn octal(text: &str) -> Option<i128> {
    i128::from_str_radix(text, 8)
        .ok()
        .filter(|_| text.trim_start_matches(['-', '+']).starts_with('0'))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn suggests_kafka_syntax_for_other_range_notations() {
        for (text, ranges) in [
            ("3", &["3+", "3"][..]),
            ("0..=3", &["0-3"]),
            ("1..4", &["1-3"]),
            (">= 13", &["13+"]),
            (">3", &["4+"]),
            ("<3", &["0-2"]),
            ("9-7", &["7-9"]),
            ("v0-v3", &["0-3"]),
            ("NONE", &["none"]),
            ("<0", &[]),
            (">32767", &[]),
            ("0-70000", &[]),
            ("0,3", &[]),
        ] {
            let fixes: Vec<_> =
                ranges.iter().map(|range| Fix::set_quoted(Key::Versions, range)).collect();
            assert_eq!(version_range(Key::Versions, text), fixes, "{text}");
        }
    }
}
