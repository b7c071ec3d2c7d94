//! Tests uses of share groups that `kafka-broker` does not exercise.

use kafka_coordinator::shares::{Offer, SharePartitions, ShareSettings, Wish};
use kafka_wire::uuid::Uuid;

#[test]
fn hidden_ranges_are_not_acquired_in_any_order() {
    let id = (Uuid::from_u128(1), 0);
    let sorted = vec![0..1, 1..4, 6..7];
    let reversed = vec![6..7, 1..4, 0..1];
    let nested = vec![0..4, 1..2, 1..2, 6..7];
    for hidden in [sorted, reversed, nested] {
        let mut offer = Offer::default();
        offer.batches = (0..8).map(|offset| offset..offset + 1).collect();
        offer.hidden = hidden;

        for batch_size in [1, 3, 100] {
            let mut wish = Wish::default();
            wish.max_records = 100;
            wish.batch_size = batch_size;
            let mut partitions = SharePartitions::default();
            partitions.start_at("g", id, 0);

            let ranges = partitions.acquire("g", id, &wish, &offer, &ShareSettings::default());
            let offsets = ranges.iter().flat_map(|range| range.first_offset..=range.last_offset);
            assert_eq!(Vec::from_iter(offsets), [4, 5, 7], "{:?}, {batch_size}", offer.hidden);
        }
    }
}

#[cfg(feature = "server")]
#[tokio::test(start_paused = true)]
async fn slow_write_succeeds_with_the_maximum_timeout() {
    use std::time::Duration;

    use kafka_coordinator::shares::{ShareGroups, ShareHost, ShareService};
    use kafka_coordinator::{Record, Write};

    struct SlowHost;
    impl ShareHost for SlowHost {
        fn store(&self, _: Vec<Record>) -> Write {
            Write::later(async {
                tokio::time::sleep(Duration::from_secs(86_400)).await;
                Ok(())
            })
        }

        fn write_timeout(&self) -> Duration {
            Duration::MAX
        }
    }

    let service = ShareService::new(SlowHost);
    service.replace(Some(ShareGroups::default()));
    tokio::select! {
        error = service.run() => panic!("{error}"),
        result = service.call(|groups, _| groups.create("g")) => assert_eq!(result, Ok(Ok(()))),
    }
}
