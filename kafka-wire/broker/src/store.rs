//! What a broker needs of its storage.

use std::error::Error;
use std::fmt;
use std::ops::Range;
use std::sync::Arc;

use bytes::Bytes;
use uuid::Uuid;

pub(crate) mod contract;
pub(crate) mod erased;
pub(crate) mod memory;

/// The name of the metadata's log. Whoever opens it in the highest epoch owns the store.
pub(crate) const METADATA: &str = "metadata";
/// The most causes in the text of an error, in case its chain is a cycle.
const CAUSES: usize = 32;

/// A set of append-only logs. Write the methods as `async fn`.
///
/// A store knows no request, topic or record. [`check_store_with`](crate::check_store_with) tests it
/// against the rules on this page and on that of [`Log`].
///
/// The broker calls different logs at the same time. It drops a call that takes longer than its
/// timeout, and treats that call like one that [failed](StoreError::Failed). So does a panic.
///
/// No method may block its thread, not even before it first waits: that part can run under the lock of
/// a coordinator. Give blocking work to another thread.
///
/// The broker renews its lease by calling [`offsets`](Log::offsets) on a log of the kind
/// [`Metadata`](LogKind::Metadata). That check must wait for no read, no write and no `open`, and not for
/// the `offsets` that follows each `open` either, so give it a connection of its own. It must reach the
/// server that takes the writes, because a replica may not know of a newer owner.
///
/// A store may keep one epoch for all its logs. An `open` in a higher epoch then fences every handle of
/// the lower ones.
pub trait Store: Send + Sync + 'static {
    /// An open log.
    type Log: Log;

    /// Opens a log for a writer in `epoch`, or creates it with the offsets `0..0`.
    ///
    /// The log keeps the highest epoch that it has seen, durably. Once this returns, no append or
    /// replacement of an earlier handle can land, in any process: not even one that failed or was
    /// dropped. That holds for handles of the same epoch too, because the broker opens a log again
    /// after each failure.
    ///
    /// Do not wait for an earlier handle or for its locks, because its process may be frozen.
    ///
    /// An epoch is below 2^63.
    ///
    /// # Errors
    /// [`Fenced`](StoreError::Fenced) if the log has seen a higher epoch.
    fn open(
        &self,
        name: &LogName,
        epoch: u64,
    ) -> impl Future<Output = Result<Self::Log, StoreError>> + Send;

    /// Removes a log with its epoch. It is no error if the log does not exist.
    ///
    /// This need not be atomic: the broker repeats it until it succeeds.
    ///
    /// # Errors
    /// If a part of the log may be left.
    fn delete(&self, name: &LogName) -> impl Future<Output = Result<(), StoreError>> + Send;

    /// Ends the store's own tasks and connections. [`Broker::run`](crate::Broker::run) calls this last,
    /// and waits for it as long as for a shutdown. A crash skips it, so no write may depend on it.
    ///
    /// This method is optional.
    fn close(&self) -> impl Future<Output = ()> + Send {
        async {}
    }
}

