//! A coordinator with an in-memory log, and builders for requests and batches.

use kafka_coordinator::transactions::{
    Arrival, Marker, Markers, Output, Protocol, TransactionConfig, TransactionRequest,
    TransactionResponse, Transactions, Write,
};
use kafka_coordinator::{Producer, Record, Timestamp};
use kafka_wire::ErrorCode;
use kafka_wire::messages::add_partitions_to_txn::AddPartitionsToTxnTopic;
use kafka_wire::messages::describe_transactions::TransactionState;
use kafka_wire::messages::*;
use kafka_wire::records::{
    BatchOptions, Decompressor, RecordBatchBuilder, ValidatedBatch, ValidationOptions,
};

pub(super) const ID: &str = "copy";
pub(super) const TOPIC: &str = "t";
pub(super) const TIMEOUT_MS: i32 = 60_000;
pub(super) const ARRIVAL: &Arrival = &Arrival::new(0);
pub(super) const START: Timestamp = 1_700_000_000_000;

/// Stores each record at once. Markers wait for [`Self::write_markers`].
pub(super) struct Coordinator {
    pub(super) inner: Transactions<()>,
    pub(super) now: Timestamp,
    pub(super) log: Vec<Record>,
    pub(super) markers: Vec<Markers>,
    config: TransactionConfig,
    epoch: i32,
}

impl Coordinator {
    pub(super) fn new() -> Self {
        Self::with(|_| {})
    }

    pub(super) fn with(change: impl FnOnce(&mut TransactionConfig)) -> Self {
        let mut config = TransactionConfig::default();
        change(&mut config);
        let inner = Transactions::new(config.clone(), 0, 0..1000);
        Self { inner, now: START, log: Vec::new(), markers: Vec::new(), config, epoch: 0 }
    }

    /// A coordinator with an open transaction on partition 0, and its producer.
    pub(super) fn ongoing() -> (Self, Producer) {
        let mut coordinator = Self::new();
        let producer = coordinator.init(ID, None).unwrap();
        assert_eq!(coordinator.add(ID, producer, &[0]), [ErrorCode::NONE]);
        (coordinator, producer)
    }

    /// Replaces the coordinator by one that has only the log.
    pub(super) fn restart(&mut self) {
        self.epoch += 1;
        let first = i64::from(self.epoch) * 1000;
        self.inner = Transactions::new(self.config.clone(), self.epoch, first..first + 1000);
        self.markers.clear();
        self.log.iter().for_each(|record| self.inner.replay(record).unwrap());
        self.inner.resume(self.now);
        self.drain();
    }

    /// Serves the outputs, and returns the last answer.
    pub(super) fn drain(&mut self) -> Option<Output<()>> {
        let mut last_output = None;
        while let Some(output) = self.inner.poll() {
            match output {
                Output::Store { record, mark, .. } => {
                    self.log.push(record);
                    self.inner.stored(mark);
                }
                Output::WriteMarkers(markers) => self.markers.push(markers),
                other => last_output = Some(other),
            }
        }
        last_output
    }

    pub(super) fn write_markers(&mut self) -> Vec<Marker> {
        let pending = std::mem::take(&mut self.markers);
        pending.iter().for_each(|markers| self.inner.markers_written(self.now, markers));
        self.drain();
        pending.iter().map(|markers| markers.marker).collect()
    }

    pub(super) fn advance(&mut self, milliseconds: impl Into<i64>) {
        self.now += milliseconds.into();
        self.inner.advance(self.now);
        self.drain();
    }

    /// The topic has the partitions 0 to 2.
    pub(super) fn send<R>(&mut self, version: i16, request: impl Into<TransactionRequest>) -> R
    where
        R: TryFrom<TransactionResponse, Error = TransactionResponse>,
    {
        let exists = |topic: &str, partition| topic == TOPIC && (0..3).contains(&partition);
        self.inner.handle(self.now, (), version, request.into(), exists);
        let Some(Output::Answer { response, .. }) = self.drain() else { panic!("no answer") };
        response.try_into().unwrap()
    }

    pub(super) fn init(
        &mut self,
        id: &str,
        previous: Option<Producer>,
    ) -> Result<Producer, ErrorCode> {
        let response: InitProducerIdResponse = self.send(5, init(id, previous));
        result(response.error_code, response.producer_id, response.producer_epoch)
    }

