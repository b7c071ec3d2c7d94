//! ListOffsets, DeleteRecords and OffsetForLeaderEpoch.

use super::prelude::*;

rules!(
    /// An empty partition starts and ends at offset 0.
    #[api(LIST_OFFSETS)]
    fn empty_partition_is_at_zero(t: &Session) {
        let partition = t.partition();
        t.result(partition.list_offsets(EARLIEST)).ok().is("offset", 0);
        t.ends_at(&partition, 0);
    }

    /// A lookup of the latest offset returns the log end offset, with timestamp -1.
    #[api(LIST_OFFSETS)]
    fn latest_is_the_next_offset(t: &Session) {
        t.result(t.filled(5).list_offsets(LATEST)).ok().is("offset", 5).is("timestamp", -1);
    }

    /// A lookup of the earliest offset returns the first record's offset, with timestamp -1.
    #[api(LIST_OFFSETS)]
    fn earliest_is_the_first_offset(t: &Session) {
        t.result(t.filled(5).list_offsets(EARLIEST)).ok().is("offset", 0).is("timestamp", -1);
    }

    /// A timestamp lookup returns the first record at or after that time, with its timestamp, even inside a batch (KIP-79).
    #[api(LIST_OFFSETS)]
    fn time_finds_the_next_record(t: &Session) {
        let (partition, start) = timed(t, Compression::NONE, [0, 10, 20, 30]);
        let search = |delay: i64| t.result(partition.list_offsets(start + delay)).ok();
        search(10).is("offset", 1).is("timestamp", start + 10);
        search(11).is("offset", 2).is("timestamp", start + 20);
    }

    /// A timestamp lookup searches inside compressed batches.
    #[api(LIST_OFFSETS)]
    fn search_looks_inside_compressed_batches(t: &Session) {
        let (partition, start) = timed(t, Compression::GZIP, [0, 10, 20, 30]);
        t.result(partition.list_offsets(start + 30)).ok().is("offset", 3);
    }

    /// With out-of-order timestamps, a lookup finds the first record at or after the requested time.
    #[api(LIST_OFFSETS)]
    fn search_finds_the_lowest_offset(t: &Session) {
        let (partition, start) = timed(t, Compression::NONE, [0, 30, 10, 20]);
        t.result(partition.list_offsets(start + 10)).ok().is("offset", 1);
    }

    /// With LogAppendTime, a lookup uses the append time rather than the producer's timestamp.
    #[api(LIST_OFFSETS)]
    fn search_uses_the_append_time(t: &Session) {
        let partition = t.partition_with(&[("message.timestamp.type", "LogAppendTime")]);
        let appended = t.append(&partition, batch_with(BatchOptions::new(), &[1000, 2000]));
        let time = appended.at_least("log_append_time_ms", 2001).int("log_append_time_ms");
        t.result(partition.list_offsets(time)).ok().is("offset", 0).is("timestamp", time);
    }

    /// Timestamp 0 has no special meaning, and finds the first record.
    #[api(LIST_OFFSETS)]
    fn time_zero_finds_the_first_record(t: &Session) {
        let (partition, start) = timed(t, Compression::NONE, [0, 10, 20, 30]);
        t.result(partition.list_offsets(0)).ok().is("offset", 0).is("timestamp", start);
    }

    /// A lookup of a timestamp later than all records returns offset -1, without an error.
    #[api(LIST_OFFSETS)]
    fn time_after_all_records_finds_nothing(t: &Session) {
        t.result(t.filled(5).list_offsets(now() + 86_400_000))
            .ok()
            .is("offset", -1)
            .is("timestamp", -1);
    }

    /// A lookup with MAX_TIMESTAMP (-3) finds the record with the largest timestamp (KIP-734).
    #[api(LIST_OFFSETS, "7+")]
    fn max_timestamp_finds_its_record(t: &Session) {
        let (partition, start) = timed(t, Compression::NONE, [0, 10, 30, 20]);
        t.result(partition.list_offsets(-3)).ok().is("offset", 2).is("timestamp", start + 30);
    }

    /// A lookup with MAX_TIMESTAMP (-3) returns offset -1 for an empty partition.
    #[api(LIST_OFFSETS, "7+")]
    fn empty_partition_has_no_max_timestamp(t: &Session) {
        t.result(t.partition().list_offsets(-3)).ok().is("offset", -1);
    }

    /// A lookup with EARLIEST_LOCAL_TIMESTAMP (-4) finds the first offset in local storage
    /// (KIP-405).
    #[api(LIST_OFFSETS, "8+")]
    fn earliest_local_is_the_first_offset(t: &Session) {
        t.result(t.filled(5).list_offsets(-4)).ok().is("offset", 0);
    }

    /// ListOffsets returns UNKNOWN_TOPIC_OR_PARTITION for an unknown topic or partition.
    #[api(LIST_OFFSETS)]
    fn unknown_partition_has_no_offsets(t: &Session) {
        for partition in [t.missing_partition(), t.partition().beyond()] {
            t.result(partition.list_offsets(LATEST)).error(E::UNKNOWN_TOPIC_OR_PARTITION);
        }
    }

    /// A ListOffsets request that lists a partition twice gets INVALID_REQUEST.
    #[api(LIST_OFFSETS)]
    fn partition_named_twice_is_refused(t: &Session) {
        let entries =
            [LATEST, EARLIEST].map(|time| fields! { partition_index: 0, timestamp: time });
        let response = t.send(t.partition().list_offsets(LATEST).with("partitions", entries));
        response.one("topics").get("partitions").at(0).error(E::INVALID_REQUEST);
    }

    /// A lookup of the latest offset also returns the current leader epoch (KIP-320).
    #[api(LIST_OFFSETS, "4+")]
    fn offset_has_the_leader_epoch(t: &Session) {
        let partition = t.filled(5);
        t.result(partition.list_offsets(LATEST)).ok().is("leader_epoch", partition.known_epoch());
    }

    /// ListOffsets with a future leader epoch gets UNKNOWN_LEADER_EPOCH.
    #[api(LIST_OFFSETS, "4+")]
    fn future_epoch_is_unknown(t: &Session) {
        let partition = t.partition();
        t.result(
            partition.list_offsets(LATEST).with("current_leader_epoch", partition.future_epoch()),
        )
        .error(E::UNKNOWN_LEADER_EPOCH);
    }

    /// DeleteRecords moves the log start offset to the requested offset, even inside a batch (KIP-107).
    #[api(DELETE_RECORDS)]
    fn deletion_moves_the_start(t: &Session) {
        let partition = t.filled(5);
        t.result(partition.delete_records(2)).ok().is("low_watermark", 2);
        t.result(partition.list_offsets(EARLIEST)).ok().is("offset", 2);
    }

    /// DeleteRecords with offset -1 deletes all records up to the high watermark.
    #[api(DELETE_RECORDS)]
    fn minus_one_deletes_everything(t: &Session) {
        t.result(t.filled(5).delete_records(-1)).ok().is("low_watermark", 5);
    }

    /// The log start offset never decreases.
    #[api(DELETE_RECORDS)]
    fn start_never_moves_back(t: &Session) {
        t.result(shortened(t).delete_records(1)).ok().is("low_watermark", 3);
    }

    /// DeleteRecords with an offset above the high watermark gets OFFSET_OUT_OF_RANGE.
    #[api(DELETE_RECORDS)]
    fn deletion_after_the_end_is_refused(t: &Session) {
        t.result(t.filled(5).delete_records(6)).error(E::OFFSET_OUT_OF_RANGE);
    }

    /// A deletion in an unknown partition gets UNKNOWN_TOPIC_OR_PARTITION.
    #[api(DELETE_RECORDS)]
    fn deletion_needs_a_known_partition(t: &Session) {
        t.result(t.partition().beyond().delete_records(0)).error(E::UNKNOWN_TOPIC_OR_PARTITION);
    }

    /// DeleteRecords on a topic with cleanup.policy=compact gets POLICY_VIOLATION.
    #[api(DELETE_RECORDS)]
    fn compacted_topic_refuses_deletion(t: &Session) {
        let partition = t.partition_with(&[("cleanup.policy", "compact")]);
        t.append(&partition, batch(2));
        t.result(partition.delete_records(1).provoking(E::POLICY_VIOLATION))
            .error(E::POLICY_VIOLATION);
    }

    /// After all records are deleted, offsets continue from the previous end offset.
    #[api(PRODUCE)]
    fn offsets_continue_after_deletion(t: &Session) {
        let partition = t.filled(5);
        t.result(partition.delete_records(5)).ok();
        t.append(&partition, batch(1)).is("base_offset", 5).is("log_start_offset", 5);
    }

    /// A fetch of a deleted record gets OFFSET_OUT_OF_RANGE.
    #[api(FETCH)]
    fn deleted_records_are_out_of_range(t: &Session) {
        t.fetched(shortened(t).fetch(2)).error(E::OFFSET_OUT_OF_RANGE);
    }

    /// After DeleteRecords, a fetch returns the first remaining record and the new log start
    /// offset.
    #[api(FETCH)]
    fn kept_records_can_be_fetched(t: &Session) {
        t.polled(shortened(t).fetch(3))
            .is("log_start_offset", 3)
            .batches()
            .records()
            .find("offset", 3);
    }

    /// A timestamp lookup does not find deleted records.
    #[api(LIST_OFFSETS)]
    fn search_skips_deleted_records(t: &Session) {
        t.result(shortened(t).list_offsets(0)).ok().is("offset", 3);
    }

    /// OffsetForLeaderEpoch returns the log end offset for the current leader epoch (KIP-101).
    #[api(OFFSET_FOR_LEADER_EPOCH)]
    fn current_epoch_ends_with_the_log(t: &Session) {
        let partition = t.filled(5);
        t.result(epoch_end(&partition, partition.known_epoch()))
            .ok()
            .is("end_offset", 5)
            .is("leader_epoch", partition.epoch);
    }

    /// OffsetForLeaderEpoch returns end offset -1 for a future epoch.
    #[api(OFFSET_FOR_LEADER_EPOCH)]
    fn future_epoch_has_no_end(t: &Session) {
        let partition = t.filled(5);
        t.result(epoch_end(&partition, partition.future_epoch()))
            .ok()
            .is("end_offset", -1)
            .is("leader_epoch", -1);
    }

    /// OffsetForLeaderEpoch returns UNKNOWN_TOPIC_OR_PARTITION for an unknown partition.
    #[api(OFFSET_FOR_LEADER_EPOCH)]
    fn unknown_partition_has_no_epochs(t: &Session) {
        t.result(epoch_end(&t.partition().beyond(), 0)).error(E::UNKNOWN_TOPIC_OR_PARTITION);
    }
);

