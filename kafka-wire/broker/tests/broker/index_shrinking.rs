//! A compacted log's index shrinks without changing lookup results.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

use kafka_broker::{Block, Broker, Log, LogName, MemoryLog, Store};
use kafka_wire::ErrorCode as E;
use tokio::time::sleep;

use crate::corruption::{FLIP, consume, corrupt_block};
use crate::probe::Probe;
use crate::support::*;

const FIRST: (&str, i32) = ("orders", 0);
pub(crate) const SPAN: usize = 1000;
const ROUNDS: i64 = 24;
/// A producer who writes the first record, and nothing else.
const IDLE: Writer = Writer { id: 5, epoch: 0, sequence: 0 };

/// A partition with a history, and the broker that has it.
pub(crate) struct Table {
    pub(crate) probe: Probe,
    clock: Clock,
    pub(crate) broker: Broker,
    starts: u64,
    index: MemoryLog,
    index_name: String,
}

impl Table {
    async fn new() -> Self {
        let probe = Probe::default();
        let clock = Clock::new();
        let broker = Broker::open(probe.clone(), clock.config(0, SPAN)).await.unwrap();
        let configs = [("cleanup.policy", "compact,delete"), ("segment.ms", "1")];
        broker.create_topic(FIRST.0, 1, &configs).await.unwrap();

        // A handle goes on reading when the broker has fenced it.
        let index_name = format!("{}-0-index", broker.topic(FIRST.0).await.unwrap().id.simple());
        let index = probe.store.open(&LogName::new(&index_name).unwrap(), 0).await.unwrap();
        Self { probe, clock, broker, starts: 0, index, index_name }
    }

    /// Each round has a short transaction, and a part of a long one. Half of them abort. A last
    /// transaction stays open, so compaction ends in the middle of a long one that is aborted.
    pub(crate) async fn with_history() -> Self {
        let mut table = Self::new().await;
        let mut client = table.client();
        table.write(&mut client, IDLE, None, "first", "first").await;
        let mut short = transactional(&mut client, "short").await;
        let mut long = transactional(&mut client, "long").await;
        let open = transactional(&mut client, "open").await;

        for round in 0..ROUNDS {
            if round == ROUNDS / 2 {
                table.restart(false).await;
                client = table.client();
            } else if round == ROUNDS - 3 {
                table.write(&mut client, open, Some("open"), "open", "aborted").await;
            }

            let commits = round % 2 == 0;
            let text = if commits { format!("{round:0500}") } else { "aborted".repeat(70) };
            table.write(&mut client, short, Some("short"), "short", &text).await;
            short = end_transaction(&mut client, "short", short, commits).await;

            let commits = round / 6 % 2 == 0;
            let text = if commits { format!("long {round}") } else { "aborted".into() };
            table.write(&mut client, long, Some("long"), &format!("{}", round % 6), &text).await;
            long.sequence += 1;
            if round % 6 == 5 {
                long = end_transaction(&mut client, "long", long, commits).await;
            }
        }
        table
    }

    /// Starts a broker that may compact, and gives it the time.
    pub(crate) async fn compact(&mut self) {
        self.restart(true).await;
        sleep(20 * SECOND).await;
    }

    async fn restart(&mut self, can_replace: bool) {
        self.starts += 1;
        self.probe.dials().can_replace = can_replace;
        let config = self.clock.config(self.starts << 1, SPAN);
        self.broker = Broker::open(self.probe.clone(), config).await.unwrap();
    }

    /// Lets the open transaction time out, on a broker that does not compact.
    async fn abort_the_rest(&mut self) {
        self.restart(false).await;
        sleep(2 * MINUTE).await;
    }

    fn client(&self) -> Client {
        Client::of(&self.broker.server())
    }

    /// Writes a record in a segment of its own, and returns its offset.
    async fn write(
        &self,
        client: &mut Client,
        writer: Writer,
        id: Option<&str>,
        key: &str,
        text: &str,
    ) -> i64 {
        sleep(SECOND / 100).await;
        let request = produce_keyed(FIRST, writer, id, self.clock.now(), &[(key, Some(text))]);
        let response = client.produce(&request).await;
        assert_eq!(response.error_code, E::NONE);
        response.base_offset
    }

    async fn entries(&self) -> Vec<Block> {
        self.index.read(0, usize::MAX).await.unwrap()
    }

