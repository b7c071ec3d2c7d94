//! Resolves the client listeners, with their advertised addresses and security protocols.

use std::net::IpAddr;

use tracing::warn;

use super::{Errors, LocatedSetting, Setting, Settings, Source};
use crate::address::HostPort;

/// The settings that only describe listeners.
pub(super) const SETTINGS: [&str; 5] = [
    "advertised.listeners",
    "controller.listener.names",
    "inter.broker.listener.name",
    "listener.security.protocol.map",
    "listeners",
];

const DEFAULT_PORT: u16 = 9092;
const PROTOCOLS: [&str; 4] = ["PLAINTEXT", "SASL_PLAINTEXT", "SASL_SSL", "SSL"];

/// A listener for Kafka clients, as configured by the settings. The host in its addresses can be
/// empty; the caller decides what an empty host means.
#[derive(Debug, Clone)]
pub struct Listener {
    /// The listener name in uppercase; empty if only an address was given.
    pub name: String,
    /// The address to listen on.
    pub address: HostPort,
    /// The advertised address, if configured. It is never a wildcard address.
    pub advertised: Option<HostPort>,
    /// The listener's security requirements.
    pub security: Security,
}

/// A listener's security requirements. A broker that cannot enforce them must not serve the
/// listener.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Security {
    /// Clients must authenticate with SASL.
    pub sasl: bool,
    /// Clients must use TLS.
    pub tls: bool,
    /// Clients must present a certificate (`ssl.client.auth=required`).
    pub certificate: bool,
}

/// A parsed listener list entry: `NAME://HOST:PORT` or `HOST:PORT`.
#[derive(Clone)]
struct Entry {
    name: String,
    address: HostPort,
}

impl Security {
    /// Kafka's name for the security protocol.
    #[must_use]
    pub fn protocol(self) -> &'static str {
        match (self.sasl, self.tls) {
            (false, false) => "PLAINTEXT",
            (false, true) => "SSL",
            (true, false) => "SASL_PLAINTEXT",
            (true, true) => "SASL_SSL",
        }
    }
}

impl Settings {
    /// Returns the client listeners; the list is never empty. Controller listeners are excluded,
    /// and the inter-broker listener comes last.
    ///
    /// Passing `listen` selects a single listener and overrides its address. `NAME://HOST:PORT`
    /// selects the listener by name, and `HOST:PORT` selects the first one. `advertise` overrides
    /// the advertised address of the first listener returned.
    ///
    /// # Errors
    /// Fails if an address or protocol is malformed, or if two listeners have the same name.
    pub fn listeners(
        &self,
        listen: Option<&str>,
        advertise: Option<&str>,
    ) -> Result<Vec<Listener>, String> {
        let advertised = self.entries(self.get("advertised.listeners"), "advertise")?;
        let mut entries = self.entries(self.get("listeners"), "listen on")?;
        if entries.is_empty() {
            let name = advertised.first().map_or_default(|entry| entry.name.clone());
            entries.push(Entry {
                name,
                address: HostPort { host: String::new(), port: DEFAULT_PORT },
            });
        }
        if let Some(moved) = listen.map(|text| Entry::new(text, "listen on")).transpose()? {
            let name =
                entries.first().filter(|_| moved.name.is_empty()).map(|first| first.name.clone());
            entries = vec![Entry { name: name.unwrap_or(moved.name), address: moved.address }];
        }

        let mut listeners: Vec<Listener> = Vec::new();
        for entry in entries {
            if listeners.iter().any(|other| other.name == entry.name) {
                return Err(format!("two listeners have the name {:?}", entry.name));
            }
            let advertised = match advertise.filter(|_| listeners.is_empty()) {
                Some(text) => Some(Entry::new(text, "advertise")?),
                None => self.advertised(&entry, &advertised, listen.is_some())?,
            };
            // An unnamed listener takes the name, and thus the protocol, of its advertised
            // listener.
            let name =
                advertised.iter().map(|candidate| &candidate.name).find(|_| entry.name.is_empty());
            let name = name.unwrap_or(&entry.name).clone();

            let security = self.security(&name)?;
            let advertised = advertised.map(|entry| without_wildcard(entry.address));
            listeners.push(Listener { name, address: entry.address, advertised, security });
        }
        Ok(listeners)
    }

