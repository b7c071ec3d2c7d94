//! Leaders, their epochs and coordinators on several nodes.

use kafka_wire::ErrorCode as E;
use kafka_wire::messages::alter_partition_reassignments::{
    ReassignablePartition, ReassignableTopic,
};
use kafka_wire::messages::describe_quorum::{RequestPartitionData, RequestTopicData};
use kafka_wire::messages::offset_for_leader_epoch::{
    OffsetForLeaderPartition, OffsetForLeaderTopic,
};
use kafka_wire::messages::*;
use kafka_wire::records::BatchOptions;

use crate::support::*;

fn three_nodes() -> Cluster {
    Cluster::builder().nodes(3).topic("orders", 3).start().unwrap()
}

fn leaders(cluster: &Cluster) -> [Option<i32>; 3] {
    [0, 1, 2].map(|partition| cluster.leader("orders", partition))
}

#[tokio::test]
async fn former_leader_redirects_clients_to_the_new_leader() {
    let cluster = three_nodes();
    let (mut old, mut new) = (client(&cluster).await, client_of(&cluster, 3).await);
    let id = topic(&mut old, "orders").await;
    let arrived = watch::<FetchRequest>(&cluster);
    let mut waiting = FetchRequest { max_wait_ms: i32::MAX, min_bytes: 1, ..fetch(id, 0) };
    let (response, ()) = tokio::join!(old.send(&waiting), async {
        arrived.wait(1).await.unwrap();
        cluster.move_leader("orders", 0, 3);
    });
    let (response, port) = (response.unwrap(), i32::from(cluster.address(3).port()));
    let (code, leader) = (partition(&response).error_code, &partition(&response).current_leader);
    assert_eq!((code, leader.leader_id, leader.leader_epoch), (E::NOT_LEADER_OR_FOLLOWER, 3, 1));
    assert_eq!(response.node_endpoints[0].port, port);

    let request = produce("", id, batch(BatchOptions::new(), &["a"]));
    let response = old.send(&request).await.unwrap();
    let rejected = &response.responses[0].partition_responses[0];
    assert_eq!(
        (rejected.error_code, rejected.current_leader.leader_id),
        (E::NOT_LEADER_OR_FOLLOWER, 3)
    );
    assert_eq!(response.node_endpoints[0].port, port);
    assert_eq!(produced(&mut new, &request).await.error_code, E::NONE);

    for (epoch, code) in [(0, E::FENCED_LEADER_EPOCH), (1, E::NONE), (2, E::UNKNOWN_LEADER_EPOCH)] {
        waiting.topics[0].partitions[0].current_leader_epoch = epoch;
        assert_eq!(partition(&new.send(&waiting).await.unwrap()).error_code, code);
    }
}

#[tokio::test]
async fn leadership_leaves_a_stopped_node_and_returns_on_preferred_election() {
    let cluster = three_nodes();
    let (mut first, mut second) = (client(&cluster).await, client_of(&cluster, 2).await);
    assert_eq!(leaders(&cluster), [1, 2, 3].map(Some));
    cluster.stop_node(1);
    assert!(first.send(&MetadataRequest::default()).await.is_err());
    assert_eq!(leaders(&cluster), [2, 2, 3].map(Some));
    let metadata =
        second.send(&MetadataRequest { topics: None, ..Default::default() }).await.unwrap();
    let moved = &metadata.topics[0].partitions[0];
    assert_eq!((metadata.brokers.len(), metadata.controller_id, moved.leader_epoch), (2, 2, 1));
    assert_eq!((&moved.isr_nodes[..], &moved.offline_replicas[..]), (&[2, 3][..], &[1][..]));

    let elect = ElectLeadersRequest { topic_partitions: None, ..Default::default() };
    for code in [E::PREFERRED_LEADER_NOT_AVAILABLE, E::NONE] {
        let results =
            second.send(&elect).await.unwrap().replica_election_results.remove(0).partition_result;
        assert_eq!(results.iter().map(|result| result.error_code).collect::<Vec<_>>(), [code]);
        cluster.start_node(1);
    }
    assert_eq!(leaders(&cluster), [1, 2, 3].map(Some));
    (1..=3).for_each(|node| cluster.stop_node(node));
    assert_eq!((leaders(&cluster), cluster.group_coordinator("group")), ([None; 3], None));
    cluster.start_node(3);
    assert_eq!((leaders(&cluster), cluster.group_coordinator("group")), ([Some(3); 3], Some(3)));
}

