//! Converts Kafka's message schemas (JSON) into annotated Rust.
//!
//! [`Schemas::read`] reads and validates a directory, and [`Schemas::files`] generates the Rust
//! code. [`output`] writes the result or compares it with existing files.
//!
//! The importer generates `kafka-wire/src/messages`, which the other tools in this package use. If
//! an import leaves that directory broken, restore it with git before you rebuild the importer.

use std::collections::HashSet;
use std::io;
use std::path::{Path, PathBuf};

mod arguments;
mod base;
mod checksums;
mod code;
mod command;
mod disk;
mod docs;
mod error_codes;
mod group;
mod index;
pub(crate) mod logs;
mod names;
mod narrow;
pub mod output;
mod owner;
mod tables;
mod target;
mod write;

pub(crate) use arguments::Args;
pub(crate) use command::run;
pub use output::File;

use base::{Base, Inherited};
use error_codes::ErrorCodes;
use group::Group;
use kafka_wire::schemas::Error;
use kafka_wire::schemas::file::{default, error, json, written as schema};
use schema::Message;
use target::Target;

/// A set of parsed Kafka message schemas, with any errors found in them.
#[derive(Debug)]
pub struct Schemas {
    own: kafka_wire::schemas::Schemas,
    strict: bool,
    base: Option<Box<Base>>,
}

/// Options for generating Rust code from schemas.
#[derive(Debug, Clone, Default)]
pub struct Options {
    /// The output directory, which is a module of a crate.
    pub out: PathBuf,
    /// The names of the APIs or messages to generate. If the list is empty, all are generated.
    pub only: Vec<String>,
    /// Whether generated string, bytes, records and integer array fields borrow from the decoder's
    /// input.
    pub borrowed: bool,
    /// Whether to omit the schemas' `about` text, which otherwise becomes the fields' doc comments.
    pub no_about: bool,
    /// The Rust path by which generated code refers to the kafka-wire crate. Defaults to
    /// `kafka_wire`. Ignored when generating code inside kafka-wire itself.
    pub runtime: Option<String>,
}

impl Schemas {
    /// Reads all `.json` files in a directory, recursively. Each subdirectory holds the schemas of
    /// one Kafka module (jar), and record API keys must be unique within a module.
    ///
    /// With `strict`, anything that Kafka's newest generator rejects is an error. Otherwise,
    /// constructs from older generators and forks, such as private tags, are accepted with a
    /// note.
    ///
    /// # Errors
    /// If a file or directory cannot be read.
    pub fn read(directory: &Path, strict: bool) -> io::Result<Self> {
        let texts = disk::texts(directory, disk::read)?;
        Ok(Self::parse_as(texts.iter().map(|(path, text)| (path.as_path(), text.as_str())), strict))
    }

