//! Detects a restore at startup, and fences the transactional producers and group members from
//! before it.

use std::sync::Arc;

use kafka_coordinator::internal::uncommitted_partitions;
use tracing::{info, warn};

use super::retry_startup_step;
use crate::broker::BrokerInner;
use crate::coordinators::rejoins::Rejoins;
use crate::error::Error;
use crate::log::load_all;
use crate::metadata::Metadata;
use crate::metadata::records::{Change, StartRecord};
use crate::runtime::predecessor::LogEnds;
use crate::runtime::sync::with_timeout;

/// Stores the store's `identity`, and marks the store as restored if the identity has changed or
/// `is_restored` is set. Both are one write, so a crash cannot lose the detection.
pub(super) async fn detect(
    metadata: &Metadata,
    identity: &str,
    is_restored: bool,
) -> Result<(), Error> {
    let last = metadata.state().start.clone();
    let previous = last.store_identity.as_str();
    if previous == identity && !is_restored {
        return Ok(());
    }

    // An empty identity is unknown, for example in a store that release 0.1.15 wrote.
    let has_changed = previous != identity && !previous.is_empty() && !identity.is_empty();
    if has_changed {
        warn!(previous, identity, "the store was restored or moved, so it may have lost writes");
    }
    let is_restored = is_restored || has_changed;
    update(metadata, |start| {
        start.store_identity = identity.into();
        start.is_restored |= is_restored;
    })
    .await
}

/// If the store is marked as restored, fences all transactional producers and group members, and
/// clears the mark. Share groups keep their members, because the broker tracks their positions.
///
/// Members also stay if the store has everything that the last owner `served`, as after a planned
/// switchover.
pub(super) async fn fence_clients(
    broker: &BrokerInner,
    served: Option<LogEnds>,
) -> Result<(), Error> {
    let metadata = &broker.metadata;
    let is_restored = metadata.state().start.is_restored;
    if !is_restored {
        return Ok(());
    }

    let stall_timeout = metadata.storage.limits.start_timeout;
    let keeps_members = match served {
        Some(ends) => with_timeout(stall_timeout, reaches(metadata, ends)).await == Some(true),
        None => false,
    };
    broker.transactions.fence_all(stall_timeout).await?;
    if !keeps_members {
        // Even if the backup has no groups, a coordinator must expect the members that joined later.
        if broker.groups.ensure_topic().await.is_ok() {
            retry_startup_step(&metadata.storage, || broker.groups.load_all()).await?;
        }
        let services = broker.groups.services();
        let uncommitted =
            services.iter().flat_map(|it| it.with(|it, _| uncommitted_partitions(it)));
        let uncommitted = uncommitted.collect();
        broker.groups.fence_all(stall_timeout).await?;
        broker.rejoins.get_or_init(|| Rejoins::new(uncommitted));
    }
    update(metadata, |start| start.is_restored = false).await?;

    let members = if keeps_members { "" } else { " and group members" };
    info!("fenced the transactional producers{members} from before the restore");
    Ok(())
}

/// The highest positions that the consumers of a stopped broker can have, if that is known.
pub(super) fn log_ends(metadata: &Metadata) -> Option<LogEnds> {
    let state = metadata.state();
    let ends = state.topics.all_partitions().filter_map(|partition| {
        let end = partition.log_in_use()?.loaded().ok()?.end.offset;
        (end > 0).then_some(((partition.topic_id, partition.index), end))
    });
    (!state.start.is_restored).then(|| ends.collect())
}

/// Whether each of these partitions exists, and has at least that end offset.
async fn reaches(metadata: &Metadata, ends: LogEnds) -> bool {
    let find = |((id, index), end)| {
        let state = metadata.state();
        let log = state.topics.partition_by_id(id, index).ok()?.log(&metadata.storage);
        Some((Arc::clone(log), end))
    };
    let Some(logs) = ends.into_iter().map(find).collect::<Option<Vec<_>>>() else { return false };

    load_all(logs.iter().map(|(log, _)| Arc::clone(log)).collect::<Vec<_>>()).await;
    logs.iter().all(|(log, end)| log.loaded().is_ok_and(|state| state.end.offset >= *end))
}

async fn update(metadata: &Metadata, edit: impl Fn(&mut StartRecord)) -> Result<(), Error> {
    let write = || {
        metadata.change(|draft| {
            let mut start = draft.start.clone();
            edit(&mut start);
            draft.write(Change::Start(start));
        })
    };
    retry_startup_step(&metadata.storage, write).await
}
