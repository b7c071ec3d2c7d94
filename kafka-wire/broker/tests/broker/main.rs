//! Tests the broker through its public API and through clients, as one binary.
#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "tests fail by panicking")]

mod acls;
mod age;
mod background;
#[allow(unreachable_pub, reason = "other tests share this file")]
#[path = "../../../../tests/support/batch_checksum.rs"]
mod batch_checksum;
mod calls;
mod cleaning;
mod consumers;
mod contract;
mod corruption;
mod costs;
#[allow(dead_code, unreachable_pub, reason = "other tests share this file")]
#[path = "../../../../tests/support/counting.rs"]
mod counting;
mod cursors;
mod delays;
mod delegation;
mod embedding;
mod events;
mod failures;
mod forgetful;
mod format;
mod growth;
mod guide;
mod index_shrinking;
mod invariants;
mod lease;
mod lookups;
mod markers;
mod memory;
mod probe;
mod quotas;
mod read_shares;
mod reading;
mod recompression;
mod remote;
mod repeats;
mod restores;
mod retries;
mod round_trips;
mod runtimes;
mod safeguards;
#[path = "../../../../tests/support/seeded.rs"]
mod seeded;
mod sequences;
mod shares;
mod simulation;
mod startup;
mod status;
mod support;
mod threads;
mod topic_configs;
mod unacknowledged;
mod users;
mod validator;

#[global_allocator]
static ALLOCATOR: counting::Counting = counting::Counting;
