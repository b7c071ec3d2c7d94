//! Simulated broker processes and the faults injected into them.

use std::sync::Arc;

use kafka_broker::{Broker, Config, Error, ErrorKind};
use kafka_wire::server::Peer;
use tokio::sync::{mpsc, oneshot};
use tokio::task::{JoinHandle, JoinSet};
use tokio::time::timeout;

use super::consumers::follow;
use super::history::ORDERS;
use super::store::{Faulty, Lag, Outage};
use super::world::World;
use crate::support::{Client, metadata};

/// The processes that have not crashed, the newest last.
pub(super) struct Processes {
    world: Arc<World>,
    all: Vec<Process>,
    starts: u64,
    /// For the store of the next process.
    next_lag: Option<Lag>,
}

struct Process {
    world: Arc<World>,
    number: u64,
    broker: Broker,
    store: Faulty,
    shutdown: Option<oneshot::Sender<()>>,
    serving: JoinHandle<Result<(), Error>>,
}

impl Processes {
    pub(super) fn new(world: &Arc<World>) -> Self {
        Self { world: Arc::clone(world), all: Vec::new(), starts: 0, next_lag: None }
    }

    pub(super) fn newest(&self) -> &Broker {
        &self.all.last().unwrap().broker
    }

    /// Lets one thing go wrong, and leaves a process that serves.
    pub(super) async fn inject_fault(&mut self) {
        let world = Arc::clone(&self.world);
        world.pause(0..world.latency * 30 + 2500).await;
        self.supervise().await;

        let newest = self.all.last_mut().unwrap();
        let everything = Outage { method: "", log: "", hangs: world.is_paused && world.once_in(2) };
        match world.pick(0..12) {
            0 | 1 => self.crash(),
            2 => {
                // The next start does not wait for the end of this shutdown.
                newest.shutdown = None;
                world.pause(0..world.latency * 5).await;
            }
            3 => world.history().takeovers += 1,
            4 | 5 => {
                // It may never learn that it has been replaced, or only much later.
                newest.store.set_outage(Some(everything));
                world.history().takeovers += 1;
            }
            6 => return newest.store.reset_connections(),
            7 => return self.run_outage(everything).await,
            8 => {
                // Its last checks succeed, and it hears of that when its successor is waiting already.
                newest.store.set_lag(Some(Lag::Answers(world.time(600..1400))));
                world.pause(500..3000).await;
                newest.store.set_outage(Some(everything));
                newest.store.set_lag(None);
                world.history().takeovers += 1;
            }
            9 => {
                self.next_lag = Some(Lag::Fence(world.time(1500..7000)));
                world.history().takeovers += 1;
            }
            10 => {
                // It has released its lease in the store, and its shutdown goes on.
                newest.store.set_outage(Some(Outage {
                    method: "append",
                    log: "-0-index",
                    ..everything
                }));
                newest.shutdown = None;
                world.pause(0..world.latency * 10).await;
            }
            _ => {
                let method = world.one_of(&["", "append", "read", "trim", "replace", "open"]);
                let log = world.one_of(&["-0", "-1", "-index", "-snapshot", "metadata"]);
                return self.run_outage(Outage { method, log, ..everything }).await;
            }
        }

        // A start may crash too.
        if world.once_in(3) {
            let _ = timeout(world.time(0..6000), self.start(world.config())).await;
        }
        self.start(world.config()).await;
        if world.once_in(2) {
            self.end_outages();
        }
    }

    /// A fault that lasts, without a takeover. The process must serve again afterwards.
    async fn run_outage(&self, outage: Outage) {
        let store = &self.all.last().unwrap().store;
        store.set_outage(Some(outage));
        self.world.history().outages += 1;
        self.world.pause(2000..12_000).await;
        store.set_outage(None);
    }

    pub(super) fn end_outages(&self) {
        self.all.iter().for_each(|process| process.store.set_outage(None));
    }