/// An open log: [blocks](Block) with consecutive offsets. Write the methods as `async fn`.
///
/// The broker has one write in flight for each log: an `append`, a `trim` or a `replace`. Reads and
/// `offsets` run beside it. After a write has failed, the broker writes only through a new handle.
///
/// # Errors
/// Once the log was opened in a higher epoch, `offsets`, `append` and `replace` answer
/// [`Fenced`](StoreError::Fenced). Once it was opened again in the same epoch, any error will do.
pub trait Log: Send + Sync + 'static {
    /// The first offset of the first block, and the offset after the last block. When all blocks
    /// are trimmed, the range is empty and keeps its end.
    ///
    /// The broker calls this once after `open`, and that call may answer from memory. Each later call
    /// must reach the storage. The broker renews its lease with it, as [`Store`] describes.
    fn offsets(&self) -> impl Future<Output = Result<Range<i64>, StoreError>> + Send;

    /// Stores all blocks or none, and returns when they are durable.
    ///
    /// There is at least one block, and the first starts at the log's end. Together they have at
    /// most 8 MiB. Only a single record batch that is larger than that comes alone, as it is.
    ///
    /// Refuse, with any error, an append that does not start at the log's end. The broker sends one
    /// only if the storage has lost writes, as a restored backup has, and it then stops.
    fn append(&self, blocks: &[Block]) -> impl Future<Output = Result<(), StoreError>> + Send;

    /// Returns consecutive blocks as they were stored, from the one that has `offset`.
    ///
    /// It returns at least that block, whatever its size. `max_bytes` says how much the broker
    /// wants: return less, or the rest of the last append that you touch, if that is easier. At the
    /// log's end, it returns no block.
    ///
    /// If a `trim` removes that block meanwhile, any error or any later blocks will do.
    ///
    /// If the storage has checksums of its own and withholds the bytes, answer
    /// [`Damaged`](StoreError::Damaged). The broker then asks for single blocks, with a `max_bytes` of 1.
    /// Such a read should touch no other block, because an operator can give up each offset that fails.
    fn read(
        &self,
        offset: i64,
        max_bytes: usize,
    ) -> impl Future<Output = Result<Vec<Block>, StoreError>> + Send;

    /// Allows the store to remove the blocks that end at `offset` or before, from the oldest on.
    /// `offset` is at most the log's end.
    ///
    /// This only frees space. A store may keep some of these blocks, and a trim that lands late,
    /// even from a fenced handle, does no harm as long as the log keeps its epoch and its end.
    fn trim(&self, offset: i64) -> impl Future<Output = Result<(), StoreError>> + Send;

    /// Replaces stored blocks by others that cover the same offsets, all or none, and returns when
    /// that is durable. A read beside it sees only the old blocks or only the new ones.
    ///
    /// The blocks are consecutive, and limited as for `append`. The first starts where a stored
    /// block starts, and the last ends where one ends. Without blocks, it changes nothing.
    ///
    /// This method is optional. Without it, compacted topics keep all their records.
    fn replace(&self, blocks: &[Block]) -> impl Future<Output = Result<(), StoreError>> + Send {
        let _ = blocks;
        async { Err(StoreError::Unsupported) }
    }
}

/// Opaque bytes, and the offsets that they cover in their log.
#[derive(Clone, PartialEq, Eq)]
pub struct Block {
    /// At least one offset. The next block starts at the end of this range.
    pub offsets: Range<i64>,
    /// The content. It has a checksum, which the broker checks.
    pub bytes: Bytes,
}

/// Leaves out the bytes, which may contain secrets.
impl fmt::Debug for Block {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Block({:?}, {} bytes)", self.offsets, self.bytes.len())
    }
}

/// The name of a log: 1 to 64 of the characters `a-z`, `0-9` and `-`. It is safe as a file name, as
/// an object key and in SQL.
///
/// It is made of a topic's id and a partition, never of a client's text. A topic that is created
/// again has new logs. One name may be a prefix of another. [`kind`](Self::kind) says what a name means.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct LogName(Arc<str>);

impl LogName {
    /// Returns `None` if `name` is not a valid name.
    #[must_use]
    pub fn new(name: &str) -> Option<Self> {
        let is_legal = |byte: u8| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-');
        let is_valid = (1..=64).contains(&name.len()) && name.bytes().all(is_legal);
        is_valid.then(|| Self::own(name))
    }

    /// A name that this crate has made, and so is valid.
    pub(crate) fn own(name: &str) -> Self {
        Self(name.into())
    }

    /// Whether this is the log of the metadata, its index or its snapshots.
    pub(crate) fn is_of_metadata(&self) -> bool {
        self.0.starts_with(METADATA)
    }

    /// Whether this is the index of a partition or of the metadata.
    pub(crate) fn is_index(&self) -> bool {
        self.0.ends_with("-index")
    }

    /// What the log holds, so that a store can choose a table or a tier for it.
    #[must_use]
    pub fn kind(&self) -> LogKind {
        let (owner, part) = match self.0.rsplit_once('-') {
            Some((owner, part @ ("index" | "snapshot"))) => (owner, part),
            _ => (&*self.0, ""),
        };
        let partition = owner.split_once('-').and_then(|(id, index)| {
            Some((Uuid::try_parse(id).ok()?, index.parse().ok().filter(|index| *index >= 0)?))
        });
        match (partition, part) {
            (Some((topic_id, partition)), "index") => LogKind::Index { topic_id, partition },
            (Some((topic_id, partition)), "snapshot") => LogKind::Snapshots { topic_id, partition },
            (Some((topic_id, partition)), _) => LogKind::Records { topic_id, partition },
            (None, _) if owner == METADATA => LogKind::Metadata,
            (None, _) => LogKind::Other,
        }
    }

