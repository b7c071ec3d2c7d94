//! What a process knows about its own previous broker when it reopens a restored store.

use std::sync::Arc;

use kafka_wire::KafkaString;
use uuid::Uuid;

use super::locks::Lock;

/// A broker's cluster id and epoch.
pub(crate) type Owner = (KafkaString, i64);

/// The log end offset of each partition that a broker has opened, by topic id and partition index.
pub(crate) type LogEnds = Vec<((Uuid, i32), i64)>;

/// A broker that has stopped because its store went back.
#[derive(Clone)]
pub(crate) struct Stopped {
    pub(crate) owner: Owner,
    /// `None` if the broker had not yet fenced the clients from before an earlier restore.
    pub(crate) log_ends: Option<LogEnds>,
}

/// The last broker that was opened with a clone of one `Config`, and that stopped because its store
/// went back. It has waited out all earlier leases, and its own has ended. So if the store still
/// names it as the last owner, no broker can be serving the store.
///
/// A fenced broker is never recorded, because a restored store may not name its successor.
#[derive(Clone, Default)]
pub(crate) struct Predecessor(Arc<Lock<Option<Stopped>>>);

impl Predecessor {
    pub(crate) fn set(&self, stopped: Stopped) {
        *self.0.lock() = Some(stopped);
    }

    /// Returns the predecessor if it is the store's last `owner`.
    pub(crate) fn get(&self, owner: &Owner) -> Option<Stopped> {
        self.0.lock().clone().filter(|stopped| stopped.owner == *owner)
    }
}
