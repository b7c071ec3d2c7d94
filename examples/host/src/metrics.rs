//! Renders the `/metrics` response.

use std::fs;
use std::sync::Arc;

use kafka_broker::{GroupOffset, Status};
use tokio::task::spawn_blocking;

use crate::VERSION;
use crate::state::{Role, Served};
use crate::traffic::{BOUNDS, Traffic};

mod text;

use text::Abandoned;
pub(crate) use text::{Part, Text};

/// Writes all metrics. The broker owns the counters, so no state is kept between scrapes.
pub(crate) async fn write(
    mut text: Text,
    role: Role,
    served: Option<Arc<Served>>,
    has_partitions: bool,
) -> Result<(), Abandoned> {
    of_process(&mut text, role);
    let Some(served) = served else { return text.finish().await };

    // Collecting many offsets is slow, so use a blocking thread to avoid delaying clients and
    // probes.
    let shared = Arc::clone(&served);
    let gathered = spawn_blocking(move || {
        let own = Vec::from_iter(shared.probes.metrics.iter().map(|render| render()));
        (shared.broker.status(), own)
    });
    let (status, own) = gathered.await.map_err(|_| Abandoned)?;

    own.iter().for_each(|lines| text.add_lines(lines));
    of_certificates(&mut text, &served);
    of_requests(&mut text, &status);
    of_store(&mut text, &status);
    of_delays(&mut text, &status);
    if let Some(traffic) = &served.traffic {
        of_latencies(&mut text, traffic);
        of_topics(&mut text, traffic).await?;
    }
    of_groups(&mut text, &status).await?;
    if has_partitions {
        of_partitions(&mut text, &status).await?;
    }
    text.finish().await
}

fn of_process(text: &mut Text, role: Role) {
    text.gauge("kafka_broker_build_info", "1 for the version of kafka-broker.");
    text.add(&[("version", &VERSION)], 1);

    text.gauge("kafka_broker_role", "1 for what the process is doing.");
    for each in Role::ALL {
        text.add(&[("role", &each.name())], u8::from(each == role));
    }

    if let Some(bytes) = resident_bytes() {
        text.gauge("process_resident_memory_bytes", "The memory of the process.").add(&[], bytes);
    }
}

/// The resident set size. Available only on Linux.
fn resident_bytes() -> Option<u64> {
    let status = fs::read_to_string("/proc/self/status").ok()?;
    let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:"))?;
    let kibibytes: u64 = line.strip_suffix("kB")?.trim().parse().ok()?;
    Some(kibibytes * 1024)
}

fn of_certificates(text: &mut Text, served: &Served) {
    let help = "When a listener's certificate expires, as a Unix time.";
    text.gauge("kafka_broker_certificate_expiry_timestamp_seconds", help);
    for (listener, expiry) in &served.expiries {
        if let Some(time) = *expiry.borrow() {
            text.add(&[("listener", listener)], time);
        }
    }
}

fn of_requests(text: &mut Text, status: &Status) {
    text.gauge("kafka_broker_connections", "Open connections.").add(&[], status.connections);

    text.counter("kafka_broker_requests_total", "Requests.");
    for (key, api) in &status.apis {
        text.add(&[("api", key)], api.requests);
    }

    text.counter("kafka_broker_request_errors_total", "Requests with an error, by the first one.");
    for (key, api) in &status.apis {
        for (code, count) in &api.errors {
            let name = code.name().map_or_else(|| code.to_string(), String::from);
            text.add(&[("api", key), ("error", &name)], count);
        }
    }

    let help = "Bytes of requests (in) and of responses (out).";
    text.counter("kafka_broker_network_bytes_total", help);
    text.add(&[("direction", &"in")], status.bytes_in);
    text.add(&[("direction", &"out")], status.bytes_out);
}

