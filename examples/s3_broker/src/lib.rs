//! A store for `kafka-broker` in S3, or in any other store of the crate `object_store`.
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

mod folder;
mod log;
mod object;

use std::sync::Arc;

use kafka_broker::{LogName, Store, StoreError};
use object_store::ObjectStore;
use object_store::aws::AmazonS3Builder;
use object_store::local::LocalFileSystem;
use object_store::path::Path;
use url::Url;

use crate::folder::Folder;
pub use crate::folder::Listing;
pub use crate::log::S3Log;

/// All logs of a broker, each in a folder below one prefix.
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
        match (url.scheme(), url.host_str()) {
            ("s3", Some(bucket)) => {
                // This fails only if the program has chosen its cryptography already.
                #[allow(deprecated, reason = "ring builds quickly, but has no post-quantum TLS")]
                let _ = rustls::crypto::ring::default_provider().install_default();
                let s3 = AmazonS3Builder::from_env().with_bucket_name(bucket).build()?;

                // S3 lists in order, except in a directory bucket, whose name ends like this.
                let is_directory = bucket.ends_with("--x-s3");
                let listing = if is_directory { Listing::Unsorted } else { Listing::Sorted };
                Self::new(Arc::new(s3), Path::from_url_path(url.path())?, listing).await
            }
            ("file", None) => {
                let files = LocalFileSystem::new().with_fsync(true);
                let prefix = Path::from_url_path(url.path())?;
                Self::new(Arc::new(files), prefix, Listing::Unsorted).await
            }
            _ => Err(StoreError::failed("expected s3://bucket/prefix or file:///folder")),
        }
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
        let root = Folder { objects, path: prefix, listing };

        // Some servers ignore the condition. There, two brokers would overwrite each other's records.
        let probe = || root.create("conditional-writes.probe", "probe".into());
        if probe().await? && probe().await? {
            let text = "the object store has no conditional writes (If-None-Match)";
            return Err(StoreError::failed(text));
        }
        Ok(Self { root })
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
