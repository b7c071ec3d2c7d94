//! Two processes on one store, with a paused clock.

use std::cell::{Cell, RefCell};
use std::future::pending;
use std::io;
use std::rc::Rc;
use std::time::Duration;

use kafka_broker::{Broker, Config, Log, LogName, MemoryLog, MemoryStore, Store, StoreError};
use tokio::time::{Instant, sleep};

use super::logs::{capture_logs, logged};
use super::*;
use crate::Opened;
use crate::election::Election;
use crate::state::Role::{self, *};
use crate::state::{Report, State};

const SECOND: Duration = Duration::from_secs(1);
const LEASE: Duration = Duration::from_secs(5);

/// A test's handle for observing and controlling a process.
struct Side {
    state: State,
    stop: CancellationToken,
    is_blind: Cell<bool>,
    cannot_open: Cell<bool>,
    /// The latency of connecting to the store, and of opening each log.
    connect_time: Cell<Duration>,
    open_time: Cell<Duration>,
    /// A store that the process uses instead of the shared one.
    own_store: RefCell<Option<MemoryStore>>,
    opens: RefCell<Vec<Instant>>,
    /// Each running task has a clone.
    tasks: Rc<()>,
}

struct Slow(MemoryStore, Duration);

impl Store for Slow {
    type Log = MemoryLog;

    async fn open(&self, name: &LogName, epoch: u64) -> Result<MemoryLog, StoreError> {
        sleep(self.1).await;
        self.0.open(name, epoch).await
    }

    async fn delete(&self, name: &LogName) -> Result<(), StoreError> {
        self.0.delete(name).await
    }
}

impl Side {
    async fn new(flags: &str) -> (Self, Process) {
        let stop = CancellationToken::new();
        let process = process(&format!("--listen=127.0.0.1:0 {flags}"), &stop).await.unwrap();
        let side = Self {
            state: process.state.clone(),
            stop,
            is_blind: Cell::default(),
            cannot_open: Cell::default(),
            connect_time: Cell::default(),
            open_time: Cell::default(),
            own_store: RefCell::default(),
            opens: RefCell::default(),
            tasks: Rc::default(),
        };
        (side, process)
    }

    async fn run(&self, mut process: Process, other: &Self, store: &MemoryStore) {
        let ask = async || match self.is_blind.get() {
            true => pending().await,
            false => Ok(other.state.report()),
        };
        let open = async |config| {
            self.opens.borrow_mut().push(Instant::now());
            if self.cannot_open.get() {
                return Err("no connection".into());
            }
            sleep(self.connect_time.get()).await;
            let store = self.own_store.borrow().as_ref().unwrap_or(store).clone();
            let broker = Broker::open(Slow(store, self.open_time.get()), config).await?;
            let task = self.tasks.clone();
            Ok(Opened::new(broker, async move {
                let _task = task;
                pending().await
            }))
        };
        process.take_turns(Election::new(LEASE, ask), &open).await.unwrap();
    }

    fn role(&self) -> Role {
        self.state.report().role
    }

    fn opens(&self) -> usize {
        self.opens.borrow().len()
    }

    fn has_task(&self) -> bool {
        Rc::strong_count(&self.tasks) > 1
    }
}

/// Starts two processes concurrently. The first one passed to `test` has the lower id.
async fn pair(test: impl AsyncFnOnce(&Side, &Side, &MemoryStore)) {
    pair_with("", test).await;
}

/// Like [`pair`], but passes `flags` to both processes.
async fn pair_with(flags: &str, test: impl AsyncFnOnce(&Side, &Side, &MemoryStore)) {
    capture_logs();

    let mut sides = [Side::new(flags).await, Side::new(flags).await];
    sides.sort_by_key(|(side, _)| side.state.id);
    let ([(first, one), (second, two)], store) = (sides, MemoryStore::default());

    let test = async {
        test(&first, &second, &store).await;
        first.stop.cancel();
        second.stop.cancel();
    };
    tokio::join!(test, second.run(two, &first, &store), first.run(one, &second, &store));
}

