//! Decides which PostgreSQL server the broker may use.
//!
//! A promotion raises the timeline, but does not prove that the server has the broker's records:
//! the old primary may still be in use. So the broker's own writes must agree with the timelines.

use std::collections::BTreeMap;
use std::time::SystemTime;

use tokio_postgres::Client;

use crate::identity::{History, Origin};

/// A server's response to a survey.
#[derive(Debug)]
pub(crate) struct Report {
    pub(crate) origin: Origin,
    instance: Instance,
    /// `None` if the table cannot be read, for example because it is locked.
    writes: Option<Writes>,
}

/// A server's history and start time. Two hosts of a URL can lead to the same instance.
type Instance = (History, Option<SystemTime>);

/// The broker writes that a server has.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Writes {
    /// The epoch of the last broker startup. A broker starts again before it writes to a promoted
    /// server, so only an old primary can have later writes without a later epoch.
    epoch: i64,
    logs: i64,
    /// The sum of the logs' end offsets.
    offsets: i64,
}

/// What this process has concluded from its surveys.
#[derive(Debug, Default)]
pub(crate) struct Choice {
    /// The last primary. The broker never leaves it while it stays writable.
    primary: Option<Instance>,
    /// The highest epoch that was seen on each timeline, and the server that had it.
    used: BTreeMap<History, (i64, String)>,
    /// The writable servers that the last survey has excluded, and why.
    excluded: BTreeMap<String, (History, String)>,
    /// The error, if the last survey found writable servers but could not choose.
    pub(crate) conflict: Option<String>,
}

impl Report {
    pub(crate) async fn of(client: &Client, origin: Origin) -> Self {
        let started = client.query_typed_one("SELECT pg_postmaster_start_time()", &[]);
        let (started, writes) = tokio::join!(started, Writes::of(client, &origin));
        Self { instance: (origin.history, started.ok().map(|row| row.get(0))), writes, origin }
    }

    /// Whether the broker may use this server although `other` is writable too. If either's writes
    /// cannot be read, only a server that `is_in_use` qualifies.
    fn supersedes(&self, other: &Self, is_in_use: bool) -> bool {
        let history = self.origin.history;
        let is_newer =
            !history.is_comparable(other.origin.history) || history > other.origin.history;
        let writes = self.writes.zip(other.writes);
        let has_later_writes = writes.map_or(is_in_use, |(a, b)| a.epoch > b.epoch || a == b);
        self.instance == other.instance || (is_newer && has_later_writes)
    }
}

impl Writes {
    pub(crate) async fn of(client: &Client, origin: &Origin) -> Option<Self> {
        if !origin.had_tables {
            return Some(Self::default());
        }
        let sql = "SELECT coalesce(max(epoch), 0), count(*), coalesce(sum(end_offset), 0)::int8
            FROM kafka.logs";
        let row = client.query_typed_one(sql, &[]).await.ok()?;
        Some(Self { epoch: row.get(0), logs: row.get(1), offsets: row.get(2) })
    }
}

impl Choice {
    /// Compares the servers that have responded to a survey, and returns the primary among them.
    pub(crate) fn update<'a>(&mut self, reports: &'a [Report]) -> Option<&'a Report> {
        let writable = Vec::from_iter(reports.iter().filter(|it| it.origin.is_writable));
        let is_current = |it: &Report| self.check_age(&it.origin, it.writes).is_ok();
        let is_kept = |it: &&Report| Some(it.instance) == self.primary && is_current(it);
        let is_primary =
            |it: &Report, is_in_use| writable.iter().all(|other| it.supersedes(other, is_in_use));
        let primary = match writable.iter().copied().find(is_kept) {
            Some(kept) => Some(kept).filter(|it| is_primary(it, self.conflict.is_none())),
            None => writable.iter().copied().find(|it| is_primary(it, false)),
        };

        self.conflict = (primary.is_none() && !writable.is_empty()).then(|| conflict(&writable));
        // Remember nothing from a conflict, so that the operator can keep either server.
        if self.conflict.is_none() {
            self.primary = primary.map(|it| it.instance);
            for report in reports {
                self.record(&report.origin, report.writes.unwrap_or_default().epoch);
            }
        }

        let exclusion = |report: &&Report| {
            let reason = match primary {
                None => self.conflict.clone(),
                Some(primary) if primary.instance == report.instance => {
                    self.check_age(&report.origin, report.writes).err()
                }
                Some(primary) => Some(format!("{} has replaced it", primary.origin.server)),
            };
            Some((report.origin.server.clone(), (report.origin.history, reason?)))
        };
        self.excluded = writable.iter().filter_map(exclusion).collect();
        primary
    }

    /// Records that a broker with `epoch` has started on the timeline of `origin`, or before it.
    pub(crate) fn record(&mut self, origin: &Origin, epoch: i64) {
        let highest = self.used.entry(origin.history).or_default();
        if epoch > highest.0 {
            *highest = (epoch, origin.server.clone());
        }
    }

    /// Fails if the last survey has excluded the server.
    pub(crate) fn check_excluded(&self, origin: &Origin) -> Result<(), String> {
        let excluded = self.excluded.get(&origin.server).filter(|(it, _)| *it == origin.history);
        excluded.map_or(Ok(()), |(_, reason)| Err(reason.clone()))
    }

    /// Fails if a broker has started on a higher timeline than the server's since its `writes`.
    pub(crate) fn check_age(&self, origin: &Origin, writes: Option<Writes>) -> Result<(), String> {
        let epoch = writes.unwrap_or_default().epoch;
        let is_newer = |it: &History| it.is_comparable(origin.history) && *it > origin.history;
        match self.used.iter().rfind(|(history, (used, _))| is_newer(history) && *used > epoch) {
            Some((_, (_, server))) => Err(format!(
                "a broker has used {server} on a higher timeline, so this is an outdated primary; \
                 if you restored it on purpose, stop the newer servers or remove them from the \
                 URL, and restart the broker and its standby"
            )),
            None => Ok(()),
        }
    }
}

fn conflict(writable: &[&Report]) -> String {
    let servers = writable.iter().map(|it| format!("{} ({})", it.origin.server, it.origin.name));
    format!(
        "{} are writable at the same time, and choosing one could lose acknowledged records; stop the \
         server that you do not want to keep, or remove it from the URL",
        Vec::from_iter(servers).join(" and ")
    )
}
