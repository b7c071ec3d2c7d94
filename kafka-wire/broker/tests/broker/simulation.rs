//! Clients against a store that waits, fails and crashes, on a paused clock. A seed repeats exactly.
//!
//! `SEEDS=0..500 cargo test -p kafka-broker simulation` plays other seeds, and `SEEDS=17` only one.

use std::panic::catch_unwind;
use std::sync::Arc;

use tokio::task::JoinSet;
use tokio::time::timeout;

use crate::support::HOUR;

mod admin;
mod checker;
mod cleaning;
mod consumers;
mod history;
mod link;
mod members;
mod producers;
mod shares;
mod store;
mod transactions;
mod world;

use history::History;
use world::World;

#[test]
fn nothing_acknowledged_is_lost() {
    let seeds = std::env::var("SEEDS").unwrap_or_else(|_| "0..6".into());
    let number = |text: &str| text.parse::<u64>().expect("SEEDS is a number, or FIRST..END");
    let seeds = match seeds.split_once("..") {
        Some((first, end)) => number(first)..number(end),
        None => number(&seeds)..number(&seeds) + 1,
    };

    let mut totals = [0; 5];
    for seed in seeds.clone() {
        let history = catch_unwind(|| play(seed)).unwrap_or_else(|_| panic!("SEEDS={seed} fails"));
        totals.iter_mut().zip(history.counts()).for_each(|(total, count)| *total += count);
    }
    let [records, commits, faults, crashes, takeovers] = totals;
    println!(
        "seeds {seeds:?}: {records} records, {commits} commits, {faults} faults, {crashes} crashes, {takeovers} takeovers"
    );
    assert!(
        seeds.count() < 6 || totals.iter().all(|total| *total > 0),
        "the seeds have tried too little"
    );
}

#[test]
fn a_seed_repeats_exactly() {
    assert_eq!(format!("{:?}", play(1)), format!("{:?}", play(1)));
}

fn play(seed: u64) -> History {
    let runtime =
        tokio::runtime::Builder::new_current_thread().enable_time().start_paused(true).build();
    runtime.unwrap().block_on(async {
        let world = World::start(seed).await;
        let mut clients = JoinSet::new();
        for number in 0..3 {
            clients.spawn(producers::run(Arc::clone(&world), number));
            clients.spawn(transactions::run(Arc::clone(&world), number));
        }
        for number in 0..2 {
            clients.spawn(consumers::run(Arc::clone(&world), number == 0));
            clients.spawn(members::run(Arc::clone(&world), number));
        }
        clients.spawn(shares::run(Arc::clone(&world)));
        clients.spawn(admin::topics(Arc::clone(&world)));
        clients.spawn(admin::records(Arc::clone(&world)));
        clients.spawn(cleaning::compaction(Arc::clone(&world)));
        clients.spawn(cleaning::retention(Arc::clone(&world)));

        let all = async {
            while let Some(ended) = clients.join_next().await {
                ended.unwrap();
            }
        };
        let (ended, ()) = tokio::join!(timeout(HOUR, all), world.make_trouble());
        ended.expect("a client makes no progress, although the faults have stopped");

        world.settle().await;
        timeout(HOUR, checker::check(&world))
            .await
            .expect("the broker does not answer the checker");
        timeout(HOUR, cleaning::check(&world)).await.expect("the broker does not answer");
        std::mem::take(&mut *world.history())
    })
}
