//! Suggests other options when the input does not decode as specified.

use kafka_wire::MessageKind;
use kafka_wire::explain::{Form, Guess};
use kafka_wire::records::Batches;

use crate::explain::arguments::form_name;
use crate::explain::capture::Request;
use crate::explain::subject::Shape;

/// Picks the most likely interpretation of `bytes` after decoding has failed. `stated` is the
/// interpretation that the user requested.
pub(crate) fn likeliest<'g>(
    guesses: &'g [Guess],
    bytes: &[u8],
    stated: Option<&Shape>,
) -> Option<&'g Guess> {
    let size = bytes.first_chunk().and_then(|size| u32::from_be_bytes(*size).try_into().ok());
    let is_sized = size.is_some() && size == bytes.len().checked_sub(4);
    let stated_frame = match stated {
        Some(Shape::Message { schema, form: Form::Frame, .. }) => Some(schema.kind),
        _ => None,
    };
    // The input looks like a malformed frame of the specified kind.
    let is_as_stated = match stated_frame {
        Some(MessageKind::Request) => Request::has_printable_client_id(bytes),
        Some(_) => is_sized,
        None => false,
    };
    let has_header = |guess: &Guess| match guess.form {
        Form::Frame | Form::WithoutSize => guess.schema.kind == MessageKind::Request,
        form => form == Form::MetadataRecord,
    };
    // Skip weak guesses: any frame also decodes as a message with a single bytes field, and short
    // inputs match many responses.
    let is_convincing = |guess: &&Guess| {
        guess.doubts.is_empty()
            && (has_header(guess) || !is_as_stated && (!is_sized || guess.form == Form::Frame))
    };
    let convincing = || guesses.iter().filter(is_convincing);
    convincing()
        .find(|guess| has_header(guess) || guess.form == Form::Frame)
        .or_else(|| convincing().next())
}

/// Builds a hint that describes the `best` guess and the command-line options that decode the input
/// that way. `guesses` is the total number of guesses.
pub(crate) fn advice(best: &Guess, guesses: usize) -> String {
    let more = if guesses > 1 { "; --guess lists other candidates" } else { "" };
    format!("these bytes look like {}; use {}{more}", described(best), options(best))
}

/// Suggests `--form batches` if the input starts with a record batch.
pub(crate) fn as_batches(bytes: &[u8]) -> Option<String> {
    let batch = Batches::new(bytes).next()?.ok()?;
    (batch.magic() == 2)
        .then(|| "these bytes look like record batches; use `--form batches`".into())
}

/// Describes a guess, such as `a response without its size: MetadataResponse v12`.
fn described(guess: &Guess) -> String {
    let kind = match guess.schema.kind {
        MessageKind::Request => "a request",
        MessageKind::Response => "a response",
        _ => "a message",
    };
    let form = match guess.form {
        Form::Frame => "",
        Form::WithoutSize => " without its size",
        Form::Body => " without header",
        Form::Prefixed => " after an int16",
        _ => " of the metadata log",
    };
    format!("{kind}{form}, {} v{}", guess.schema.name(), guess.versions)
}

/// Returns the command-line options that decode the input as `guess` describes.
pub(crate) fn options(guess: &Guess) -> String {
    let schema = guess.schema;
    let version = guess.versions.max();
    let api = |suffix: &str| schema.name().trim_end_matches(suffix).to_owned();
    let form = match guess.form {
        Form::Frame | Form::Body if guess.form == default_form(guess) => String::new(),
        form => format!(" --form {}", form_name(form)),
    };
    let has_embedded_version = match guess.form {
        Form::Frame | Form::WithoutSize => schema.kind == MessageKind::Request,
        Form::Prefixed => schema.kind != MessageKind::CoordinatorKey,
        form => form == Form::MetadataRecord,
    };
    let version =
        if has_embedded_version { String::new() } else { format!(" --version {version}") };
    match (schema.kind, guess.form) {
        (MessageKind::Request, Form::Frame) => "the default options".into(),
        (MessageKind::Response, _) => {
            format!("`--response --message {}{version}{form}`", api("Response"))
        }
        _ => format!("`--message {}{version}{form}`", schema.name()),
    }
}

fn default_form(guess: &Guess) -> Form {
    match guess.schema.kind {
        MessageKind::Request | MessageKind::Response => Form::Frame,
        _ => Form::Body,
    }
}
