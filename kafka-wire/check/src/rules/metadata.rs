//! Metadata, FindCoordinator, and the other APIs that describe the cluster.

use super::prelude::*;

rules!(
    /// Each broker is listed once, with a host and a port.
    #[api(METADATA, "1+")]
    fn brokers_have_addresses(t: &Session) {
        let brokers = t.send(request!(METADATA { topics: EMPTY })).ok().get("brokers");
        brokers.at(0);
        for broker in brokers.elements() {
            brokers
                .find("node_id", broker.get("node_id"))
                .at_least("node_id", 0)
                .is_not("host", "")
                .at_least("port", 1);
        }
    }

    /// The controller is one of the listed brokers, or -1.
    #[api(METADATA, "1+")]
    fn controller_is_a_listed_broker(t: &Session) {
        let response = t.send(request!(METADATA { topics: EMPTY }));
        if response.int("controller_id") != -1 {
            response.get("brokers").each("node_id").contains(response.get("controller_id"));
        }
    }

    /// Every node responds at its advertised address, with the same cluster id.
    #[api(METADATA, "2+")]
    fn nodes_agree_on_the_cluster_id(t: &Session) {
        let id = t.cluster().get("cluster_id");
        for node in t.nodes() {
            t.send(request!(METADATA { topics: EMPTY }).to(node)).is("cluster_id", &id);
        }
    }

    /// From version 1, a Metadata request with an empty topic list returns no topics.
    #[api(METADATA, "1+")]
    fn empty_list_means_no_topics(t: &Session) {
        t.partition();
        t.send(request!(METADATA { topics: EMPTY })).ok().get("topics").has_len(0);
    }

    /// In version 0, a Metadata request with an empty topic list returns all topics.
    #[api(METADATA, "0")]
    fn empty_list_means_all_topics_in_version_0(t: &Session) {
        let topic = t.partition().topic;
        t.send_once(&request!(METADATA { topics: EMPTY })).get("topics").find("name", topic).ok();
    }

    /// A Metadata request with a null topic list returns all topics.
    #[api(METADATA, "1+")]
    fn null_list_means_all_topics(t: &Session) {
        let topic = t.partition().topic;
        t.send_once(&request!(METADATA { topics: NULL })).get("topics").find("name", topic).ok();
    }

    /// A request for one user topic returns only that topic, and does not mark it as internal.
    #[api(METADATA)]
    fn only_the_named_topic_is_listed(t: &Session) {
        let topic = t.partition().topic;
        t.partition();
        t.send(metadata(&topic)).one("topics").ok().is("name", &topic).is("is_internal", false);
    }

    /// The partitions of a topic are numbered from 0, without gaps.
    #[api(METADATA)]
    fn partitions_are_numbered_from_zero(t: &Session) {
        let mut partitions = t.topic(3, &[]);
        let numbers: Vec<_> = (0..).take(partitions.len()).map(Value::Int).collect();
        t.send(metadata(&partitions.swap_remove(0).topic))
            .one("topics")
            .get("partitions")
            .each("partition_index")
            .equals_unordered(numbers);
    }

    /// A partition's leader is in the broker list, the replica list and the ISR.
    #[api(METADATA)]
    fn leader_is_an_in_sync_replica(t: &Session) {
        let response = t.send(metadata(&t.partition().topic));
        let partition = response.one("topics").get("partitions").at(0).ok();
        for nodes in [
            response.get("brokers").each("node_id"),
            partition.get("replica_nodes"),
            partition.get("isr_nodes"),
        ] {
            nodes.contains(partition.get("leader_id"));
        }
    }

    /// An unknown topic gets UNKNOWN_TOPIC_OR_PARTITION and no partitions.
    #[api(METADATA, "4+")]
    fn unknown_topic_is_an_error(t: &Session) {
        let name = t.name(Kind::Topic);
        let topic = t.send(metadata(&name)).one("topics").error(E::UNKNOWN_TOPIC_OR_PARTITION);
        topic.is("name", name).get("partitions").has_len(0);
    }

    /// A Metadata request with allow_auto_topic_creation=false does not create the topic (KIP-361).
    #[api(METADATA, "4+")]
    fn auto_creation_can_be_forbidden(t: &Session) {
        let name = t.name(Kind::Topic);
        t.send(metadata(&name));
        t.settle();
        t.send(metadata(&name)).one("topics").error(E::UNKNOWN_TOPIC_OR_PARTITION);
    }

    /// With auto.create.topics.enable, asking for a topic creates it with num.partitions partitions.
    #[api(METADATA)]
    fn asking_creates_a_topic(t: &Session) {
        if t.setting("auto.create.topics.enable") != "true" {
            skip("auto.create.topics.enable is off");
        }
        let count = usize::try_from(t.numeric_setting("num.partitions")).unwrap_or_default();

        let request = metadata(&t.name(Kind::Topic)).with("allow_auto_topic_creation", true);
        t.eventually(&|| t.send(request.clone()).one("topics").ok())
            .get("partitions")
            .has_len(count);
    }

    /// An illegal topic name gets INVALID_TOPIC_EXCEPTION.
    #[api(METADATA, "4+")]
    fn illegal_name_is_an_error(t: &Session) {
        t.send(metadata(&t.name_ending(Kind::Topic, " !")))
            .one("topics")
            .error(E::INVALID_TOPIC_EXCEPTION);
    }

    /// A topic that appears twice in a request is listed once in the response.
    #[api(METADATA)]
    fn topic_named_twice_is_listed_once(t: &Session) {
        let topic = fields! { name: t.partition().topic };
        t.send(request!(METADATA { topics: [&topic, &topic] })).one("topics").ok();
    }

    /// An unknown topic does not affect the result for a known topic.
    #[api(METADATA, "4+")]
    fn errors_are_for_each_topic(t: &Session) {
        let known = t.partition().topic;
        let unknown = t.name(Kind::Topic);
        let request =
            metadata(&known).with("topics", [fields! { name: unknown }, fields! { name: known }]);
        let topics = t.send(request).ok().get("topics");
        topics.find("name", known).ok();
        topics.find("name", unknown).error(E::UNKNOWN_TOPIC_OR_PARTITION);
    }

    /// Each topic has a unique, nonzero id (KIP-516).
    #[api(METADATA, "10+")]
    fn topics_have_distinct_ids(t: &Session) {
        let first = t.partition();
        let second = t.partition();
        let topic = t.send(metadata(&first.topic)).one("topics").is("topic_id", first.topic_id);
        topic.is_not("topic_id", Uuid::nil()).is_not("topic_id", second.topic_id);
    }

    /// A topic can be requested by id.
    #[api(METADATA, "12+")]
    fn topic_is_found_by_id(t: &Session) {
        let partition = t.partition();
        let topics = [fields! { name: NULL, topic_id: partition.topic_id }];
        t.send(request!(METADATA { topics })).one("topics").ok().is("name", partition.topic);
    }

    /// An unknown topic id gets UNKNOWN_TOPIC_ID, and the response echoes the id.
    #[api(METADATA, "12+")]
    fn unknown_id_is_an_error(t: &Session) {
        let id = Uuid::new_v4();
        let topics = [fields! { name: NULL, topic_id: id }];
        let response = t.send(request!(METADATA { topics, allow_auto_topic_creation: false }));
        response.one("topics").error(E::UNKNOWN_TOPIC_ID).is("topic_id", id);
    }

    /// Unless authorized operations are requested, their field is set to the minimum int32
    /// (KIP-430).
    #[api(METADATA, "8+")]
    fn operations_are_omitted_unless_asked_for(t: &Session) {
        t.send(metadata(&t.partition().topic))
            .one("topics")
            .is("topic_authorized_operations", i32::MIN);
    }

    /// A group's coordinator is a broker that Metadata lists, with the same host and port.
    #[api(FIND_COORDINATOR)]
    fn group_coordinator_is_a_listed_broker(t: &Session) {
        expect_listed(t, &t.coordinator(0, &t.prefix).ok());
    }

    /// A transactional id's coordinator is a broker that Metadata lists, with the same host and
    /// port.
    #[api(FIND_COORDINATOR, "1+")]
    fn transaction_coordinator_is_a_listed_broker(t: &Session) {
        if !t.supports(ApiKey::END_TXN) {
            skip("the broker does not support EndTxn");
        }
        expect_listed(t, &t.coordinator(1, &t.prefix).ok());
    }

    /// All nodes name the same coordinator for a group.
    #[api(FIND_COORDINATOR, "0-3")]
    fn nodes_agree_on_the_coordinator(t: &Session) {
        let id = t.coordinator(0, &t.prefix).get("node_id");
        for node in t.nodes() {
            t.send(request!(FIND_COORDINATOR { key: t.prefix }).to(node)).ok().is("node_id", &id);
        }
    }

    /// Each key in a batched lookup gets a result (KIP-699).
    #[api(FIND_COORDINATOR, "4+")]
    fn each_key_gets_a_coordinator(t: &Session) {
        let keys = ["a", "b", "c"].map(|end| format!("{}{end}", t.prefix));
        t.send(request!(FIND_COORDINATOR { coordinator_keys: keys }))
            .get("coordinators")
            .each("key")
            .equals_unordered(keys);
    }

    /// A lookup without keys gets no coordinators.
    #[api(FIND_COORDINATOR, "4+")]
    fn no_keys_get_no_coordinators(t: &Session) {
        t.send(request!(FIND_COORDINATOR { coordinator_keys: EMPTY }))
            .get("coordinators")
            .has_len(0);
    }

    /// DescribeCluster reports the same cluster id and brokers as Metadata (KIP-700).
    #[api(DESCRIBE_CLUSTER)]
    fn describe_cluster_agrees_with_metadata(t: &Session) {
        let cluster = t.cluster();
        let response =
            t.send(request!(DESCRIBE_CLUSTER {})).ok().is("cluster_id", cluster.get("cluster_id"));
        response
            .get("brokers")
            .each("broker_id")
            .equals_unordered(cluster.get("brokers").each("node_id"));
    }

    /// A broker rejects a DescribeCluster request for controller endpoints with
    /// MISMATCHED_ENDPOINT_TYPE (KIP-919).
    #[api(DESCRIBE_CLUSTER, "1+")]
    fn broker_is_no_controller_endpoint(t: &Session) {
        t.send(request!(DESCRIBE_CLUSTER { endpoint_type: 2 })).error(E::MISMATCHED_ENDPOINT_TYPE);
    }

    /// DescribeTopicPartitions honors the partition limit, and returns a cursor for the next page
    /// (KIP-966).
    #[api(DESCRIBE_TOPIC_PARTITIONS)]
    fn partitions_come_in_pages(t: &Session) {
        t.needs("max.request.partition.size.limit", 2);
        let topic = t.first_of(3).topic;
        let request = request!(DESCRIBE_TOPIC_PARTITIONS {
            topics: [fields! { name: topic }],
            response_partition_limit: 2
        });
        let first = t
            .send(request.clone())
            .is("next_cursor", fields! { topic_name: topic, partition_index: 2 });
        first.one("topics").get("partitions").each("partition_index").equals([0, 1]);

        let second =
            t.send(request.with("cursor", first.get("next_cursor"))).is("next_cursor", NULL);
        second.one("topics.partitions").is("partition_index", 2);
    }

    /// DescribeTopicPartitions returns UNKNOWN_TOPIC_OR_PARTITION for an unknown topic.
    #[api(DESCRIBE_TOPIC_PARTITIONS)]
    fn unknown_topic_has_no_page(t: &Session) {
        let request =
            request!(DESCRIBE_TOPIC_PARTITIONS { topics: [fields! { name: t.name(Kind::Topic) }] });
        t.send(request).one("topics").error(E::UNKNOWN_TOPIC_OR_PARTITION);
    }
);

fn expect_listed(t: &Session<'_>, coordinator: &Field) {
    let broker = t.cluster().get("brokers").find("node_id", coordinator.get("node_id"));
    coordinator.is("host", broker.get("host")).is("port", broker.get("port"));
}