    pub(super) fn add(&mut self, id: &str, producer: Producer, to: &[i32]) -> Vec<ErrorCode> {
        let response: AddPartitionsToTxnResponse = self.send(3, add(id, producer, to));
        let results = &response.results_by_topic_v3_and_below[0].results_by_partition;
        results.iter().map(|result| result.partition_error_code).collect()
    }

    pub(super) fn verify(
        &mut self,
        transactional_id: &str,
        producer: Producer,
        partition: i32,
        protocol: Protocol,
    ) -> Result<(), ErrorCode> {
        let write = Write { transactional_id, producer, topic: TOPIC, partition, protocol };
        self.inner.verify(self.now, (), &write);
        let Some(Output::Verified { result, .. }) = self.drain() else { panic!("no answer") };
        result
    }

    pub(super) fn verify_all(
        &mut self,
        transactional_id: &str,
        producer: Producer,
        partitions: std::ops::Range<i32>,
    ) -> Vec<Result<(), ErrorCode>> {
        let write = Write {
            transactional_id,
            producer,
            topic: TOPIC,
            partition: 0,
            protocol: Protocol::V2,
        };
        self.inner
            .verify_all(self.now, partitions.map(|partition| ((), Write { partition, ..write })));

        let mut results = Vec::new();
        while let Some(output) = self.inner.poll() {
            match output {
                Output::Store { record, mark, .. } => {
                    self.log.push(record);
                    self.inner.stored(mark);
                }
                Output::Verified { result, .. } => results.push(result),
                other => panic!("{other:?}"),
            }
        }
        results
    }

    pub(super) fn end(
        &mut self,
        id: &str,
        producer: Producer,
        committed: bool,
        protocol: Protocol,
    ) -> Result<Producer, ErrorCode> {
        let version = if protocol == Protocol::V2 { 5 } else { 4 };
        let response: EndTxnResponse = self.send(version, end(id, producer, committed));
        result(response.error_code, response.producer_id, response.producer_epoch)
    }

    pub(super) fn describe(&mut self, id: &str) -> TransactionState {
        let request = DescribeTransactionsRequest {
            transactional_ids: vec![id.into()],
            ..Default::default()
        };
        self.send::<DescribeTransactionsResponse>(0, request).transaction_states.remove(0)
    }

    pub(super) fn status(&mut self) -> String {
        self.describe(ID).transaction_state.into()
    }
}

fn result(code: ErrorCode, id: i64, epoch: i16) -> Result<Producer, ErrorCode> {
    if code.is_error() { Err(code) } else { Ok(Producer { id, epoch }) }
}

pub(super) fn bumped(producer: Producer, by: i16) -> Producer {
    Producer { epoch: producer.epoch + by, ..producer }
}

pub(super) fn init(id: &str, previous: Option<Producer>) -> InitProducerIdRequest {
    InitProducerIdRequest {
        transactional_id: Some(id.into()),
        transaction_timeout_ms: TIMEOUT_MS,
        producer_id: previous.map_or(-1, |previous| previous.id),
        producer_epoch: previous.map_or(-1, |previous| previous.epoch),
        ..Default::default()
    }
}

pub(super) fn topics(partitions: &[i32]) -> Vec<AddPartitionsToTxnTopic> {
    vec![AddPartitionsToTxnTopic {
        name: TOPIC.into(),
        partitions: partitions.into(),
        ..Default::default()
    }]
}

pub(super) fn add(id: &str, producer: Producer, partitions: &[i32]) -> AddPartitionsToTxnRequest {
    AddPartitionsToTxnRequest {
        v3_and_below_transactional_id: id.into(),
        v3_and_below_producer_id: producer.id,
        v3_and_below_producer_epoch: producer.epoch,
        v3_and_below_topics: topics(partitions),
        ..Default::default()
    }
}

pub(super) fn end(id: &str, producer: Producer, committed: bool) -> EndTxnRequest {
    EndTxnRequest {
        transactional_id: id.into(),
        producer_id: producer.id,
        producer_epoch: producer.epoch,
        committed,
        ..Default::default()
    }
}

/// A batch of one record with the timestamp [`START`].
pub(super) fn batch(producer: Producer, sequence: i32, transactional: bool) -> ValidatedBatch {
    let options = BatchOptions::new().with_producer(producer.id, producer.epoch, sequence);
    let mut builder = RecordBatchBuilder::new(options.with_transactional(transactional)).unwrap();
    builder.append(START, None, Some(b"value"), &[]).unwrap();
    let records = builder.build().unwrap().into();
    ValidationOptions::new().validate(&records, 12, START, &mut Decompressor::default()).unwrap()
}