    /// The leader epoch at each offset that a lookup finds, and the aborted transactions.
    async fn epochs_and_aborts(&self) -> (Vec<(i32, i64)>, Vec<(i64, i64)>) {
        let mut client = self.client();
        let mut ends = Vec::new();
        for epoch in self.epochs().await {
            let mut request = fetch(FIRST, i64::MAX, false);
            request.topics[0].partitions[0].last_fetched_epoch = epoch;
            let end = client.fetch(&request).await.diverging_epoch;
            ends.push((end.epoch, end.end_offset));
        }
        let aborted = client.fetch(&fetch(FIRST, 0, true)).await.aborted_transactions.unwrap();
        (ends, aborted.iter().map(|it| (it.producer_id, it.first_offset)).collect())
    }

    async fn epochs(&self) -> Vec<i32> {
        let records = self.client().fetch(&fetch(FIRST, 0, false)).await.records.unwrap();
        let batches = records.batches().flatten();
        let mut epochs: Vec<_> = batches.map(|batch| batch.partition_leader_epoch()).collect();
        epochs.dedup();
        epochs
    }
}

/// What is left of the history when it is compacted, and its last transaction has ended.
pub(crate) fn survivors() -> Vec<String> {
    let long = (12..18).map(|round| format!("long {round}"));
    let short = [20, 22].map(|round| format!("{round:0500}"));
    ["first".to_owned()].into_iter().chain(long).chain(short).collect()
}

fn size(entries: &[Block]) -> usize {
    entries.iter().map(|entry| entry.bytes.len()).sum()
}

#[tokio::test(start_paused = true)]
async fn shrunk_index_keeps_timestamps_epochs_aborts_and_producer_state() {
    let mut table = Table::with_history().await;
    let long = size(&table.entries().await);
    let epochs_and_aborts = table.epochs_and_aborts().await;
    assert!(
        epochs_and_aborts.0.len() == 2 && epochs_and_aborts.1.len() > 12,
        "{epochs_and_aborts:?}"
    );

    table.compact().await;
    let entries = table.entries().await;
    assert!(size(&entries) * 2 < long, "{entries:?} of {long} bytes");
    table.restart(false).await;
    assert_eq!(table.epochs_and_aborts().await, epochs_and_aborts);

    let mut client = table.client();
    for record in table.broker.read(FIRST.0, 0, 0, usize::MAX).await.unwrap() {
        let found = client.send(&list_offsets(FIRST, record.timestamp), 7).await;
        assert_eq!(found.topics[0].partitions[0].offset, record.offset);
    }

    // A repeated batch is recognized, even if the last entry is lost.
    corrupt_block(&table.probe, &table.index_name, entries.last().unwrap().offsets.start, FLIP);
    table.restart(false).await;
    assert_eq!(table.write(&mut table.client(), IDLE, None, "first", "first").await, 0);
}

#[tokio::test(start_paused = true)]
async fn read_committed_fetch_of_a_compacted_log_takes_few_store_reads() {
    let mut table = Table::new().await;
    let mut client = table.client();
    let mut writer = transactional(&mut client, "copy").await;
    for sequence in 0..200 {
        writer.sequence = sequence;
        table.write(&mut client, writer, Some("copy"), "key", &"v".repeat(SPAN)).await;
    }
    client.send(&end("copy", writer, true), 5).await;
    table.write(&mut client, NO_PRODUCER_ID, None, "key", "last").await;
    table.write(&mut client, NO_PRODUCER_ID, None, "end", "end").await;
    table.compact().await;

    let reads = || table.broker.status().store["read"].calls;
    let before = reads();
    assert_eq!(consume(&table.broker).await, ["last", "end"]);
    println!("a fetch of 200 compacted spans takes {} reads", reads() - before);
    assert!(reads() - before <= 8);
}

#[tokio::test(start_paused = true)]
async fn rebuilt_index_entry_hides_aborted_records_at_any_log_start() {
    let mut table = Table::with_history().await;
    table.compact().await;
    table.abort_the_rest().await;
    assert_eq!(consume(&table.broker).await, survivors());

    let end = table.broker.offsets(FIRST.0, 0).await.unwrap().end;
    for start in (0..end).step_by(7) {
        table.client().send(&delete_records(FIRST, start), 2).await;
        sleep(SECOND).await;
        let expected = consume(&table.broker).await;
        assert!(survivors().ends_with(&expected), "{expected:?} from {start}");

        for entry in table.entries().await {
            corrupt_block(&table.probe, &table.index_name, entry.offsets.start, FLIP);
            table.restart(false).await;
            assert_eq!(consume(&table.broker).await, expected, "{entry:?} from {start}");
        }
        table.probe.dials().damage = None;
    }
}

