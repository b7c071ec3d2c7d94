//! Copies the committed records of JSON topics to the table `kafka.records`.
//!
//! Progress is committed to a consumer group, so Kafka's tools show the lag. After a crash between
//! an insert and its offset commit, the table's primary key deduplicates the replayed records.
//!
//! A backup is a consistent snapshot of the table, the group and the log. However, if the database
//! is rolled back under a running broker, rows and committed offsets can get ahead of the log
//! before the broker notices. The copier then uses the leader epoch in its committed position to
//! find where the log was truncated. It resumes from there, so new records overwrite the stale rows
//! at the same offsets.

use std::collections::HashMap;
use std::time::Duration;

use kafka_broker::{Broker, Gap, Record, StoreError, TopicInfo};
use tokio::time::sleep;
use tokio_util::task::AbortOnDropHandle;
use tracing::warn;

use crate::json::{is_json, object};
use crate::{Database, Failure, with_causes};

const GROUP: &str = "sql-copier";
const CHUNK_BYTES: usize = 256 << 10;
const PAUSE: Duration = Duration::from_secs(1);

/// Copies every topic with `sql.json=true` to `kafka.records`, until the broker stops or the future
/// is dropped.
pub async fn copy_json_topics(broker: Broker, database: Database) {
    // Use a separate pool, so that a backlog does not delay producers.
    let database = database.separate(4);
    let mut topics = Vec::new();
    let mut tasks = HashMap::new();

    while let Ok(changed) = broker.topics_changed(&topics).await {
        topics = changed;
        // Dropping `earlier` aborts the tasks that remain in it.
        let mut earlier = std::mem::take(&mut tasks);
        for topic in topics.iter().filter(|topic| is_json(topic)) {
            for partition in 0..topic.partitions {
                let task = earlier.remove(&(topic.id, partition)).unwrap_or_else(|| {
                    let broker = broker.clone();
                    let database = database.clone();
                    let topic = topic.clone();
                    let copier = Copier { broker, database, topic, partition };
                    AbortOnDropHandle::new(tokio::spawn(copier.run()))
                });
                tasks.insert((topic.id, partition), task);
            }
        }
    }
}

struct Copier {
    broker: Broker,
    database: Database,
    topic: TopicInfo,
    partition: i32,
}

impl Copier {
    /// Copies records, retrying after every failure. A repeated error is logged only once.
    async fn run(self) {
        let mut logged = String::new();
        while let Err(error) = self.copy().await.map_err(|error| with_causes(&*error)) {
            if error != logged {
                warn!(topic = %self.topic.name, self.partition, error, "copying to kafka.records failed; retrying");
                logged = error;
            }
            sleep(PAUSE).await;
        }
    }

    /// Copies records until the topic is deleted or an error occurs.
    async fn copy(&self) -> Result<(), Failure> {
        let Self { broker, topic, partition, .. } = self;
        let committed = broker.committed_position(GROUP, topic, *partition).await?;
        let mut cursor = broker.cursor_at(topic, *partition, committed);
        loop {
            match cursor.next(CHUNK_BYTES).await {
                Ok(Some(chunk)) => {
                    self.insert(&chunk.records).await?;
                    broker.commit_position(GROUP, topic, *partition, chunk.next_position).await?;
                }
                Ok(None) => return Ok(()),
                Err(error) => {
                    let (next, text) = match error.gap() {
                        Some(Gap::Deleted(next)) => {
                            (next, "records were deleted before they could be copied")
                        }
                        Some(Gap::Cut(next)) => {
                            (next, "kafka.records may contain records that the log has lost")
                        }
                        None => return Err(error.into()),
                    };
                    warn!(topic = %topic.name, partition, %error, "{text}");
                    cursor = broker.cursor_at(topic, *partition, Some(next));
                }
            }
        }
    }

    async fn insert(&self, records: &[Record]) -> Result<(), StoreError> {
        let sql = "INSERT INTO kafka.records AS stored
            SELECT $1, $2::text::uuid, $3, record_offset, timestamp_ms, key, value::json, other_value
            FROM unnest($4::int8[], $5::int8[], $6::bytea[], $7::text[], $8::bytea[])
                AS given (record_offset, timestamp_ms, key, value, other_value)
            ON CONFLICT (topic_id, partition, record_offset) DO UPDATE
                SET (timestamp_ms, key, value, other_value)
                    = (excluded.timestamp_ms, excluded.key, excluded.value, excluded.other_value)
                WHERE stored::text <> excluded::text";

        let offsets = Vec::from_iter(records.iter().map(|record| record.offset));
        let timestamps = Vec::from_iter(records.iter().map(|record| record.timestamp));
        let keys = Vec::from_iter(records.iter().map(|record| record.key.as_deref()));
        let values = records.iter().map(|record| match object(record.value.as_deref()) {
            Ok(text) => (Some(text), None),
            Err(_) => (None, record.value.as_deref()),
        });
        let (objects, others): (Vec<_>, Vec<_>) = values.unzip();

        let name = self.topic.name.as_str();
        let id = self.topic.id.to_string();
        let partition = self.partition;
        self.database
            .query(sql, &[&name, &id, &partition, &offsets, &timestamps, &keys, &objects, &others])
            .await?;
        Ok(())
    }
}
