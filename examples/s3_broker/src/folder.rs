//! The requests for the objects below one prefix.

use std::ops::Range;
use std::sync::Arc;

use bytes::Bytes;
use futures_util::stream::{self, BoxStream};
use futures_util::{StreamExt, TryStreamExt};
use kafka_broker::StoreError;
use object_store::Error::{AlreadyExists, NotFound};
use object_store::path::Path;
use object_store::{ObjectStore, ObjectStoreExt, PutMode};

use crate::object::{HEADER_SIZE, Header, Place, decode_header};

/// The order in which an object store lists.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Listing {
    /// By name, as S3 does. A listing stops when it has enough.
    Sorted,
    /// In any order, as a file system does. A listing takes longer as the log grows.
    Unsorted,
}

#[derive(Debug, Clone)]
pub struct Folder {
    pub objects: Arc<dyn ObjectStore>,
    pub path: Path,
    pub listing: Listing,
}

#[derive(Debug, Clone, Copy)]
pub struct Listed {
    pub place: Place,
    pub size: u64,
}

impl Folder {
    pub fn child(&self, name: impl ToString) -> Self {
        Self { path: self.key(name), ..self.clone() }
    }

    /// Puts an object if its name is free. `false` can also mean that another put is under way, or
    /// that the client has repeated the request and met its own first attempt.
    pub async fn create(&self, name: impl ToString, bytes: Bytes) -> Result<bool, StoreError> {
        match self.objects.put_opts(&self.key(name), bytes.into(), PutMode::Create.into()).await {
            Ok(_) => Ok(true),
            Err(AlreadyExists { .. }) => Ok(false),
            Err(error) => Err(error.into()),
        }
    }

    pub async fn overwrite(&self, name: &str, bytes: Vec<u8>) -> Result<(), StoreError> {
        self.objects.put(&self.key(name), bytes.into()).await?;
        Ok(())
    }

    pub async fn get(&self, name: impl ToString) -> Result<Option<Bytes>, StoreError> {
        match self.objects.get(&self.key(name)).await {
            Ok(object) => Ok(Some(object.bytes().await?)),
            Err(NotFound { .. }) => Ok(None),
            Err(error) => Err(error.into()),
        }
    }

    pub async fn header(&self, place: Place) -> Result<Header, StoreError> {
        let key = self.key(place);
        let mut bytes = self.objects.get_range(&key, 0..HEADER_SIZE).await?;
        decode_header(&mut bytes).map_err(|error| StoreError::failed(format!("{key}: {error}")))
    }

    /// Lists the first `limit` objects at these offsets that have at least `min_size` bytes.
    pub async fn list(
        &self,
        offsets: Range<i64>,
        min_size: u64,
        limit: usize,
    ) -> Result<Vec<Listed>, StoreError> {
        // This key sorts just before the first object at the offset.
        let before = self.key(format!("{:019}", offsets.start));
        let mut entries = self.objects.list_with_offset(Some(&self.path), &before);

        let mut found = Vec::new();
        while let Some(entry) = entries.try_next().await? {
            let Some(place) = entry.location.filename().and_then(Place::parse) else { continue };
            if offsets.contains(&place.offset) && entry.size >= min_size {
                found.push(Listed { place, size: entry.size });
            }
            let has_enough = found.len() == limit || place.offset >= offsets.end;
            if has_enough && self.listing == Listing::Sorted {
                break;
            }
        }

        found.sort_by_key(|listed| listed.place);
        found.truncate(limit);
        Ok(found)
    }

    /// Lists all objects from `offset` on.
    pub async fn list_from(&self, offset: i64) -> Result<Vec<Listed>, StoreError> {
        self.list(offset..i64::MAX, 0, usize::MAX).await
    }

    pub async fn delete(&self, objects: &[Listed]) -> Result<(), StoreError> {
        let keys: Vec<_> = objects.iter().map(|listed| Ok(self.key(listed.place))).collect();
        self.delete_keys(stream::iter(keys).boxed()).await
    }

    pub async fn delete_all(&self) -> Result<(), StoreError> {
        let keys = self.objects.list(Some(&self.path)).map_ok(|entry| entry.location);
        self.delete_keys(keys.boxed()).await
    }

    async fn delete_keys(
        &self,
        keys: BoxStream<'static, object_store::Result<Path>>,
    ) -> Result<(), StoreError> {
        let mut results = self.objects.delete_stream(keys);
        while let Some(result) = results.next().await {
            match result {
                Ok(_) | Err(NotFound { .. }) => {}
                Err(error) => return Err(error.into()),
            }
        }
        Ok(())
    }

    fn key(&self, name: impl ToString) -> Path {
        self.path.clone().join(name.to_string())
    }
}