#[tokio::test(start_paused = true)]
async fn only_one_of_two_concurrently_started_processes_opens_the_store() {
    pair(async |first, second, _| {
        sleep(SECOND).await;
        assert_eq!((first.role(), second.role()), (Serving, Standby));
        sleep(60 * SECOND).await;
        assert_eq!((first.opens(), second.opens()), (1, 0));
    })
    .await;
}

#[tokio::test(start_paused = true)]
async fn takes_over_immediately_after_graceful_shutdown() {
    pair(async |first, second, _| {
        sleep(SECOND).await;
        first.stop.cancel();
        sleep(SECOND / 2).await;
        assert_eq!((first.role(), second.role()), (Stopped, Serving));
        assert_eq!((first.has_task(), second.has_task()), (false, true));
    })
    .await;
}

#[tokio::test(start_paused = true)]
async fn a_fenced_owner_becomes_the_standby_and_can_take_over_again() {
    pair(async |first, second, _| {
        sleep(SECOND).await;
        second.is_blind.set(true);
        sleep(60 * SECOND).await;
        assert_eq!((first.role(), second.role()), (Standby, Serving));
        assert_eq!((first.opens(), second.opens(), first.has_task()), (1, 1, false));

        second.stop.cancel();
        sleep(SECOND).await;
        assert_eq!((first.role(), first.has_task()), (Serving, true));
    })
    .await;
}

#[tokio::test(start_paused = true)]
async fn takeovers_become_less_frequent_while_peers_cannot_reach_each_other() {
    pair(async |first, second, _| {
        first.is_blind.set(true);
        second.is_blind.set(true);
        sleep(1200 * SECOND).await;
        let mut opens = [first, second].map(|side| side.opens.borrow().clone()).concat();
        opens.sort();
        assert!(opens.len() <= 9, "{} starts", opens.len());
        assert!(opens[opens.len() - 1] - opens[opens.len() - 2] > 300 * SECOND);
        assert!([first.role(), second.role()].contains(&Serving));

        // One response ends the backoff.
        let standby = if first.role() == Standby { first } else { second };
        standby.is_blind.set(false);
        sleep(2 * SECOND).await;
        assert_eq!(standby.role(), Standby);
        standby.is_blind.set(true);
        sleep(3 * LEASE).await;
        assert_eq!(standby.role(), Serving);
    })
    .await;
}

#[tokio::test(start_paused = true)]
async fn takes_over_when_peer_cannot_open_the_store() {
    pair(async |first, second, _| {
        first.cannot_open.set(true);
        sleep(60 * SECOND).await;
        assert_eq!((first.role(), second.role()), (Standby, Serving));
        assert_eq!((first.opens(), second.opens()), (1, 1));
    })
    .await;
}

#[tokio::test(start_paused = true)]
async fn takes_over_when_peer_hangs_at_startup() {
    for hangs_in_broker in [false, true] {
        pair(async |first, second, _| {
            let time = if hangs_in_broker { &first.open_time } else { &first.connect_time };
            time.set(3600 * SECOND);
            sleep(55 * SECOND).await;
            assert_eq!((first.role(), second.role()), (Starting, Standby));
            sleep(45 * SECOND).await;
            assert_eq!((first.role(), second.role()), (Standby, Serving));
        })
        .await;
    }
}

#[tokio::test(start_paused = true)]
async fn slow_startup_with_progress_completes_without_failover() {
    pair(async |first, second, _| {
        first.connect_time.set(30 * SECOND);
        first.open_time.set(25 * SECOND);
        sleep(100 * SECOND).await;
        assert_eq!(first.role(), Starting);
        sleep(300 * SECOND).await;
        assert_eq!((first.role(), first.opens(), second.opens()), (Serving, 1, 0));
    })
    .await;
}

#[tokio::test(start_paused = true)]
async fn startup_without_progress_is_reported_as_stalled() {
    let state = State::new(LEASE);
    state.set(Starting, None);
    sleep(61 * SECOND).await;
    let report = state.report();
    assert!(report.role == Stalled && !report.has_served());
}

