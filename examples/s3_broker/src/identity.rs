//! Tells a copy of a prefix from its original.

use std::path::{Path, PathBuf};
use std::time::{SystemTime, UNIX_EPOCH};
use std::{fs, io};

use kafka_broker::StoreError;
use object_store::ObjectStoreExt;
use url::Url;

use crate::bucket::Bucket;

/// Where a prefix is stored.
#[derive(Debug, Clone)]
pub enum Location {
    /// The bucket and prefix. They belong in the identity, because replication to another bucket
    /// preserves both the modification time and the ETag.
    Objects(String),
    /// A local path. It is not part of the identity, because two processes may reach one directory
    /// through different paths.
    Directory(PathBuf),
}

impl Location {
    pub fn of(url: &Url) -> Self {
        match url.to_file_path() {
            Ok(path) if url.scheme() == "file" => Self::Directory(path),
            _ => {
                let bucket = url.host_str().unwrap_or_default();
                Self::Objects(format!("{bucket}/{}", url.path().trim_matches('/')))
            }
        }
    }

    /// Returns a text that changes when the prefix is copied. The object `name` must be written only
    /// once, so that only a copy changes its times or its ETag.
    pub async fn identity(&self, bucket: &Bucket, name: &str) -> Result<String, StoreError> {
        let location = match self {
            Self::Objects(location) => location,
            Self::Directory(path) => return Ok(identity_of_file(&path.join(name))?),
        };
        let object = bucket.objects.head(&bucket.key(name)).await?;
        let created = object.last_modified.timestamp();
        let tag = object.e_tag.unwrap_or_default();
        Ok(format!("{location}, created {created}, ETag {}", tag.trim_matches('"')))
    }
}

/// A file's ETag would not do, because it contains the inode, which a remount can change. No copy
/// preserves the creation time on Linux, but some file systems do not report it.
fn identity_of_file(path: &Path) -> io::Result<String> {
    let file = fs::metadata(path)?;
    let nanos = |time: SystemTime| time.duration_since(UNIX_EPOCH).unwrap_or_default().as_nanos();
    let created = file.created().map_or(0, nanos);
    Ok(format!("directory, created {created}, modified {}", nanos(file.modified()?)))
}
