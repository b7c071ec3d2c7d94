//! Explains input that is not a packet capture.

mod ahead;
pub(crate) mod guesses;

use std::io;

use kafka_wire::explain::{Catalogue, Form, Secrets, carries_secrets, guess};
use kafka_wire::{ApiKey, ApiVersion, MessageKind, MessageSchema};

use self::ahead::{Lookahead, frame_length};
use crate::explain::advice::{advice, as_batches, likeliest};
use crate::explain::arguments::InputFormat;
use crate::explain::capture::{Request, removal};
use crate::explain::input::Reader;
use crate::explain::output::Output;
use crate::explain::subject::{Content, Shape, Subject, first_secret};
use crate::explain::view::{Scope, View, error_text};
use crate::schemas::HINT;

/// Shows the bytes of `reader`. Returns whether all of them decode.
pub(crate) fn show(
    reader: Reader,
    stated: InputFormat,
    scope: &Scope,
    out: &mut Output,
) -> io::Result<bool> {
    let mut ahead = Lookahead::new(reader);
    if is_framed(stated)
        && let Some(length) = ahead.skip_proxy_header()?
    {
        out.line(&format!("a PROXY protocol header of {length} bytes"))?;
    }
    let mut is_whole = true;
    let mut start = 0;
    while ahead.fill(1)? {
        let end = match stated {
            InputFormat::Batches => ahead.batches()?,
            _ if is_framed(stated) => ahead.frame(|next| {
                matches!(stated, InputFormat::Request) && request(scope.catalogue, next).is_some()
            })?,
            _ => ahead.all()?,
        };
        let bytes = ahead.bytes.get(..end).unwrap_or_default();
        is_whole &= match shape(scope.catalogue, stated, bytes) {
            Some(Shape::Batches) => batches(bytes, start, scope, out)?,
            Some(shape) => message(bytes, shape, scope, out)?,
            None => show_non_request(bytes, scope, out)?,
        };
        out.flush()?;
        ahead.bytes.drain(..end);
        start += end;
    }
    Ok(is_whole)
}

/// Whether `bytes` starts with the request header of an API that can carry secrets.
fn is_secret_request(catalogue: Catalogue, bytes: &[u8]) -> bool {
    Request::begins(catalogue, bytes)
        && request(catalogue, bytes).is_some_and(|(schema, _)| carries_secrets(schema))
}

fn is_framed(stated: InputFormat) -> bool {
    matches!(stated, InputFormat::Request | InputFormat::Message { form: Form::Frame, .. })
}

/// Returns the schema and version that a request frame's header specifies, or `None` if the header
/// is not plausible.
fn request(catalogue: Catalogue, frame: &[u8]) -> Option<(&'static MessageSchema, ApiVersion)> {
    let int16 = |at| frame.get(at..)?.first_chunk().copied().map(i16::from_be_bytes);
    let key = int16(4)?;
    let version = int16(6)?;
    let schema = catalogue.request(ApiKey(key))?;
    let is_known = schema.versions.contains(version) || (0..100).contains(&version);
    is_known.then_some((schema, version))
}

/// Determines how to decode `bytes`, given the format that the user specified. Returns `None` if
/// that format is a request but `bytes` has no plausible request header.
fn shape(catalogue: Catalogue, stated: InputFormat, bytes: &[u8]) -> Option<Shape> {
    Some(match stated {
        InputFormat::Batches => Shape::Batches,
        InputFormat::Message { schema, version, form } => {
            let version = version.unwrap_or_else(|| embedded_version(schema, form, bytes));
            Shape::Message { schema, version, form }
        }
        InputFormat::Request => {
            let (schema, version) = request(catalogue, bytes)?;
            Shape::Message { schema, version, form: Form::Frame }
        }
    })
}

/// Shows the record batches in `bytes`, which begins at offset `start` of the input.
fn batches(bytes: &[u8], start: usize, scope: &Scope, out: &mut Output) -> io::Result<bool> {
    let view = View::new(Shape::Batches, bytes, start, scope.clone());
    let is_whole = view.tree.error().is_none();
    let from = if start > 0 { format!(" from byte {start} on") } else { String::new() };
    let content = Content::Tree(Shape::Batches, view);
    out.subject(&Subject {
        start,
        ..Subject::new(format!("record batches{from}"), bytes, content)
    })?;
    Ok(is_whole)
}

fn message(bytes: &[u8], shape: Shape, scope: &Scope, out: &mut Output) -> io::Result<bool> {
    let Shape::Message { schema, version, form } = shape else { return Ok(true) };
    let mut view = View::new(shape, bytes, 0, scope.clone());
    let error = view.tree.error().map(error_text);
    let guesses = if error.is_some() {
        guess(scope.catalogue.schemas(), bytes, &scope.options)
    } else {
        Vec::new()
    };
    let best = likeliest(&guesses, bytes, Some(&shape));
    // Decoding with the wrong schema can put the actual message's secrets in any row.
    let is_mistaken = best.is_some_and(|best| carries_secrets(best.schema))
        || !carries_secrets(schema) && is_secret_request(scope.catalogue, bytes);
    if !scope.shows_secrets && error.is_some() && is_mistaken {
        view.secrets = Secrets::in_undecoded(view.tree.bytes(), None);
    }
    let heading = format!("{} v{version}, {form}", schema.name());
    let mut subject = Subject::new(heading, bytes, Content::Tree(shape, view));
    if form == Form::Frame {
        subject.notes.extend(size(bytes));
        if let Some(end) = frame_length(bytes).filter(|_| !scope.shows_secrets) {
            subject.hide_from(end);
        }
    }
    out.subject(&subject)?;
    let Some(error) = error else { return Ok(true) };
    out.error("", &error)?;
    let removed = schema.api_key.and_then(|key| removal(scope.catalogue, ApiKey(key), version));
    let removed = removed
        .filter(|_| schema.kind == MessageKind::Request && Request::begins(scope.catalogue, bytes));
    let resized = || {
        let size = corrected_size(bytes, &shape, scope)?;
        Some(format!("wrong size prefix; the frame decodes with size {size} (hex {size:08x})"))
    };
    let advice = resized().or_else(|| best.map(|best| advice(best, guesses.len())));
    // Prefer the other hints to the one about a removed version, because a response's correlation
    // id can look like the header of an old Produce version.
    if let Some(text) = as_batches(bytes).or(advice).or(removed) {
        out.error("", &text)?;
    }
    Ok(false)
}

