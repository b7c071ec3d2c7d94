//! Renders the `/metrics` response.

use std::fs;
use std::sync::Arc;

use kafka_broker::{GroupOffset, Status};
use tokio::task::spawn_blocking;

use crate::VERSION;
use crate::state::{Role, Served, State};
use crate::traffic::{BOUNDS, Traffic};

mod text;

use text::Abandoned;
pub(crate) use text::{Part, Text};

/// Writes all metrics. No state is kept between scrapes.
pub(crate) async fn write(
    mut text: Text,
    state: State,
    has_partitions: bool,
) -> Result<(), Abandoned> {
    write_process(&mut text, &state);
    let Some(served) = state.served() else { return text.finish().await };

    // Collecting many offsets is slow, so use a blocking thread to avoid delaying clients and
    // probes.
    let shared = Arc::clone(&served);
    let gathered = spawn_blocking(move || {
        let custom = Vec::from_iter(shared.probes.metrics.iter().map(|render| render()));
        (shared.broker.status(), custom)
    });
    let (status, custom) = gathered.await.map_err(|_| Abandoned)?;

    custom.iter().for_each(|lines| text.add_lines(lines));
    write_certificates(&mut text, &served);
    write_requests(&mut text, &status);
    write_store(&mut text, &status);
    write_delays(&mut text, &status);
    if let Some(traffic) = &served.traffic {
        write_latencies(&mut text, traffic);
        write_topics(&mut text, traffic).await?;
    }
    write_groups(&mut text, &status).await?;
    if has_partitions {
        write_partitions(&mut text, &status).await?;
    }
    text.finish().await
}

fn write_process(text: &mut Text, state: &State) {
    let role = state.report().role;
    text.gauge("kafka_broker_build_info", "Always 1, labeled with the broker version.");
    text.add(&[("version", &VERSION)], 1);

    text.gauge("kafka_broker_role", "1 for the current role of the process, 0 for the others.");
    for each in Role::ALL {
        text.add(&[("role", &each.name())], u8::from(each == role));
    }

    // A standby reports this too, because a broker drops batches when it is fenced.
    let help = "Batches with acks=0 that were rejected or discarded.";
    text.counter("kafka_broker_dropped_batches_total", help);
    text.add(&[], state.counters.dropped_batches());

    if let Some(bytes) = resident_bytes() {
        let help = "Resident memory size in bytes.";
        text.gauge("process_resident_memory_bytes", help).add(&[], bytes);
    }
}

/// The resident set size. Available only on Linux.
fn resident_bytes() -> Option<u64> {
    let status = fs::read_to_string("/proc/self/status").ok()?;
    let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:"))?;
    let kibibytes: u64 = line.strip_suffix("kB")?.trim().parse().ok()?;
    Some(kibibytes * 1024)
}

fn write_certificates(text: &mut Text, served: &Served) {
    let help = "Expiry time of the listener certificate, in seconds since the Unix epoch.";
    text.gauge("kafka_broker_certificate_expiry_timestamp_seconds", help);
    for (listener, expiry) in &served.expiries {
        if let Some(time) = *expiry.borrow() {
            text.add(&[("listener", listener)], time);
        }
    }
}

fn write_requests(text: &mut Text, status: &Status) {
    text.gauge("kafka_broker_connections", "Open client connections.").add(&[], status.connections);

    let help = "Completed requests, including failed ones, by API.";
    text.counter("kafka_broker_requests_total", help);
    for (key, api) in &status.apis {
        text.add(&[("api", key)], api.requests);
    }

    let help = "Failed requests, by API and the first error code in the response.";
    text.counter("kafka_broker_request_errors_total", help);
    for (key, api) in &status.apis {
        for (code, count) in &api.errors {
            let name = code.name().map_or_else(|| code.to_string(), String::from);
            text.add(&[("api", key), ("error", &name)], count);
        }
    }

    let help = "Request bytes received (in) and response bytes sent (out).";
    text.counter("kafka_broker_network_bytes_total", help);
    text.add(&[("direction", &"in")], status.bytes_in);
    text.add(&[("direction", &"out")], status.bytes_out);
}

fn write_store(text: &mut Text, status: &Status) {
    text.counter("kafka_broker_store_calls_total", "Store calls, by method.");
    for (method, call) in &status.store {
        text.add(&[("method", method)], call.calls);
    }
    text.counter("kafka_broker_store_failures_total", "Failed store calls, by method.");
    for (method, call) in &status.store {
        text.add(&[("method", method)], call.failures);
    }
    text.counter("kafka_broker_store_seconds_total", "Seconds spent in store calls, by method.");
    for (method, call) in &status.store {
        text.add(&[("method", method)], call.time.as_secs_f64());
    }

    let levels = [
        ("failing_logs", "Logs that have failed in the last minute.", status.failing_logs.len()),
        ("waiting_bytes", "Bytes held by batches that wait for the store.", status.waiting_bytes),
        ("cached_bytes", "Bytes in the block cache.", status.cached_bytes),
        ("request_bytes", "Bytes held by large in-flight requests.", status.request_bytes),
        ("response_bytes", "Bytes held by large unsent responses.", status.response_bytes),
    ];
    for (name, help, level) in levels {
        text.gauge(&format!("kafka_broker_{name}"), help).add(&[], level);
    }
}

