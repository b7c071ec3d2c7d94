//! Compares the old and the new schema of a message.

use std::collections::HashSet;
use std::sync::Arc;

use super::difference::{Affected, Difference, Level, Rule};
use super::range::{symmetric_difference, without};
use crate::schema::{Listener, MessageKind};
use crate::schemas::{OwnedMessage, OwnedStruct};
use crate::version::{ApiVersion, VersionRange};

/// The message versions in which the struct being compared can occur.
#[derive(Clone, Copy)]
pub(super) struct Within {
    /// The versions that the old and new messages share.
    pub(super) both: VersionRange,
    /// The versions that are newer than any version of the old message.
    pub(super) newer: VersionRange,
    /// Whether the value can be absent, so that readers use its defaults.
    pub(super) may_be_absent: bool,
    /// Whether the old struct is an enum with data that has no fallback.
    pub(super) rejects_new_tags: bool,
}

/// The messages to compare, and the differences so far.
pub(super) struct Comparison<'m> {
    pub(super) old: &'m OwnedMessage,
    pub(super) new: &'m OwnedMessage,
    /// The old message's unstable version, in which wire changes are allowed.
    unstable: Option<ApiVersion>,
    /// The pairs of structs already compared, with their versions. Several fields can share a
    /// struct, and this set avoids comparing it twice.
    seen: HashSet<(*const OwnedStruct, *const OwnedStruct, VersionRange)>,
    found: Vec<Difference>,
}

/// Returns all differences between two messages. Set `unstable` if the newest version of `old` is
/// marked unstable, which allows wire changes in that version.
pub(super) fn compare(old: &OwnedMessage, new: &OwnedMessage, unstable: bool) -> Vec<Difference> {
    let mut comparison = Comparison {
        old,
        new,
        unstable: unstable.then_some(old.versions.max()),
        seen: HashSet::new(),
        found: Vec::new(),
    };
    comparison.message();
    comparison.found
}

