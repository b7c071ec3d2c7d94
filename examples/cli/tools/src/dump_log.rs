//! Prints and checks the files of Kafka's log directories: segments, their indexes, KRaft snapshots and
//! producer snapshots.
//!
//! ```text
//! kafka-wire dump-log /var/kafka/__cluster_metadata-0/00000000000000000000.log
//! kafka-wire dump-log --verify /var/kafka
//! ```
//!
//! `folder.rs` finds the files, and `file_name.rs` infers their topic and kind. `segment.rs`
//! streams a file's batches. `dump.rs` checks batches and records, and `index.rs` checks indexes.
//! `content.rs` decodes the records of internal topics, `lines.rs` formats them, and `print.rs`
//! writes the output.

use std::fs::File;
use std::io::{self, BufReader, BufWriter, Write};
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use clap::{Parser, ValueEnum};
use examples_support::program::{complain, written};
use examples_support::progress::{self, ProgressBar};
use kafka_wire::explain::Catalogue;
use kafka_wire::logs::CLUSTER_METADATA;

use crate::schemas::SchemaDirs;
use dump::DumpError;
use print::Printer;

mod content;
mod dump;
mod file_name;
mod folder;
mod index;
mod lines;
mod print;
mod redpanda;
mod segment;

const MORE_HELP: &str = "\
Examples:
  kafka-wire dump-log /var/kafka/__cluster_metadata-0/00000000000000000000.log
  kafka-wire dump-log --json --from-offset 1200 --count 10 /var/kafka/orders-3
  kafka-wire dump-log --verify /var/kafka

Limits:
  Reads one batch at a time; a batch over 1 GiB is treated as corrupt.
  Text shows the first 80 bytes of a key or value; --json shows all.
  Redpanda's segments use a different format and are not supported.

Exit status: 0 success; 1 a file is corrupt; 2 usage error, or a file cannot be read.";

/// Prints and checks Kafka's files: log segments (.log), their indexes (.index, .timeindex, .txnindex),
/// KRaft snapshots (.checkpoint) and producer snapshots (.snapshot).
///
/// A batch with a checksum mismatch is marked, and reading continues. Any other corruption is
/// reported with its position, and the rest of that file is skipped. An index is checked against
/// its segment in the same directory.
#[derive(Debug, Parser)]
#[command(after_help = MORE_HELP)]
pub struct Args {
    /// Files to read, or directories to search. The kind and topic are inferred from each path.
    #[arg(required = true)]
    files: Vec<PathBuf>,
    /// Check the files, rebuild each batch from its records, and print one line per file.
    #[arg(long, conflicts_with_all = ["json", "batches", "from_offset", "count"])]
    verify: bool,
    /// Print one JSON object per line.
    #[arg(long)]
    json: bool,
    /// Print the batches without their records.
    #[arg(long)]
    batches: bool,
    /// Skip everything before this offset. For a directory, only segments are printed.
    #[arg(long, value_name = "OFFSET")]
    from_offset: Option<i64>,
    /// Stop after this many records or entries in total; with --batches, after this many batches.
    /// For a directory, only segments are printed.
    #[arg(long, value_name = "NUMBER")]
    count: Option<u64>,
    /// Show SCRAM salts and keys, the values of password and unknown configs, and undecodable
    /// records that may contain them. They are hidden by default.
    #[arg(long)]
    show_secrets: bool,
    /// Topic of the files, if their directories are not named TOPIC-PARTITION.
    #[arg(long, value_name = "NAME")]
    topic: Option<String>,
    /// File kind, if it cannot be inferred from the extension.
    #[arg(long, value_name = "KIND")]
    kind: Option<Kind>,
    #[command(flatten)]
    schemas: SchemaDirs,
}

/// The kind of a file.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Kind {
    /// Record batches.
    Segment,
    /// Record batches between a snapshot header and a snapshot footer.
    Checkpoint,
    /// The producer state of a partition.
    ProducerSnapshot,
    /// Offsets and their positions in a segment.
    Index,
    /// Timestamps and their offsets in a segment.
    TimeIndex,
    /// The aborted transactions of a segment.
    TxnIndex,
}

/// Prints the files, and returns the exit status.
pub(crate) fn run(args: Args) -> ExitCode {
    let catalogue = match args.schemas.load() {
        Ok(catalogue) => catalogue,
        Err(error) => {
            complain(&format!("dump-log: {error}"));
            return ExitCode::from(2);
        }
    };

    let mut out = Printer::new(&args, BufWriter::with_capacity(1 << 16, io::stdout().lock()));
    let result = all_files(&args, catalogue, &mut out).and_then(|()| out.flush());
    match written(result) {
        Ok(()) => ExitCode::from(out.status()),
        Err(error) => {
            complain(&format!("dump-log: cannot write: {error}"));
            ExitCode::from(2)
        }
    }
}

fn all_files(args: &Args, catalogue: Catalogue, out: &mut Printer<impl Write>) -> io::Result<()> {
    let only = (args.from_offset.is_some() || args.count.is_some()).then_some(Kind::Segment);
    let (files, errors) = folder::files(&args.files, args.kind.or(only));
    for (path, error) in errors {
        out.unreadable(&path, &error)?;
    }
    let sizes = files.iter().filter_map(|path| path.metadata().ok()).map(|file| file.len());
    let progress = progress::bytes(Some(sizes.sum()).filter(|total| *total > 0));
    for path in &files {
        if out.is_full() {
            break;
        }
        match file(path, args, catalogue, &progress, out) {
            Ok(()) => {}
            Err(DumpError::Write(error)) => return Err(error),
            Err(DumpError::Read(error)) => out.unreadable(path, &error)?,
            Err(DumpError::Broken(text)) => out.broken(&text)?,
        }
    }
    Ok(())
}

fn file(
    path: &Path,
    args: &Args,
    catalogue: Catalogue,
    progress: &ProgressBar,
    out: &mut Printer<impl Write>,
) -> Result<(), DumpError> {
    let mut input = BufReader::new(progress.wrap_read(File::open(path).map_err(DumpError::Read)?));
    let kind = args.kind.or_else(|| file_name::kind(path));
    let kind = kind.ok_or_else(|| {
        DumpError::invalid_input("cannot infer the file kind from its name; add --kind")
    })?;
    if kind == Kind::Segment && redpanda::is_segment(path, &mut input).map_err(DumpError::Read)? {
        return Err(DumpError::invalid_input(
            "is a Redpanda segment; only Kafka's format is supported",
        ));
    }
    let topic = args.topic.clone().or_else(|| match kind {
        // Only the metadata log has snapshots, and `bootstrap.checkpoint` is outside its directory.
        Kind::Checkpoint => Some(CLUSTER_METADATA.to_owned()),
        _ => file_name::topic(path),
    });
    out.file(path, topic.as_deref()).map_err(DumpError::Write)?;
    match kind {
        Kind::Segment | Kind::Checkpoint => {
            dump::batches(input, kind, topic.as_deref(), args, catalogue, out)
        }
        Kind::ProducerSnapshot => dump::producers(input, out),
        Kind::Index | Kind::TimeIndex | Kind::TxnIndex => index::entries(input, kind, path, out),
    }
}
