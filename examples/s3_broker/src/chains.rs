//! The older of the two S3 stores (format 1). It sends one PUT request per append.
//!
//! A log is a chain of objects. Each object's name is derived from its predecessor, and a
//! conditional PUT succeeds only if that name is free, so only one of two competing writers wins:
//!
//! - An **append** is one PUT.
//! - An **open** writes a *fence*, an object without blocks, under the name that the previous
//!   writer would use next. Any further PUT from that writer fails.
//! - A **trim** writes an object with the new log start, and then deletes older objects. It keeps
//!   the fences, because a previous writer may resume at any time.
//!
//! Objects are immutable, so `replace` is unsupported and compacted topics keep all their records.
//!
//! | Scenario | Why no record is lost |
//! |---|---|
//! | A PUT arrives after the broker has timed out | The next `open` either sees that object or takes its name |
//! | A retried PUT conflicts with its own first attempt | The store reads the object and recognizes its own bytes |
//! | An old writer resumes after the log was trimmed | A trim keeps all fences |
//! | A slow `open` writes its fence under a name that a trim has freed | A fence is valid only if a later listing shows it as the last object |
//! | A trim is interrupted | The log start is stored before anything is deleted |
//!
//! | Call | Requests, regardless of log length |
//! |---|---|
//! | `append` | 1 PUT; every 500th also updates a hint that points to the log end |
//! | `open` | 1 PUT, 2 LISTs, and 2 GETs of 44 bytes in total |
//! | `read` | 1 LIST, and 1 GET per append, 32 at a time. Starting inside an append adds a LIST and a GET |
//!
//! If a bucket policy enforces conditional writes, the hint cannot be updated, so `open` lists more
//! objects. Each fence takes 36 bytes and remains until its log is deleted. A trim must list all
//! fences, which takes one request per 1,000 fences. A local directory is not listed in order, so
//! every listing there scans all of the log's objects.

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
use crate::identity::Location;
use crate::prefix::{CHAINS_PROBE, require_chains};

/// A store that keeps each log as a chain of objects, in its own directory under one prefix.
///
/// It opens only a prefix that already has this format. For a new prefix, use
/// [`SlateStore`](crate::SlateStore), which needs far fewer requests and supports compaction.
#[derive(Debug, Clone)]
pub struct S3Store {
    root: Folder,
    location: Location,
}

impl S3Store {
    /// Connects to `s3://bucket/prefix` using the `AWS_*` environment variables, or opens
    /// `file:///directory`.
    ///
    /// # Errors
    /// Fails for any other URL, and in the same cases as [`new`](Self::new).
    pub async fn connect(url: &Url) -> Result<Self, StoreError> {
        let (Bucket { objects, prefix }, listing) = Bucket::connect(url)?;
        Ok(Self { location: Location::of(url), ..Self::new(objects, prefix, listing).await? })
    }

    /// Opens the store under `prefix` in `objects`.
    ///
    /// # Errors
    /// Fails if the prefix is new or has the SlateDB format, or if the object store is not writable
    /// or does not support conditional writes.
    pub async fn new(
        objects: Arc<dyn ObjectStore>,
        prefix: Path,
        listing: Listing,
    ) -> Result<Self, StoreError> {
        let bucket = Bucket { objects, prefix };
        require_chains(&bucket).await?;
        bucket.check_conditions(CHAINS_PROBE).await?;
        let location = Location::Objects(bucket.prefix.to_string());
        Ok(Self { location, root: Folder { bucket, listing } })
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

    async fn identity(&self) -> Result<String, StoreError> {
        self.location.identity(&self.root.bucket, CHAINS_PROBE).await
    }
}
