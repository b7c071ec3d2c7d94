//! The command line.

use std::path::PathBuf;

use crate::import_schema::Options;

const DETAILS: &str = "\
Writes one file per API, plus mod.rs. If a schema is invalid, it lists the errors and writes
nothing. When it regenerates a file, it keeps the doc comments (/// and //!). It does not touch
other files, or generated files whose code you have edited. It detects edits by the checksums in
import-schema.sum, so commit that file too.

Examples:
  kafka-wire import-schema schemas --out src/messages
  kafka-wire import-schema schemas --out src/messages --check
  kafka-wire import-schema fork/ --base kafka-4.4/ --out src/fork

Limits: each subdirectory holds one Kafka module (jar), within which API keys must be unique.
A file can have 16 MiB, and its expanded message 63 levels of nesting and 100,000 fields. With
--base-module, --base must contain the schemas of that module.

Exit status: 0 success; 1 something was rejected or differs; 2 usage error, unreadable input, or a
file cannot be written";

/// Generates Rust structs with derive attributes from Kafka's message schemas
#[derive(Debug, clap::Parser)]
#[command(version, after_help = DETAILS, args_override_self = true)]
pub struct Args {
    /// The directory to search recursively for .json schemas
    #[arg(value_name = "DIR")]
    pub(crate) folder: PathBuf,
    /// The output directory, in a crate's sources. Inside kafka-wire,
    /// its lookup tables are generated too
    #[arg(long, value_name = "DIR", verbatim_doc_comment)]
    out: PathBuf,
    /// Write nothing; show the differences, and exit with 1 if there are any
    #[arg(long)]
    pub(crate) check: bool,
    /// Remove the files of messages that no longer have a schema
    #[arg(long)]
    pub(crate) prune: bool,
    /// Also overwrite and prune message files that are hand-written or edited
    #[arg(long)]
    pub(crate) force: bool,
    /// Reject the listener zkBroker, unknown entity types, gaps between tags,
    /// missing flexibleVersions and text after the schema, as Kafka's newest
    /// generator does, and apiKey in a data or header schema. By default,
    /// these are accepted with a note
    #[arg(long, verbatim_doc_comment)]
    pub(crate) strict: bool,
    /// Write only these APIs or messages: Fetch,Metadata,TopicRecord
    #[arg(long, value_name = "NAMES", value_delimiter = ',')]
    only: Vec<String>,
    /// Use types with a lifetime: `&'a str`, `&'a [u8]`, `RecordsRef<'a>`
    #[arg(long)]
    borrowed: bool,
    /// Do not write the schemas' `about` as doc comments
    #[arg(long)]
    no_about: bool,
    /// The path of kafka-wire in your crate, if not kafka_wire
    #[arg(long = "crate", value_name = "PATH", value_parser = rust_path)]
    runtime: Option<String>,
    /// The schemas of an earlier release. Only the APIs and records that differ
    /// from it are written; the others are re-exported
    #[arg(long, value_name = "DIR", verbatim_doc_comment)]
    pub(crate) base: Option<PathBuf>,
    /// The module with the messages of --base, if not kafka_wire::messages
    #[arg(long, value_name = "PATH", value_parser = rust_path, requires = "base")]
    pub(crate) base_module: Option<String>,
    /// Kafka's error codes for kafka-wire's table, in lines such as
    /// {"code": 6, "name": "NOT_LEADER_OR_FOLLOWER", "retriable": true}
    #[arg(long, value_name = "FILE", verbatim_doc_comment)]
    pub(crate) errors: Option<PathBuf>,
}

impl Args {
    pub(crate) fn options(&self) -> Options {
        Options {
            out: self.out.clone(),
            only: self.only.iter().map(|name| name.trim().to_owned()).collect(),
            borrowed: self.borrowed,
            no_about: self.no_about,
            runtime: self.runtime.clone(),
        }
    }
}

fn rust_path(text: &str) -> Result<String, &'static str> {
    let is_name = |name: &str| {
        !name.starts_with(|c: char| c.is_ascii_digit())
            && !name.is_empty()
            && name.chars().all(|c| c.is_alphanumeric() || c == '_')
    };
    match text.trim_prefix("::").split("::").all(is_name) {
        true => Ok(text.to_owned()),
        false => Err("expected a Rust path, such as crate::protocol::wire"),
    }
}
