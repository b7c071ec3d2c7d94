//! Deterministic simulation: clients run against a store with injected delays, failures and
//! crashes, on a paused clock. Each seed is exactly reproducible.
//!
//! `SEEDS=0..500 cargo test -p kafka-broker simulation` plays other seeds, and `SEEDS=17` only one.

use std::ops::Range;
use std::panic::catch_unwind;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use tokio::runtime::Builder;
use tokio::task::JoinSet;
use tokio::time::timeout;

use crate::support::HOUR;

mod admin;
mod bounds;
mod checker;
mod consumers;
mod corruption;
mod disk;
mod fetch_rules;
mod history;
mod link;
mod members;
mod mirror;
mod processes;
mod producers;
mod requests;
mod retention;
mod settings;
mod shares;
mod state;
mod store;
mod tables;
mod transactions;
mod unacknowledged;
mod world;

use history::History;
use processes::Processes;
use transactions::Producer;
use world::{Stage, World};

#[test]
fn nothing_acknowledged_is_lost() {
    let mut totals = [0; 7];
    for seed in seeds() {
        let history = catch_unwind(|| play(seed)).unwrap_or_else(|_| panic!("SEEDS={seed} fails"));
        totals.iter_mut().zip(history.counts()).for_each(|(total, count)| *total += count);
    }
    let [records, commits, faults, outages, crashes, takeovers, restores] = totals;
    println!(
        "seeds {:?}: {records} records, {commits} commits, {faults} faults, {outages} outages, \
         {crashes} crashes, {takeovers} takeovers, {restores} restores",
        seeds()
    );
    assert!(seeds().count() < 20 || !totals.contains(&0), "the seeds have tried too little");
}

/// The shipped brokers run on many threads. A seed does not repeat there.
#[test]
#[ignore = "takes some seconds on the real clock"]
fn no_acknowledged_data_is_lost_on_several_threads() {
    let runtime = Builder::new_multi_thread().worker_threads(4).enable_time().build().unwrap();
    runtime.block_on(async {
        let runs: JoinSet<_> = seeds().map(|seed| run(World::new(seed, false))).collect();
        runs.join_all().await;
    });
}

#[test]
fn broker_restarts_with_the_same_state_after_random_requests() {
    for seed in seeds() {
        let played = catch_unwind(|| on_paused_clock(requests::run(seed)));
        played.unwrap_or_else(|_| panic!("SEEDS={seed} fails"));
    }
}

#[test]
fn same_seed_produces_the_same_history() {
    assert_eq!(format!("{:?}", play(1)), format!("{:?}", play(1)));
}

fn seeds() -> Range<u64> {
    let seeds = std::env::var("SEEDS").unwrap_or_else(|_| "0..4".into());
    let number = |text: &str| text.parse::<u64>().expect("SEEDS is a number, or FIRST..END");
    match seeds.split_once("..") {
        Some((first, end)) => number(first)..number(end),
        None => number(&seeds)..number(&seeds) + 1,
    }
}

fn play(seed: u64) -> History {
    on_paused_clock(async { run(World::new(seed, true)).await })
}

fn on_paused_clock<T>(future: impl Future<Output = T>) -> T {
    let runtime = Builder::new_current_thread().enable_time().start_paused(true).build().unwrap();
    runtime.block_on(future)
}

async fn run(world: Arc<World>) -> History {
    let mut processes = Processes::new(&world);
    processes.start(world.config().with_lease(Duration::ZERO)).await;
    admin::create_topics(processes.newest()).await;
    processes.crash();
    processes.start(world.config()).await;

    world.set_stage(Stage::Trouble);
    if world.is_paused && world.once_in(3) {
        roll_back(&world, &mut processes).await;
    }
    let mut clients = start_clients(&world);
    for _ in 0..world.pick(2..7) {
        processes.inject_fault().await;
    }

    // A process that is cut off stays so, and single calls go on failing.
    world.set_stage(Stage::Flaky);
    let finish = async {
        while !clients.is_empty() {
            world.pause(500..1000).await;
            processes.supervise().await;
            std::iter::from_fn(|| clients.try_join_next()).for_each(Result::unwrap);
        }
    };
    timeout(HOUR / 6, finish).await.expect("a client makes no progress");

    timeout(HOUR, verify_final_state(&world, &mut processes))
        .await
        .expect("the broker does not answer");
    assert_eq!(world.stale_leases.load(Relaxed), 0, "a replaced broker has had a valid lease");
    assert_eq!(
        world.broken_contracts.load(Relaxed),
        0,
        "the broker has broken the store's contract"
    );
    assert_eq!(world.excess_reads.load(Relaxed), 0, "the broker has exceeded `max_store_reads`");
    std::mem::take(&mut *world.history())
}

