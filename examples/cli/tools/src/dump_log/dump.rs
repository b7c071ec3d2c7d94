//! Reads a file, checks its content and prints it.

use std::fmt::Display;
use std::io::{self, Read, Write};

use kafka_wire::explain::Catalogue;
use kafka_wire::messages::SnapshotFooterRecord;
use kafka_wire::records::{BuildErrorKind, Decompressor, RecordBatch, RoundTripError};
use kafka_wire::{DecodeError, EncodeErrorKind, KafkaMessage, producer_snapshot};

use crate::dump_log::content::{Content, Decoded, Origin};
use crate::dump_log::print::Printer;
use crate::dump_log::segment::{RawBatch, Segment};
use crate::dump_log::{Args, Kind};
use crate::schemas::HINT;

/// Why reading stopped before the end of the file.
#[derive(Debug)]
pub(crate) enum DumpError {
    /// The file cannot be read.
    Read(io::Error),
    /// The output cannot be written.
    Write(io::Error),
    /// The file is corrupt; the message gives the position.
    Broken(String),
}

impl DumpError {
    /// Creates the error for an unsupported or unrecognized file.
    pub(crate) fn invalid_input(text: &str) -> Self {
        Self::Read(io::Error::new(io::ErrorKind::InvalidInput, text))
    }
}

/// Statistics for one file.
#[derive(Debug, Default)]
struct Counts {
    batches: u64,
    records: u64,
    /// Records of an unknown type or version.
    unknown: u64,
    broken: u64,
    /// The message type of the most recent record, used to check for a snapshot footer.
    last_name: Option<&'static str>,
}

/// Checks and prints batches and their records. Reports a checksum mismatch and continues with the
/// next batch.
pub(crate) fn batches(
    input: impl Read,
    kind: Kind,
    topic: Option<&str>,
    args: &Args,
    catalogue: Catalogue,
    out: &mut Printer<impl Write>,
) -> Result<(), DumpError> {
    let mut segment = Segment::new(input);
    let mut decompressor = Decompressor::default();
    let mut counts = Counts::default();
    let mut next_offset = i64::MIN;
    while let Some(RawBatch { position, bytes }) = segment.next()? {
        let located = |text: &dyn Display| format!("{text} (the batch begins at byte {position})");
        let broken = |error: DecodeError| DumpError::Broken(located(&error));
        let batch = RecordBatch::from_bytes(&bytes).map_err(broken)?.without_crc_check();
        let checked = batch.verify_crc();
        if checked.is_ok() {
            if batch.base_offset() < next_offset {
                let text = format!(
                    "out of order: offset {} follows offset {}",
                    batch.base_offset(),
                    next_offset - 1
                );
                return Err(DumpError::Broken(located(&text)));
            }
            next_offset = batch.last_offset().saturating_add(1);
            if out.skips(batch.last_offset()) {
                continue;
            }
        }
        let is_control = batch.is_control();
        let is_damaged = checked.is_err();
        // In a corrupt batch, the search also decides which records are decoded.
        let redacts = !args.show_secrets && (out.prints_records() || is_damaged);
        let origin = Origin { catalogue, topic, is_control, is_damaged, redacts };
        out.batch(position, &batch, is_damaged).map_err(DumpError::Write)?;
        let read = records(&batch, origin, &mut decompressor, &mut counts, out);
        match (checked, read.map_err(DumpError::Write)?) {
            // Report only the checksum mismatch, because it explains any other error in the batch.
            (Err(error), _) => out.broken(&located(&error)).map_err(DumpError::Write)?,
            (Ok(()), Some(error)) => return Err(broken(error)),
            (Ok(()), None) if args.verify => verify(&batch, &mut decompressor)
                .map_err(|error| DumpError::Broken(located(&error)))?,
            (Ok(()), None) => {}
        }
        counts.batches += 1;
        if out.is_full() {
            break;
        }
    }
    let Counts { batches, records, unknown, broken, last_name } = counts;
    let footer = SnapshotFooterRecord::SCHEMA.name();
    let saw_the_end = !out.is_full() && !out.skips(next_offset.saturating_sub(1));
    if kind == Kind::Checkpoint && saw_the_end && last_name != Some(footer) {
        return Err(DumpError::Broken(format!(
            "the snapshot is not complete: no {footer} at its end"
        )));
    }
    let unknown = match unknown {
        0 => String::new(),
        count => format!(", {count} of an unknown type or version; {HINT}"),
    };
    out.summary(format_args!("{batches} batches, {records} records{unknown}"))
        .map_err(DumpError::Write)?;
    match broken {
        0 => Ok(()),
        count => Err(DumpError::Broken(format!("{count} records cannot be decoded"))),
    }
}

/// Checks and prints the records of a batch. If a record cannot be read from the batch, stops there
/// and returns `Ok(Some(error))`.
fn records(
    batch: &RecordBatch<'_>,
    origin: Origin<'_>,
    decompressor: &mut Decompressor,
    counts: &mut Counts,
    out: &mut Printer<impl Write>,
) -> io::Result<Option<DecodeError>> {
    let records = match batch.records(decompressor) {
        Ok(records) => records,
        Err(error) => return Ok(Some(error)),
    };
    for record in records {
        let record = match record {
            Ok(record) => record,
            Err(error) => return Ok(Some(error)),
        };
        let content = Content::read(&record, origin);
        counts.records += 1;
        counts.last_name = None;
        match &content.decoded {
            Decoded::Message(message) => counts.last_name = Some(message.name),
            Decoded::Unknown => counts.unknown += 1,
            Decoded::Broken(_) if !origin.is_damaged => counts.broken += 1,
            Decoded::Plain | Decoded::Broken(_) => {}
        }
        out.record(&record, &content)?;
    }
    Ok(None)
}

/// Checks and prints a producer snapshot. The whole file is loaded, because it has only a few bytes
/// per producer.
pub(crate) fn producers(
    mut input: impl Read,
    out: &mut Printer<impl Write>,
) -> Result<(), DumpError> {
    let mut bytes = Vec::new();
    input.read_to_end(&mut bytes).map_err(DumpError::Read)?;
    let snapshot = producer_snapshot::decode(&bytes.into())
        .map_err(|error| DumpError::Broken(error.to_string()))?;
    out.producers(&snapshot).map_err(DumpError::Write)
}

/// Rebuilds a batch from its records, and checks that the result matches the original.
///
/// A batch with a timestamp before 1970 only has to be readable. Kafka stores such batches, but
/// neither Kafka's batch builder nor ours can produce them.
fn verify(batch: &RecordBatch<'_>, decompressor: &mut Decompressor) -> Result<(), RoundTripError> {
    match batch.verify_round_trip(decompressor) {
        Err(RoundTripError::Encode(error))
            if matches!(
                error.kind(),
                EncodeErrorKind::Records(BuildErrorKind::Timestamp { .. })
            ) =>
        {
            Ok(())
        }
        result => result,
    }
}