#[tokio::test(start_paused = true)]
async fn takeover_with_an_empty_store_retries_without_creating_a_cluster() {
    pair(async |first, second, _| {
        second.own_store.replace(Some(MemoryStore::default()));
        sleep(SECOND).await;
        first.stop.cancel();
        sleep(65 * SECOND).await;
        assert!(second.opens() > 1 && second.state.report().cluster_id.is_none());

        second.own_store.replace(None);
        sleep(20 * SECOND).await;
        let report = second.state.report();
        assert_eq!(report.to_string().parse(), Ok(report.clone()));
        assert_eq!((report.role, report.cluster_id), (Serving, first.state.report().cluster_id));
    })
    .await;
}

#[tokio::test(start_paused = true)]
async fn standby_does_not_serve_a_different_cluster() {
    pair(async |first, second, store| {
        // The peer reports this id with an underscore.
        Broker::open(store.clone(), Config::new("ours:1").with_cluster_id("our id")).await.unwrap();
        let other = MemoryStore::default();
        Broker::open(other.clone(), Config::new("other:1").with_cluster_id("other")).await.unwrap();
        second.own_store.replace(Some(other));
        sleep(60 * SECOND).await;

        first.stop.cancel();
        sleep(300 * SECOND).await;
        assert_eq!((second.role(), second.opens()), (Standby, 3));
        assert_eq!(second.state.report().cluster_id, None);
        let errors = logged("ERROR staying on standby");
        assert!(errors[0].contains("\"other\"") && errors[0].contains("our_id"), "{errors:?}");

        second.own_store.replace(None);
        sleep(300 * SECOND).await;
        assert_eq!(second.role(), Serving);
    })
    .await;
}

#[tokio::test(start_paused = true)]
async fn standby_follows_a_peer_whose_store_was_corrected() {
    pair(async |first, second, store| {
        Broker::open(store.clone(), Config::new("ours:1")).await.unwrap();
        first.own_store.replace(Some(MemoryStore::default()));
        sleep(60 * SECOND).await;
        first.stop.cancel();
        sleep(10 * SECOND).await;
        assert_eq!((second.role(), second.opens()), (Standby, 1));

        // The first process restarts on the shared store, and stops again.
        let (corrected, mut process) = Side::new("").await;
        process.state = first.state.clone();
        let stop = async {
            sleep(60 * SECOND).await;
            assert_eq!(first.role(), Serving);
            corrected.stop.cancel();
        };
        tokio::join!(corrected.run(process, second, store), stop);
        sleep(60 * SECOND).await;
        assert_eq!(second.role(), Serving);
    })
    .await;
}

#[tokio::test(start_paused = true)]
async fn two_processes_with_different_clusters_each_log_one_error() {
    pair(async |first, second, _| {
        // The standby never sees its peer, and opens a different store, so it fences nobody.
        second.own_store.replace(Some(MemoryStore::default()));
        second.is_blind.set(true);
        sleep(60 * SECOND).await;
        second.is_blind.set(false);
        sleep(60 * SECOND).await;
        assert_eq!((first.role(), second.role()), (Serving, Serving));

        let [one, two] = [first, second].map(|side| side.state.report().cluster_id.unwrap());
        let text = "ERROR the two processes have different cluster ids; give both the same store";
        let errors = logged("ERROR");
        assert_eq!(errors.len(), 2, "{errors:?}");
        assert!(errors.contains(&format!("{text} {one:?} {two:?}")), "{errors:?}");
        assert!(errors.contains(&format!("{text} {two:?} {one:?}")), "{errors:?}");
    })
    .await;
}

#[tokio::test(start_paused = true)]
async fn restored_flag_applies_only_to_first_successful_startup() {
    pair_with("--restored", async |first, second, store| {
        let restores = || logged("INFO fenced the transactional producers").len();
        first.cannot_open.set(true);
        second.cannot_open.set(true);
        drop(Broker::open(store.clone(), Config::new("backup:1")).await.unwrap());
        sleep(60 * SECOND).await;
        assert!(first.opens() > 0 && restores() == 0);

        first.cannot_open.set(false);
        sleep(60 * SECOND).await;
        assert_eq!((first.role(), restores()), (Serving, 1));

        // A third process fences it, and it takes the store back.
        let opens = first.opens();
        let _third = Broker::open(store.clone(), Config::new("third:1")).await;
        sleep(60 * SECOND).await;
        assert_eq!((first.role(), first.opens(), restores()), (Serving, opens + 1, 1));
    })
    .await;
}

