//! Scans all user partitions and marks their corrupt blocks as skipped. The metadata and
//! coordinator logs are scanned separately, when they are loaded.

use std::sync::Arc;

use kafka_wire::ErrorCode;
use tracing::{error, info};

use crate::error::{Error, ErrorKind};
use crate::log::PartitionLog;
use crate::log::handle::CorruptRange;
use crate::metadata::Metadata;
use crate::metadata::topics::{Topic, is_internal};

pub(crate) async fn skip_corrupt_ranges(metadata: Arc<Metadata>) {
    let names: Vec<_> = metadata.state().topics.by_name.keys().cloned().collect();
    let mut unchecked = 0;
    for name in names.iter().filter(|name| !is_internal(name)) {
        let count = metadata.state().topics.get(name).map_or(0, Topic::count);
        for index in 0..count {
            let checked = metadata.storage.retry(|| skip_in(&metadata, name, index)).await;
            // The topic may have been deleted meanwhile.
            let is_gone = |error: &Error| {
                error.kind() == ErrorKind::Refused(ErrorCode::UNKNOWN_TOPIC_OR_PARTITION)
            };
            if let Some(error) = checked.err().filter(|error| !is_gone(error)) {
                error!("corruption scan failed for {name}-{index}: {error}");
                unchecked += 1;
            }
        }
    }

    match unchecked {
        0 => info!("corruption scan finished; --skip-damaged is no longer needed"),
        _ => error!("could not scan {unchecked} partitions; restart with --skip-damaged again"),
    }
}

async fn skip_in(metadata: &Metadata, topic: &str, index: i32) -> Result<(), Error> {
    let (topic_id, log) = {
        let state = metadata.state();
        (state.topics.get(topic)?.id, Arc::clone(state.log(topic, index)?))
    };
    let found = corrupt_ranges(&log).await?;
    if found.is_empty() {
        return Ok(());
    }

    for CorruptRange { offsets, cause, .. } in &found {
        error!(
            "skipping corrupt offsets {offsets:?} of {topic}-{index} ({cause}). Their records are \
             lost; transactions with an unknown outcome are treated as aborted up to this point"
        );
    }
    let offsets: Vec<_> = found.into_iter().map(|corrupt| corrupt.offsets).collect();
    metadata.change(|draft| draft.skip(topic_id, index, &offsets)).await
}

async fn corrupt_ranges(log: &Arc<PartitionLog>) -> Result<Vec<CorruptRange>, Error> {
    log.load().await?;
    loop {
        let (start, end) = {
            let state = log.state();
            (state.start.offset, state.end.offset)
        };
        match log.find_corrupt_ranges(start..end).await {
            // Retention deleted records during the scan, so start over.
            Err(_) if log.state().start.offset > start => {}
            found => return found,
        }
    }
}
