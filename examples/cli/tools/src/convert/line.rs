//! Converts one JSON input line to its output line.

use std::error::Error;

use bytes::Bytes;
use kafka_wire::any_message::{MessageCodec, codec};
use kafka_wire::json::{self, Json};
use kafka_wire::{ApiVersion, DecodeOptions, inspect};
use serde::de::DeserializeOwned;
use serde_json::value::RawValue;

use crate::convert::object::{Object, hex_bytes, strict, without_position};
use crate::convert::tags;

type Result<T> = std::result::Result<T, Box<dyn Error>>;
type Line = Object<Box<RawValue>>;

/// Returns the output line for an input line. If conversion fails, the line gets an "error" key and
/// is returned as `Err`.
pub(crate) fn convert_line(text: &str) -> std::result::Result<String, String> {
    let mut line: Line =
        serde_json::from_str(text).map_err(|error| not_an_object_error(text, &error))?;
    let result = convert(&mut line);
    match &result {
        Ok(()) => line.remove("error"),
        Err(error) => set(&mut line, "error", error.to_string()),
    }
    let line = serde_json::to_string(&line).unwrap_or_default();
    if result.is_ok() { Ok(line) } else { Err(line) }
}

/// Builds an output line with only an "error" key, for input that is not a JSON object.
pub(crate) fn only_error(error: &impl ToString) -> String {
    serde_json::json!({ "error": error.to_string() }).to_string()
}

fn not_an_object_error(text: &str, error: &serde_json::Error) -> String {
    // Detects a fragment of pretty-printed JSON, an array of objects, or several objects on one
    // line.
    let is_pretty_printed = error.is_eof()
        || text.trim_start().starts_with(['"', '[', ']', '}'])
        || without_position(error) == "trailing characters";
    let hint = if is_pretty_printed { "; write one object per line, as `jq -c` does" } else { "" };
    only_error(&format!("{}, in column {}{hint}", without_position(error), error.column()))
}

fn convert(line: &mut Line) -> Result<()> {
    line.check_unique_keys()?;
    let name: String = value(line, "message")?;
    let version: ApiVersion = value(line, "version")?;
    let message = codec(&name).ok_or_else(|| format!("unknown message {name:?}"))?;
    if let Some(json) = line.get("json") {
        let json = Json {
            value: strict(json).map_err(|error| format!("json{error}"))?,
            unknown_tagged_fields: match line.get("tags") {
                Some(tags) => tags::read(tags)?,
                None => Vec::new(),
            },
        };
        let bytes = encode(message, version, &json)?;
        set(line, "hex", hex::encode(bytes));
        line.remove("again");
        return Ok(());
    }
    if line.get("hex").is_none() {
        return Err("missing key \"hex\" or \"json\"".into());
    }
    let hex: String = value(line, "hex")?;
    let bytes = hex_bytes(&hex).map_err(|error| format!("hex: {error}"))?;
    let (json, reencoded) = decode(message, version, &bytes.into())?;
    set(line, "json", json.value);
    line.remove("tags");
    if !json.unknown_tagged_fields.is_empty() {
        set(line, "tags", tags::write(&json.unknown_tagged_fields));
    }
    set(line, "again", hex::encode(reencoded));
    Ok(())
}

/// Decodes bytes into JSON with the schema-driven codec, and re-encodes them with the derived
/// codec.
fn decode(message: &MessageCodec, version: ApiVersion, bytes: &Bytes) -> Result<(Json, Bytes)> {
    let options = unlimited();
    let by_schema = inspect::read(message.schema(), bytes, version, &options);
    let derived = reencode(message, version, bytes);
    match (by_schema, derived) {
        (Ok(value), Ok(reencoded)) => {
            check_codecs_agree(&inspect::write(message.schema(), &value, version)?, &reencoded)?;
            Ok((json::write(message.schema(), &value, version)?, reencoded))
        }
        (Err(by_schema), Err(derived)) if by_schema.to_string() == derived.to_string() => {
            Err(derived)
        }
        (by_schema, derived) => {
            let [by_schema, derived] = [by_schema.err().map(Into::into), derived.err()].map(
                |error: Option<Box<dyn Error>>| match error {
                    Some(error) => error.to_string(),
                    None => "no error".into(),
                },
            );
            Err(format!("codec mismatch: schema-driven: {by_schema}; derived: {derived}").into())
        }
    }
}

/// Encodes JSON with the schema-driven codec, and checks that the derived codec agrees.
fn encode(message: &MessageCodec, version: ApiVersion, json: &Json) -> Result<Bytes> {
    let bytes = Bytes::from(json::encode(message.schema(), json, version)?);
    check_codecs_agree(&bytes, &reencode(message, version, &bytes)?)?;
    Ok(bytes)
}

/// Decodes and encodes with the derived codec.
fn reencode(message: &MessageCodec, version: ApiVersion, bytes: &Bytes) -> Result<Bytes> {
    Ok(message.from_bytes(bytes, version, &unlimited())?.encode(version)?)
}

fn check_codecs_agree(by_schema: &[u8], derived: &[u8]) -> Result<()> {
    if by_schema == derived {
        return Ok(());
    }
    let by_schema = hex::encode(by_schema);
    let derived = hex::encode(derived);
    Err(format!("codec mismatch: schema-driven: {by_schema}; derived: {derived}").into())
}

/// Returns decode options without a memory limit. The schema-driven and derived codecs count memory
/// differently, so a limit could make them disagree. The input line is already in memory anyway.
fn unlimited() -> DecodeOptions {
    DecodeOptions::new().with_memory_limit(usize::MAX)
}

fn value<T: DeserializeOwned>(line: &Line, key: &str) -> Result<T> {
    let raw = line.get(key).ok_or_else(|| format!("missing key {key:?}"))?;
    serde_json::from_str(raw.get())
        .map_err(|error| format!("{key}: {}", without_position(&error)).into())
}

fn set(line: &mut Line, key: &str, value: impl Into<serde_json::Value>) {
    if let Ok(raw) = serde_json::value::to_raw_value(&value.into()) {
        line.set(key, raw);
    }
}
