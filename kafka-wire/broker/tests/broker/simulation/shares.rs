//! A share group member. It must receive every record, and an accepted record must never be
//! redelivered.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use kafka_wire::messages::share_fetch::{AcknowledgementBatch, FetchPartition, FetchTopic};
use kafka_wire::messages::*;
use tokio::time::timeout;
use uuid::Uuid;

use super::history::{ORDERS, Place};
use super::link::Link;
use super::world::World;
use crate::support::{metadata, result, share_from_the_start, share_join};

const GROUP: &str = "share";
const PLACE: Place = ORDERS[0];
const ACCEPT: i8 = 1;
const RELEASE: i8 = 2;

/// Longer than a lock, so that a fetch without records proves that none is left.
const WAIT_MS: u16 = 35_000;

struct Member {
    world: Arc<World>,
    topic_id: Uuid,
}

pub(super) async fn run(world: Arc<World>) {
    let topic_id = join(&mut Link::new(&world)).await;
    let member = Member { world, topic_id };
    while member.session().await.is_none() {
        member.world.pause(1..500).await;
    }
    assert!(!member.world.history().accepted.is_empty(), "the share group has accepted nothing");
}

/// Creates the group, and returns the id of its topic.
async fn join(link: &mut Link) -> Uuid {
    let alter = share_from_the_start(GROUP);
    link.send_with_retries(&alter, 1, |it| result(it.responses[0].error_code, ())).await.unwrap();

    let heartbeat = share_join(GROUP, "only", PLACE.0);
    link.send_with_retries(&heartbeat, 1, |it| result(it.error_code, ())).await.unwrap();

    let request = metadata(PLACE.0);
    link.send_with_retries(&request, 12, |it| {
        result(it.topics[0].error_code, it.topics[0].topic_id)
    })
    .await
    .unwrap()
}

impl Member {
    /// Fetches until something fails, or until no record is left after the trouble.
    async fn session(&self) -> Option<()> {
        let is_calm = !self.world.has_trouble();
        let mut client = self.world.connect()?;
        let mut batches: Vec<AcknowledgementBatch> = Vec::new();
        for epoch in 0.. {
            let written = self.written();
            client.queue(&self.fetch(epoch, &batches), 2);
            let patience = Duration::from_millis(u64::from(WAIT_MS) * 2);
            let response =
                timeout(patience, client.receive::<ShareFetchRequest>(2)).await.ok()??;
            let partition = &response.responses.first()?.partitions[0];

            let mut history = self.world.history();
            for batch in std::mem::take(&mut batches) {
                if batch.acknowledge_types == [ACCEPT]
                    && !partition.acknowledge_error_code.is_error()
                {
                    history.accepted.extend(batch.first_offset..=batch.last_offset);
                }
            }
            for range in &partition.acquired_records {
                for offset in range.first_offset..=range.last_offset {
                    assert!(
                        !history.accepted.contains(&offset),
                        "the accepted offset {offset} is back"
                    );
                    history.delivered.insert(offset);
                }
                batches.push(AcknowledgementBatch {
                    first_offset: range.first_offset,
                    last_offset: range.last_offset,
                    acknowledge_types: vec![if self.world.once_in(5) { RELEASE } else { ACCEPT }],
                    ..Default::default()
                });
            }

            result(partition.error_code, ()).ok()?;
            if batches.is_empty() {
                let lost: Vec<_> = written.difference(&history.delivered).collect();
                assert!(
                    !is_calm || lost.is_empty(),
                    "the share group has lost the offsets {lost:?}"
                );
                break;
            }
        }
        is_calm.then_some(())
    }

    /// The offsets that producers have been told of.
    fn written(&self) -> BTreeSet<i64> {
        let history = self.world.history();
        history.acknowledged.iter().filter(|it| it.0 == PLACE).map(|it| it.1).collect()
    }

    fn fetch(&self, epoch: i32, batches: &[AcknowledgementBatch]) -> ShareFetchRequest {
        let partition = FetchPartition {
            partition_index: PLACE.1,
            acknowledgement_batches: batches.to_vec(),
            ..Default::default()
        };
        ShareFetchRequest {
            group_id: Some(GROUP.into()),
            member_id: Some("only".into()),
            share_session_epoch: epoch,
            max_wait_ms: WAIT_MS.into(),
            max_records: self.world.one_of(&[5, 50]),
            batch_size: 3,
            topics: vec![FetchTopic {
                topic_id: self.topic_id,
                partitions: vec![partition],
                ..Default::default()
            }],
            ..Default::default()
        }
    }
}
