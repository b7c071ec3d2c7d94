//! Idempotent and transactional producers.
//!
//! These requests use transaction protocol v1, in which the client explicitly adds each partition.
//! Newer versions of Produce, TxnOffsetCommit and EndTxn imply protocol v2 (KIP-890).

use kafka_wire::records::BatchOptions;

use super::groups::Member;
use super::logs::{LATEST, Partition, READ_COMMITTED};
use crate::batch::{batch_with, now};
use crate::field::Field;
use crate::request::{Request, Route, request};
use crate::session::{Kind, Session};
use crate::value::{NULL, fields};

pub(crate) const COMMIT: bool = true;
pub(crate) const ABORT: bool = false;

#[derive(Clone)]
pub(crate) struct Producer {
    /// The transactional id; empty for a producer that is only idempotent.
    pub(crate) name: String,
    pub(crate) id: i64,
    pub(crate) epoch: i16,
}

impl Producer {
    /// Creates a producer from the id and epoch in a successful InitProducerId or EndTxn response.
    #[track_caller]
    pub(crate) fn of(name: &str, response: &Field) -> Self {
        response.ok().at_least("producer_id", 0).at_least("producer_epoch", 0);
        let epoch = i16::try_from(response.int("producer_epoch")).unwrap_or_default();
        Self { name: name.to_owned(), id: response.int("producer_id"), epoch }
    }

    pub(crate) fn next_epoch(&self) -> Self {
        Self { epoch: self.epoch.saturating_add(1), ..self.clone() }
    }

    pub(crate) fn route(&self) -> Route {
        Route::Transaction(self.name.clone())
    }

    pub(crate) fn batch(&self, sequence: i32, count: usize) -> Vec<u8> {
        let options = BatchOptions::new().with_producer(self.id, self.epoch, sequence);
        batch_with(options.with_transactional(!self.name.is_empty()), &vec![now(); count])
    }

    /// Builds a transactional Produce request with two records, for either transaction protocol.
    pub(crate) fn produce(&self, partition: &Partition, sequence: i32) -> Request {
        partition.produce(self.batch(sequence, 2)).with("transactional_id", &self.name)
    }

    pub(crate) fn add(&self, partition: &Partition) -> Request {
        request!(ADD_PARTITIONS_TO_TXN {
            v3_and_below_transactional_id: self.name,
            v3_and_below_producer_id: self.id,
            v3_and_below_producer_epoch: self.epoch,
            v3_and_below_topics: [fields! { name: partition.topic, partitions: [partition.index] }],
        })
        .to(self.route())
        .up_to(3)
    }

    pub(crate) fn add_offsets(&self, group: &str) -> Request {
        self.identify(request!(ADD_OFFSETS_TO_TXN { group_id: group }))
    }

    /// Builds a TxnOffsetCommit request, for either transaction protocol.
    pub(crate) fn commit_offset(
        &self,
        member: &Member,
        partition: &Partition,
        offset: i64,
    ) -> Request {
        let commit = request!(TXN_OFFSET_COMMIT {
            group_id: member.group,
            member_id: member.id,
            generation_id_or_member_epoch: member.generation,
            topics: partition.offsets(offset),
        });
        self.identify(commit).to(member.route())
    }

    pub(crate) fn end(&self, committed: bool) -> Request {
        self.identify(request!(END_TXN { committed })).up_to(4)
    }

    /// Sets this producer's transactional id, producer id and epoch in `request`, and routes the
    /// request to its transaction coordinator.
    pub(crate) fn identify(&self, request: Request) -> Request {
        let request = request.with("transactional_id", &self.name).to(self.route());
        request.with("producer_id", self.id).with("producer_epoch", self.epoch)
    }
}

impl Session<'_> {
    /// Builds an InitProducerId request for the transactional id `name`.
    pub(crate) fn init(&self, name: &str) -> Request {
        let transaction_timeout_ms = self.transaction_timeout_ms();
        let init = request!(INIT_PRODUCER_ID { transactional_id: NULL, transaction_timeout_ms });

        // Warm up each node once. In Kafka 3.3, InitProducerId blocks a thread until the node has a
        // block of producer ids, and fetching that block needs a thread too. Many concurrent first
        // requests would stall the node for minutes.
        self.target.first_producer_ids.get_or_init(|| {
            self.aside(&mut |t| {
                for node in t.nodes() {
                    t.send(init.clone().to(node));
                }
            });
        });
        init.with("transactional_id", name).to(Route::Transaction(name.to_owned()))
    }

    pub(crate) fn idempotent(&self) -> Producer {
        let _step = self.step("starting a producer");
        let init = self.init("").with("transactional_id", NULL).to(Route::Bootstrap);
        Producer::of("", &self.send(init))
    }

    pub(crate) fn transactional(&self) -> Producer {
        let _step = self.step("starting a producer");
        self.restart(&self.name(Kind::Transaction))
    }

    /// Starts a producer with this transactional id, which fences the previous producer.
    pub(crate) fn restart(&self, name: &str) -> Producer {
        Producer::of(name, &self.send(self.init(name)))
    }

    /// Sends an AddPartitionsToTxn for one partition, and returns that partition's result.
    #[track_caller]
    pub(crate) fn added(&self, request: Request) -> Field {
        self.send(request).one("results_by_topic_v3_and_below.results_by_partition")
    }

    /// Adds a partition to the producer's transaction, and writes two records.
    pub(crate) fn write(&self, producer: &Producer, partition: &Partition, sequence: i32) {
        self.added(producer.add(partition)).is("partition_error_code", kafka_wire::ErrorCode::NONE);
        self.produced(producer.produce(partition, sequence).up_to(11)).ok();
    }

    /// Creates a partition and a producer, and writes offsets 0 and 1 in a transaction that stays
    /// open.
    pub(crate) fn open_transaction(&self) -> (Partition, Producer) {
        let _step = self.step("opening a transaction");
        let producer = self.transactional();
        let partition = self.partition();
        self.write(&producer, &partition, 0);
        (partition, producer)
    }

    /// Sends a read_committed Fetch that is expected to return records, and returns the partition's
    /// result.
    #[track_caller]
    pub(crate) fn read_committed(&self, partition: &Partition, offset: i64) -> Field {
        self.polled(partition.fetch(offset).with("isolation_level", READ_COMMITTED))
    }

    /// Waits until no transactional offset commit is pending, and returns the group's committed
    /// offset entry.
    pub(crate) fn stable_offset(&self, member: &Member, partition: &Partition) -> Field {
        let fetch = member.fetch_offset(partition).with("require_stable", true).since(7);
        self.eventually(&|| self.offsets(fetch.clone()).ok().one("topics.partitions").ok())
    }

    /// Waits until the partition's last stable offset is `offset`. Waiting is necessary because
    /// Kafka writes a transaction's markers after it responds to EndTxn.
    pub(crate) fn stable_at(&self, partition: &Partition, offset: i64) {
        let request =
            partition.list_offsets(LATEST).with("isolation_level", READ_COMMITTED).since(2);
        self.eventually(&|| self.result(request.clone()).ok().at_least("offset", offset))
            .is("offset", offset);
    }
}
