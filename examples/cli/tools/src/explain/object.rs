//! Renders decoded input as JSON. Tree rows are streamed, because there can be a million of them.

use std::io::{self, Write};

use examples_support::escape;
use kafka_wire::MessageKind;
use kafka_wire::explain::Guess;
use kafka_wire::inspect::{self, Role};
use serde::Serialize;
use serde_json::{Map, Value, json};

use crate::explain::arguments::form_name;
use crate::explain::subject::{Content, Shape, Subject};
use crate::explain::view::{Inner, Row, View, error_text};
use crate::hex_digits;

/// Writes a frame or other decoded input as one JSON line, with its description, header, body,
/// field tree and error.
pub(crate) fn subject(out: &mut impl Write, subject: &Subject<'_>) -> io::Result<()> {
    let mut object = subject.keys.clone();
    let mut size = subject.bytes.len();
    match &subject.content {
        Content::Tree(Shape::Message { schema, version, form }, view) => {
            object.insert("message".into(), schema.name().into());
            object.insert("apiKey".into(), schema.api_key.into());
            object.insert("version".into(), view.tree.version().unwrap_or(*version).into());
            object.insert("form".into(), form_name(*form).into());
        }
        Content::Tree(Shape::Batches, _) => {}
        Content::Opaque { size: whole, .. } => size = *whole,
    }
    object.insert("bytes".into(), size.into());
    if !subject.notes.is_empty() {
        object.insert("notes".into(), subject.notes.clone().into());
    }
    match &subject.content {
        Content::Tree(shape, view) => {
            let header = header(view);
            object.extend((!header.is_empty()).then(|| ("header".into(), header.into())));
            begin(out, &object)?;
            if let (Shape::Message { .. }, Ok(body)) = (shape, view.secrets.json(&view.tree)) {
                key(out, "body", &body)?;
            }
            end_with_tree(out, view)?;
        }
        Content::Opaque { error, .. } => {
            object.extend(error.as_ref().map(|text| ("error".into(), json!({ "text": text }))));
            write(out, &object)?;
        }
    }
    writeln!(out)
}

/// Writes a guess as one JSON line.
pub(crate) fn guess(out: &mut impl Write, guess: &Guess) -> io::Result<()> {
    let object = json!({
        "message": guess.schema.name(),
        "versions": guess.versions.to_string(),
        "form": form_name(guess.form),
        "isResponse": guess.schema.kind == MessageKind::Response,
        "reasons": guess.reasons,
        "doubts": guess.doubts,
    });
    write(out, &object)?;
    writeln!(out)
}

/// Returns the fields of the header under their Rust names.
fn header(view: &View<'_>) -> Map<String, Value> {
    let rows = view.rows().take_while(|row| !matches!(row.node.role(), Role::Body(_)));
    let fields = rows.filter_map(|row| match row.node.role() {
        Role::HeaderField(field, _) if !row.is_secret => Some((field.name.into(), value(row)?)),
        _ => None,
    });
    fields.collect()
}

/// Writes `object`, which must not be empty, without its closing brace.
fn begin(out: &mut impl Write, object: &impl Serialize) -> io::Result<()> {
    let mut keys = serde_json::to_string(object)?;
    keys.pop();
    out.write_all(escape::json(&keys).as_bytes())
}

/// Ends an object with a `tree` array and, if decoding failed, an `error` key.
fn end_with_tree(out: &mut impl Write, view: &View<'_>) -> io::Result<()> {
    out.write_all(b",\"tree\":[")?;
    for (index, row) in view.rows().enumerate() {
        out.write_all(if index == 0 { b"" } else { b"," })?;
        self::row(out, row, view)?;
    }
    out.write_all(b"]")?;
    if let Some(error) = view.tree.error() {
        let path = error.path().to_string();
        let offset = view.start + error.offset();
        key(out, "error", &json!({ "text": error_text(error), "path": path, "offset": offset }))?;
    }
    out.write_all(b"}")
}

fn row(out: &mut impl Write, row: Row<'_>, view: &View<'_>) -> io::Result<()> {
    let node = row.node;
    write!(out, "{{\"depth\":{}", row.depth)?;
    text(out, "name", Some(&node.name()))?;
    text(out, "type", node.type_name().as_deref())?;
    match (row.is_secret, node.content()) {
        (true, _) => key(out, "secret", &true)?,
        (false, inspect::Content::Bytes(bytes)) => {
            out.write_all(b",\"value\":")?;
            hex_digits::write_quoted(out, bytes)?;
        }
        (false, _) => value(row).map_or(Ok(()), |value| key(out, "value", &value))?,
    }
    let offset = if view.is_in_input { "offset" } else { "decompressedOffset" };
    write!(out, ",\"{offset}\":{},\"size\":{}", view.start + node.offset(), node.size())?;
    text(out, "note", row.note().as_deref())?;
    if let Some(inner) = view.enter(row) {
        out.write_all(b",\"inside\":")?;
        match inner {
            Inner::Message(message, view) => {
                let name = message.schema.name();
                let form = form_name(message.form);
                let object = json!({ "message": name, "version": message.version, "form": form });
                begin(out, &object)?;
                end_with_tree(out, &view)?;
            }
            Inner::Records(view) => {
                begin(out, &json!({ "decompressed": view.tree.bytes().len() }))?;
                end_with_tree(out, &view)?;
            }
            Inner::Undecompressed(error) => {
                write(out, &json!({ "error": { "text": error.to_string() } }))?;
            }
        }
    }
    out.write_all(b"}")
}

/// Returns a row's value, or the element count for an array. The caller handles byte values.
fn value(row: Row<'_>) -> Option<Value> {
    use inspect::Content;
    Some(match row.node.content() {
        Content::Bool(value) => value.into(),
        Content::Int(number) => number.into(),
        Content::Float(number) => number.into(),
        Content::Uuid(uuid) => uuid.to_string().into(),
        Content::Text(text) => text.into(),
        Content::Null => Value::Null,
        Content::Array(count) => count.into(),
        _ => return None,
    })
}

/// Appends `"key":"text"` to the JSON object being written, unless `text` is `None`.
fn text(out: &mut impl Write, name: &str, text: Option<&str>) -> io::Result<()> {
    text.map_or(Ok(()), |text| key(out, name, &text))
}

/// Appends a key and its value to the JSON object being written.
fn key(out: &mut impl Write, key: &str, value: &impl Serialize) -> io::Result<()> {
    [",\"", key, "\":"].iter().try_for_each(|part| out.write_all(part.as_bytes()))?;
    write(out, value)
}

fn write(out: &mut impl Write, value: &impl Serialize) -> io::Result<()> {
    out.write_all(escape::json(&serde_json::to_string(value)?).as_bytes())
}
