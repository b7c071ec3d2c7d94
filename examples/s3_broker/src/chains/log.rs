//! A log as a chain of objects.

use std::ops::Range;
use std::time::Duration;

use futures_util::{StreamExt, TryStreamExt, stream};
use kafka_broker::{Block, Log, StoreError};
use tokio::sync::Mutex;

use super::folder::{Folder, Listed};
use super::object::{HEADER_SIZE, Header, Place, TRIM_SIZE, decode_blocks, encode};

/// The name of the hint object, which stores a recent log end offset. `open` starts listing objects
/// at that offset to find the end of the log. A wrong hint affects only performance.
const HINT: &str = "hint";
/// The number of objects written between updates of the hint object. This is less than the 1,000
/// objects that S3 lists per request.
const HINT_INTERVAL: usize = 500;
/// The maximum number of objects that one read fetches.
const OBJECTS_PER_READ: usize = 256;
/// The number of objects fetched concurrently.
const PARALLEL_GETS: usize = 32;

/// An open log of an [`S3Store`](crate::S3Store).
#[derive(Debug)]
pub struct S3Log {
    folder: Folder,
    tail: Mutex<Tail>,
}

/// The state needed to write a log's next object.
#[derive(Debug, Clone, Copy, Default)]
struct Tail {
    next: Place,
    /// The header for the log's next object. An append first advances the header's end offset; an
    /// object without blocks keeps that offset.
    header: Header,
    objects_after_hint: usize,
}

impl S3Log {
    pub(crate) async fn open(folder: Folder, epoch: u64) -> Result<Self, StoreError> {
        loop {
            let mut tail = Tail::find(&folder).await?;
            if tail.header.epoch > epoch {
                return Err(StoreError::Fenced);
            }
            tail.header.epoch = epoch;

            // The name can also be free because the log grew and was trimmed after the listing, so
            // the fence is valid only if it is the last object.
            if folder.create(tail.next, encode(tail.header, None)?).await? {
                let listed = folder.list_from(tail.next.offset).await?;
                if listed.last().is_some_and(|last| last.place == tail.next) {
                    return Ok(Self { folder, tail: Mutex::new(tail.advanced()) });
                }
            }

            // A busy writer can win every race. However, its broker soon notices that its mostly
            // idle metadata log is fenced, and stops.
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    }

    /// Adds an object to the chain.
    async fn put(&self, mut tail: Tail, blocks: &[Block]) -> Result<(), StoreError> {
        if tail.objects_after_hint >= HINT_INTERVAL {
            // A bucket policy may reject this unconditional PUT. `open` then lists more objects.
            let hint = tail.next.offset.to_be_bytes().into();
            if let Err(error) = self.folder.overwrite(HINT, hint).await {
                tracing::warn!(
                    "cannot update the listing hint of {}: {error}",
                    self.folder.bucket.prefix
                );
            }
            tail.objects_after_hint = 0;
        }

        // Other handles write only fences here, so an identical object must be our own first
        // attempt.
        let bytes = encode(tail.header, Some(blocks))?;
        let is_stored = self.folder.create(tail.next, bytes.clone()).await?
            || self.folder.get(tail.next).await? == Some(bytes);
        if !is_stored {
            self.check_epoch(tail).await?;
            return Err(StoreError::failed("the log was reopened by another handle"));
        }

        *self.tail.lock().await = tail.advanced();
        Ok(())
    }

    async fn check_epoch(&self, own: Tail) -> Result<(), StoreError> {
        let newest = Tail::find(&self.folder).await?;
        if newest.header.epoch > own.header.epoch { Err(StoreError::Fenced) } else { Ok(()) }
    }

    /// Lists the objects that hold appended blocks, starting with the object that contains
    /// `offset`. `offset` must be before the log end.
    async fn appends(&self, tail: Tail, offset: i64) -> Result<Vec<Listed>, StoreError> {
        let list = |from| self.folder.list(from..tail.header.end, TRIM_SIZE + 1, OBJECTS_PER_READ);
        let later = list(offset).await?;
        let start = match later.first() {
            // A reader usually resumes at the start of an append.
            Some(first) if first.place.offset == offset => return Ok(later),
            Some(first) => self.folder.header(first.place).await?.previous_append,
            None => tail.header.previous_append,
        };

        let appends = list(start).await?;
        match appends.first() {
            Some(first) if first.place.offset <= offset => Ok(appends),
            _ => Err(missing(offset)),
        }
    }
}

impl Log for S3Log {
    async fn offsets(&self) -> Result<Range<i64>, StoreError> {
        // A newer owner would have written its fence under the next name.
        let tail = *self.tail.lock().await;
        if self.folder.get(tail.next).await?.is_some() {
            self.check_epoch(tail).await?;
        }
        Ok(tail.header.start..tail.header.end)
    }

