//! The state of a process in Prometheus's format.

use kafka_broker::Status;
use prometheus::core::{Atomic, GenericCounterVec};
use prometheus::{CounterVec, IntCounterVec, IntGaugeVec, Opts, Registry, Result, TextEncoder};

use crate::state::Role;

/// The metrics of one answer. The broker does the counting, so nothing is kept between answers.
struct Metrics(Registry);

pub(crate) fn text(role: Role, status: Option<Status>) -> Result<String> {
    let metrics = Metrics(Registry::new_custom(Some("kafka_broker".into()), None)?);
    let roles = metrics.gauge("role", "1 for what the process is doing.", &["role"])?;
    for each in Role::ALL {
        roles.with_label_values(&[each.name()]).set((each == role).into());
    }
    if let Some(status) = status {
        metrics.of_requests(&status)?;
        metrics.of_store(&status)?;
        metrics.of_housekeeping(&status)?;
        metrics.of_offsets(&status)?;
    }
    TextEncoder::new().encode_to_string(&metrics.0.gather())
}

impl Metrics {
    fn of_requests(&self, status: &Status) -> Result<()> {
        let requests: IntCounterVec = self.counter("requests_total", "Requests.", &["api"])?;
        let help = "Requests with an error, by the first one.";
        let errors: IntCounterVec =
            self.counter("request_errors_total", help, &["api", "error"])?;
        for (key, api) in &status.apis {
            requests.with_label_values(&[key.to_string()]).inc_by(api.requests);
            for (code, count) in &api.errors {
                let name = code.name().map_or_else(|| code.to_string(), String::from);
                errors.with_label_values(&[key.to_string(), name]).inc_by(*count);
            }
        }

        let help = "Bytes of requests (in) and of responses (out).";
        let bytes: IntCounterVec = self.counter("network_bytes_total", help, &["direction"])?;
        bytes.with_label_values(&["in"]).inc_by(status.bytes_in);
        bytes.with_label_values(&["out"]).inc_by(status.bytes_out);
        Ok(())
    }

    fn of_store(&self, status: &Status) -> Result<()> {
        let by = &["method"];
        let calls: IntCounterVec = self.counter("store_calls_total", "Calls of the store.", by)?;
        let failures: IntCounterVec = self.counter("store_failures_total", "Failed calls.", by)?;
        let time: CounterVec = self.counter("store_seconds_total", "Time in calls.", by)?;
        for (method, call) in &status.store {
            calls.with_label_values(&[method]).inc_by(call.calls);
            failures.with_label_values(&[method]).inc_by(call.failures);
            time.with_label_values(&[method]).inc_by(call.time.as_secs_f64());
        }

        let levels = [
            (
                "failing_logs",
                "Logs that have failed in the last minute.",
                status.failing_logs.len(),
            ),
            ("waiting_bytes", "Produced bytes that wait for the store.", status.waiting_bytes),
            ("cached_bytes", "Bytes of records in memory.", status.cached_bytes),
            ("request_bytes", "Memory of requests that are not answered.", status.request_bytes),
            ("response_bytes", "Memory of responses that are not written.", status.response_bytes),
        ];
        for (name, help, level) in levels {
            let gauge = self.gauge(name, help, &[])?;
            gauge.with_label_values::<&str>(&[]).set(level.try_into().unwrap_or(i64::MAX));
        }
        Ok(())
    }

    fn of_housekeeping(&self, status: &Status) -> Result<()> {
        let help = "How late a task's next round is; 0 until it is late by three intervals.";
        let overdue = self.gauge("overdue_seconds", help, &["task"])?;
        for (task, late) in &status.overdue {
            overdue.with_label_values(&[task]).set(late.as_secs().try_into().unwrap_or(i64::MAX));
        }
        Ok(())
    }

    /// A partition has no offsets and no lag until something has opened it.
    fn of_offsets(&self, status: &Status) -> Result<()> {
        let by = &["topic", "partition"];
        let starts = self.gauge("start_offset", "A partition's first offset.", by)?;
        let ends = self.gauge("end_offset", "A partition's next offset.", by)?;
        for it in &status.partitions {
            let Some(offsets) = &it.offsets else { continue };
            let labels = [it.topic.as_str(), &it.partition.to_string()];
            starts.with_label_values(&labels).set(offsets.start);
            ends.with_label_values(&labels).set(offsets.end);
        }

        let help = "Offsets between a group's commit and the partition's end.";
        let lags = self.gauge("group_lag", help, &["group", "topic", "partition"])?;
        for it in &status.group_offsets {
            let Some(lag) = it.lag else { continue };
            lags.with_label_values(&[&*it.group, &it.topic, &it.partition.to_string()]).set(lag);
        }
        Ok(())
    }

    fn gauge(&self, name: &str, help: &str, labels: &[&str]) -> Result<IntGaugeVec> {
        let gauge = IntGaugeVec::new(Opts::new(name, help), labels)?;
        self.0.register(Box::new(gauge.clone())).map(|()| gauge)
    }

    fn counter<N: Atomic + 'static>(
        &self,
        name: &str,
        help: &str,
        labels: &[&str],
    ) -> Result<GenericCounterVec<N>> {
        let counter = GenericCounterVec::new(Opts::new(name, help), labels)?;
        self.0.register(Box::new(counter.clone())).map(|()| counter)
    }
}
