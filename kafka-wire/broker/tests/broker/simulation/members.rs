//! A member of a consumer group and one of a classic group, which commit offsets and read them back.

use std::sync::Arc;

use kafka_wire::messages::join_group::JoinGroupRequestProtocol;
use kafka_wire::messages::{
    ConsumerGroupHeartbeatRequest, JoinGroupRequest, OffsetCommitRequest, SyncGroupRequest,
};
use kafka_wire::{ErrorCode, KafkaString};

use super::history::ORDERS;
use super::link::{Link, is_retried};
use super::world::World;
use crate::support::{commit, fetched_offset, offset_fetch, result};

/// A member's id, and its generation or epoch.
type Member = (KafkaString, i32);

pub(super) async fn run(world: Arc<World>, number: usize) {
    let (group, place) = (["classic", "consumer"][number], ORDERS[number]);
    let key = (group.to_owned(), place);
    let (mut link, mut reader) = (Link::new(&world), Link::new(&world));
    let (mut member, mut offset, mut last_commits) =
        (None, i64::from(world.history().first_number()), 0);
    while last_commits < 2 {
        world.pause(0..500).await;
        let Some((member_id, epoch)) = member.clone() else {
            member = if number == 0 {
                join_classic(&mut link).await
            } else {
                join_consumer(&mut link).await
            }
            .ok();
            continue;
        };

        // Until it is acknowledged, it may or may not count.
        offset += 1;
        world.history().offsets.entry(key.clone()).or_default().unanswered.insert(offset);
        let request = OffsetCommitRequest {
            member_id,
            generation_id_or_member_epoch: epoch,
            ..commit(group, place, offset)
        };
        match link
            .send_once(&request, 9, |it| result(it.topics[0].partitions[0].error_code, ()))
            .await
        {
            Ok(()) => {
                let mut history = world.history();
                let possible = history.offsets.get_mut(&key).unwrap();
                possible.unanswered.remove(&offset);
                possible.acknowledged = Some(offset);
                last_commits += u32::from(!world.has_trouble());
            }
            Err(code) if is_retried(code) => {}
            Err(_) => member = None,
        }

        let found =
            reader.send_once(&offset_fetch(group, place), 7, |it| fetched_offset(&it)).await;
        assert_ne!(found, Err(ErrorCode::NOT_COORDINATOR), "librdkafka would not retry");
        if let Ok(found) = found {
            assert!(world.history().offsets[&key].has(found), "{group} has the offset {found}");
        }
    }
}

async fn join_classic(link: &mut Link) -> Result<Member, ErrorCode> {
    let join = JoinGroupRequest {
        group_id: "classic".into(),
        // A static member replaces its former self, so that it waits for no session to end.
        group_instance_id: Some("only".into()),
        session_timeout_ms: 30_000,
        rebalance_timeout_ms: 1000,
        protocol_type: "custom".into(),
        protocols: vec![JoinGroupRequestProtocol { name: "any".into(), ..Default::default() }],
        ..Default::default()
    };
    let member = link
        .send_with_retries(&join, 5, |it| result(it.error_code, (it.member_id, it.generation_id)))
        .await?;

    let (member_id, generation_id) = member.clone();
    let sync = SyncGroupRequest {
        group_id: join.group_id,
        member_id,
        generation_id,
        ..Default::default()
    };
    link.send_with_retries(&sync, 3, |it| result(it.error_code, ())).await.map(|()| member)
}

async fn join_consumer(link: &mut Link) -> Result<Member, ErrorCode> {
    let heartbeat = ConsumerGroupHeartbeatRequest {
        group_id: "consumer".into(),
        member_id: "only".into(),
        rebalance_timeout_ms: 10_000,
        subscribed_topic_names: Some(vec!["orders".into()]),
        topic_partitions: Some(Vec::new()),
        ..Default::default()
    };
    link.send_with_retries(&heartbeat, 1, |it| {
        result(it.error_code, ("only".into(), it.member_epoch))
    })
    .await
}
