//! The broker's error type.

use std::fmt::{self, Display};
use std::panic::AssertUnwindSafe;
use std::sync::Arc;

use kafka_wire::server::Refused;
use kafka_wire::{DecodeError, DecodeErrorKind, ErrorCode, KafkaString};

use crate::position::Gap;
use crate::store::{LogName, StoreError};

/// An error from decoding, applying or rebuilding a batch.
pub(crate) type BatchReadError = Box<dyn std::error::Error + Send + Sync>;

/// An error from starting, running or calling a broker.
///
/// For a store failure, [`source`](std::error::Error::source) returns the store's error, and the
/// message includes its full source chain.
#[derive(Clone)]
pub struct Error {
    kind: ErrorKind,
    details: Option<Arc<Details>>,
}

struct Details {
    text: String,
    gap: Option<Gap>,
    /// The underlying error. `AssertUnwindSafe` keeps `Error` unwind safe regardless of the store's
    /// error type.
    source: AssertUnwindSafe<Option<Box<dyn std::error::Error + Send + Sync>>>,
}

/// The kinds of [`Error`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum ErrorKind {
    /// A setting is invalid.
    Config,
    /// The operation was rejected with the error code that Kafka would return.
    Refused(ErrorCode),
    /// A store call failed, timed out or was cancelled, or repeated failures caused the lease to
    /// expire. A write may still have taken effect.
    Store,
    /// The store returned corrupt data. The message identifies the log and offset.
    Damaged,
    /// A newer version of this crate has written to the store.
    NewerFormat,
    /// Another broker has taken ownership of the store.
    Fenced,
    /// The broker, or the tokio runtime that opened it, has been shut down.
    Closed,
    /// The store was restored, replaced by a replica or lost acknowledged writes while the broker
    /// was running. Open it again with [`Config::with_restored`](crate::Config::with_restored).
    WentBack,
    /// A broker task panicked, which is a bug. The message identifies the task.
    Panicked,
    /// The store is empty, but an existing cluster was expected, because
    /// [`Config::with_create_cluster`](crate::Config::with_create_cluster) is off or
    /// [`Config::with_restored`](crate::Config::with_restored) is on.
    NoCluster,
    /// The store contains a cluster that
    /// [`Config::with_cluster_check`](crate::Config::with_cluster_check) rejects.
    WrongCluster,
}

impl Error {
    /// The kind of the error.
    #[must_use]
    pub fn kind(&self) -> ErrorKind {
        self.kind
    }

    /// If a [`Cursor`](crate::Cursor) position became invalid, returns the reason and where to
    /// resume.
    #[must_use]
    pub fn gap(&self) -> Option<Gap> {
        self.details.as_ref()?.gap
    }

    pub(crate) fn new(kind: ErrorKind, text: impl Display) -> Self {
        Self::caused(kind, text.to_string(), None)
    }

    fn caused(kind: ErrorKind, text: String, source: Option<BatchReadError>) -> Self {
        let details = Details { text, gap: None, source: AssertUnwindSafe(source) };
        Self { kind, details: Some(Arc::new(details)) }
    }

    /// Creates the error for a cursor whose position at `offset` is no longer in the log.
    pub(crate) fn of_gap(offset: i64, gap: Gap) -> Self {
        let text = match gap {
            Gap::Deleted(start) => {
                format!("the records from offset {offset} up to {} are deleted", start.offset)
            }
            Gap::Cut(cut) => {
                format!("the log was truncated before offset {offset}; resume at {}", cut.offset)
            }
        };
        let details = Details { text, gap: Some(gap), source: AssertUnwindSafe(None) };
        let kind = ErrorKind::Refused(ErrorCode::OFFSET_OUT_OF_RANGE);
        Self { kind, details: Some(Arc::new(details)) }
    }

    /// Creates the error for a failed store call. `owner` is the topic and partition of `log`, if
    /// any.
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
        if matches!(error, StoreError::Restored) {
            return Self::new(
                ErrorKind::WentBack,
                format!("{error}, while the broker was running"),
            );
        }
        let text = format!(
            "a store call failed for the log {log}: {}",
            escape_control_chars(error.with_causes())
        );
        Self::caused(ErrorKind::Store, text, Some(error.into()))
    }

    /// Creates the error for a store call whose task was dropped. As after a timeout, the call may
    /// still take effect.
    pub(crate) fn task_dropped() -> Self {
        let text = "a store call was cancelled because its tokio runtime shut down; call the broker \
                    from a runtime that keeps running";
        Self::new(ErrorKind::Store, text)
    }

    pub(crate) fn damaged(log: &LogName, offset: i64, cause: impl Display) -> Self {
        Self::new(
            ErrorKind::Damaged,
            format!("the log {log} is corrupt at offset {offset}: {cause}"),
        )
    }

    /// Creates an error for corruption that `with_skip_damaged` can skip.
    pub(crate) fn skippable(log: &LogName, offset: i64, cause: impl Display) -> Self {
        let hint = "to discard the corrupt data, start once with --skip-damaged \
                       (Config::with_skip_damaged)";
        Self::damaged(log, offset, format_args!("{cause}; {hint}"))
    }

    pub(crate) fn lost_writes(log: &LogName, known_end: i64, found: i64) -> Self {
        let text = format!(
            "the store has lost writes: the log {log} ended at offset {known_end}, and now ends at \
             {found}; reopen it with --restored (Config::with_restored) to serve the remaining data"
        );
        Self::new(ErrorKind::WentBack, text)
    }

    /// Creates the error for a record that has a valid checksum but cannot be decoded. The error
    /// kind is `NewerFormat` for a metadata record of an unknown type or version, and `Damaged`
    /// otherwise.
    pub(crate) fn undecodable(
        log: &LogName,
        offset: i64,
        cause: impl Into<BatchReadError>,
    ) -> Self {
        use DecodeErrorKind::{UnexpectedApiKey, UnsupportedVersion};
        let cause = cause.into();
        let kind = cause.downcast_ref().map(DecodeError::kind);
        let is_unknown = matches!(kind, Some(UnsupportedVersion { .. } | UnexpectedApiKey { .. }));

        if is_unknown && log.is_metadata() {
            let text = format!(
                "a newer version of kafka-broker has written offset {offset} of the log {log}; run \
                 that version ({cause})"
            );
            return Self::new(ErrorKind::NewerFormat, text);
        }
        let hint = "the checksum is valid; check that the store returns only this log's blocks, \
                    and that only this version of kafka-broker writes to the store";
        Self::damaged(log, offset, format_args!("{cause}; {hint}"))
    }

    /// The partition-level error code to return to clients.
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

/// Lets a handler use `?`. The client gets only a code, because the message can name logs, internal
/// topics and the store's own errors:
///
/// - [`Refused`](ErrorKind::Refused) keeps its code.
/// - A broker that has stopped returns `NOT_LEADER_OR_FOLLOWER`, so that the client looks for another.
/// - Any other failure is the retriable `KAFKA_STORAGE_ERROR`.
impl From<Error> for Refused {
    fn from(error: Error) -> Self {
        error.code().into()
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

/// Same as `Display`, so that returning the error from `main` prints a readable message.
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

/// Escapes control characters in untrusted text to prevent log injection.
pub(crate) fn escape_control_chars(text: impl Display) -> String {
    let mut line = String::new();
    for character in text.to_string().chars() {
        match character.is_control() {
            true => line.extend(character.escape_debug()),
            false => line.push(character),
        }
    }
    line
}
