//! Admin requests: listing, describing and deleting groups, and deleting offsets.

use std::collections::{BTreeSet, HashSet};

use kafka_wire::messages::delete_groups::DeletableGroupResult;
use kafka_wire::messages::list_groups::ListedGroup;
use kafka_wire::messages::offset_delete::{
    OffsetDeleteResponsePartition, OffsetDeleteResponseTopic,
};
use kafka_wire::messages::{
    ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse, DeleteGroupsRequest,
    DeleteGroupsResponse, DescribeGroupsRequest, DescribeGroupsResponse, ListGroupsRequest,
    ListGroupsResponse, OffsetDeleteRequest, OffsetDeleteResponse, consumer_group_describe,
    describe_groups,
};
use kafka_wire::{ApiVersion, ErrorCode, KafkaString};

use super::client::{Client, Resource};
use super::coordinator::Coordinator;
use super::group::{Group, Kind};
use super::offsets::{Place, find_partition, find_topic};

/// The first DescribeGroups version that returns an error for a group that does not exist
/// (KIP-1043).
const REPORTS_NOT_FOUND: ApiVersion = 6;

/// The `authorized_operations` bit field that allows every group operation: READ, DELETE, DESCRIBE,
/// DESCRIBE_CONFIGS and ALTER_CONFIGS (KIP-430).
const ALL_OPERATIONS: i32 = 1 << 3 | 1 << 6 | 1 << 8 | 1 << 10 | 1 << 11;
/// The sentinel value for authorized operations that were not requested.
const NO_OPERATIONS: i32 = i32::MIN;

impl Coordinator {
    pub(super) fn list(
        &self,
        client: &Client<'_>,
        request: &ListGroupsRequest,
    ) -> ListGroupsResponse {
        let lowercase = |filter: &[KafkaString]| -> HashSet<_> {
            filter.iter().map(|entry| entry.trim().to_ascii_lowercase()).collect()
        };
        let states = lowercase(&request.states_filter);
        let types = lowercase(&request.types_filter);
        let passes = |filter: &HashSet<String>, value: &str| {
            filter.is_empty() || filter.contains(&value.to_ascii_lowercase())
        };

        let listed = self.sorted_ids().into_iter().filter_map(|group_id| {
            client.admit(Resource::Group(&group_id)).ok()?;
            let group = self.groups.get(&group_id)?;
            let (group_type, protocol_type) = match &group.kind {
                Kind::Classic(group) => ("classic", group.protocol_type().clone()),
                Kind::Consumer(_) => ("consumer", "consumer".into()),
            };
            let state = group.summary().state.to_string();
            (passes(&states, &state) && passes(&types, group_type)).then(|| ListedGroup {
                group_id,
                protocol_type,
                group_state: state.into(),
                group_type: group_type.into(),
                ..Default::default()
            })
        });
        ListGroupsResponse { groups: listed.collect(), ..Default::default() }
    }

    fn find(&self, client: &Client<'_>, id: &str) -> Result<&Group, ErrorCode> {
        client.admit(Resource::Group(id))?;
        self.groups.get(id).ok_or(ErrorCode::GROUP_ID_NOT_FOUND)
    }

    pub(super) fn describe(
        &self,
        client: &Client<'_>,
        version: ApiVersion,
        request: DescribeGroupsRequest,
    ) -> DescribeGroupsResponse {
        let groups = distinct(request.groups).map(|group_id| {
            let mut described = describe_groups::DescribedGroup { group_id, ..Default::default() };
            match self.find(client, &described.group_id).map(|group| &group.kind) {
                Ok(Kind::Classic(group)) => described = group.describe(),
                Ok(Kind::Consumer(_)) | Err(ErrorCode::GROUP_ID_NOT_FOUND) => {
                    described.group_state = "Dead".into();
                    if version >= REPORTS_NOT_FOUND {
                        described.error_code = ErrorCode::GROUP_ID_NOT_FOUND;
                        described.error_message = Some("no classic group has this id".into());
                    }
                }
                Err(code) => described.error_code = code,
            }
            described.authorized_operations =
                operations(request.include_authorized_operations, described.error_code);
            described
        });
        DescribeGroupsResponse { groups: groups.collect(), ..Default::default() }
    }

