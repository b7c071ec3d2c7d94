//! Edge cases that few clients trigger: duplicate entries, conflicting limits, replica ids, and log
//! directory and feature administration.

use super::prelude::*;

rules!(
    /// If a Produce lists a partition twice, only the last batch is written.
    #[api(PRODUCE)]
    fn partition_twice_is_written_once(t: &Session) {
        let partition = t.partition();
        let entry = |count| fields! { index: partition.index, records: batch(count) };
        t.produced(partition.produce_all(vec![entry(1), entry(2)])).ok();
        t.ends_at(&partition, 2);
    }

    /// If a Fetch lists a partition twice, the last offset is used.
    #[api(FETCH)]
    fn partition_twice_is_fetched_once(t: &Session) {
        let partition = t.filled(1);
        let twice = [partition.position(99), partition.position(0)];
        t.polled(partition.fetch(0).with("partitions", twice)).batches().has_len(1);
    }

    /// A Fetch may list the same topic twice with different partitions, as the Java consumer does.
    #[api(FETCH)]
    fn topic_twice_is_fetched_twice(t: &Session) {
        let (first, second) = t.neighbors();
        t.append(&second, batch(3));

        let topics = [first.fetched_topics(0), second.fetched_topics(0)].concat();
        let results = t.send(first.fetch(0).with("topics", topics)).all("responses", "partitions");
        results.find("partition_index", first.index).ok().is("high_watermark", 0);
        results.find("partition_index", second.index).ok().is("high_watermark", 3);
    }

    /// A fetch without topics does not wait.
    #[api(FETCH)]
    fn fetch_of_nothing_does_not_wait(t: &Session) {
        t.send(super::fetch::endless(t, request!(FETCH { topics: EMPTY, min_bytes: 1 }))).ok();
    }

    /// A fetch returns as many whole batches as its size limits allow, including an exact fit.
    #[api(FETCH)]
    fn batches_fill_the_limits(t: &Session) {
        let partition = t.partition();
        let size = batch(2).len();
        for _ in 0..3 {
            t.append(&partition, batch(2));
        }

        for name in ["max_bytes", "partition_max_bytes"] {
            for limit in [2 * size, 3 * size - 1] {
                t.polled(partition.fetch(0).with(name, limit)).batches().has_len(2);
            }
        }
    }

    /// A fetch returns at least min_bytes if that much data is available.
    #[api(FETCH)]
    fn backlog_fills_min_bytes(t: &Session) {
        // The records use 80% of the limit, which leaves space for the batch headers.
        t.needs("fetch.max.bytes", 10_000);
        let size = usize::try_from(t.capped(500_000, "fetch.max.bytes") / 10).unwrap_or_default();
        t.polled(t.backlog(8, size).fetch(0).with("min_bytes", 8 * size)).batches().has_len(8);
    }

    /// Data beyond partition_max_bytes does not count towards min_bytes, so it does not end a
    /// fetch's wait.
    #[api(FETCH)]
    fn full_partition_does_not_end_the_wait(t: &Session) {
        t.needs("fetch.max.bytes", 6000);
        let fetch = t.backlog(4, 2000).fetch(0).with("partition_max_bytes", 3000);
        super::fetch::expect_wait(t, fetch.with("min_bytes", 6000)).batches().at(0);
    }

    /// A fetch with the id of a broker that is not a replica gets NOT_LEADER_OR_FOLLOWER.
    #[api(FETCH, "4-14")]
    #[since(3, 3)]
    fn unknown_replica_is_refused(t: &Session) {
        let response = t.send_once(&t.partition().fetch(0).with("replica_id", 987_654));
        response.one("responses.partitions").error(E::NOT_LEADER_OR_FOLLOWER);
    }

    /// An incremental fetch with session id 0 gets FETCH_SESSION_ID_NOT_FOUND.
    #[api(FETCH, "7+")]
    fn session_0_does_not_exist(t: &Session) {
        t.send(request!(FETCH { session_epoch: 1 })).error(E::FETCH_SESSION_ID_NOT_FOUND);
    }

    /// Creating a topic that already exists gets TOPIC_ALREADY_EXISTS, even if the request's
    /// configs are invalid.
    #[api(CREATE_TOPICS)]
    fn existence_comes_before_configs(t: &Session) {
        let create = create_topic(&t.partition().topic, 1);
        let create = create.with("configs", configs(&[("no.such.config", "1")]));
        t.send(create.dry_run()).one("topics").error(E::TOPIC_ALREADY_EXISTS);
    }

    /// A deletion that lists a topic once by name and once by id gets INVALID_REQUEST, and the topic remains.
    #[api(DELETE_TOPICS, "6+")]
    #[since(4, 0)]
    fn topic_by_name_and_by_id_stays(t: &Session) {
        let first = t.partition();
        let topics = [fields! { name: first.topic }, fields! { topic_id: first.topic_id }];
        let delete = delete_topic(&first.topic).with("topics", topics);
        t.send(delete).one("responses").error(E::INVALID_REQUEST);
        t.ends_at(&first, 0);
    }

    /// Metadata returns authorized operations on request, even for an unknown topic (KIP-430).
    #[api(METADATA, "8+")]
    fn unknown_topic_has_operations(t: &Session) {
        let request =
            metadata(&t.name(Kind::Topic)).with("include_topic_authorized_operations", true);
        t.send(request).one("topics").at_least("topic_authorized_operations", 0);
    }

    /// Before version 12, a request for a topic by its id gets INVALID_REQUEST.
    #[api(METADATA, "10-11")]
    fn id_needs_version_12(t: &Session) {
        let topics = [fields! { name: "", topic_id: Uuid::new_v4() }];
        t.send(request!(METADATA { topics, allow_auto_topic_creation: false }))
            .one("topics")
            .error(E::INVALID_REQUEST);
    }

    /// ListOffsets with MAX_TIMESTAMP (-3) still finds a record after the record with the largest
    /// timestamp is deleted.
    #[api(LIST_OFFSETS, "7+")]
    fn largest_timestamp_survives_a_deletion(t: &Session) {
        let partition = t.partition_with(&[CREATE_TIME]);
        for timestamp in [now(), now() - 5000] {
            t.append(&partition, batch_with(BatchOptions::new(), &[timestamp]));
        }
        t.result(partition.delete_records(1)).ok();
        t.result(partition.list_offsets(-3)).ok().at_least("offset", 0);
    }

    /// ListOffsets returns UNSUPPORTED_VERSION for a sentinel timestamp that was introduced after
    /// the request's version.
    #[api(LIST_OFFSETS, "6+")]
    #[since(3, 9)]
    fn special_timestamp_needs_its_version(t: &Session) {
        let partition = t.partition();
        for (timestamp, first_version) in [(-3, 7), (-4, 8), (-5, 9), (-6, 11)] {
            let code = if t.version < first_version { E::UNSUPPORTED_VERSION } else { E::NONE };
            t.result(partition.list_offsets(timestamp)).error(code);
        }
    }

    /// A timestamp lookup uses the timestamps of the records in a compressed batch, even if the
    /// batch header has a wrong max timestamp.
    #[api(LIST_OFFSETS)]
    fn search_ignores_a_false_max_timestamp(t: &Session) {
        let partition = t.partition_with(&[CREATE_TIME]);
        let time = now();
        let options = BatchOptions::new().with_compression(Compression::GZIP);
        for claimed in [-1, i64::MAX, 0, time - 10] {
            let batch = batch_with(options, &[time - 9, time]);
            t.append(&partition, patched(batch, MAX_TIMESTAMP, &claimed.to_be_bytes()));
        }

        t.log(&partition).each("max_timestamp").equals([time; 4]);
        t.result(partition.list_offsets(time)).ok().is("offset", 1).is("timestamp", time);
        t.result(partition.list_offsets(time + 1)).ok().is("offset", -1);
    }

    /// The response to a duplicate batch reports the original's timestamp as the log append time.
    #[api(PRODUCE)]
    fn repeat_has_the_originals_time(t: &Session) {
        let partition = t.partition_with(&[CREATE_TIME]);
        let batch = t.idempotent().batch(0, 1);
        t.append(&partition, batch.clone());
        let stored = t.log(&partition).at(0).int("max_timestamp");
        t.append(&partition, batch).is("log_append_time_ms", stored);
    }

    /// Moving a replica to an unknown log directory gets LOG_DIR_NOT_FOUND (KIP-113).
    #[api(ALTER_REPLICA_LOG_DIRS)]
    fn unknown_folder_is_refused(t: &Session) {
        // This API has no validate-only mode, so use a partition that does not exist.
        let first = t.partition().beyond();
        let topics = [fields! { name: first.topic, partitions: [first.index] }];
        let dirs = [fields! { path: format!("/{}", t.prefix), topics: topics }];
        let response = t.send(request!(ALTER_REPLICA_LOG_DIRS { dirs }).to(first.route));
        response.one("results.partitions").error(E::LOG_DIR_NOT_FOUND);
    }

    /// Updating an unknown feature gets INVALID_UPDATE_VERSION (KIP-584).
    #[api(UPDATE_FEATURES, "2+")]
    fn unknown_feature_is_refused(t: &Session) {
        let feature_updates = [fields! { feature: t.prefix, max_version_level: 1 }];
        let update = request!(UPDATE_FEATURES { feature_updates }).dry_run();
        t.send(update.to(Route::Controller)).error(E::INVALID_UPDATE_VERSION);
    }
);
