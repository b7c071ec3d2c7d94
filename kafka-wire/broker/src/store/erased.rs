//! Type-erased store traits, so that the broker is not monomorphized for each store.

use std::ops::Range;
use std::sync::Arc;

use super::{Block, Log, LogName, Store, StoreError};
use crate::runtime::sync::BoxFuture;

pub(crate) type Call<'a, T> = BoxFuture<'a, Result<T, StoreError>>;

/// The blocks that a read returned, or the corruption that the store reported instead.
pub(crate) type Read = Result<Vec<Block>, Corruption>;

pub(crate) struct Corruption {
    pub(crate) cause: String,
    /// The offset after the corrupt blocks, if the store knows it.
    pub(crate) end: Option<i64>,
}

pub(crate) trait AnyStore: Send + Sync {
    fn open<'a>(&'a self, name: &'a LogName, epoch: u64) -> Call<'a, Arc<dyn AnyLog>>;
    fn delete<'a>(&'a self, name: &'a LogName) -> Call<'a, ()>;
    fn identity(&self) -> Call<'_, String>;
    fn close(&self) -> BoxFuture<'_, ()>;
}

pub(crate) trait AnyLog: Send + Sync {
    fn offsets(&self) -> Call<'_, Range<i64>>;
    fn append<'a>(&'a self, blocks: &'a [Block]) -> Call<'a, ()>;
    fn read(&self, offset: i64, max_bytes: usize) -> Call<'_, Read>;
    fn trim(&self, offset: i64) -> Call<'_, ()>;
    fn replace<'a>(&'a self, blocks: &'a [Block]) -> Call<'a, bool>;
}

// Make each call inside the future, so that any panic occurs during a poll, where it is caught.
impl<S: Store> AnyStore for S {
    fn open<'a>(&'a self, name: &'a LogName, epoch: u64) -> Call<'a, Arc<dyn AnyLog>> {
        Box::pin(async move { Ok(Arc::new(Store::open(self, name, epoch).await?) as _) })
    }

    fn delete<'a>(&'a self, name: &'a LogName) -> Call<'a, ()> {
        Box::pin(async move { Store::delete(self, name).await })
    }

    fn identity(&self) -> Call<'_, String> {
        Box::pin(async move { Store::identity(self).await })
    }

    fn close(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move { Store::close(self).await })
    }
}

impl<L: Log> AnyLog for L {
    fn offsets(&self) -> Call<'_, Range<i64>> {
        Box::pin(async move { Log::offsets(self).await })
    }

    fn append<'a>(&'a self, blocks: &'a [Block]) -> Call<'a, ()> {
        Box::pin(async move { Log::append(self, blocks).await })
    }

    fn read(&self, offset: i64, max_bytes: usize) -> Call<'_, Read> {
        Box::pin(async move {
            match Log::read(self, offset, max_bytes).await {
                Err(error @ StoreError::Damaged(_)) => {
                    Ok(Err(Corruption { cause: error.with_causes(), end: None }))
                }
                Err(error @ StoreError::DamagedUntil { end, .. }) => {
                    Ok(Err(Corruption { cause: error.with_causes(), end: Some(end) }))
                }
                blocks => blocks.map(Ok),
            }
        })
    }

    fn trim(&self, offset: i64) -> Call<'_, ()> {
        Box::pin(async move { Log::trim(self, offset).await })
    }

    fn replace<'a>(&'a self, blocks: &'a [Block]) -> Call<'a, bool> {
        Box::pin(async move {
            match Log::replace(self, blocks).await {
                Err(StoreError::Unsupported) => Ok(false),
                replaced => replaced.map(|()| true),
            }
        })
    }
}
