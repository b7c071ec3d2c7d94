//! Runs the store conformance tests, and covers what they miss: long logs, group commit, and
//! rejected files.

use std::assert_matches;
use std::fs;
use std::path::Path;

use kafka_broker::{Block, CheckOptions, Log, LogName, Store, StoreError, check_store_with};
use rusqlite::Connection;
use sqlite_broker::SqliteStore;
use tempfile::tempdir;
use tokio::task::JoinSet;

#[tokio::test]
async fn store_passes_conformance_test() {
    let directory = tempdir().unwrap();
    let first = SqliteStore::new(directory.path().join("broker.db")).await.unwrap();
    let second = SqliteStore::new(directory.path().join("broker.db")).await.unwrap();
    assert_eq!(check_store_with(&first, &second, &CheckOptions::default()).await, []);
}

#[tokio::test]
async fn trim_and_delete_remove_all_affected_blocks_of_long_log() {
    let directory = tempdir().unwrap();
    let path = directory.path().join("broker.db");
    let store = SqliteStore::new(&path).await.unwrap();
    let name = LogName::new("long").unwrap();
    let block = |offset| Block { offsets: offset..offset + 1, bytes: "x".into() };
    let log = store.open(&name, 1).await.unwrap();
    log.append(&(0..1000).map(block).collect::<Vec<_>>()).await.unwrap();

    log.trim(600).await.unwrap();
    assert_eq!(log.offsets().await.unwrap(), 600..1000);

    // Recreating the log does not revive the old handle.
    store.delete(&name).await.unwrap();
    store.open(&name, 1).await.unwrap();
    assert_matches!(log.append(&[block(1000)]).await, Err(StoreError::Fenced));
    let db = Connection::open(path).unwrap();
    assert_eq!(db.query_row("SELECT count(*) FROM blocks", [], |row| row.get(0)), Ok(0));
}

#[tokio::test]
async fn fenced_append_does_not_fail_others_in_its_group_commit() {
    let directory = tempdir().unwrap();
    let store = SqliteStore::new(directory.path().join("broker.db")).await.unwrap();
    let name = LogName::new("shared").unwrap();
    let old = store.open(&name, 1).await.unwrap();
    let new = store.open(&name, 2).await.unwrap();
    let [stale, fresh] =
        ["stale", "fresh"].map(|text| [Block { offsets: 0..1, bytes: text.into() }]);

    // On one thread, both are in the queue before the commit starts.
    let results = tokio::join!(old.append(&stale), new.append(&fresh));
    assert_matches!(results, (Err(StoreError::Fenced), Ok(())));
    assert_eq!(new.read(0, 100).await.unwrap(), fresh);
}

#[tokio::test]
async fn an_append_must_start_at_the_end_of_its_log() {
    let directory = tempdir().unwrap();
    let store = SqliteStore::new(directory.path().join("broker.db")).await.unwrap();
    let log = store.open(&LogName::new("short").unwrap(), 1).await.unwrap();
    let append = async |offsets| log.append(&[Block { offsets, bytes: "x".into() }]).await;

    // The rejection does not fail the other append in the same commit.
    let (hole, first) = tokio::join!(append(1..2), append(0..3));
    assert_eq!(hole.unwrap_err().to_string(), "an append starts at 1, but the log ends at 0");
    first.unwrap();

    log.trim(3).await.unwrap();
    for offsets in [0..4, 2..4, 4..5] {
        assert_matches!(append(offsets).await, Err(StoreError::Failed(_)));
    }
    append(3..4).await.unwrap();
    assert_eq!(log.offsets().await.unwrap(), 3..4);
}

