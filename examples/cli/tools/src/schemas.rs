//! The `--schemas` flag, which adds a user's messages to Kafka's.

use std::collections::HashMap;
use std::path::{Path, PathBuf};

use examples_support::program::complain;
use examples_support::{nearest, text};
use kafka_wire::explain::Catalogue;
use kafka_wire::schemas::file::written::Message;
use kafka_wire::schemas::{OwnedMessage, Schemas, disk};
use kafka_wire::{MessageKind, MessageSchema, messages};

use crate::import_schema::logs;

mod old_records;

/// Ends every error about an unknown message or API.
pub const HINT: &str = "for custom messages, pass --schemas DIR";

/// The directories with additional schemas.
#[derive(Debug, clap::Args)]
pub struct SchemaDirs {
    /// Also use the JSON schemas in DIR, such as your crate's or a fork's.
    /// Each replaces the message with the same name, or the same kind and
    /// API key. Can be repeated; the last directory wins
    #[arg(long = "schemas", value_name = "DIR", verbatim_doc_comment)]
    directories: Vec<PathBuf>,
}

impl SchemaDirs {
    /// Returns Kafka's messages, extended by those in the directories.
    ///
    /// # Errors
    /// If a directory cannot be read or has no schemas, or if a schema is invalid. The error names
    /// the file and line of each mistake.
    pub fn load(&self) -> Result<Catalogue, String> {
        self.directories.iter().try_fold(Catalogue::KAFKA, |known, directory| add(known, directory))
    }
}

/// Formats the error for a message name that `catalogue` does not have.
pub fn unknown_message(catalogue: Catalogue, name: &str) -> String {
    let names = catalogue.schemas().iter().map(|schema| schema.name());
    format!("{}; {HINT}", nearest::unknown("message", name, names))
}

fn add(known: Catalogue, directory: &Path) -> Result<Catalogue, String> {
    let texts = disk::texts(directory, text::read).map_err(|error| error.to_string())?;
    let schemas =
        Schemas::parse_each(texts.iter().map(|(path, text)| (path.as_path(), text.as_str())));
    if schemas.is_empty() {
        return Err(format!("{} contains no .json schema files", directory.display()));
    }
    schemas.notes().iter().for_each(|note| complain(&format!("note: {note}")));
    let errors = schemas.errors().iter().map(ToString::to_string);
    let errors: Vec<String> = errors.chain(duplicates(&schemas)).collect();
    if !errors.is_empty() {
        return Err(format!("{} has invalid schemas:\n{}", directory.display(), errors.join("\n")));
    }

    let messages = schemas.messages();
    let current = messages.iter().filter(|message| !message.versions.is_empty());
    let resolved: HashMap<_, _> = current.map(|message| (message.name(), message)).collect();
    let files = schemas.files().iter().filter(|file| !file.is_gone());
    let pairs = files.map(|file| match resolved.get(file.name.as_str()) {
        Some(message) => Ok((file, *message)),
        None => Err(format!("{}: cannot resolve the schema", file.place.at.file.display())),
    });
    let pairs = pairs.collect::<Result<Vec<_>, _>>()?;
    let leaked: Vec<_> = pairs.iter().map(|(file, message)| leak(file, message)).collect();
    Ok(known.with(&leaked).with_records(&old_records::convert(&pairs)?))
}

fn leak(file: &Message, message: &OwnedMessage) -> &'static MessageSchema {
    let mut schema = *message.leak();
    // Each log numbers its record types separately, but a schema does not name its log.
    let kafka = messages::schema(&file.name).filter(|kafka| kafka.kind == schema.kind);
    schema.log = kafka.and_then(|kafka| kafka.log).or_else(|| logs::of(file));
    Box::leak(Box::new(schema))
}

/// Reports the schemas that repeat a name, or the API key of a request or response. Record types
/// may repeat, because the records can belong to different logs.
fn duplicates(schemas: &Schemas) -> Vec<String> {
    let mut first_files = HashMap::new();
    let mut errors = Vec::new();
    for message in schemas.files().iter().filter(|message| !message.is_gone()) {
        let is_api =
            matches!(message.kind.value, Some(MessageKind::Request | MessageKind::Response));
        let api_key = message.api_key.filter(|_| is_api);
        let api = api_key.map(|key| format!("a {} with API key {key}", message.kind.text));
        let at = &message.place.at;
        for claim in [format!("a message called {}", message.name)].into_iter().chain(api) {
            if let Some(first) = first_files.insert(claim.clone(), &at.file) {
                let (file, first) = (at.file.display(), first.display());
                errors.push(format!("{file}:{}: {first} also has {claim}; remove one", at.line));
            }
        }
    }
    errors
}