/// Removes the newest change from the metadata log, as restoring a disk snapshot would.
async fn lose_a_write(broker: &Broker, store: &MemoryStore) {
    let name = LogName::new("metadata").unwrap();
    let open = async || store.open(&name, broker.epoch()).await.unwrap();
    let backup = open().await.read(0, usize::MAX).await.unwrap();
    while broker.create_topic("lost", 1, &[]).await.is_err() {}

    store.delete(&name).await.unwrap();
    open().await.append(&backup).await.unwrap();
}

#[tokio::test(start_paused = true)]
async fn owner_that_finds_lost_writes_reopens_the_store_as_restored_once() {
    pair(async |first, second, store| {
        // The owner is the process that would lose a tie.
        first.cannot_open.set(true);
        sleep(60 * SECOND).await;
        first.cannot_open.set(false);
        lose_a_write(&second.state.served().unwrap().broker, store).await;
        sleep(60 * SECOND).await;
        assert_eq!((first.role(), second.role(), second.opens()), (Standby, Serving, 2));

        let _third = Broker::open(store.clone(), Config::new("third:1")).await;
        sleep(60 * SECOND).await;
        assert_eq!(logged("INFO fenced the transactional producers").len(), 1);
    })
    .await;
}

#[tokio::test(start_paused = true)]
async fn process_without_a_standby_reopens_a_store_that_lost_writes() {
    capture_logs();
    let (side, mut process) = Side::new("").await;
    let store = MemoryStore::new();
    let open = async |config| Ok(Opened::from(Broker::open(store.clone(), config).await?));
    let test = async {
        sleep(SECOND).await;
        lose_a_write(&side.state.served().unwrap().broker, &store).await;
        sleep(60 * SECOND).await;
        assert_eq!(side.role(), Serving);
        side.stop.cancel();
    };
    tokio::join!(process.run_alone(&open), test).0.unwrap();
    assert_eq!(logged("INFO fenced the transactional producers").len(), 1);
}

#[tokio::test(start_paused = true)]
async fn owner_reclaims_store_after_being_fenced_by_third_process() {
    pair(async |first, second, store| {
        sleep(SECOND).await;
        let _third = Broker::open(store.clone(), Config::new("third:1")).await;
        sleep(60 * SECOND).await;
        assert_eq!((first.role(), second.role()), (Serving, Standby));
    })
    .await;
}

#[tokio::test(start_paused = true)]
async fn waits_one_lease_before_replacing_cut_off_or_unreachable_owner() {
    for role in [Some(CutOff), None] {
        let began = Instant::now();
        let ask = async || {
            let role = if began.elapsed() < 60 * SECOND { Some(Starting) } else { role };
            Ok(Report {
                role: role.ok_or(io::ErrorKind::ConnectionRefused)?,
                id: 2,
                cluster_id: None,
            })
        };
        Election::new(LEASE, ask).until_turn(&State::new(LEASE)).await.unwrap();
        assert!((64 * SECOND..66 * SECOND).contains(&began.elapsed()));
    }
}

#[tokio::test(start_paused = true)]
async fn rejects_standby_url_that_points_to_itself() {
    let state = State::new(LEASE);
    let mut election = Election::new(LEASE, async || Ok(state.report()));
    assert!(election.until_turn(&state).await.unwrap_err().contains("names this process"));
}

#[tokio::test(start_paused = true)]
async fn restored_flag_fails_on_empty_store_even_in_standby_mode() {
    let (_side, mut process) = Side::new("--restored").await;
    let election = Election::new(LEASE, async || Err(io::ErrorKind::ConnectionRefused.into()));
    let open = async |config| Ok(Opened::from(Broker::open(MemoryStore::new(), config).await?));

    let ended = tokio::time::timeout(60 * SECOND, process.take_turns(election, &open)).await;
    let error = ended.unwrap().unwrap_err().to_string();
    assert!(error.contains("--restored") && error.contains("the store is empty"), "{error}");
}
