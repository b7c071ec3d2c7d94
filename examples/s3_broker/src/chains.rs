//! The store of format 1, which makes a put for each append.
//!
//! A log is a chain of objects. The name of the next object follows from the last one, and a put
//! succeeds only if that name is free. So of two writers, one wins:
//!
//! - An **append** is one put.
//! - An **open** puts a *fence*, an object without blocks, where the earlier writer would go on.
//!   Whatever that writer still sends finds the name taken.
//! - A **trim** puts an object that has the log's new start, and then deletes older objects. It
//!   leaves the fences, because an earlier writer may wake up at any time.
//!
//! Objects never change, so there is no `replace`, and compacted topics keep all their records.
//!
//! | What happens | Why no record is lost |
//! |---|---|
//! | A put arrives after the broker has given up on it | The next `open` either sees that put, or takes its name |
//! | The client repeats a put, and meets its first attempt | The store reads the object, and finds its own bytes |
//! | An old writer wakes up after the log was trimmed | A trim leaves all fences |
//! | A slow `open` puts its fence under a name that a trim has freed | A fence counts only if a listing then shows it as the last object |
//! | A trim stops halfway | The log's start is stored before anything is deleted |
//!
//! | Call | Requests, whatever the log's length |
//! |---|---|
//! | `append` | 1 put; every 500th also moves a hint to the log's end |
//! | `open` | 1 put, 2 listings, and 2 gets of 44 bytes in all |
//! | `read` | 1 listing, and a get for each append, 32 at a time. A start inside an append adds a listing and a get |
//!
//! A bucket's policy may enforce conditional writes. The hint cannot move then, so an `open` lists
//! more. Each fence has 36 bytes and stays until its log is deleted; a trim lists them, 1,000 in a
//! request. A folder does not list in order, so there each listing goes through all names of its log.

mod folder;
mod log;
mod object;

use std::sync::Arc;

use kafka_broker::{LogName, Store, StoreError};
use object_store::ObjectStore;
use object_store::path::Path;
use url::Url;

use self::folder::Folder;
pub use self::log::S3Log;
use crate::bucket::{Bucket, Listing};

/// All logs of a broker, each as a chain of objects in a folder below one prefix.
///
/// For a new prefix, [`SlateStore`](crate::SlateStore) needs far fewer requests.
#[derive(Debug, Clone)]
pub struct S3Store {
    root: Folder,
}

impl S3Store {
    /// Connects to `s3://bucket/prefix` with the `AWS_*` variables, or opens `file:///folder`.
    ///
    /// # Errors
    /// If the URL is neither. Otherwise the same as [`new`](Self::new).
    pub async fn connect(url: &Url) -> Result<Self, StoreError> {
        let (Bucket { objects, prefix }, listing) = Bucket::connect(url)?;
        Self::new(objects, prefix, listing).await
    }

    /// Keeps the logs in `objects`, below `prefix`.
    ///
    /// # Errors
    /// If the object store cannot be written, or has no conditional writes.
    pub async fn new(
        objects: Arc<dyn ObjectStore>,
        prefix: Path,
        listing: Listing,
    ) -> Result<Self, StoreError> {
        let bucket = Bucket { objects, prefix };
        bucket.check_conditions("conditional-writes.probe").await?;
        Ok(Self { root: Folder { bucket, listing } })
    }
}

impl Store for S3Store {
    type Log = S3Log;

    async fn open(&self, name: &LogName, epoch: u64) -> Result<S3Log, StoreError> {
        S3Log::open(self.root.child(name), epoch).await
    }

    async fn delete(&self, name: &LogName) -> Result<(), StoreError> {
        self.root.child(name).delete_all().await
    }
}
