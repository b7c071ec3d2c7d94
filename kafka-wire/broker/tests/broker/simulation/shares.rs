//! A share group member that often gives up on a fetch. Only a response that reaches it may use up
//! a delivery, and an accepted record must never be redelivered.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use kafka_wire::messages::share_fetch::{
    AcknowledgementBatch, AcquiredRecords, FetchPartition, FetchTopic, PartitionData,
};
use kafka_wire::messages::*;
use tokio::time::timeout;
use uuid::Uuid;

use super::history::{ORDERS, Place, TRIMMED};
use super::link::Link;
use super::world::World;
use crate::support::{metadata, result, share_from_the_start, share_join};

const GROUP: &str = "share";
const PLACES: [Place; 3] = [ORDERS[0], ORDERS[1], TRIMMED];
const ACCEPT: i8 = 1;
const RELEASE: i8 = 2;

/// The default of `group.share.delivery.count.limit`.
const DELIVERY_LIMIT: i16 = 5;
/// Longer than a lock, so that a fetch without records proves that none is left.
const LAST_WAIT_MS: u16 = 35_000;

type Acknowledgements = BTreeMap<Place, Vec<AcknowledgementBatch>>;

struct Member {
    world: Arc<World>,
    topics: BTreeMap<Uuid, &'static str>,
}

pub(super) async fn run(world: Arc<World>) {
    let topics = join(&mut Link::new(&world)).await;
    let member = Member { world, topics };
    while member.session().await.is_none() {
        member.world.pause(1..500).await;
    }
    assert!(!member.world.history().accepted.is_empty(), "the share group has accepted nothing");
}

/// Creates the group, and returns its topics by id.
async fn join(link: &mut Link) -> BTreeMap<Uuid, &'static str> {
    let alter = share_from_the_start(GROUP);
    link.send_with_retries(&alter, 1, |it| result(it.responses[0].error_code, ())).await.unwrap();

    let mut heartbeat = share_join(GROUP, "only", ORDERS[0].0);
    heartbeat.subscribed_topic_names.as_mut().unwrap().push(TRIMMED.0.into());
    link.send_with_retries(&heartbeat, 1, |it| result(it.error_code, ())).await.unwrap();

    let mut topics = BTreeMap::new();
    for name in [ORDERS[0].0, TRIMMED.0] {
        let id = |it: MetadataResponse| result(it.topics[0].error_code, it.topics[0].topic_id);
        topics.insert(link.send_with_retries(&metadata(name), 12, id).await.unwrap(), name);
    }
    topics
}

impl Member {
    /// Fetches until something fails, or until no record is left after the trouble.
    async fn session(&self) -> Option<()> {
        let is_calm = !self.world.has_trouble();
        let wait_ms = if is_calm { LAST_WAIT_MS } else { 500 };
        let mut client = self.world.connect()?;
        let mut batches = Acknowledgements::new();
        for epoch in 0.. {
            let written = self.written();
            client.queue(&self.fetch(epoch, wait_ms, &batches), 2);
            let response = timeout(self.patience(), client.receive::<ShareFetchRequest>(2)).await;
            let Ok(response) = response else {
                // A response that was sent in the same instant counts, so the member must see it.
                let mut client = client.half_close().await;
                let last =
                    timeout(Duration::from_millis(1), client.receive::<ShareFetchRequest>(2));
                self.record(&last.await.ok()??, &batches);
                return None;
            };

            let response = response?;
            self.record(&response, &batches);
            result(response.error_code, ()).ok()?;
            if self.partitions(&response).any(|(_, data)| data.error_code.is_error()) {
                return None;
            }
            batches.clear();
            for (place, data) in self.partitions(&response) {
                for range in &data.acquired_records {
                    batches.entry(place).or_default().push(self.acknowledgement(place, range));
                }
            }
            // A member that is over its quota gets an empty response without the wait.
            if batches.is_empty() && is_calm && response.throttle_time_ms == 0 {
                self.check_finished(&written);
                break;
            }
            if batches.is_empty() && !self.world.has_trouble() {
                return None;
            }
        }
        Some(())
    }

