//! The in-process API for the application that embeds the broker. These calls bypass authorization.
//! Every result, including a rejection, is returned only while the lease is valid.

use std::ops::Range;
use std::pin::pin;
use std::sync::Arc;

use kafka_wire::ErrorCode;
use kafka_wire::records::{RecordBatchBuilder, RecordHeader};
use kafka_wire::sasl::ScramCredential;
use kafka_wire::server::Refused;

use crate::access::users::HASHES;
use crate::broker::Broker;
use crate::configs::{ConfigOverrides, Resource};
use crate::error::Error;
use crate::log::batches::encode_error;
use crate::log::{PartitionLog, ReadRequest};
use crate::metadata::draft::ReplicaPlacement;
use crate::metadata::info::TopicInfo;
use crate::metadata::topics::is_internal;
use crate::metadata::users::Pair;
use crate::record::Record;

/// The maximum size of one log read, in bytes.
const MAX_READ_BYTES: usize = 1 << 20;

impl Broker {
    /// Creates a topic with configs, such as `("cleanup.policy", "compact")`.
    ///
    /// # Errors
    /// Returns `Refused(TOPIC_ALREADY_EXISTS)`, any other error that Kafka returns for topic
    /// creation, or a store error.
    pub async fn create_topic(
        &self,
        name: &str,
        partitions: usize,
        configs: &[(&str, &str)],
    ) -> Result<(), Error> {
        let configs = ConfigOverrides::of_topic(configs.iter().copied())?;
        let created = self.0.metadata.change(|draft| {
            let (_, replicas) = draft.default_layout().size();
            let layout = ReplicaPlacement::Count { partitions, replicas };
            draft.create_topic(name, layout, &configs, false)
        });
        self.under_lease(async { Ok(created.await??) }).await.map(drop)
    }

    /// Returns all topics except Kafka's internal topics, sorted by name.
    ///
    /// # Errors
    /// Fails if the broker has stopped or has lost its [lease](crate::Config::with_lease). If the
    /// lease is disabled, this method succeeds even after shutdown.
    pub async fn topics(&self) -> Result<Vec<TopicInfo>, Error> {
        let topics = async {
            let state = self.state();
            let topics = state.topics.by_name.values().filter(|topic| !is_internal(&topic.name));
            Ok(topics.map(|topic| TopicInfo::new(topic, &state.configs)).collect())
        };
        self.under_lease(topics).await
    }

    /// Looks up a topic by name, including internal topics.
    ///
    /// # Errors
    /// Returns `Refused(UNKNOWN_TOPIC_OR_PARTITION)` if the topic does not exist. Also fails
    /// whenever [`topics`](Self::topics) does.
    pub async fn topic(&self, name: &str) -> Result<TopicInfo, Error> {
        let topic = async {
            let state = self.state();
            Ok(TopicInfo::new(state.topics.get(name)?, &state.configs))
        };
        self.under_lease(topic).await
    }

    /// Waits until the [`topics`](Self::topics) differ from `known`, and returns the full list.
    ///
    /// To watch for changes, pass an empty list first and the previous result after that. You will
    /// see every topic, partition and config change, unless it is overwritten before you observe
    /// it.
    ///
    /// This method keeps waiting while the broker has no lease.
    ///
    /// # Errors
    /// Fails if the broker has stopped.
    pub async fn topics_changed(&self, known: &[TopicInfo]) -> Result<Vec<TopicInfo>, Error> {
        let changed = || async {
            loop {
                let change = self.0.metadata.changed.notified();
                let topics = self.topics().await?;
                if topics != known {
                    return Ok(topics);
                }
                change.await;
            }
        };
        self.storage().retry_until_stopped(changed).await
    }

    /// Creates a user with SCRAM-SHA-256 and SCRAM-SHA-512 credentials, or changes the user's
    /// password. Only salted hashes are stored. Deriving them blocks the calling thread for several
    /// milliseconds.
    ///
    /// If a client later sets or deletes one of the two credentials, the broker deletes the other, so
    /// that the old password stops working. Users can still drop a mechanism that they do not use.
    ///
    /// # Errors
    /// Fails if the name or the password is empty, the name is longer than 1,000 bytes, the limit
    /// of 10,000 users is reached, or the store fails.
    pub async fn set_user(&self, name: &str, password: &str) -> Result<(), Error> {
        let pair = derive_credentials(name, password)?;
        let stored = self.0.metadata.change(|draft| draft.set_password(name, pair));
        Ok(self.under_lease(stored).await??)
    }

