//! Remembers the highest PostgreSQL timeline that this process has seen. Each promotion raises the
//! timeline, so a server on a lower one is an old primary, and is missing the writes since then.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard, PoisonError};

/// A server's place in the history of its cluster. A managed service may hide either part.
#[derive(Debug, Clone, Copy)]
pub(crate) struct History {
    /// The system identifier, which a primary shares with its replicas.
    pub(crate) system: Option<i64>,
    pub(crate) timeline: Option<u32>,
}

/// The highest timeline of each system, and the name of the first server that had it.
#[derive(Debug, Default)]
pub(crate) struct Timelines(Mutex<Highest>);

type Highest = BTreeMap<Option<i64>, (u32, String)>;

impl Timelines {
    pub(crate) fn record(&self, history: History, server: &str) {
        let Some(timeline) = history.timeline else { return };
        let mut highest = self.highest();
        let entry = highest.entry(history.system).or_default();
        if timeline > entry.0 {
            *entry = (timeline, server.into());
        }
    }

    /// Fails if a higher timeline has been recorded.
    pub(crate) fn check(&self, history: History) -> Result<(), String> {
        match history.timeline.zip(self.highest().get(&history.system)) {
            Some((timeline, (highest, server))) if timeline < *highest => Err(format!(
                "the server is on timeline {timeline}, but {server} was on timeline {highest}, so \
                 it is an outdated primary; if you restored it on purpose, stop the newer servers \
                 or remove them from the URL, and restart the broker and its standby"
            )),
            _ => Ok(()),
        }
    }

    fn highest(&self) -> MutexGuard<'_, Highest> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
