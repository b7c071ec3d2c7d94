//! The broker distinguishes a retry from new records that reuse an ended transaction's sequence
//! numbers.

use kafka_broker::Broker;
use kafka_wire::ErrorCode as E;
use kafka_wire::messages::add_partitions_to_txn::AddPartitionsToTxnTopic;
use kafka_wire::messages::{AddPartitionsToTxnRequest, InitProducerIdRequest, ProduceRequest};
use tokio::time::sleep;

use crate::corruption::{FLIP, consume, corrupt_block};
use crate::events::{assert_logged, lines};
use crate::probe::Probe;
use crate::support::*;

const FIRST: (&str, i32) = ("orders", 0);
const ID: &str = "app";
/// The newest Produce version of the transaction protocol that keeps the epoch between transactions.
const PRODUCE: i16 = 11;

#[derive(Debug, Clone, Copy)]
enum Restart {
    Clean,
    Crash,
    IndexRebuild,
}

const RESTARTS: [&[Restart]; 5] = [
    &[],
    &[Restart::Clean],
    &[Restart::Crash],
    &[Restart::IndexRebuild],
    &[Restart::Crash, Restart::Clean, Restart::Crash],
];

/// A transactional producer and its broker.
struct Producer {
    probe: Probe,
    clock: Clock,
    starts: u64,
    broker: Broker,
    client: Client,
    writer: Writer,
}

impl Producer {
    /// Ends a transaction with the sequence numbers 0 and 1, and begins the next one at offset 3.
    async fn in_second_transaction(commits_first: bool) -> Self {
        let (probe, clock) = (Probe::default(), Clock::new());
        let broker = with_orders(probe.clone(), clock.config(0, 1 << 20)).await;
        let mut client = Client::of(&broker.server());
        let writer = transactional(&mut client, ID).await;
        let mut producer = Self { probe, clock, starts: 0, broker, client, writer };

        producer.begin().await;
        assert_eq!([producer.send(0, "a").await, producer.send(1, "b").await], [Ok(0), Ok(1)]);
        producer.end(commits_first).await;
        producer.begin().await;
        producer
    }

    async fn begin(&mut self) {
        let topic = AddPartitionsToTxnTopic {
            name: "orders".into(),
            partitions: vec![0],
            ..Default::default()
        };
        let request = AddPartitionsToTxnRequest {
            v3_and_below_transactional_id: ID.into(),
            v3_and_below_producer_id: self.writer.id,
            v3_and_below_producer_epoch: self.writer.epoch,
            v3_and_below_topics: vec![topic],
            ..Default::default()
        };
        let topics = self.client.send(&request, 3).await.results_by_topic_v3_and_below;
        assert_eq!(topics[0].results_by_partition[0].partition_error_code, E::NONE);
    }

    async fn end(&mut self, commits: bool) {
        assert_eq!(self.client.send(&end(ID, self.writer, commits), 3).await.error_code, E::NONE);
        sleep(SECOND).await;
    }

    fn request(&self, sequence: i32, value: &str) -> ProduceRequest {
        produce(FIRST, Writer { sequence, ..self.writer }, Some(ID), self.clock.now(), &[value])
    }

    /// Returns the batch's offset, or the error code and the log start offset.
    async fn send(&mut self, sequence: i32, value: &str) -> Result<i64, (E, i64)> {
        let response = produced(self.client.send(&self.request(sequence, value), PRODUCE).await);
        result(response.error_code, response.base_offset)
            .map_err(|code| (code, response.log_start_offset))
    }

    async fn restart_broker(&mut self, restarts: &[Restart]) {
        for restart in restarts {
            let end = self.broker.offsets("orders", 0).await.unwrap().end;
            if !matches!(restart, Restart::Crash) {
                shut_down(self.broker.clone()).await;
            }
            let is_rebuilt = matches!(restart, Restart::IndexRebuild);
            if is_rebuilt {
                corrupt_block(&self.probe, "-0-index", end - 1, FLIP);
            }
            sleep(SECOND).await;
            lines();
            self.starts += 1;
            let config = self.clock.config(self.starts << 1, 1 << 20);
            self.broker = Broker::open(self.probe.clone(), config).await.unwrap();
            self.client = Client::of(&self.broker.server());
            self.broker.offsets("orders", 0).await.unwrap();
            assert_eq!(lines().concat().contains("rebuilding a corrupt index"), is_rebuilt);
        }
    }
}