    /// The topic's id and the partition that this log belongs to.
    pub(crate) fn partition(&self) -> Option<(Uuid, i32)> {
        match self.kind() {
            LogKind::Records { topic_id, partition }
            | LogKind::Index { topic_id, partition }
            | LogKind::Snapshots { topic_id, partition } => Some((topic_id, partition)),
            LogKind::Metadata | LogKind::Other => None,
        }
    }

    /// The name as text.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl fmt::Display for LogName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

/// What a [`LogName`] names. The logs of every kind must follow all rules of [`Store`] and [`Log`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum LogKind {
    /// One of the logs with the topics, configs, ACLs and users. Each renewal of the lease calls one.
    Metadata,
    /// The records of a partition, also of an internal topic such as `__consumer_offsets`.
    Records {
        /// The topic's [id](crate::TopicInfo::id).
        topic_id: Uuid,
        /// The partition's index.
        partition: i32,
    },
    /// The index of a partition, with a small block for about each MiB of its records.
    Index {
        /// The topic's [id](crate::TopicInfo::id).
        topic_id: Uuid,
        /// The partition's index.
        partition: i32,
    },
    /// The snapshots of the coordinator in a partition of an internal topic.
    Snapshots {
        /// The topic's [id](crate::TopicInfo::id).
        topic_id: Uuid,
        /// The partition's index.
        partition: i32,
    },
    /// A name that no broker uses, such as those of [`check_store`](crate::check_store).
    Other,
}

/// Why a call of a store did not succeed. `?` turns any error into [`Failed`](Self::Failed).
#[derive(Debug)]
#[non_exhaustive]
pub enum StoreError {
    /// The call may or may not have taken effect. The broker opens the log again and looks.
    Failed(Box<dyn Error + Send + Sync>),
    /// The log has a newer owner. The broker stops.
    Fenced,
    /// The store lacks this optional method.
    Unsupported,
    /// A [`read`](Log::read) has met data that is damaged for good, as a checksum error that repeats
    /// shows. Never say this of a failure that a retry or a repair could end, such as a missing object or
    /// a broken index: [`with_skip_damaged`](crate::Config::with_skip_damaged) gives the data up. From
    /// any other method, it counts as [`Failed`](Self::Failed).
    Damaged(Box<dyn Error + Send + Sync>),
}

impl StoreError {
    /// Creates [`Failed`](Self::Failed) from a text or an error.
    pub fn failed(cause: impl Into<Box<dyn Error + Send + Sync>>) -> Self {
        Self::Failed(cause.into())
    }

    /// The text, and that of each cause which it does not have yet.
    pub(crate) fn with_causes(&self) -> String {
        let mut text = self.to_string();
        let (Self::Failed(error) | Self::Damaged(error)) = self else { return text };
        for cause in std::iter::successors(error.source(), |&cause| cause.source()).take(CAUSES) {
            let cause = cause.to_string();
            if !text.contains(&cause) {
                text = format!("{text}: {cause}");
            }
        }
        text
    }
}

impl<E: Error + Send + Sync + 'static> From<E> for StoreError {
    fn from(error: E) -> Self {
        Self::failed(error)
    }
}

/// `StoreError` cannot implement `Error`, because every error converts into it.
impl From<StoreError> for Box<dyn Error + Send + Sync> {
    fn from(error: StoreError) -> Self {
        match error {
            StoreError::Failed(cause) | StoreError::Damaged(cause) => cause,
            other => other.to_string().into(),
        }
    }
}

impl From<StoreError> for Box<dyn Error> {
    fn from(error: StoreError) -> Self {
        Box::<dyn Error + Send + Sync>::from(error)
    }
}

impl fmt::Display for StoreError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Failed(cause) | Self::Damaged(cause) => cause.fmt(f),
            Self::Fenced => f.write_str("the log has a newer owner"),
            Self::Unsupported => f.write_str("the store does not have this method"),
        }
    }
}
