//! Parses JSON in one pass, and rejects duplicate keys, which `serde_json` would accept.

use std::fmt;

use serde::de::{DeserializeSeed, Deserializer, Error, MapAccess, SeqAccess, Visitor};
use serde_json::map::{Entry, Map};
use serde_json::value::{RawValue, Value};

use crate::convert::object::{duplicate_key, without_position};

/// The maximum nesting depth.
const DEPTH: usize = 128;

/// Parses `raw`. Error messages start with the JSON path of the invalid value.
pub(crate) fn parse(raw: &RawValue) -> Result<Value, String> {
    let mut deserializer = serde_json::Deserializer::from_str(raw.get());
    deserializer.disable_recursion_limit();
    let mut path = String::new();
    let value = Strict { depth: 0, path: &mut path }.deserialize(&mut deserializer);
    value.map_err(|error| format!("{path}: {}", without_position(&error)))
}

struct Strict<'p> {
    depth: usize,
    /// The path of the invalid value. Each enclosing value prepends its step to it.
    path: &'p mut String,
}

impl Strict<'_> {
    fn child(&mut self) -> Strict<'_> {
        Strict { depth: self.depth + 1, path: self.path }
    }
}

impl<'de> DeserializeSeed<'de> for Strict<'_> {
    type Value = Value;

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<Value, D::Error> {
        match self.depth < DEPTH {
            true => deserializer.deserialize_any(self),
            false => Err(Error::custom("nested too deeply")),
        }
    }
}

impl<'de> Visitor<'de> for Strict<'_> {
    type Value = Value;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a JSON value")
    }

    fn visit_map<A: MapAccess<'de>>(mut self, mut map: A) -> Result<Value, A::Error> {
        let mut object = Map::new();
        while let Some(key) = map.next_key::<String>()? {
            let entry = match object.entry(key) {
                Entry::Vacant(entry) => entry,
                Entry::Occupied(entry) => return Err(Error::custom(duplicate_key(entry.key()))),
            };
            let value = map
                .next_value_seed(self.child())
                .inspect_err(|_| self.path.insert_str(0, &format!(".{}", entry.key())))?;
            entry.insert(value);
        }
        Ok(object.into())
    }

    fn visit_seq<A: SeqAccess<'de>>(mut self, mut seq: A) -> Result<Value, A::Error> {
        let mut elements = Vec::new();
        while let Some(element) = seq
            .next_element_seed(self.child())
            .inspect_err(|_| self.path.insert_str(0, &format!("[{}]", elements.len())))?
        {
            elements.push(element);
        }
        Ok(Value::Array(elements))
    }

    fn visit_unit<E>(self) -> Result<Value, E> {
        Ok(Value::Null)
    }

    fn visit_bool<E>(self, value: bool) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_i64<E>(self, value: i64) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_u64<E>(self, value: u64) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_f64<E>(self, value: f64) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_str<E>(self, value: &str) -> Result<Value, E> {
        Ok(value.into())
    }
}
