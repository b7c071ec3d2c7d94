//! The output crate: either kafka-wire itself or a user's crate.

use std::io;
use std::path::{Path, PathBuf};

use kafka_wire::MessageKind;

use crate::import_schema::error_codes::ErrorCodes;
use crate::import_schema::group::Group;
use crate::import_schema::output::File;
use crate::import_schema::schema::Message;
use crate::import_schema::write::Style;
use crate::import_schema::{Options, disk, index, logs, tables};

/// The crate that the output directory belongs to.
#[derive(Debug)]
pub(crate) enum Target {
    /// The kafka-wire crate itself. Holds the path of its `src` directory.
    Catalogue(PathBuf),
    Crate,
}

impl Target {
    /// Determines the target from the nearest `Cargo.toml` in or above `out`.
    pub(crate) fn of(out: &Path) -> io::Result<Self> {
        let out = std::path::absolute(out)?;
        for directory in out.ancestors() {
            match disk::read_if_exists(&directory.join("Cargo.toml"))? {
                Some(manifest) if manifest.lines().any(|line| line == "name = \"kafka-wire\"") => {
                    return Ok(Self::Catalogue(directory.join("src")));
                }
                Some(_) => break,
                None => {}
            }
        }
        Ok(Self::Crate)
    }

    pub(crate) fn style(&self, options: &Options, strict: bool) -> Style {
        let (catalogue, runtime) = match (self, options.runtime.as_deref()) {
            (Self::Catalogue(_), _) => (true, "crate"),
            (Self::Crate, path) => (false, path.unwrap_or("kafka_wire")),
        };
        let about = !options.no_about;
        let borrowed = options.borrowed;
        Style { runtime: runtime.to_owned(), borrowed, catalogue, about, private_tags: !strict }
    }

    /// Whether `message` should be generated for this target. Headers are skipped for kafka-wire,
    /// where they are written by hand.
    pub(crate) fn includes(&self, message: &Message) -> bool {
        matches!(self, Self::Crate) || message.kind.value != Some(MessageKind::Header)
    }

    /// Lists the kafka-wire files from which to copy doc comments for `group`, an API that changed
    /// since the base release. The base release's file is preferred, so it comes first.
    pub(crate) fn models(&self, base: &str, group: &Group<'_>) -> Vec<PathBuf> {
        let Self::Catalogue(src) = self else { return Vec::new() };
        let directories = [base.trim_start_matches("crate::"), "messages"];
        directories.map(|directory| src.join(directory).join(format!("{}.rs", group.module))).into()
    }

    /// Generates the module index, which declares one module per message file.
    pub(crate) fn index(&self, out: &Path, groups: &[Group<'_>]) -> io::Result<Vec<File>> {
        Ok(vec![match self {
            Self::Catalogue(_) => {
                File::new(out.join("catalogue.rs"), |docs| index::catalogue(groups, docs))?
            }
            Self::Crate => File::new(out.join("mod.rs"), |docs| index::module(groups, docs))?,
        }])
    }

    /// Generates the record enums for Kafka's internal topics, if the target is kafka-wire.
    pub(crate) fn logs(&self, groups: &[Group<'_>]) -> io::Result<Option<File>> {
        match self {
            Self::Catalogue(src) => {
                let path = src.join("logs").join("records.rs");
                File::new(path, |_| logs::enums(groups)).map(Some)
            }
            Self::Crate => Ok(None),
        }
    }

    /// Generates the API table, if the target is kafka-wire.
    pub(crate) fn api_table(&self, messages: &[Message]) -> io::Result<Option<File>> {
        match self {
            Self::Catalogue(src) => {
                let path = src.join("api_key").join("table.rs");
                File::new(path, |docs| tables::apis(messages, docs)).map(Some)
            }
            Self::Crate => Ok(None),
        }
    }
}

impl ErrorCodes {
    /// Generates kafka-wire's error code table, if `out` is inside kafka-wire.
    ///
    /// # Errors
    /// If the existing file cannot be read.
    pub(crate) fn table(&self, out: &Path) -> io::Result<Option<File>> {
        match Target::of(out)? {
            Target::Catalogue(src) => {
                let path = src.join("error_code").join("table.rs");
                File::new(path, |docs| tables::error_codes(self, docs)).map(Some)
            }
            Target::Crate => Ok(None),
        }
    }
}
