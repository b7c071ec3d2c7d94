//! Tests ACL permissions. The expected values are Kafka's.

use kafka_wire::ErrorCode as E;
use kafka_wire::messages::create_acls::AclCreation;
use kafka_wire::messages::delete_acls::DeleteAclsFilter;
use kafka_wire::messages::delete_topics::DeleteTopicState;
use kafka_wire::messages::fetch::ReplicaState;
use kafka_wire::messages::*;
use kafka_wire::sasl::{Login, PasswordMechanism};
use uuid::Uuid;

use crate::support::*;

const TOPIC: i8 = 2;
const GROUP: i8 = 3;
const CLUSTER: i8 = 4;
const PREFIXED: i8 = 4;
const DENY: i8 = 2;

const READ: i8 = 3;
const WRITE: i8 = 4;
const DELETE: i8 = 6;
const DESCRIBE: i8 = 8;
const CLUSTER_ACTION: i8 = 9;

/// A cluster with the topic `orders`, a super user, and bob.
struct Secured {
    admin: Client,
    bob: Client,
    orders: Uuid,
    _cluster: Cluster,
}

impl Secured {
    async fn new() -> Self {
        let plain = PasswordMechanism::Plain;
        let cluster = Cluster::builder()
            .user_with("admin", "secret", &[plain])
            .user_with("bob", "secret", &[plain])
            .config("authorizer.class.name", "on")
            .config("super.users", "User:admin")
            .start()
            .unwrap();

        let (mut admin, mut bob) = (client(&cluster).await, client(&cluster).await);
        admin.authenticate(Login::new(plain, "admin", "secret")).await.unwrap();
        bob.authenticate(Login::new(plain, "bob", "secret")).await.unwrap();
        let orders = topic(&mut admin, "orders").await;
        Self { admin, bob, orders, _cluster: cluster }
    }

    async fn create(&mut self, acl: AclCreation) -> E {
        let request = CreateAclsRequest { creations: vec![acl], ..Default::default() };
        self.admin.send(&request).await.unwrap().results[0].error_code
    }

    /// Deletes ACLs, and returns how many each filter matched.
    async fn delete(&mut self, filters: Vec<DeleteAclsFilter>) -> Vec<(E, usize)> {
        let response = self.admin.send(&DeleteAclsRequest { filters, ..Default::default() }).await;
        let results = response.unwrap().filter_results;
        results.iter().map(|it| (it.error_code, it.matching_acls.len())).collect()
    }

    async fn fetch_as(&mut self, replica_id: i32) -> E {
        let replica_state = ReplicaState { replica_id, ..Default::default() };
        let request = FetchRequest { replica_state, ..fetch(self.orders, 0) };
        partition(&self.bob.send(&request).await.unwrap()).error_code
    }

    async fn delete_topic(&mut self, name: &str) -> E {
        let topics = vec![DeleteTopicState { name: Some(name.into()), ..Default::default() }];
        let response = self.bob.send(&DeleteTopicsRequest { topics, ..Default::default() }).await;
        response.unwrap().responses[0].error_code
    }

    /// Opens a share session on `orders`, and returns the first error.
    async fn share_fetch(&mut self) -> E {
        let (topic_id, partitions) = (self.orders, vec![Default::default()]);
        let request = ShareFetchRequest {
            group_id: Some("workers".into()),
            member_id: Some("a".into()),
            topics: vec![share_fetch::FetchTopic { topic_id, partitions, ..Default::default() }],
            ..Default::default()
        };
        let response = self.bob.send(&request).await.unwrap();
        response.responses.first().map_or(response.error_code, |it| it.partitions[0].error_code)
    }
}

fn allow(resource_type: i8, name: &str, operation: i8) -> AclCreation {
    AclCreation {
        resource_type,
        resource_name: name.into(),
        resource_pattern_type: 3,
        principal: "User:bob".into(),
        host: "*".into(),
        operation,
        permission_type: 3,
        ..Default::default()
    }
}

fn every_acl() -> DeleteAclsFilter {
    DeleteAclsFilter {
        resource_type_filter: 1,
        resource_name_filter: None,
        pattern_type_filter: 1,
        principal_filter: None,
        host_filter: None,
        operation: 1,
        permission_type: 1,
        ..Default::default()
    }
}

