//! Audit logging for metadata changes. Client-supplied text appears only in structured fields, and
//! secrets are never logged.

use std::collections::{BTreeMap, VecDeque};
use std::net::SocketAddr;

use bytes::Bytes;
use kafka_coordinator::Record;
use kafka_wire::Base64Uuid;
use kafka_wire::internal::{is_local, is_secret_config, truncated};
use kafka_wire::logs::LogRecords;
use kafka_wire::messages::{ClientQuotaRecord, ConfigRecord, TopicRecord};
use kafka_wire::records::{Decompressor, RecordBatch};
use kafka_wire::server::Context;
use tracing::{Level, enabled, info};
use uuid::Uuid;

use super::records::{Change, NO_USER};
use super::state::State;
use crate::access::acls::{ALLOW, Acl, PREFIXED, principal};
use crate::configs::Resource;
use crate::runtime::locks::Lock;

/// Kafka's names for ACL resource types and operations, in wire value order.
const RESOURCES: &str = "Unknown Any Topic Group Cluster TransactionalId DelegationToken User";
const OPERATIONS: &str = "Unknown Any All Read Write Create Delete Alter Describe ClusterAction \
    DescribeConfigs AlterConfigs IdempotentWrite CreateTokens DescribeTokens TwoPhaseCommit";

/// The clients that made the pending metadata changes, in log order. Each change is identified by
/// the value of its first record, because it has no offset until it is written.
#[derive(Default)]
pub(super) struct Authors(Lock<VecDeque<(Bytes, Author)>>);

struct Author {
    principal: String,
    peer: SocketAddr,
}

/// Same as `info!`, with the fields `by` and `peer` if a client has made the change.
macro_rules! changed {
    ($author:expr, $message:expr, $($field:tt)*) => {
        info!(
            $($field)*,
            by = $author.map(|author| truncated(&author.principal)),
            peer = $author.map(|author| tracing::field::display(author.peer)),
            "{}",
            $message
        )
    };
}

impl Authors {
    pub(super) fn note(&self, records: &[Record], context: &Context) {
        if let Some(first) = records.first().and_then(|record| record.value.clone())
            && !is_local(context)
        {
            let author = Author { principal: principal(context), peer: context.peer() };
            self.0.lock().push_back((first, author));
        }
    }

    /// Discards the authors of failed writes. Call this only after every stored change has been
    /// logged.
    pub(super) fn forget_lost(&self) {
        self.0.lock().clear();
    }

    fn take(&self, first: &[u8]) -> Option<Author> {
        let mut waiting = self.0.lock();
        let position = waiting.iter().position(|(value, _)| *value == first)?;
        waiting.drain(..=position).next_back().map(|(_, author)| author)
    }
}

/// Writes audit log entries for a stored batch of metadata changes. `state` is the metadata before
/// the batch is applied.
pub(super) fn announce(state: &State, batch: &RecordBatch<'_>, authors: &Authors) {
    let mut decompressor = Decompressor::default();
    let Ok(records) = batch.records(&mut decompressor) else { return };
    let mut values = records.iter().filter_map(|record| record.ok()?.value).peekable();
    let author = values.peek().and_then(|first| authors.take(first));
    let author = author.as_ref();
    if !enabled!(Level::INFO) {
        return;
    }
    let changes = values.filter_map(|value| Change::from_slices(None, Some(value)).ok());

    // Summarize partition records as a count per topic instead of logging each one.
    let mut counts = BTreeMap::new();
    let mut others = Vec::new();
    for change in changes {
        match change.record {
            Change::Partition(record) => {
                counts.insert(record.topic_id, record.partition_id + 1);
            }
            other => others.push(other),
        }
    }
    for (id, &partitions) in &counts {
        let grown =
            name(state, *id).filter(|topic| state.topics.partition(topic, partitions - 1).is_err());
        if let Some(topic) = grown {
            changed!(author, "added partitions to a topic", topic, partitions);
        }
    }
    others.iter().for_each(|change| announce_one(state, change, &counts, author));
}

