//! Random histories of producers, timeouts, late markers and restarts. A `read_committed` fetch never
//! shows an aborted or open record, and in the end it shows all that were committed.

use std::collections::BTreeMap;

use bytes::Bytes;
use kafka_coordinator::Producer;
use kafka_coordinator::transactions::{Checked, PartitionProducers, Protocol};
use kafka_wire::records::{Decompressor, ReadCommitted, RecordBatch};

use super::support::{ARRIVAL, Coordinator, START, TIMEOUT_MS, batch};
use crate::seeded::Random;

const IDS: [&str; 2] = ["a", "b"];

/// Each batch has one record, so its index is its offset.
struct Log {
    batches: Vec<Bytes>,
    producers: PartitionProducers,
}

impl Log {
    fn end(&self) -> i64 {
        self.batches.len().try_into().unwrap()
    }

    fn read(&self, from: usize, most: usize) -> Vec<i64> {
        let stable = usize::try_from(self.producers.last_stable_offset(self.end())).unwrap();
        let to = stable.min(from + most).max(from);
        let aborted = self.producers.aborted(from.try_into().unwrap()..to.try_into().unwrap());
        let mut filter =
            ReadCommitted::new(aborted.iter().map(|a| (a.producer_id, a.first_offset)));
        let batches =
            self.batches[from..to].iter().map(|bytes| RecordBatch::from_bytes(bytes).unwrap());
        let read =
            batches.filter(|batch| filter.reads(batch, &mut Decompressor::default()).unwrap());
        read.map(|batch| batch.base_offset()).collect()
    }

    fn restart(&mut self) {
        let before = self.producers.describe();
        self.producers = PartitionProducers::new(100);
        for bytes in &self.batches {
            self.producers.replay(&RecordBatch::from_bytes(bytes).unwrap()).unwrap();
        }
        assert_eq!(self.producers.describe(), before);
    }
}

/// A client, which may have been fenced without knowing it.
struct Client {
    id: &'static str,
    protocol: Protocol,
    producer: Producer,
    sequences: [i32; 2],
    /// The partitions and offsets of the open transaction.
    written: Vec<(usize, i64)>,
}

struct World {
    coordinator: Coordinator,
    logs: [Log; 2],
    /// The records whose commit was acknowledged.
    committed: BTreeMap<usize, Vec<i64>>,
}

impl World {
    fn init(&mut self, client: &mut Client, previous: Option<Producer>) {
        if let Ok(producer) = self.coordinator.init(client.id, previous) {
            (client.producer, client.sequences) = (producer, [0; 2]);
            client.written.clear();
        }
    }

    /// With `overtaken`, a new producer aborts the transaction between verification and append.
    fn produce(&mut self, client: &mut Client, at: usize, overtaken: bool) -> Option<()> {
        let (id, producer, index) = (client.id, client.producer, i32::try_from(at).unwrap());
        // In V1, a client adds its partitions first, which waits for the markers of its last end.
        let state = self.coordinator.describe(id);
        let is_ending = state.transaction_state.starts_with("Prepare");
        if client.protocol == Protocol::V1 && is_ending && state.producer_epoch == producer.epoch {
            return None;
        }
        let mut batch = batch(producer, client.sequences[at], true);
        let verification =
            self.logs[at].producers.verification(&batch, client.protocol, START).ok()?;
        if verification.is_some() {
            self.coordinator.verify(id, producer, index, client.protocol).ok()?;
        }
        if overtaken {
            self.coordinator.init(id, None).ok();
            self.write_markers(usize::MAX);
        }
        let (offset, log) = (self.logs[at].end(), &mut self.logs[at]);
        if log.producers.append(&batch, offset, verification, ARRIVAL).ok()? == Checked::Next {
            batch.set_base_offset(offset);
            log.batches.push(batch.to_bytes());
            client.sequences[at] += 1;
            client.written.push((at, offset));
        }
        Some(())
    }

    fn end(&mut self, client: &mut Client, commit: bool) {
        let Ok(next) = self.coordinator.end(client.id, client.producer, commit, client.protocol)
        else {
            return;
        };
        if next != client.producer {
            (client.producer, client.sequences) = (next, [0; 2]);
        }
        for (at, offset) in client.written.drain(..).filter(|_| commit) {
            self.committed.entry(at).or_default().push(offset);
        }
    }