#[tokio::test]
async fn deny_acl_with_a_cidr_host_applies_to_clients_in_that_range() {
    let mut secured = Secured::new().await;
    secured.create(allow(TOPIC, "orders", READ)).await;

    let denied = E::TOPIC_AUTHORIZATION_FAILED;
    for (host, created, fetched) in [
        ("127.0.0.0/8", E::NONE, denied),
        ("127.0.0.1/32", E::NONE, denied),
        ("0.0.0.0/0", E::NONE, denied),
        ("127.0.0.2/31", E::NONE, E::NONE),
        ("::/0", E::NONE, E::NONE),
        ("localhost", E::NONE, E::NONE),
        ("127.0.0.0/33", E::INVALID_REQUEST, E::NONE),
        ("", E::INVALID_REQUEST, E::NONE),
    ] {
        let denial =
            AclCreation { host: host.into(), permission_type: DENY, ..allow(TOPIC, "*", READ) };
        assert_eq!(
            (secured.create(denial).await, secured.fetch_as(-1).await),
            (created, fetched),
            "{host}"
        );
        secured.delete(vec![DeleteAclsFilter { permission_type: DENY, ..every_acl() }]).await;
    }
}

#[tokio::test]
async fn replica_fetch_requires_cluster_action_permission() {
    let mut secured = Secured::new().await;
    secured.create(allow(TOPIC, "orders", READ)).await;
    assert_eq!(secured.fetch_as(5).await, E::TOPIC_AUTHORIZATION_FAILED);

    secured.create(allow(CLUSTER, "kafka-cluster", CLUSTER_ACTION)).await;
    assert_eq!(secured.fetch_as(5).await, E::NOT_LEADER_OR_FOLLOWER);
}

#[tokio::test]
async fn delete_topics_requires_delete_permission() {
    let mut secured = Secured::new().await;
    assert_eq!(secured.delete_topic("unknown").await, E::TOPIC_AUTHORIZATION_FAILED);

    secured.create(allow(TOPIC, "*", DESCRIBE)).await;
    assert_eq!(secured.delete_topic("unknown").await, E::UNKNOWN_TOPIC_OR_PARTITION);
    assert_eq!(secured.delete_topic("orders").await, E::TOPIC_AUTHORIZATION_FAILED);

    secured.create(allow(CLUSTER, "kafka-cluster", DELETE)).await;
    assert_eq!(secured.delete_topic("orders").await, E::NONE);
}

#[tokio::test]
async fn init_producer_id_is_allowed_unless_the_whole_prefix_is_denied() {
    let mut secured = Secured::new().await;
    secured
        .create(AclCreation { resource_pattern_type: PREFIXED, ..allow(TOPIC, "a", WRITE) })
        .await;
    let denial = AclCreation { permission_type: DENY, ..allow(TOPIC, "a", WRITE) };
    let init = InitProducerIdRequest { transactional_id: None, ..Default::default() };

    secured.create(denial.clone()).await;
    assert_eq!(secured.bob.send(&init).await.unwrap().error_code, E::NONE);
    secured.create(AclCreation { resource_pattern_type: PREFIXED, ..denial }).await;
    assert_eq!(secured.bob.send(&init).await.unwrap().error_code, E::CLUSTER_AUTHORIZATION_FAILED);
}

#[tokio::test]
async fn delete_acls_lists_deletions_per_filter_and_rejects_an_oversized_result() {
    let mut secured = Secured::new().await;
    for name in ["a", "b", "c"] {
        secured.create(allow(TOPIC, &name.repeat(1000), READ)).await;
    }
    assert_eq!(secured.delete(vec![every_acl(); 1000]).await, [(E::POLICY_VIOLATION, 0); 1000]);

    let resource_name_filter = Some("b".repeat(1000).into());
    let one = DeleteAclsFilter { resource_type_filter: TOPIC, resource_name_filter, ..every_acl() };
    assert_eq!(secured.delete(vec![every_acl(), one]).await, [(E::NONE, 3), (E::NONE, 1)]);
}

#[tokio::test]
async fn share_consumer_requires_read_permission_on_group_and_topic() {
    let mut secured = Secured::new().await;
    let join = ShareGroupHeartbeatRequest {
        group_id: "workers".into(),
        member_id: "a".into(),
        subscribed_topic_names: Some(vec!["orders".into()]),
        ..Default::default()
    };

    let (group, topic) = (E::GROUP_AUTHORIZATION_FAILED, E::TOPIC_AUTHORIZATION_FAILED);
    for (acl, joined, fetched) in [
        (allow(GROUP, "workers", DESCRIBE), group, group),
        (allow(GROUP, "workers", READ), topic, topic),
        (allow(TOPIC, "orders", DESCRIBE), E::NONE, topic),
        (allow(TOPIC, "orders", READ), E::NONE, E::NONE),
    ] {
        secured.create(acl).await;
        let code = secured.bob.send(&join).await.unwrap().error_code;
        assert_eq!((code, secured.share_fetch().await), (joined, fetched));
    }
}
