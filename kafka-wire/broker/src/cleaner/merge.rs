//! Merges compacted blocks into larger blocks, and groups the merged blocks into *replacements*.
//! Each replacement overwrites a range of the log.
//!
//! A block must end with a batch that covers its last offset. If compaction removes that batch, the
//! batch header is kept as an empty batch. Merging blocks makes these empty batches rare.

use kafka_wire::records::RecordBatch;

use crate::log::storage::Tuning;
use crate::log::{BlockSizes, Replacement};
use crate::store::Block;

/// The maximum size of a merged block, in bytes. Every block must contain a batch, so each merged
/// block may keep one empty batch that Kafka would remove.
const MAX_BLOCK: usize = 256 << 10;
/// The maximum number of bytes that compaction removes or writes in one `replace` call. A single
/// block that is larger may exceed this limit.
const MAX_REPLACEMENT: usize = 4 << 20;

/// The part of a stored block that survives compaction.
pub(super) struct FilteredBlock {
    pub(super) original: Block,
    /// The number of bytes that were copied unchanged because their batches come after the end of
    /// the compaction pass.
    pub(super) untouched: usize,
    bytes: Vec<u8>,
    /// The header of the last batch, if that batch was removed.
    header: Option<[u8; 61]>,
    markers: Vec<i64>,
}

#[derive(Default)]
pub(super) struct Merger {
    tuning: Tuning,
    /// The stored blocks that the pending `replacement` will overwrite.
    originals: Vec<Block>,
    replacement: Replacement,
    weight: usize,
    /// The block being built.
    open: Option<FilteredBlock>,
    sizes: BlockSizes,
}

impl FilteredBlock {
    pub(super) fn of(original: Block) -> Self {
        Self { original, untouched: 0, bytes: Vec::new(), header: None, markers: Vec::new() }
    }

    pub(super) fn keep(&mut self, batch: &[u8]) {
        self.bytes.extend_from_slice(batch);
        self.header = None;
    }

    pub(super) fn remove(&mut self, batch: &RecordBatch<'_>, header: [u8; 61]) {
        self.markers.extend(batch.is_control().then(|| batch.base_offset()));
        self.header = Some(header);
    }

    /// If the block's last batch was removed, keeps its header as an empty batch.
    pub(super) fn keep_header(&mut self) {
        self.bytes.extend(self.header.take().into_iter().flatten());
    }
}

impl Merger {
    pub(super) fn new(tuning: Tuning) -> Self {
        Self { tuning, ..Self::default() }
    }

    /// Adds the next block. If the pending replacement is full, returns it and starts another.
    pub(super) fn push(&mut self, mut next: FilteredBlock) -> Option<Replacement> {
        let weight = next.bytes.len().max(next.original.bytes.len());
        let complete = if self.weight + weight > self.tuning.scale(MAX_REPLACEMENT) {
            self.finish()
        } else {
            None
        };
        self.weight += weight;
        self.originals.push(next.original.clone());
        self.replacement.markers.append(&mut next.markers);

        match &mut self.open {
            Some(open) if open.bytes.len() + next.bytes.len() <= self.tuning.scale(MAX_BLOCK) => {
                open.original.offsets.end = next.original.offsets.end;
                open.bytes.append(&mut next.bytes);
                open.header = next.header;
                open.untouched = next.untouched;
            }
            _ => {
                self.close_block();
                self.open = Some(next);
            }
        }
        complete
    }

    /// Takes the pending replacement. Returns `None` if it would change nothing.
    pub(super) fn finish(&mut self) -> Option<Replacement> {
        self.close_block();
        self.weight = 0;
        let originals = std::mem::take(&mut self.originals);
        let replacement = std::mem::take(&mut self.replacement);

        let covered =
            |blocks: &[Block]| Some(blocks.first()?.offsets.start..blocks.last()?.offsets.end);
        assert_eq!(
            covered(&replacement.blocks),
            covered(&originals),
            "replacement blocks must cover the same offsets as the originals"
        );
        Some(replacement).filter(|replacement| replacement.blocks != originals)
    }

    /// The sizes of the merged blocks that are complete, excluding any batches after the end of the
    /// compaction pass.
    pub(super) fn sizes(&self) -> &BlockSizes {
        &self.sizes
    }

    fn close_block(&mut self) {
        let Some(mut open) = self.open.take() else { return };
        open.keep_header();
        open.bytes.shrink_to_fit();
        self.sizes.push(open.original.offsets.end, open.bytes.len() - open.untouched);

        let block = Block { offsets: open.original.offsets, bytes: open.bytes.into() };
        self.replacement.blocks.push(block);
    }
}