    pub(super) fn describe_consumer_groups(
        &self,
        client: &Client<'_>,
        request: ConsumerGroupDescribeRequest,
    ) -> ConsumerGroupDescribeResponse {
        let groups = distinct(request.group_ids).map(|group_id| {
            let found = client.admit_named(&group_id).and_then(|()| {
                match self.groups.get(&group_id).map(|group| &group.kind) {
                    Some(Kind::Consumer(group)) => admit_topics(client, group.describe(&self.cx)),
                    _ => Err(ErrorCode::GROUP_ID_NOT_FOUND),
                }
            });
            let mut described = found.unwrap_or_else(|error_code| {
                let missing = error_code == ErrorCode::GROUP_ID_NOT_FOUND;
                let error_message = missing.then(|| "no consumer group has this id".into());
                consumer_group_describe::DescribedGroup {
                    group_id,
                    error_code,
                    error_message,
                    ..Default::default()
                }
            });
            described.authorized_operations =
                operations(request.include_authorized_operations, described.error_code);
            described
        });
        ConsumerGroupDescribeResponse { groups: groups.collect(), ..Default::default() }
    }

    pub(super) fn delete_groups(
        &mut self,
        client: &Client<'_>,
        request: DeleteGroupsRequest,
    ) -> DeleteGroupsResponse {
        let results = distinct(request.groups_names).map(|group_id| {
            let error_code = match self.find(client, &group_id) {
                Ok(group) if group.is_empty() => {
                    self.delete_group(&group_id);
                    ErrorCode::NONE
                }
                Ok(_) => ErrorCode::NON_EMPTY_GROUP,
                Err(code) => code,
            };
            DeletableGroupResult { group_id, error_code, ..Default::default() }
        });
        DeleteGroupsResponse { results: results.collect(), ..Default::default() }
    }

    /// Deletes a group that has no members, along with its offsets.
    pub(super) fn delete_group(&mut self, id: &KafkaString) {
        let Some(group) = self.groups.get(id) else { return };
        let places = group.offsets.places().cloned().collect();
        self.erase_offsets(id, places);
        if let Some(group) = self.groups.get(id) {
            group.erase(&mut self.cx);
        }
        self.forget(id);
    }

    pub(super) fn forget(&mut self, id: &KafkaString) {
        self.groups.remove(id);
        self.cx.retention_checks.cancel(id);
    }

    pub(super) fn delete_offsets(
        &mut self,
        client: &Client<'_>,
        request: OffsetDeleteRequest,
    ) -> OffsetDeleteResponse {
        let id = &request.group_id;
        let found = client.admit_named(id).and_then(|()| {
            let group = self.groups.get(id).ok_or(ErrorCode::GROUP_ID_NOT_FOUND)?;
            // For non-consumer protocols, the coordinator cannot tell which offsets are in use.
            let opaque = matches!(&group.kind, Kind::Classic(group) if !group.has_consumers());
            if opaque && !group.is_empty() { Err(ErrorCode::NON_EMPTY_GROUP) } else { Ok(group) }
        });
        let group = match found {
            Ok(group) => group,
            Err(error_code) => return OffsetDeleteResponse { error_code, ..Default::default() },
        };

        let mut places = BTreeSet::new();
        let mut delete = |place: Place| {
            if group.is_subscribed(&place.0) {
                return Err(ErrorCode::GROUP_SUBSCRIBED_TO_TOPIC);
            }
            if group.offsets.has(&place) {
                places.insert(place);
            }
            Ok(())
        };
        let topics = request.topics.into_iter().map(|requested| {
            let topic = find_topic(&self.cx.topics, client, &requested.name, None);
            let partitions = requested.partitions.iter().map(|partition| {
                let partition_index = partition.partition_index;
                let place = topic.and_then(|topic| find_partition(topic, partition_index));
                let error_code = ErrorCode::of(&place.and_then(&mut delete));
                OffsetDeleteResponsePartition { partition_index, error_code }
            });
            OffsetDeleteResponseTopic { partitions: partitions.collect(), name: requested.name }
        });
        let response = OffsetDeleteResponse { topics: topics.collect(), ..Default::default() };

        self.erase_offsets(id, places);
        response
    }
}

/// Fails if the group's assignments include a topic that the client may not describe.
fn admit_topics(
    client: &Client<'_>,
    group: consumer_group_describe::DescribedGroup,
) -> Result<consumer_group_describe::DescribedGroup, ErrorCode> {
    let assignments =
        group.members.iter().flat_map(|member| [&member.assignment, &member.target_assignment]);
    let topics = assignments.flat_map(|assignment| &assignment.topic_partitions);
    let names: BTreeSet<_> = topics.map(|topic| &topic.topic_name).collect();
    names.into_iter().try_for_each(|name| client.admit(Resource::Topic(name)))?;
    Ok(group)
}

/// Removes duplicate group ids, so that a client cannot inflate the response by repeating an id.
fn distinct(ids: Vec<KafkaString>) -> impl Iterator<Item = KafkaString> {
    let mut seen = HashSet::new();
    ids.into_iter().filter(move |id| seen.insert(id.clone()))
}

fn operations(is_requested: bool, code: ErrorCode) -> i32 {
    if is_requested && !code.is_error() { ALL_OPERATIONS } else { NO_OPERATIONS }
}