#[tokio::test]
async fn concurrent_opens_and_deletes_use_group_commit() {
    let directory = tempdir().unwrap();
    let store = SqliteStore::new(directory.path().join("broker.db")).await.unwrap();
    // Each commit adds at least one page to the write-ahead log.
    let pages = || fs::metadata(directory.path().join("broker.db-wal")).unwrap().len() / 16384;
    let names = || (0..200).map(|n| (store.clone(), LogName::new(&n.to_string()).unwrap()));

    let opens =
        names().map(|(store, name)| async move { drop(store.open(&name, 1).await.unwrap()) });
    opens.collect::<JoinSet<_>>().join_all().await;
    let deletions = names().map(|(store, name)| async move { store.delete(&name).await.unwrap() });
    deletions.collect::<JoinSet<_>>().join_all().await;
    assert!(pages() < 100, "{}", pages());
}

/// The statements that the first startup commits before it creates the tables.
const PAGE_LAYOUT: &str = "PRAGMA page_size = 16384; PRAGMA auto_vacuum = INCREMENTAL";

#[tokio::test]
async fn new_or_half_created_database_gets_large_pages_and_incremental_vacuum() {
    let directory = tempdir().unwrap();
    let [new, crashed] = ["new", "crashed"].map(|name| directory.path().join(name));
    Connection::open(&crashed).unwrap().execute_batch(PAGE_LAYOUT).unwrap();
    assert_eq!(fs::metadata(&crashed).unwrap().len(), 16384);

    for path in [new, crashed] {
        drop(SqliteStore::new(&path).await.unwrap());
        let store = SqliteStore::new(&path).await.unwrap();
        store.open(&LogName::new("first").unwrap(), 1).await.unwrap();

        let db = Connection::open(path).unwrap();
        let pragma = |name| db.pragma_query_value(None, name, |row| row.get(0));
        assert_eq!(["page_size", "auto_vacuum"].map(pragma), [Ok(16384), Ok(2)]);
    }
}

#[cfg(unix)]
#[tokio::test]
async fn new_database_is_private_and_an_existing_one_keeps_its_mode() {
    use std::os::unix::fs::{PermissionsExt, symlink};

    let directory = tempdir().unwrap();
    let path = |name: &str| directory.path().join(name);
    let mode = |name: &str| fs::metadata(path(name)).unwrap().permissions().mode() & 0o777;
    fs::write(path("empty"), "").unwrap();
    fs::set_permissions(path("empty"), PermissionsExt::from_mode(0o644)).unwrap();
    symlink(path("target"), path("link")).unwrap();

    for (name, file) in [("missing", "missing"), ("empty", "empty"), ("link", "target")] {
        let _store = SqliteStore::new(path(name)).await.unwrap();
        assert_eq!(
            ["", "-wal", "-shm", ".progress"].map(|end| mode(&format!("{file}{end}"))),
            [0o600; 4]
        );
    }

    fs::set_permissions(path("empty"), PermissionsExt::from_mode(0o640)).unwrap();
    SqliteStore::new(path("empty")).await.unwrap();
    assert_eq!(mode("empty"), 0o640);
}

#[cfg(unix)]
#[tokio::test]
async fn rejects_anything_but_a_regular_file_and_keeps_its_mode() {
    let directory = tempdir().unwrap();
    let [fifo, link] = ["fifo", "link"].map(|name| directory.path().join(name));
    assert!(
        std::process::Command::new("mkfifo").arg("-m666").arg(&fifo).status().unwrap().success()
    );
    std::os::unix::fs::symlink(&fifo, &link).unwrap();

    for path in [&fifo, &link, directory.path()] {
        let before = path.metadata().unwrap().permissions();
        let error = SqliteStore::new(path).await.unwrap_err().to_string();
        assert!(error.starts_with("not a regular file"), "{error}");
        assert_eq!(path.metadata().unwrap().permissions(), before);
    }
}

