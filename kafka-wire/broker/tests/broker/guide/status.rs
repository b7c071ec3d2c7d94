use kafka_broker::{Broker, LogKind};

/// Returns one line per metric.
pub fn report(broker: &Broker) -> Vec<String> {
    let status = broker.status();
    let mut lines = vec![
        format!("lease {}", status.has_lease),
        format!("bytes in {} out {}", status.bytes_in, status.bytes_out),
        format!("bytes waiting {} cached {}", status.waiting_bytes, status.cached_bytes),
        format!("bytes of requests {} responses {}", status.request_bytes, status.response_bytes),
    ];

    for (key, api) in &status.apis {
        lines.push(format!("{key}: {} requests, errors {:?}", api.requests, api.errors));
    }
    for (method, it) in &status.store {
        lines.push(format!("{method}: {} calls, {} failed, {:?}", it.calls, it.failures, it.time));
    }
    for (log, error) in &status.failing_logs {
        let severity = if log.kind() == LogKind::Metadata { "urgent" } else { "failing" };
        lines.push(format!("{severity}: {error}"));
    }
    for it in &status.partitions {
        lines.push(format!("{}-{}: offsets {:?}", it.topic, it.partition, it.offsets));
    }
    for it in &status.group_offsets {
        let partition = format!("{}-{}", it.topic, it.partition);
        lines.push(format!("{} is at {} in {partition}, lag {:?}", it.group, it.offset, it.lag));
    }
    lines
}