    /// How long to wait for a response. It can be less than one store call takes.
    fn patience(&self) -> Duration {
        let world = &self.world;
        match world.has_trouble() {
            true if world.once_in(3) => world.time(0..world.latency * 3),
            true => Duration::from_secs(3),
            false => Duration::from_millis(u64::from(LAST_WAIT_MS) * 2),
        }
    }

    /// Checks a response against the history, and adds it. `batches` were in its request.
    fn record(&self, response: &ShareFetchResponse, batches: &Acknowledgements) {
        let mut history = self.world.history();
        for (place, data) in self.partitions(response) {
            for batch in batches.get(&place).into_iter().flatten() {
                if batch.acknowledge_types == [ACCEPT] && !data.acknowledge_error_code.is_error() {
                    let offsets = batch.first_offset..=batch.last_offset;
                    history.accepted.extend(offsets.map(|offset| (place, offset)));
                }
            }
            for range in &data.acquired_records {
                for record in (range.first_offset..=range.last_offset).map(|it| (place, it)) {
                    assert!(!history.accepted.contains(&record), "the accepted {record:?} is back");
                    let responses = history.delivered.entry(record).or_default();
                    *responses += 1;
                    assert!(
                        range.delivery_count <= *responses,
                        "{record:?} has used {} deliveries in {responses} responses",
                        range.delivery_count
                    );
                }
            }
        }
    }

    /// Releases a few records every time, so that they reach the delivery limit.
    fn acknowledgement(&self, place: Place, range: &AcquiredRecords) -> AcknowledgementBatch {
        let AcquiredRecords { first_offset, last_offset, .. } = *range;
        let releases = first_offset % 32 == 7 || self.world.once_in(5);
        if !releases {
            let records = (first_offset..=last_offset).map(|offset| (place, offset));
            self.world.history().maybe_accepted.extend(records);
        }
        let acknowledge_types = vec![if releases { RELEASE } else { ACCEPT }];
        AcknowledgementBatch { first_offset, last_offset, acknowledge_types, ..Default::default() }
    }

    /// The group is done with `written`, so each record was accepted, deleted or archived.
    fn check_finished(&self, written: &BTreeSet<(Place, i64)>) {
        let history = self.world.history();
        for record @ (place, offset) in written.difference(&history.maybe_accepted) {
            let responses = history.delivered.get(record).copied().unwrap_or(0);
            assert!(
                responses >= DELIVERY_LIMIT || (*place == TRIMMED && *offset < history.trimmed.1),
                "the share group has archived {record:?} after {responses} responses"
            );
        }
    }

    /// The records that producers have been told of.
    fn written(&self) -> BTreeSet<(Place, i64)> {
        let history = self.world.history();
        let records = history.acknowledged.iter().map(|(place, offset, _)| (*place, *offset));
        records.filter(|(place, _)| PLACES.contains(place)).collect()
    }

    fn partitions<'a>(
        &'a self,
        response: &'a ShareFetchResponse,
    ) -> impl Iterator<Item = (Place, &'a PartitionData)> {
        response.responses.iter().flat_map(|topic| {
            let name = self.topics[&topic.topic_id];
            topic.partitions.iter().map(move |data| ((name, data.partition_index), data))
        })
    }

    fn fetch(&self, epoch: i32, wait_ms: u16, batches: &Acknowledgements) -> ShareFetchRequest {
        let topics = self.topics.iter().map(|(&topic_id, name)| {
            let partitions = PLACES.iter().filter(|it| it.0 == *name).map(|place| FetchPartition {
                partition_index: place.1,
                acknowledgement_batches: batches.get(place).cloned().unwrap_or_default(),
                ..Default::default()
            });
            FetchTopic { topic_id, partitions: partitions.collect(), ..Default::default() }
        });
        ShareFetchRequest {
            group_id: Some(GROUP.into()),
            member_id: Some("only".into()),
            share_session_epoch: epoch,
            max_wait_ms: wait_ms.into(),
            max_records: self.world.one_of(&[5, 50]),
            batch_size: 3,
            topics: topics.collect(),
            ..Default::default()
        }
    }
}