fn write_delays(text: &mut Text, status: &Status) {
    let help = "Seconds that a housekeeping task is overdue; 0 until it is three intervals late.";
    text.gauge("kafka_broker_overdue_seconds", help);
    for (task, late) in &status.overdue {
        text.add(&[("task", task)], late.as_secs());
    }

    let help = "Partitions whose compaction is stuck at a bad batch, or unsupported by the store.";
    text.gauge("kafka_broker_uncleanable_partitions", help).add(&[], status.uncleanable_partitions);

    let help = "1 while the validator's circuit breaker rejects batches for the topic. It opens \
                when validation times out, or fails slowly for an acks=0 or disconnected producer.";
    text.gauge("kafka_broker_validator_hangs", help);
    for topic in &status.validator_hangs {
        text.add(&[("topic", topic)], 1);
    }

    let help = "Age of the oldest open transaction in seconds; 0 if none is open.";
    text.gauge("kafka_broker_oldest_transaction_seconds", help);
    text.add(&[], status.oldest_transaction.unwrap_or_default().as_secs_f64());
}

fn write_latencies(text: &mut Text, traffic: &Traffic) {
    let help = "Request latency in seconds, measured until the response is ready.";
    text.histogram("kafka_broker_request_duration_seconds", help);
    for (key, latency) in traffic.latencies() {
        for (bound, count) in BOUNDS.iter().zip(latency.within) {
            text.add_part("_bucket", &[("api", &key), ("le", bound)], count);
        }
        text.add_part("_bucket", &[("api", &key), ("le", &"+Inf")], latency.count);
        text.add_part("_sum", &[("api", &key)], latency.seconds);
        text.add_part("_count", &[("api", &key)], latency.count);
    }
}

async fn write_topics(text: &mut Text, traffic: &Traffic) -> Result<(), Abandoned> {
    let help = "Record batch bytes produced (in) and fetched (out), by topic.";
    text.counter("kafka_broker_topic_bytes_total", help);
    for (topic, bytes) in traffic.topics() {
        text.add(&[("direction", &"in"), ("topic", &topic)], bytes.produced);
        text.add(&[("direction", &"out"), ("topic", &topic)], bytes.fetched);
        text.send_if_full().await?;
    }
    Ok(())
}

async fn write_groups(text: &mut Text, status: &Status) -> Result<(), Abandoned> {
    let help = "Consumer group lag, summed over the partitions of a topic.";
    text.gauge("kafka_broker_group_topic_lag", help);
    let is_same = |a: &GroupOffset, b: &GroupOffset| a.group == b.group && a.topic == b.topic;
    for offsets in status.group_offsets.chunk_by(is_same) {
        let sum = offsets.iter().filter_map(|offset| offset.lag).reduce(i64::saturating_add);
        if let Some((first, sum)) = offsets.first().zip(sum) {
            text.add(&[("group", &first.group), ("topic", &first.topic)], sum);
            text.send_if_full().await?;
        }
    }
    Ok(())
}

/// Writes per-partition metrics. A partition is omitted until its log is opened, because its
/// offsets and lag are unknown before then.
async fn write_partitions(text: &mut Text, status: &Status) -> Result<(), Abandoned> {
    text.gauge("kafka_broker_start_offset", "Log start offset of the partition.");
    for partition in &status.partitions {
        let Some(offsets) = &partition.offsets else { continue };
        text.add(
            &[("partition", &partition.partition), ("topic", &partition.topic)],
            offsets.start,
        );
        text.send_if_full().await?;
    }

    text.gauge("kafka_broker_end_offset", "Log end offset of the partition.");
    for partition in &status.partitions {
        let Some(offsets) = &partition.offsets else { continue };
        text.add(&[("partition", &partition.partition), ("topic", &partition.topic)], offsets.end);
        text.send_if_full().await?;
    }

    let help = "Consumer group lag: the log end offset minus the committed offset.";
    text.gauge("kafka_broker_group_lag", help);
    for offset in &status.group_offsets {
        let Some(lag) = offset.lag else { continue };
        text.add(
            &[("group", &offset.group), ("partition", &offset.partition), ("topic", &offset.topic)],
            lag,
        );
        text.send_if_full().await?;
    }
    Ok(())
}
