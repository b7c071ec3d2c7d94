//! Garbage collection. A sweep scans all parts and marks unreferenced extents to be dropped. If
//! much garbage remains, it moves the live parts out of the emptiest extents, so that the next
//! sweep can drop those too.

use std::collections::{HashMap, HashSet};
use std::ops::Range;
use std::sync::atomic::Ordering::SeqCst;
use std::sync::{Arc, Weak};
use std::time::Duration;

use futures_util::future::join_all;
use futures_util::{StreamExt, stream};
use kafka_broker::StoreError;
use slatedb::WriteBatch;
use slatedb::config::{FlushOptions, FlushType};
use tokio::time::Instant;

use super::log::Parts;
use super::rows::{self, Head, MARK, Part, extent_of};
use super::scheduler::size;
use super::session::{Entry, Session, Writer};

/// The minimum pause between sweeps. After a slow scan, the pause grows to `PAUSE_FACTOR` times the
/// scan's duration.
const PAUSE: Duration = Duration::from_secs(60);
const PAUSE_FACTOR: u32 = 20;
/// The amount of garbage, in bytes, that is ignored when deciding whether to move live data to
/// reclaim space.
const SLACK: u64 = 1 << 20;
/// The number of live bytes that garbage collection moves in one step. Steps are small because each
/// step holds the log's write lock. Several logs are moved concurrently.
const STEP_BYTES: usize = 1 << 20;
const MOVES: usize = 16;
const DELETIONS_PER_WRITE: usize = 10_000;

pub async fn run(session: Weak<Session>) {
    let mut pause = PAUSE;
    loop {
        tokio::time::sleep(pause).await;
        let Some(session) = session.upgrade().filter(|session| session.check().is_ok()) else {
            return;
        };
        if session.has_garbage.swap(false, SeqCst) {
            match sweep(&session).await {
                Ok(reading) => pause = PAUSE.max(reading * PAUSE_FACTOR),
                Err(error) => {
                    tracing::warn!("garbage collection failed and will be retried: {error}");
                    session.has_garbage.store(true, SeqCst);
                }
            }
        }
    }
}

/// Runs one sweep, and returns how long it took to scan the parts.
async fn sweep(session: &Arc<Session>) -> Result<Duration, StoreError> {
    // SlateDB's garbage collector keeps all objects that are newer than the last flushed table.
    session.write(marked()).await?;
    session.db.flush_with_options(FlushOptions { flush_type: FlushType::MemTable }).await?;
    let manifest = session.db.manifest();
    let sizes = manifest.segments().iter();
    let sizes = sizes.filter_map(|segment| Some((extent_of(segment.prefix())?, size(segment))));
    let mut sizes: HashMap<u64, u64> = sizes.filter(|(_, size)| *size > 0).collect();

    let logs = Logs::settle(session).await?;
    let began = Instant::now();
    let mut live = HashMap::<u64, u64>::new();
    logs.visit(|_, part| *live.entry(part.extent).or_default() += part.bytes).await?;
    let reading = began.elapsed();

    let is_dead = |extent: &u64| *extent < logs.open && !live.contains_key(extent);
    let dead: HashSet<u64> = sizes.keys().copied().filter(is_dead).collect();
    sizes.retain(|extent, _| !dead.contains(extent));
    let mut sparse = emptiest(&sizes, &live);
    // A corrupt table keeps failing merges until its extent is dropped, even if it is all garbage.
    sparse.extend(sizes.keys().filter(|extent| {
        let live = live.get(extent).copied().unwrap_or(0);
        is_sparse(sizes[extent], live) && session.scheduler.has_failed_to_merge(**extent)
    }));
    session.has_garbage.fetch_or(!dead.is_empty() || !sparse.is_empty(), SeqCst);
    session.scheduler.dead.send_replace(dead);

    if !sparse.is_empty() {
        logs.move_out_of(&sparse).await?;
    }
    Ok(reading)
}

/// Chooses the extents whose live blocks should be moved elsewhere, so that the extents can be
/// dropped. Returns an empty set unless the total garbage exceeds half the size of the live data.
fn emptiest(sizes: &HashMap<u64, u64>, live: &HashMap<u64, u64>) -> HashSet<u64> {
    let live_in = |extent: &u64| live.get(extent).copied().unwrap_or(0);
    let all_live: u64 = sizes.keys().map(live_in).sum();
    if !is_sparse(sizes.values().sum::<u64>().saturating_sub(SLACK), all_live) {
        return HashSet::new();
    }

    let mut sparse: Vec<u64> = sizes.keys().copied().collect();
    sparse.retain(|extent| is_sparse(sizes[extent], live_in(extent)));
    sparse.sort_by_key(|extent| live_in(extent) * 1000 / sizes[extent]);

    // Moves compete with producers, so one sweep moves only a fraction of a large store.
    let max_bytes = (all_live / 32).max(1 << 30);
    let mut moved = 0;
    let fits = |extent: &u64| {
        let within_budget = moved < max_bytes;
        moved += live_in(extent);
        within_budget
    };
    sparse.into_iter().take_while(fits).collect()
}