#[tokio::test(start_paused = true)]
async fn retention_and_compaction_continue_despite_a_corrupt_index_entry() {
    for corrupt_offset in [0, 30, 60] {
        let mut table = Table::with_history().await;
        corrupt_block(&table.probe, &table.index_name, corrupt_offset, FLIP);
        table.compact().await;
        table.abort_the_rest().await;
        assert_eq!(consume(&table.broker).await, survivors());

        table.client().send(&set_config((2, FIRST.0), "retention.bytes", "3000"), 1).await;
        sleep(6 * MINUTE).await;
        let left = consume(&table.broker).await;
        assert!((1..7).contains(&left.len()) && survivors().ends_with(&left), "{left:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn shrinking_resumes_without_data_loss_after_a_crash_at_any_step() {
    let mut table = Table::with_history().await;
    table.compact().await;
    let shrunk = size(&table.entries().await);

    for survived in 0.. {
        let mut table = Table::with_history().await;
        let steps = Arc::new(AtomicUsize::new(0));
        let counted = Arc::clone(&steps);
        table.probe.fail(move |method, log| {
            let is_step = method == "replace" && log.ends_with("-0-index");
            counted.fetch_add(is_step.into(), Relaxed) + usize::from(is_step) > survived
        });
        table.compact().await;
        if steps.load(Relaxed) <= survived {
            assert!(survived > 2);
            return;
        }

        table.probe = table.probe.for_other_process();
        table.compact().await;
        assert!(size(&table.entries().await) < shrunk + 500);
        table.abort_the_rest().await;
        assert_eq!(consume(&table.broker).await, survivors());
    }
}

#[tokio::test(start_paused = true)]
async fn produce_retry_is_deduplicated_after_compacting_the_last_index_entry() {
    for is_last_corrupt in [false, true] {
        let mut table = Table::new().await;
        let mut client = table.client();
        table.write(&mut client, IDLE, None, "first", "first").await;
        for _ in 0..4 {
            table.write(&mut client, NO_PRODUCER_ID, None, "key", &"v".repeat(SPAN)).await;
        }
        let active = table.write(&mut client, NO_PRODUCER_ID, None, "end", "end").await;
        table.compact().await;

        let last = table.entries().await.pop().unwrap().offsets;
        assert_eq!((last.end, consume(&table.broker).await.len()), (active, 3));
        if is_last_corrupt {
            corrupt_block(&table.probe, &table.index_name, last.start, FLIP);
        }
        table.restart(false).await;
        assert_eq!(table.write(&mut table.client(), IDLE, None, "first", "first").await, 0);
    }
}

#[tokio::test(start_paused = true)]
async fn committed_record_stays_visible_when_the_next_index_entry_is_rebuilt() {
    let mut table = Table::new().await;
    let mut client = table.client();
    // Each of these values ends an index entry.
    let large = "v".repeat(SPAN);
    let mut writer = transactional(&mut client, "app").await;
    table.write(&mut client, writer, Some("app"), "a", "committed").await;
    table.write(&mut client, NO_PRODUCER_ID, None, "filler", &large).await;
    writer = end_transaction(&mut client, "app", writer, true).await;
    table.write(&mut client, NO_PRODUCER_ID, None, "filler", &large).await;

    let aborted = table.write(&mut client, writer, Some("app"), "b", "aborted").await;
    end_transaction(&mut client, "app", writer, false).await;
    for key in ["filler", "c", "d", "e"] {
        table.write(&mut client, NO_PRODUCER_ID, None, key, &large).await;
    }
    table.compact().await;
    assert_eq!(table.entries().await[0].offsets, 0..aborted);

    corrupt_block(&table.probe, &table.index_name, aborted, FLIP);
    table.restart(false).await;
    let mut values = consume(&table.broker).await;
    values.retain(|value| *value != large);
    assert_eq!(values, ["committed"]);
}

#[tokio::test(start_paused = true)]
async fn fetch_lists_aborted_transactions_that_end_in_later_index_entries() {
    // With spans of this size, one index read returns several entries.
    let span = 64 << 10;
    let clock = Clock::new();
    let broker = with_orders(Probe::default(), clock.config(0, span)).await;
    let mut client = Client::of(&broker.server());

    let mut writers = Vec::new();
    for id in ["a", "b", "c", "d", "e", "f"] {
        let writer = transactional(&mut client, id).await;
        let request = produce(FIRST, writer, Some(id), clock.now(), &["aborted"]);
        assert_eq!(client.produce(&request).await.error_code, E::NONE);
        writers.push((id, writer));
    }
    for (id, writer) in writers {
        end_transaction(&mut client, id, writer, false).await;
        sleep(SECOND).await;
        broker.append(FIRST.0, 0, &[value(&"v".repeat(span))]).await.unwrap();
    }

    let aborted = client.fetch(&fetch(FIRST, 0, true)).await.aborted_transactions.unwrap();
    assert_eq!(Vec::from_iter(aborted.iter().map(|it| it.first_offset)), [0, 1, 2, 3, 4, 5]);
}
