//! Startup checks of the prefix and the bucket, which run before any log is opened.

use std::error::Error;
use std::hash::{BuildHasher, RandomState};
use std::iter::successors;

use bytes::Bytes;
use futures_util::{StreamExt, TryStreamExt};
use http::StatusCode;
use kafka_broker::StoreError;
use object_store::Error::{NotImplemented, Precondition};
use object_store::{ObjectStoreExt, PutMode, RetryError, UpdateVersion};
use url::Url;

use crate::bucket::Bucket;

/// The object that identifies a prefix's format. It is written first and never changes.
///
/// In the older chain format, this key holds the first object of the metadata log. If a broker that
/// supports only that format opens a SlateDB prefix, it finds [`SLATE`] at this key and rejects the
/// prefix.
pub const MARKER: &str = "metadata/0000000000000000000-0000000000";
const CHAINS: &str = "kfk1";
/// The object with which the chain format tests conditional writes. It is never deleted, so it
/// identifies a prefix in that format that has no metadata log, such as one tier of a larger store.
pub const CHAINS_PROBE: &str = "conditional-writes.probe";
/// The format marker's contents for a SlateDB prefix. Upgrading to a SlateDB version that cannot
/// read 0.18.0's data requires a migration and a new marker text.
const SLATE: &str = "kfk2: s3_broker's format 2, on SlateDB 0.18.0\n";

/// The maximum number of objects that startup lists when it searches for broker data in a prefix
/// that has no format marker. A limit is needed because the prefix could be an entire bucket.
const MAX_LISTED: usize = 10_000;

enum Format {
    Chains,
    Slate,
}

/// Returns whether `url` contains data in the chain format, which only [`S3Store`](crate::S3Store)
/// can open.
///
/// # Errors
/// Fails if the object store cannot be read, or if the prefix's oldest objects are missing.
pub async fn has_chains(url: &Url) -> Result<bool, StoreError> {
    let marker = marker(&Bucket::connect(url)?.0).await?;
    Ok(marker.is_some_and(|marker| marker.starts_with(CHAINS.as_bytes())))
}

/// Checks that the prefix already uses the chain format. Writes nothing.
pub async fn require_chains(bucket: &Bucket) -> Result<(), StoreError> {
    let format = match bucket.get(MARKER).await? {
        Some(marker) if marker.starts_with(b"kfk2") => Some(Format::Slate),
        Some(_) => Some(Format::Chains),
        None if bucket.get(CHAINS_PROBE).await?.is_some() => Some(Format::Chains),
        None => listed_format(bucket).await?,
    };
    match format {
        Some(Format::Chains) => Ok(()),
        Some(Format::Slate) => {
            Err(StoreError::failed("the prefix uses the SlateDB format; open it with SlateStore"))
        }
        None => Err(StoreError::failed(
            "the prefix has no data in the chain format, and S3Store cannot create it; \
             use SlateStore for a new prefix",
        )),
    }
}

/// Checks that the prefix uses the SlateDB format, and writes the marker if the prefix is new.
pub async fn mark_for_slate(bucket: &Bucket) -> Result<(), StoreError> {
    let prefix = &bucket.prefix;
    let twin = bucket.twin().prefix;
    let mut found = marker(bucket).await?;
    if found.is_none() {
        if twin != *prefix {
            return Err(StoreError::failed(format!(
                "the broker would store the records of prefix {prefix} under {twin}, where a backup \
                 would miss them; use a path of ASCII letters, digits, `-`, `_`, `.` and `/`"
            )));
        }
        bucket.create(MARKER, SLATE.into()).await?;
        found = bucket.get(MARKER).await?;
    }

    let found = found.unwrap_or_default();
    if found.starts_with(CHAINS.as_bytes()) {
        Err(StoreError::failed("the prefix uses the chain format; open it with S3Store"))
    } else if found != SLATE {
        let found = String::from_utf8_lossy(&found);
        Err(StoreError::failed(format!("the prefix has the unknown format {found:.80?}")))
    } else if twin != *prefix {
        check_twin(bucket).await
    } else {
        Ok(())
    }
}

/// Checks an existing prefix whose name contains characters that need percent-encoding. Release
/// 0.1.3 allowed such names. Fails if the records are missing from the [encoded
/// prefix](Bucket::twin). Otherwise, warns that backups must include both prefixes.
async fn check_twin(bucket: &Bucket) -> Result<(), StoreError> {
    let prefix = &bucket.prefix;
    let twin = bucket.twin();
    let hint = "stop the broker, and copy both prefixes into one empty prefix named with ASCII \
        letters, digits, `-`, `_`, `.` and `/`";

    // Every owner leaves a fence in the write-ahead log.
    let has_owner = has_objects(bucket, "slatedb/manifest").await?;
    if has_owner && !has_objects(&twin, "slatedb/wal").await? {
        return Err(StoreError::failed(format!(
            "the records of prefix {prefix} are missing from {}, where the broker expects them; \
             restore them there, or restore all objects to a prefix of ASCII letters and digits",
            twin.prefix
        )));
    }
    tracing::warn!(
        "the prefix {prefix} stores its records under {}, so backups must include both prefixes; \
         {hint}",
        twin.prefix
    );
    Ok(())
}

