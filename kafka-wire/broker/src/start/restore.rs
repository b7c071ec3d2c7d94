//! Detects a restore at startup, and fences the transactional producers and group members from
//! before it.

use tracing::{info, warn};

use super::retry_startup_step;
use crate::broker::BrokerInner;
use crate::error::Error;
use crate::metadata::Metadata;
use crate::metadata::records::{Change, StartRecord};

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
pub(super) async fn fence_clients(broker: &BrokerInner) -> Result<(), Error> {
    let metadata = &broker.metadata;
    let is_restored = metadata.state().start.is_restored;
    if is_restored {
        let stall_timeout = metadata.storage.limits.start_timeout;
        broker.transactions.fence_all(stall_timeout).await?;
        // Even if the backup has no groups, a coordinator must expect the members that joined later.
        if broker.groups.ensure_topic().await.is_ok() {
            retry_startup_step(&metadata.storage, || broker.groups.load_all()).await?;
        }
        broker.groups.fence_all(stall_timeout).await?;
        update(metadata, |start| start.is_restored = false).await?;
        info!("fenced the transactional producers and group members from before the restore");
    }
    Ok(())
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
