//! Which node coordinates an id, and the coordinators' records in the internal topics.

use bytes::Bytes;
use kafka_coordinator::groups::Output;
use kafka_coordinator::transactions::{OFFSETS_TOPIC, partition_for};
use kafka_coordinator::{Producer, Record};
use kafka_wire::records::{BatchOptions, RecordBatchBuilder};
use kafka_wire::{EncodeError, ErrorCode};

use crate::broker::State;
use crate::partition::NO_LEADER;
use crate::topics::Topics;

impl Topics {
    /// The partition of an internal topic that has a group id or a transactional id.
    pub(crate) fn home_of(&self, topic: &str, id: &str) -> i32 {
        let partitions = self.get(topic).map_or(1, |topic| topic.partitions.len());
        partition_for(id, partitions.try_into().unwrap_or(i32::MAX))
    }

    /// The leader of the id's partition, which is its coordinator.
    pub(crate) fn coordinator(&self, topic: &str, id: &str) -> Result<i32, ErrorCode> {
        let leader = self.partition(topic, self.home_of(topic, id)).map(|home| home.leader);
        leader
            .ok()
            .filter(|leader| *leader != NO_LEADER)
            .ok_or(ErrorCode::COORDINATOR_NOT_AVAILABLE)
    }

    pub(crate) fn check_coordinator(
        &self,
        node: i32,
        topic: &str,
        id: &str,
    ) -> Result<(), ErrorCode> {
        if self.coordinator(topic, id) == Ok(node) {
            Ok(())
        } else {
            Err(ErrorCode::NOT_COORDINATOR)
        }
    }
}

impl State {
    /// Creates an internal topic when it is first needed, as Kafka does.
    pub(crate) fn need_topic(&mut self, topic: &str) {
        if self.topics.get(topic).is_err() {
            // If a client has taken a colliding name, there is no coordinator.
            let _ = self.create_by_default(topic);
        }
    }

    /// Stores the group coordinator's records, and sends its answers.
    pub(crate) fn serve_groups(&mut self) {
        while let Some(output) = self.groups.poll() {
            match output {
                Output::Store { records, producer, mark } => {
                    // One write may hold records of several groups; those of a transaction do not.
                    for records in records.chunk_by(|a, b| group_of(a) == group_of(b)) {
                        let group = records.first().map(group_of).unwrap_or_default();
                        self.store(OFFSETS_TOPIC, group, records, producer);
                    }
                    self.groups.stored(mark);
                }
                // The client may have gone.
                Output::Answer { ticket, response } => drop(ticket.send(response)),
            }
        }
    }

    /// Appends a coordinator's records to the partition of `id`, for clients that read them. The
    /// coordinators are never loaded again, so records without a partition are no loss.
    pub(crate) fn store(
        &mut self,
        topic: &str,
        id: &str,
        records: &[Record],
        by: Option<Producer>,
    ) {
        let (now, index) = (self.now(), self.topics.home_of(topic, id));
        let Ok(partition) = self.topics.partition_mut(topic, index) else { return };
        let options = BatchOptions::new().with_base_offset(partition.log.end);
        let options = options.with_partition_leader_epoch(partition.epoch);
        let options = by.map_or(options, |by| {
            options.with_producer(by.id, by.epoch, 0).with_transactional(true)
        });
        let records = records.iter().map(|record| (Some(&*record.key), record.value.as_deref()));
        if let Ok(batch) = batch(options, now, records) {
            partition.log.append_trusted(&batch, i64::MAX);
            partition.appended(batch.len());
        }
    }
}

/// Builds a batch of keys and values.
pub(crate) fn batch<'a>(
    options: BatchOptions,
    timestamp: i64,
    records: impl Iterator<Item = (Option<&'a [u8]>, Option<&'a [u8]>)>,
) -> Result<Bytes, EncodeError> {
    let mut builder = RecordBatchBuilder::new(options)?;
    for (key, value) in records {
        builder.append(timestamp, key, value, &[])?;
    }
    Ok(builder.build()?.into())
}

/// Each key in `__consumer_offsets` starts with the record's type and the group id.
fn group_of(record: &Record) -> &str {
    let id = record.key.split_first_chunk().and_then(|(&[_, _, high, low], rest)| {
        rest.get(..usize::from(u16::from_be_bytes([high, low])))
    });
    id.and_then(|id| str::from_utf8(id).ok()).unwrap_or_default()
}
