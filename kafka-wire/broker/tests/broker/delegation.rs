//! Tests requests that the handler of another API delegates to the broker.

use kafka_broker::{Broker, Config, MemoryStore, Operation, Store};
use kafka_wire::messages::add_partitions_to_txn::AddPartitionsToTxnTransaction;
use kafka_wire::messages::leave_group::MemberIdentity;
use kafka_wire::messages::offset_fetch::{OffsetFetchRequestGroup, OffsetFetchRequestTopics};
use kafka_wire::messages::*;
use kafka_wire::server::{Context, Handle, Reply, Server};
use kafka_wire::{ErrorCode as E, KafkaMessage};

use crate::events::{assert_logged, lines};
use crate::quotas::with_quota;
use crate::reading::{fill, share_members};
use crate::support::*;

mod every_api;
mod private_api;
mod produce;

use private_api::delegate;

const FIRST: (&str, i32) = ("orders", 0);

/// A broker on which the group `billing` has committed offset 5.
async fn with_offset(store: impl Store, config: Config) -> Broker {
    let broker = with_orders(store, config).await;
    broker
        .commit_position("billing", &broker.topic("orders").await.unwrap(), 0, at_offset(5))
        .await
        .unwrap();
    broker
}

#[tokio::test(start_paused = true)]
async fn acls_deny_a_delegated_group_request_and_the_audit_log_has_the_clients_api() {
    let store = MemoryStore::new();
    let setup = with_offset(store.clone(), with_acls(config())).await;
    let mut grant = create_acl("billing");
    grant.creations[0].resource_type = 3;
    grant.creations[0].principal = "User:ANONYMOUS".into();
    grant.creations[0].operation = Operation::Read as i8;
    let mut describe = create_acl("orders").creations.remove(0);
    describe.principal = "User:ANONYMOUS".into();
    describe.operation = Operation::Describe as i8;
    grant.creations.push(describe);
    Client::of(&setup.server()).send(&grant, 2).await;
    shut_down(setup).await;

    let broker = Broker::open(store, config().set("authorizer.class.name", "a")).await.unwrap();
    lines();
    let delete = DeleteGroupsRequest { groups_names: vec!["billing".into()], ..Default::default() };
    let deleted = delegate(&broker, &delete, 2, 0).await.unwrap();
    assert_eq!(deleted.results[0].error_code, E::GROUP_AUTHORIZATION_FAILED);
    let committed = delegate(&broker, &commit("billing", FIRST, 9), 8, 0).await.unwrap();
    assert_eq!(committed.topics[0].partitions[0].error_code, E::TOPIC_AUTHORIZATION_FAILED);
    assert_logged(&[
        "INFO denied a request…operation=Delete resource=\"Group\"…30000…",
        "INFO denied a request…operation=Read resource=\"Topic\"…30000…",
    ]);

    let fetched = delegate(&broker, &offset_fetch("billing", FIRST), 7, 0).await.unwrap();
    assert_eq!(fetched_offset(&fetched), Ok(5));
}

/// Checks that `request` is rejected unless the context's version is in `works_in`.
async fn assert_form<M: Sendable>(request: M, version: i16, works_in: std::ops::Range<i16>) {
    let broker = with_offset(MemoryStore::new(), config()).await;
    transactional(&mut Client::of(&broker.server()), "app").await;
    for outer in [0, 2, 3, 4, 7, 8, 9, 10, 30] {
        let error = delegate(&broker, &request, version, outer).await.err();
        let expected = (!works_in.contains(&outer)).then_some(E::INVALID_REQUEST);
        assert_eq!(error, expected, "{} {version} in version {outer}", M::API_KEY);
    }
}

#[tokio::test(start_paused = true)]
async fn rejects_an_offset_fetch_that_the_contexts_version_would_ignore() {
    assert_form(offset_fetch("billing", FIRST), 7, 0..8).await;

    // Each version encodes either the name or the id.
    let topic_id = uuid::Uuid::from_u128(7);
    let topic = OffsetFetchRequestTopics { name: "orders".into(), topic_id, ..Default::default() };
    let topics = Some(vec![topic]);
    let group =
        OffsetFetchRequestGroup { group_id: "billing".into(), topics, ..Default::default() };
    let batched = OffsetFetchRequest { groups: vec![group], ..Default::default() };
    assert_form(batched.clone(), 8, 8..10).await;
    assert_form(batched, 10, 10..31).await;
}

