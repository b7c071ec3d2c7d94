use std::collections::HashSet;

use kafka_broker::{Broker, Error, Record, TopicInfo};
use tokio::sync::mpsc::Sender;
use tokio::task::JoinSet;

const GROUP: &str = "copier";

/// Sends on the committed records of all compacted topics, also of those that come later. After an
/// error, call it again.
pub async fn copy_all(broker: Broker, sink: Sender<Record>) -> Result<(), Error> {
    let mut topics = Vec::new();
    let mut started = HashSet::new();
    let mut tasks = JoinSet::new();
    loop {
        tokio::select! {
            changed = broker.topics_changed(&topics) => topics = changed?,
            Some(ended) = tasks.join_next() => ended.expect("a copy does not panic")?,
        }
        for topic in topics.iter().filter(|it| it.config("cleanup.policy") == Some("compact")) {
            for partition in (0..topic.partitions).filter(|it| started.insert((topic.id, *it))) {
                tasks.spawn(copy(broker.clone(), topic.clone(), partition, sink.clone()));
            }
        }
    }
}

/// Copies one partition, from where the last run has come, until its topic is deleted.
async fn copy(
    broker: Broker,
    topic: TopicInfo,
    partition: i32,
    sink: Sender<Record>,
) -> Result<(), Error> {
    let offset = broker.committed_offset(GROUP, &topic, partition).await?;
    let mut cursor = broker.cursor(&topic, partition, offset);

    while let Some(chunk) = cursor.next(1 << 20).await? {
        for record in chunk.records {
            let Ok(()) = sink.send(record).await else { return Ok(()) };
        }
        broker.commit_offset(GROUP, &topic, partition, chunk.next_offset).await?;
    }
    Ok(())
}
