//! Converts one input object to its output line.

use std::borrow::Cow;
use std::error::Error;

use bytes::Bytes;
use kafka_wire::any_message::{MessageCodec, codec};
use kafka_wire::explain::Catalogue;
use kafka_wire::json::{self, ErrorKind, View};
use kafka_wire::{ApiVersion, DecodeOptions, MessageSchema, inspect};
use serde::{Deserialize, Serialize};

use crate::convert::input::Text;
use crate::convert::object::{Object, Value, without_position};
use crate::convert::tags;
use crate::hex_digits;
use crate::schemas::unknown_message;

type Result<T> = std::result::Result<T, Box<dyn Error>>;

/// The codecs of a message.
#[derive(Clone, Copy)]
struct Message {
    schema: &'static MessageSchema,
    /// The derived codec, as a cross-check. Only Kafka's own messages have one.
    derived: Option<&'static MessageCodec>,
}

/// The result for one input object.
pub(crate) struct Output<'a> {
    pub(crate) line: Object<'a>,
    /// The line's "error" value, if the conversion failed.
    pub(crate) error: Option<String>,
}

/// Converts an input object.
pub(crate) fn convert_object(catalogue: Catalogue, text: &Text) -> Output<'_> {
    let mut line: Object<'_> = match serde_json::from_str(text.json.trim_ascii_end()) {
        Ok(line) => line,
        Err(error) => return only_error(not_an_object_error(text, &error)),
    };
    let error = convert(catalogue, &mut line).err().map(|error| error.to_string());
    match &error {
        None => line.remove("error"),
        Some(error) => {
            // The results of an earlier run no longer match the input.
            if line.get("json").is_some() {
                line.remove("hex");
            } else if line.get("hex").is_some() {
                line.remove("tags");
            }
            line.remove("again");
            set_error(&mut line, error);
        }
    }
    Output { line, error }
}

/// Builds an output line with only an "error" key, for input that is not a JSON object.
pub(crate) fn only_error(error: String) -> Output<'static> {
    let mut line = Object::default();
    set_error(&mut line, &error);
    Output { line, error: Some(error) }
}

fn not_an_object_error(text: &Text, error: &serde_json::Error) -> String {
    // Detects a fragment of an object, an array of objects, or several objects on one line.
    let is_fragment = error.is_eof()
        || text.json.trim_start().starts_with(['"', '[', ']', '}'])
        || without_position(error) == "trailing characters";
    let hint = match is_fragment {
        true => "; write one object per line, or indent it with its opening brace alone on a line",
        false => "",
    };
    let line = text.line + error.line().saturating_sub(1);
    format!("{}, in line {line}, column {}{hint}", without_position(error), error.column())
}

fn convert(catalogue: Catalogue, line: &mut Object<'_>) -> Result<()> {
    line.check_unique_keys()?;
    let name: String = value(line, "message")?;
    let version: ApiVersion = value(line, "version")?;
    let schema = catalogue.named(&name).ok_or_else(|| unknown_message(catalogue, &name))?;
    let message = Message { schema, derived: codec(&name).filter(|_| !catalogue.is_added(schema)) };
    if let Some(json) = line.get("json") {
        let tags = line.get("tags").map(tags::read).transpose()?.unwrap_or_default();
        let bytes = json::encode_str(schema, json, &tags, version).map_err(json_error)?;
        let bytes = Bytes::from(bytes);
        if let Some(derived) = message.derived {
            check_codecs_agree(&bytes, &reencode(derived, version, &bytes)?)?;
        }
        line.set("hex", Value::Hex(bytes));
        line.remove("again");
        return Ok(());
    }
    if line.get("hex").is_none() {
        return Err("missing key \"hex\" or \"json\"".into());
    }
    // A string with escapes cannot be borrowed.
    let hex = value::<&str>(line, "hex").map(Cow::Borrowed).or_else(|_| value(line, "hex"))?;
    let bytes = Bytes::from(hex_digits::decode(&hex).map_err(|error| format!("hex: {error}"))?);
    let (json, reencoded) = decode(message, version, &bytes)?;
    set(line, "json", &json)?;
    line.remove("tags");
    if !json.unknown_tagged_fields().is_empty() {
        set(line, "tags", &tags::write(json.unknown_tagged_fields()))?;
    }
    line.set("again", Value::Hex(reencoded));
    Ok(())
}

/// Formats an error in the value of "json". The position of a syntax error is left out, because it
/// is relative to that value and not to the input.
fn json_error(error: json::Error) -> String {
    let text = error.to_string();
    let ErrorKind::Syntax(message) = error.kind() else { return text };
    let reason = message.rsplit_once(" at line ").map_or(message.as_str(), |(reason, _)| reason);
    text.replace(message, reason)
}

/// Checks bytes with the schema-driven codec, and re-encodes them with the derived codec if there is
/// one.
fn decode(message: Message, version: ApiVersion, bytes: &Bytes) -> Result<(View<'_>, Bytes)> {
    let Message { schema, derived } = message;
    let json = View::new(schema, bytes, version, &unlimited());
    let reencode_by_schema = || -> Result<Vec<u8>> {
        Ok(inspect::write(schema, &inspect::read(schema, bytes, version, &unlimited())?, version)?)
    };
    let Some(derived) = derived else { return Ok((json?, reencode_by_schema()?.into())) };
    match (json, reencode(derived, version, bytes)) {
        (Ok(json), Ok(reencoded)) => {
            // Unchanged bytes need no second opinion.
            if reencoded != bytes {
                check_codecs_agree(&reencode_by_schema()?, &reencoded)?;
            }
            Ok((json, reencoded))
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

fn value<'a, T: Deserialize<'a>>(line: &'a Object<'_>, key: &str) -> Result<T> {
    let raw = line.get(key).ok_or_else(|| format!("missing key {key:?}"))?;
    serde_json::from_str(raw).map_err(|error| format!("{key}: {}", without_position(&error)).into())
}

fn set(line: &mut Object<'_>, key: &str, value: &impl Serialize) -> Result<()> {
    line.set(key, Value::Json(serde_json::to_string(value)?.into()));
    Ok(())
}

fn set_error(line: &mut Object<'_>, error: &str) {
    line.set("error", Value::Json(serde_json::Value::from(error).to_string().into()));
}
