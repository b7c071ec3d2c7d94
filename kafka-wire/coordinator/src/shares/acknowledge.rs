//! Applies a member's acknowledgements to a partition.

use std::ops::Range;

use kafka_wire::ErrorCode;
use kafka_wire::messages::share_acknowledge::AcknowledgementBatch;

use super::settings::ShareSettings;
use super::window::{Status, Window};
use crate::Timestamp;

/// The acknowledgement type for an offset that has no record. The constants below are other
/// acknowledgement types.
const GAP: i8 = 0;
const ACCEPT: i8 = 1;
const RELEASE: i8 = 2;
const RENEW: i8 = 4;

/// Checks that acknowledgement batches are well formed, without consulting the partition's state.
/// The batches must be in offset order. Each must have either one acknowledgement type for all its
/// records, or one type per record.
pub(super) fn validate(batches: &[AcknowledgementBatch], renews: bool) -> Result<(), ErrorCode> {
    let valid_types = GAP..=if renews { RENEW } else { RENEW - 1 };
    let mut previous = -1;
    for AcknowledgementBatch { first_offset, last_offset, acknowledge_types: types, .. } in batches
    {
        let count = i128::from(*last_offset) - i128::from(*first_offset) + 1;
        let is_valid = (previous..=*last_offset).contains(first_offset)
            && (types.len() == 1 || usize::try_from(count) == Ok(types.len()))
            && types.iter().all(|kind| valid_types.contains(kind));
        if !is_valid {
            return Err(ErrorCode::INVALID_REQUEST);
        }
        previous = *last_offset;
    }
    Ok(())
}

/// Applies a member's acknowledgement batches, which must have passed `validate`. On error, no
/// batch is applied.
pub(super) fn apply(
    window: &mut Window,
    now: Timestamp,
    member: &str,
    batches: &[AcknowledgementBatch],
    settings: &ShareSettings,
) -> Result<(), ErrorCode> {
    // Ignore acknowledgements below the start offset, because those records are already finished.
    let start = window.start;
    let batches = batches.iter().filter(|batch| batch.last_offset >= start);

    let mut previous = None;
    for batch in batches.clone() {
        if batch.last_offset >= window.end() && window.end() > start {
            return Err(ErrorCode::INVALID_REQUEST);
        }
        let is_valid = batch.last_offset < window.end()
            && window.is_held_by(member, &(batch.first_offset..batch.last_offset + 1))
            && previous != Some(batch.first_offset)
            && (settings.may_renew || !batch.acknowledge_types.contains(&RENEW));
        if !is_valid {
            return Err(ErrorCode::INVALID_RECORD_STATE);
        }
        previous = Some(batch.last_offset);
    }

    let until = now.saturating_add(settings.lock_duration_ms.into());
    window.delivery_limit = settings.delivery_count_limit;
    for (offsets, kind) in batches.flat_map(by_type) {
        window.is_changed |= kind != RENEW;
        if kind == RELEASE {
            window.release_within(offsets, |_| true);
            continue;
        }
        window.change(offsets, |run| match (kind, &mut run.status) {
            (RENEW, Status::Acquired(lock)) => lock.until = until,
            (ACCEPT, status) => *status = Status::Acknowledged,
            (_, status) => *status = Status::Archived,
        });
    }
    Ok(())
}

/// Splits a batch into ranges of consecutive offsets that have the same acknowledgement type.
fn by_type(batch: &AcknowledgementBatch) -> Vec<(Range<i64>, i8)> {
    if let [kind] = batch.acknowledge_types[..] {
        return vec![(batch.first_offset..batch.last_offset + 1, kind)];
    }
    let mut ranges: Vec<(Range<i64>, i8)> = Vec::new();
    for (&kind, offset) in batch.acknowledge_types.iter().zip(batch.first_offset..) {
        match ranges.last_mut() {
            Some((range, same)) if *same == kind => range.end = offset + 1,
            _ => ranges.push((offset..offset + 1, kind)),
        }
    }
    ranges
}