async fn has_objects(bucket: &Bucket, directory: &str) -> Result<bool, StoreError> {
    Ok(bucket.objects.list(Some(&bucket.key(directory))).try_next().await?.is_some())
}

/// Tries each kind of write that SlateDB uses. Returns whether the object store supports
/// `If-Match`.
pub async fn probe(bucket: &Bucket) -> Result<bool, StoreError> {
    let name = format!("{:016x}.probe", RandomState::new().hash_one(()));
    let tried = try_puts(bucket, &name).await;
    let deleted = bucket.objects.delete(&bucket.key(&name)).await;

    let has_if_match = tried?;
    deleted.map_err(|error| StoreError::failed(format!("cannot delete objects: {error}")))?;
    Ok(has_if_match)
}

async fn try_puts(bucket: &Bucket, name: &str) -> Result<bool, StoreError> {
    bucket.check_conditions(name).await?;

    let key = bucket.key(name);
    let put = bucket.objects.put(&key, "probe".into()).await.map_err(|error| {
        let hint = "exempt the prefix from a policy that enforces conditional writes";
        StoreError::failed(format!("an unconditional PUT failed; {hint}: {error}"))
    })?;
    if put.version.is_some_and(|version| version != "null") {
        tracing::warn!(
            "the bucket has versioning enabled, so deleting objects frees no space; \
             add a lifecycle rule that expires noncurrent versions and delete markers"
        );
    }

    let stale = UpdateVersion { e_tag: Some(format!("\"{:032}\"", 0)), version: None };
    match bucket.objects.put_opts(&key, "probe".into(), PutMode::Update(stale).into()).await {
        Err(Precondition { .. }) => Ok(true),
        Ok(_) | Err(NotImplemented { .. }) => Ok(false),
        Err(error) if status_of(&error) == Some(StatusCode::NOT_IMPLEMENTED) => Ok(false),
        Err(error) => Err(error.into()),
    }
}

/// Returns the HTTP status of the response that caused `error`.
fn status_of(error: &(dyn Error + 'static)) -> Option<StatusCode> {
    let mut causes = successors(Some(error), |&error| error.source());
    causes.find_map(|cause| cause.downcast_ref::<RetryError>())?.status()
}

/// Reads the format marker. Returns `None` only if no broker has used the prefix.
async fn marker(bucket: &Bucket) -> Result<Option<Bytes>, StoreError> {
    if let Some(marker) = bucket.get(MARKER).await? {
        return Ok(Some(marker));
    }
    if listed_format(bucket).await?.is_none() {
        return Ok(None);
    }
    // Another broker may have started since the first GET.
    bucket.get(MARKER).await?.map(Some).ok_or_else(|| lost(bucket, MARKER))
}

/// Searches the prefix for broker data, and returns the format of the first such object.
async fn listed_format(bucket: &Bucket) -> Result<Option<Format>, StoreError> {
    let mut listed = bucket.objects.list(Some(&bucket.prefix)).take(MAX_LISTED);
    while let Some(object) = listed.try_next().await? {
        let key = object.location;
        let parts: Vec<_> = key.prefix_match(&bucket.prefix).into_iter().flatten().collect();
        match &parts.iter().map(AsRef::as_ref).collect::<Vec<&str>>()[..] {
            ["slatedb", _, _] => return Ok(Some(Format::Slate)),
            [_log, place] if is_place(place) => return Ok(Some(Format::Chains)),
            _ => {}
        }
    }
    Ok(None)
}

/// Returns whether `name` is a valid object name in the chain format.
fn is_place(name: &str) -> bool {
    let has_digits = |text: &str, count| text.len() == count && text.parse::<u64>().is_ok();
    name.split_once('-')
        .is_some_and(|(offset, turn)| has_digits(offset, 19) && has_digits(turn, 10))
}

/// Returns the error for a prefix in which `name` is missing although newer objects exist.
pub fn lost(bucket: &Bucket, name: &str) -> StoreError {
    StoreError::failed(format!(
        "the prefix contains broker data, but {} is missing; \
         if a lifecycle rule has expired it, restore the prefix or use a new one",
        bucket.key(name)
    ))
}
