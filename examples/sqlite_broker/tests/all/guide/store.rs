use kafka_broker::check_store;
use my_broker::SqliteStore;

#[tokio::test]
async fn the_store_keeps_the_contract() {
    let folder = tempfile::tempdir().unwrap();
    let first = SqliteStore::new(folder.path().join("broker.db")).await.unwrap();
    let second = SqliteStore::new(folder.path().join("broker.db")).await.unwrap();
    check_store(&first, &second).await.unwrap();
}
