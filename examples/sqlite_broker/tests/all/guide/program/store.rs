use std::ops::Range;
use std::path::Path;
use std::sync::Arc;

use kafka_broker::{Block, Log, LogName, Store, StoreError};
use rusqlite::{Connection, OptionalExtension, TransactionBehavior, params};
use tokio::sync::Mutex;
use tokio::task::spawn_blocking;

/// With `synchronous = FULL`, a commit returns when it is on the disk. macOS also needs `fullfsync`.
const SETUP: &str = "
    PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; PRAGMA fullfsync = ON;
    PRAGMA foreign_keys = ON;
    CREATE TABLE IF NOT EXISTS logs (
        id INTEGER PRIMARY KEY AUTOINCREMENT, name UNIQUE, epoch, opening, end_offset
    );
    CREATE TABLE IF NOT EXISTS blocks (
        log INTEGER REFERENCES logs ON DELETE CASCADE, start_offset, end_offset, bytes,
        UNIQUE (log, end_offset)
    );";

#[derive(Clone)]
struct Database(Arc<Mutex<Connection>>);

impl Database {
    fn connect(path: &Path, behavior: TransactionBehavior) -> Result<Self, StoreError> {
        let mut db = Connection::open(path)?;
        // The file holds all records and SCRAM keys, so only its owner may read it.
        #[cfg(unix)]
        std::fs::set_permissions(path, std::os::unix::fs::PermissionsExt::from_mode(0o600))?;
        db.execute_batch(SETUP)?;
        db.set_transaction_behavior(behavior);
        Ok(Self(Arc::new(Mutex::new(db))))
    }

    /// Runs `work` in a transaction. SQLite blocks, so that happens on another thread.
    async fn run<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Connection) -> Result<T, StoreError> + Send + 'static,
    ) -> Result<T, StoreError> {
        let mut db = Arc::clone(&self.0).lock_owned().await;
        let committed = spawn_blocking(move || {
            let transaction = db.transaction()?;
            let value = work(&transaction)?;
            transaction.commit()?;
            Ok(value)
        });
        committed.await?
    }
}

#[derive(Clone)]
pub struct MyStore {
    db: Database,
    /// Only for `offsets`, which must not wait behind other work.
    checks: Database,
}

impl MyStore {
    pub fn new(path: impl AsRef<Path>) -> Result<Self, StoreError> {
        let db = Database::connect(path.as_ref(), TransactionBehavior::Immediate)?;
        let checks = Database::connect(path.as_ref(), TransactionBehavior::Deferred)?;
        Ok(Self { db, checks })
    }
}

impl Store for MyStore {
    type Log = MyLog;

    async fn open(&self, name: &LogName, epoch: u64) -> Result<MyLog, StoreError> {
        // If the log has seen a higher epoch, this changes nothing and returns no row.
        let sql = "INSERT INTO logs VALUES (NULL, ?1, ?2, 0, 0)
            ON CONFLICT (name) DO UPDATE SET epoch = ?2, opening = opening + 1 WHERE epoch <= ?2
            RETURNING id, opening";
        let values = (name.to_string(), i64::try_from(epoch)?);
        let row = self.db.run(move |db| {
            db.query_row(sql, values, |row| row.try_into()).optional()?.ok_or(StoreError::Fenced)
        });

        let (id, opening) = row.await?;
        Ok(MyLog { store: self.clone(), handle: Handle { id, opening } })
    }

    async fn delete(&self, name: &LogName) -> Result<(), StoreError> {
        let name = name.to_string();
        self.db.run(move |db| Ok(db.execute("DELETE FROM logs WHERE name = ?", [name])?)).await?;
        Ok(())
    }
}

/// A row of `logs`, as it was when the log was opened.
#[derive(Clone, Copy)]
struct Handle {
    id: i64,
    opening: i64,
}

