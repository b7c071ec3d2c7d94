//! Tests that the SlateDB store frees unreferenced data and nothing else.

use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;
use kafka_broker::Store;
use tokio::time::sleep;

use crate::network::{Network, Rule, scaled_down};
use crate::tracked::{COLLECTED, Tracked, busy_and_quiet, stored};

#[tokio::test(start_paused = true)]
async fn reclaims_space_after_trim_and_delete_despite_small_live_log() {
    let network = Arc::<Network>::default();
    let store = network.slate(scaled_down()).await;
    let (mut busy, mut quiet) = busy_and_quiet(&store).await;

    busy.trim(91).await;
    sleep(COLLECTED).await;
    busy.assert_intact().await;
    let kept = stored(&network).await;
    assert!(kept < 5_000_000 * 3 / 2 + (1 << 20), "{kept} bytes for 5 MB");

    store.delete(&busy.name).await.unwrap();
    sleep(COLLECTED).await;
    let kept = stored(&network).await;
    assert!(kept < 20_000_000 / 20, "{kept} bytes are left of 20 MB");
    let tables = network.objects("slatedb/compacted").await.len();
    assert!(tables < 12, "the quiet log keeps {tables} tables");
    quiet.reopen(&network.slate(scaled_down()).await, 2).await;
}

#[tokio::test(start_paused = true)]
async fn garbage_collection_drops_no_data_when_table_reads_are_slow_at_startup() {
    let network = Arc::<Network>::default();
    let store = network.slate(scaled_down()).await;
    let (mut busy, mut quiet) = busy_and_quiet(&store).await;
    store.close().await;

    // The compactor runs from the start, and has many turns before the table of logs is there.
    network.set_rule(Some(Rule::SlowTables));
    let store = network.slate(scaled_down()).await;
    store.open(&busy.name, 2).await.unwrap();
    network.set_rule(None);

    sleep(COLLECTED).await;
    busy.reopen(&store, 2).await;
    quiet.reopen(&store, 2).await;
}

#[tokio::test(start_paused = true)]
async fn fenced_process_does_not_garbage_collect_new_owners_logs() {
    let network = Arc::<Network>::default();
    let old = network.slate(scaled_down()).await;
    let (mut busy, mut quiet) = busy_and_quiet(&old).await;
    sleep(Duration::from_secs(30)).await;
    busy.trim(30).await;

    // The old process is in the middle of a sweep, and has not noticed the failover.
    network.set_rule(Some(Rule::SlowTables));
    sleep(Duration::from_secs(30)).await;
    let new = network.other_client().slate(scaled_down()).await;
    let mut unknown = Tracked::open(&new, "unknown", 2).await;
    for _ in 0..6 {
        unknown.append(1, 500_000).await;
    }
    new.close().await;

    network.set_rule(None);
    sleep(COLLECTED).await;
    for tracked in [&mut busy, &mut quiet, &mut unknown] {
        tracked.reopen(&new, 2).await;
    }
}

#[tokio::test(start_paused = true)]
async fn logs_survive_random_writes_garbage_collection_and_crashes() {
    let network = Arc::<Network>::default();
    let mut store = network.slate(scaled_down()).await;
    let names = ["a", "a-1", "b", "c", "d", "e"];
    let mut logs = join_all(names.map(|name| Tracked::open(&store, name, 1))).await;

    for epoch in 1..=4 {
        let run = async |(seed, tracked): (u64, &mut Tracked)| {
            let mut state = epoch * 100 + seed;
            let mut below = |limit: usize| {
                state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
                (state >> 33) as usize % limit
            };
            for _ in 0..60 {
                sleep(Duration::from_secs(below(12) as u64)).await;
                let count = tracked.blocks.len();
                match below(40) {
                    0 => {
                        store.delete(&tracked.name).await.unwrap();
                        *tracked = Tracked::open(&store, tracked.name.as_str(), epoch).await;
                    }
                    1..5 if count > 0 && seed > 0 => {
                        let end = tracked.blocks[below(count)].offsets.end;
                        tracked.trim(end - below(2) as i64).await;
                    }
                    5..10 if count > 0 => {
                        let first = below(count);
                        tracked.replace(first..first + 1 + below((count - first).min(4))).await;
                    }
                    10..13 => tracked.assert_intact().await,
                    _ => tracked.append(1 + below(1000) as i64, below(150_000)).await,
                }
            }
        };
        join_all((0..).zip(&mut logs).map(run)).await;

        store = network.slate(scaled_down()).await;
        for tracked in &mut logs {
            tracked.reopen(&store, epoch + 1).await;
        }
    }
}