    async fn append(&self, blocks: &[Block]) -> Result<(), StoreError> {
        let mut tail = *self.tail.lock().await;
        if blocks.first().is_some_and(|first| first.offsets.start != tail.header.end) {
            return Err(StoreError::failed("the append does not start at the log's end"));
        }
        tail.header.end = blocks.last().map_or(tail.header.end, |last| last.offsets.end);
        self.put(tail, blocks).await
    }

    async fn read(&self, offset: i64, max_bytes: usize) -> Result<Vec<Block>, StoreError> {
        let tail = *self.tail.lock().await;
        if offset >= tail.header.end {
            return Ok(Vec::new());
        }

        let mut gets = Vec::new();
        let mut size = 0;
        for append in self.appends(tail, offset).await? {
            gets.push(self.folder.get(append.place));
            size += usize::try_from(append.size)?;
            if size >= max_bytes {
                break;
            }
        }
        let objects: Vec<_> = stream::iter(gets).buffered(PARALLEL_GETS).try_collect().await?;

        // Never skip a gap: this read stops before it, and the next read fails.
        let mut blocks = Vec::new();
        let mut next = offset;
        for object in objects.into_iter().flatten() {
            for block in decode_blocks(object)? {
                if block.offsets.contains(&next) {
                    next = block.offsets.end;
                    blocks.push(block);
                }
            }
        }
        if blocks.is_empty() { Err(missing(offset)) } else { Ok(blocks) }
    }

    async fn trim(&self, offset: i64) -> Result<(), StoreError> {
        // The log starts with a whole append, or is empty.
        let mut tail = *self.tail.lock().await;
        let mut start = offset.max(tail.header.start);
        if tail.header.start < start && start < tail.header.end {
            let appends = self.appends(tail, start).await?;
            start = appends.first().map_or(tail.header.start, |first| first.place.offset);
        }

        // Store the new start first. Objects that a crash or a delayed PUT leaves before it are
        // ignored.
        if start > tail.header.start {
            tail.header.start = start;
            self.put(tail, &[]).await?;
        }

        loop {
            let all_but_fences = self.folder.list(0..start, HEADER_SIZE + 1, 1000).await?;
            if all_but_fences.is_empty() {
                return Ok(());
            }
            self.folder.delete(&all_but_fences).await?;
        }
    }

    /// Objects are immutable, because only the conditional PUT of a new name can fence a writer.
    async fn replace(&self, _: &[Block]) -> Result<(), StoreError> {
        Err(StoreError::Unsupported)
    }
}

impl Tail {
    /// Finds the last object of a log. The listing starts at the offset in the hint object, so it
    /// skips most of the log.
    async fn find(folder: &Folder) -> Result<Self, StoreError> {
        let hint = folder.get(HINT).await?.unwrap_or_default();
        let hint = hint.as_ref().try_into().map_or(0, i64::from_be_bytes);

        let mut listed = folder.list_from(hint).await?;
        if listed.is_empty() && hint != 0 {
            // The hint is left over from a deleted log with the same name.
            listed = folder.list_from(0).await?;
        }

        let Some(last) = listed.pop() else { return Ok(Self::default()) };
        let header = folder.header(last.place).await?;
        Ok(Self { next: last.place, header, objects_after_hint: listed.len() }.advanced())
    }

    /// Returns the tail after writing an object with `self.header` at `self.next`.
    fn advanced(mut self) -> Self {
        if self.header.end > self.next.offset {
            self.header.previous_append = self.next.offset;
            self.next = Place { offset: self.header.end, turn: 0 };
        } else {
            self.next.turn += 1;
        }
        self.objects_after_hint += 1;
        self
    }
}

fn missing(offset: i64) -> StoreError {
    StoreError::failed(format!("no object has offset {offset}"))
}