    /// Forgets the processes that have stopped. The `open` of a start that has crashed can land late and
    /// fence the newest one, which is then started again.
    pub(super) async fn supervise(&mut self) {
        let has_stopped = self.all.last().is_none_or(|newest| newest.serving.is_finished());
        for mut process in std::mem::take(&mut self.all) {
            if !process.serving.is_finished() {
                self.all.push(process);
            } else if let Err(error) = (&mut process.serving).await.unwrap() {
                assert_eq!(error.kind(), ErrorKind::Fenced, "{error}");
            }
        }
        if has_stopped {
            self.start(self.world.config()).await;
        }
    }

    /// Runs a client to its end, and keeps a process for it.
    pub(super) async fn serve<T: Send + 'static>(
        &mut self,
        client: impl Future<Output = T> + Send + 'static,
    ) -> T {
        let client = tokio::spawn(client);
        while !client.is_finished() {
            self.world.pause(100..300).await;
            self.supervise().await;
        }
        client.await.unwrap()
    }

    pub(super) fn count(&self) -> usize {
        self.all.len()
    }

    pub(super) fn crash(&mut self) {
        if let Some(process) = self.all.pop() {
            process.store.set_outage(Some(Outage { method: "", log: "", hangs: true }));
            process.serving.abort();
            self.world.history().crashes += 1;
        }
    }

    /// Starts a process. Single failures of the store must not stop that.
    pub(super) async fn start(&mut self, config: Config) {
        let store = Faulty::new(&self.world);
        store.set_lag(self.next_lag.take());
        let broker = loop {
            match Broker::open(store.clone(), config.clone()).await {
                Ok(broker) => break broker,
                Err(error) => assert_eq!(error.kind(), ErrorKind::Fenced, "{error}"),
            }
        };

        self.starts += 1;
        self.world.brokers.lock().unwrap().insert(self.starts, broker.clone());
        self.world.check_leases();

        let (listener, mut incoming) = mpsc::unbounded_channel();
        let (shutdown, mut is_shut_down) = oneshot::channel();
        let (server, running) = (broker.server(), broker.clone());
        let accept = async move {
            let mut all = JoinSet::new();
            for port in 1.. {
                let (server, stream) = tokio::select! {
                    biased;
                    _ = &mut is_shut_down => return,
                    Some(stream) = incoming.recv() => (server.clone(), stream),
                };
                let peer = Peer::new(([127, 0, 0, 1], port).into());
                all.spawn(async move { server.serve_connection(stream, peer).await });
            }
        };
        let cursor = follow(Arc::clone(&self.world), broker.clone());
        let both = async move {
            tokio::select! {
                biased;
                () = accept => {}
                never = cursor => match never {},
            }
        };
        let serving = tokio::spawn(async move { running.run(both).await });

        self.world.listeners.lock().unwrap().push(listener);
        let world = Arc::clone(&self.world);
        self.all.push(Process {
            world,
            number: self.starts,
            broker,
            store,
            shutdown: Some(shutdown),
            serving,
        });
        self.check_start().await;
    }

    /// No earlier process answers anymore, and the new one has a leader epoch that nobody has seen.
    async fn check_start(&self) {
        let (newest, earlier) = self.all.split_last().unwrap();
        let mut checks = JoinSet::new();
        for process in earlier {
            let broker = process.broker.clone();
            checks.spawn(async move {
                let (by_request, by_host) =
                    tokio::join!(leader_epoch(&broker), broker.offsets("none", 0));
                let is_rejected = matches!(by_host.unwrap_err().kind(), ErrorKind::Refused(_));
                assert!(by_request.is_none() && !is_rejected, "a replaced process answers");
            });
        }

        if let Some(Some(epoch)) = leader_epoch(&newest.broker).await {
            let seen = &mut self.world.history().remembered.leader_epoch;
            assert!(epoch > *seen, "a start has the leader epoch {epoch}, after {seen}");
            *seen = epoch;
        }
        checks.join_all().await;
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        self.world.brokers.lock().unwrap().remove(&self.number);
    }
}

/// `None` if the broker gives no answer, and `Some(None)` if it lacks the topic.
async fn leader_epoch(broker: &Broker) -> Option<Option<i32>> {
    let mut client = Client::of(&broker.server());
    client.queue(&metadata(ORDERS[0].0), 12);
    let response = client.receive::<kafka_wire::messages::MetadataRequest>(12).await?;
    Some(response.topics[0].partitions.first().map(|partition| partition.leader_epoch))
}
