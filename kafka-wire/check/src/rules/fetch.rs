//! Fetch: positions, limits, waits, epochs and sessions.

use super::prelude::*;

rules!(
    /// Records come back in order, with the offsets that Produce reported.
    #[api(FETCH)]
    fn records_come_back_in_order(t: &Session) {
        let partition = t.filled(3);
        t.append(&partition, batch(2));

        let records = t.log(&partition).records();
        records.each("offset").equals([0, 1, 2, 3, 4]);
        records.each("value").equals(["0", "1", "2", "0", "1"].map(bytes));
    }

    /// The response names the topic and the partition of the request.
    #[api(FETCH)]
    fn response_names_the_partition(t: &Session) {
        let (_, partition) = t.neighbors();
        let topic = t
            .send(partition.fetch(0))
            .one("responses")
            .is("topic", partition.topic)
            .is("topic_id", partition.topic_id);
        topic.one("partitions").ok().is("partition_index", partition.index);
    }

    /// A partition without new records returns its high watermark and an empty records field,
    /// because some clients cannot parse null.
    #[api(FETCH)]
    fn records_are_not_null(t: &Session) {
        t.fetched(t.filled(3).fetch(3)).ok().is("records", bytes("")).is("high_watermark", 3);
    }

    /// The high watermark is the offset after the last acknowledged record.
    #[api(FETCH)]
    fn high_watermark_follows_the_last_record(t: &Session) {
        t.polled(t.filled(3).fetch(0)).is("high_watermark", 3).is("log_start_offset", 0);
    }

    /// Without transactions, the last stable offset is the high watermark.
    #[api(FETCH)]
    fn stable_offset_is_the_watermark(t: &Session) {
        let result = t.polled(t.filled(3).fetch(0).with("isolation_level", READ_COMMITTED));
        result.is("last_stable_offset", 3).get("aborted_transactions").has_len(0);
    }

    /// A fetch from the middle of a batch gets the record at that offset.
    #[api(FETCH)]
    fn offset_may_lie_inside_a_batch(t: &Session) {
        t.polled(t.filled(3).fetch(2))
            .batches()
            .records()
            .find("offset", 2)
            .is("value", bytes("2"));
    }

    /// A fetch does not return batches that end before its offset.
    #[api(FETCH)]
    fn earlier_batches_are_skipped(t: &Session) {
        let partition = t.filled(3);
        t.append(&partition, batch(2));
        t.polled(partition.fetch(3)).batches().at(0).at_least("last_offset", 3);
    }

    /// A negative offset, or an offset after the end of the log, gets OFFSET_OUT_OF_RANGE.
    #[api(FETCH)]
    fn offset_outside_the_log_is_out_of_range(t: &Session) {
        let partition = t.filled(3);
        t.fetched(partition.fetch(4)).error(E::OFFSET_OUT_OF_RANGE);
        t.fetched(partition.fetch(-5)).error(E::OFFSET_OUT_OF_RANGE);
    }

    /// An unknown topic gets UNKNOWN_TOPIC_OR_PARTITION, or UNKNOWN_TOPIC_ID for an id.
    #[api(FETCH)]
    fn unknown_topic_is_an_error(t: &Session) {
        t.fetched(t.missing_partition().fetch(0)).error(t.unknown_topic(13));
    }

    /// An unknown partition gets UNKNOWN_TOPIC_OR_PARTITION, and the other partitions get their records.
    #[api(FETCH)]
    fn errors_are_for_each_partition(t: &Session) {
        let known = t.filled(3);
        let results = fetch_both(t, known.fetch(0), &known.beyond(), &known);
        results.find("partition_index", known.beyond().index).error(E::UNKNOWN_TOPIC_OR_PARTITION);
        results.find("partition_index", known.index).ok().is("high_watermark", 3);
    }

    /// A fetch that lists no topics gets an empty response.
    #[api(FETCH)]
    fn empty_request_gets_an_empty_response(t: &Session) {
        t.send(request!(FETCH { topics: EMPTY })).ok().get("responses").has_len(0);
    }

    /// A fetch returns its first batch in full, even if the batch exceeds the size limits (KIP-74).
    #[api(FETCH)]
    fn first_batch_ignores_limits(t: &Session) {
        let fetch = t.filled(3).fetch(0).with("max_bytes", 10).with("partition_max_bytes", 10);
        t.polled(fetch).batches().at(0).is("base_offset", 0);
    }

    /// The partition size limit applies after the first batch.
    #[api(FETCH)]
    fn partition_limit_holds(t: &Session) {
        t.polled(t.backlog(2, 1000).fetch(0).with("partition_max_bytes", 1500))
            .batches()
            .has_len(1);
    }

    /// The response size limit applies after the first batch.
    #[api(FETCH)]
    fn response_limit_holds(t: &Session) {
        t.polled(t.backlog(2, 1000).fetch(0).with("max_bytes", 1500)).batches().has_len(1);
    }

    /// The response is filled in the order of the request's partitions (KIP-74).
    #[api(FETCH)]
    fn partitions_are_served_in_request_order(t: &Session) {
        t.needs("fetch.max.bytes", 1500);
        let (low, high) = t.neighbors();
        t.append(&low, large(1000));
        t.append(&high, large(1000));

        let results = fetch_both(t, high.fetch(0).with("max_bytes", 1500), &high, &low);
        results.find("partition_index", high.index).ok().batches().has_len(1);
        results.find("partition_index", low.index).ok().batches().has_len(0);
    }

    /// Only the first partition with records may return a batch that exceeds the limits (KIP-74).
    #[api(FETCH)]
    fn empty_partition_does_not_use_the_exception(t: &Session) {
        let (empty, full) = t.neighbors();
        t.append(&full, large(1000));
        let results = fetch_both(t, full.fetch(0).with("max_bytes", 10), &empty, &full);
        results.find("partition_index", full.index).ok().batches().has_len(1);
    }

    /// A fetch waits for max_wait_ms if no records are available.
    #[api(FETCH)]
    fn waits_for_records(t: &Session) {
        expect_wait(t, t.partition().fetch(0)).is("high_watermark", 0).batches().has_len(0);
    }

    /// If fewer than min_bytes are available, a fetch waits and then returns the available records.
    #[api(FETCH)]
    fn waits_for_min_bytes(t: &Session) {
        expect_wait(t, t.filled(3).fetch(0).with("min_bytes", 100_000)).batches().at(0);
    }

    /// A fetch with min_bytes 0 does not wait.
    #[api(FETCH)]
    fn min_bytes_0_does_not_wait(t: &Session) {
        t.fetched(endless(t, t.partition().fetch(0).with("min_bytes", 0))).ok();
    }

    /// A fetch with max_wait_ms 0 does not wait for min_bytes.
    #[api(FETCH)]
    fn max_wait_0_does_not_wait(t: &Session) {
        t.fetched(t.partition().fetch(0).with("min_bytes", i32::MAX)).ok();
    }

    /// A fetch does not wait if enough records are already available.
    #[api(FETCH)]
    fn records_end_the_wait(t: &Session) {
        t.fetched(endless(t, t.filled(3).fetch(0))).ok().batches().at(0);
    }

    /// A fetch with an error does not wait.
    #[api(FETCH)]
    fn error_ends_the_wait(t: &Session) {
        t.fetched(endless(t, t.partition().fetch(99))).error(E::OFFSET_OUT_OF_RANGE);
    }

    /// A write wakes a waiting fetch.
    #[api(FETCH)]
    fn write_wakes_a_waiting_fetch(t: &Session) {
        let partition = t.partition();
        let waiting = t.start(endless(t, partition.fetch(0)));
        waiting.connection.responds_within(Duration::from_millis(30));
        t.append(&partition, batch(1));
        waiting.finish().one("responses.partitions").ok().batches().has_len(1);
    }

    /// A fetch with the current leader epoch succeeds (KIP-320).
    #[api(FETCH, "9+")]
    fn current_epoch_is_accepted(t: &Session) {
        let partition = t.filled(3);
        t.polled(partition.fetch(0).with("current_leader_epoch", partition.epoch)).batches().at(0);
    }

    /// A fetch with a future leader epoch gets UNKNOWN_LEADER_EPOCH (KIP-320).
    #[api(FETCH, "9+")]
    fn future_epoch_is_unknown(t: &Session) {
        let partition = t.partition();
        t.fetched(partition.fetch(0).with("current_leader_epoch", partition.future_epoch()))
            .error(E::UNKNOWN_LEADER_EPOCH);
    }

    /// The broker writes its leader epoch into each batch (KIP-101).
    #[api(FETCH, "9+")]
    fn batch_has_the_leader_epoch(t: &Session) {
        let partition = t.filled(3);
        t.log(&partition).at(0).is("partition_leader_epoch", partition.known_epoch());
    }

    /// If the fetch offset is past the end of last_fetched_epoch, the response reports where that
    /// epoch ends in diverging_epoch (KIP-595).
    #[api(FETCH, "12+")]
    fn divergence_is_reported(t: &Session) {
        let partition = t.filled(3);
        let result =
            t.fetched(partition.fetch(9).with("last_fetched_epoch", partition.known_epoch())).ok();
        result.get("diverging_epoch").is("epoch", partition.epoch).is("end_offset", 3);
    }

    /// A fetch with the session epoch -1 opens no session (KIP-227).
    #[api(FETCH, "7+")]
    fn sessionless_fetch_gets_no_session(t: &Session) {
        t.send(t.partition().fetch(0)).ok().is("session_id", 0);
    }

    /// A fetch with an unknown session id gets FETCH_SESSION_ID_NOT_FOUND.
    #[api(FETCH, "7+")]
    fn unknown_session_is_an_error(t: &Session) {
        // Another client's session may have this id, but is unlikely to have this epoch too.
        let fetch = request!(FETCH { session_id: 1_234_567, session_epoch: 1_234_567_890 });
        t.send(fetch).error(E::FETCH_SESSION_ID_NOT_FOUND);
    }

    /// A broker that accepts a fetch session remembers its partitions (KIP-227).
    #[api(FETCH, "7+")]
    fn session_remembers_its_partitions(t: &Session) {
        let partition = t.partition();
        with_session(t, &partition, &|next| {
            t.append(&partition, batch(1));
            t.polled(next).batches().at(0).is("base_offset", 0);
        });
    }

    /// A broker that accepts a fetch session rejects a wrong epoch with INVALID_FETCH_SESSION_EPOCH.
    #[api(FETCH, "7+")]
    fn session_checks_its_epoch(t: &Session) {
        with_session(t, &t.partition(), &|next| {
            t.send(next.with("session_epoch", 5)).error(E::INVALID_FETCH_SESSION_EPOCH);
        });
    }

    /// If the broker accepts a fetch session, a fetch that lists no partitions waits on the session's partitions.
    #[api(FETCH, "7+")]
    fn idle_session_waits(t: &Session) {
        with_session(t, &t.partition(), &|next| drop(waited(t, next)));
    }

    /// A broker that accepts a fetch session reports the high watermark of a partition added to the
    /// session, even if there are no records to return.
    #[api(FETCH, "7+")]
    fn session_reports_an_added_partition(t: &Session) {
        let (first, added) = t.neighbors();
        t.append(&added, batch(3));
        with_session(t, &first, &|next| {
            let fetch = next.with("topics", added.fetched_topics(3)).with("max_wait_ms", 20);
            t.fetched(fetch).ok().is("partition_index", added.index).is("high_watermark", 3);
        });
    }

    /// A broker that accepts a fetch session removes the partitions that the client marks as forgotten.
    #[api(FETCH, "7+")]
    fn session_forgets_partitions(t: &Session) {
        let partition = t.partition();
        with_session(t, &partition, &|next| {
            t.append(&partition, batch(1));
            let topic = fields! { topic: partition.topic, topic_id: partition.topic_id, partitions: [partition.index] };
            t.send(next.with("forgotten_topics_data", [topic])).ok().get("responses").has_len(0);
        });
    }
);

