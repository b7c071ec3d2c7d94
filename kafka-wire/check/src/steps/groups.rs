//! Fixtures for classic group members and committed offsets.

use std::time::Duration;

use kafka_wire::ErrorCode;

use super::logs::Partition;
use crate::field::Field;
use crate::request::{Request, Route, request};
use crate::session::{Kind, Pending, Session};
use crate::value::{NULL, Value, fields};

#[derive(Clone)]
pub(crate) struct Member {
    pub(crate) group: String,
    pub(crate) id: String,
    pub(crate) generation: i64,
    pub(crate) session_timeout_ms: i64,
}

/// Encodes a consumer protocol payload with no topics and `text` as its user data. The bytes are
/// valid as either a subscription or an assignment.
pub(crate) fn user_data(text: &str) -> Vec<u8> {
    let length =
        u32::try_from(text.len()).expect("the user data length should fit in a u32").to_be_bytes();
    [&[0; 6], length.as_slice(), text.as_bytes()].concat()
}

/// Builds the `protocols` field of a JoinGroup request. Each protocol carries its name as user
/// data.
pub(crate) fn protocols(names: &[&str]) -> Value {
    Value::Array(
        names.iter().map(|name| fields! { name: name, metadata: user_data(name) }).collect(),
    )
}

pub(crate) fn describe_group(group: &str) -> Request {
    request!(DESCRIBE_GROUPS { groups: [group] }).to(Route::Group(group.to_owned()))
}

pub(crate) fn delete_group(group: &str) -> Request {
    request!(DELETE_GROUPS { groups_names: [group] }).to(Route::Group(group.to_owned()))
}

impl Member {
    /// Returns a client that uses this member's group id but has not joined the group.
    pub(crate) fn outsider(&self) -> Self {
        Self { generation: -1, ..self.named("") }
    }

    /// Returns a copy of this member with a different member id.
    pub(crate) fn named(&self, id: &str) -> Self {
        Self { id: id.to_owned(), ..self.clone() }
    }

    /// Returns this member with the id and generation from a JoinGroup response, which must be
    /// successful.
    #[track_caller]
    pub(crate) fn after(&self, joined: &Field) -> Self {
        let generation = joined.ok().int("generation_id");
        Self { generation, ..self.named(&joined.text("member_id")) }
    }

    /// Returns a copy of this member with an id that the coordinator does not know.
    pub(crate) fn stranger(&self) -> Self {
        self.named("stranger")
    }

    pub(crate) fn route(&self) -> Route {
        Route::Group(self.group.clone())
    }

    pub(crate) fn join(&self) -> Request {
        request!(JOIN_GROUP {
            group_id: self.group,
            member_id: self.id,
            session_timeout_ms: self.session_timeout_ms,
            rebalance_timeout_ms: 45_000,
            protocol_type: "consumer",
            protocols: protocols(&["range"]),
        })
        .to(self.route())
    }

    /// Builds a JoinGroup request for a new client joining this member's group.
    pub(crate) fn newcomer(&self) -> Request {
        self.outsider().join()
    }

    /// Builds a SyncGroup request with an assignment for each of `members`. Each assignment carries
    /// the member's id as user data.
    pub(crate) fn sync(&self, members: &[&Self]) -> Request {
        let assignment =
            |member: &&Self| fields! { member_id: member.id, assignment: user_data(&member.id) };
        request!(SYNC_GROUP {
            group_id: self.group,
            member_id: self.id,
            generation_id: self.generation,
            protocol_type: "consumer",
            protocol_name: "range",
            assignments: members.iter().map(assignment).collect::<Vec<_>>(),
        })
        .to(self.route())
    }

    pub(crate) fn heartbeat(&self) -> Request {
        request!(HEARTBEAT {
            group_id: self.group,
            member_id: self.id,
            generation_id: self.generation
        })
        .to(self.route())
    }

    pub(crate) fn leave(&self) -> Request {
        let members = [fields! { member_id: self.id, group_instance_id: NULL }];
        request!(LEAVE_GROUP { group_id: self.group, member_id: self.id, members }).to(self.route())
    }

    pub(crate) fn commit(&self, partition: &Partition, offset: i64) -> Request {
        request!(OFFSET_COMMIT {
            group_id: self.group,
            member_id: self.id,
            generation_id_or_member_epoch: self.generation,
            topics: partition.offsets(offset),
        })
        .to(self.route())
    }

    pub(crate) fn delete_offset(&self, partition: &Partition) -> Request {
        let partitions = [fields! { partition_index: partition.index }];
        let topics = [fields! { name: partition.topic, partitions }];
        request!(OFFSET_DELETE { group_id: self.group, topics }).to(self.route())
    }

    pub(crate) fn fetch_offset(&self, partition: &Partition) -> Request {
        let Partition { topic, topic_id, index, .. } = partition;
        let topics = [fields! { name: topic, topic_id: topic_id, partition_indexes: [index] }];
        let group =
            fields! { group_id: self.group, member_id: NULL, member_epoch: -1, topics: topics };
        let topics = [fields! { name: topic, partition_indexes: [index] }];
        request!(OFFSET_FETCH { group_id: self.group, topics, groups: [group] }).to(self.route())
    }
}

impl Partition {
    /// Builds the `topics` field of a request that commits `offset` for this partition.
    pub(crate) fn offsets(&self, offset: i64) -> Value {
        let partition = fields! {
            partition_index: self.index,
            committed_offset: offset,
            committed_leader_epoch: -1,
            committed_metadata: "",
        };
        Value::Array(vec![
            fields! { name: self.topic, topic_id: self.topic_id, partitions: [partition] },
        ])
    }
}