#[tokio::test]
async fn wal_of_a_missing_or_empty_database_is_kept_under_a_new_name() {
    let directory = tempdir().unwrap();
    let path = |name: &str| directory.path().join(name);
    let running = SqliteStore::new(path("running")).await.unwrap();
    running.open(&LogName::new("recent").unwrap(), 1).await.unwrap();
    let wal = fs::read(path("running-wal")).unwrap();

    fs::write(path("empty"), "").unwrap();
    fs::write(path("empty-wal.orphan-1"), "earlier").unwrap();
    for (name, kept) in [("missing", "missing-wal.orphan-1"), ("empty", "empty-wal.orphan-2")] {
        fs::write(path(&format!("{name}-wal")), &wal).unwrap();
        let store = SqliteStore::new(path(name)).await.unwrap();
        store.open(&LogName::new("new").unwrap(), 1).await.unwrap();
        assert!(fs::read(path(kept)).unwrap() == wal, "{name}");
    }
    assert_eq!(fs::read(path("empty-wal.orphan-1")).unwrap(), b"earlier");

    // The WAL of an intact database stays in place.
    drop(SqliteStore::new(path("running")).await.unwrap());
    assert!(!path("running-wal.orphan-1").exists());
}

/// Returns the error for a rejected file, after checking that the file is unchanged.
async fn open_error(path: &Path) -> String {
    let before = fs::read(path).unwrap();
    let error = SqliteStore::new(path).await.unwrap_err();
    assert!(fs::read(path).unwrap() == before, "{path:?} has changed");
    error.to_string()
}

#[tokio::test]
async fn rejects_foreign_or_newer_database_file_without_modifying_it() {
    let directory = tempdir().unwrap();
    let path = |name: &str| directory.path().join(name);

    // SQLite treats a one-byte file as an empty database.
    for (name, text) in [("byte", "\n".into()), ("text", "notes\n".repeat(1000))] {
        fs::write(path(name), text).unwrap();
        assert!(open_error(&path(name)).await.contains("not a database"));
    }

    // The copy looks like the database of a crashed application, with a leftover WAL.
    let other = Connection::open(path("other")).unwrap();
    other.execute_batch("PRAGMA journal_mode = WAL; CREATE TABLE logs (line)").unwrap();
    fs::copy(path("other"), path("crashed")).unwrap();
    fs::copy(path("other-wal"), path("crashed-wal")).unwrap();
    drop(other);
    // Each of these differs in one respect from a database that the broker has half created.
    let similar = [
        ("application", format!("{PAGE_LAYOUT}; PRAGMA application_id = 1")),
        ("version", format!("{PAGE_LAYOUT}; PRAGMA user_version = 1")),
        ("view", format!("{PAGE_LAYOUT}; CREATE VIEW one AS SELECT 1")),
        ("table", format!("{PAGE_LAYOUT}; CREATE TABLE one (x); PRAGMA schema_version = 0")),
        ("journal", format!("{PAGE_LAYOUT}; PRAGMA journal_mode = WAL")),
        ("pages", PAGE_LAYOUT.replace("16384", "4096")),
        ("vacuum", PAGE_LAYOUT.replace("INCREMENTAL", "FULL")),
    ];
    for (name, sql) in &similar {
        Connection::open(path(name)).unwrap().execute_batch(sql).unwrap();
    }
    for name in similar.map(|(name, _)| name).into_iter().chain(["other", "crashed"]) {
        assert_eq!(
            open_error(&path(name)).await,
            "the file is not a database created by this broker"
        );
    }

    drop(SqliteStore::new(path("newer")).await.unwrap());
    // The dropped store closes in the background, and must find nothing left to checkpoint.
    let upgrade = "PRAGMA user_version = 2; PRAGMA writable_schema = ON;
        UPDATE sqlite_schema SET sql = sql || ' UNKNOWN_SYNTAX'; PRAGMA wal_checkpoint(TRUNCATE)";
    Connection::open(path("newer")).unwrap().execute_batch(upgrade).unwrap();
    assert_eq!(
        open_error(&path("newer")).await,
        "the database has format 2, but this broker supports only format 1"
    );
}
