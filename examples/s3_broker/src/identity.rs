//! Tells a copy of a prefix from its original.

use kafka_broker::StoreError;
use object_store::ObjectStoreExt;
use url::Url;

use crate::bucket::Bucket;

/// Returns a text that changes when the prefix is copied. The object `name` must be written only
/// once, so that only a copy changes its modification time or its ETag.
pub async fn identity(bucket: &Bucket, location: &str, name: &str) -> Result<String, StoreError> {
    let object = bucket.objects.head(&bucket.key(name)).await?;
    let created = object.last_modified.timestamp();
    let tag = object.e_tag.unwrap_or_default();
    Ok(format!("{location}, created {created}, ETag {}", tag.trim_matches('"')))
}

/// Returns the part of `url` that belongs in the identity. Replication to another bucket preserves
/// both the modification time and the ETag.
///
/// Two processes may reach one directory through different paths, so a local path is omitted. The
/// ETag of a file contains its inode instead.
pub fn location(url: &Url) -> String {
    match url.host_str() {
        Some(bucket) => format!("{bucket}/{}", url.path().trim_matches('/')),
        None => "directory".into(),
    }
}