fn announce_one(
    state: &State,
    change: &Change,
    counts: &BTreeMap<Uuid, i32>,
    author: Option<&Author>,
) {
    match change {
        Change::Topic(TopicRecord { name, topic_id, .. }) => {
            let id = Base64Uuid(*topic_id);
            let partitions = counts.get(topic_id);
            changed!(author, "created a topic", topic = name.as_str(), %id, partitions);
        }
        Change::RemoveTopic(record) => {
            let id = Base64Uuid(record.topic_id);
            changed!(author, "deleted a topic", topic = name(state, record.topic_id), %id);
        }
        Change::LogStart(record) => {
            let old = state.topics.partition_by_id(record.topic_id, record.partition_id);
            if old.is_ok_and(|old| old.start.offset < record.offset) {
                let topic = name(state, record.topic_id);
                let partition = record.partition_id;
                changed!(author, "deleted old records", topic, partition, start = record.offset);
            }
        }
        Change::Compacted(record) => {
            let topic = name(state, record.topic_id);
            let partition = record.partition_id;
            info!(topic, partition, end = record.offset, "compacted a partition");
        }

        Change::Config(config) => announce_config(config, author),
        Change::Quota(quota) => announce_quota(quota, author),
        Change::Acl(acl) => announce_acl(&acl.into(), "created an ACL", author),
        Change::RemoveAcl(removed) => {
            if let Some(acl) = state.permissions.acls.by_id.get(&removed.id) {
                announce_acl(acl, "deleted an ACL", author);
            }
        }
        Change::Scram(record) => {
            let mechanism = scram(record.mechanism);
            changed!(author, "set a password", user = truncated(&record.name), mechanism);
        }
        Change::RemoveScram(record) if record.name != NO_USER => {
            let mechanism = scram(record.mechanism);
            changed!(author, "deleted a password", user = truncated(&record.name), mechanism);
        }
        _ => {}
    }
}

fn announce_config(record: &ConfigRecord, author: Option<&Author>) {
    let Ok(resource) = Resource::of(record.resource_type) else { return };
    let name = truncated(&record.resource_name);
    let config = truncated(&record.name);
    match record.value.as_deref() {
        Some(value) => {
            // A logger's value is a validated log level.
            let is_shown = resource == Resource::Logger || !is_secret_config(&record.name);
            let value = is_shown.then(|| truncated(value));
            changed!(author, "set a config", ?resource, name, config, value);
        }
        None => changed!(author, "deleted a config", ?resource, name, config),
    }
}

fn announce_quota(record: &ClientQuotaRecord, author: Option<&Author>) {
    let parts = record
        .entity
        .iter()
        .map(|part| (&*part.entity_type, part.entity_name.as_deref().map(truncated)));
    let entity = BTreeMap::from_iter(parts);
    let quota = record.key.as_str();
    match record.remove {
        true => changed!(author, "deleted a quota", ?entity, quota),
        false => changed!(author, "set a quota", ?entity, quota, value = record.value),
    }
}

fn announce_acl(acl: &Acl, message: &str, author: Option<&Author>) {
    let word = |words: &'static str, number| words.split(' ').nth(usize::try_from(number).ok()?);
    changed!(
        author,
        message,
        principal = truncated(&acl.principal),
        host = truncated(&acl.host),
        allow = acl.permission == ALLOW,
        operation = word(OPERATIONS, acl.operation),
        resource = word(RESOURCES, acl.resource_type),
        name = truncated(&acl.name),
        prefixed = acl.pattern == PREFIXED
    );
}

fn name(state: &State, id: Uuid) -> Option<&str> {
    state.topics.name_of(id).map(|name| name.as_str())
}

fn scram(mechanism: i8) -> &'static str {
    if mechanism == 1 { "SCRAM-SHA-256" } else { "SCRAM-SHA-512" }
}