#[tokio::test]
async fn rejects_acks_all_below_min_insync_replicas() {
    let builder =
        Cluster::builder().nodes(2).topic_with("orders", 1, &[("min.insync.replicas", "2")]);
    let cluster = builder.start().unwrap();
    let mut client = client(&cluster).await;
    let request =
        produce("", topic(&mut client, "orders").await, batch(BatchOptions::new(), &["a"]));
    cluster.stop_node(2);
    assert_eq!(produced(&mut client, &request).await.error_code, E::NOT_ENOUGH_REPLICAS);
    assert_eq!(
        produced(&mut client, &ProduceRequest { acks: 1, ..request }).await.error_code,
        E::NONE
    );
}

#[tokio::test]
async fn unclean_election_is_reported_as_a_diverging_epoch() {
    let cluster = three_nodes();
    for value in ["a", "b", "lost"] {
        cluster.append("orders", 0, [value]);
    }
    cluster.elect_unclean("orders", 0, 2, 2);
    assert_eq!(cluster.append("orders", 0, ["c", "d"]), 2);
    let mut client = client_of(&cluster, 2).await;
    let id = topic(&mut client, "orders").await;
    for (offset, expected, count) in [(3, (0, 2), 0), (2, (-1, -1), 2)] {
        let mut request = fetch(id, offset);
        request.topics[0].partitions[0].last_fetched_epoch = 0;
        let response = client.send(&request).await.unwrap();
        let diverging = &partition(&response).diverging_epoch;
        assert_eq!(
            ((diverging.epoch, diverging.end_offset), values(partition(&response)).len()),
            (expected, count)
        );
    }
    let partitions = [0, 1, 2]
        .map(|leader_epoch| OffsetForLeaderPartition { leader_epoch, ..Default::default() });
    let topic = OffsetForLeaderTopic {
        topic: "orders".into(),
        partitions: partitions.into(),
        ..Default::default()
    };
    let request = OffsetForLeaderEpochRequest { topics: vec![topic], ..Default::default() };
    let ends = client.send(&request).await.unwrap().topics.remove(0).partitions;
    let ends: Vec<_> = ends.iter().map(|end| (end.leader_epoch, end.end_offset)).collect();
    assert_eq!(ends, [(0, 2), (1, 4), (-1, -1)]);
}

#[tokio::test]
async fn a_reassignment_moves_the_leader_and_the_log() {
    let cluster = three_nodes();
    cluster.append("orders", 0, ["a"]);
    let mut client = client(&cluster).await;
    for (replicas, code, size) in [
        (Some(vec![2, 9]), E::INVALID_REPLICA_ASSIGNMENT, Some(69)),
        (None, E::NO_REASSIGNMENT_IN_PROGRESS, Some(69)),
        (Some(vec![3, 2]), E::NONE, None),
    ] {
        let partitions = vec![ReassignablePartition { replicas, ..Default::default() }];
        let topics =
            vec![ReassignableTopic { name: "orders".into(), partitions, ..Default::default() }];
        let response =
            client.send(&AlterPartitionReassignmentsRequest { topics, ..Default::default() }).await;
        assert_eq!(response.unwrap().responses[0].partitions[0].error_code, code);
        let log_dirs = client
            .send(&DescribeLogDirsRequest { topics: None, ..Default::default() })
            .await
            .unwrap();
        let first =
            log_dirs.results[0].topics[0].partitions.iter().find(|of| of.partition_index == 0);
        assert_eq!(first.map(|of| of.partition_size), size);
    }
    assert_eq!(cluster.leader("orders", 0), Some(3));
}

#[tokio::test]
async fn describe_quorum_lists_all_nodes_as_voters() {
    let cluster = three_nodes();
    let partitions = vec![RequestPartitionData::default()];
    let topics = vec![RequestTopicData {
        topic_name: "__cluster_metadata".into(),
        partitions,
        ..Default::default()
    }];
    let request = DescribeQuorumRequest { topics, ..Default::default() };
    for version in 0..=2 {
        let response = client(&cluster).await.send_at(&request, version).await.unwrap();
        let quorum = &response.topics[0].partitions[0];
        assert_eq!(
            (quorum.error_code, quorum.leader_id, quorum.current_voters.len()),
            (E::NONE, 1, 3)
        );
    }
}
