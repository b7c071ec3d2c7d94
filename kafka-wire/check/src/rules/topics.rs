//! CreateTopics, CreatePartitions and DeleteTopics.

use super::prelude::*;

rules!(
    /// A created topic appears in Metadata with its partitions and replicas.
    #[api(CREATE_TOPICS)]
    fn created_topic_appears(t: &Session) {
        let name = t.name(Kind::Topic);
        created(t, create_topic(&name, 3)).ok().is("name", &name);
        partitions(t, &name).has_len(3).at(0).get("replica_nodes").has_len(1);
    }

    /// The response has the topic's partition count, replication factor and configs (KIP-525).
    #[api(CREATE_TOPICS, "5+")]
    fn response_describes_the_topic(t: &Session) {
        let create = create_topic(&t.name(Kind::Topic), 2)
            .with("configs", configs(&[("retention.ms", "7200000")]));
        let result = created(t, create).ok().is("num_partitions", 2).is("replication_factor", 1);
        result.get("configs").find("name", "retention.ms").is("value", "7200000");
    }

    /// The CreateTopics response has the same topic id that Metadata reports (KIP-516).
    #[api(CREATE_TOPICS, "7+")]
    fn response_has_the_topic_id(t: &Session) {
        let name = t.name(Kind::Topic);
        created(t, create_topic(&name, 1))
            .ok()
            .is("topic_id", t.ready(&name).swap_remove(0).topic_id);
    }

    /// A partition count and a replication factor of -1 ask for the broker's defaults (KIP-464).
    #[api(CREATE_TOPICS, "4+")]
    fn minus_one_means_the_default(t: &Session) {
        let create = create_topic(&t.name(Kind::Topic), -1).with("replication_factor", -1);
        created(t, create).ok().at_least("num_partitions", 1).at_least("replication_factor", 1);
    }

    /// Creating a topic again gets TOPIC_ALREADY_EXISTS.
    #[api(CREATE_TOPICS)]
    fn existing_topic_is_refused(t: &Session) {
        created(t, create_topic(&t.partition().topic, 1)).error(E::TOPIC_ALREADY_EXISTS);
    }

    /// A partition count of 0 gets INVALID_PARTITIONS.
    #[api(CREATE_TOPICS)]
    fn zero_partitions_are_refused(t: &Session) {
        created(t, create_topic(&t.name(Kind::Topic), 0).dry_run()).error(E::INVALID_PARTITIONS);
    }

    /// A replication factor of 0, or above the broker count, gets INVALID_REPLICATION_FACTOR.
    #[api(CREATE_TOPICS)]
    fn impossible_replicas_are_refused(t: &Session) {
        for factor in [0, 30_000] {
            let create = create_topic(&t.name(Kind::Topic), 1).with("replication_factor", factor);
            created(t, create.dry_run()).error(E::INVALID_REPLICATION_FACTOR);
        }
    }

    /// A topic name with characters other than ASCII letters, digits, `.`, `_` and `-` gets
    /// INVALID_TOPIC_EXCEPTION.
    #[api(CREATE_TOPICS)]
    fn illegal_characters_are_refused(t: &Session) {
        for end in [" a", "/a", "é", "*"] {
            created(t, create_topic(&t.name_ending(Kind::Topic, end), 1).dry_run())
                .error(E::INVALID_TOPIC_EXCEPTION);
        }
    }

    /// A topic name may have at most 249 characters.
    #[api(CREATE_TOPICS)]
    fn name_has_at_most_249_characters(t: &Session) {
        let name = |length: usize| {
            t.name_ending(Kind::Topic, &"x".repeat(length - t.prefix.len() - "-0".len()))
        };
        created(t, create_topic(&name(249), 1).dry_run()).ok();
        created(t, create_topic(&name(250), 1).dry_run()).error(E::INVALID_TOPIC_EXCEPTION);
    }

    /// Names that differ in case are different topics.
    #[api(CREATE_TOPICS)]
    fn names_are_case_sensitive(t: &Session) {
        let name = t.name_ending(Kind::Topic, "a");
        created(t, create_topic(&name, 1)).ok();
        let other = format!("{}A", name.trim_end_matches('a'));
        t.names.borrow_mut().push((Kind::Topic, other.clone()));
        created(t, create_topic(&other, 1).dry_run()).ok();
    }

    /// With validate_only, a valid topic is accepted and not created.
    #[api(CREATE_TOPICS)]
    fn validate_only_creates_nothing(t: &Session) {
        let create = create_topic(&t.name(Kind::Topic), 1);
        created(t, create.clone().with("validate_only", true)).ok();
        created(t, create).ok();
    }

    /// With validate_only, an existing topic still gets TOPIC_ALREADY_EXISTS.
    #[api(CREATE_TOPICS)]
    fn validate_only_reports_errors(t: &Session) {
        created(t, create_topic(&t.partition().topic, 1).with("validate_only", true))
            .error(E::TOPIC_ALREADY_EXISTS);
    }

    /// A topic that is named twice in a request gets INVALID_REQUEST.
    #[api(CREATE_TOPICS)]
    fn topic_named_twice_is_refused(t: &Session) {
        let name = t.name(Kind::Topic);
        let create =
            create_topic(&name, 1).with("topics", [new_topic(&name, 1), new_topic(&name, 2)]);
        t.send(create.dry_run()).get("topics").at(0).error(E::INVALID_REQUEST);
    }

    /// One topic's error does not keep another topic from being created.
    #[api(CREATE_TOPICS)]
    fn errors_are_for_each_topic(t: &Session) {
        let bad = t.partition().topic;
        let good = t.name(Kind::Topic);
        let results = t
            .send(create_topic(&good, 1).with("topics", [new_topic(&bad, 1), new_topic(&good, 1)]))
            .get("topics");
        results.find("name", bad).any_error();
        results.find("name", good).ok();
    }

    /// A topic can be created from an assignment of replicas.
    #[api(CREATE_TOPICS)]
    fn assignment_is_followed(t: &Session) {
        let name = t.name(Kind::Topic);
        let node = t.cluster().get("brokers").at(0).int("node_id");
        created(t, assigned(&name, &[node])).ok();
        partitions(t, &name).has_len(1).at(0).is("replica_nodes", [node]);
    }

    /// A replica assignment that lists an unknown broker, or the same broker twice, gets
    /// INVALID_REPLICA_ASSIGNMENT.
    #[api(CREATE_TOPICS)]
    #[since(4, 0)]
    fn impossible_assignment_is_refused(t: &Session) {
        let node = t.cluster().get("brokers").at(0).int("node_id");
        for nodes in [[1_999_999_999].as_slice(), &[node, node]] {
            created(t, assigned(&t.name(Kind::Topic), nodes).dry_run())
                .error(E::INVALID_REPLICA_ASSIGNMENT);
        }
    }

    /// Setting both a replica assignment and a partition count gets INVALID_REQUEST.
    #[api(CREATE_TOPICS)]
    fn assignment_excludes_a_count(t: &Session) {
        let node = t.cluster().get("brokers").at(0).int("node_id");
        created(t, assigned(&t.name(Kind::Topic), &[node]).with("num_partitions", 1).dry_run())
            .error(E::INVALID_REQUEST);
    }

    /// CreatePartitions grows a topic to the requested count, and keeps existing records (KIP-195).
    #[api(CREATE_PARTITIONS)]
    fn partitions_can_be_added(t: &Session) {
        let first = t.filled(2);
        t.send(grow(&first.topic, 6)).one("results").ok();
        t.eventually(&|| t.send(metadata(&first.topic)).one("topics").get("partitions").has_len(6));
        t.ends_at(&first, 2);
    }

    /// A CreatePartitions request that does not increase the partition count gets
    /// INVALID_PARTITIONS.
    #[api(CREATE_PARTITIONS)]
    fn count_must_grow(t: &Session) {
        let topic = t.first_of(2).topic;
        for count in [2, 1] {
            t.send(grow(&topic, count).dry_run()).one("results").error(E::INVALID_PARTITIONS);
        }
    }

    /// Adding partitions to an unknown topic gets UNKNOWN_TOPIC_OR_PARTITION.
    #[api(CREATE_PARTITIONS)]
    fn unknown_topic_cannot_grow(t: &Session) {
        t.send(grow(&t.name(Kind::Topic), 2).dry_run())
            .one("results")
            .error(E::UNKNOWN_TOPIC_OR_PARTITION);
    }

    /// With validate_only, no partition is added.
    #[api(CREATE_PARTITIONS)]
    fn validate_only_adds_nothing(t: &Session) {
        let topic = t.partition().topic;
        t.send(grow(&topic, 7).with("validate_only", true)).one("results").ok();
        t.send(grow(&topic, 6)).one("results").ok();
    }

    /// A replica assignment that does not cover every new partition gets
    /// INVALID_REPLICA_ASSIGNMENT.
    #[api(CREATE_PARTITIONS)]
    fn each_new_partition_needs_an_assignment(t: &Session) {
        let first = t.partition();
        let grow =
            grow(&first.topic, 6).with("assignments", [fields! { broker_ids: [first.leader] }]);
        t.send(grow.dry_run()).one("results").error(E::INVALID_REPLICA_ASSIGNMENT);
    }

    /// A deleted topic disappears from Metadata.
    #[api(DELETE_TOPICS)]
    fn deleted_topic_disappears(t: &Session) {
        let topic = t.partition().topic;
        t.send(delete_topic(&topic)).one("responses").ok().is("name", &topic);
        t.eventually(&|| {
            t.send(metadata(&topic).since(4)).one("topics").error(E::UNKNOWN_TOPIC_OR_PARTITION)
        });
    }

    /// Deleting an unknown topic gets UNKNOWN_TOPIC_OR_PARTITION.
    #[api(DELETE_TOPICS)]
    fn unknown_topic_cannot_be_deleted(t: &Session) {
        t.send(delete_topic(&t.name(Kind::Topic)))
            .one("responses")
            .error(E::UNKNOWN_TOPIC_OR_PARTITION);
    }

    /// A topic can be deleted by its id, and the response has its name (KIP-516).
    #[api(DELETE_TOPICS, "6+")]
    fn topic_is_deleted_by_id(t: &Session) {
        let first = t.partition();
        let delete =
            delete_topic(&first.topic).with("topics", [fields! { topic_id: first.topic_id }]);
        t.send(delete).one("responses").ok().is("name", first.topic).is("topic_id", first.topic_id);
    }

    /// Deleting an unknown id gets UNKNOWN_TOPIC_ID.
    #[api(DELETE_TOPICS, "6+")]
    fn unknown_id_cannot_be_deleted(t: &Session) {
        let delete = delete_topic(&t.prefix).with("topics", [fields! { topic_id: Uuid::new_v4() }]);
        t.send(delete).one("responses").error(E::UNKNOWN_TOPIC_ID);
    }

    /// A deletion with both a name and an id gets INVALID_REQUEST.
    #[api(DELETE_TOPICS, "6+")]
    fn name_and_id_exclude_each_other(t: &Session) {
        let first = t.partition();
        let delete = delete_topic(&first.topic)
            .with("topics", [fields! { name: first.topic, topic_id: first.topic_id }]);
        t.send(delete).one("responses").error(E::INVALID_REQUEST);
    }

    /// A topic that is deleted and then recreated has a new id and no records.
    #[api(DELETE_TOPICS)]
    fn recreated_topic_starts_empty(t: &Session) {
        let old = t.filled(3);
        t.send(delete_topic(&old.topic)).one("responses").ok();
        for node in t.nodes() {
            t.eventually(&|| {
                t.send(metadata(&old.topic).since(4).to(node.clone())).one("topics").any_error()
            });
        }

        t.eventually(&|| created(t, create_topic(&old.topic, 1)).ok())
            .is_not("topic_id", old.topic_id);
        t.ends_at(&t.ready(&old.topic).swap_remove(0), 0);
    }
);

#[track_caller]
fn created(t: &Session<'_>, request: Request) -> Field {
    t.send(request).one("topics")
}

fn partitions(t: &Session<'_>, name: &str) -> Field {
    t.ready(name);
    t.send(metadata(name)).one("topics").get("partitions")
}

/// Builds a CreateTopics request for a single partition with replicas on `nodes`.
fn assigned(name: &str, nodes: &[i64]) -> Request {
    let nodes: Vec<_> = nodes.iter().copied().map(Value::Int).collect();
    let assignments = [fields! { partition_index: 0, broker_ids: nodes }];
    create_topic(name, -1).with("replication_factor", -1).with("assignments", assignments)
}

fn grow(name: &str, count: i32) -> Request {
    let topics = [fields! { name: name, count: count, assignments: NULL }];
    request!(CREATE_PARTITIONS { topics }).to(Route::Controller)
}
