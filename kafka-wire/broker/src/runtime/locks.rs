//! Ranked locks. Debug builds check the lock order.

use std::cell::Cell;
use std::ops::{Deref, DerefMut};
use std::sync::{Mutex, MutexGuard, PoisonError, RwLock, RwLockReadGuard, RwLockWriteGuard};

/// The lock order. A thread may acquire a lock only if every lock it holds has an earlier rank, so
/// it never holds two locks of the same rank.
///
/// Coordinators have separate locks in `kafka-coordinator`, which rank after `Published`. Never
/// call a coordinator while holding `Ahead` or a later lock.
#[derive(Debug, Clone, Copy)]
pub enum Rank {
    /// The published offset of the metadata log. Held while notifying logs and coordinators of
    /// changes.
    Published,
    /// The coordinators of one kind.
    Coordinators,
    /// The metadata, including changes that are not durable yet.
    Ahead,
    /// The share sessions of all nodes.
    ShareSessions,
    /// The metadata that clients see. Recursive read locking can deadlock with a waiting writer.
    Visible,
    /// The state of one log.
    Log,
    /// Any lock under which only the cache lock may be acquired.
    Leaf,
    /// The block cache. Dropping an open log acquires it, which can happen under any other lock.
    Cache,
}

/// A ranked mutex that ignores poisoning.
#[derive(Debug)]
pub struct Lock<T> {
    rank: Rank,
    mutex: Mutex<T>,
}

/// A ranked reader-writer lock that ignores poisoning.
pub(crate) struct RankedRwLock<T> {
    rank: Rank,
    lock: RwLock<T>,
}

/// The guard of a ranked lock.
#[derive(Debug)]
pub struct Held<G> {
    guard: G,
    _mark: RankGuard,
}

pub(crate) type Locked<'a, T> = Held<MutexGuard<'a, T>>;
pub(crate) type Shared<'a, T> = Held<RwLockReadGuard<'a, T>>;

thread_local! {
    /// A bit for each rank that this thread holds.
    static RANKS: Cell<u32> = const { Cell::new(0) };
}

/// Marks a rank as held until dropped.
#[derive(Debug)]
struct RankGuard(Rank);

impl<T> Lock<T> {
    /// Creates an unlocked mutex.
    pub fn new(rank: Rank, value: T) -> Self {
        Self { rank, mutex: Mutex::new(value) }
    }

    /// Blocks until the lock is acquired.
    ///
    /// # Panics
    /// Panics in debug builds if this thread already holds a lock of the same or a later rank.
    #[track_caller]
    pub fn lock(&self) -> Held<MutexGuard<'_, T>> {
        let _mark = RankGuard::new(self.rank);
        Held { guard: self.mutex.lock().unwrap_or_else(PoisonError::into_inner), _mark }
    }

    pub(crate) fn get_mut(&mut self) -> &mut T {
        self.mutex.get_mut().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Creates a lock with [leaf](Rank::Leaf) rank.
impl<T: Default> Default for Lock<T> {
    fn default() -> Self {
        Self::new(Rank::Leaf, T::default())
    }
}

impl<T> RankedRwLock<T> {
    pub(crate) fn new(rank: Rank, value: T) -> Self {
        Self { rank, lock: RwLock::new(value) }
    }

    #[track_caller]
    pub(crate) fn read(&self) -> Shared<'_, T> {
        let _mark = RankGuard::new(self.rank);
        Held { guard: self.lock.read().unwrap_or_else(PoisonError::into_inner), _mark }
    }

    #[track_caller]
    pub(crate) fn write(&self) -> Held<RwLockWriteGuard<'_, T>> {
        let _mark = RankGuard::new(self.rank);
        Held { guard: self.lock.write().unwrap_or_else(PoisonError::into_inner), _mark }
    }
}

impl<G: Deref> Deref for Held<G> {
    type Target = G::Target;

    fn deref(&self) -> &G::Target {
        &self.guard
    }
}

impl<G: DerefMut> DerefMut for Held<G> {
    fn deref_mut(&mut self) -> &mut G::Target {
        &mut self.guard
    }
}

impl RankGuard {
    #[track_caller]
    fn new(rank: Rank) -> Self {
        if cfg!(debug_assertions) {
            let held = RANKS.get();
            let bit = 1 << rank as u32;
            assert!(held < bit, "a lock of the rank {rank:?} is taken out of order");
            RANKS.set(held | bit);
        }
        Self(rank)
    }
}

impl Drop for RankGuard {
    fn drop(&mut self) {
        if cfg!(debug_assertions) {
            RANKS.set(RANKS.get() & !(1 << self.0 as u32));
        }
    }
}
