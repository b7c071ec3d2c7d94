//! Writes the results as text, JSON or HTML.

use std::io::{self, BufWriter, StdoutLock, Write as _};
use std::path::{Path, PathBuf};

use examples_support::colors::Colors;
use examples_support::escape;
use examples_support::files::{Changes, is_page};
use examples_support::program::{about, complain};
use examples_support::progress::{self, ProgressBar};
use kafka_wire::explain::Guess;

use crate::explain::arguments::Args;
use crate::explain::html::Document;
use crate::explain::input::Source;
use crate::explain::object;
use crate::explain::page::Page;
use crate::explain::subject::Subject;
use crate::explain::table::Table;

/// Writes to standard output, standard error and the HTML file.
#[derive(Debug)]
pub(crate) struct Output {
    out: BufWriter<StdoutLock<'static>>,
    format: Format,
    progress: ProgressBar,
}

#[derive(Debug)]
enum Format {
    Text { colors: Colors, all_bytes: bool, table: Table },
    Json,
    Html { document: Document, path: PathBuf, changes: Box<Changes> },
}

impl Output {
    /// Creates the output. Fails early if the HTML page would overwrite the input or an unrelated
    /// file.
    pub(crate) fn new(args: &Args, source: &Source) -> io::Result<Self> {
        let stdout = io::stdout().lock();
        let format = match (&args.html, args.json) {
            (Some(path), _) => {
                let mut changes = Box::new(Changes::new(args.force));
                source.path.iter().for_each(|input| changes.input(input));
                changes.check(path, is_page)?;
                Format::Html { document: Document::default(), path: path.clone(), changes }
            }
            (None, true) => Format::Json,
            (None, false) => Format::Text {
                colors: Colors::of(&stdout),
                all_bytes: args.all_bytes,
                table: Table::default(),
            },
        };
        let progress = match (&source.path, source.size.filter(|_| args.html.is_some())) {
            (None, _) => ProgressBar::hidden(),
            // With `--html` nothing goes to standard output, so the bar is shown even on a
            // terminal.
            (_, Some(size)) => progress::steps(size).with_message("bytes"),
            (_, None) => progress::bytes(source.size),
        };
        Ok(Self { out: BufWriter::with_capacity(1 << 16, stdout), format, progress })
    }

    pub(crate) fn progress(&self) -> &ProgressBar {
        &self.progress
    }

    pub(crate) fn subject(&mut self, subject: &Subject<'_>) -> io::Result<()> {
        named(match &mut self.format {
            Format::Text { colors, all_bytes, table } => {
                Page { out: &mut self.out, colors: *colors, all_bytes: *all_bytes, table }
                    .subject(subject)
            }
            Format::Json => object::subject(&mut self.out, subject),
            Format::Html { document, .. } => {
                document.subject(subject);
                Ok(())
            }
        })
    }

    pub(crate) fn guess(&mut self, guess: &Guess, options: &str) -> io::Result<()> {
        if let Format::Json = self.format {
            return named(object::guess(&mut self.out, guess));
        }
        let mut text = format!("{guess}: {}", guess.reasons.join("; "));
        if !guess.doubts.is_empty() {
            text += &format!("; but {}", guess.doubts.join("; "));
        }
        self.line(&text)?;
        self.line(&format!("    {options}"))
    }

    /// Prints a line, unless the output is JSON.
    pub(crate) fn line(&mut self, line: &str) -> io::Result<()> {
        match &mut self.format {
            Format::Text { .. } => return named(writeln!(self.out, "{}", escape::line(line))),
            Format::Html { document, .. } => document.line(line),
            Format::Json => {}
        }
        Ok(())
    }

    /// Prints an error to standard error, prefixed with `place` unless that is empty.
    pub(crate) fn error(&mut self, place: &str, error: &str) -> io::Result<()> {
        self.flush()?;
        let colon = if place.is_empty() { "" } else { ": " };
        self.progress.suspend(|| complain(&format!("explain: {place}{colon}{error}")));
        Ok(())
    }

    pub(crate) fn flush(&mut self) -> io::Result<()> {
        named(self.out.flush())
    }

    /// Flushes standard output, and writes the HTML file if one was requested.
    pub(crate) fn finish(mut self) -> io::Result<()> {
        self.progress.finish_and_clear();
        self.flush()?;
        let Format::Html { document, path, mut changes } = self.format else { return Ok(()) };
        if let Some(omissions) = document.omissions() {
            complain(&format!("explain: {omissions}"));
        }
        changes.write(&path, document.into_string(), is_page)?;
        changes.commit()
    }
}

fn named(result: io::Result<()>) -> io::Result<()> {
    result.map_err(about(Path::new("standard output")))
}
