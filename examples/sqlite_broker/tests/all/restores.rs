//! Tests that the store detects a restore, and nothing else.

use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};
use std::{fs, thread};

use kafka_broker::{Block, Log, LogName, Store};
use rusqlite::Connection;
use sqlite_broker::SqliteStore;
use tempfile::{TempDir, tempdir};
use tokio::runtime::Runtime;

/// Opens the store, and returns its identity. Its connections are closed when this returns.
fn with_store(path: &Path, work: impl AsyncFnOnce(&SqliteStore)) -> String {
    Runtime::new().unwrap().block_on(async {
        let store = SqliteStore::new(path).await.unwrap();
        work(&store).await;
        store.identity().await.unwrap()
    })
}

async fn append(store: &SqliteStore, name: &str, epoch: u64) {
    let log = store.open(&LogName::new(name).unwrap(), epoch).await.unwrap();
    let end = log.offsets().await.unwrap().end;
    log.append(&[Block { offsets: end..end + 1, bytes: "x".into() }]).await.unwrap();
}

/// Appends to the log `first`, as each broker startup does to the metadata log.
fn start(path: &Path, epoch: u64) -> String {
    with_store(path, async |store| append(store, "first", epoch).await)
}

fn paths<const N: usize>(directory: &TempDir, names: [&str; N]) -> [PathBuf; N] {
    names.map(|name| directory.path().join(name))
}

fn back_up(database: &Path, backup: &Path) {
    let db = Connection::open(database).unwrap();
    db.execute("VACUUM INTO ?", [backup.to_str().unwrap()]).unwrap();
}

fn created(path: &Path) -> Option<SystemTime> {
    path.metadata().unwrap().created().ok()
}

/// Copies as `cp` does. On macOS, `fs::copy` would also copy the creation time.
fn copy_bytes(from: &Path, to: &Path) {
    fs::write(to, fs::read(from).unwrap()).unwrap();
}

/// File times are coarse, so a single attempt can get the creation time of the original.
fn copy_to_a_new_file(db: &Path, copy: &Path) {
    for attempt in 0..300 {
        // Windows gives a file the creation time of a recently deleted one with the same name.
        let new = copy.with_extension(attempt.to_string());
        copy_bytes(db, &new);
        if created(&new).is_none() || created(&new) != created(db) {
            return fs::rename(new, copy).unwrap();
        }
        thread::sleep(Duration::from_millis(10));
    }
    panic!("every copy has the creation time of {}", db.display());
}

/// Otherwise a plain copy of a stopped broker's database would miss the last records.
#[test]
fn closing_leaves_no_write_ahead_log() {
    let directory = tempdir().unwrap();
    let [db, wal] = paths(&directory, ["db", "db-wal"]);
    for epoch in 1..50 {
        start(&db, epoch);
        assert!(!wal.exists(), "{epoch}");
    }
}

#[test]
fn identity_changes_with_each_restore_but_not_with_maintenance() {
    let directory = tempdir().unwrap();
    let [first, second, third] = paths(&directory, ["1", "2", "3"]);
    let original = start(&first, 1);
    let maintenance = "ANALYZE; VACUUM; CREATE TABLE notes (text)";
    Connection::open(&first).unwrap().execute_batch(maintenance).unwrap();
    assert_eq!(start(&first, 2), original);

    back_up(&first, &second);
    let restored = start(&second, 3);
    assert_ne!(restored, original);
    assert_eq!(start(&second, 4), restored);

    back_up(&second, &third);
    assert_ne!(start(&third, 5), restored);
}

#[test]
fn plain_copy_that_is_missing_one_append_is_detected_each_time() {
    for lost in ["first", "new"] {
        let directory = tempdir().unwrap();
        let [db, backup] = paths(&directory, ["db", "backup"]);
        let original = start(&db, 1);
        copy_bytes(&db, &backup);
        with_store(&db, async |store| append(store, lost, 1).await);

        for epoch in [2, 4] {
            copy_bytes(&backup, &db);
            // A startup that ends before its first append must not hide the next restore.
            with_store(&db, async |_| {});
            copy_bytes(&backup, &db);
            let restored = start(&db, epoch);
            assert_ne!(restored, original, "{lost}");
            assert_eq!(start(&db, epoch + 1), restored, "{lost}");
        }
    }
}