#[tokio::test(start_paused = true)]
async fn rejects_a_find_coordinator_that_the_contexts_version_would_ignore() {
    let single = FindCoordinatorRequest { key: "billing".into(), ..Default::default() };
    assert_form(single, 3, 0..4).await;
    let coordinator_keys = vec!["billing".into()];
    assert_form(FindCoordinatorRequest { coordinator_keys, ..Default::default() }, 4, 4..31).await;
}

#[tokio::test(start_paused = true)]
async fn a_find_coordinator_handler_can_pass_on_the_batched_form_in_any_version() {
    #[derive(KafkaMessage)]
    #[kafka(requests)]
    enum Api {
        Find(FindCoordinatorRequest),
    }

    struct Batching(Broker);

    impl Handle<FindCoordinatorRequest> for Batching {
        async fn handle(
            &self,
            request: FindCoordinatorRequest,
            context: &Context,
        ) -> Reply<FindCoordinatorResponse> {
            let batched = request.batched(context.version()).into_owned();
            self.0.handle(FindCoordinatorRequest { key: "".into(), ..batched }, context).await
        }
    }

    let broker = with_offset(MemoryStore::new(), config()).await;
    let mut direct = Client::of(&broker.server());
    let mut wrapped = Client::of(&Server::new::<Api, _>(Batching(broker.clone())));
    for version in 0..=6 {
        let mut request = FindCoordinatorRequest::default();
        match version {
            ..4 => request.key = "billing".into(),
            _ => request.coordinator_keys = vec!["billing".into()],
        }
        let found = wrapped.send(&request, version).await;
        assert_eq!(found.error_code, E::NONE, "version {version}");
        assert_eq!(found, direct.send(&request, version).await, "version {version}");
    }
}

#[tokio::test(start_paused = true)]
async fn rejects_a_leave_group_that_the_contexts_version_would_ignore() {
    let leave = LeaveGroupRequest { group_id: "billing".into(), ..Default::default() };
    assert_form(LeaveGroupRequest { member_id: "a".into(), ..leave.clone() }, 2, 0..3).await;
    let members = vec![MemberIdentity::default()];
    assert_form(LeaveGroupRequest { members, ..leave }, 3, 3..31).await;
}

#[tokio::test(start_paused = true)]
async fn rejects_an_add_partitions_to_txn_that_the_contexts_version_would_ignore() {
    let v3_and_below_transactional_id = "app".into();
    let single = AddPartitionsToTxnRequest { v3_and_below_transactional_id, ..Default::default() };
    assert_form(single, 3, 0..4).await;

    let transactional_id = "app".into();
    let transactions =
        vec![AddPartitionsToTxnTransaction { transactional_id, ..Default::default() }];
    assert_form(AddPartitionsToTxnRequest { transactions, ..Default::default() }, 4, 4..31).await;
}

#[tokio::test(start_paused = true)]
async fn delegated_records_count_against_quotas_in_any_version() {
    // One batch exceeds the burst allowance.
    const SIZE: usize = 200_000;
    for outer in [0, 2, 9, 30] {
        let broker = with_quota("producer_byte_rate", 1).await;
        let request = produce(FIRST, NO_PRODUCER_ID, None, 0, &[vec![0; SIZE]]);
        assert!(delegate(&broker, &request, 9, outer).await.unwrap().throttle_time_ms > 0);

        let broker = with_quota("consumer_byte_rate", 1).await;
        fill(&broker, "orders", (1, 1), SIZE).await;
        let request = fetch(FIRST, 0, false);
        assert!(delegate(&broker, &request, 12, outer).await.unwrap().throttle_time_ms > 0);

        let broker = with_quota("consumer_byte_rate", 1).await;
        fill(&broker, "orders", (1, 1), SIZE).await;
        let (_, request) = share_members(&broker, 1).await.remove(0);
        assert!(delegate(&broker, &request, 2, outer).await.unwrap().throttle_time_ms > 0);
    }
}
