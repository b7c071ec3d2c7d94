//! A JSON object that preserves key order and detects duplicate keys.

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::fmt;
use std::io::{self, Write};

use bytes::Bytes;
use examples_support::escape;
use serde::de::{Deserialize, Deserializer, MapAccess, Visitor};
use serde_json::value::RawValue;

use crate::hex_digits;

/// A JSON object with its keys in input order. Values from the input are borrowed, because they can
/// be large.
#[derive(Default)]
pub(crate) struct Object<'a>(Vec<(String, Value<'a>)>);

pub(crate) enum Value<'a> {
    /// JSON text.
    Json(Cow<'a, str>),
    /// A string of hex digits.
    Hex(Bytes),
}

impl<'a> Object<'a> {
    /// The JSON text of `key`.
    pub(crate) fn get(&self, key: &str) -> Option<&str> {
        match self.0.iter().find(|(name, _)| name == key)? {
            (_, Value::Json(json)) => Some(json),
            (_, Value::Hex(_)) => None,
        }
    }

    /// Replaces the value of `key`, or appends a new entry if the key is absent.
    pub(crate) fn set(&mut self, key: &str, value: Value<'a>) {
        match self.0.iter_mut().find(|(name, _)| name == key) {
            Some((_, place)) => *place = value,
            None => self.0.push((key.into(), value)),
        }
    }

    /// Returns an error if a key occurs twice.
    pub(crate) fn check_unique_keys(&self) -> Result<(), String> {
        let mut seen = BTreeSet::new();
        match self.0.iter().find(|(name, _)| !seen.insert(name)) {
            None => Ok(()),
            Some((name, _)) => Err(format!("duplicate key {name:?}")),
        }
    }

    pub(crate) fn remove(&mut self, key: &str) {
        self.0.retain(|(name, _)| name != key);
    }

    /// Writes the object as one line that is safe to print to a terminal.
    pub(crate) fn write_line(&self, out: &mut impl Write) -> io::Result<()> {
        out.write_all(b"{")?;
        for (index, (key, value)) in self.0.iter().enumerate() {
            out.write_all(if index == 0 { b"" } else { b"," })?;
            out.write_all(escape::json(&serde_json::to_string(key)?).as_bytes())?;
            out.write_all(b":")?;
            match value {
                // Values that pass through still have their line breaks. A JSON string cannot
                // contain one.
                Value::Json(Cow::Borrowed(json)) => json.lines().try_for_each(|line| {
                    out.write_all(escape::json(line.trim_ascii()).as_bytes())
                })?,
                Value::Json(json) => out.write_all(escape::json(json).as_bytes())?,
                Value::Hex(bytes) => hex_digits::write_quoted(out, bytes)?,
            }
        }
        out.write_all(b"}\n")
    }
}

impl<'de> Deserialize<'de> for Object<'de> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_map(Entries)
    }
}

struct Entries;

impl<'de> Visitor<'de> for Entries {
    type Value = Object<'de>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an object")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Self::Value, A::Error> {
        let mut object = Object::default();
        while let Some((key, value)) = map.next_entry::<String, &RawValue>()? {
            object.0.push((key, Value::Json(value.get().into())));
        }
        Ok(object)
    }
}

/// Returns the message of a `serde_json` error without its "at line … column …" suffix. That
/// position would mislead: it is relative to a fragment of the input.
pub(crate) fn without_position(error: &serde_json::Error) -> String {
    let text = error.to_string();
    let place = format!(" at line {} column {}", error.line(), error.column());
    text.strip_suffix(&place).map(str::to_owned).unwrap_or(text)
}
