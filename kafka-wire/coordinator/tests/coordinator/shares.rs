//! Tests the share state machines and their service, as a custom broker uses them.

use kafka_coordinator::shares::{
    Offer, PartitionId, SharePartitions, ShareSettings, ShareState, Wish,
};
use kafka_wire::uuid::Uuid;

const ID: PartitionId = (Uuid::from_u128(1), 0);

/// The group `g` starts at offset 0.
fn started() -> SharePartitions {
    let mut partitions = SharePartitions::default();
    partitions.start_at("g", ID, 0);
    partitions
}

/// Acquires the three records from `first` on for the member `m`, with a limit of one delivery.
/// Returns the delivery count of each acquired range.
fn acquire(partitions: &mut SharePartitions, first: i64, response_id: Option<u64>) -> Vec<i16> {
    let mut offer = Offer::default();
    offer.from = first;
    offer.batches.push(first..first + 3);
    let mut wish = Wish::default();
    wish.member = "m".into();
    wish.max_records = 3;
    wish.batch_size = 3;
    wish.response_id = response_id;
    let mut settings = ShareSettings::default();
    settings.delivery_count_limit = 1;

    let ranges = partitions.acquire("g", ID, &wish, &offer, &settings);
    ranges.iter().map(|range| range.delivery_count).collect()
}

/// Takes the events, which must all be for the group `g` and `ID`, and returns their counts.
fn exhausted(partitions: &mut SharePartitions) -> Vec<i64> {
    let events = partitions.take_exhausted();
    assert!(events.iter().all(|it| it.group == "g" && (it.topic_id, it.partition) == ID));
    events.iter().map(|event| event.count).collect()
}

fn expire_locks(partitions: &mut SharePartitions) {
    partitions.advance(partitions.deadline().unwrap());
}

#[test]
fn unsent_response_does_not_use_up_a_delivery() {
    let endings: [fn(&mut SharePartitions); 3] = [
        |partitions| partitions.withdraw("g", ID, 7),
        |partitions| partitions.release(("g", "m"), ID),
        expire_locks,
    ];
    let mut partitions = started();
    for end in endings {
        assert_eq!(acquire(&mut partitions, 0, Some(7)), [1]);
        end(&mut partitions);
        assert!(!partitions.mark_sent("g", ID, 7, 3));
    }
    assert_eq!(acquire(&mut partitions, 0, Some(8)), [1]);
    assert_eq!(exhausted(&mut partitions), [0; 0]);
}

#[test]
fn sent_response_uses_up_a_delivery_of_only_its_own_records() {
    let mut partitions = started();
    acquire(&mut partitions, 0, Some(7));
    acquire(&mut partitions, 3, Some(8));
    assert!(partitions.mark_sent("g", ID, 7, 3));
    partitions.withdraw("g", ID, 7);
    assert_eq!(partitions.progress("g", ID).unwrap().acquired, 6);

    expire_locks(&mut partitions);
    assert_eq!(exhausted(&mut partitions), [3]);
    assert_eq!(acquire(&mut partitions, 3, None), [1]);
}

#[test]
fn mark_sent_withdraws_the_records_if_the_count_differs() {
    let mut partitions = started();
    for count in [i64::MIN, 0, 2, 4, i64::MAX] {
        assert_eq!(acquire(&mut partitions, 0, Some(7)), [1]);
        assert!(!partitions.mark_sent("unknown", ID, 7, count));
        assert!(!partitions.mark_sent("g", ID, 7, count));
        assert_eq!(partitions.progress("g", ID).unwrap().acquired, 0);
    }
}

#[test]
fn records_that_reach_the_delivery_limit_are_reported_once() {
    let mut partitions = started();
    acquire(&mut partitions, 0, None);
    assert_eq!(exhausted(&mut partitions), [0; 0]);

    expire_locks(&mut partitions);
    partitions.take_records();
    assert_eq!(exhausted(&mut partitions), [3]);
    assert_eq!(exhausted(&mut partitions), [0; 0]);
}

#[test]
fn untaken_events_are_merged_and_deleted_with_their_partition() {
    let mut partitions = started();
    let exhaust = |partitions: &mut SharePartitions, first| {
        acquire(partitions, first, None);
        partitions.release(("g", "m"), ID);
    };
    (0..100).for_each(|batch| exhaust(&mut partitions, 3 * batch));
    assert_eq!(exhausted(&mut partitions), [300]);

    exhaust(&mut partitions, 300);
    partitions.delete("g", |_| true);
    assert_eq!(exhausted(&mut partitions), [0; 0]);
}

#[cfg(feature = "server")]
#[tokio::test(start_paused = true)]
async fn service_reports_exhausted_records_from_requests_and_timers() {
    use kafka_coordinator::shares::{Exhausted, ShareHost, ShareService};
    use kafka_coordinator::{Record, Timestamp, Write};
    use tokio::sync::mpsc;
    use tokio::time::Instant;

    struct Host(mpsc::UnboundedSender<i64>, Instant);
    impl ShareHost for Host {
        fn store(&self, _: Vec<Record>) -> Write {
            Write::done()
        }

        fn now(&self) -> Timestamp {
            self.1.elapsed().as_millis().try_into().unwrap()
        }

        fn report_exhausted(&self, event: Exhausted) {
            self.0.send(event.count).unwrap();
        }
    }

    let (sender, mut counts) = mpsc::unbounded_channel();
    let service = ShareService::new(Host(sender, Instant::now()));
    service.replace(Some(started()));
    service.with(|partitions, _| acquire(partitions, 0, None)).unwrap();
    service.with(|partitions, _| partitions.release(("g", "m"), ID)).unwrap();
    assert_eq!(counts.try_recv(), Ok(3));

    service.with(|partitions, _| acquire(partitions, 3, None)).unwrap();
    assert!(counts.is_empty());
    tokio::select! {
        error = service.run() => panic!("{error}"),
        count = counts.recv() => assert_eq!(count, Some(3)),
    }
}

#[test]
fn hidden_ranges_are_not_acquired_in_any_order() {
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

            let ranges = started().acquire("g", ID, &wish, &offer, &ShareSettings::default());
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
                tokio::time::sleep(Duration::from_hours(24)).await;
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