    /// Creates a user as [`set_user`](Self::set_user) does, but only in a store that had never had
    /// a user when this broker opened it. Call this at every startup: it neither undoes a password
    /// change nor recreates a deleted user. To recover from a lockout, call `set_user`.
    ///
    /// # Errors
    /// Same as `set_user`.
    pub async fn create_first_user(&self, name: &str, password: &str) -> Result<(), Error> {
        let pair = derive_credentials(name, password)?;
        let stored = self.0.metadata.change(|draft| {
            if draft.users.is_bootstrapped || draft.users.scram.contains_key(name) {
                draft.migrate_first_user(name, password);
                return Ok(());
            }
            draft.set_password(name, pair)
        });
        Ok(self.under_lease(stored).await??)
    }

    /// Appends records as one batch, and returns its base offset once it is durable.
    ///
    /// The records are stored as given, so an import keeps its timestamps. This method ignores the
    /// topic's `compression.type`, `message.timestamp.type=LogAppendTime`, and its size and
    /// timestamp restrictions. As a result:
    /// - Time-based retention can delete a record with an old timestamp at its next check. A future
    ///   timestamp keeps it from deleting that record and all later ones.
    /// - By default, librdkafka cannot read past a batch of over 100 MB
    ///   (`receive.message.max.bytes`), so split a large import into several calls.
    ///
    /// If you drop the future, for example after a timeout, the batch may still be stored.
    ///
    /// # Errors
    /// Fails if the partition does not exist, the topic is internal, or the store fails. After a
    /// store failure, the records may still have been appended.
    ///
    /// Returns `Refused(INVALID_RECORD)` and stores nothing if the topic is compacted and a record
    /// has no key.
    pub async fn append(
        &self,
        topic: &str,
        partition: i32,
        records: &[Record],
    ) -> Result<i64, Error> {
        self.under_lease(self.append_now(topic, partition, records)).await
    }

    async fn append_now(
        &self,
        topic: &str,
        partition: i32,
        records: &[Record],
    ) -> Result<i64, Error> {
        let log = self.log(topic, partition)?;
        if is_internal(topic) && !self.0.may_append_to_internal_topics {
            return Err(ErrorCode::INVALID_TOPIC_EXCEPTION.into());
        }
        self.check_keys(topic, records)?;

        let now = self.storage().clock.wall();
        let mut builder = RecordBatchBuilder::default();
        for record in records {
            let timestamp = if record.timestamp == -1 { now } else { record.timestamp };
            let headers = record
                .headers
                .iter()
                .map(|(key, value)| RecordHeader { key, value: value.as_deref() });
            let headers: Vec<_> = headers.collect();
            builder
                .append(timestamp, record.key.as_deref(), record.value.as_deref(), &headers[..])
                .map_err(encode_error)?;
        }
        let batch = builder.build().map_err(encode_error)?;
        Ok(log.append(batch).await?.offset)
    }

    /// Rejects a record that compaction would drop. A test can still seed one.
    fn check_keys(&self, topic: &str, records: &[Record]) -> Result<(), Refused> {
        let configs = &self.state().configs;
        let overrides = configs.overrides(Resource::Topic, topic);
        let policy = configs.effective(Resource::Topic, overrides, "cleanup.policy");
        if !policy.contains("compact") || configs.emulates_kafka {
            return Ok(());
        }
        records.iter().position(|record| record.key.is_none()).map_or(Ok(()), |index| {
            let text = format!("record {index} has no key, but the topic {topic} is compacted");
            Err(Refused::new(ErrorCode::INVALID_RECORD, text))
        })
    }