    /// Like [`listeners`](Self::listeners), but as strict as Kafka. It also records an error if a
    /// listener setting is empty, a listener has no security protocol, or an advertised listener
    /// does not exist.
    ///
    /// If `listeners` is not set, the default is to listen on loopback. However, if
    /// `advertised.listeners` comes from an environment variable, the broker listens on the
    /// advertised ports on all interfaces, as Kafka's container image does. An empty host in the
    /// result means all interfaces.
    pub fn validate_listeners(
        &mut self,
        listen: Option<&str>,
        advertise: Option<&str>,
        errors: &mut Errors,
    ) -> Option<Vec<Listener>> {
        // Falling back to the default could turn a secured listener into a plaintext one.
        for name in ["advertised.listeners", "listener.security.protocol.map", "listeners"] {
            if self.get(name).is_some() && items(self.get(name)).next().is_none() {
                errors.push(format!("{name} is empty; set a value, or remove the setting"));
            }
        }

        let setting = self.get("advertised.listeners");
        let advertised = errors.check(self.entries(setting, "advertise")).unwrap_or_default();
        if setting.is_some_and(|setting| setting.source == Source::Environment)
            && self.get("listeners").is_none()
        {
            let addresses =
                advertised.iter().map(|entry| format!("{}://:{}", entry.name, entry.address.port));
            let name = "listeners".into();
            let value = Vec::from_iter(addresses).join(",");
            let setting = Setting { name, value, source: Source::Environment };
            self.0.insert(0, LocatedSetting { setting, line: None });
        }

        let written = errors.check(self.entries(self.get("listeners"), "listen on"))?;
        let mut listeners = errors.check(self.listeners(listen, advertise))?;
        for listener in &mut listeners {
            let name = &listener.name;
            if !name.is_empty() && !PROTOCOLS.contains(&&**name) && self.protocol(name) == Ok(None)
            {
                errors.push(format!(
                    "the listener {name} has no protocol; add it to listener.security.protocol.map"
                ));
            }
            if written.is_empty() && listen.is_none() {
                listener.address.host = "127.0.0.1".into();
            }
        }

        for (name, _) in items(self.get("listeners")).filter_map(|item| item.split_once("://")) {
            let is_served = listeners.iter().any(|other| other.name.eq_ignore_ascii_case(name));
            if self.is_controller(name) && !is_served {
                warn!(
                    "not serving the controller listener {name}; this broker has no controller \
                     quorum, and serves only client listeners"
                );
            }
        }

        let names = written
            .iter()
            .map(|entry| &entry.name)
            .chain(listeners.iter().map(|listener| &listener.name));
        let exists = |entry: &Entry| names.clone().any(|name| *name == entry.name);
        for Entry { name, .. } in
            advertised.iter().filter(|entry| !entry.name.is_empty() && !exists(entry))
        {
            errors.push(format!(
                "the advertised listener {name} does not exist; add it to listeners"
            ));
        }
        Some(listeners)
    }

    /// Whether `listener` is the name of a controller listener. The broker does not serve
    /// controller listeners.
    #[must_use]
    pub fn is_controller(&self, listener: &str) -> bool {
        listener.eq_ignore_ascii_case("CONTROLLER")
            || self.lists("controller.listener.names", listener)
    }

    /// Returns a listener's advertised address. If a command-line flag changed the listen address,
    /// an advertised address from the file or the environment is ignored, because it no longer
    /// points to this broker.
    fn advertised(
        &self,
        listener: &Entry,
        candidates: &[Entry],
        has_listen_flag: bool,
    ) -> Result<Option<Entry>, String> {
        let matches_listener = |entry: &&Entry| {
            entry.name == listener.name || entry.name.is_empty() || listener.name.is_empty()
        };
        let Some(advertised) = candidates.iter().find(matches_listener) else { return Ok(None) };
        let is_flag = |name| self.get(name).is_some_and(|setting| setting.source == Source::Flag);
        if is_flag("advertised.listeners") || !(has_listen_flag || is_flag("listeners")) {
            return Ok(Some(advertised.clone()));
        }

        let written = self
            .iter()
            .rfind(|setting| setting.name == "listeners" && setting.source != Source::Flag);
        let written = self.entries(written, "listen on")?;
        let (host, port) = match written.iter().find(matches_listener) {
            Some(entry) => (entry.address.host.as_str(), entry.address.port),
            None => ("", DEFAULT_PORT),
        };
        let now = &listener.address;
        let has_port = now.port != 0 && [port, advertised.address.port].contains(&now.port);
        let has_host =
            is_wildcard(&now.host) || [host, &advertised.address.host].contains(&&*now.host);
        if has_port && has_host {
            return Ok(Some(advertised.clone()));
        }
        warn!(
            "not advertising {}, because a flag overrides the listener's address",
            advertised.address
        );
        Ok(None)
    }

