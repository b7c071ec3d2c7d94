//! Tests the users in the fixtures of each stored format.

use std::assert_matches;

use kafka_broker::Broker;
use kafka_wire::sasl::Credentials;
use kafka_wire::sasl::ScramHash::{Sha256, Sha512};

use super::{BOTH, alter, deletion, hashes, open, set, snapshot_and_shut_down};
use crate::events::lines;
use crate::format::{dump, fixture};
use crate::probe::Probe;
use crate::support::shut_down;

/// The logs of a `sqlite_broker` 0.1.15. The users `snapshot-*` are in the metadata snapshot, and
/// the users `log-*` after it:
/// - `--first-user` created `*-unchanged` and `*-changed` with the password `old`;
/// - a client then set SCRAM-SHA-512 of `*-changed` to `new`;
/// - a client created both credentials of `*-client`.
const UNTAGGED: &str =
    concat!(env!("CARGO_MANIFEST_DIR"), "/tests/broker/store-1-users-untagged.bin");
const TAGGED: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/broker/store-1-users.bin");
const DELETED: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/broker/store-1-no-users.bin");
const DECOY: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/broker/store-1-decoy.bin");

#[tokio::test(start_paused = true)]
#[ignore = "writes the fixtures, which must stay as they are once they are released"]
async fn regenerate_the_user_fixtures() {
    for path in [TAGGED, DELETED] {
        let probe = Probe::default();
        let broker = open(probe.clone(), 1).await;
        broker.set_user("derived", "old").await.unwrap();
        if path == TAGGED {
            for hash in BOTH {
                set(&broker, "client", hash).await;
            }
        } else {
            alter(&broker, deletion("derived", Sha256)).await;
        }
        snapshot_and_shut_down(broker).await;
        dump(&probe, path).await;
    }
}

#[tokio::test(start_paused = true)]
#[ignore = "writes the fixture, which must stay as it is once it is released"]
async fn regenerate_the_decoy_fixture() {
    let probe = Probe::default();
    shut_down(open(probe.clone(), 1).await).await;
    dump(&probe, DECOY).await;
}

#[track_caller]
fn assert_warned_of(name: &str) {
    let warnings = Vec::from_iter(lines().into_iter().filter(|it| it.contains("credential")));
    assert_matches!(&warnings[..], [only] if only.contains(name));
}

async fn assert_after_change(broker: &Broker, name: &str, keeps_other: bool) {
    assert_eq!(hashes(broker, name), BOTH, "{name}");
    set(broker, name, Sha512).await;
    assert_eq!(hashes(broker, name).contains(&Sha256), keeps_other, "{name}");
}

#[tokio::test(start_paused = true)]
async fn fixtures_keep_credential_origins_and_deleted_users() {
    let broker = open(fixture(TAGGED).await, 2).await;
    assert_after_change(&broker, "derived", false).await;
    assert_after_change(&broker, "client", true).await;

    let broker = open(fixture(DELETED).await, 2).await;
    broker.create_first_user("derived", "old").await.unwrap();
    assert!(!broker.has_users());
}

/// If an upgrade changed only the salts of unknown users, it would reveal which users exist.
#[tokio::test(start_paused = true)]
async fn fixture_keeps_its_decoy_secret() {
    let broker = open(fixture(DECOY).await, 2).await;
    assert_eq!(&broker.decoy_secret().expose()[..], b"\x80\0\0\0\0\0\0\x01\0\0\0\0\0\0\0\x01");
}

#[tokio::test(start_paused = true)]
async fn older_releases_derived_credentials_are_recognized_in_the_log_or_by_password() {
    let store = fixture(UNTAGGED).await;
    lines();
    let broker = open(store.clone(), 1).await;
    assert_warned_of("log-changed");
    assert_eq!(hashes(&broker, "log-changed"), [Sha512]);

    for name in ["snapshot-unchanged", "snapshot-changed", "deleted"] {
        broker.create_first_user(name, "old").await.unwrap();
    }
    assert_warned_of("snapshot-changed");
    assert_eq!(hashes(&broker, "deleted"), []);
    snapshot_and_shut_down(broker).await;

    let broker = open(store, 2).await;
    for name in ["log-unchanged", "snapshot-unchanged"] {
        assert_after_change(&broker, name, false).await;
    }
    for name in ["log-client", "snapshot-client", "snapshot-changed"] {
        assert_after_change(&broker, name, true).await;
    }
}