    /// Returns the range from a partition's log start offset to its log end offset.
    ///
    /// # Errors
    /// Fails if the partition does not exist or the store fails.
    pub async fn offsets(&self, topic: &str, partition: i32) -> Result<Range<i64>, Error> {
        let offsets = async {
            let log = self.log(topic, partition)?;
            log.load().await?;
            let state = log.state();
            Ok(state.start.offset..state.end.offset)
        };
        self.under_lease(offsets).await
    }

    /// Reads records starting at `offset`, with `read_uncommitted` isolation. The result includes
    /// records from aborted and open transactions, and is empty only at the end of the log.
    ///
    /// This method reads whole batches until their stored, compressed size reaches `max_bytes`, so
    /// the result can be much larger. To limit its decompressed size, use a [cursor](Self::cursor_at).
    ///
    /// # Errors
    /// Returns `Refused(OFFSET_OUT_OF_RANGE)` if `offset` is outside the log. Also fails if the
    /// partition does not exist or the store fails.
    pub async fn read(
        &self,
        topic: &str,
        partition: i32,
        offset: i64,
        max_bytes: usize,
    ) -> Result<Vec<Record>, Error> {
        let records = async { read(&self.log(topic, partition)?, offset, max_bytes, false).await };
        self.under_lease(records).await
    }

    /// Like [`read`](Self::read), but with `read_committed` isolation. To tail a partition, use a
    /// [cursor](Self::cursor_at), which waits for new records and scans aborted records only once.
    ///
    /// # Errors
    /// Same as `read`.
    pub async fn read_committed(
        &self,
        topic: &str,
        partition: i32,
        offset: i64,
        max_bytes: usize,
    ) -> Result<Vec<Record>, Error> {
        let records = async { read(&self.log(topic, partition)?, offset, max_bytes, true).await };
        self.under_lease(records).await
    }

    /// Runs `call`, and checks before and after it that the broker holds its ownership lease. The
    /// second check is essential, because the process could be paused after the first check while
    /// another broker takes over.
    pub(crate) async fn under_lease<T>(
        &self,
        call: impl Future<Output = Result<T, Error>>,
    ) -> Result<T, Error> {
        let storage = self.storage();
        // Without a lease, a write that is in flight when the broker stops can still be acknowledged.
        if storage.lease.is_off() {
            return call.await;
        }
        storage.confirm_lease().await?;
        let result = storage.cancel_on_stop(pin!(call)).await;
        storage.confirm_lease().await.and(result)
    }

    fn log(&self, topic: &str, partition: i32) -> Result<Arc<PartitionLog>, ErrorCode> {
        self.state().log(topic, partition).cloned()
    }
}

fn derive_credentials(name: &str, password: &str) -> Result<Pair, Refused> {
    if name.is_empty() || password.is_empty() {
        let text = "the username and the password must not be empty";
        return Err(Refused::new(ErrorCode::UNACCEPTABLE_CREDENTIAL, text));
    }
    Ok(HASHES.map(|hash| (hash, ScramCredential::new(hash, password))))
}

async fn read(
    log: &Arc<PartitionLog>,
    offset: i64,
    max_bytes: usize,
    only_committed: bool,
) -> Result<Vec<Record>, Error> {
    log.load().await?;
    let end = {
        let state = log.state();
        if !(state.start.offset..=state.end.offset).contains(&offset) {
            return Err(ErrorCode::OFFSET_OUT_OF_RANGE.into());
        }
        state.visible_end(only_committed)
    };

    let mut records = Vec::new();
    let mut next = offset;
    let mut size = 0;
    // An unclean election can move the end offset backward.
    let has_more = |next| next < end.min(log.state().visible_end(only_committed));
    while has_more(next) && (size < max_bytes || records.is_empty()) {
        let max_bytes = max_bytes.saturating_sub(size).min(MAX_READ_BYTES);
        let read = log.read(ReadRequest::new(next, only_committed, max_bytes)).await?;

        let mut filter = read.filter();
        let mut decompressor = log.storage.limits.decompressor();
        for batch in read.batches() {
            let decoded = Record::all_of(&batch, next, &mut filter, &mut decompressor);
            records.extend(decoded.map_err(|error| Error::damaged(&log.name, next, error))?);
        }
        size += read.size();
        next = read.next;
    }
    Ok(records)
}
