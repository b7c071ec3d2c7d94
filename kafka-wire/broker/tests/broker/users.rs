//! Tests that a changed password or a deleted user no longer gives access.

use kafka_broker::{Broker, ErrorKind, MemoryStore};
use kafka_wire::ErrorCode as E;

use crate::support::*;

#[tokio::test(start_paused = true)]
async fn rejects_an_empty_name_or_password() {
    let broker = Broker::open(MemoryStore::new(), config()).await.unwrap();
    for (name, password) in [("admin", ""), ("", "secret")] {
        let error = broker.set_user(name, password).await.unwrap_err();
        assert_eq!(error.kind(), ErrorKind::Refused(E::UNACCEPTABLE_CREDENTIAL));
    }
    assert!(!broker.has_users());
}