/// If a frame fails to decode only because its size prefix is wrong, returns the correct size.
fn corrected_size(bytes: &[u8], shape: &Shape, scope: &Scope) -> Option<u32> {
    let Shape::Message { form: Form::Frame, .. } = shape else { return None };
    let mut bytes = bytes.to_vec();
    let size = u32::try_from(bytes.len().checked_sub(4)?).ok()?;
    *bytes.first_chunk_mut()? = size.to_be_bytes();
    shape.tree(&bytes, &scope.options).error().is_none().then_some(size)
}

/// Reads the message version from the header or prefix in `bytes`. Falls back to the schema's
/// newest version if the input contains no version.
fn embedded_version(schema: &MessageSchema, form: Form, bytes: &[u8]) -> ApiVersion {
    let int16 = |at: usize| bytes.get(at..)?.first_chunk().copied().map(i16::from_be_bytes);
    let version = match form {
        Form::Frame => int16(6),
        Form::WithoutSize => int16(2),
        Form::Prefixed if schema.kind != MessageKind::CoordinatorKey => int16(0),
        Form::MetadataRecord => metadata_version(bytes),
        _ => None,
    };
    version.unwrap_or_else(|| schema.versions.max())
}

/// Reads a metadata record's version, which is the third unsigned varint in its prefix.
fn metadata_version(bytes: &[u8]) -> Option<ApiVersion> {
    let prefix = bytes.get(..Form::MetadataRecord.prefix(bytes))?;
    let start = prefix.iter().rev().skip(1).position(|byte| *byte < 0x80);
    let start = start.map_or(0, |back| prefix.len() - 1 - back);
    let digits = prefix.get(start..)?.iter().rev();
    let number = digits.fold(0_u32, |number, byte| number << 7 | u32::from(byte & 0x7f));
    i16::try_from(number).ok()
}

/// Returns a note that compares a frame's size prefix with the number of bytes that follow it.
fn size(frame: &[u8]) -> Option<String> {
    let (size, rest) = frame.split_first_chunk()?;
    let stated = i32::from_be_bytes(*size);
    let actual = rest.len();
    Some(match usize::try_from(stated) {
        Ok(stated) if stated == actual => format!("size: {stated} bytes, all there"),
        Ok(stated) if stated < actual => {
            format!(
                "size: the frame states {stated} bytes, but has {actual} ({} extra)",
                actual - stated
            )
        }
        Ok(stated) => {
            format!(
                "size: the frame states {stated} bytes, but has {actual} ({} missing)",
                stated - actual
            )
        }
        Err(_) => format!("size: invalid negative frame size {stated}"),
    })
}

/// Shows bytes that are not a request of a known API.
fn show_non_request(bytes: &[u8], scope: &Scope, out: &mut Output) -> io::Result<bool> {
    let int16 = |at| bytes.get(at..)?.first_chunk().copied().map(i16::from_be_bytes);
    let header = int16(4).map(ApiKey).zip(int16(6));
    let removed = header
        .filter(|_| Request::begins(scope.catalogue, bytes))
        .and_then(|header| removal(scope.catalogue, header.0, header.1));
    let error = match (&removed, header) {
        (Some(removed), _) => removed.clone(),
        (_, Some((key, version))) => {
            match key.name().or_else(|| Some(scope.catalogue.request(key)?.name())) {
                Some(name) => format!(
                    "not a request frame: api key {} is {name}, which has no version {version}",
                    key.0
                ),
                None => format!("not a request frame: there is no API with key {}; {HINT}", key.0),
            }
        }
        (_, None) => "not a request frame: expected at least 8 bytes".into(),
    };
    let content = Content::Opaque { size: bytes.len(), error: Some(error.clone()) };
    let mut subject = Subject::new(format!("{} bytes", bytes.len()), bytes, content);
    subject.notes.extend(size(bytes));
    if !scope.shows_secrets {
        subject.hide_from(first_secret(bytes));
    }
    out.subject(&subject)?;
    out.error("", &error)?;
    if removed.is_none() {
        let guesses = guess(scope.catalogue.schemas(), bytes, &scope.options);
        let text = match likeliest(&guesses, bytes, None) {
            Some(best) => advice(best, guesses.len()),
            None if guesses.is_empty() => "no known message matches the whole input".into(),
            None => "--guess lists possible matches, which may be coincidental".into(),
        };
        out.error("", &as_batches(bytes).unwrap_or(text))?;
    }
    Ok(false)
}