/// Sets the fetch's `max_wait_ms` to twice the check's timeout, so that the check fails if the
/// broker delays the response.
pub(super) fn endless(t: &Session<'_>, fetch: Request) -> Request {
    fetch.with("max_wait_ms", t.target.options.timeout * 2).prompt()
}

fn fetch_both(t: &Session<'_>, fetch: Request, first: &Partition, second: &Partition) -> Field {
    let fetch =
        fetch.with("partitions", [first.position(0), second.position(0)]).with("max_wait_ms", 5000);
    t.send(fetch).ok().all("responses", "partitions")
}

/// Sends a fetch, asserts that the broker delays the response, and returns the result for its only
/// partition.
pub(super) fn expect_wait(t: &Session<'_>, fetch: Request) -> Field {
    waited(t, fetch).one("responses.partitions").ok()
}

/// Sends a fetch and asserts that the broker delays the response. Only the minimum delay is
/// checked, because a busy broker may respond late.
fn waited(t: &Session<'_>, fetch: Request) -> Field {
    let start = Instant::now();
    let response = t.send(fetch.with("max_wait_ms", 150)).ok();
    let waited = start.elapsed().as_millis();
    if waited < 120 {
        fail(format!("Fetch: response came too early: expected a 150 ms wait, got {waited} ms"));
    }
    response
}

/// Opens a fetch session, and calls `part` with the session's next Fetch request. If the broker
/// declines to create a session, `part` is not called.
fn with_session(t: &Session<'_>, partition: &Partition, part: &dyn Fn(Request)) {
    let opened = t.send(partition.fetch(0).with("session_epoch", 0)).ok();
    opened.one("responses.partitions").ok();

    let id = opened.int("session_id");
    if id != 0 {
        let next = partition.fetch(0).with("topics", EMPTY).with("session_id", id);
        part(next.clone().with("session_epoch", 1));
        t.send(next.with("session_epoch", -1));
    }
}
