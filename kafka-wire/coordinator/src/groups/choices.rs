//! The decisions that the protocol leaves to the coordinator.

use std::fmt::Debug;

use uuid::{Builder, Uuid};

/// Makes the decisions that the protocol leaves to the group coordinator: it generates member ids,
/// and breaks ties in leader elections and votes.
pub trait Choices: Debug + Send + 'static {
    /// Returns the unique part of a new member id.
    fn uuid(&mut self) -> Uuid;

    /// Returns the tie-breaking rank of a member id, protocol name or assignor name. The lowest
    /// rank wins, both when choosing a new leader and when a vote is tied. If ranks are equal, the
    /// oldest member or the name that sorts first wins.
    fn rank(&self, name: &str) -> u32 {
        let _ = name;
        0
    }
}

/// The default `Choices`, which derives member ids from a seed with the SplitMix64 generator.
#[derive(Debug)]
pub(super) struct Seeded(pub(super) u64);

impl Seeded {
    fn next(&mut self) -> u128 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mixed = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        (mixed ^ (mixed >> 31)).into()
    }
}

impl Choices for Seeded {
    fn uuid(&mut self) -> Uuid {
        Builder::from_random_bytes((self.next() << 64 | self.next()).to_be_bytes()).into_uuid()
    }
}
