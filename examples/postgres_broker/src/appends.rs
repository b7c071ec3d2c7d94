//! Group commit: appends to different logs share one statement, and thus one round trip and one
//! commit.

use std::collections::{HashSet, VecDeque};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use kafka_broker::{Block, StoreError};
use tokio::sync::{Semaphore, oneshot};
use tokio_postgres::types::ToSql;

use crate::Database;

/// The maximum number of concurrent statements. This leaves half of the pool for reads.
const IN_FLIGHT: usize = 8;
const MOST_BYTES: usize = 8 << 20;
/// The maximum number of logs per statement. The limit keeps the response small enough for the
/// socket buffer, so PostgreSQL can commit even if the broker freezes and never reads it.
const MOST_LOGS: usize = 1000;

/// Appends blocks to several logs, and returns the ids of the logs that it wrote to. It skips any
/// log that was reopened or has an unexpected end offset, and all logs if the table was restored.
/// Logs are locked in id order to prevent deadlocks.
const SQL: &str = "
    WITH locked AS (
        SELECT id, new_end FROM kafka.logs
        JOIN unnest($1::int8[], $2::int8[], $3::int8[], $4::int8[])
            AS given (id, opening, end_offset, new_end) USING (id, opening, end_offset)
        WHERE logs.tableoid = coalesce($9::oid, logs.tableoid)
        ORDER BY id FOR NO KEY UPDATE OF logs
    ), owned AS (
        UPDATE kafka.logs SET end_offset = new_end FROM locked WHERE logs.id = locked.id
        RETURNING logs.id
    ), inserted AS (
        INSERT INTO kafka.blocks
        SELECT * FROM unnest($5::int8[], $6::int8[], $7::int8[], $8::bytea[]) AS given (log)
        WHERE log IN (SELECT id FROM owned)
    )
    SELECT id FROM owned";

/// Blocks to append to log `id`. `opening` is the writer's fencing token, which becomes stale when
/// the log is reopened.
#[derive(Debug, Clone)]
pub(crate) struct Append {
    pub(crate) id: i64,
    pub(crate) opening: i64,
    pub(crate) blocks: Vec<Block>,
}

#[derive(Debug)]
pub(crate) struct Appends {
    database: Database,
    /// The queued appends. The queue is bounded because each log has at most one write in flight.
    waiting: Mutex<VecDeque<(Append, Stored)>>,
    turns: Semaphore,
}

/// A channel that notifies the caller when its append is stored. If the append fails or is
/// rejected, the sender is dropped without sending.
type Stored = oneshot::Sender<()>;

impl Appends {
    pub(crate) fn new(database: Database) -> Self {
        Self { database, waiting: Mutex::default(), turns: Semaphore::new(IN_FLIGHT) }
    }

    /// Runs `append` in its own statement. Returns `false` if it was rejected.
    pub(crate) async fn alone(&self, append: Append) -> Result<bool, StoreError> {
        Ok(self.store(&[append]).await?.len() == 1)
    }

    /// Like [`alone`](Self::alone), but shares a statement with the other queued appends.
    pub(crate) async fn together(self: &Arc<Self>, append: Append) -> Result<bool, StoreError> {
        let (stored, is_stored) = oneshot::channel();
        self.waiting().push_back((append.clone(), stored));
        // Spawn one task per append, so that none is left in the queue. Under load, most tasks find
        // the queue empty.
        tokio::spawn(Arc::clone(self).take_turn());

        match is_stored.await {
            Ok(()) => Ok(true),
            // Retry alone, because another log may have caused the failure. If the first attempt
            // did commit, the retry is rejected.
            Err(_) => self.alone(append).await,
        }
    }

    async fn take_turn(self: Arc<Self>) {
        let _turn = self.turns.acquire().await;
        let (appends, mut callers) = self.gather();
        if appends.is_empty() {
            return;
        }

        let all_cancelled = async {
            for caller in &mut callers {
                caller.closed().await;
            }
        };
        let owned = tokio::select! {
            owned = self.store(&appends) => owned.unwrap_or_default(),
            () = all_cancelled => return,
        };
        for (append, caller) in appends.iter().zip(callers) {
            if owned.contains(&append.id) {
                let _ = caller.send(());
            }
        }
    }

    /// Dequeues the oldest appends, at most one per log. The batch exceeds [`MOST_BYTES`] only if
    /// it is a single append.
    fn gather(&self) -> (Vec<Append>, Vec<Stored>) {
        let mut waiting = self.waiting();
        let mut gathered = Vec::new();
        let mut logs = HashSet::new();
        let mut bytes = 0;

        while let Some((append, caller)) = waiting.pop_front() {
            if caller.is_closed() {
                continue;
            }
            bytes += append.blocks.iter().map(|block| block.bytes.len()).sum::<usize>();
            let fits = gathered.is_empty() || (bytes <= MOST_BYTES && gathered.len() < MOST_LOGS);
            if !fits || !logs.insert(append.id) {
                waiting.push_front((append, caller));
                break;
            }
            gathered.push((append, caller));
        }
        gathered.into_iter().unzip()
    }

    /// Runs the statement, and returns the ids of the logs whose appends were stored.
    async fn store(&self, appends: &[Append]) -> Result<HashSet<i64>, StoreError> {
        let ids = Vec::from_iter(appends.iter().map(|append| append.id));
        let openings = Vec::from_iter(appends.iter().map(|append| append.opening));
        let old_ends =
            appends.iter().map(|append| append.blocks.first().map(|block| block.offsets.start));
        let new_ends =
            appends.iter().map(|append| append.blocks.last().map(|block| block.offsets.end));
        let old_ends = Vec::from_iter(old_ends);
        let new_ends = Vec::from_iter(new_ends);

        let blocks = || appends.iter().flat_map(|append| &append.blocks);
        let logs = Vec::from_iter(
            appends.iter().flat_map(|append| append.blocks.iter().map(|_| append.id)),
        );
        let starts = Vec::from_iter(blocks().map(|block| block.offsets.start));
        let ends = Vec::from_iter(blocks().map(|block| block.offsets.end));
        let bytes: Vec<&[u8]> = blocks().map(|block| block.bytes.as_ref()).collect();

        let table = self.database.expected().table();
        let values: [&(dyn ToSql + Sync); 9] =
            [&ids, &openings, &old_ends, &new_ends, &logs, &starts, &ends, &bytes, &table];
        let rows = self.database.query(SQL, &values).await?;
        Ok(rows.iter().map(|row| row.get(0)).collect())
    }

    fn waiting(&self) -> MutexGuard<'_, VecDeque<(Append, Stored)>> {
        self.waiting.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
