//! Connects transaction coordinators to their logs, producer id allocation and marker writes.

use std::io;
use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use kafka_coordinator::transactions::{
    Marker, OFFSETS_TOPIC, TransactionConfig, TransactionHost, TransactionService, Transactions,
};
use kafka_coordinator::{Record, Timestamp, Usage, Write};
use kafka_wire::ErrorCode;
use kafka_wire::records::Decompressor;

use super::groups::GroupCoordinators;
use super::loading::{CoordinatorKind, Coordinators, StateLog};
use crate::error::{Error, ErrorKind};
use crate::log::Job;
use crate::metadata::Metadata;
use crate::metadata::producer_ids::ProducerIds;
use crate::metadata::topics::TRANSACTIONS_TOPIC;

/// The number of producer ids that a coordinator allocates at a time.
const PRODUCER_ID_BLOCK: i64 = 1000;

pub(crate) type TransactionCoordinators = Coordinators<TransactionKind>;

pub(crate) struct TransactionKind {
    pub(crate) config: TransactionConfig,
    pub(crate) producer_ids: Arc<ProducerIds>,
    usage: Usage,
    groups: Arc<GroupCoordinators>,
}

struct BrokerTransactionHost {
    state_log: Arc<StateLog>,
    groups: Arc<GroupCoordinators>,
    producer_ids: Arc<ProducerIds>,
}

pub(crate) fn transactions_of(
    metadata: &Arc<Metadata>,
    config: TransactionConfig,
    producer_ids: &Arc<ProducerIds>,
    groups: &Arc<GroupCoordinators>,
) -> TransactionCoordinators {
    let producer_ids = Arc::clone(producer_ids);
    let groups = Arc::clone(groups);
    Coordinators::new(
        metadata,
        TransactionKind { config, producer_ids, usage: Usage::default(), groups },
    )
}

impl TransactionCoordinators {
    /// Fences all producers after a restore. Fails if a coordinator makes no progress for
    /// `stall_timeout`.
    pub(crate) async fn fence_all(&self, stall_timeout: Duration) -> Result<(), Error> {
        let step = |service: &TransactionService| service.with(Transactions::fence_all);
        self.repeat_until_done("complete the restored transactions", stall_timeout, step).await
    }
}

impl CoordinatorKind for TransactionKind {
    const TOPIC: &'static str = TRANSACTIONS_TOPIC;
    type Service = TransactionService;

    fn service(&self, state_log: &Arc<StateLog>) -> TransactionService {
        let mut transactions = Transactions::new(self.config.clone(), 0, 0..0);
        transactions.resign();
        let host = BrokerTransactionHost {
            state_log: Arc::clone(state_log),
            groups: Arc::clone(&self.groups),
            producer_ids: Arc::clone(&self.producer_ids),
        };
        TransactionService::new(transactions, host)
    }

    async fn load(&self, state_log: &StateLog, service: &TransactionService) -> Result<(), Error> {
        let mut config = self.config.clone();
        // Use the actual partition count, because the setting may have changed since the topic was
        // created.
        if let Ok(offsets) = state_log.metadata.state().topics.get(OFFSETS_TOPIC) {
            config.offsets_partitions = offsets.count();
        }

        // The epoch lets partitions reject markers sent before a restart or leader change.
        let epoch = state_log.journal.log.state().epochs.current();
        let mut transactions = Transactions::with_usage(config, epoch, 0..0, &self.usage);
        let replay = state_log.replay(|batch| {
            // WriteTxnMarkers can target any partition, but markers have no meaning in this topic.
            if batch.is_control() {
                return Ok(());
            }
            for record in batch.records(&mut Decompressor::default())? {
                let record = record?;
                let key = Bytes::copy_from_slice(record.key.unwrap_or_default());
                transactions
                    .replay(&Record { key, value: record.value.map(Bytes::copy_from_slice) })?;
            }
            Ok(())
        });
        replay.await?;

        service.replace(transactions);
        Ok(())
    }

    async fn run(service: &TransactionService) -> io::Error {
        service.run().await
    }

    fn resign(service: &TransactionService) {
        service.with(|transactions, _| transactions.resign());
    }
}

impl TransactionHost for BrokerTransactionHost {
    fn store(&self, _: &str, record: Record) -> Write {
        self.state_log.store(&[record], None)
    }

    fn write_marker(&self, topic: &str, partition: i32, marker: &Marker) -> Write {
        let Ok(log) = self.state_log.metadata.state().log(topic, partition).cloned() else {
            return Write::done();
        };
        let marker = *marker;
        if topic == OFFSETS_TOPIC {
            let groups = Arc::clone(&self.groups);
            return Write::later(async move {
                ignore_obsolete_marker(groups.write_marker(&log, partition, marker).await)
            });
        }

        // Start the write now, so that all of the transaction's markers are written concurrently.
        let receipt = log.push(Job::Marker(marker));
        log.drive();
        Write::later(async { ignore_obsolete_marker(receipt.wait().await.map(drop)) })
    }

    fn has_partition(&self, topic: &str, partition: i32) -> bool {
        self.state_log.metadata.state().topics.partition(topic, partition).is_ok()
    }

    fn producer_ids(&self) -> Range<i64> {
        self.producer_ids.take(PRODUCER_ID_BLOCK)
    }

    fn now(&self) -> Timestamp {
        self.state_log.metadata.storage.clock.monotonic()
    }
}

/// Treats a failed transaction marker write as successful if the marker is no longer needed,
/// because the partition was deleted or already has a newer marker.
fn ignore_obsolete_marker(written: Result<(), Error>) -> io::Result<()> {
    const NEEDLESS: [ErrorCode; 3] = [
        ErrorCode::UNKNOWN_TOPIC_OR_PARTITION,
        ErrorCode::INVALID_PRODUCER_EPOCH,
        ErrorCode::TRANSACTION_COORDINATOR_FENCED,
    ];
    written.or_else(|error| match error.kind() {
        ErrorKind::Refused(code) if NEEDLESS.contains(&code) => Ok(()),
        _ => Err(io::Error::other(error)),
    })
}