    /// Parses file contents, accepting schemas from older generators and forks.
    pub fn parse<'t>(files: impl IntoIterator<Item = (&'t Path, &'t str)>) -> Self {
        Self::parse_as(files, false)
    }

    /// Parses file contents, with `strict` as in [`read`](Self::read).
    pub fn parse_as<'t>(
        files: impl IntoIterator<Item = (&'t Path, &'t str)>,
        strict: bool,
    ) -> Self {
        Self { own: kafka_wire::schemas::Schemas::parse_as(files, strict), strict, base: None }
    }

    /// Sets the base release. Only APIs and records that differ from `base` are generated. The
    /// others are re-exported from `module`, which defaults to kafka-wire's `messages`.
    #[must_use]
    pub fn over(self, base: Self, module: Option<String>) -> Self {
        Self { base: Some(Box::new(Base { schemas: base, module })), ..self }
    }

    /// Returns the names of the messages that exist in the [base release](Self::over) but not in
    /// these schemas.
    #[must_use]
    pub(crate) fn removed(&self) -> Vec<&str> {
        self.base.as_ref().map_or_default(|base| base.missing_in(self))
    }

    /// The messages that have at least one valid version.
    fn active(&self) -> impl Iterator<Item = &Message> {
        self.messages().iter().filter(|message| !message.is_gone())
    }

    fn messages(&self) -> &[Message] {
        self.own.files()
    }

    /// The errors in the schemas, sorted by file and line.
    #[must_use]
    pub fn errors(&self) -> &[Error] {
        self.own.errors()
    }

    /// Returns the errors that affect an import of the APIs or messages named in `only`. An empty
    /// `only` selects all schemas. Errors in the [base release](Self::over) are always included.
    pub(crate) fn errors_of<'s>(&'s self, only: &'s [String]) -> impl Iterator<Item = &'s Error> {
        let file_of = |message: &'s Message| &*message.place.at.file;
        let read: HashSet<&Path> = self.messages().iter().map(file_of).collect();
        // All messages of a selected file are written, so all of them must be right.
        let groups = group::all(self.messages().iter());
        let selected = groups.iter().filter(|group| is_selected(only, group));
        let selected: HashSet<&Path> =
            selected.flat_map(|group| group.messages.iter().copied().map(file_of)).collect();
        let is_requested = move |error: &&Error| match read.contains(error.file.as_path()) {
            true => selected.contains(error.file.as_path()),
            false => only.is_empty() || is_file_of(only, &error.file),
        };
        let of_base = self.base.iter().flat_map(|base| base.schemas.errors());
        self.errors().iter().filter(is_requested).chain(of_base)
    }

    /// Returns notes about schema content that was ignored, or that was missing and got a default.
    #[must_use]
    pub(crate) fn notes(&self) -> Vec<Error> {
        let mut notes = self.own.notes().to_vec();
        for group in group::all(self.active()) {
            let narrowed = group.messages.iter().filter_map(|it| narrow::narrowed(it, &group));
            notes.extend(narrowed.map(|narrowed| narrowed.note));
        }
        notes
    }

    /// Whether there are no schemas.
    #[must_use]
    pub(crate) fn is_empty(&self) -> bool {
        self.own.is_empty()
    }

    /// Returns the entries of `names` that match no API or message in these schemas.
    pub fn unknown<'n>(&self, names: &'n [String]) -> impl Iterator<Item = &'n str> {
        names
            .iter()
            .map(String::as_str)
            .filter(|name| !self.active().any(|message| has_name(message, name)))
    }

    /// Generates the Rust files, keeping the doc comments of existing files. If `options.only`
    /// selects a subset, the module index still lists the other message files that already exist.
    ///
    /// Invalid schemas are translated anyway, so the derive reports their errors at compile time.
    /// To avoid that, check [`errors`](Self::errors) first.
    ///
    /// # Errors
    /// If an existing file cannot be read, or if an import with a base would replace the built-in
    /// messages.
    pub fn files(&self, options: &Options) -> io::Result<Vec<File>> {
        let target = Target::of(&options.out)?;
        if self.base.is_some() && options.out.join("catalogue.rs").exists() {
            let reason = "an import with --base needs a separate output directory";
            return Err(io::Error::other(format!("{}: {reason}", options.out.display())));
        }
        let (mut groups, inherited) = self.groups(&target, options);
        let is_wanted = |group: &Group<'_>| is_selected(&options.only, group);
        groups.retain(|group| is_wanted(group) || options.path(group).exists());
        let style = target.style(options, self.strict);
        let mut files = Vec::new();
        for group in groups.iter().filter(|group| is_wanted(group)) {
            let models = inherited.as_ref().map(|inherited| target.models(&inherited.from, group));
            let write = |docs: &_| write::file(group, &style, docs);
            files.push(File::new_or_like(options.path(group), &models.unwrap_or_default(), write)?);
        }
        if let Some(inherited) = inherited {
            // kafka-wire's tables continue to describe the built-in messages.
            let write = |docs: &_| index::over_base(&groups, &inherited, &style.runtime, docs);
            files.push(File::new(options.out.join("mod.rs"), write)?);
            return Ok(files);
        }
        files.extend(target.index(&options.out, &groups)?);
        if options.only.is_empty() {
            files.extend(target.api_table(self.messages())?);
            files.extend(target.logs(&groups)?);
        }
        Ok(files)
    }

    /// Returns the message files in the output directory that match none of these schemas. This
    /// happens if a file's schema was removed, or is in another schema directory.
    ///
    /// # Errors
    /// If the directory or a file in it cannot be read.
    pub(crate) fn left_over(&self, options: &Options) -> io::Result<Vec<PathBuf>> {
        let (groups, _) = self.groups(&Target::of(&options.out)?, options);
        let known = groups.iter().map(|group| options.path(group)).collect();
        output::left_over(&options.out, &known)
    }

    /// Groups the messages into files to generate and files to re-export from the base.
    fn groups(
        &self,
        target: &Target,
        options: &Options,
    ) -> (Vec<Group<'_>>, Option<Inherited<'_>>) {
        let mut groups = group::all(self.active().filter(|message| target.includes(message)));
        let inherited = self
            .base
            .as_ref()
            .map(|base| base.inherit(self, &mut groups, &target.style(options, self.strict)));
        (groups, inherited)
    }
}

impl Options {
    fn path(&self, group: &Group<'_>) -> PathBuf {
        self.out.join(format!("{}.rs", group.module))
    }
}

/// Whether `only` selects this group's file. Selecting one message selects the whole file, so a
/// request is always generated with its response.
fn is_selected(only: &[String], group: &Group<'_>) -> bool {
    let matches_name = |name: &String| group.messages.iter().any(|message| has_name(message, name));
    only.is_empty() || only.iter().any(matches_name)
}

/// Whether `file` is named after an API or message in `only`. Used for invalid schema files, whose
/// message name is unavailable.
fn is_file_of(only: &[String], file: &Path) -> bool {
    let stem = file.file_stem().and_then(|stem| stem.to_str()).unwrap_or_default();
    let ends = ["", "Request", "Response", "Key", "Value"];
    only.iter()
        .any(|name| ends.iter().any(|end| stem.eq_ignore_ascii_case(&format!("{name}{end}"))))
}

/// Whether `name` is the name of `message` or of its API, ignoring case.
fn has_name(message: &Message, name: &str) -> bool {
    [message.name.as_str(), group::base(message)].iter().any(|own| own.eq_ignore_ascii_case(name))
}
