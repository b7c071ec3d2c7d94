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
    /// The lock on the offset up to which the metadata log has been applied. Held while notifying
    /// logs and coordinators of changes.
    Published,
    /// The lock on the table of coordinators of one kind, such as the group coordinators.
    Coordinators,
    /// The lock on the copy of the metadata that includes changes that are not durable yet.
    Ahead,
    /// The lock on the share sessions of all nodes.
    ShareSessions,
    /// The lock on the metadata that clients see. Do not read-lock it recursively, because that can
    /// deadlock with a waiting writer.
    Visible,
    /// The lock on the state of one log.
    Log,
    /// An innermost lock. While holding it, a thread may acquire only the block cache lock.
    Leaf,
    /// The lock on the block cache. It ranks last because dropping an open log acquires it, and
    /// that can happen while any other lock is held.
    Cache,
}

/// A mutex with a rank in the lock order, which debug builds check. It ignores poisoning.
#[derive(Debug)]
pub struct Lock<T> {
    rank: Rank,
    mutex: Mutex<T>,
}

/// A reader-writer lock with a rank in the lock order, which debug builds check. It ignores
/// poisoning.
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

/// Locks a mutex that has no rank, ignoring poisoning.
pub(crate) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
