//! The command line.

use std::path::{Path, PathBuf};

use kafka_wire::evolution::Level;

const DETAILS: &str = "\
OLD and NEW are directories of .json schemas (Kafka's or exported ones, searched recursively),
or single files.

Examples:
  kafka-wire evolution released/ schemas/
  kafka-wire evolution --against v1.2 schemas/ --format github
  kafka-wire evolution released/ --crate . --schemas my_crate::SCHEMAS

Limits: 16 MiB per file, 63 levels of nesting, and 100,000 fields per expanded message. A
change in a shared struct is reported at the first field that holds it.

Exit status: 0 no breaking changes, or all are accepted; 1 breaking changes;
2 usage error, unreadable input or a failed write";

/// Compares two versions of message schemas and reports breaking changes
#[derive(Debug, clap::Parser)]
#[command(version, after_help = DETAILS, args_override_self = true)]
pub struct Args {
    /// The old schemas; with --against, the new ones
    old: PathBuf,
    /// The new schemas, unless --against or --crate is given
    #[arg(required_unless_present_any = ["against", "of_crate"])]
    #[arg(conflicts_with_all = ["against", "of_crate", "schemas"])]
    new: Option<PathBuf>,
    /// Compare the path with its contents at a Git commit, branch or tag
    #[arg(long, value_name = "GIT-REF", conflicts_with_all = ["of_crate", "schemas"])]
    against: Option<String>,
    /// Compare with the schemas of the crate in DIR; cargo builds it
    #[arg(long = "crate", value_name = "DIR", requires = "schemas")]
    of_crate: Option<PathBuf>,
    /// The Rust path of the crate's `&MessageSchema` list: my_crate::SCHEMAS
    #[arg(long, value_name = "PATH", requires = "of_crate")]
    schemas: Option<String>,
    /// wire: the bytes that programs exchange or store in logs
    /// json: also Kafka's JSON, where names count
    /// source: also Rust code that uses the structs
    #[arg(long, default_value = "wire", value_parser = level, verbatim_doc_comment)]
    pub(crate) level: Level,
    /// Intended changes, one per line, each with a reason:
    /// FetchRequest.MaxBytes default 4-18: nobody relied on it
    #[arg(long, value_name = "FILE", verbatim_doc_comment)]
    pub(crate) accepted: Option<PathBuf>,
    /// Compare only these messages: FetchRequest,FetchResponse
    #[arg(long, value_name = "NAMES", value_delimiter = ',')]
    only: Vec<String>,
    /// text, json, or github (annotations for a workflow)
    #[arg(long, default_value = "text", hide_possible_values = true)]
    pub(crate) format: Format,
    /// Omit non-breaking differences
    #[arg(long)]
    pub(crate) quiet: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
pub(crate) enum Format {
    Text,
    Json,
    Github,
}

/// The source of the old or new schemas.
#[derive(Debug)]
pub(crate) enum Source<'a> {
    Path(&'a Path),
    Git { commit: &'a str, path: &'a Path },
    Crate { folder: &'a Path, schemas: &'a str },
}

impl Args {
    /// Returns the sources of the old and the new schemas.
    pub(crate) fn sources(&self) -> (Source<'_>, Source<'_>) {
        let path = &self.old;
        match (&self.against, self.of_crate.as_ref().zip(self.schemas.as_ref())) {
            (Some(commit), _) => (Source::Git { commit, path }, Source::Path(path)),
            (None, Some((directory, schemas))) => {
                (Source::Path(path), Source::Crate { folder: directory, schemas })
            }
            (None, None) => (Source::Path(path), Source::Path(self.new.as_ref().unwrap_or(path))),
        }
    }

    /// Returns the message names given with `--only`. An empty list means that all messages are
    /// compared.
    pub(crate) fn only(&self) -> Vec<&str> {
        self.only.iter().map(|name| name.trim()).collect()
    }
}

fn level(text: &str) -> Result<Level, &'static str> {
    text.parse().map_err(|_| "expected wire, json or source")
}