fn is_sparse(size: u64, live: u64) -> bool {
    size > live + live / 2
}

/// A snapshot of all logs. `open` is the extent that was receiving new blocks; all writes to older
/// extents had finished when the snapshot was taken.
///
/// A part may belong to a log that is not in the snapshot. Such a part is garbage only if its
/// extent is older than `open`. Otherwise, its log may have been created after the snapshot, by
/// this process or by a newer owner.
struct Logs<'a> {
    session: &'a Arc<Session>,
    open: u64,
    by_number: HashMap<u64, (Arc<Entry>, Head)>,
}

impl<'a> Logs<'a> {
    async fn settle(session: &'a Arc<Session>) -> Result<Self, StoreError> {
        // A write chooses its extent while it holds the log's write lock.
        let open = session.extent();
        let settled = session.entries().into_iter().map(async |entry| {
            let _turn = entry.turn().await;
            let head = entry.head();
            (entry.number, (entry, head))
        });
        let by_number = join_all(settled).await.into_iter().collect();

        // After a failed write, the heads may be missing durable blocks.
        session.check()?;
        Ok(Self { session, open, by_number })
    }

    /// Calls `live` for each part that is still in use, in offset order per log. Deletes the rows
    /// of the other parts.
    async fn visit(&self, mut live: impl FnMut(u64, Part)) -> Result<(), StoreError> {
        let mut batch = marked();
        let mut deletions = 0;
        let mut rows = self.session.scan(rows::all_parts(), 1 << 20).await?;
        while let Some(row) = rows.next().await? {
            let (log, part) = Part::from_row(row)?;
            let start = self.by_number.get(&log).map(|(_, head)| head.offsets.start);
            match start.and_then(|start| part.within(start..i64::MAX)) {
                Some(part) => live(log, part),
                None if part.extent < self.open => {
                    batch.delete(part.key(log));
                    deletions += 1;
                }
                None => {}
            }
            if deletions == DELETIONS_PER_WRITE {
                self.session.write(std::mem::replace(&mut batch, marked())).await?;
                deletions = 0;
            }
            tokio::task::consume_budget().await;
        }
        if deletions > 0 {
            self.session.write(batch).await?;
        }

        for (log, (_, head)) in &self.by_number {
            head.tail.clone().into_iter().for_each(|tail| live(*log, tail));
        }
        Ok(())
    }

    async fn move_out_of(&self, extents: &HashSet<u64>) -> Result<(), StoreError> {
        if extents.contains(&self.session.extent()) {
            self.session.begin_extent();
        }

        let mut ranges = HashMap::<u64, Vec<Range<i64>>>::new();
        let gather = |log, part: Part| {
            if extents.contains(&part.extent) {
                ranges.entry(log).or_default().push(part.offsets);
            }
        };
        self.visit(gather).await?;

        let moves = stream::iter(ranges).for_each_concurrent(MOVES, |(log, ranges)| {
            let entry = Arc::clone(&self.by_number[&log].0);
            let parts = Parts { session: Arc::clone(self.session), entry };
            async move {
                if let Err(error) = move_parts(&parts, &ranges).await
                    && parts.session.check().is_ok()
                {
                    tracing::warn!(
                        "garbage collection cannot move the blocks of {}: {error}",
                        parts.entry.name
                    );
                }
            }
        });
        moves.await;
        Ok(())
    }
}

/// Moves the parts with these offsets. An unreadable part stays in its extent and causes an error,
/// but the other parts are still moved, so that their extents can be dropped.
async fn move_parts(parts: &Parts, ranges: &[Range<i64>]) -> Result<(), StoreError> {
    let mut result = Ok(());
    for adjacent in ranges.chunk_by(|left, right| left.end == right.start) {
        // Move adjacent parts together, which merges the many small parts of a low-traffic log.
        let mut left = adjacent[0].start..adjacent[adjacent.len() - 1].end;
        if move_blocks(parts, &mut left).await.is_ok() {
            continue;
        }
        for part in adjacent.iter().filter(|part| part.end > left.start) {
            parts.session.check()?;
            let mut offsets = part.start.max(left.start)..part.end;
            result = result.and(move_blocks(parts, &mut offsets).await);
        }
    }
    result
}

/// Rewrites blocks unchanged, which moves them to the newest extent. After an error, `offsets` are
/// those that have not been moved.
async fn move_blocks(parts: &Parts, offsets: &mut Range<i64>) -> Result<(), StoreError> {
    loop {
        let turn = parts.entry.turn().await;
        if *turn == Writer::Deleted {
            return Ok(());
        }
        let blocks = parts.read(offsets.clone(), STEP_BYTES).await?;
        let Some(last) = blocks.last() else { return Ok(()) };
        parts.replace(turn, &blocks).await?;
        offsets.start = last.offsets.end;
    }
}

fn marked() -> WriteBatch {
    let mut batch = WriteBatch::new();
    batch.put(MARK, []);
    batch
}
