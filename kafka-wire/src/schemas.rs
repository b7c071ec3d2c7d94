//! Schemas read at run time, from Kafka's JSON files or from exports of
//! [`schema_json`](crate::inspect::schema_json).
//!
//! [`Schemas`] reads schema files, checks them against the rules of Kafka's generator, and reports
//! errors by file and line. An [`OwnedMessage`] is the schema of one message. A derived
//! [`SCHEMA`](crate::KafkaMessage::SCHEMA) also converts into an `OwnedMessage`, so you can compare
//! a derived schema with a schema file. Tools that work on bytes need a `&'static MessageSchema`,
//! because their errors refer to the schema; [`OwnedMessage::leak`] creates one.
//!
//! Files are limited to 16 MiB, and struct nesting to 63 levels. A message can have 100,000 fields,
//! counting a common struct at each use.
//!
//! ```
//! use kafka_wire::schemas::OwnedMessage;
//!
//! let schema = OwnedMessage::parse(
//!     r#"{
//!       "type": "data", "name": "Point", "validVersions": "0-1", "flexibleVersions": "1+",
//!       "fields": [{ "name": "X", "type": "int32", "versions": "0+", "default": "-1" }]
//!     }"#,
//! )?;
//! assert_eq!(schema.root.fields[0].ty.to_string(), "int32");
//! assert_eq!(schema.leak().name(), "Point");
//! # Ok::<(), kafka_wire::schemas::Error>(())
//! ```

#[doc(hidden)]
pub mod disk;
#[doc(hidden)]
#[allow(missing_docs)]
pub mod file;
mod from_static;
mod leak;
mod owned;
mod resolve;

use std::collections::HashSet;
use std::io;
use std::path::{Path, PathBuf};
use std::rc::Rc;

pub use file::error::Error;
pub use owned::{OwnedDefault, OwnedField, OwnedMessage, OwnedStruct, OwnedType};

use file::error::Errors;
use file::written::Message;

/// The schemas loaded from a set of files, and any errors in them.
#[derive(Debug)]
pub struct Schemas {
    files: Vec<Message>,
    errors: Vec<Error>,
    notes: Vec<Error>,
}

/// Whether a set of schemas is complete, which determines whether cross-schema checks run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum CheckScope {
    /// The schemas form a complete Kafka module.
    Module,
    /// The schemas are an arbitrary subset, so a request may be missing its response.
    Some,
}

impl Schemas {
    /// Reads all `.json` files in a directory, recursively. Each directory is treated as one Kafka
    /// module: its record API keys must be unique, and every request must have its response. With
    /// `strict`, anything that Kafka's newest generator rejects is an error. Without `strict`, the
    /// private tags of forks and any constructs that older generators accept produce only a
    /// [note](Self::notes).
    ///
    /// # Errors
    /// If a file or directory cannot be read.
    pub fn read(directory: &Path, strict: bool) -> io::Result<Self> {
        let texts = disk::texts(directory, disk::read)?;
        Ok(Self::parse_as(borrowed(&texts), strict))
    }

    /// Reads one file, or all `.json` files in a directory, recursively. Each schema is checked on
    /// its own, so a request does not need a response.
    ///
    /// # Errors
    /// If a file or directory cannot be read.
    pub fn read_each(path: &Path) -> io::Result<Self> {
        let texts = disk::texts(path, disk::read)?;
        Ok(Self::parse_each(borrowed(&texts)))
    }

    /// Parses schemas from file contents. `strict` works as in [`read`](Self::read).
    pub fn parse_as<'t>(
        files: impl IntoIterator<Item = (&'t Path, &'t str)>,
        strict: bool,
    ) -> Self {
        Self::parse(files, strict, CheckScope::Module)
    }

    /// Parses schemas from file contents, checking each on its own like
    /// [`read_each`](Self::read_each).
    pub fn parse_each<'t>(files: impl IntoIterator<Item = (&'t Path, &'t str)>) -> Self {
        Self::parse(files, false, CheckScope::Some)
    }

    fn parse<'t>(
        texts: impl IntoIterator<Item = (&'t Path, &'t str)>,
        strict: bool,
        together: CheckScope,
    ) -> Self {
        let errors = Errors::new(strict);
        let mut files = Vec::new();
        let mut broken = Vec::new();
        for (path, text) in texts {
            let file: Rc<Path> = path.into();
            match file::read::message(&file, text, &errors) {
                Some(message) => files.push(message),
                None => broken.push(file),
            }
        }
        match together {
            CheckScope::Module => file::all(&files, &broken, &errors),
            CheckScope::Some => file::each(&files, &errors),
        }
        let [errors, notes] = errors.into_sorted();
        Self { files, errors, notes }
    }

    /// The errors in the schemas, sorted by file and line.
    #[must_use]
    pub fn errors(&self) -> &[Error] {
        &self.errors
    }

    /// Warnings about parts of the files that were ignored or reinterpreted. Two of them can mean
    /// that the encoding is not the intended one: a missing `flexibleVersions` is read as `"none"`,
    /// and text after the schema's closing brace is ignored.
    #[must_use]
    pub fn notes(&self) -> &[Error] {
        &self.notes
    }

    /// Whether there are no schemas.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.files.is_empty() && self.errors.is_empty()
    }

    /// The messages that have no [errors](Self::errors). A message removed from Kafka has an empty
    /// version range.
    #[must_use]
    pub fn messages(&self) -> Vec<OwnedMessage> {
        let wrong: HashSet<&Path> = self.errors.iter().map(|error| error.file.as_path()).collect();
        let is_right = |message: &&Message| !wrong.contains(&*message.place.at.file);
        self.files.iter().filter(is_right).filter_map(resolve::message).collect()
    }

    /// The syntax trees of the schema files.
    #[doc(hidden)]
    #[must_use]
    pub fn files(&self) -> &[Message] {
        &self.files
    }
}

impl OwnedMessage {
    /// Parses one schema like [`Schemas::parse_each`], but discards the [notes](Schemas::notes).
    ///
    /// # Errors
    /// Returns the first error in the schema.
    pub fn parse(text: &str) -> Result<Self, Error> {
        let path = Path::new("schema");
        let Schemas { files, errors, .. } = Schemas::parse_each([(path, text)]);
        if let Some(error) = errors.into_iter().next() {
            return Err(error);
        }
        files.iter().find_map(resolve::message).ok_or_else(|| Error {
            file: path.into(),
            line: 1,
            place: Default::default(),
            reason: "the text contains no schema".into(),
        })
    }
}

fn borrowed(texts: &[(PathBuf, String)]) -> impl Iterator<Item = (&Path, &str)> {
    texts.iter().map(|(path, text)| (path.as_path(), text.as_str()))
}
