//! A static member survives an outage, but its instance id never has two holders.

use kafka_coordinator::groups::Groups;
use kafka_wire::messages::sync_group::SyncGroupRequestAssignment;
use kafka_wire::messages::txn_offset_commit::{
    TxnOffsetCommitRequestPartition, TxnOffsetCommitRequestTopic,
};
use kafka_wire::messages::*;
use kafka_wire::{ErrorCode as E, KafkaString, version_prefixed};

use super::support::{Broker, commit, config, consumer_join, join, topic};

fn broker() -> Broker {
    Broker::new(config(), &[topic(0, 2)])
}

fn reload(broker: &mut Broker) {
    broker.groups = Groups::new(config(), 2);
    broker.groups.put_topic(topic(0, 2));
    broker.log.iter().for_each(|record| broker.groups.replay(record, None).unwrap());
}

/// A static member of the group `g` that uses the classic protocol.
struct Classic {
    id: KafkaString,
    generation: i32,
}

impl Classic {
    fn join(broker: &mut Broker) -> Self {
        let subscription =
            ConsumerProtocolSubscription { topics: vec!["t0".into()], ..Default::default() };
        let mut request = JoinGroupRequest { group_instance_id: instance(), ..join("g", 0) };
        let mut metadata = Vec::new();
        version_prefixed::encode(&subscription, 0, &mut metadata).unwrap();
        request.protocols[0].metadata = metadata.into();
        let response = broker.send(5, request);

        let member = Self { id: response.member_id, generation: response.generation_id };
        assert_eq!([response.error_code, member.sync(broker)], [E::NONE; 2]);
        member
    }

    fn sync(&self, broker: &mut Broker) -> E {
        let mut nothing = Vec::new();
        version_prefixed::encode(&ConsumerProtocolAssignment::default(), 0, &mut nothing).unwrap();
        let assignment = SyncGroupRequestAssignment {
            member_id: self.id.clone(),
            assignment: nothing.into(),
            ..Default::default()
        };
        let request = SyncGroupRequest {
            group_id: "g".into(),
            generation_id: self.generation,
            member_id: self.id.clone(),
            group_instance_id: instance(),
            assignments: vec![assignment],
            ..Default::default()
        };
        broker.send(3, request).error_code
    }

    fn heartbeat(&self, broker: &mut Broker) -> E {
        let request = HeartbeatRequest {
            group_id: "g".into(),
            generation_id: self.generation,
            member_id: self.id.clone(),
            group_instance_id: instance(),
            ..Default::default()
        };
        broker.send(3, request).error_code
    }

    fn commit(&self, broker: &mut Broker) -> E {
        broker.commit(OffsetCommitRequest {
            generation_id_or_member_epoch: self.generation,
            member_id: self.id.clone(),
            group_instance_id: instance(),
            ..commit("g", 0, 9, "")
        })
    }

    fn commit_in_transaction(&self, broker: &mut Broker) -> E {
        let partitions = vec![TxnOffsetCommitRequestPartition::default()];
        let topic =
            TxnOffsetCommitRequestTopic { name: "t0".into(), partitions, ..Default::default() };
        let request = TxnOffsetCommitRequest {
            group_id: "g".into(),
            generation_id_or_member_epoch: self.generation,
            member_id: self.id.clone(),
            group_instance_id: instance(),
            topics: vec![topic],
            ..Default::default()
        };
        broker.send(3, request).topics[0].partitions[0].error_code
    }

    /// Returns the codes of Heartbeat, SyncGroup and both commits, which must store nothing.
    fn rejections(&self, broker: &mut Broker) -> [E; 4] {
        let stored = broker.log.len();
        let requests = [Self::heartbeat, Self::sync, Self::commit, Self::commit_in_transaction];
        let codes = requests.map(|send| send(self, broker));
        assert_eq!(broker.log.len(), stored);
        codes
    }
}

fn instance() -> Option<KafkaString> {
    Some("i".into())
}

/// Adds a member that uses the consumer protocol, which converts the group.
fn upgrade(broker: &mut Broker) {
    assert_eq!(broker.send(1, consumer_join("g", "modern")).error_code, E::NONE);
}

fn heartbeat(broker: &mut Broker, id: &str, member_epoch: i32) -> ConsumerGroupHeartbeatResponse {
    let request = consumer_join("g", id);
    broker
        .send(1, ConsumerGroupHeartbeatRequest { member_epoch, instance_id: instance(), ..request })
}

/// librdkafka clears its id when its session times out, and `FENCED_INSTANCE_ID` would end it.
#[test]
fn classic_member_without_its_id_is_told_to_rejoin() {
    for is_mixed in [false, true] {
        let mut broker = broker();
        let member = Classic::join(&mut broker);
        if is_mixed {
            upgrade(&mut broker);
        }
        reload(&mut broker);

        for generation in [member.generation, -1] {
            let cleared = Classic { id: "".into(), generation };
            assert_eq!(cleared.rejections(&mut broker), [E::UNKNOWN_MEMBER_ID; 4]);
        }
        assert_eq!(Classic::join(&mut broker).commit(&mut broker), E::NONE);
    }
}

#[test]
fn replaced_classic_member_is_fenced() {
    let mut broker = broker();
    let old = Classic::join(&mut broker);
    let new = Classic::join(&mut broker);
    assert_eq!(old.rejections(&mut broker), [E::FENCED_INSTANCE_ID; 4]);
    assert_eq!(new.commit(&mut broker), E::NONE);

    // As in Kafka, a consumer group ignores the instance id of a commit.
    upgrade(&mut broker);
    let [fenced, unknown] = [E::FENCED_INSTANCE_ID, E::UNKNOWN_MEMBER_ID];
    assert_eq!(old.rejections(&mut broker), [fenced, fenced, unknown, unknown]);
}

#[test]
fn holder_of_an_instance_id_can_repeat_its_join() {
    let mut broker = broker();
    let joined = heartbeat(&mut broker, "a", 0);
    assert_eq!(joined.assignment.as_ref().unwrap().topic_partitions[0].partitions, [0, 1]);
    let stored = broker.log.len();

    assert_eq!(heartbeat(&mut broker, "a", 0), joined);
    reload(&mut broker);
    assert_eq!(heartbeat(&mut broker, "a", 0), joined);

    let wrong_epoch = heartbeat(&mut broker, "a", joined.member_epoch + 5);
    assert_eq!(wrong_epoch.error_code, E::FENCED_MEMBER_EPOCH);
    assert_eq!(heartbeat(&mut broker, "a", 0), joined);
    assert_eq!(broker.log.len(), stored);
}

#[test]
fn only_the_holder_of_an_instance_id_can_join_with_it() {
    let mut broker = broker();
    let first = heartbeat(&mut broker, "a", 0);
    assert_eq!(heartbeat(&mut broker, "b", 0).error_code, E::UNRELEASED_INSTANCE_ID);
    assert_eq!(heartbeat(&mut broker, "a", -2).error_code, E::NONE);

    // The successor misses its first response.
    for _ in 0..2 {
        assert_eq!(heartbeat(&mut broker, "b", 0).assignment, first.assignment);
    }
    assert_eq!(heartbeat(&mut broker, "a", 0).error_code, E::UNRELEASED_INSTANCE_ID);
    assert_eq!(heartbeat(&mut broker, "a", first.member_epoch).error_code, E::FENCED_INSTANCE_ID);
}
