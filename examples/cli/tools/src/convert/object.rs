//! JSON parsing that preserves key order and detects duplicate keys.

use std::collections::BTreeSet;
use std::fmt;
use std::marker::PhantomData;

use serde::de::{Deserialize, Deserializer, MapAccess, Visitor};
use serde::ser::{Serialize, Serializer};
use serde_json::Value;
use serde_json::value::RawValue;

/// The nesting limit of `serde_json`.
const DEPTH: usize = 128;

/// A JSON object with its keys in input order.
pub(crate) struct Object<V>(Vec<(String, V)>);

impl<V> Default for Object<V> {
    fn default() -> Self {
        Self(Vec::new())
    }
}

impl<V> Object<V> {
    pub(crate) fn get(&self, key: &str) -> Option<&V> {
        self.0.iter().find(|(name, _)| name == key).map(|(_, value)| value)
    }

    /// Replaces the value of `key`, or appends a new entry if the key is absent.
    pub(crate) fn set(&mut self, key: &str, value: V) {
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
}

impl<'de, V: Deserialize<'de>> Deserialize<'de> for Object<V> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_map(Entries(PhantomData))
    }
}

impl<V: Serialize> Serialize for Object<V> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_map(self.0.iter().map(|(name, value)| (name, value)))
    }
}

struct Entries<V>(PhantomData<V>);

impl<'de, V: Deserialize<'de>> Visitor<'de> for Entries<V> {
    type Value = Object<V>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an object")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Self::Value, A::Error> {
        let mut object = Object::default();
        while let Some(entry) = map.next_entry()? {
            object.0.push(entry);
        }
        Ok(object)
    }
}

/// Parses JSON and rejects duplicate keys, which `serde_json` would accept. Error messages start
/// with the JSON path of the invalid value.
pub(crate) fn strict(raw: &RawValue) -> Result<Value, String> {
    parse_with_depth(raw.get(), DEPTH)
}

fn parse_with_depth(text: &str, depth: usize) -> Result<Value, String> {
    let describe_error = |error: serde_json::Error| format!(": {}", without_position(&error));
    let depth = depth.checked_sub(1).ok_or(": nested too deeply")?;
    match text.as_bytes().first() {
        Some(b'{') => {
            let object: Object<&RawValue> = serde_json::from_str(text).map_err(describe_error)?;
            object.check_unique_keys().map_err(|error| format!(": {error}"))?;
            let values = object.0.into_iter().map(|(name, raw)| {
                let value =
                    parse_with_depth(raw.get(), depth).map_err(|error| format!(".{name}{error}"));
                Ok((name, value?))
            });
            Ok(Value::Object(values.collect::<Result<_, String>>()?))
        }
        Some(b'[') => {
            let elements: Vec<&RawValue> = serde_json::from_str(text).map_err(describe_error)?;
            let values = elements.into_iter().enumerate().map(|(index, raw)| {
                parse_with_depth(raw.get(), depth).map_err(|error| format!("[{index}]{error}"))
            });
            Ok(Value::Array(values.collect::<Result<_, _>>()?))
        }
        _ => serde_json::from_str(text).map_err(describe_error),
    }
}

/// Parses hex digits, ignoring whitespace.
pub(crate) fn hex_bytes(hex: &str) -> Result<Vec<u8>, hex::FromHexError> {
    hex::decode(hex.split_whitespace().collect::<String>())
}

/// Returns the message of a `serde_json` error without its "at line … column …" suffix. That
/// position would mislead: it is relative to a fragment of the input.
pub(crate) fn without_position(error: &serde_json::Error) -> String {
    let text = error.to_string();
    let place = format!(" at line {} column {}", error.line(), error.column());
    text.strip_suffix(&place).map(str::to_owned).unwrap_or(text)
}