    /// Writes and reports up to `count` markers, one partition at a time.
    fn write_markers(&mut self, count: usize) {
        let c = &mut self.coordinator;
        for _ in 0..count {
            c.markers.retain(|markers| !markers.partitions.is_empty());
            let Some(markers) = c.markers.first_mut() else { return };
            let mut part = markers.clone();
            part.partitions = markers.partitions.pop().into_iter().collect();
            let log = &mut self.logs[usize::try_from(part.partitions[0].1).unwrap()];
            let offset = log.end();
            log.producers.append_marker(&part.marker, offset, c.now).unwrap();
            log.batches.push(part.marker.to_batch(offset, 0, c.now).unwrap());
            c.inner.markers_written(c.now, &part);
            c.drain();
        }
    }

    /// A restart asks again for markers that are written already, so the partitions may differ.
    fn restart_coordinator(&mut self) {
        let states = |c: &mut Coordinator| {
            IDS.map(|id| c.describe(id)).map(|mut state| {
                state.topics.retain(|_| !state.transaction_state.starts_with("Prepare"));
                state
            })
        };
        let before = states(&mut self.coordinator);
        self.coordinator.restart();
        assert_eq!(states(&mut self.coordinator), before);
    }
}

/// Plays one history, and returns the numbers of committed and of hidden records.
fn play(seed: u64) -> (usize, usize) {
    let mut random = Random(seed);
    let logs =
        [(); 2].map(|()| Log { batches: Vec::new(), producers: PartitionProducers::new(100) });
    let mut world = World { coordinator: Coordinator::new(), logs, committed: BTreeMap::new() };
    // Clients of one id speak one protocol. As in Kafka, a fenced client of V2 would take the commit
    // of its successor in V1 for the answer to a retry of its own.
    let protocols = IDS.map(|_| [Protocol::V1, Protocol::V2][random.below(2)]);
    let mut clients = [0, 0, 1].map(|at| Client {
        id: IDS[at],
        protocol: protocols[at],
        producer: world.coordinator.init(IDS[at], None).unwrap(),
        sequences: [0; 2],
        written: Vec::new(),
    });
    for _ in 0..200 {
        let (client, at) = (&mut clients[random.below(3)], random.below(2));
        match random.below(40) {
            0 => world.init(client, None),
            1 | 2 => world.init(client, Some(client.producer)),
            3 => world.coordinator.advance(TIMEOUT_MS / 2),
            4 => world.restart_coordinator(),
            5 => world.logs[at].restart(),
            6..12 => {
                drop(world.coordinator.add(client.id, client.producer, &[at.try_into().unwrap()]))
            }
            12..18 => world.end(client, random.below(3) > 0),
            18..25 => world.write_markers(1),
            number => drop(world.produce(client, at, number == 25)),
        }
        let log = &world.logs[at];
        let read = log.read(random.below(log.batches.len() + 1), 1 + random.below(20));
        let committed = world.committed.entry(at).or_default();
        assert!(read.iter().all(|offset| committed.contains(offset)), "seed {seed}");
    }
    world.coordinator.advance(TIMEOUT_MS + 1);
    world.write_markers(usize::MAX);
    let mut counts = (0, 0);
    for (at, log) in world.logs.iter().enumerate() {
        let mut committed = world.committed.remove(&at).unwrap_or_default();
        committed.sort_unstable();
        assert_eq!(log.producers.last_stable_offset(log.end()), log.end(), "seed {seed}");
        assert_eq!(log.read(0, log.batches.len()), committed, "seed {seed}");
        let is_data = |bytes: &&Bytes| !RecordBatch::from_bytes(bytes).unwrap().is_control();
        counts.0 += committed.len();
        counts.1 += log.batches.iter().filter(is_data).count() - committed.len();
    }
    counts
}

#[test]
fn only_committed_records_are_visible() {
    let counts = (0..200).map(play).fold((0, 0), |sum, more| (sum.0 + more.0, sum.1 + more.1));
    assert!(counts.0 > 500 && counts.1 > 500, "the histories are too poor: {counts:?}");
}