fn of_store(text: &mut Text, status: &Status) {
    text.counter("kafka_broker_store_calls_total", "Calls of the store.");
    for (method, call) in &status.store {
        text.add(&[("method", method)], call.calls);
    }
    text.counter("kafka_broker_store_failures_total", "Failed calls.");
    for (method, call) in &status.store {
        text.add(&[("method", method)], call.failures);
    }
    text.counter("kafka_broker_store_seconds_total", "Time in calls.");
    for (method, call) in &status.store {
        text.add(&[("method", method)], call.time.as_secs_f64());
    }

    let levels = [
        ("failing_logs", "Logs that have failed in the last minute.", status.failing_logs.len()),
        ("waiting_bytes", "Produced bytes that wait for the store.", status.waiting_bytes),
        ("cached_bytes", "Bytes of records in memory.", status.cached_bytes),
        ("request_bytes", "Memory of requests that are not answered.", status.request_bytes),
        ("response_bytes", "Memory of responses that are not written.", status.response_bytes),
    ];
    for (name, help, level) in levels {
        text.gauge(&format!("kafka_broker_{name}"), help).add(&[], level);
    }
}

fn of_delays(text: &mut Text, status: &Status) {
    let help = "How late a task's next round is; 0 until it is late by three intervals.";
    text.gauge("kafka_broker_overdue_seconds", help);
    for (task, late) in &status.overdue {
        text.add(&[("task", task)], late.as_secs());
    }

    let help = "1 for a topic whose batches are refused, because its validator hangs.";
    text.gauge("kafka_broker_validator_hangs", help);
    for topic in &status.validator_hangs {
        text.add(&[("topic", topic)], 1);
    }

    let help = "The age of the oldest open transaction; 0 without one.";
    text.gauge("kafka_broker_oldest_transaction_seconds", help);
    text.add(&[], status.oldest_transaction.unwrap_or_default().as_secs_f64());
}

fn of_latencies(text: &mut Text, traffic: &Traffic) {
    let help = "The time from the start of a request until its response is ready.";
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

async fn of_topics(text: &mut Text, traffic: &Traffic) -> Result<(), Abandoned> {
    let help = "Bytes of batches that producers have stored (in) and consumers have fetched (out).";
    text.counter("kafka_broker_topic_bytes_total", help);
    for (topic, bytes) in traffic.topics() {
        text.add(&[("direction", &"in"), ("topic", &topic)], bytes.produced);
        text.add(&[("direction", &"out"), ("topic", &topic)], bytes.fetched);
        text.send_if_full().await?;
    }
    Ok(())
}

async fn of_groups(text: &mut Text, status: &Status) -> Result<(), Abandoned> {
    text.gauge("kafka_broker_group_topic_lag", "The sum of a group's lags in a topic.");
    let is_same = |a: &GroupOffset, b: &GroupOffset| a.group == b.group && a.topic == b.topic;
    for offsets in status.group_offsets.chunk_by(is_same) {
        let sum = offsets.iter().filter_map(|it| it.lag).reduce(i64::saturating_add);
        if let Some((first, sum)) = offsets.first().zip(sum) {
            text.add(&[("group", &first.group), ("topic", &first.topic)], sum);
            text.send_if_full().await?;
        }
    }
    Ok(())
}

/// Writes per-partition metrics. A partition is omitted until its log is opened, because its
/// offsets and lag are unknown before then.
async fn of_partitions(text: &mut Text, status: &Status) -> Result<(), Abandoned> {
    text.gauge("kafka_broker_start_offset", "A partition's first offset.");
    for it in &status.partitions {
        let Some(offsets) = &it.offsets else { continue };
        text.add(&[("partition", &it.partition), ("topic", &it.topic)], offsets.start);
        text.send_if_full().await?;
    }

    text.gauge("kafka_broker_end_offset", "A partition's next offset.");
    for it in &status.partitions {
        let Some(offsets) = &it.offsets else { continue };
        text.add(&[("partition", &it.partition), ("topic", &it.topic)], offsets.end);
        text.send_if_full().await?;
    }

    let help = "Offsets between a group's commit and the partition's end.";
    text.gauge("kafka_broker_group_lag", help);
    for it in &status.group_offsets {
        let Some(lag) = it.lag else { continue };
        text.add(&[("group", &it.group), ("partition", &it.partition), ("topic", &it.topic)], lag);
        text.send_if_full().await?;
    }
    Ok(())
}
