//! Object store operations on one prefix.

use std::ops::Range;

use bytes::Bytes;
use futures_util::stream::{self, BoxStream};
use futures_util::{StreamExt, TryStreamExt};
use kafka_broker::StoreError;
use object_store::Error::NotFound;
use object_store::path::Path;
use object_store::{ObjectStore, ObjectStoreExt};

use super::object::{HEADER_SIZE, Header, Place, decode_header};
use crate::bucket::{Bucket, Listing};

#[derive(Debug, Clone)]
pub struct Folder {
    pub bucket: Bucket,
    pub listing: Listing,
}

#[derive(Debug, Clone, Copy)]
pub struct Listed {
    pub place: Place,
    pub size: u64,
}

impl Folder {
    pub fn child(&self, name: impl ToString) -> Self {
        Self { bucket: Bucket { prefix: self.key(name), ..self.bucket.clone() }, ..*self }
    }

    pub async fn create(&self, name: impl ToString, bytes: Bytes) -> Result<bool, StoreError> {
        self.bucket.create(&name.to_string(), bytes).await
    }

    pub async fn overwrite(&self, name: &str, bytes: Vec<u8>) -> Result<(), StoreError> {
        self.bucket.objects.put(&self.key(name), bytes.into()).await?;
        Ok(())
    }

    pub async fn get(&self, name: impl ToString) -> Result<Option<Bytes>, StoreError> {
        self.bucket.get(&name.to_string()).await
    }

    pub async fn header(&self, place: Place) -> Result<Header, StoreError> {
        let key = self.key(place);
        let mut bytes = self.bucket.objects.get_range(&key, 0..HEADER_SIZE).await?;
        decode_header(&mut bytes).map_err(|error| StoreError::failed(format!("{key}: {error}")))
    }

    /// Lists up to `limit` objects in offset order. An object is included only if its offset is in
    /// `offsets` and its size is at least `min_size` bytes.
    pub async fn list(
        &self,
        offsets: Range<i64>,
        min_size: u64,
        limit: usize,
    ) -> Result<Vec<Listed>, StoreError> {
        // This key sorts just before the first object at the offset.
        let before = self.key(format!("{:019}", offsets.start));
        let mut entries = self.bucket.objects.list_with_offset(Some(&self.bucket.prefix), &before);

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

    /// Lists all objects at or after `offset`.
    pub async fn list_from(&self, offset: i64) -> Result<Vec<Listed>, StoreError> {
        self.list(offset..i64::MAX, 0, usize::MAX).await
    }

    pub async fn delete(&self, objects: &[Listed]) -> Result<(), StoreError> {
        let keys: Vec<_> = objects.iter().map(|listed| Ok(self.key(listed.place))).collect();
        self.delete_keys(stream::iter(keys).boxed()).await
    }

    pub async fn delete_all(&self) -> Result<(), StoreError> {
        let keys =
            self.bucket.objects.list(Some(&self.bucket.prefix)).map_ok(|entry| entry.location);
        self.delete_keys(keys.boxed()).await
    }

    async fn delete_keys(
        &self,
        keys: BoxStream<'static, object_store::Result<Path>>,
    ) -> Result<(), StoreError> {
        let mut results = self.bucket.objects.delete_stream(keys);
        while let Some(result) = results.next().await {
            match result {
                Ok(_) | Err(NotFound { .. }) => {}
                Err(error) => return Err(error.into()),
            }
        }
        Ok(())
    }

    fn key(&self, name: impl ToString) -> Path {
        self.bucket.key(&name.to_string())
    }
}
