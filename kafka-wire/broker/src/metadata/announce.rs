//! Logs the changes of the metadata. A client's text is always a field, and a secret never is.

use std::collections::BTreeMap;

use kafka_wire::Base64Uuid;
use kafka_wire::logs::LogRecords;
use kafka_wire::messages::{ClientQuotaRecord, ConfigRecord, TopicRecord};
use kafka_wire::records::{Decompressor, RecordBatch};
use tracing::info;
use uuid::Uuid;

use super::records::Change;
use super::state::State;
use crate::access::acls::{ALLOW, Acl, PREFIXED};
use crate::configs::Resource;

/// Kafka's names for the numbers in an ACL.
const RESOURCES: &str = "Unknown Any Topic Group Cluster TransactionalId DelegationToken User";
const OPERATIONS: &str = "Unknown Any All Read Write Create Delete Alter Describe ClusterAction \
    DescribeConfigs AlterConfigs IdempotentWrite CreateTokens DescribeTokens TwoPhaseCommit";

/// Logs what a durable batch is about to change in `state`.
pub(super) fn announce(state: &State, batch: &RecordBatch<'_>) {
    let mut decompressor = Decompressor::default();
    let Ok(records) = batch.records(&mut decompressor) else { return };
    let values = records.iter().filter_map(|record| record.ok()?.value);
    let changes = values.filter_map(|value| Change::from_slices(None, Some(value)).ok());

    // A topic's partitions follow its record, and get no lines of their own.
    let mut counts = BTreeMap::new();
    let mut others = Vec::new();
    for change in changes {
        match change.record {
            Change::Partition(it) => drop(counts.insert(it.topic_id, it.partition_id + 1)),
            other => others.push(other),
        }
    }
    for (id, &partitions) in &counts {
        let grown =
            name(state, *id).filter(|it| state.topics.partition(it, partitions - 1).is_err());
        if let Some(topic) = grown {
            info!(topic, partitions, "added partitions to a topic");
        }
    }
    others.iter().for_each(|change| announce_one(state, change, &counts));
}

fn announce_one(state: &State, change: &Change, counts: &BTreeMap<Uuid, i32>) {
    match change {
        Change::Topic(TopicRecord { name, topic_id, .. }) => {
            let id = Base64Uuid(*topic_id);
            let partitions = counts.get(topic_id);
            info!(topic = name.as_str(), %id, partitions, "created a topic");
        }
        Change::RemoveTopic(it) => {
            info!(topic = name(state, it.topic_id), id = %Base64Uuid(it.topic_id), "deleted a topic");
        }
        Change::LogStart(it) => {
            let old = state.topics.partition_by_id(it.topic_id, it.partition_id);
            if old.is_ok_and(|old| old.start.offset < it.offset) {
                let topic = name(state, it.topic_id);
                let partition = it.partition_id;
                info!(topic, partition, start = it.offset, "deleted old records");
            }
        }
        Change::Compacted(it) => {
            let topic = name(state, it.topic_id);
            let partition = it.partition_id;
            info!(topic, partition, end = it.offset, "compacted a partition");
        }

        Change::Config(config) => announce_config(config),
        Change::Quota(quota) => announce_quota(quota),
        Change::Acl(acl) => announce_acl(&acl.into(), "created an ACL"),
        Change::RemoveAcl(removed) => {
            if let Some(acl) = state.rights.acls.by_id.get(&removed.id) {
                announce_acl(acl, "deleted an ACL");
            }
        }
        Change::Scram(it) => {
            info!(user = it.name.as_str(), mechanism = scram(it.mechanism), "set a password");
        }
        Change::RemoveScram(it) => {
            info!(user = it.name.as_str(), mechanism = scram(it.mechanism), "deleted a password");
        }
        _ => {}
    }
}

fn announce_config(record: &ConfigRecord) {
    let Ok(resource) = Resource::of(record.resource_type) else { return };
    let name = record.resource_name.as_str();
    let config = record.name.as_str();
    match record.value.as_deref() {
        Some(value) => {
            let value = resource.may_log(config).then_some(value);
            info!(?resource, name, config, value, "set a config");
        }
        None => info!(?resource, name, config, "deleted a config"),
    }
}

fn announce_quota(record: &ClientQuotaRecord) {
    let parts = record.entity.iter().map(|it| (&*it.entity_type, it.entity_name.as_deref()));
    let entity = BTreeMap::from_iter(parts);
    let quota = record.key.as_str();
    match record.remove {
        true => info!(?entity, quota, "deleted a quota"),
        false => info!(?entity, quota, value = record.value, "set a quota"),
    }
}

fn announce_acl(acl: &Acl, message: &str) {
    let word = |words: &'static str, number| words.split(' ').nth(usize::try_from(number).ok()?);
    info!(
        principal = acl.principal.as_str(),
        host = acl.host.as_str(),
        allow = acl.permission == ALLOW,
        operation = word(OPERATIONS, acl.operation),
        resource = word(RESOURCES, acl.resource_type),
        name = acl.name.as_str(),
        prefixed = acl.pattern == PREFIXED,
        "{message}"
    );
}

fn name(state: &State, id: Uuid) -> Option<&str> {
    state.topics.name_of(id).map(|name| name.as_str())
}

fn scram(mechanism: i8) -> &'static str {
    if mechanism == 1 { "SCRAM-SHA-256" } else { "SCRAM-SHA-512" }
}
