//! Tests that both stores tell a copy of a prefix from its original.
#![cfg(unix)]

use std::path::Path;
use std::process::Command;

use kafka_broker::Store;
use s3_broker::{Options, S3Store, SlateStore};
use url::Url;

use crate::network::{create_chains_at, filled};

/// Opens and writes to the store, and returns its identity.
async fn identity(path: &Path, has_chains: bool, epoch: u64) -> String {
    async fn used(store: impl Store, epoch: u64) -> String {
        let identity = store.identity().await.unwrap();
        filled(&store, epoch, []).await;
        store.close().await;
        identity
    }
    let url = Url::from_file_path(path).unwrap();
    match has_chains {
        true => used(S3Store::connect(&url).await.unwrap(), epoch).await,
        false => used(SlateStore::connect(&url, Options::default()).await.unwrap(), epoch).await,
    }
}

#[tokio::test]
async fn identity_changes_with_a_copy_but_not_with_a_restart_or_another_path() {
    for has_chains in [true, false] {
        let directory = tempfile::tempdir().unwrap();
        let [old, link, new] = ["old", "link", "new"].map(|name| directory.path().join(name));
        if has_chains {
            create_chains_at(&Url::from_file_path(&old).unwrap()).await;
        }
        let original = identity(&old, has_chains, 1).await;
        std::os::unix::fs::symlink(&old, &link).unwrap();
        assert_eq!(identity(&link, has_chains, 2).await, original);

        // This copy preserves the modification times.
        assert!(Command::new("cp").arg("-pR").args([&old, &new]).status().unwrap().success());
        assert_ne!(identity(&new, has_chains, 3).await, original);
    }
}
