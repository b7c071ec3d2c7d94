//! Store conformance tests and error cases.

use std::sync::Arc;
use std::time::Duration;

use kafka_broker::{CheckOptions, Log, Store, check_store_with};
use object_store::ObjectStoreExt;
use object_store::path::Path;
use s3_broker::{Listing, Options, S3Store, SlateStore};
use url::Url;

use crate::network::{Network, block, create_chains, create_chains_at, filled, name};

async fn check<S: Store>(first: S, second: S, rounds: u32) {
    let mut options = CheckOptions::default();
    options.rounds = rounds;
    options.timeout *= 5;
    assert_eq!(check_store_with(&first, &second, &options).await, []);
}

fn quick() -> Options {
    let mut options = Options::default();
    options.flush_interval = Duration::from_millis(5);
    options
}

/// Checks both stores, each under a separate prefix.
async fn check_url(url: Url) {
    let below = |name| format!("{url}/{name}").parse::<Url>().unwrap();
    create_chains_at(&below("chains")).await;
    let chains = async || S3Store::connect(&below("chains")).await.unwrap();
    check(chains().await, chains().await, 4).await;
    let slate = async || SlateStore::connect(&below("slate"), quick()).await.unwrap();
    check(slate().await, slate().await, 4).await;
}

#[tokio::test]
async fn stores_pass_conformance_in_memory() {
    let network = Arc::<Network>::default();
    check(network.store().await, network.store().await, 16).await;
    let network = Arc::<Network>::default();
    check(network.slate(quick()).await, network.slate(quick()).await, 16).await;
}

#[tokio::test]
async fn stores_pass_conformance_in_local_directory() {
    let directory = tempfile::tempdir().unwrap();
    check_url(Url::from_file_path(directory.path().join("new folder")).unwrap()).await;
}

#[tokio::test]
#[ignore = "needs a server: set S3_BROKER_STORE to a new s3://bucket/prefix, and the AWS_* variables"]
async fn stores_pass_conformance_on_s3() {
    check_url(std::env::var("S3_BROKER_STORE").unwrap().parse().unwrap()).await;
}

#[tokio::test]
async fn rejects_object_store_without_conditional_writes() {
    let network = Arc::new(Network { ignores_conditions: true, ..Default::default() });
    create_chains(&network.memory, Path::default()).await;
    let error = S3Store::new(network, Path::default(), Listing::Sorted).await.unwrap_err();
    assert_eq!(error.to_string(), "the object store has no conditional writes (If-None-Match)");
}

#[tokio::test]
async fn rejects_unsupported_store_urls() {
    for url in ["file://relative/folder", "s3:///prefix", "memory:///"] {
        let error = S3Store::connect(&url.parse().unwrap()).await.unwrap_err();
        assert_eq!(error.to_string(), "expected s3://bucket/prefix or file:///directory");
    }
}

#[tokio::test]
async fn missing_or_corrupt_object_is_an_error() {
    let network = Arc::<Network>::default();
    let store = network.store().await;
    let log = filled(&store, 1, [0..2, 2..4, 4..6, 6..8]).await;
    let keys = network.keys().await;

    network.memory.delete(&keys[2]).await.unwrap();
    assert_eq!(log.read(0, 1000).await.unwrap(), [block(0..2)]);
    assert_eq!(log.read(2, 1000).await.unwrap_err().to_string(), "no object has offset 2");

    let whole = network.memory.get(&keys[3]).await.unwrap().bytes().await.unwrap();
    for size in 0..whole.len() {
        network.memory.put(&keys[3], whole.slice(..size).into()).await.unwrap();
        assert!(log.read(4, 1000).await.is_err(), "{size} bytes");
    }

    // Without its last object, the log would reuse offsets 6 and 7.
    for (bytes, text) in [("kfk2".repeat(20), "has a newer format"), (String::new(), "")] {
        network.memory.put(&keys[4], bytes.into()).await.unwrap();
        assert!(store.open(&name(), 2).await.unwrap_err().to_string().contains(text));
    }
}
