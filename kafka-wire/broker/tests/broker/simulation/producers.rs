//! Idempotent producers, with several batches in flight.

use std::sync::Arc;

use kafka_wire::ErrorCode;

use super::history::{ORDERS, Place, TRIMMED};
use super::link::{Link, is_retried};
use super::world::World;
use crate::support::{Writer, init, produce, produced, result};

pub(super) async fn run(world: Arc<World>, number: usize) {
    let place = [ORDERS[0], ORDERS[1], TRIMMED][number];
    let (mut link, era) = (Link::new(&world), world.history().restores);
    let (mut writer, mut count, mut last_steps) = (new_writer(&mut link).await, 0, 0);
    while world.should_continue(&mut last_steps) {
        // A partition accepts any first sequence number from a new producer, so those are the hard case.
        if world.once_in(4) {
            writer = new_writer(&mut link).await;
            link.abandoned = 0;
        }

        let mut batches = Vec::new();
        let mut last_batch = (writer, 0);
        for _ in 0..world.pick(1..4) {
            let values: Vec<_> =
                (count..count + world.pick(1..4)).map(|n| format!("p{number}.{era}-{n}")).collect();
            // Timestamps are not in order.
            let timestamp = world.now() - world.pick(0..3000).cast_signed();
            count += values.len() as u64;
            last_batch = (writer, timestamp);
            batches.push((produce(place, writer, None, timestamp, &values), values));
            writer.sequence += i32::try_from(batches.last().unwrap().1.len()).unwrap();
        }

        let last_values = batches.last().unwrap().1.clone();
        while !batches.is_empty() {
            let requests: Vec<_> = batches.iter().map(|(request, _)| request.clone()).collect();
            let has_old_copies = link.abandoned >= 3;
            let mut responses = link.send_all(&requests, 12).await.into_iter().map(produced);
            let mut has_failed = false;
            batches.retain(|(_, values)| {
                match responses.next().map(|it| result(it.error_code, it.base_offset)) {
                    Some(Ok(offset)) => {
                        let records = (offset..)
                            .zip(values)
                            .map(|(offset, value)| (place, offset, value.clone()));
                        world.history().acknowledged.extend(records);
                        false
                    }
                    Some(Err(code)) => {
                        // A gap makes librdkafka renumber stored batches, so a producer that retries
                        // in order must get none. The exception is a batch whose copies on
                        // three abandoned connections have been held back instead.
                        let is_gap = code == ErrorCode::OUT_OF_ORDER_SEQUENCE_NUMBER;
                        let is_excused = is_gap && has_failed && has_old_copies;
                        assert!(is_retried(code) || is_excused, "{values:?} got {code}");
                        has_failed = true;
                        true
                    }
                    None => true,
                }
            });
            if !batches.is_empty() {
                link.back_off().await;
            }
        }
        world.pause(0..600).await;

        // Like KafkaJS after a failed send, reuse the sequence numbers for other records. A deleted
        // original would count as a match.
        let (last_writer, timestamp) = last_batch;
        if place != TRIMMED && world.once_in(3) {
            let values = Vec::from_iter(last_values.iter().map(|it| it.replacen('p', "r", 1)));
            let offset = send(&mut link, place, last_writer, timestamp + 2, &values).await;
            let records = (offset..).zip(values).map(|(offset, value)| (place, offset, value));
            world.history().acknowledged.extend(records);
        }

        // A batch is still recognized some time after it was acknowledged, even with a new timestamp.
        if world.once_in(3) {
            world.pause(0..3000).await;
            let timestamp = timestamp + world.one_of(&[0, 1]);
            let offset = send(&mut link, place, last_writer, timestamp, &last_values).await;
            let again = (place, offset, last_values[0].clone());
            assert!(world.history().acknowledged.contains(&again), "{again:?} is stored twice");
        }
    }
}

/// Sends a batch until it is acknowledged, and returns its offset.
pub(super) async fn send(
    link: &mut Link,
    place: Place,
    writer: Writer,
    timestamp: i64,
    values: &[String],
) -> i64 {
    let request = produce(place, writer, None, timestamp, values);
    let read = |it| Some(produced(it)).map(|it| result(it.error_code, it.base_offset)).unwrap();
    link.send_with_retries(&request, 12, read).await.unwrap()
}

pub(super) async fn new_writer(link: &mut Link) -> Writer {
    let id = link
        .send_with_retries(&init(None), 5, |it| result(it.error_code, it.producer_id))
        .await
        .unwrap();
    assert!(
        link.world.history().remembered.producer_ids.insert(id),
        "the producer id {id} is given out twice"
    );
    Writer { id, epoch: 0, sequence: 0 }
}
