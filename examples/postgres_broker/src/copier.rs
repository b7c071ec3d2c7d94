//! Copies the committed records of JSON topics to the table `kafka.records`.
//!
//! The statement that inserts a chunk also advances the partition's row in `kafka.positions`, so
//! no record is copied twice, and deleted rows stay deleted. The position is then committed to a
//! consumer group, so that Kafka's tools show the lag.
//!
//! A backup is a consistent snapshot of the tables and the log. However, if the database is rolled
//! back under a running broker, rows and positions can get ahead of the log before the broker
//! notices. The copier then uses the leader epoch in its position to find where the log was
//! truncated. It resumes from there, so new records overwrite the stale rows at the same offsets.

use std::collections::HashMap;
use std::time::Duration;

use kafka_broker::{Broker, Gap, Position, Record, StoreError, TopicInfo};
use tokio::time::sleep;
use tokio_postgres::types::ToSql;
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
        let mut position = self.stored_position().await?;
        let mut cursor = broker.cursor_at(topic, *partition, position);
        loop {
            if let Some(position) = position {
                broker.commit_position(GROUP, topic, *partition, position).await?;
            }
            let (records, next) = match cursor.next(CHUNK_BYTES).await {
                Ok(Some(chunk)) => (chunk.records, chunk.next_position),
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
                    (Vec::new(), next)
                }
            };
            self.insert(&records, position, next).await?;
            position = Some(next);
        }
    }

    /// Returns the position in `kafka.positions`, or `None` if nothing has been copied.
    ///
    /// Release 0.1.15 advances only the group's position, so that is adopted if it is newer. If it
    /// has expired, copying resumes after the last row.
    async fn stored_position(&self) -> Result<Option<Position>, Failure> {
        let Self { broker, database, topic, partition } = self;
        let committed = broker.committed_position(GROUP, topic, *partition).await?;
        let offset = committed.map(|position| position.offset);
        let epoch = committed.map_or(-1, |position| position.leader_epoch);
        let id = topic.id.to_string();

        let sql = "INSERT INTO kafka.positions AS stored
            SELECT $1::text::uuid, $2, coalesce($3::int8, max(record_offset) + 1), $4
            FROM kafka.records WHERE topic_id = $1::text::uuid AND partition = $2
            ON CONFLICT (topic_id, partition) DO UPDATE SET (next_offset, leader_epoch) = ($3, $4)
                WHERE ($4, $3) > (stored.leader_epoch, stored.next_offset)";
        database.query(sql, &[&id, partition, &offset, &epoch]).await?;

        let sql = "SELECT next_offset, leader_epoch FROM kafka.positions
            WHERE topic_id = $1::text::uuid AND partition = $2 AND next_offset IS NOT NULL";
        let rows = database.query(sql, &[&id, partition]).await?;
        Ok(rows.first().map(|row| Position { offset: row.get(0), leader_epoch: row.get(1) }))
    }

    /// Inserts `records` and moves the position to `next`, atomically. Fails unless the stored
    /// position is `from`, so that a late statement of a previous owner has no effect.
    async fn insert(
        &self,
        records: &[Record],
        from: Option<Position>,
        next: Position,
    ) -> Result<(), StoreError> {
        let sql = "WITH advanced AS (
                UPDATE kafka.positions SET next_offset = $10, leader_epoch = $11
                WHERE topic_id = $2::text::uuid AND partition = $3
                    AND next_offset IS NOT DISTINCT FROM $9
                RETURNING topic_id, partition
            ), inserted AS (
                INSERT INTO kafka.records AS stored
                SELECT $1, topic_id, partition, record_offset, timestamp_ms, key, value::json, other_value
                FROM advanced, unnest($4::int8[], $5::int8[], $6::bytea[], $7::text[], $8::bytea[])
                    AS given (record_offset, timestamp_ms, key, value, other_value)
                ON CONFLICT (topic_id, partition, record_offset) DO UPDATE
                    SET (timestamp_ms, key, value, other_value)
                        = (excluded.timestamp_ms, excluded.key, excluded.value, excluded.other_value)
                    WHERE stored::text <> excluded::text
            )
            SELECT FROM advanced";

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
        let from = from.map(|position| position.offset);
        let values: [&(dyn ToSql + Sync); 11] = [
            &name,
            &id,
            &self.partition,
            &offsets,
            &timestamps,
            &keys,
            &objects,
            &others,
            &from,
            &next.offset,
            &next.leader_epoch,
        ];
        if self.database.query(sql, &values).await?.is_empty() {
            return Err(StoreError::failed("another process has changed kafka.positions"));
        }
        Ok(())
    }
}