    /// Returns the security protocol that `listener.security.protocol.map` assigns to the listener
    /// `name`, if any.
    fn protocol(&self, name: &str) -> Result<Option<String>, String> {
        let name = if name.is_empty() { "PLAINTEXT" } else { name };
        let map = items(self.get("listener.security.protocol.map"));
        let mut protocol = None;
        for item in map {
            let malformed =
                || format!("invalid listener.security.protocol.map {item:?}; write NAME:PROTOCOL");
            let (key, value) = item.split_once(':').ok_or_else(malformed)?;
            if key.trim().eq_ignore_ascii_case(name) {
                protocol = Some(value.trim().to_ascii_uppercase());
            }
        }
        Ok(protocol)
    }

    /// Determines a listener's security requirements. If the listener is not in the protocol map,
    /// its protocol is inferred from its name and defaults to plaintext.
    fn security(&self, name: &str) -> Result<Security, String> {
        let (sasl, tls) = match self.protocol(name)?.as_deref() {
            None => (name.starts_with("SASL_"), name.ends_with("SSL")),
            Some("PLAINTEXT") => (false, false),
            Some("SSL") => (false, true),
            Some("SASL_PLAINTEXT") => (true, false),
            Some("SASL_SSL") => (true, true),
            Some(other) => {
                return Err(format!("the listener {name} has the unknown protocol {other:?}"));
            }
        };

        // A SASL listener ignores `ssl.client.auth` without a listener prefix (KIP-684).
        let per_listener =
            self.get(&format!("listener.name.{}.ssl.client.auth", name.to_lowercase()));
        let client_auth = per_listener.or_else(|| self.get("ssl.client.auth").filter(|_| !sasl));
        // Fail closed: an empty or misspelled value counts as `required`.
        let is_optional = |mode: &str| matches!(&*mode.to_lowercase(), "none" | "requested");
        let certificate = tls && client_auth.is_some_and(|setting| !is_optional(&setting.value));
        Ok(Security { sasl, tls, certificate })
    }

    /// Parses a listener list such as `listeners`. Controller listeners are dropped, and the
    /// inter-broker listener is moved to the end.
    fn entries(&self, list: Option<&Setting>, verb: &str) -> Result<Vec<Entry>, String> {
        let mut entries =
            items(list).map(|text| Entry::new(text, verb)).collect::<Result<Vec<_>, _>>()?;
        entries.retain(|entry| !self.is_controller(&entry.name));
        entries.sort_by_key(|entry| self.lists("inter.broker.listener.name", &entry.name));
        Ok(entries)
    }

    fn lists(&self, setting: &str, listener: &str) -> bool {
        items(self.get(setting)).any(|name| name.eq_ignore_ascii_case(listener))
    }
}

impl Entry {
    /// Parses an entry. `verb` completes the error message "cannot … ADDRESS".
    fn new(text: &str, verb: &str) -> Result<Self, String> {
        let text = text.trim();
        let (name, address) = text.split_once("://").unwrap_or(("", text));
        let is_legal = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'_' | b'-');
        let parts = address.rsplit_once(':').filter(|_| name.bytes().all(is_legal));
        let Some((host, Ok(port))) = parts.map(|(host, port)| (host, port.parse())) else {
            return Err(format!("cannot {verb} {}: write HOST:PORT", text.escape_debug()));
        };

        let host = host.trim_matches(['[', ']']);
        if !host.chars().all(|char| char.is_alphanumeric() || "-._:%".contains(char)) {
            return Err(format!(
                "cannot {verb} {}: {host:?} is not a valid host (variables are not expanded); write a \
                 hostname or an IP address",
                text.escape_debug()
            ));
        }

        let address = HostPort { host: host.into(), port };
        Ok(Self { name: name.to_ascii_uppercase(), address })
    }
}

fn items(list: Option<&Setting>) -> impl Iterator<Item = &str> {
    list.into_iter()
        .flat_map(|list| list.value.split(','))
        .map(str::trim)
        .filter(|item| !item.is_empty())
}

fn without_wildcard(address: HostPort) -> HostPort {
    if address.host.is_empty() || !is_wildcard(&address.host) {
        return address;
    }
    warn!("not advertising the wildcard host in {address}, which clients cannot connect to");
    HostPort { host: String::new(), ..address }
}

fn is_wildcard(host: &str) -> bool {
    host.is_empty() || host.parse::<IpAddr>().is_ok_and(|address| address.is_unspecified())
}
