//! The clock for SlateDB. SlateDB rejects a write whose timestamp is older than a timestamp that it
//! has already stored. This clock therefore jumps ahead if the system clock is behind the clock of
//! a previous owner.

use std::pin::Pin;
use std::sync::atomic::{AtomicI64, Ordering::SeqCst};
use std::time::Duration;

use chrono::{DateTime, TimeDelta, Utc};
use slatedb_common::clock::{DefaultSystemClock, SystemClock, SystemClockTicker};

#[derive(Debug, Default)]
pub struct Clock {
    machine: DefaultSystemClock,
    skipped_ms: AtomicI64,
}

impl Clock {
    /// Advances the clock past `stored_ms`, a Unix timestamp in milliseconds.
    pub fn pass(&self, stored_ms: i64) {
        let behind = stored_ms.saturating_sub(self.machine.now().timestamp_millis());
        self.skipped_ms.fetch_max(behind + 1, SeqCst);
    }
}

impl SystemClock for Clock {
    fn now(&self) -> DateTime<Utc> {
        self.machine.now() + TimeDelta::milliseconds(self.skipped_ms.load(SeqCst))
    }

    fn sleep<'a>(&'a self, time: Duration) -> Pin<Box<dyn Future<Output = ()> + Send + 'a>> {
        self.machine.sleep(time)
    }

    fn ticker(&self, interval: Duration) -> SystemClockTicker<'_> {
        self.machine.ticker(interval)
    }
}
