//! Schema errors and their locations.

use std::cell::RefCell;
use std::fmt;
use std::path::{Path, PathBuf};
use std::rc::Rc;

/// A location in a schema file.
#[derive(Debug, Clone)]
pub struct At {
    /// The path of the schema file.
    pub file: Rc<Path>,
    /// The line number, starting at 1.
    pub line: usize,
    /// The message or field path, such as `FetchRequest.Topics.Partitions`; empty if the message
    /// name is unknown.
    pub place: String,
}

/// An error in a schema: file, line, field and reason.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Error {
    /// The path of the schema file.
    pub file: PathBuf,
    /// The line number, starting at 1.
    pub line: usize,
    /// The message or field path, such as `FetchRequest.Topics.Partitions`; empty if the message
    /// name is unknown.
    pub place: String,
    /// What is wrong, and what to write instead.
    pub reason: String,
}

impl Error {
    fn new(at: &At, reason: impl Into<String>) -> Self {
        Self {
            file: at.file.to_path_buf(),
            line: at.line,
            place: at.place.clone(),
            reason: reason.into(),
        }
    }
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", one_line(&self.file.to_string_lossy()), self.line)?;
        if !self.place.is_empty() {
            write!(f, ": {}", one_line(&self.place))?;
        }
        write!(f, ": {}", one_line(&self.reason))
    }
}

impl std::error::Error for Error {}

/// Escapes newlines and control characters, so that text from a schema is safe to print on one
/// line.
fn one_line(text: &str) -> String {
    let mut line = String::new();
    for c in text.chars() {
        match c {
            // These need no escape.
            '"' | '\'' | '\\' => line.push(c),
            _ => line.extend(c.escape_debug()),
        }
    }
    line
}

/// Collects the errors of all files, so that one run reports all of them.
#[derive(Debug, Default)]
pub struct Errors {
    /// Whether everything that Kafka's newest generator rejects is an error.
    strict: bool,
    all: RefCell<Vec<Error>>,
    notes: RefCell<Vec<Error>>,
}

impl Errors {
    pub fn new(strict: bool) -> Self {
        Self { strict, ..Self::default() }
    }

    pub fn is_strict(&self) -> bool {
        self.strict
    }

    pub fn at(&self, at: &At, reason: impl Into<String>) {
        self.push(Error::new(at, reason));
    }

    /// Warns that part of the file was ignored or reinterpreted.
    pub fn note(&self, at: &At, reason: impl Into<String>) {
        self.notes.borrow_mut().push(Error::new(at, reason));
    }

    pub fn push(&self, error: Error) {
        self.all.borrow_mut().push(error);
    }

    /// All errors and all notes, sorted by file and line.
    pub fn into_sorted(self) -> [Vec<Error>; 2] {
        [self.all, self.notes].map(|diagnostics| {
            let mut diagnostics = diagnostics.into_inner();
            diagnostics.sort_by(|a, b| (&a.file, a.line).cmp(&(&b.file, b.line)));
            diagnostics
        })
    }
}
