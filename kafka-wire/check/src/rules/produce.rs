//! Produce: offsets, acks, validation, codecs and timestamps.

use super::prelude::*;

rules!(
    /// The first record of a partition gets offset 0.
    #[api(PRODUCE)]
    fn first_offset_is_zero(t: &Session) {
        t.append(&t.partition(), batch(1)).is("base_offset", 0).is("log_start_offset", 0);
    }

    /// Each record takes one offset, and the response has the batch's first offset.
    #[api(PRODUCE)]
    fn each_record_takes_an_offset(t: &Session) {
        let partition = t.partition();
        t.append(&partition, batch(3));
        t.append(&partition, batch(2)).is("base_offset", 3);
        t.append(&partition, batch(1)).is("base_offset", 5);
    }

    /// The response names the topic and the partition of the request.
    #[api(PRODUCE)]
    fn response_names_the_partition(t: &Session) {
        let (_, partition) = t.neighbors();
        let topic = t.send(partition.produce(batch(1))).one("responses");
        topic.is("name", partition.topic).is("topic_id", partition.topic_id);
        topic.one("partition_responses").ok().is("index", partition.index);
    }

    /// Each partition assigns offsets independently of the other partitions.
    #[api(PRODUCE)]
    fn partitions_count_separately(t: &Session) {
        let (first, second) = t.neighbors();
        t.append(&first, batch(3));

        let results = produce_both(t, (&first, batch(1)), (&second, batch(1)));
        results.find("index", first.index).ok().is("base_offset", 3);
        results.find("index", second.index).ok().is("base_offset", 0);
    }

    /// One partition's error does not keep another partition's batch from being written.
    #[api(PRODUCE)]
    fn errors_are_for_each_partition(t: &Session) {
        let partition = t.partition();
        let results = produce_both(t, (&partition.beyond(), batch(1)), (&partition, batch(2)));
        results.find("index", partition.index).ok().is("base_offset", 0);
        t.ends_at(&partition, 2);
    }

    /// A write with acks=1 gets a response with its offset.
    #[api(PRODUCE)]
    fn acks_1_is_answered(t: &Session) {
        t.produced(t.partition().produce(batch(1)).with("acks", 1)).ok().is("base_offset", 0);
    }

    /// A write with acks=0 is stored and gets no response.
    #[api(PRODUCE)]
    fn acks_0_is_not_answered(t: &Session) {
        let partition = t.partition();
        let mut connection = t.connect(&partition.route);
        connection.start(&partition.produce(batch(2)).with("acks", 0), t.version);
        let response = connection.call(&partition.produce(batch(1)), t.version);
        response.one("responses.partition_responses").ok().is("base_offset", 2);
    }

    /// A failed write with acks=0 closes the connection, so that the client refreshes its metadata.
    #[api(PRODUCE)]
    fn acks_0_failure_closes_the_connection(t: &Session) {
        let partition = t.partition();
        let corrupt = patched(batch(1), CRC, &[1, 2, 3, 4]);
        for produce in [partition.beyond().produce(batch(1)), partition.produce(corrupt)] {
            t.start(produce.with("acks", 0)).connection.closes();
        }
        t.append(&partition, batch(1)).is("base_offset", 0);
    }

    /// Acks other than -1, 0 and 1 get INVALID_REQUIRED_ACKS.
    #[api(PRODUCE)]
    fn other_acks_are_refused(t: &Session) {
        t.produced(t.partition().produce(batch(1)).with("acks", 2)).error(E::INVALID_REQUIRED_ACKS);
    }

    /// A write to an unknown topic gets UNKNOWN_TOPIC_OR_PARTITION, or UNKNOWN_TOPIC_ID for an id.
    #[api(PRODUCE)]
    fn unknown_topic_is_an_error(t: &Session) {
        t.produced(t.missing_partition().produce(batch(1))).error(t.unknown_topic(13));
    }

    /// A write to an unknown partition gets UNKNOWN_TOPIC_OR_PARTITION; -1 does not mean "any".
    #[api(PRODUCE)]
    fn unknown_partition_is_an_error(t: &Session) {
        let produce = t.partition().produce(batch(1));
        for index in [9999, -1] {
            t.produced(produce.clone().with("index", index)).error(E::UNKNOWN_TOPIC_OR_PARTITION);
        }
    }

    /// A batch with a wrong checksum gets CORRUPT_MESSAGE, and does not advance the log end offset.
    #[api(PRODUCE)]
    fn wrong_checksum_is_refused(t: &Session) {
        let partition = t.partition();
        let corrupt = patched(batch(3), CRC, &[1, 2, 3, 4]);
        t.produced(partition.produce(corrupt)).error(E::CORRUPT_MESSAGE);
        t.append(&partition, batch(1)).is("base_offset", 0);
    }

    /// The response to a rejected batch has base offset -1.
    #[api(PRODUCE)]
    fn refused_batch_has_no_offset(t: &Session) {
        let corrupt = patched(batch(1), CRC, &[1, 2, 3, 4]);
        t.produced(t.filled(1).produce(corrupt)).any_error().is("base_offset", -1);
    }

    /// A batch that is shorter than its length field is rejected.
    #[api(PRODUCE)]
    fn truncated_batch_is_refused(t: &Session) {
        expect_invalid(t, patched(batch(1), LENGTH, &500_i32.to_be_bytes()));
    }

    /// A batch with fewer records than its record count is rejected.
    #[api(PRODUCE)]
    fn missing_records_are_refused(t: &Session) {
        let batch = patched(batch(2), RECORDS_COUNT, &3_i32.to_be_bytes());
        expect_invalid(t, patched(batch, LAST_OFFSET_DELTA, &2_i32.to_be_bytes()));
    }

    /// A batch whose last offset does not match its record count is rejected.
    #[api(PRODUCE)]
    fn wrong_last_offset_is_refused(t: &Session) {
        expect_invalid(t, patched(batch(2), LAST_OFFSET_DELTA, &7_i32.to_be_bytes()));
    }

    /// A Produce request that lists a partition without a record batch gets an error for that
    /// partition.
    #[api(PRODUCE)]
    fn empty_records_are_refused(t: &Session) {
        expect_invalid(t, Vec::new());
    }

    /// A request may contain only one batch per partition.
    #[api(PRODUCE)]
    fn two_batches_are_refused(t: &Session) {
        expect_invalid(t, [batch(1), batch(1)].concat());
    }

    /// From version 3, message formats before magic 2 are rejected.
    #[api(PRODUCE)]
    fn old_format_is_refused(t: &Session) {
        expect_invalid(t, batch_with(BatchOptions::new().with_magic(1), &[now()]));
    }

    /// A client may not write a control batch.
    #[api(PRODUCE)]
    fn control_batch_is_refused(t: &Session) {
        expect_invalid(t, patched(batch(1), ATTRIBUTES, &[0, 0x20]));
    }

    /// A batch whose records cannot be decompressed is rejected.
    #[api(PRODUCE)]
    fn false_compression_is_refused(t: &Session) {
        let partition = t.partition();
        // Gzip, and a codec that does not exist.
        for codec in [1, 7] {
            t.produced(partition.produce(patched(batch(1), ATTRIBUTES, &[0, codec]))).any_error();
        }
    }

    /// A batch above the topic's max.message.bytes gets MESSAGE_TOO_LARGE.
    #[api(PRODUCE)]
    fn batch_above_the_limit_is_refused(t: &Session) {
        let partition = t.partition_with(&[("max.message.bytes", "1000")]);
        t.produced(partition.produce(large(1000))).error(E::MESSAGE_TOO_LARGE);
    }

    /// A batch of exactly max.message.bytes is accepted.
    #[api(PRODUCE)]
    fn batch_at_the_limit_is_accepted(t: &Session) {
        let batch = large(1000);
        let limit = batch.len().to_string();
        t.append(
            &t.partition_with(&[("max.message.bytes", &limit), ("compression.type", "producer")]),
            batch,
        );
    }

    /// A topic without a size override rejects a batch above the broker's message.max.bytes.
    #[api(PRODUCE)]
    fn broker_limit_applies(t: &Session) {
        let limit = usize::try_from(t.numeric_setting("message.max.bytes")).unwrap_or_default();
        if limit > 2 << 20 {
            skip("message.max.bytes is above 2 MiB");
        }

        let batch = record(Some(b"large"), Some(&vec![0; limit]), &[]);
        t.produced(t.partition_with_defaults().produce(batch)).error(E::MESSAGE_TOO_LARGE);
    }

    /// A compacted topic rejects a record without a key; from version 8, the response gives the
    /// record's index (KIP-467).
    #[api(PRODUCE)]
    fn compacted_topic_needs_keys(t: &Session) {
        let partition = t.partition_with(&[("cleanup.policy", "compact")]);
        let result = t.produced(partition.produce(record(None, Some(b"a"), &[]))).error_in(INVALID);
        result.one("record_errors").is("batch_index", 0);
    }

    /// Keys and values come back as they were written; null stays null and empty stays empty.
    #[api(PRODUCE)]
    fn null_and_empty_stay_distinct(t: &Session) {
        let partition = t.partition();
        t.append(&partition, record(Some(b""), None, &[]));
        t.append(&partition, record(Some(b"\0\xff"), Some(b""), &[]));

        let records = t.log(&partition).records();
        records.each("key").equals([bytes(""), Value::Bytes(vec![0, 0xff])]);
        records.each("value").equals([NULL, bytes("")]);
    }

    /// Headers keep their order, their repeated keys and their null values.
    #[api(PRODUCE)]
    fn headers_are_kept(t: &Session) {
        let partition = t.partition();
        let headers = [
            RecordHeader::new("b", Some(b"1")),
            RecordHeader::new("a", None),
            RecordHeader::new("b", Some(b"")),
        ];
        t.append(&partition, record(Some(b"k"), None, &headers));

        let headers = t.log(&partition).records().at(0).get("headers");
        headers.each("key").equals(["b", "a", "b"].map(bytes));
        headers.each("value").equals([bytes("1"), NULL, bytes("")]);
    }

    /// A gzip batch is accepted, and its records come back.
    #[api(PRODUCE)]
    fn gzip_round_trips(t: &Session) {
        round_trip(t, Compression::GZIP);
    }

    /// A Snappy batch is accepted, and its records come back.
    #[api(PRODUCE)]
    fn snappy_round_trips(t: &Session) {
        round_trip(t, Compression::SNAPPY);
    }

    /// An LZ4 batch is accepted, and its records come back.
    #[api(PRODUCE)]
    fn lz4_round_trips(t: &Session) {
        round_trip(t, Compression::LZ4);
    }

    /// From version 7, a Zstandard batch is accepted, and its records come back (KIP-110).
    #[api(PRODUCE, "7+")]
    fn zstd_round_trips(t: &Session) {
        round_trip(t, Compression::ZSTD);
    }

    /// Before version 7, a Zstandard batch gets UNSUPPORTED_COMPRESSION_TYPE (KIP-110).
    #[api(PRODUCE, "3-6")]
    fn zstd_needs_version_7(t: &Session) {
        let batch = compressed(Compression::ZSTD);
        t.produced(t.partition().produce(batch)).error(E::UNSUPPORTED_COMPRESSION_TYPE);
    }

    /// A topic with a compression.type stores its batches with that codec.
    #[api(PRODUCE)]
    fn topic_codec_is_applied(t: &Session) {
        let partition = t.partition_with(&[("compression.type", "gzip")]);
        t.append(&partition, batch(3));
        t.log(&partition)
            .at(0)
            .is("compression", "gzip")
            .get("records")
            .each("value")
            .equals(values(3));
    }

    /// With CreateTime, records keep their timestamps, in any order, and the append time is -1.
    #[api(PRODUCE)]
    fn create_time_is_kept(t: &Session) {
        let partition = t.partition_with(&[CREATE_TIME]);
        let times = [now() - 10, now() - 5000, now() - 20];
        t.append(&partition, batch_with(BatchOptions::new(), &times)).is("log_append_time_ms", -1);
        t.log(&partition).records().each("timestamp").equals(times);
    }

    /// With LogAppendTime, records get the time that the response reports (KIP-32).
    #[api(PRODUCE)]
    fn log_append_time_replaces_timestamps(t: &Session) {
        let partition = t.partition_with(&[("message.timestamp.type", "LogAppendTime")]);
        let result = t.append(&partition, batch_with(BatchOptions::new(), &[1000, 2000]));
        let time = result.at_least("log_append_time_ms", 2001).int("log_append_time_ms");
        t.log(&partition).at(0).is("timestamp_type", "LogAppendTime").is("max_timestamp", time);
    }

    /// The broker recomputes the max timestamp in a batch header from the batch's records.
    #[api(PRODUCE)]
    fn max_timestamp_is_corrected(t: &Session) {
        let partition = t.partition_with(&[CREATE_TIME]);
        let time = now();
        let batch = batch_with(BatchOptions::new(), &[time - 9, time]);
        t.append(&partition, patched(batch, MAX_TIMESTAMP, &(time - 9).to_be_bytes()));
        t.log(&partition).at(0).is("max_timestamp", time);
    }

    /// A timestamp beyond message.timestamp.after.max.ms gets INVALID_TIMESTAMP (KIP-937).
    #[api(PRODUCE)]
    #[since(3, 6)]
    fn future_timestamp_is_refused(t: &Session) {
        let partition =
            t.partition_with(&[CREATE_TIME, ("message.timestamp.after.max.ms", "1000")]);
        let tomorrow = batch_with(BatchOptions::new(), &[now() + 86_400_000]);
        t.produced(partition.produce(tomorrow)).error(E::INVALID_TIMESTAMP);
    }
);

