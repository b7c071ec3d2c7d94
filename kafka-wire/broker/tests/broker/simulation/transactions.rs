//! Transactional producers for both protocols. They abort while their requests are still in flight.

use std::sync::Arc;

use kafka_wire::ErrorCode;
use kafka_wire::messages::add_partitions_to_txn::AddPartitionsToTxnTopic;
use kafka_wire::messages::{AddOffsetsToTxnRequest, AddPartitionsToTxnRequest};

use super::history::{Fate, ORDERS, Transaction};
use super::link::{Link, UNANSWERED, is_retried};
use super::world::World;
use crate::support::{
    NO_PRODUCER_ID, Sendable, Writer, end, init, produce, produced, result, txn_offset_commit,
};

pub(super) struct Producer {
    link: Link,
    id: String,
    /// Whether it speaks the second protocol (KIP-890).
    is_new: bool,
    writer: Writer,
    /// The next sequence number in each partition.
    sequences: [i32; 2],
}

pub(super) async fn run(world: Arc<World>, number: usize) {
    let mut producer = Producer::new(Arc::clone(&world), format!("t{number}"), number > 0).await;
    let (mut count, mut last_commits) = (world.history().first_number(), 0);
    while last_commits < 2 {
        count += 1;
        let name = format!("{}-{count}", producer.id);
        world.history().transactions.insert(name.clone(), Transaction::default());

        let written = producer.write(&name).await;
        let commits = written.is_ok() && !world.once_in(4);
        let ended = producer.end(&name, commits).await;
        last_commits += u32::from(commits && ended.is_ok() && !world.has_trouble());

        // In the first protocol, a late request would join the next transaction, as in Kafka. And
        // after a failure, the producer does not know its sequence numbers.
        let is_unsure = !producer.is_new && (producer.link.abandoned > 0 || written.is_err());
        if ended.is_err() || is_unsure {
            producer.init().await;
        }
        world.pause(0..400).await;
    }
}

impl Producer {
    pub(super) async fn new(world: Arc<World>, id: String, is_new: bool) -> Self {
        let link = Link::new(&world);
        let mut producer = Self { link, id, is_new, writer: NO_PRODUCER_ID, sequences: [0; 2] };
        producer.init().await;
        producer
    }

    /// Writes the records of a transaction, which a restore is going to remove.
    pub(super) async fn begin_before_restore(mut self) -> Self {
        self.link.world.history().transactions.insert("lost".into(), Transaction::default());
        let _ = self.write("lost").await;
        self
    }

    /// Goes on with that transaction. Its offset must not count without its records.
    pub(super) async fn commit_after_restore(mut self) {
        let world = Arc::clone(&self.link.world);
        world.history().transactions.insert("lost".into(), Transaction::default());
        let ended = async {
            self.write_offset("lost").await?;
            self.end("lost", true).await
        };
        assert!(ended.await.is_err(), "a producer from before the restore commits");
        world.history().transactions.get_mut("lost").unwrap().fate = Fate::NotCommitted;
    }

    async fn init(&mut self) {
        let request = init(Some(&self.id));
        let ids = self.link.send_with_retries(&request, 5, |it| {
            result(it.error_code, (it.producer_id, it.producer_epoch))
        });
        (self.writer.id, self.writer.epoch) = ids.await.unwrap();
        self.link.world.history().remembered.note_epoch(self.writer.id, self.writer.epoch);
        self.sequences = [0; 2];
        self.link.abandoned = 0;
    }

    /// Writes a record to each partition, and an offset to the group `name`.
    async fn write(&mut self, name: &str) -> Result<(), ErrorCode> {
        let world = Arc::clone(&self.link.world);
        if !self.is_new {
            self.add_partitions().await?;
        }

        for (number, place) in ORDERS.into_iter().enumerate() {
            let value = format!("{name}/{number}");
            world.history().transactions.get_mut(name).unwrap().values.push(value.clone());
            let writer = Writer { sequence: self.sequences[number], ..self.writer };
            let request = produce(place, writer, Some(&self.id), world.now(), &[&value]);
            let read = |response| {
                Some(produced(response)).map(|it| result(it.error_code, it.base_offset)).unwrap()
            };
            let offset = self.step(&request, if self.is_new { 12 } else { 11 }, read).await?;
            self.sequences[number] += 1;
            world.history().acknowledged.push((place, offset, value));
        }
        self.write_offset(name).await
    }