fn start_clients(world: &Arc<World>) -> JoinSet<()> {
    let mut clients = JoinSet::new();
    let shared_world = || Arc::clone(world);
    for number in 0..3 {
        clients.spawn(producers::run(shared_world(), number));
        clients.spawn(transactions::run(shared_world(), number));
        clients.spawn(tables::write(shared_world(), number));
    }
    for number in 0..2 {
        clients.spawn(consumers::run(shared_world(), number == 0));
        clients.spawn(members::run(shared_world(), number));
    }
    clients.spawn(consumers::run_wide(shared_world()));
    clients.spawn(unacknowledged::run(shared_world()));
    clients.spawn(bounds::flood(shared_world()));
    clients.spawn(tables::read(shared_world()));
    clients.spawn(admin::topics(shared_world()));
    clients.spawn(admin::records(shared_world()));
    clients.spawn(settings::run(shared_world()));
    clients.spawn(retention::run(shared_world()));
    if world.is_paused {
        clients.spawn(shares::run(shared_world()));
        clients.spawn(mirror::run(shared_world()));
        clients.spawn(admin::quotas(shared_world()));
    }
    clients
}

/// Takes a backup while clients work, goes on, and restores it. What was acknowledged in between is lost
/// by choice, but clients remember the ids and epochs of that time, and one producer goes on with its
/// transaction. Either the operator says that the store is restored, or a new instance fences that producer.
async fn roll_back(world: &Arc<World>, processes: &mut Processes) {
    let mut clients = start_clients(world);
    let is_new = world.once_in(2);
    let instance = || Producer::new(Arc::clone(world), "survivor".into(), is_new);
    let mut survivor = processes.serve(instance()).await;
    processes.inject_fault().await;
    world.pause(0..3000).await;
    let (disk, history) = (world.disk().clone(), world.history().clone());

    for _ in 0..world.pick(0..3) {
        processes.inject_fault().await;
    }
    if world.once_in(2) {
        survivor = processes.serve(instance()).await;
    }
    let survivor = processes.serve(survivor.begin_before_restore()).await;
    world.pause(0..3000).await;
    std::iter::from_fn(|| clients.try_join_next()).for_each(Result::unwrap);
    clients.shutdown().await;
    while processes.count() > 0 {
        processes.crash();
    }

    // The last calls arrive, and every clock passes the times of the earlier starts.
    world.pause(25_000..30_000).await;
    *world.disk() = disk;
    world.history().roll_back(history);
    let is_flagged_restored = world.once_in(2);
    processes.start(world.config().with_restored(is_flagged_restored)).await;
    if !is_flagged_restored {
        processes.serve(instance()).await;
    }
    processes.serve(survivor.commit_after_restore()).await;
}

/// Lets the broker finish its work, restarts it, and holds what it serves against the history.
async fn verify_final_state(world: &Arc<World>, processes: &mut Processes) {
    world.set_stage(Stage::Calm);
    processes.end_outages();
    while processes.count() > 1 {
        world.pause(2000..3000).await;
        processes.supervise().await;
    }

    if world.is_paused {
        world.pause(20_000..21_000).await;
        processes.supervise().await;
        world.pause(70_000..71_000).await;
        world.until_idle().await;
        bounds::check_idle(world);
        state::check_logs(world).await;
        retention::check(world).await;
    }
    state::until_transactions_end(world).await;

    // The checker repeats no request, so no lease may run out on a busy machine.
    let before = state::describe(world).await;
    processes.crash();
    processes.start(world.config().with_lease(Duration::ZERO)).await;
    if world.is_paused {
        assert_eq!(state::describe(world).await, before, "a restart has changed the state");
    }
    checker::check(world).await;
    settings::check(world).await;
    tables::check(world).await;
    if world.is_paused {
        corruption::check(world, processes).await;
    }
}
