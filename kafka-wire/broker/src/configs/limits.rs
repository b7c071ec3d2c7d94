//! Maps between Kafka configs and broker limits. Configs set limits at startup, and DescribeConfigs
//! reports the limits in effect.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::time::Duration;

use kafka_wire::sasl::UNAUTHENTICATED_FRAME_LIMIT;
use kafka_wire::server::{self, Refused};

use super::Configs;
use super::overrides::invalid;
use crate::limits::Limits;

const CONNECTIONS: &str = "max.connections";
const PER_IP: &str = "max.connections.per.ip";
const OVERRIDES: &str = "max.connections.per.ip.overrides";
const IDLE: &str = "connections.max.idle.ms";
const REQUEST: &str = "socket.request.max.bytes";
const QUEUED: &str = "queued.max.request.bytes";
const LOGIN: &str = "sasl.server.max.receive.size";
const FAILED_LOGIN: &str = "connection.failed.authentication.delay.ms";

/// The extra bytes that a request may need in addition to one batch of `message.max.bytes`.
const REQUEST_MARGIN: usize = 64 << 10;
/// The size of a frame's length prefix. The prefix counts toward `queued.max.request.bytes`, but
/// not toward `socket.request.max.bytes`.
const LENGTH_PREFIX_BYTES: usize = 4;

/// If the config `name` corresponds to a server limit, sets that limit and returns `true`. `value`
/// must already be validated.
pub(crate) fn set_limit(server: &mut server::Limits, name: &str, value: &str) -> bool {
    let number = value.parse().unwrap_or(usize::MAX);
    // A negative time means never.
    let time = value.parse().map_or(Duration::MAX, Duration::from_millis);
    match name {
        CONNECTIONS => server.max_connections = number,
        PER_IP => server.max_connections_per_ip = number,
        // Parsing can fail, so `sync_limits` handles this config.
        OVERRIDES if !value.is_empty() => {}
        IDLE => server.connections_max_idle = time,
        REQUEST => server.socket_request_max_bytes = number,
        // Many config files contain Kafka's default of -1, which must not disable the memory limit.
        QUEUED if matches!(number, 0 | usize::MAX) => {}
        QUEUED => server.queued_max_request_bytes = number,
        LOGIN => server.sasl_server_max_receive_size = number,
        FAILED_LOGIN => server.connection_failed_authentication_delay = time,
        _ => return false,
    }
    true
}

impl Configs {
    /// Finalizes `limits` after [`set_limit`], and updates the configs to match the limits in
    /// effect.
    pub(crate) fn sync_limits(&mut self, limits: &mut Limits) -> Result<(), Refused> {
        limits.max_fetch_bytes = self.number("fetch.max.bytes");
        self.fit_requests(&mut limits.server);

        let overrides = &mut limits.server.max_connections_per_ip_overrides;
        if let Some(list) = self.if_set::<String>(OVERRIDES).filter(|list| !list.is_empty()) {
            *overrides = parse_overrides(&list)?;
        } else if !overrides.is_empty() {
            let items = overrides.iter().map(|(address, limit)| format!("{address}:{limit}"));
            self.set_static("", OVERRIDES, &Vec::from_iter(items).join(","))?;
        }

        let server = &limits.server;
        let int = |number: usize| i32::try_from(number).unwrap_or(i32::MAX).into();
        let queued = server.queued_max_request_bytes.saturating_sub(LENGTH_PREFIX_BYTES);
        let request = server.socket_request_max_bytes.min(queued);
        let delay = server.connection_failed_authentication_delay.as_millis();
        let effective: [(&str, i64); 7] = [
            (CONNECTIONS, int(server.max_connections)),
            (PER_IP, int(server.max_connections_per_ip)),
            (IDLE, server.connections_max_idle.as_millis().try_into().unwrap_or(-1)),
            (REQUEST, int(request.max(1))),
            (QUEUED, server.queued_max_request_bytes.try_into().unwrap_or(-1)),
            (LOGIN, int(server.sasl_server_max_receive_size.min(UNAUTHENTICATED_FRAME_LIMIT))),
            (FAILED_LOGIN, delay.try_into().unwrap_or(i32::MAX).into()),
        ];
        for (name, value) in effective {
            if self.number::<i64>(name) != value {
                self.set_static("", name, &value.to_string())?;
            }
        }
        Ok(())
    }

    /// Raises the limits to fit a batch of `message.max.bytes` and a request of
    /// `socket.request.max.bytes`.
    fn fit_requests(&self, server: &mut server::Limits) {
        let batch = self.if_set::<usize>("message.max.bytes");
        let batch = batch.map(|bytes| bytes.saturating_add(REQUEST_MARGIN));
        if let Some(request) = self.if_set(REQUEST).max(batch) {
            server.socket_request_max_bytes = server.socket_request_max_bytes.max(request);
            server.queued_max_request_bytes =
                server.queued_max_request_bytes.max(request.saturating_add(LENGTH_PREFIX_BYTES));
        }
    }
}

/// Parses `IP:COUNT` pairs. Unlike Kafka, this rejects hostnames, which would require DNS lookups.
fn parse_overrides(list: &str) -> Result<BTreeMap<IpAddr, usize>, Refused> {
    let parse = |item: &str| {
        let (host, limit) = item.rsplit_once(':')?;
        let address: IpAddr = host.trim().trim_matches(['[', ']']).parse().ok()?;
        Some((address.to_canonical(), limit.trim().parse().ok()?))
    };
    let items = list.split(',').filter(|item| !item.trim().is_empty());
    items.map(parse).collect::<Option<_>>().ok_or_else(|| {
        invalid(format!("invalid {OVERRIDES}; write IP addresses with counts, as in 10.0.0.1:100"))
    })
}