#[tokio::test(start_paused = true)]
async fn rejects_sequence_numbers_of_an_ended_transaction() {
    let rejected = Err((E::UNKNOWN_PRODUCER_ID, -1));
    for (commits_first, expected) in [(false, "c"), (true, "abc")] {
        for restarts in RESTARTS {
            let mut producer = Producer::in_second_transaction(commits_first).await;
            producer.restart_broker(restarts).await;
            assert_eq!(producer.send(0, "x").await, rejected, "{restarts:?}");

            producer.end(false).await;
            producer.begin().await;
            assert_eq!(producer.send(2, "c").await, Ok(4));
            assert_eq!(producer.send(1, "x").await, rejected, "{restarts:?}");
            producer.end(true).await;
            assert_eq!(consume(&producer.broker).await.concat(), expected);
        }
    }
}

#[tokio::test(start_paused = true)]
async fn rejects_a_batch_whose_sequence_numbers_a_delayed_aborted_batch_has_taken() {
    for restarts in RESTARTS {
        let mut producer = Producer::in_second_transaction(false).await;
        assert_eq!(producer.send(2, "old").await, Ok(3));
        sleep(SECOND).await;
        producer.restart_broker(restarts).await;
        assert_eq!(producer.send(2, "new").await, Err((E::UNKNOWN_PRODUCER_ID, -1)));
        assert_eq!(producer.send(2, "old").await, Ok(3));
    }
}

#[tokio::test(start_paused = true)]
async fn abort_and_epoch_bump_recover_from_a_rejected_sequence_number() {
    let mut producer = Producer::in_second_transaction(false).await;
    producer.send(1, "c").await.unwrap_err();
    producer.end(false).await;

    let Writer { id: producer_id, epoch: producer_epoch, .. } = producer.writer;
    let bump = InitProducerIdRequest { producer_id, producer_epoch, ..init(Some(ID)) };
    let bumped = producer.client.send(&bump, 4).await;
    producer.writer = Writer { id: bumped.producer_id, epoch: bumped.producer_epoch, sequence: 0 };

    producer.begin().await;
    producer.send(0, "c").await.unwrap();
    producer.end(true).await;
    assert_eq!(consume(&producer.broker).await, ["c"]);
}

#[tokio::test(start_paused = true)]
async fn reused_sequence_numbers_log_a_rate_limited_warning() {
    let mut producer = Producer::in_second_transaction(false).await;
    lines();
    for _ in 0..20 {
        producer.send(1, "x").await.unwrap_err();
    }
    let warning = "WARN rejected a batch that reuses…create a new producer…of=\"orders-0\" \
                   error=producer … reused sequence number 1";
    assert_logged(&[warning; 5]);
}

#[tokio::test(start_paused = true)]
async fn a_retry_gets_its_original_offset_while_the_original_is_being_written() {
    for is_behind_another_write in [false, true] {
        let mut producer = Producer::in_second_transaction(false).await;
        producer.probe.dials().delay = SECOND;
        // An earlier write puts the original and its retry into one group commit.
        if is_behind_another_write {
            producer.client.queue(&produce(FIRST, NO_PRODUCER_ID, None, 1, &[""]), PRODUCE);
        }
        for _ in 0..2 {
            producer.client.queue(&producer.request(2, "c"), PRODUCE);
        }
        let offsets: &[i64] = if is_behind_another_write { &[3, 4, 4] } else { &[3, 3] };
        for &offset in offsets {
            let response =
                produced(producer.client.receive::<ProduceRequest>(PRODUCE).await.unwrap());
            assert_eq!((response.error_code, response.base_offset), (E::NONE, offset));
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_retry_gets_its_original_offset_after_restarts_and_record_deletion() {
    for log_start in [0, 3, 4, 5] {
        for restarts in RESTARTS {
            let mut producer = Producer::in_second_transaction(false).await;
            let originals = [producer.send(2, "c").await, producer.send(3, "d").await];
            assert_eq!(originals, [Ok(3), Ok(4)]);
            producer.client.send(&delete_records(FIRST, log_start), 2).await;
            assert_eq!(producer.broker.offsets("orders", 0).await.unwrap().start, log_start);

            producer.restart_broker(restarts).await;
            for (sequence, value, offset) in [(2, "c", 3), (3, "d", 4)] {
                // A rebuild finds only the batches that are still in the log.
                if offset >= log_start || !matches!(restarts, [Restart::IndexRebuild]) {
                    let retry = producer.send(sequence, value).await;
                    assert_eq!(retry, Ok(offset), "log start {log_start}, {restarts:?}");
                }
            }
        }
    }
}
