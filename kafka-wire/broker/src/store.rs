//! The traits that a storage backend implements.

use std::error::Error;
use std::fmt;
use std::ops::Range;
use std::sync::Arc;

use bytes::Bytes;
use uuid::Uuid;

pub(crate) mod contract;
pub(crate) mod erased;
pub(crate) mod memory;

/// The name of the metadata log. The process that opens it with the highest epoch owns the store.
pub(crate) const METADATA: &str = "metadata";
/// The maximum number of source errors to include in an error message. The limit guards against a
/// cyclic source chain.
const MAX_ERROR_SOURCES: usize = 32;

/// A storage backend: a set of append-only logs. Implement the methods as `async fn`.
///
/// A store knows nothing about requests, topics or records. Use the conformance test
/// [`check_store_with`](crate::check_store_with) to check the rules documented here and on [`Log`].
///
/// The broker calls different logs concurrently. It cancels a call that exceeds the store timeout.
/// A call that times out or panics is treated as [failed](StoreError::Failed).
///
/// Methods must never block the thread, even before their first `.await`, because that code can run
/// under a coordinator lock. Move blocking work to another thread.
///
/// The broker periodically confirms that it still owns the store (renews its lease) by calling
/// [`offsets`](Log::offsets) on a [`Metadata`](LogKind::Metadata) log. Use a dedicated connection
/// for this call: it must not queue behind reads, writes, `open` calls or the `offsets` call that
/// follows each `open`. It must also reach the primary server, because a replica may not know about
/// a newer owner.
///
/// A store may record one epoch for all its logs instead of one per log. In that case, opening any
/// log with a higher epoch fences all handles that were opened with a lower epoch.
pub trait Store: Send + Sync + 'static {
    /// An open log.
    type Log: Log;

    /// Opens a log for a writer in `epoch`, or creates it with the offsets `0..0`.
    ///
    /// The log must durably record the highest epoch it has seen. Once this call returns, all
    /// earlier handles to the log must be fenced, in every process: none of their appends or
    /// replacements may take effect, including calls that failed or were cancelled. This also
    /// applies to handles with the same epoch, because the broker reopens a log after each failure.
    ///
    /// Do not wait for an earlier handle or for its locks, because its process may be frozen.
    ///
    /// Epochs are always less than 2^63.
    ///
    /// # Errors
    /// Returns [`Fenced`](StoreError::Fenced) if the log has seen a higher epoch.
    fn open(
        &self,
        name: &LogName,
        epoch: u64,
    ) -> impl Future<Output = Result<Self::Log, StoreError>> + Send;

    /// Deletes a log and its epoch. Succeeds if the log does not exist.
    ///
    /// Deletion need not be atomic, because the broker retries until it succeeds.
    ///
    /// # Errors
    /// Returns an error if any part of the log may remain.
    fn delete(&self, name: &LogName) -> impl Future<Output = Result<(), StoreError>> + Send;

    /// Returns a text that changes whenever the storage is restored from a backup or replaced by a
    /// replica, but not at a restart or a broker failover. It is logged, so it must not be secret.
    ///
    /// The broker calls this at startup, before it opens any log. If the text has changed since
    /// the previous startup, the broker fences all transactional producers and group members, as
    /// with [`with_restored`](crate::Config::with_restored). If the identity changes afterwards,
    /// `open`, `offsets` and `append` should return [`Restored`](StoreError::Restored) until this
    /// method is called again.
    ///
    /// This method is optional. The default is an empty text, which detects nothing. A store that
    /// wraps another must forward the call.
    fn identity(&self) -> impl Future<Output = Result<String, StoreError>> + Send {
        async { Ok(String::new()) }
    }

    /// Shuts down the store's background tasks and connections.
    ///
    /// [`Broker::run`](crate::Broker::run) calls this last, and waits for up to the shutdown grace
    /// period. It is not called after a crash, so durability must not depend on it.
    ///
    /// This method is optional.
    fn close(&self) -> impl Future<Output = ()> + Send {
        async {}
    }
}

