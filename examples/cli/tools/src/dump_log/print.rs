//! Filters and writes the output, and reports errors.

use std::fmt;
use std::io::{self, Write};
use std::path::Path;

use examples_support::escape;
use examples_support::program::complain;
use kafka_wire::json;
use kafka_wire::messages::ProducerSnapshot;
use kafka_wire::records::{Record, RecordBatch};
use serde::Serialize;
use serde_json::{Value, json};

use crate::dump_log::Args;
use crate::dump_log::content::Content;
use crate::dump_log::index::Entry;
use crate::dump_log::lines::{BatchJson, batch_text, record_json, record_text, time};

/// Writes output in the requested format, and reports errors.
#[derive(Debug)]
pub(crate) struct Printer<W> {
    out: W,
    /// A reused buffer for a line.
    line: Vec<u8>,
    form: Form,
    records: bool,
    from_offset: i64,
    /// How many more records, batches or entries `--count` allows.
    left: u64,
    file: String,
    is_file_broken: bool,
    status: u8,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Form {
    Text,
    Json,
    /// One line per file.
    Summary,
}

impl<W: Write> Printer<W> {
    pub(crate) fn new(args: &Args, out: W) -> Self {
        let form = match (args.verify, args.json) {
            (true, _) => Form::Summary,
            (_, true) => Form::Json,
            _ => Form::Text,
        };
        Self {
            out,
            line: Vec::new(),
            form,
            records: !args.batches,
            from_offset: args.from_offset.unwrap_or(i64::MIN),
            left: args.count.unwrap_or(u64::MAX),
            file: String::new(),
            is_file_broken: false,
            status: 0,
        }
    }

    /// The exit status for the errors so far.
    pub(crate) fn status(&self) -> u8 {
        self.status
    }

    /// Whether the output has reached the `--count` limit.
    pub(crate) fn is_full(&self) -> bool {
        self.left == 0
    }

    /// Whether the output includes records.
    pub(crate) fn prints_records(&self) -> bool {
        self.records && self.form != Form::Summary
    }

    /// Whether `--from-offset` leaves out this offset.
    pub(crate) fn skips(&self, offset: i64) -> bool {
        offset < self.from_offset
    }

    pub(crate) fn flush(&mut self) -> io::Result<()> {
        self.out.flush()
    }

    /// Reports corruption in the current file.
    pub(crate) fn broken(&mut self, text: &str) -> io::Result<()> {
        self.is_file_broken = true;
        self.error(1, &format!("{}: {text}", self.file))
    }

    /// Reports a file or directory that cannot be read.
    pub(crate) fn unreadable(&mut self, path: &Path, error: &io::Error) -> io::Result<()> {
        self.error(2, &format!("{}: {error}", path.display()))
    }

    fn error(&mut self, status: u8, text: &str) -> io::Result<()> {
        self.status = self.status.max(status);
        // Flush first, so that a terminal shows the error after the preceding output.
        let flushed = self.out.flush();
        complain(&format!("dump-log: {}", escape::line(text)));
        flushed
    }

    /// Starts the output of a file.
    pub(crate) fn file(&mut self, path: &Path, topic: Option<&str>) -> io::Result<()> {
        (self.file, self.is_file_broken) = (path.display().to_string(), false);
        match (self.form, topic) {
            (Form::Text, Some(topic)) => self.text(format!("== {}, topic {topic}", self.file)),
            (Form::Text, None) => self.text(format!("== {}", self.file)),
            (Form::Json, topic) => self.json(&json!({"file": self.file, "topic": topic})),
            (Form::Summary, _) => Ok(()),
        }
    }

    pub(crate) fn batch(
        &mut self,
        position: u64,
        batch: &RecordBatch<'_>,
        is_damaged: bool,
    ) -> io::Result<()> {
        self.left = self.left.saturating_sub((!self.records).into());
        match self.form {
            Form::Text => {
                let mark = if is_damaged { ", WRONG CHECKSUM" } else { "" };
                self.text(batch_text(position, batch) + mark)
            }
            Form::Json => self.json(&BatchJson { position, batch, is_damaged }),
            Form::Summary => Ok(()),
        }
    }

    pub(crate) fn record(&mut self, record: &Record<'_>, content: &Content) -> io::Result<()> {
        if !self.prints_records() || !self.takes(record.offset) {
            return Ok(());
        }
        match self.form {
            Form::Text => self.line(|line| record_text(line, record, content)),
            Form::Json => self.line(|line| record_json(line, record, content)),
            Form::Summary => Ok(()),
        }
    }

    /// Prints an index entry. The text format matches Kafka's dump tool.
    pub(crate) fn entry(&mut self, entry: &Entry) -> io::Result<()> {
        if !self.takes(entry.offset()) {
            return Ok(());
        }
        let fields = entry.fields().into_iter();
        match self.form {
            Form::Text => {
                let fields: Vec<_> =
                    fields.map(|(name, value)| format!("{name}: {value}")).collect();
                self.text(fields.join(" "))
            }
            Form::Json => self.json(&fields.collect::<Value>()),
            Form::Summary => Ok(()),
        }
    }

    /// Returns whether to print the record or entry at `offset`, and if so counts it toward
    /// `--count`.
    fn takes(&mut self, offset: i64) -> bool {
        let takes = !self.skips(offset) && !self.is_full();
        self.left -= u64::from(takes);
        takes
    }

    /// Prints the `--verify` summary for a file that was read completely.
    pub(crate) fn summary(&mut self, counts: fmt::Arguments<'_>) -> io::Result<()> {
        match self.form {
            Form::Summary if !self.is_file_broken => self.text(format!("{}: {counts}", self.file)),
            _ => Ok(()),
        }
    }

    pub(crate) fn producers(&mut self, snapshot: &ProducerSnapshot) -> io::Result<()> {
        let entries = &snapshot.producer_entries;
        let message = json::to_json(snapshot, 1).map_err(io::Error::other)?.value;
        let rows = message.get("producerEntries").and_then(Value::as_array);
        for (entry, row) in entries.iter().zip(rows.into_iter().flatten()) {
            match (self.takes(entry.last_offset), self.form) {
                (true, Form::Json) => self.json(row)?,
                (true, Form::Text) => self.text(format!("  {}  {row}", time(entry.timestamp)))?,
                _ => {}
            }
        }
        self.summary(format_args!("{} producers", entries.len()))
    }

    fn text(&mut self, text: impl fmt::Display) -> io::Result<()> {
        self.line(|line| write!(line, "{text}"))
    }

    fn json(&mut self, value: &impl Serialize) -> io::Result<()> {
        self.line(|line| Ok(serde_json::to_writer(line, value)?))
    }

    /// Prints what `write` produces as one line. The escapes are also valid in JSON strings.
    fn line(&mut self, write: impl FnOnce(&mut Vec<u8>) -> io::Result<()>) -> io::Result<()> {
        self.line.clear();
        write(&mut self.line)?;
        let line = str::from_utf8(&self.line).map_err(io::Error::other)?;
        writeln!(self.out, "{}", escape::line(line))
    }
}
