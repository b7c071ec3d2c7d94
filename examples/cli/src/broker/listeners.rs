//! Selects which of the configured listeners to serve, and the security protocol of each.

use std::net::IpAddr;

use examples_support::address::HostPort;
use examples_support::settings::Listener;
use kafka_test_cluster::internal::Listener as Served;
use tracing::warn;

/// The security features enabled on the command line.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Offered {
    pub(crate) sasl: bool,
    pub(crate) tls: bool,
}

/// Returns the listeners to serve, with the bootstrap listener first. With `--advertise`, the
/// configured order is kept. Without it, listeners with a local address come first, so that a test
/// on this machine can connect.
pub(crate) fn served(
    listeners: Vec<Listener>,
    offered: Offered,
    has_advertise_flag: bool,
) -> Result<Vec<Served>, String> {
    let mut secure = Vec::new();
    for listener in listeners {
        match missing_requirement(&listener, offered) {
            None => secure.push(listener),
            Some(requirement) if secure.is_empty() => {
                return Err(format!("the listener {} needs {requirement}", listener.name));
            }
            Some(requirement) => {
                warn!(
                    "the listener {} is not served, because it needs {requirement}",
                    listener.name
                )
            }
        }
    }
    if !has_advertise_flag {
        secure.sort_by_key(|listener| {
            !is_local(listener.advertised.as_ref().unwrap_or(&listener.address))
        });
        secure.iter().for_each(warn_of_other_port);
    }

    // If SASL or TLS is enabled but no listener requests it, it applies to all listeners.
    let all_have_sasl = offered.sasl && !secure.iter().any(|listener| listener.security.sasl);
    let all_have_tls = offered.tls && !secure.iter().any(|listener| listener.security.tls);
    let served =
        secure.into_iter().map(|Listener { name, address, advertised, security }| Served {
            name,
            listen: or_host(address, "127.0.0.1").to_string(),
            advertise: advertised
                .map(|endpoint| or_host(endpoint, "localhost"))
                .map(|endpoint| (endpoint.host, endpoint.port)),
            has_sasl: security.sasl || all_have_sasl,
            has_tls: security.tls || all_have_tls,
        });
    Ok(served.collect())
}

/// Checks that the command line enables what the listener's security settings require. If it does
/// not, returns what the listener needs and which option to pass.
fn missing_requirement(
    Listener { security, .. }: &Listener,
    offered: Offered,
) -> Option<&'static str> {
    if security.sasl && !offered.sasl {
        Some("users: pass --sasl-plain or --sasl-scram")
    } else if security.tls && !offered.tls {
        Some("TLS: pass --tls")
    } else if security.certificate {
        Some("client certificates, which are unsupported: pass --config ssl.client.auth=none")
    } else {
        None
    }
}

fn warn_of_other_port(Listener { address, advertised, .. }: &Listener) {
    if let Some(advertised) = advertised
        && is_local(address)
        && is_local(advertised)
        && ![0, address.port].contains(&advertised.port)
    {
        warn!(
            "the listener on port {} advertises port {}, where this broker does not listen",
            address.port, advertised.port
        );
    }
}

fn is_local(HostPort { host, .. }: &HostPort) -> bool {
    matches!(host.as_str(), "" | "localhost")
        || host.parse::<IpAddr>().is_ok_and(|ip| ip.is_loopback())
}

fn or_host(address: HostPort, host: &str) -> HostPort {
    if address.host.is_empty() { HostPort { host: host.into(), ..address } } else { address }
}