/// An open log: a sequence of [blocks](Block) with consecutive offsets. Implement the methods as
/// `async fn`.
///
/// The broker has at most one write (`append`, `trim` or `replace`) in flight per log. `read` and
/// `offsets` can run concurrently with it. After a failed write, the broker opens a new handle
/// before writing again.
///
/// # Errors
/// Once the log has been opened with a higher epoch, `offsets`, `append` and `replace` must return
/// [`Fenced`](StoreError::Fenced). If it was reopened with the same epoch, any error is acceptable.
pub trait Log: Send + Sync + 'static {
    /// Returns the offset range from the start of the first block to the end of the last. If all
    /// blocks have been trimmed, the range is empty but its end is unchanged.
    ///
    /// The broker calls this once after `open`, and that call may return a cached value. Every
    /// later call must reach the underlying storage, because the broker uses it to renew its lease;
    /// see [`Store`].
    fn offsets(&self) -> impl Future<Output = Result<Range<i64>, StoreError>> + Send;

    /// Appends the blocks atomically, and returns once they are durable.
    ///
    /// `blocks` is never empty and starts at the log's end offset. The total size is at most 8 MiB,
    /// unless a single record batch is larger. Such a batch is never split, and is appended by
    /// itself.
    ///
    /// Return an error of any kind if the append does not start at the log's end offset. This
    /// happens only if the storage has lost writes, for example after restoring a backup, and the
    /// broker then stops.
    fn append(&self, blocks: &[Block]) -> impl Future<Output = Result<(), StoreError>> + Send;

    /// Returns consecutive blocks exactly as stored, starting with the block that contains
    /// `offset`.
    ///
    /// Always return that first block, regardless of its size. `max_bytes` is a hint: you may
    /// return less, or exceed it to finish the last append that you read from. At the log's end
    /// offset, return no blocks.
    ///
    /// If a concurrent `trim` removes the first block, you may return any error or any later
    /// blocks.
    ///
    /// If the storage verifies its own checksums and will not return corrupt data, return
    /// [`Damaged`](StoreError::Damaged). The broker then probes individual blocks with a
    /// `max_bytes` of 1. Such a read should not touch other blocks: if it fails because of a
    /// neighboring block, an operator may choose to discard readable data. If you know where the
    /// corrupt block ends, return [`DamagedUntil`](StoreError::DamagedUntil) instead.
    fn read(
        &self,
        offset: i64,
        max_bytes: usize,
    ) -> impl Future<Output = Result<Vec<Block>, StoreError>> + Send;

    /// Allows the store to remove the blocks that end at or before `offset`, oldest first. `offset`
    /// never exceeds the log's end offset.
    ///
    /// Trimming only frees space, so a store may keep some of these blocks. A delayed trim is
    /// harmless, even from a fenced handle, as long as the log keeps its epoch and end offset.
    ///
    /// If a corrupt block cannot be removed, leave it in place and remove the later blocks. If that
    /// block's start offset is unreadable, the range that [`offsets`](Self::offsets) returns may
    /// start at 0.
    fn trim(&self, offset: i64) -> impl Future<Output = Result<(), StoreError>> + Send;

    /// Atomically replaces stored blocks with blocks that cover the same offsets, and returns once
    /// the change is durable. A concurrent read must see either only old blocks or only new ones.
    ///
    /// The blocks are consecutive and have the same size limit as in `append`. Their range starts
    /// and ends on stored block boundaries. An empty slice is a no-op.
    ///
    /// Compaction uses this method to erase overwritten and deleted values. If your storage cannot
    /// replace blocks, return [`Unsupported`](StoreError::Unsupported) from every call, even for an
    /// empty slice. Compacted topics then keep all their records, and their partitions count as
    /// [uncleanable](crate::Status::uncleanable_partitions).
    fn replace(&self, blocks: &[Block]) -> impl Future<Output = Result<(), StoreError>> + Send;
}

/// Opaque bytes, and the offsets that they cover in their log.
#[derive(Clone, PartialEq, Eq)]
pub struct Block {
    /// The offset range, which is never empty. The next block starts where it ends.
    pub offsets: Range<i64>,
    /// The contents, including a checksum that the broker verifies.
    pub bytes: Bytes,
}

/// Prints only the block's offsets and size, because its bytes may contain secrets.
impl fmt::Debug for Block {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Block({:?}, {} bytes)", self.offsets, self.bytes.len())
    }
}

/// The name of a log: 1 to 64 of the characters `a-z`, `0-9` and `-`. It is safe as a file name, as
/// an object key and in SQL.
///
/// Names are derived from topic ids and partition indexes, never from client-supplied text, so a
/// recreated topic gets new logs. One name may be a prefix of another. Use [`kind`](Self::kind) to
/// interpret a name.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct LogName(Arc<str>);

impl LogName {
    /// Creates a log name. Returns `None` if `name` is invalid.
    #[must_use]
    pub fn new(name: &str) -> Option<Self> {
        let is_legal = |byte: u8| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-');
        let is_valid = (1..=64).contains(&name.len()) && name.bytes().all(is_legal);
        is_valid.then(|| Self::new_unchecked(name))
    }

