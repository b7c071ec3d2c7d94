//! Lets a process reopen a restored store without waiting for its own lease to expire.

use std::sync::Arc;

use kafka_wire::KafkaString;

use super::locks::Lock;

/// A broker's cluster id and epoch.
pub(crate) type Owner = (KafkaString, i64);

/// The last broker that was opened with a clone of one `Config`, and that stopped because its store
/// went back. It has waited out all earlier leases, and its own has ended. So if the store still
/// names it as the last owner, no broker can be serving the store.
///
/// A fenced broker is never recorded, because a restored store may not name its successor.
#[derive(Clone, Default)]
pub(crate) struct Predecessor(Arc<Lock<Option<Owner>>>);

impl Predecessor {
    pub(crate) fn set(&self, owner: Owner) {
        *self.0.lock() = Some(owner);
    }

    pub(crate) fn is(&self, owner: &Owner) -> bool {
        self.0.lock().as_ref() == Some(owner)
    }
}
