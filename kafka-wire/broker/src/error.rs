//! Why the broker cannot do something.

use std::fmt::{self, Display};
use std::panic::AssertUnwindSafe;
use std::sync::Arc;

use kafka_wire::server::Refused;
use kafka_wire::{DecodeError, DecodeErrorKind, ErrorCode, KafkaString};

use crate::position::Gap;
use crate::store::{LogName, StoreError};

/// Why a batch cannot be decoded, applied or built again.
pub(crate) type Unreadable = Box<dyn std::error::Error + Send + Sync>;

/// Why a broker cannot start, has stopped, or cannot do what its host asks.
///
/// After a failure of the store, [`source`](std::error::Error::source) is the store's own error, and the
/// text has all its causes.
#[derive(Clone)]
pub struct Error {
    kind: ErrorKind,
    details: Option<Arc<Details>>,
}

struct Details {
    text: String,
    gap: Option<Gap>,
    /// The wrapper keeps an `Error` unwind safe, whatever the store's error is.
    source: AssertUnwindSafe<Option<Box<dyn std::error::Error + Send + Sync>>>,
}

/// The kinds of [`Error`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum ErrorKind {
    /// A setting is invalid.
    Config,
    /// Kafka would refuse this too, with this code.
    Refused(ErrorCode),
    /// A call of the store has failed or timed out, or such failures have let the lease run out. A write
    /// may have taken effect all the same.
    Store,
    /// The store has returned other bytes than it was given. The text names the log and the offset.
    Damaged,
    /// A newer version of this crate has written to the store.
    NewerFormat,
    /// Another broker has taken the store over.
    Fenced,
    /// The broker has been shut down.
    Closed,
    /// The store has lost writes under the running broker, as a restored backup has. Start it again.
    WentBack,
    /// One of the broker's own tasks has panicked, which is a bug. The text names the task.
    Panicked,
    /// The store is empty, and [`Config::with_create_cluster`](crate::Config::with_create_cluster) is off or
    /// [`Config::with_restored`](crate::Config::with_restored) is on.
    NoCluster,
}

impl Error {
    /// The kind of the error.
    #[must_use]
    pub fn kind(&self) -> ErrorKind {
        self.kind
    }

    /// If a [`Cursor`](crate::Cursor) has lost its position, why that is and where to go on.
    #[must_use]
    pub fn gap(&self) -> Option<Gap> {
        self.details.as_ref()?.gap
    }

    pub(crate) fn new(kind: ErrorKind, text: impl Display) -> Self {
        Self::caused(kind, text.to_string(), None)
    }

    fn caused(kind: ErrorKind, text: String, source: Option<Unreadable>) -> Self {
        let details = Details { text, gap: None, source: AssertUnwindSafe(source) };
        Self { kind, details: Some(Arc::new(details)) }
    }

    /// For a cursor at `offset`.
    pub(crate) fn of_gap(offset: i64, gap: Gap) -> Self {
        let text = match gap {
            Gap::Deleted(start) => {
                format!("the records from offset {offset} up to {} are deleted", start.offset)
            }
            Gap::Cut(cut) => {
                format!("the log no longer leads to offset {offset}; go back to {}", cut.offset)
            }
        };
        let details = Details { text, gap: Some(gap), source: AssertUnwindSafe(None) };
        let kind = ErrorKind::Refused(ErrorCode::OFFSET_OUT_OF_RANGE);
        Self { kind, details: Some(Arc::new(details)) }
    }

    /// For a failed call on `log`, which belongs to a topic's partition if it has an `owner`.
    pub(crate) fn of_store(
        log: &LogName,
        owner: Option<(KafkaString, i32)>,
        error: StoreError,
    ) -> Self {
        let log = match owner {
            Some((topic, index)) => format!("{log} of the partition {topic}-{index}"),
            None => log.to_string(),
        };
        if matches!(error, StoreError::Fenced) {
            let text = format!("another broker has taken over: the log {log} has a newer owner");
            return Self::new(ErrorKind::Fenced, text);
        }
        let text = format!("the store fails on the log {log}: {}", one_line(error.with_causes()));
        Self::caused(ErrorKind::Store, text, Some(error.into()))
    }

    pub(crate) fn damaged(log: &LogName, offset: i64, cause: impl Display) -> Self {
        Self::new(
            ErrorKind::Damaged,
            format!("the log {log} is damaged at offset {offset}: {cause}"),
        )
    }

    /// Damage that the setting for it would skip.
    pub(crate) fn skippable(log: &LogName, offset: i64, cause: impl Display) -> Self {
        let way_out =
            "to go on without it, start once with --skip-damaged (Config::with_skip_damaged)";
        Self::damaged(log, offset, format_args!("{cause}; {way_out}"))
    }

    pub(crate) fn went_back(log: &LogName, known: i64, found: i64) -> Self {
        let text = format!(
            "the store has gone back in time: the log {log} ended at offset {known}, and now ends at \
             {found}; start the broker again to serve what the store has"
        );
        Self::new(ErrorKind::WentBack, text)
    }

    /// For a record that has the right checksum, and yet cannot be decoded. Only an unknown type or
    /// version in the metadata proves a newer format.
    pub(crate) fn undecodable(log: &LogName, offset: i64, cause: impl Into<Unreadable>) -> Self {
        use DecodeErrorKind::{UnexpectedApiKey, UnsupportedVersion};
        let cause = cause.into();
        let kind = cause.downcast_ref().map(DecodeError::kind);
        let is_unknown = matches!(kind, Some(UnsupportedVersion { .. } | UnexpectedApiKey { .. }));

        if is_unknown && log.is_of_metadata() {
            let text = format!(
                "a newer version of kafka-broker has written offset {offset} of the log {log}; run \
                 that version ({cause})"
            );
            return Self::new(ErrorKind::NewerFormat, text);
        }
        let hint = "its checksum is right, so check that the store returns only this log's blocks, \
                    and that only this version of kafka-broker writes there";
        Self::damaged(log, offset, format_args!("{cause}; {hint}"))
    }

    /// The code for a client that has asked about a partition.
    pub(crate) fn code(&self) -> ErrorCode {
        match self.kind {
            ErrorKind::Refused(code) => code,
            ErrorKind::Fenced | ErrorKind::Closed | ErrorKind::WentBack | ErrorKind::Panicked => {
                ErrorCode::NOT_LEADER_OR_FOLLOWER
            }
            _ => ErrorCode::KAFKA_STORAGE_ERROR,
        }
    }
}

impl From<ErrorCode> for Error {
    fn from(code: ErrorCode) -> Self {
        Self { kind: ErrorKind::Refused(code), details: None }
    }
}

impl From<Refused> for Error {
    fn from(refused: Refused) -> Self {
        match refused.message {
            Some(text) => Self::new(ErrorKind::Refused(refused.code), text),
            None => refused.code.into(),
        }
    }
}

impl Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.details {
            Some(details) => f.write_str(&details.text),
            None => write!(f, "{}", self.code()),
        }
    }
}

/// The text alone, because that is what `main` prints.
impl fmt::Debug for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        Display::fmt(self, f)
    }
}

impl std::error::Error for Error {
    fn source(&self) -> Option<&(dyn std::error::Error + 'static)> {
        Some(self.details.as_ref()?.source.as_deref()?)
    }
}

/// Escapes the control characters of a foreign text, which could forge a line of the log.
pub(crate) fn one_line(text: impl Display) -> String {
    let mut line = String::new();
    for character in text.to_string().chars() {
        match character.is_control() {
            true => line.extend(character.escape_debug()),
            false => line.push(character),
        }
    }
    line
}
