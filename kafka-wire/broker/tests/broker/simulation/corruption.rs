//! Corrupts a partition block, and optionally its index entry, then starts the broker once to skip
//! it.

use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use kafka_broker::LogName;

use super::checker::read;
use super::history::ORDERS;
use super::link::Link;
use super::processes::Processes;
use super::state::log_of;
use super::world::World;
use crate::corruption::FLIP;
use crate::support::value;

/// The partition loses only that block, shows no aborted record, and takes writes.
pub(super) async fn check(world: &Arc<World>, processes: &mut Processes) {
    let place = world.one_of(&ORDERS);
    let name = log_of(&mut Link::new(world), place).await;
    let before = read(&mut world.connect().unwrap(), place, 0..0).await;
    processes.crash();

    let offset = world.one_of(&Vec::from_iter(before.all.keys().copied()));
    let lost = corrupt_block(world, &name, offset).unwrap();
    if world.once_in(2) {
        corrupt_block(world, &LogName::new(&format!("{name}-index")).unwrap(), offset);
    }

    let config = || world.config().with_lease(Duration::ZERO);
    processes.start(config().with_skip_damaged(true)).await;
    processes.crash();
    processes.start(config()).await;

    let after = read(&mut world.connect().unwrap(), place, lost.clone()).await;
    let mut left = before.all;
    left.retain(|offset, _| !lost.contains(offset));
    assert_eq!(after.all, left, "after a skip of {lost:?}");
    for offset in after.committed.keys() {
        assert!(before.committed.contains_key(offset), "a skip reveals the record at {offset}");
    }
    processes.newest().append(place.0, place.1, &[value("after the skip")]).await.unwrap();
}

/// Returns the offsets of the block that has `offset`, if there is one.
fn corrupt_block(world: &World, name: &LogName, offset: i64) -> Option<Range<i64>> {
    let mut disk = world.disk();
    let log = disk.logs.get_mut(name)?;
    let block = log.blocks.iter_mut().find(|block| block.offsets.contains(&offset))?;
    if world.once_in(2) {
        FLIP(block);
    } else {
        log.withheld = Some(block.offsets.start);
    }
    Some(block.offsets.clone())
}
