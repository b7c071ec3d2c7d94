//! The storage shared by all processes. It exercises every behavior that the store contract allows,
//! and checks that the broker follows the contract.

use std::collections::BTreeMap;
use std::ops::Range;

use kafka_broker::{Block, LogName, StoreError};

/// A clone is a backup.
#[derive(Clone, Default)]
pub(super) struct Disk {
    pub(super) logs: BTreeMap<LogName, Stored>,
    /// The epoch of all logs, if they share one.
    pub(super) one_fence: Option<u64>,
    openings: u64,
}

#[derive(Clone, Default)]
pub(super) struct Stored {
    epoch: u64,
    opening: u64,
    pub(super) blocks: Vec<Block>,
    /// The start of a block whose damage the storage finds itself.
    pub(super) withheld: Option<i64>,
    end: i64,
    /// Every block that was ever appended, whatever was trimmed or replaced since.
    pub(super) appended: Vec<Block>,
    /// The highest offset of a trim, and the most bytes that the log has had.
    pub(super) trimmed: i64,
    pub(super) peak: usize,
}

#[derive(Clone)]
pub(super) struct Handle {
    pub(super) name: LogName,
    epoch: u64,
    opening: u64,
}

impl Disk {
    pub(super) fn open(&mut self, name: &LogName, epoch: u64) -> Result<Handle, StoreError> {
        if epoch < self.one_fence.or_else(|| Some(self.logs.get(name)?.epoch)).unwrap_or(0) {
            return Err(StoreError::Fenced);
        }
        self.one_fence = self.one_fence.map(|_| epoch);
        self.openings += 1;
        let log = self.logs.entry(name.clone()).or_default();
        (log.epoch, log.opening) = (epoch, self.openings);
        Ok(Handle { name: name.clone(), epoch, opening: self.openings })
    }

    /// A deletion need not be atomic, so it may remove only the first blocks.
    pub(super) fn delete(&mut self, name: &LogName, is_whole: bool) -> Result<(), StoreError> {
        if is_whole {
            self.logs.remove(name);
            return Ok(());
        }
        if let Some(log) = self.logs.get_mut(name) {
            log.blocks.drain(..log.blocks.len() / 2);
        }
        Err(StoreError::failed("interrupted"))
    }

    pub(super) fn offsets(&mut self, handle: &Handle) -> Result<Range<i64>, StoreError> {
        let log = self.own(handle)?;
        Ok(log.blocks.first().map_or(log.end, |first| first.offsets.start)..log.end)
    }

    pub(super) fn append(&mut self, handle: &Handle, blocks: &[Block]) -> Result<(), StoreError> {
        let log = self.own(handle)?;
        assert_eq!(
            blocks[0].offsets.start, log.end,
            "an append to {} is not at its end",
            handle.name
        );
        log.end = blocks.last().unwrap().offsets.end;
        log.blocks.extend_from_slice(blocks);
        log.appended.extend_from_slice(blocks);
        log.peak = log.peak.max(log.blocks.iter().map(|block| block.bytes.len()).sum());
        Ok(())
    }

    /// Any handle may read. After a trim, it gets later blocks.
    pub(super) fn read(
        &self,
        handle: &Handle,
        offset: i64,
        max_bytes: usize,
    ) -> Result<Vec<Block>, StoreError> {
        let Some(Stored { blocks: stored, withheld, .. }) = self.logs.get(&handle.name) else {
            return Ok(Vec::new());
        };
        let (mut blocks, mut size) = (Vec::new(), 0);
        for block in &stored[stored.partition_point(|block| block.offsets.end <= offset)..] {
            if Some(block.offsets.start) == *withheld {
                return Err(StoreError::Damaged("checksum mismatch".into()));
            }
            blocks.push(block.clone());
            size += block.bytes.len();
            if size >= max_bytes {
                break;
            }
        }
        Ok(blocks)
    }

    /// Any handle may trim, and some blocks may be `kept`.
    pub(super) fn trim(&mut self, handle: &Handle, offset: i64, kept: usize) {
        if let Some(log) = self.logs.get_mut(&handle.name) {
            log.trimmed = log.trimmed.max(offset);
            let gone = log.blocks.partition_point(|block| block.offsets.end <= offset);
            log.blocks.drain(..gone.saturating_sub(kept));
        }
    }

    pub(super) fn replace(&mut self, handle: &Handle, blocks: &[Block]) -> Result<(), StoreError> {
        let log = self.own(handle)?;
        let (Some(first), Some(last)) = (blocks.first(), blocks.last()) else { return Ok(()) };
        let from = log.blocks.iter().position(|it| it.offsets.start == first.offsets.start);
        let to = log.blocks.iter().position(|it| it.offsets.end == last.offsets.end);
        let (from, to) = from.zip(to).expect("a replacement does not fit the stored blocks");
        log.blocks.splice(from..=to, blocks.iter().cloned());
        Ok(())
    }

    fn own(&mut self, handle: &Handle) -> Result<&mut Stored, StoreError> {
        let log = self.logs.get_mut(&handle.name).ok_or_else(|| StoreError::failed("deleted"))?;
        if handle.epoch < self.one_fence.unwrap_or(log.epoch) {
            Err(StoreError::Fenced)
        } else if handle.opening == log.opening {
            Ok(log)
        } else if handle.opening.is_multiple_of(2) {
            // In the same epoch, any error will do.
            Err(StoreError::Fenced)
        } else {
            Err(StoreError::failed("opened again"))
        }
    }
}