    async fn write_offset(&mut self, name: &str) -> Result<(), ErrorCode> {
        if !self.is_new {
            self.add_offsets(name).await?;
        }
        self.link.world.history().transactions.get_mut(name).unwrap().has_offset = true;
        let request = txn_offset_commit(&self.id, self.writer, name, ORDERS[0], 1);
        let version = if self.is_new { 5 } else { 4 };
        self.step(&request, version, |it| result(it.topics[0].partitions[0].error_code, ())).await
    }

    async fn add_partitions(&mut self) -> Result<(), ErrorCode> {
        let topic = AddPartitionsToTxnTopic {
            name: "orders".into(),
            partitions: vec![0, 1],
            ..Default::default()
        };
        let partitions = AddPartitionsToTxnRequest {
            v3_and_below_transactional_id: self.id.as_str().into(),
            v3_and_below_producer_id: self.writer.id,
            v3_and_below_producer_epoch: self.writer.epoch,
            v3_and_below_topics: vec![topic],
            ..Default::default()
        };
        let code = |it: <AddPartitionsToTxnRequest as kafka_wire::Request>::Response| {
            result(
                it.results_by_topic_v3_and_below[0].results_by_partition[0].partition_error_code,
                (),
            )
        };
        self.step(&partitions, 3, code).await
    }

    async fn add_offsets(&mut self, group: &str) -> Result<(), ErrorCode> {
        let offsets = AddOffsetsToTxnRequest {
            transactional_id: self.id.as_str().into(),
            producer_id: self.writer.id,
            producer_epoch: self.writer.epoch,
            group_id: group.into(),
            ..Default::default()
        };
        self.step(&offsets, 3, |it| result(it.error_code, ())).await
    }

    /// Repeats a request of the transaction, or gives the transaction up.
    async fn step<M: Sendable, T>(
        &mut self,
        request: &M,
        version: i16,
        read: impl Fn(M::Response) -> Result<T, ErrorCode>,
    ) -> Result<T, ErrorCode> {
        loop {
            match self.link.send_once(request, version, &read).await {
                Err(UNANSWERED) if self.link.world.once_in(2) => return Err(UNANSWERED),
                Err(code) if is_retried(code) => self.link.back_off().await,
                Err(code) => return Err(expected(code)),
                Ok(value) => return Ok(value),
            }
        }
    }

    async fn end(&mut self, name: &str, commits: bool) -> Result<(), ErrorCode> {
        let world = Arc::clone(&self.link.world);
        let set = |fate| {
            if commits {
                world.history().transactions.get_mut(name).unwrap().fate = fate;
            }
        };

        set(Fate::Unknown);
        let (request, version) =
            (end(&self.id, self.writer, commits), if self.is_new { 5 } else { 4 });
        let ended = self.link.send_with_retries(&request, version, |it| {
            result(it.error_code, (it.producer_id, it.producer_epoch))
        });
        let next = ended.await.map_err(expected)?;
        set(Fate::Committed);

        if self.is_new {
            (self.writer.id, self.writer.epoch) = next;
            world.history().remembered.note_epoch(self.writer.id, self.writer.epoch);
            self.sequences = [0; 2];
        }
        Ok(())
    }
}

/// A transaction fails only because it has timed out, or an InitProducerId or a restore has fenced it.
fn expected(code: ErrorCode) -> ErrorCode {
    let known = [
        ErrorCode::PRODUCER_FENCED,
        ErrorCode::INVALID_PRODUCER_EPOCH,
        ErrorCode::INVALID_TXN_STATE,
        // A restore has lost the transactional id, or its first renewal.
        ErrorCode::INVALID_PRODUCER_ID_MAPPING,
    ];
    assert!(known.contains(&code), "a transaction got {code}");
    code
}
