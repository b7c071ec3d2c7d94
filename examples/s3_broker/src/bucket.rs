//! The object store that a URL names.

use std::sync::Arc;

use bytes::Bytes;
use kafka_broker::StoreError;
use object_store::aws::AmazonS3Builder;
use object_store::local::LocalFileSystem;
use object_store::path::Path;
use object_store::{ObjectStore, ObjectStoreExt, PutMode};
use url::Url;

use crate::http::Connector;

/// The order in which an object store lists.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Listing {
    /// By name, as S3 does. A listing stops when it has enough.
    Sorted,
    /// In any order, as a file system does. A listing takes longer as the log grows.
    Unsorted,
}

/// The objects below one prefix.
#[derive(Debug, Clone)]
pub struct Bucket {
    pub objects: Arc<dyn ObjectStore>,
    pub prefix: Path,
}

impl Bucket {
    /// Makes no request.
    pub fn connect(url: &Url) -> Result<(Self, Listing), StoreError> {
        let (objects, listing): (Arc<dyn ObjectStore>, _) = match (url.scheme(), url.host_str()) {
            ("s3", Some(bucket)) => {
                // This fails only if the program has chosen its cryptography already.
                #[allow(deprecated, reason = "ring builds quickly, but has no post-quantum TLS")]
                let _ = rustls::crypto::ring::default_provider().install_default();
                let s3 = AmazonS3Builder::from_env().with_http_connector(Connector);

                // S3 lists in order, except in a directory bucket, whose name ends like this.
                let is_directory = bucket.ends_with("--x-s3");
                let listing = if is_directory { Listing::Unsorted } else { Listing::Sorted };
                (Arc::new(s3.with_bucket_name(bucket).build()?), listing)
            }
            ("file", None) => {
                (Arc::new(LocalFileSystem::new().with_fsync(true)), Listing::Unsorted)
            }
            _ => return Err(StoreError::failed("expected s3://bucket/prefix or file:///folder")),
        };
        Ok((Self { objects, prefix: Path::from_url_path(url.path())? }, listing))
    }

    /// The key of `name`, which may have slashes.
    pub fn key(&self, name: &str) -> Path {
        name.split('/').fold(self.prefix.clone(), Path::join)
    }

    /// Where SlateDB keeps its write-ahead log and its tables. It percent-encodes the prefix for these,
    /// and not for its manifests. For most prefixes, that is the same place.
    pub fn twin(&self) -> Self {
        Self { prefix: Path::from(self.prefix.as_ref()), ..self.clone() }
    }

    /// Puts an object if its name is free. `false` can also mean that another put is under way, or
    /// that the client has repeated the request and met its own first attempt.
    pub async fn create(&self, name: &str, bytes: Bytes) -> Result<bool, StoreError> {
        match self.objects.put_opts(&self.key(name), bytes.into(), PutMode::Create.into()).await {
            Ok(_) => Ok(true),
            Err(object_store::Error::AlreadyExists { .. }) => Ok(false),
            Err(error) => Err(error.into()),
        }
    }

    /// Creates `name` twice. Some servers ignore the condition, and there two brokers would overwrite
    /// each other's records.
    pub async fn check_conditions(&self, name: &str) -> Result<(), StoreError> {
        let create = || self.create(name, "probe".into());
        if create().await? && create().await? {
            let text = "the object store has no conditional writes (If-None-Match)";
            return Err(StoreError::failed(text));
        }
        Ok(())
    }

    pub async fn get(&self, name: &str) -> Result<Option<Bytes>, StoreError> {
        match self.objects.get(&self.key(name)).await {
            Ok(object) => Ok(Some(object.bytes().await?)),
            Err(object_store::Error::NotFound { .. }) => Ok(None),
            Err(error) => Err(error.into()),
        }
    }
}