impl Handle {
    /// Returns the log's end, or `Fenced` if the log was opened again.
    fn end(self, db: &Connection) -> Result<i64, StoreError> {
        let sql = "SELECT end_offset FROM logs WHERE id = ? AND opening = ?";
        let end = db.query_row(sql, [self.id, self.opening], |row| row.get(0));
        end.optional()?.ok_or(StoreError::Fenced)
    }
}

pub struct MyLog {
    store: MyStore,
    handle: Handle,
}

impl Log for MyLog {
    async fn offsets(&self) -> Result<Range<i64>, StoreError> {
        let handle = self.handle;
        let offsets = self.store.checks.run(move |db| {
            let end = handle.end(db)?;
            let sql = "SELECT start_offset FROM blocks WHERE log = ? ORDER BY end_offset LIMIT 1";
            let start = db.query_row(sql, [handle.id], |row| row.get(0)).optional()?;
            Ok(start.unwrap_or(end)..end)
        });
        offsets.await
    }

    async fn append(&self, blocks: &[Block]) -> Result<(), StoreError> {
        let handle = self.handle;
        let blocks = blocks.to_vec();
        let appended = self.store.db.run(move |db| {
            let mut end = handle.end(db)?;
            for Block { offsets, bytes } in blocks {
                if offsets.start != end {
                    return Err(StoreError::failed("the block does not start at the log's end"));
                }
                end = offsets.end;
                let row = params![handle.id, offsets.start, end, bytes.as_ref()];
                db.execute("INSERT INTO blocks VALUES (?, ?, ?, ?)", row)?;
            }
            db.execute("UPDATE logs SET end_offset = ? WHERE id = ?", [end, handle.id])?;
            Ok(())
        });
        appended.await
    }

    async fn read(&self, offset: i64, max_bytes: usize) -> Result<Vec<Block>, StoreError> {
        let id = self.handle.id;
        let blocks = self.store.db.run(move |db| {
            let sql = "SELECT start_offset, end_offset, bytes FROM blocks
                WHERE log = ? AND end_offset > ? ORDER BY end_offset";
            let mut statement = db.prepare(sql)?;
            let mut rows = statement.query([id, offset])?;

            let mut blocks = Vec::new();
            let mut size = 0;
            while let Some(row) = rows.next()? {
                let bytes: Vec<u8> = row.get(2)?;
                size += bytes.len();
                blocks.push(Block { offsets: row.get(0)?..row.get(1)?, bytes: bytes.into() });
                if size >= max_bytes {
                    break;
                }
            }
            Ok(blocks)
        });
        blocks.await
    }

    async fn trim(&self, offset: i64) -> Result<(), StoreError> {
        let id = self.handle.id;
        let sql = "DELETE FROM blocks WHERE log = ? AND end_offset <= ?";
        self.store.db.run(move |db| Ok(db.execute(sql, [id, offset])?)).await?;
        Ok(())
    }

    async fn replace(&self, blocks: &[Block]) -> Result<(), StoreError> {
        let handle = self.handle;
        let blocks = blocks.to_vec();
        let replaced = self.store.db.run(move |db| {
            handle.end(db)?;
            for Block { offsets, bytes } in blocks {
                let sql = "DELETE FROM blocks WHERE log = ? AND end_offset > ? AND end_offset <= ?";
                db.execute(sql, [handle.id, offsets.start, offsets.end])?;
                let row = params![handle.id, offsets.start, offsets.end, bytes.as_ref()];
                db.execute("INSERT INTO blocks VALUES (?, ?, ?, ?)", row)?;
            }
            Ok(())
        });
        replaced.await
    }
}

#[tokio::test]
async fn store_passes_conformance_test() {
    let directory = tempfile::tempdir().unwrap();
    let first = MyStore::new(directory.path().join("broker.db")).unwrap();
    let second = MyStore::new(directory.path().join("broker.db")).unwrap();

    let options = kafka_broker::CheckOptions::default();
    assert_eq!(kafka_broker::check_store_with(&first, &second, &options).await, []);
}
