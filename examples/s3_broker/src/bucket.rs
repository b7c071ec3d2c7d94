//! Access to the object store at a URL.

use std::sync::Arc;

use bytes::Bytes;
use http::Uri;
use kafka_broker::StoreError;
use object_store::aws::{AmazonS3Builder, AmazonS3ConfigKey};
use object_store::local::LocalFileSystem;
use object_store::path::Path;
use object_store::{ObjectStore, ObjectStoreExt, PutMode};
use url::Url;

use crate::http::Connector;

/// The order in which an object store lists objects.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Listing {
    /// Sorted by name, as in S3. A listing can stop early.
    Sorted,
    /// Arbitrary order, as in a file system. Listings get slower as the log grows.
    Unsorted,
}

/// The objects under one prefix.
#[derive(Debug, Clone)]
pub struct Bucket {
    pub objects: Arc<dyn ObjectStore>,
    pub prefix: Path,
}

impl Bucket {
    /// Creates the client without sending a request.
    pub fn connect(url: &Url) -> Result<(Self, Listing), StoreError> {
        if url.query().is_some() || url.fragment().is_some() {
            return Err(StoreError::failed(
                "the URL contains `?` or `#`, which a prefix cannot contain; to open a store that \
                 was created with this URL, remove that character and everything after it",
            ));
        }
        let (objects, listing): (Arc<dyn ObjectStore>, _) = match (url.scheme(), url.host_str()) {
            ("s3", Some(bucket)) => {
                // This fails only if the application has already installed a crypto provider.
                #[allow(deprecated, reason = "ring builds quickly, but has no post-quantum TLS")]
                let _ = rustls::crypto::ring::default_provider().install_default();
                let s3 = AmazonS3Builder::from_env().with_http_connector(Connector);
                check_settings(&s3, bucket).map_err(StoreError::failed)?;

                // S3 listings are sorted, except in directory buckets, whose names have this
                // suffix.
                let is_directory = bucket.ends_with("--x-s3");
                let listing = if is_directory { Listing::Unsorted } else { Listing::Sorted };
                (Arc::new(s3.with_bucket_name(bucket).build()?), listing)
            }
            ("file", None) => {
                (Arc::new(LocalFileSystem::new().with_fsync(true)), Listing::Unsorted)
            }
            _ => {
                return Err(StoreError::failed("expected s3://bucket/prefix or file:///directory"));
            }
        };
        Ok((Self { objects, prefix: Path::from_url_path(url.path())? }, listing))
    }

    /// Returns the full key for `name`, which may contain slashes.
    pub fn key(&self, name: &str) -> Path {
        name.split('/').fold(self.prefix.clone(), Path::join)
    }

    /// Returns a copy of this bucket with a percent-encoded prefix. SlateDB's write-ahead log and
    /// tables are under the encoded prefix, but its manifests are under the original prefix. The
    /// two prefixes differ only if the original contains special characters.
    pub fn twin(&self) -> Self {
        Self { prefix: Path::from(self.prefix.as_ref()), ..self.clone() }
    }

    /// Creates an object unless it exists, and returns whether it was created. The result can also
    /// be `false` if a concurrent PUT is in progress, or if a retry conflicted with this call's
    /// first attempt.
    pub async fn create(&self, name: &str, bytes: Bytes) -> Result<bool, StoreError> {
        match self.objects.put_opts(&self.key(name), bytes.into(), PutMode::Create.into()).await {
            Ok(_) => Ok(true),
            Err(object_store::Error::AlreadyExists { .. }) => Ok(false),
            Err(error) => Err(error.into()),
        }
    }

    /// Checks that the object store supports conditional writes, by creating the object `name`
    /// twice. Some servers ignore the condition, which would let two brokers overwrite each other's
    /// records.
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

/// Rejects the settings that would make `object_store` panic when it signs a request. The errors do
/// not quote values, which may be secret.
fn check_settings(s3: &AmazonS3Builder, bucket: &str) -> Result<(), String> {
    let get = |key| s3.get_config_value(&key);
    for (key, name) in [
        (AmazonS3ConfigKey::AccessKeyId, "AWS_ACCESS_KEY_ID"),
        (AmazonS3ConfigKey::SecretAccessKey, "AWS_SECRET_ACCESS_KEY"),
        (AmazonS3ConfigKey::Token, "AWS_SESSION_TOKEN"),
        (AmazonS3ConfigKey::Region, "AWS_REGION"),
    ] {
        if get(key).is_some_and(|value| value.contains(char::is_control)) {
            return Err(format!("{name} contains a line break or control character; remove it"));
        }
    }

    let endpoint = get(AmazonS3ConfigKey::S3Endpoint).or_else(|| get(AmazonS3ConfigKey::Endpoint));
    let region_url = |region| format!("https://s3.{region}.amazonaws.com");
    let problem = match (endpoint, get(AmazonS3ConfigKey::Region).map(region_url)) {
        (Some(endpoint), _) if !is_base_url(&endpoint) => {
            "AWS_ENDPOINT (or AWS_ENDPOINT_URL or AWS_ENDPOINT_URL_S3) is not a valid endpoint; \
             write https://host:port or http://host:port"
        }
        (None, Some(url)) if !is_base_url(&url) => "AWS_REGION is not a valid region name",
        _ if !is_base_url(&format!("https://host/{bucket}")) => "the bucket name is not valid",
        _ => return Ok(()),
    };
    Err(problem.into())
}

/// Whether a key can be appended to `text`. `object_store` parses the result with both crates.
fn is_base_url(text: &str) -> bool {
    let is_http = |uri: Uri| matches!(uri.scheme_str(), Some("http" | "https"));
    text.parse().is_ok_and(is_http) && Url::parse(text).is_ok() && !text.contains(['?', '#'])
}
