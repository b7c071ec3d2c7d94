//! The broker's locks, and the order in which a thread takes them. Debug builds check that order.

use std::cell::Cell;
use std::ops::{Deref, DerefMut};
use std::sync::{Mutex, MutexGuard, PoisonError, RwLock, RwLockReadGuard, RwLockWriteGuard};

/// The order of the locks. A thread takes a lock only if all that it holds come earlier here, so it
/// never holds two of one rank.
///
/// Each coordinator has locks of its own, in `kafka-coordinator`. They come after `Published`, and a
/// coordinator is never called under `Ahead` or a later lock.
#[derive(Debug, Clone, Copy)]
pub enum Rank {
    /// How far the metadata's log is visible. Its holder tells logs and coordinators of each change.
    Published,
    /// The coordinators of one kind.
    Coordinators,
    /// The metadata with the changes that are not durable yet.
    Ahead,
    /// The share sessions of all nodes.
    ShareSessions,
    /// The metadata that clients see. A second read can wait for a writer that waits for the first.
    Visible,
    /// The state of one log.
    Log,
    /// Any lock under which no other is taken, apart from the cache's.
    Leaf,
    /// The cache of blocks. Whoever drops an open log takes it, under any lock.
    Cache,
}

/// A mutex with a rank. A panic under it does not poison it.
#[derive(Debug)]
pub struct Lock<T> {
    rank: Rank,
    mutex: Mutex<T>,
}

/// The same for many readers.
pub(crate) struct SharedLock<T> {
    rank: Rank,
    lock: RwLock<T>,
}

/// A lock that this thread holds.
#[derive(Debug)]
pub struct Held<G> {
    guard: G,
    _mark: Mark,
}

pub(crate) type Locked<'a, T> = Held<MutexGuard<'a, T>>;
pub(crate) type Shared<'a, T> = Held<RwLockReadGuard<'a, T>>;

thread_local! {
    /// A bit for each rank that this thread holds.
    static RANKS: Cell<u32> = const { Cell::new(0) };
}

/// Keeps a rank's bit set.
#[derive(Debug)]
struct Mark(Rank);

impl<T> Lock<T> {
    /// Creates a lock that is free.
    pub fn new(rank: Rank, value: T) -> Self {
        Self { rank, mutex: Mutex::new(value) }
    }

    /// Waits for the lock.
    ///
    /// # Panics
    /// In a debug build, if this thread holds a lock of this rank or of a later one.
    #[track_caller]
    pub fn lock(&self) -> Held<MutexGuard<'_, T>> {
        let _mark = Mark::new(self.rank);
        Held { guard: self.mutex.lock().unwrap_or_else(PoisonError::into_inner), _mark }
    }

    pub(crate) fn get_mut(&mut self) -> &mut T {
        self.mutex.get_mut().unwrap_or_else(PoisonError::into_inner)
    }
}

/// A [leaf](Rank::Leaf).
impl<T: Default> Default for Lock<T> {
    fn default() -> Self {
        Self::new(Rank::Leaf, T::default())
    }
}

impl<T> SharedLock<T> {
    pub(crate) fn new(rank: Rank, value: T) -> Self {
        Self { rank, lock: RwLock::new(value) }
    }

    #[track_caller]
    pub(crate) fn read(&self) -> Shared<'_, T> {
        let _mark = Mark::new(self.rank);
        Held { guard: self.lock.read().unwrap_or_else(PoisonError::into_inner), _mark }
    }

    #[track_caller]
    pub(crate) fn write(&self) -> Held<RwLockWriteGuard<'_, T>> {
        let _mark = Mark::new(self.rank);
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

impl Mark {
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

impl Drop for Mark {
    fn drop(&mut self) {
        if cfg!(debug_assertions) {
            RANKS.set(RANKS.get() & !(1 << self.0 as u32));
        }
    }
}
