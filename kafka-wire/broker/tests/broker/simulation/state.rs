//! The broker's state other than records, and the logs that remain in storage.

use std::sync::Arc;

use kafka_broker::LogName;
use kafka_wire::messages::*;
use kafka_wire::{ApiVersion, ErrorCode};

use super::admin::id_of;
use super::history::{Place, TRIMMED};
use super::link::Link;
use super::retention::offset;
use super::world::World;
use crate::support::{Sendable, all_acls, offset_fetch, result};

/// Kafka's numbers for the configs of topics and of groups, and for the source of a topic's own config.
const TOPIC: i8 = 2;
const GROUP: i8 = 32;
const SET_ON_TOPIC: i8 = 1;

/// The state as lines of text.
pub(super) async fn describe(world: &Arc<World>) -> Vec<String> {
    let link = &mut Link::new(world);
    let mut lines = Vec::new();
    for topic in all_topics(link).await {
        lines.push(format!("{:?} {} {}", topic.name, topic.topic_id, topic.partitions.len()));
        let resource = describe_configs::DescribeConfigsResource {
            resource_type: TOPIC,
            resource_name: topic.name.unwrap(),
            configuration_keys: None,
            ..Default::default()
        };
        let request = DescribeConfigsRequest { resources: vec![resource], ..Default::default() };
        let mut described =
            query(link, &request, 4, |it| it.results[0].error_code).await.results.remove(0);
        described.configs.retain(|config| config.config_source == SET_ON_TOPIC);
        lines.push(format!("{described:?}"));
    }
    let quotas = query(link, &DescribeClientQuotasRequest::default(), 1, |it| it.error_code).await;
    lines.extend(quotas.entries.iter().flatten().map(|quota| format!("{quota:?}")));

    let acls = query(link, &all_acls(), 3, |it| it.error_code).await.resources;
    lines.extend(acls.iter().map(|acl| format!("{acl:?}")));
    let users =
        query(link, &DescribeUserScramCredentialsRequest::default(), 0, |it| it.error_code).await;
    lines.extend(users.results.iter().map(|user| format!("{user:?}")));
    let request = ListConfigResourcesRequest { resource_types: vec![GROUP], ..Default::default() };
    let configs = query(link, &request, 1, |it| it.error_code).await.config_resources;
    lines.extend(configs.iter().map(|config| format!("{config:?}")));
    let transactions =
        query(link, &ListTransactionsRequest::default(), 0, |it| it.error_code).await;
    lines.extend(transactions.transaction_states.iter().map(|it| format!("{it:?}")));

    // A group without members and offsets is not always stored, so only its offsets count.
    for group in query(link, &ListGroupsRequest::default(), 5, |it| it.error_code).await.groups {
        let request = OffsetFetchRequest { topics: None, ..offset_fetch(&group.group_id, TRIMMED) };
        let offsets = link.send_with_retries(&request, 7, Ok).await.unwrap().topics;
        lines.extend(offsets.iter().map(|topic| format!("{} {topic:?}", group.group_id)));
    }
    lines.sort();
    lines
}

pub(super) async fn until_transactions_end(world: &Arc<World>) {
    let state_filters = ["Ongoing", "PrepareCommit", "PrepareAbort"].map(Into::into).into();
    let request = ListTransactionsRequest { state_filters, ..Default::default() };
    let link = &mut Link::new(world);
    while !query(link, &request, 0, |it| it.error_code).await.transaction_states.is_empty() {
        world.pause(500..1000).await;
    }
}

/// No deleted topic has left a log, and the storage was told of all deleted records.
pub(super) async fn check_logs(world: &Arc<World>) {
    let link = &mut Link::new(world);
    let topics = all_topics(link).await;
    let (trimmed, start) = (log_of(link, TRIMMED).await, offset(link, TRIMMED, -2).await);

    let disk = world.disk();
    for name in disk.logs.keys().map(LogName::as_str).filter(|it| !it.starts_with("metadata")) {
        let has_topic = topics.iter().any(|it| name.starts_with(&it.topic_id.simple().to_string()));
        assert!(has_topic, "the log {name} is left over");
    }
    assert_eq!(disk.logs[&trimmed].trimmed, start, "deleted records are still stored");
}

pub(super) async fn log_of(link: &mut Link, (topic, index): Place) -> LogName {
    LogName::new(&format!("{}-{index}", id_of(link, topic).await.simple())).unwrap()
}

async fn all_topics(link: &mut Link) -> Vec<metadata::MetadataResponseTopic> {
    let request = MetadataRequest { topics: None, ..Default::default() };
    query(link, &request, 13, |it| it.error_code).await.topics
}

async fn query<M: Sendable>(
    link: &mut Link,
    request: &M,
    version: ApiVersion,
    code: impl Fn(&M::Response) -> ErrorCode,
) -> M::Response {
    link.send_with_retries(request, version, |it| result(code(&it), it)).await.unwrap()
}
