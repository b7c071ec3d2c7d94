//! Tests that the store detects the manual's restore, and nothing else.

use std::path::Path;

use kafka_broker::Store;
use rusqlite::Connection;
use sqlite_broker::SqliteStore;
use tempfile::tempdir;

async fn identity(path: &Path) -> String {
    SqliteStore::new(path).await.unwrap().identity().await.unwrap()
}

fn back_up(database: &Path, backup: &Path) {
    let db = Connection::open(database).unwrap();
    db.execute("VACUUM INTO ?", [backup.to_str().unwrap()]).unwrap();
}

#[tokio::test]
async fn identity_changes_with_each_restore_but_not_with_maintenance() {
    let directory = tempdir().unwrap();
    let [first, second, third] = ["1", "2", "3"].map(|name| directory.path().join(name));
    let original = identity(&first).await;
    let maintenance = "ANALYZE; VACUUM; CREATE TABLE notes (text)";
    Connection::open(&first).unwrap().execute_batch(maintenance).unwrap();
    assert_eq!(identity(&first).await, original);

    back_up(&first, &second);
    let restored = identity(&second).await;
    assert_ne!(restored, original);
    assert_eq!(identity(&second).await, restored);

    back_up(&second, &third);
    assert_ne!(identity(&third).await, restored);
}

#[cfg(unix)]
#[test]
fn restore_under_an_open_store_fences_it_and_leaves_the_file_intact() {
    use std::fs;

    use kafka_broker::{Block, Log, LogName, StoreError};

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
        fs::copy(path("backup"), path("db")).unwrap();
        std::assert_matches!(log.offsets().await, Err(StoreError::Fenced));
        std::assert_matches!(log.append(&block(1)).await, Err(StoreError::Fenced));
        std::assert_matches!(store.open(&name, 1).await, Err(StoreError::Fenced));
    };
    tokio::runtime::Runtime::new().unwrap().block_on(use_and_restore);

    assert!(fs::read(path("db")).unwrap() == fs::read(path("backup")).unwrap());
}
