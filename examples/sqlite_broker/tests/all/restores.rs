//! Tests that the store detects a restore, and nothing else.

use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime, UNIX_EPOCH};
use std::{fs, thread};

use kafka_broker::{Block, Log, LogName, Store};
use rusqlite::Connection;
use sqlite_broker::SqliteStore;
use tempfile::{NamedTempFile, TempDir, tempdir};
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

/// Copies as `cp` does, in place if `to` exists. On macOS, `fs::copy` would copy the creation time.
fn copy_bytes(from: &Path, to: &Path) {
    fs::write(to, fs::read(from).unwrap()).unwrap();
}

/// Waits until new files get a later creation time than `file`, because file times are coarse.
/// Returns `false` if the file system has no creation times.
fn outlast(file: &Path) -> bool {
    (0..300).any(|_| {
        thread::sleep(Duration::from_millis(10));
        created(NamedTempFile::new_in(file.parent().unwrap()).unwrap().path()) > created(file)
    })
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
fn copy_in_a_new_place_is_detected_but_a_renamed_directory_is_not() {
    let directory = tempdir().unwrap();
    let [data, db, copy, renamed] = paths(&directory, ["data", "data/db", "copy", "renamed"]);
    fs::create_dir(&data).unwrap();
    let original = start(&db, 1);
    copy_bytes(&db, &copy);
    let restored = start(&copy, 2);
    assert_ne!(restored, original);
    assert_eq!(start(&copy, 3), restored);

    fs::rename(&data, &renamed).unwrap();
    assert_eq!(start(&renamed.join("db"), 2), original);
}

/// Windows gives a new file the creation time of a recently deleted one with the same name.
#[cfg(unix)]
#[test]
fn directory_that_is_restored_in_place_is_detected() {
    let directory = tempdir().unwrap();
    let files = paths(&directory, ["db", "db.progress"]);
    let [db, progress] = &files;
    let original = start(db, 1);
    let backup = files.each_ref().map(|file| fs::read(file).unwrap());
    let has_times = outlast(progress);
    assert_eq!(start(db, 2), original);

    files.iter().zip(backup).for_each(|(file, bytes)| fs::write(file, bytes).unwrap());
    let restored = start(db, 3);
    assert_eq!(restored != original, has_times);
    assert_eq!(start(db, 4), restored);
}

#[test]
fn newer_copy_is_detected_next_to_the_progress_file_of_a_drill() {
    let directory = tempdir().unwrap();
    let [db, drill, progress] = paths(&directory, ["db", "drill", "drill.progress"]);
    let original = start(&db, 1);
    copy_bytes(&db, &drill);
    start(&drill, 2);

    let has_times = outlast(&progress);
    (2..6).for_each(|epoch| drop(start(&db, epoch)));
    copy_bytes(&db, &drill);
    assert!(start(&drill, 6) != original || !has_times || cfg!(windows));
}

#[test]
fn crash_while_the_progress_file_is_renewed_is_no_restore() {
    let directory = tempdir().unwrap();
    let [db, progress] = paths(&directory, ["db", "db.progress"]);
    let original = start(&db, 1);
    for has_new_file in [false, true] {
        Connection::open(&db).unwrap().execute_batch("DROP TABLE progress").unwrap();
        fs::remove_file(&progress).unwrap();
        if has_new_file {
            fs::write(&progress, "").unwrap();
        }
        assert_eq!(start(&db, 2), original);
    }
}

#[test]
fn owner_records_its_progress_after_another_process_has_opened_the_store() {
    let directory = tempdir().unwrap();
    let [db, progress] = paths(&directory, ["db", "db.progress"]);
    let original = with_store(&db, async |owner| {
        SqliteStore::new(&db).await.unwrap();
        let before = fs::read(&progress).unwrap();
        append(owner, "first", 1).await;
        assert!(fs::read(&progress).unwrap() != before || cfg!(windows));
    });
    assert_eq!(start(&db, 2), original);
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
    Connection::open(&db).unwrap().execute_batch("DROP TABLE progress").unwrap();
    copy_bytes(&db, &copy);
    for _ in 0..2 {
        assert_eq!(with_store(&copy, async |_| {}), original);
    }
}

#[test]
fn database_with_its_own_creation_time_is_a_restore_only_in_another_file() {
    let directory = tempdir().unwrap();
    let [db, copy] = paths(&directory, ["db", "copy"]);
    let original = start(&db, 1);
    let time = created(&db).map_or(0, |it| it.duration_since(UNIX_EPOCH).unwrap().as_nanos());
    let sql = format!("DROP TABLE progress; CREATE TABLE file AS SELECT {time} AS created_ns");
    Connection::open(&db).unwrap().execute_batch(&sql).unwrap();

    outlast(&db);
    copy_bytes(&db, &copy);
    assert_ne!(start(&copy, 2), original);
    assert_eq!(start(&db, 2), original);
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
