//! Checks what clients rely on in every Fetch response.

use kafka_wire::ErrorCode;
use kafka_wire::messages::fetch::PartitionData;
use kafka_wire::messages::{FetchRequest, FetchResponse};

use crate::support::record_offsets;

pub(super) fn check(request: &FetchRequest, response: &FetchResponse) {
    let is_single = response.responses.iter().flat_map(|it| &it.partitions).count() == 1;
    for topic in &response.responses {
        let same_topic = request
            .topics
            .iter()
            .filter(|it| (&it.topic, it.topic_id) == (&topic.topic, topic.topic_id));
        let requested = Vec::from_iter(same_topic.flat_map(|it| &it.partitions));

        for data in topic.partitions.iter().filter(|data| is_served(data)) {
            // If a request names a partition twice, the last entry counts.
            let requested = requested.iter().rfind(|it| it.partition == data.partition_index);
            let offset = requested.unwrap().fetch_offset;
            let end = match request.isolation_level {
                1 => data.last_stable_offset,
                _ => data.high_watermark,
            };
            let place = format!("{}-{} at {offset} of {end}", topic.topic, data.partition_index);

            let batches = Vec::from_iter(data.records.as_ref().unwrap().batches().flatten());
            let Some(last) = batches.last() else {
                assert!(!is_single || (0..=offset).contains(&end), "{place} is empty");
                continue;
            };
            let has_record = record_offsets(data).last().is_some_and(|last| *last >= offset);
            assert!(has_record || last.last_offset() + 1 >= end, "{place} has no new record");
            let is_empty_pair =
                batches.windows(2).any(|pair| pair.iter().all(|it| it.records_count() == Some(0)));
            assert!(!is_empty_pair, "{place} has two empty batches in a row");
        }
    }
}

/// Whether the response is neither an error, a redirect nor a report of divergence.
fn is_served(data: &PartitionData) -> bool {
    data.error_code == ErrorCode::NONE
        && data.preferred_read_replica < 0
        && data.diverging_epoch.end_offset < 0
}