/// The accepted error codes for an invalid batch. Clients treat them alike, and Kafka releases
/// differ in which they return.
const INVALID: &[E] = &[E::INVALID_RECORD, E::CORRUPT_MESSAGE];

fn expect_invalid(t: &Session<'_>, records: Vec<u8>) {
    let partition = t.partition();
    t.produced(partition.produce(records)).error_in(INVALID);
    t.append(&partition, batch(1)).is("base_offset", 0);
}

fn produce_both(
    t: &Session<'_>,
    first: (&Partition, Vec<u8>),
    second: (&Partition, Vec<u8>),
) -> Field {
    let entries = [&first, &second]
        .map(|(partition, batch)| fields! { index: partition.index, records: batch });
    t.send(first.0.produce_all(entries.to_vec())).all("responses", "partition_responses")
}

fn compressed(codec: Compression) -> Vec<u8> {
    if !codec.is_built_in() {
        skip("kafka-check was built without this compression codec");
    }
    batch_with(BatchOptions::new().with_compression(codec), &[now(); 3])
}

fn round_trip(t: &Session<'_>, codec: Compression) {
    let batch = compressed(codec);
    let partition = t.partition();
    t.append(&partition, batch);

    let records = t.log(&partition).records();
    records.each("offset").equals([0, 1, 2]);
    records.each("value").equals(values(3));
}
