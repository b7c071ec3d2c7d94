//! The fixture and assertions for one conformance test.

use std::fmt::Debug;
use std::ops::Range;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};

use bytes::Bytes;
use uuid::Uuid;

use crate::store::{Block, Log, LogName, Store, StoreError};

/// What a store did wrong.
pub(super) struct Violation(pub(super) String);

impl From<StoreError> for Violation {
    fn from(error: StoreError) -> Self {
        Self(format!("a call failed: {error}"))
    }
}

/// Two simulated processes that take turns owning the store. A store may keep a single epoch for
/// all its logs, so the epoch only ever increases, and only the current owner deletes logs.
pub(super) struct Processes<'a, S> {
    first: &'a S,
    second: &'a S,
    epoch: AtomicU64,
    second_owns: AtomicBool,
}

pub(super) struct Case<'a, S> {
    processes: &'a Processes<'a, S>,
    pub(super) name: LogName,
    pub(super) rounds: u32,
}

impl<'a, S> Processes<'a, S> {
    pub(super) fn new(first: &'a S, second: &'a S) -> Self {
        Self { first, second, epoch: AtomicU64::new(4), second_owns: AtomicBool::new(false) }
    }
}

impl<'a, S: Store> Case<'a, S> {
    pub(super) fn new(processes: &'a Processes<'a, S>, rounds: u32) -> Self {
        let name = LogName::new_unchecked(&format!("check-{}", Uuid::new_v4().simple()));
        Self { processes, name, rounds }
    }

    /// The process that has the highest epoch.
    pub(super) fn owner(&self) -> &'a S {
        let Processes { first, second, second_owns, .. } = self.processes;
        if second_owns.load(Relaxed) { second } else { first }
    }

    pub(super) fn other(&self) -> &'a S {
        let Processes { first, second, second_owns, .. } = self.processes;
        if second_owns.load(Relaxed) { first } else { second }
    }

    pub(super) fn epoch(&self) -> u64 {
        self.processes.epoch.load(Relaxed)
    }

    /// Makes the other process the owner and increases the epoch by `step`.
    pub(super) fn hand_over(&self, step: u64) {
        self.processes.second_owns.fetch_not(Relaxed);
        self.processes.epoch.fetch_add(step, Relaxed);
    }

    /// Opens the log as the owner, in its epoch.
    pub(super) async fn open(&self) -> Result<S::Log, StoreError> {
        self.owner().open(&self.name, self.epoch()).await
    }

    /// Makes the other process the owner, and opens the log there with the next epoch.
    pub(super) async fn take_over(&self) -> Result<S::Log, StoreError> {
        self.hand_over(1);
        self.open().await
    }

    /// Opens the log and appends three blocks: offsets `0..3` and `3..4` in one call, then `4..10`.
    pub(super) async fn filled(&self) -> Result<S::Log, Violation> {
        let log = self.open().await?;
        log.append(&blocks(&[0, 3, 4])).await?;
        log.append(&blocks(&[4, 10])).await?;
        Ok(log)
    }

    pub(super) async fn delete(&self) -> Result<(), Violation> {
        Ok(self.owner().delete(&self.name).await?)
    }
}

/// Creates blocks with the given boundaries, each with unique binary contents.
pub(super) fn blocks(bounds: &[i64]) -> Vec<Block> {
    let block = |offsets: Range<i64>| {
        let bytes = [offsets.start.to_be_bytes(), offsets.end.to_be_bytes(), [0xff; 8]].concat();
        Block { offsets, bytes: Bytes::from(bytes) }
    };
    bounds.iter().zip(bounds.iter().skip(1)).map(|(start, end)| block(*start..*end)).collect()
}

/// Checks that reading from `offset` returns exactly the blocks that `blocks(bounds)` creates.
pub(super) async fn expect_blocks(
    log: &impl Log,
    offset: i64,
    bounds: &[i64],
) -> Result<(), Violation> {
    equal(&format!("the blocks from {offset} on"), blocks(bounds), read_all(log, offset).await?)
}

pub(super) async fn read_all(log: &impl Log, mut offset: i64) -> Result<Vec<Block>, Violation> {
    let mut blocks = Vec::new();
    loop {
        let read = log.read(offset, 1 << 20).await?;
        let Some(last) = read.last() else { return Ok(blocks) };
        if last.offsets.end <= offset {
            return Err(Violation(format!(
                "a read at offset {offset} returned only earlier blocks: {read:?}"
            )));
        }
        offset = last.offsets.end;
        blocks.extend(read);
    }
}

pub(super) fn equal<T: PartialEq + Debug>(
    description: &str,
    expected: T,
    found: T,
) -> Result<(), Violation> {
    if expected == found {
        return Ok(());
    }
    let expected = format!("{expected:?}");
    let found = format!("{found:?}");
    let found = if expected == found { "blocks with different contents" } else { &found };
    Err(Violation(format!("{description}: expected {expected}, found {found}")))
}

pub(super) fn is_fenced<T>(
    description: &str,
    result: Result<T, StoreError>,
) -> Result<(), Violation> {
    match result {
        Err(StoreError::Fenced) => Ok(()),
        Err(other) => {
            Err(Violation(format!("{description}: expected Fenced, found the error: {other}")))
        }
        Ok(_) => Err(Violation(format!("{description}: expected Fenced, but it succeeded"))),
    }
}