impl Session<'_> {
    /// Returns a client with a fresh group id. It has not joined, so the group does not exist yet.
    pub(crate) fn outsider(&self) -> Member {
        self.client_of(self.name(Kind::Group))
    }

    /// Returns a client that uses the group id `group` but has not joined the group.
    pub(crate) fn client_of(&self, group: String) -> Member {
        let session_timeout_ms = self.session_timeout_ms();
        Member { group, id: String::new(), generation: -1, session_timeout_ms }
    }

    /// Sends a JoinGroup. If the broker responds with `MEMBER_ID_REQUIRED`, sends it again with the
    /// assigned member id.
    pub(crate) fn join(&self, request: Request) -> Field {
        let mut backoff = self.backoff();
        loop {
            let offer = self.send(request.clone());
            if offer.code() != ErrorCode::MEMBER_ID_REQUIRED {
                return offer;
            }

            // The broker may forget the id, and a client then starts again. Before 4.0, Kafka drops
            // every group without members and offsets whenever a topic is deleted.
            let response = self.send(request.clone().with("member_id", offer.get("member_id")));
            if response.code() != ErrorCode::UNKNOWN_MEMBER_ID || !backoff.pause() {
                return response;
            }
        }
    }

    /// Creates a group and returns its only member, which has joined but not yet sent SyncGroup.
    pub(crate) fn joined(&self) -> Member {
        let _step = self.step("joining a group");
        let client = self.outsider();
        client.after(&self.join(client.join()))
    }

    /// Creates a stable group and returns its only member.
    pub(crate) fn member(&self) -> Member {
        self.member_with(&|join| join)
    }

    pub(crate) fn member_with(&self, change: &dyn Fn(Request) -> Request) -> Member {
        let _step = self.step("joining a group");
        let client = self.outsider();
        let member = client.after(&self.join(change(client.join())));
        self.send(member.sync(&[&member])).ok();
        member
    }

    /// Sends a second client's `join`, and waits until `first` is notified of the rebalance.
    pub(crate) fn rebalance(&self, first: &Member, join: Request) -> Pending {
        let mut pending = self.start(join.clone());
        let mut backoff = self.backoff();
        loop {
            if pending.connection.responds_within(Duration::from_millis(5)) {
                let offer = pending.finish().error(ErrorCode::MEMBER_ID_REQUIRED);
                pending = self.start(join.clone().with("member_id", offer.get("member_id")));
            }

            let heartbeat = self.send(first.heartbeat());
            if heartbeat.code() != ErrorCode::NONE || !backoff.pause() {
                heartbeat.error(ErrorCode::REBALANCE_IN_PROGRESS);
                return pending;
            }
        }
    }

    /// Creates a group in mid-rebalance. Returns the first member, and a second client's JoinGroup
    /// that is waiting for the first to rejoin.
    pub(crate) fn rebalancing(&self) -> (Member, Pending) {
        let _step = self.step("adding a second member");
        let first = self.member();
        let second = self.rebalance(&first, first.newcomer());
        (first, second)
    }

    /// Creates a two-member group that is waiting for SyncGroup. Returns the leader and the
    /// follower, each with its JoinGroup response.
    pub(crate) fn pair(&self) -> [(Member, Field); 2] {
        let _step = self.step("adding a second member");
        let (first, second) = self.rebalancing();
        let responses = [self.send(first.join()), second.finish()];

        let mut pair = responses.map(|response| (first.after(&response), response));
        if pair[0].1.text("leader") != pair[0].0.id {
            pair.reverse();
        }
        pair
    }

    /// Creates a stable two-member group, and returns its leader and follower.
    pub(crate) fn stable_pair(&self) -> (Member, Member) {
        let _step = self.step("adding a second member");
        let [(leader, _), (follower, _)] = self.pair();
        let waiting = self.start(follower.sync(&[]));
        self.send(leader.sync(&[&leader, &follower])).ok();
        waiting.finish().ok();
        (leader, follower)
    }

    /// Sends a LeaveGroup for one member and returns that member's result, whether or not the API
    /// version batches members.
    #[track_caller]
    pub(crate) fn left(&self, request: Request) -> Field {
        let response = self.send(request);
        if response.has("members") && response.code() == ErrorCode::NONE {
            response.one("members")
        } else {
            response
        }
    }

    /// Sends an OffsetFetch for one group and returns that group's result, whether or not the API
    /// version batches groups.
    #[track_caller]
    pub(crate) fn offsets(&self, request: Request) -> Field {
        let response = self.send(request);
        if response.has("groups") { response.one("groups") } else { response }
    }

    /// Creates a topic and an empty group, and commits offset 7 for the topic's partition.
    pub(crate) fn group_with_offset(&self) -> (Member, Partition) {
        let _step = self.step("committing an offset");
        let client = self.outsider();
        let partition = self.partition();
        self.result(client.commit(&partition, 7)).ok();
        (client, partition)
    }

    /// Sends OffsetFetch for the group of `member`, and returns the response entry for `partition`.
    #[track_caller]
    pub(crate) fn committed(&self, member: &Member, partition: &Partition) -> Field {
        self.offsets(member.fetch_offset(partition)).ok().one("topics.partitions").ok()
    }
}