    /// Wraps a name generated by this crate, without validating it.
    pub(crate) fn new_unchecked(name: &str) -> Self {
        Self(name.into())
    }

    /// Whether this is the metadata log, its index or its snapshot log.
    pub(crate) fn is_metadata(&self) -> bool {
        self.0.starts_with(METADATA)
    }

    /// Whether this is the index of a partition or of the metadata.
    pub(crate) fn is_index(&self) -> bool {
        self.0.ends_with("-index")
    }

    /// Returns what the log contains, so that a store can choose a table or storage tier for it.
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

    /// Returns the name as a string slice.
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

/// The kind of log that a [`LogName`] refers to. The [`Store`] and [`Log`] rules apply to every
/// kind.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum LogKind {
    /// One of the logs that store topics, configs, ACLs and users. Lease renewal uses a log of this
    /// kind.
    Metadata,
    /// The records of a partition. Includes internal topics such as `__consumer_offsets`.
    Records {
        /// The topic's [id](crate::TopicInfo::id).
        topic_id: Uuid,
        /// The partition's index.
        partition: i32,
    },
    /// The index log of a partition, with about one small block per MiB of records.
    Index {
        /// The topic's [id](crate::TopicInfo::id).
        topic_id: Uuid,
        /// The partition's index.
        partition: i32,
    },
    /// The coordinator snapshots for a partition of an internal topic.
    Snapshots {
        /// The topic's [id](crate::TopicInfo::id).
        topic_id: Uuid,
        /// The partition's index.
        partition: i32,
    },
    /// A name that the broker never uses, such as a test log of
    /// [`check_store`](crate::check_store).
    Other,
}

/// An error returned by a store. The `?` operator converts any error into [`Failed`](Self::Failed).
#[derive(Debug)]
#[non_exhaustive]
pub enum StoreError {
    /// The call may or may not have taken effect. The broker reopens the log to find out.
    Failed(Box<dyn Error + Send + Sync>),
    /// The log has a newer owner. The broker stops.
    Fenced,
    /// The store's [identity](Store::identity) has changed since startup. The broker stops with
    /// [`WentBack`](crate::ErrorKind::WentBack).
    Restored,
    /// The store cannot [`replace`](Log::replace) blocks.
    Unsupported,
    /// A [`read`](Log::read) found permanently corrupt data, such as a persistent checksum
    /// mismatch.
    ///
    /// Never return this if a retry or repair could fix the failure, as with a missing object or a
    /// broken index, because [`with_skip_damaged`](crate::Config::with_skip_damaged) discards the
    /// data. If any other method returns it, it is treated as [`Failed`](Self::Failed).
    Damaged(Box<dyn Error + Send + Sync>),
    /// Like [`Damaged`](Self::Damaged), but also reports where the corruption ends.
    ///
    /// Prefer this variant. With `Damaged`, the broker must probe each offset before skipping it,
    /// and a compacted block can cover millions of offsets.
    DamagedUntil {
        /// The end offset of the corrupt block, or of several consecutive corrupt blocks. The broker can
        /// discard everything from the requested offset up to here, so never include a readable block.
        end: i64,
        /// The underlying error.
        cause: Box<dyn Error + Send + Sync>,
    },
}

impl StoreError {
    /// Creates [`Failed`](Self::Failed) from a message or an error.
    pub fn failed(cause: impl Into<Box<dyn Error + Send + Sync>>) -> Self {
        Self::Failed(cause.into())
    }

    /// Formats the error with its source chain, omitting sources that the message already contains.
    pub(crate) fn with_causes(&self) -> String {
        let mut text = self.to_string();
        let (Self::Failed(error) | Self::Damaged(error) | Self::DamagedUntil { cause: error, .. }) =
            self
        else {
            return text;
        };
        for cause in
            std::iter::successors(error.source(), |&cause| cause.source()).take(MAX_ERROR_SOURCES)
        {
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

/// Converts a `StoreError` into a boxed error. `StoreError` cannot implement `Error` itself,
/// because that would conflict with its blanket `From` impl.
impl From<StoreError> for Box<dyn Error + Send + Sync> {
    fn from(error: StoreError) -> Self {
        match error {
            StoreError::Failed(cause)
            | StoreError::Damaged(cause)
            | StoreError::DamagedUntil { cause, .. } => cause,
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
            Self::Failed(cause) | Self::Damaged(cause) | Self::DamagedUntil { cause, .. } => {
                cause.fmt(f)
            }
            Self::Fenced => f.write_str("the log has a newer owner"),
            Self::Restored => f.write_str("the store was restored, or replaced by a replica"),
            Self::Unsupported => f.write_str("the store does not support this method"),
        }
    }
}