#[test]
fn newer_backup_after_an_older_one_is_detected() {
    let directory = tempdir().unwrap();
    let [db, older, newer] = paths(&directory, ["db", "older", "newer"]);
    let original = start(&db, 1);
    copy_bytes(&db, &older);
    (2..6).for_each(|epoch| drop(start(&db, epoch)));
    copy_bytes(&db, &newer);

    for (backup, epoch) in [(older, 6), (newer, 7)] {
        copy_bytes(&backup, &db);
        assert_ne!(start(&db, epoch), original);
    }
}

#[test]
fn plain_copy_in_a_new_place_is_detected_but_a_renamed_database_is_not() {
    let directory = tempdir().unwrap();
    let [db, copy, renamed] = paths(&directory, ["db", "copy", "renamed"]);
    let original = start(&db, 1);
    copy_to_a_new_file(&db, &copy);
    let restored = start(&copy, 2);
    assert_ne!(restored, original);
    assert_eq!(start(&copy, 3), restored);

    fs::rename(&db, &renamed).unwrap();
    assert_eq!(start(&renamed, 2) == original, created(&renamed).is_some());
}

#[test]
fn newer_copy_is_detected_next_to_the_progress_file_of_a_drill() {
    let directory = tempdir().unwrap();
    let [db, drill] = paths(&directory, ["db", "drill"]);
    let original = start(&db, 1);
    copy_to_a_new_file(&db, &drill);
    start(&drill, 2);

    (2..6).for_each(|epoch| drop(start(&db, epoch)));
    copy_bytes(&db, &drill);
    assert_eq!(start(&drill, 6) != original, created(&drill).is_some());
}

#[test]
fn stale_or_torn_progress_file_is_no_restore() {
    let directory = tempdir().unwrap();
    let [db, progress] = paths(&directory, ["db", "db.progress"]);
    let original = with_store(&db, async |store| append(store, "deleted", 1).await);
    let stale = fs::read(&progress).unwrap();
    let name = LogName::new("deleted").unwrap();
    with_store(&db, async |store| store.delete(&name).await.unwrap());
    assert_eq!(start(&db, 2), original);

    let mut torn = fs::read(&progress).unwrap();
    torn[16] = 1;
    // Without a creation time, an invalid file is indistinguishable from a copy.
    let cases = if db.metadata().unwrap().created().is_ok() { 4 } else { 1 };
    for bytes in &[stale, torn, vec![0; 32], Vec::new()][..cases] {
        fs::write(&progress, bytes).unwrap();
        assert_eq!(start(&db, 3), original, "{bytes:?}");
    }
}

#[test]
fn database_of_an_earlier_release_is_no_restore() {
    let directory = tempdir().unwrap();
    let [db, copy] = paths(&directory, ["db", "copy"]);
    let original = start(&db, 1);
    Connection::open(&db).unwrap().execute_batch("DROP TABLE file").unwrap();
    copy_bytes(&db, &copy);
    for _ in 0..2 {
        assert_eq!(with_store(&copy, async |_| {}), original);
    }
}

#[cfg(unix)]
#[test]
fn restore_under_an_open_store_fences_it_and_leaves_the_file_intact() {
    use kafka_broker::StoreError;

    let directory = tempdir().unwrap();
    let path = |name: &str| directory.path().join(name);
    let name = LogName::new("log").unwrap();
    let block = |offset| [Block { offsets: offset..offset + 1, bytes: "x".into() }];

    // The store's connections close when its runtime shuts down.
    let use_and_restore = async {
        let store = SqliteStore::new(path("db")).await.unwrap();
        let log = store.open(&name, 1).await.unwrap();
        back_up(&path("db"), &path("backup"));
        log.append(&block(0)).await.unwrap();

        fs::remove_file(path("db-wal")).unwrap();
        fs::remove_file(path("db-shm")).unwrap();
        copy_bytes(&path("backup"), &path("db"));
        std::assert_matches!(log.offsets().await, Err(StoreError::Fenced));
        std::assert_matches!(log.append(&block(1)).await, Err(StoreError::Fenced));
        std::assert_matches!(store.open(&name, 1).await, Err(StoreError::Fenced));
    };
    Runtime::new().unwrap().block_on(use_and_restore);

    assert!(fs::read(path("db")).unwrap() == fs::read(path("backup")).unwrap());
}
