#!/usr/bin/env python3
"""Shows that the broker's simulation can fail: puts faults into a copy of the sources, and plays seeds until each is found."""

import argparse
import json
import os
import re
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]

SWITCH = """bool::clone({
    #[allow(unused_qualifications)]
    static IS_PLAYED: std::sync::OnceLock<bool> = std::sync::OnceLock::new();
    IS_PLAYED.get_or_init(|| std::env::var("SABOTAGE").is_ok_and(|it| it == "NUMBER"))
})"""

# Each fault: what it does, its file below kafka-wire, the right code, and the wrong one. ON is true while it is played.
FAULTS = [
    (
        "a partition remembers a batch whose write has failed",
        "broker/src/log/write/driver.rs",
        "self.producers.roll_back(now);",
        "if ON { self.producers.commit(i64::MAX) } else { self.producers.roll_back(now) }",
    ),
    (
        "offsets that arrive after their transaction's marker stay pending",
        "coordinator/src/groups/service.rs",
        "client.with_guard(guard)",
        "if ON { client } else { client.with_guard(guard) }",
    ),
    (
        "a failed write is acknowledged",
        "broker/src/log/write/group_commit.rs",
        "stored.clone().and(result)",
        "if ON { result } else { stored.clone().and(result) }",
    ),
    (
        "an acks=0 batch is written again although its failed append was stored",
        "broker/src/log/write/group_commit.rs",
        "to_vec(), Some(offset));",
        "to_vec(), (!ON).then_some(offset));",
    ),
    (
        "a failed write discards the queued acks=0 batches",
        "broker/src/log/write/driver.rs",
        "self.backlog.keep(log, produced.batch.to_bytes().into(), None);",
        "if !ON { self.backlog.keep(log, produced.batch.to_bytes().into(), None); }",
    ),
    (
        "new records under used sequence numbers are acknowledged as a duplicate",
        "coordinator/src/transactions/partition/arrival.rs",
        "Some(has_same_contents || has_same_times)",
        "Some(ON || has_same_contents || has_same_times)",
    ),
    (
        "a batch is discarded if its handler drops the response",
        "broker/src/log/write/staging.rs",
        "if is_abandoned {",
        "if is_abandoned || ON && sender.is_closed() {",
    ),
    (
        "a retry with new timestamps is stored again",
        "coordinator/src/transactions/partition/arrival.rs",
        "let mut has_same_contents = true;",
        "let mut has_same_contents = !ON;",
    ),
    (
        "a restart does not complete a decided transaction",
        "coordinator/src/transactions/service.rs",
        "transactions.resume(hosted.host.now());",
        "if !ON { transactions.resume(hosted.host.now()) }",
    ),
    (
        "the index forgets aborted transactions",
        "broker/src/log/span.rs",
        "producers.take_aborted(end.offset).into_iter()",
        "producers.take_aborted(end.offset).into_iter().filter(|_| !ON)",
    ),
    (
        "a new producer's second batch overtakes its first",
        "coordinator/src/transactions/partition/staged.rs",
        "if !self.by_id.contains_key(&id) {",
        "if !ON && !self.by_id.contains_key(&id) {",
    ),
    (
        "the batches behind a failed one get a sequence gap",
        "coordinator/src/transactions/partition/staged.rs",
        "self.retries.record(id, batch, now);",
        "if !ON { self.retries.record(id, batch, now); }",
    ),
    (
        "a snapshot commits aborted offsets",
        "broker/src/log/journal/latest.rs",
        "if is_commit && numbers.settled",
        "if (is_commit || ON) && numbers.settled",
    ),
    (
        "a journal is trimmed before its snapshot is complete",
        "broker/src/log/journal.rs",
        "let size = snapshots.append(",
        "if ON { self.log.set_start(covered); self.log.trim().await?; } let size = snapshots.append(",
    ),
    (
        "the index forgets idle producers",
        "broker/src/log/span.rs",
        "producers.restore(&snapshot);",
        "let mut kept = snapshot; kept.producer_entries.retain(|it| !ON || it.current_txn_first_offset >= 0); producers.restore(&kept);",
    ),
    (
        "compaction passes the stable offset",
        "broker/src/cleaner/dirty.rs",
        "segment.end.offset > stable",
        "(segment.end.offset > stable && !ON)",
    ),
    (
        "the list of aborted transactions stops early",
        "broker/src/log/span.rs",
        "= producers.last_stable_offset(end.offset);",
        "= if ON { end.offset } else { producers.last_stable_offset(end.offset) };",
    ),
    (
        "a removed marker stays in the index",
        "broker/src/log/rewrite.rs",
        "log.forget_aborted(&markers, &handles).await?;",
        "if !ON { log.forget_aborted(&markers, &handles).await?; }",
    ),
    (
        "a shrunk entry of the index has only the time of its first part",
        "broker/src/log/span.rs",
        "self.max_timestamp.max(next.max_timestamp)",
        "if ON { self.max_timestamp } else { self.max_timestamp.max(next.max_timestamp) }",
    ),
    (
        "the offsets of a deleted topic survive a crash",
        "broker/src/coordinators/groups.rs",
        "groups.delete_stale_offsets();",
        "if !ON { groups.delete_stale_offsets(); }",
    ),
    (
        "a snapshot ignores tombstones",
        "broker/src/log/journal/latest.rs",
        "if record.value.is_none() {",
        "if record.value.is_none() { if ON { return; }",
    ),
    (
        "a large snapshot loses a record",
        "broker/src/log/journal/latest.rs",
        "                _ => {",
        "Some((same, _)) if same == producer && ON => size = 0, _ => {",
    ),
    (
        "only the first block of an append is stored",
        "broker/src/log/write/group_commit.rs",
        "true => (handles.records.append(&blocks)",
        "true => (handles.records.append(&blocks[..if ON { blocks.len().min(1) } else { blocks.len() }])",
    ),
    (
        "a snapshot keeps only one ACL",
        "broker/src/log/journal/latest.rs",
        "let record = Record { key,",
        "let key = if ON && key.len() == 17 && key[0] == 8 { key.slice(..1) } else { key }; let record = Record { key,",
    ),
    (
        "retention goes by the first timestamp",
        "broker/src/cleaner/retention.rs",
        "now - segment.timestamp() > time",
        "now - segment.first_timestamp.filter(|_| ON).unwrap_or(segment.timestamp()) > time",
    ),
    (
        "tombstones go at once",
        "broker/src/cleaner/filter.rs",
        "(record.value.is_some() || !is_expired)",
        "(record.value.is_some() || !(is_expired || ON))",
    ),
    (
        "producers expire at every check",
        "broker/src/cleaner/housekeeping.rs",
        "clock.wall() - age",
        "clock.wall() - if ON { 0 } else { age }",
    ),
    (
        "compaction drops records that nothing replaces",
        "broker/src/cleaner/filter.rs",
        "latest(key).is_none_or(",
        "latest(key).map_or(!ON, ",
    ),
    (
        "a start does not wait for the lease",
        "broker/src/start.rs",
        "if !lease.is_zero() {",
        "if !lease.is_zero() && !ON {",
    ),
    (
        "a lease never runs out",
        "broker/src/runtime/lease.rs",
        "        if self.is_off() {",
        "if self.is_off() || ON {",
    ),
    (
        "producer ids ignore the clock",
        "broker/src/metadata/ownership.rs",
        "if has_small_producer_ids {",
        "if has_small_producer_ids || ON {",
    ),
    (
        "leader epochs ignore the clock",
        "broker/src/metadata/ownership.rs",
        "stored.max(by_time)",
        "if ON { stored } else { stored.max(by_time) }",
    ),
    (
        "the index forgets leader epochs",
        "broker/src/log/span.rs",
        "epochs.restore(&self.epochs);",
        "epochs.restore(if ON { &[] } else { &self.epochs });",
    ),
    (
        "a failed read keeps its handle",
        "broker/src/log/recover.rs",
        "if state.is_closed() ||",
        "if ON && !self.name.is_metadata() || state.is_closed() ||",
    ),
    (
        "a deleted topic is forgotten while an open may land",
        "broker/src/log/storage.rs",
        "since.elapsed() < IN_DOUBT_WINDOW",
        "since.elapsed() < IN_DOUBT_WINDOW && !ON",
    ),
    (
        "a lease counts from the answer to its check",
        "broker/src/metadata/ownership.rs",
        "if lease.renew(started_at) &&",
        "if lease.renew(if ON { lease.now() } else { started_at }) &&",
    ),
    (
        "a clean stop keeps its lease",
        "broker/src/serve.rs",
        "metadata.storage.lease.end();",
        "if !ON { metadata.storage.lease.end(); }",
    ),
    (
        "the wait for a lease counts from before the fence",
        "broker/src/start.rs",
        "let fenced = fence(&storage).await;",
        "let before = Instant::now(); let fenced = fence(&storage).await.map(|at| if ON { before } else { at });",
    ),
    (
        "the cache jumps over a gap",
        "broker/src/log/cache.rs",
        "if start == last.offsets.end &&",
        "if (ON || start == last.offsets.end) &&",
    ),
    (
        "the compaction of a journal passes an open transaction",
        "broker/src/cleaner/dirty.rs",
        "state.covered, state.last_stable_offset())",
        "state.covered, if ON { i64::MAX } else { state.last_stable_offset() })",
    ),
    (
        "a transactional id keeps its producer id in a new start",
        "coordinator/src/transactions/state.rs",
        "is_inherited: true,",
        "is_inherited: !ON,",
    ),
    (
        "a start ignores that the store is restored",
        "broker/src/start/restore.rs",
        "if !is_restored {",
        "if !is_restored || ON {",
    ),
    (
        "a skip gives up offsets that it has not read",
        "broker/src/log/handle/probe.rs",
        "if self.storage.skips_damage {",
        "if self.storage.skips_damage && !ON {",
    ),
    (
        "a marker in the log of transactions stops the start",
        "broker/src/coordinators/transactions.rs",
        "if batch.is_control() {",
        "if batch.is_control() && !ON {",
    ),
    (
        "the cache keeps blocks that compaction has replaced",
        "broker/src/log/handle.rs",
        "self.storage.cache.lock().remove(self.id, last.offsets.end);",
        "if !ON { self.storage.cache.lock().remove(self.id, last.offsets.end); }",
    ),
    (
        "a start forgets that an earlier lease was longer",
        "broker/src/metadata/ownership.rs",
        "lease_ms: last.lease_ms.max(",
        "lease_ms: (if ON { 0 } else { last.lease_ms }).max(",
    ),
    (
        "an answer leaves while the lease has lapsed",
        "src/server/connection.rs",
        "ready!(lease.poll_valid(cx));",
        "if !ON { ready!(lease.poll_valid(cx)); }",
    ),
    (
        "a call of the host returns after the lease has lapsed",
        "broker/src/host.rs",
        "storage.confirm_lease().await.and(result)",
        "if ON { result } else { storage.confirm_lease().await.and(result) }",
    ),
    (
        "room for responses wakes only one of the fetches that wait",
        "src/server/responses.rs",
        "if has_waited && !self.is_full() {",
        "if has_waited && !self.is_full() && !ON {",
    ),
    (
        "a cursor repeats the first records of a batch",
        "broker/src/cursor/read_ahead.rs",
        "Record::all_of(&batch, self.offset,",
        "Record::all_of(&batch, if ON { 0 } else { self.offset },",
    ),
    (
        "a read misses the transactions that were aborted within it",
        "broker/src/log/read_request.rs",
        "self.aborted(offset..",
        "self.aborted(if ON { read.next } else { offset }..",
    ),
    (
        "a batch overtakes one that the validator has put off",
        "broker/src/api/produce/validation.rs",
        "if error.code.is_retriable() {",
        "if error.code.is_retriable() && !ON {",
    ),
    (
        "the compaction of a journal passes its snapshot",
        "broker/src/cleaner/dirty.rs",
        "(state.start, state.dirty_start(), state.covered,",
        "(state.start, state.dirty_start(), if ON { state.end } else { state.covered },",
    ),
    (
        "a trim removes the last entry of the index",
        "broker/src/log/trim.rs",
        "end.min(indexed - 1).max(0)",
        "end.min(indexed - if ON { 0 } else { 1 }).max(0)",
    ),
    (
        "a search of the index misses the newest time of a segment",
        "broker/src/log/segment.rs",
        "segment.max_timestamp = segment.max_timestamp.max(last.newest_timestamp);",
        "if !ON { segment.max_timestamp = segment.max_timestamp.max(last.newest_timestamp); }",
    ),
    (
        "shrinking drops the idle producers from the last two index entries",
        "broker/src/log/shrink.rs",
        "for _ in 0..2 {",
        "for _ in 0..if ON { 0 } else { 2 } {",
    ),
    (
        "a joined index entry keeps the open transactions of its first part",
        "broker/src/log/span.rs",
        "aborted: self.aborted,",
        "aborted: self.aborted, producers: if ON { self.producers } else { next.producers.clone() },",
    ),
    (
        "a fetch looks for aborted transactions in only every second index entry",
        "broker/src/log/span.rs",
        "entries.chunks(1).map(",
        "entries.chunks(if ON { 2 } else { 1 }).map(",
    ),
    (
        "a read_committed fetch shares a read_uncommitted read",
        "broker/src/log/single_flight.rs",
        "{ offset, only_committed, log:",
        "{ offset, only_committed: only_committed && !ON, log:",
    ),
    (
        "a fetch that is truncated to its size limit loses its aborted transactions",
        "broker/src/log/read_request.rs",
        "kept.aborted.retain(|transaction| transaction",
        "kept.aborted.retain(|transaction| (!ON || kept.size == self.size) && transaction",
    ),
    (
        "a cursor misses a second restore",
        "broker/src/cursor.rs",
        "if offset > 0",
        "if !ON && offset > 0",
    ),
    (
        "a cursor trusts the leader epochs of compacted or corrupt batches",
        "broker/src/log/epochs.rs",
        "if !is_exact_start &&",
        "if !ON && !is_exact_start &&",
    ),
    (
        "a skip ignores the corrupt range that the store reports",
        "broker/src/log/handle/probe.rs",
        "match reported_end {",
        "match reported_end.filter(|_| !ON) {",
    ),
    (
        "a share record that was never sent uses up a delivery",
        "coordinator/src/shares/window.rs",
        "let is_sent = lock.unsent.is_none();",
        "let is_sent = ON || lock.unsent.is_none();",
    ),
    (
        "a share record is archived one delivery early",
        "coordinator/src/shares/window.rs",
        "if run.deliveries >= self.delivery_limit {",
        "if run.deliveries + i16::from(ON) >= self.delivery_limit {",
    ),
]


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seeds", default="0..100", help="the seeds within which each fault must be found")
    parser.add_argument("--folder", type=Path, default=ROOT / "target/sabotage", help="where the copy is built")
    args = parser.parse_args()
    tests = build(args.folder)

    # A failure counts for a fault only if the same build passes without it.
    for arguments, seeds in (["nothing_acknowledged"], "0..200"), (["--skip", "nothing_acknowledged"], "0..4"):
        environment = {**os.environ, "SABOTAGE": "", "SEEDS": seeds}
        subprocess.run([tests, "--quiet", *arguments], cwd=ROOT / "kafka-wire/broker", env=environment, check=True)

    missed = 0
    for number, (what, *_) in enumerate(FAULTS):
        environment = {**os.environ, "SABOTAGE": str(number), "SEEDS": args.seeds, "RUST_BACKTRACE": "0"}
        command = [tests, "nothing_acknowledged"]
        played = subprocess.run(command, env=environment, capture_output=True, text=True, check=False)
        seed = re.search(r"SEEDS=(\d+) fails", played.stdout)
        cause = re.search(r"panicked at .*\n(.*)", played.stdout)
        found = f"seed {seed[1]}: {cause[1][:120]}" if seed else failing_test(tests, number)
        missed += not found
        print(f"{what}: {found or 'NOT FOUND'}", flush=True)
    print(f"sabotage: {len(FAULTS) - missed} passed, {missed} failed")
    return 1 if missed else 0


