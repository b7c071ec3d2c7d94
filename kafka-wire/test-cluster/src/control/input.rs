//! Parses request parameters from the body or query string.

use std::time::Duration;

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use bytes::Bytes;
use kafka_wire::{ApiKey, ErrorCode};
use serde_json::{Map, Value, json};

use super::reply::{Answer, Problem, Reply};
use crate::wait::Wait;

/// A request's parameters, as a JSON object that has been checked for unknown keys.
pub(super) struct Input(Map<String, Value>);

/// Parses a value, or returns an error that describes the expected type.
pub(super) type Read<T> = fn(&Value) -> Result<T, Problem>;

impl Input {
    pub(super) fn new(value: Value, keys: &[&str]) -> Result<Self, Problem> {
        let Value::Object(object) = value else {
            return Err(Problem::bad("expected a JSON object"));
        };
        match object.keys().find(|key| !keys.contains(&key.as_str())) {
            Some(key) => Err(Problem::unknown("key", key, keys)),
            None => Ok(Self(object)),
        }
    }

    /// Parses the parameter `key`. Returns `None` if it is missing or null.
    pub(super) fn optional<T>(&self, key: &str, read: Read<T>) -> Result<Option<T>, Problem> {
        let value = self.0.get(key).filter(|value| !value.is_null());
        value.map(read).transpose().map_err(|problem| problem.at(key))
    }

    pub(super) fn required<T>(&self, key: &str, read: Read<T>) -> Result<T, Problem> {
        self.optional(key, read)?.ok_or_else(|| Problem::bad(format!("the key `{key}` is missing")))
    }

    pub(super) fn is_on(&self, key: &str) -> Result<bool, Problem> {
        let read = |value: &Value| value.as_bool().ok_or_else(|| expected("true or false"));
        Ok(self.optional(key, read)? == Some(true))
    }

    /// Responds when the wait completes, or after the request's `timeout_ms`.
    pub(super) fn wait<T: Send + 'static>(
        &self,
        mut wait: Wait<T>,
        show: impl FnOnce(T) -> Reply + Send + 'static,
    ) -> Answer {
        if let Some(timeout) = self.optional("timeout_ms", time)? {
            wait = wait.timeout(timeout);
        }
        Ok(Reply::Later(Box::pin(async { wait.await.map(show) })))
    }
}

pub(super) fn text(value: &Value) -> Result<String, Problem> {
    value.as_str().map(Into::into).ok_or_else(|| expected("a string"))
}

pub(super) fn list(value: &Value) -> Result<Vec<Value>, Problem> {
    value.as_array().cloned().ok_or_else(|| expected("an array"))
}

/// Parses a config object. Numbers and booleans are converted to strings, and null means unset.
pub(super) fn configs(value: &Value) -> Result<Vec<(String, Option<String>)>, Problem> {
    let config = |(name, value): (&String, &Value)| match value {
        Value::Null => Ok((name.clone(), None)),
        Value::String(text) => Ok((name.clone(), Some(text.clone()))),
        Value::Bool(_) | Value::Number(_) => Ok((name.clone(), Some(value.to_string()))),
        _ => Err(expected("a string, a number, a boolean or null").at(name)),
    };
    value.as_object().ok_or_else(|| expected("an object"))?.iter().map(config).collect()
}

pub(super) fn number<T: TryFrom<i64>>(value: &Value) -> Result<T, Problem> {
    let integer = value.as_i64().ok_or_else(|| expected("a whole number"))?;
    integer.try_into().map_err(|_| Problem::bad(format!("{integer} is out of range")))
}

pub(super) fn time(value: &Value) -> Result<Duration, Problem> {
    number(value).map(Duration::from_millis)
}

pub(super) fn api(value: &Value) -> Result<ApiKey, Problem> {
    named("API", value, ApiKey::ALL, ApiKey::name, ApiKey)
}

pub(super) fn error(value: &Value) -> Result<ErrorCode, Problem> {
    named("error", value, ErrorCode::ALL, ErrorCode::name, ErrorCode)
}

/// Parses bytes from a UTF-8 string or a `{"base64": "…"}` object.
pub(super) fn bytes(value: &Value) -> Result<Bytes, Problem> {
    if let Some(text) = value.as_str() {
        return Ok(Bytes::copy_from_slice(text.as_bytes()));
    }
    let encoded = value.get("base64").and_then(Value::as_str);
    let decoded = encoded.and_then(|encoded| BASE64_STANDARD.decode(encoded).ok());
    decoded.map(Into::into).ok_or_else(|| expected(r#"a string or {"base64": "…"}"#))
}

/// Converts bytes to a JSON string if they are valid UTF-8, and to `{"base64": "…"}` otherwise.
pub(super) fn bytes_json(bytes: &Bytes) -> Value {
    str::from_utf8(bytes)
        .map_or_else(|_| json!({ "base64": BASE64_STANDARD.encode(bytes) }), Value::from)
}

/// Parses a Kafka constant, given by name or by number.
fn named<T: Copy>(
    kind: &str,
    value: &Value,
    candidates: &[T],
    name_of: fn(T) -> Option<&'static str>,
    numbered: fn(i16) -> T,
) -> Result<T, Problem> {
    if value.is_number() {
        return number(value).map(numbered);
    }
    let name = text(value)?;
    let found = candidates.iter().copied().find(|candidate| name_of(*candidate) == Some(&name));
    found.ok_or_else(|| {
        Problem::unknown(kind, &name, candidates.iter().copied().filter_map(name_of))
    })
}

fn expected(description: &str) -> Problem {
    Problem::bad(format!("expected {description}"))
}