/// Creates a partition with five records and deletes the first three, so that only offsets 3 and 4
/// remain.
fn shortened(t: &Session<'_>) -> Partition {
    let _step = t.step("deleting records");
    let partition = t.filled(5);
    t.result(partition.delete_records(3)).ok();
    partition
}

/// Creates a partition with two batches of two records, and returns it with a base timestamp.
/// `delays` gives each record's timestamp relative to that base.
fn timed(t: &Session<'_>, codec: Compression, delays: [i64; 4]) -> (Partition, i64) {
    let _step = t.step("writing records");
    let partition = if t.supports(ApiKey::CREATE_TOPICS) {
        t.partition_with(&[CREATE_TIME])
    } else {
        t.partition()
    };
    let start = now() - 1000;
    for times in delays.map(|delay| start + delay).chunks(2) {
        t.append(&partition, batch_with(BatchOptions::new().with_compression(codec), times));
    }
    (partition, start)
}

fn epoch_end(partition: &Partition, epoch: i64) -> Request {
    let entry = fields! { partition: partition.index, leader_epoch: epoch };
    let topics = [fields! { topic: partition.topic, partitions: [entry] }];
    request!(OFFSET_FOR_LEADER_EPOCH { replica_id: -1, topics }).to(partition.route.clone())
}