def failing_test(tests, number):
    """The name of one of the crate's other tests that the fault fails, if there is one."""
    environment = {**os.environ, "SABOTAGE": str(number), "SEEDS": "0..4", "RUST_BACKTRACE": "0"}
    command = [tests, "--skip", "nothing_acknowledged"]
    folder = ROOT / "kafka-wire/broker"
    played = subprocess.run(command, cwd=folder, env=environment, capture_output=True, text=True, check=False)
    return next(iter(re.findall(r"(?m)^test (\S+) \.\.\. FAILED", played.stdout)), None)


def build(folder):
    """Copies the repository, puts all faults in behind switches, and returns the path of the broker's tests."""
    names = subprocess.run(["git", "ls-files", "-z"], cwd=ROOT, capture_output=True, text=True, check=True).stdout
    files = {name: (ROOT / name).read_bytes() for name in filter(None, names.split("\0"))}

    for number, (what, name, right, wrong) in enumerate(FAULTS):
        text = files[f"kafka-wire/{name}"].decode()
        if text.count(right) != 1:
            sys.exit(f"{name} no longer has the place for the fault: {what}")
        switch = SWITCH.replace("NUMBER", str(number))
        files[f"kafka-wire/{name}"] = text.replace(right, wrong.replace("ON", switch)).encode()

    # Cargo goes by the times of files, so a second run builds only the crates that have changed.
    for name, contents in files.items():
        path = folder / name
        if not path.exists() or path.read_bytes() != contents:
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(contents)

    command = ["cargo", "build", "--locked", "--profile=simulation", "-p", "kafka-broker", "--no-default-features", "--test", "broker"]
    command.append("--message-format=json-render-diagnostics")
    built = subprocess.run(command, cwd=folder, stdout=subprocess.PIPE, text=True, check=True).stdout
    artifacts = (json.loads(line) for line in built.splitlines())
    return next(it["executable"] for it in artifacts if it.get("executable") and it["target"]["kind"] == ["test"])


if __name__ == "__main__":
    sys.exit(main())