impl Comparison<'_> {
    fn message(&mut self) {
        let old = self.old;
        let new = self.new;
        if old.versions.is_empty() && new.versions.is_empty() {
            return;
        }
        if new.versions.is_empty() {
            let text = String::from("no longer has any versions");
            return self.wire(Rule::MessageGone, "", old.versions, Affected::New, text);
        }
        if old.versions.is_empty() {
            let text = String::from("was restored; the old schema listed no valid versions");
            return self.record_compatible(Rule::MessageNew, "", new.versions, text);
        }
        if old.name() != new.name() {
            let text = format!("was renamed from {}", old.name());
            self.push(Some(Level::Source), Rule::MessageRenamed, "", new.versions, text);
        }
        let common = self.versions();
        if old.kind != new.kind {
            let text =
                format!("message type changed from {} to {}", old.kind.as_str(), new.kind.as_str());
            self.wire(Rule::Kind, "", common, Affected::Both, text);
        }
        if old.api_key != new.api_key {
            let key =
                |key: Option<i16>| key.map_or_else(|| String::from("none"), |key| key.to_string());
            let text = format!("API key changed from {} to {}", key(old.api_key), key(new.api_key));
            self.wire(Rule::ApiKey, "", common, Affected::Both, text);
        }
        let within = |range: VersionRange| range.intersect(common);
        for versions in symmetric_difference(within(old.flexible), within(new.flexible)) {
            let now = if new.flexible.contains_range(versions) { "is now" } else { "is no longer" };
            let text = format!("{now} flexible");
            self.wire(Rule::Flexible, "", versions, Affected::Both, text);
        }
        self.headers(common);
        if old.listeners != new.listeners {
            let names = |listeners: &[Listener]| {
                let names: Vec<&str> = listeners.iter().map(|listener| listener.as_str()).collect();
                if names.is_empty() { String::from("none") } else { names.join(", ") }
            };
            let text = format!(
                "listeners changed from {} to {}",
                names(&old.listeners),
                names(&new.listeners)
            );
            self.record_compatible(Rule::Listeners, "", common, text);
        }
        if old.latest_version_unstable != new.latest_version_unstable {
            let (newest, now) = match new.latest_version_unstable {
                true => (new.versions.max(), "is unstable now"),
                false => (old.versions.max(), "is stable now"),
            };
            let text = String::from(now);
            self.record_compatible(Rule::Stability, "", VersionRange::new(newest, newest), text);
        }
        let newer = match old.versions.max().checked_add(1) {
            Some(next) => VersionRange::new(next, new.versions.max()),
            None => VersionRange::NONE,
        };
        let within = Within { both: common, newer, may_be_absent: false, rejects_new_tags: false };
        self.structs(&old.root, &new.root, within, "");
    }

    /// Compares header versions. Skips versions whose flexibility changed, because those are
    /// already reported.
    fn headers(&mut self, common: VersionRange) {
        let old = self.old;
        let new = self.new;
        let mut changed: Option<(VersionRange, [Option<ApiVersion>; 2])> = None;
        for version in common.iter() {
            let headers = [old.header_version(version), new.header_version(version)];
            let is_same = headers[0] == headers[1]
                || old.flexible.contains(version) != new.flexible.contains(version);
            match &mut changed {
                _ if is_same => self.header(changed.take()),
                Some((versions, before)) if *before == headers => {
                    *versions = VersionRange::new(versions.min(), version);
                }
                _ => {
                    self.header(changed.take());
                    changed = Some((VersionRange::new(version, version), headers));
                }
            }
        }
        self.header(changed);
    }

    fn header(&mut self, changed: Option<(VersionRange, [Option<ApiVersion>; 2])>) {
        if let Some((versions, [Some(old), Some(new)])) = changed {
            let text = format!("header version changed from {old} to {new}");
            self.wire(Rule::Header, "", versions, Affected::Both, text);
        }
    }

    /// Compares the version ranges and returns the common versions.
    fn versions(&mut self) -> VersionRange {
        let old = self.old.versions;
        let new = self.new.versions;
        let common = old.intersect(new);
        for removed in without(old, new) {
            if common.is_empty() {
                let text = format!(
                    "was removed: versions changed from {old} to {new}, with none in common"
                );
                self.wire(Rule::VersionsGone, "", removed, Affected::Both, text);
            } else if removed.max() > new.max() {
                let text = format!("was removed: versions changed from {old} to {new}");
                self.wire(Rule::VersionsGone, "", removed, Affected::New, text);
            } else if !matches!(
                self.old.kind,
                MessageKind::Request | MessageKind::Response | MessageKind::Header
            ) {
                // Peers negotiate a version, but stored data keeps the one that it was written in.
                let text = format!(
                    "was removed: versions changed from {old} to {new}; data stored in those versions cannot be read"
                );
                self.wire(Rule::OldVersionsGone, "", removed, Affected::New, text);
            } else {
                let text = format!(
                    "was removed: versions changed from {old} to {new}; peers that support only the removed versions cannot connect"
                );
                self.record_compatible(Rule::OldVersionsGone, "", removed, text);
            }
        }
        for gained in without(new, old) {
            let text = format!("is new: versions changed from {old} to {new}");
            match gained.min() < old.min() {
                true => self.wire(Rule::OldVersionsBack, "", gained, Affected::Old, text),
                false => self.record_compatible(Rule::VersionsNew, "", gained, text),
            }
        }
        common
    }

    /// Marks this pair of structs as visited in `versions`. Returns `true` on the first visit.
    pub(super) fn is_first(
        &mut self,
        old: &Arc<OwnedStruct>,
        new: &Arc<OwnedStruct>,
        versions: VersionRange,
    ) -> bool {
        self.seen.insert((Arc::as_ptr(old), Arc::as_ptr(new), versions))
    }

    /// Records a change that breaks wire compatibility. If a field changes only in the old
    /// message's unstable version, the change is recorded as breaking source code instead.
    pub(super) fn wire(
        &mut self,
        rule: Rule,
        field: &str,
        versions: VersionRange,
        affected: Affected,
        text: String,
    ) {
        let is_unstable = self.unstable.is_some_and(|unstable| {
            versions == VersionRange::new(unstable, unstable) && !field.is_empty()
        });
        let (breaks, text) = match is_unstable {
            false => (Some(Level::Wire), text),
            true => (Some(Level::Source), format!("{text} (the version was unstable)")),
        };
        self.push(breaks, rule, field, versions, text);
        if let Some(last) = self.found.last_mut() {
            last.affected = affected;
        }
    }

    /// Records a compatible change.
    pub(super) fn record_compatible(
        &mut self,
        rule: Rule,
        field: &str,
        versions: VersionRange,
        text: String,
    ) {
        self.push(None, rule, field, versions, text);
    }

    pub(super) fn push(
        &mut self,
        breaks: Option<Level>,
        rule: Rule,
        field: &str,
        versions: VersionRange,
        text: String,
    ) {
        self.found.push(Difference {
            message: self.new.name().into(),
            field: field.into(),
            versions,
            rule,
            breaks,
            affected: Affected::Both,
            text,
        });
    }
}
