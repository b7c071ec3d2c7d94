//! The settings from a `server.properties` and from `--config`, with the node's id and its listeners.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::Read;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use clap::Args;
use kafka_test_cluster::Builder;
use tracing::warn;

use crate::properties;

const LARGEST_FILE: u64 = 1 << 20;
/// Leaves room for the ids of the other nodes.
const LARGEST_ID: i32 = i32::MAX - 1000;

/// May contain passwords, so it has no `Debug`.
#[derive(Args)]
pub(crate) struct Settings {
    /// A server.properties of Kafka. --listen, --advertise and --config win over it.
    #[arg(value_name = "FILE")]
    properties: Option<PathBuf>,
    /// The address to listen on; port 0 picks a free port [default: the config `listeners`, or
    /// 127.0.0.1:9092].
    #[arg(long, value_name = "HOST:PORT")]
    pub(crate) listen: Option<String>,
    /// The address that clients connect to, if it is not the one to listen on.
    #[arg(long, value_name = "HOST:PORT")]
    advertise: Option<String>,
    /// A config of all nodes, by its name in Kafka's server.properties; may be given again.
    #[arg(long, value_name = "KEY=VALUE", value_parser = config)]
    config: Vec<(String, String)>,
    /// The racks, which the nodes take in turn. A consumer with client.rack reads from a replica in its
    /// rack.
    #[arg(long, value_name = "RACK,...", value_delimiter = ',')]
    racks: Vec<String>,
}

/// What the other options have turned on.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Offered {
    pub(crate) sasl: bool,
    pub(crate) tls: bool,
    /// Whether something needs the ids to start at 1.
    pub(crate) control: bool,
}

type Configs = BTreeMap<String, String>;

/// `NAME://HOST:PORT`, or only the address.
#[derive(Clone, Copy)]
struct Listener<'a> {
    name: &'a str,
    address: &'a str,
}

impl Settings {
    /// Gives `builder` the file's settings, then those of `options`, and then those of `--config`.
    pub(crate) fn apply(
        &self,
        mut builder: Builder,
        offered: Offered,
        options: impl FnOnce(Builder) -> Builder,
    ) -> Result<Builder, String> {
        let of_file = self.properties.as_deref().map(read).transpose()?.unwrap_or_default();
        let all: Configs = of_file.iter().chain(&self.config).cloned().collect();

        let set = |builder, pairs: &[(String, String)]| {
            let pairs = pairs.iter().filter(|(name, _)| !is_of_program(name));
            pairs.fold(builder, |builder: Builder, (name, value)| builder.config(name, value))
        };
        builder = set(options(set(builder, &of_file)), &self.config);
        builder = builder.racks(&self.racks.iter().map(|rack| rack.trim()).collect::<Vec<_>>());

        if let Some(id) =
            all.get("node.id").or_else(|| all.get("broker.id").filter(|id| *id != "-1"))
        {
            let invalid =
                || format!("invalid node.id {id:?}; write a number from 0 to {LARGEST_ID}");
            let id =
                id.parse().ok().filter(|id| (0..=LARGEST_ID).contains(id)).ok_or_else(invalid)?;
            if id != 1 && offered.control {
                return Err("with --control, node.id must be 1".into());
            }
            builder = builder.__first_node_id(id);
        }
        self.addresses(builder, &all, offered)
    }

    /// The cluster has one listener: the first that is not a controller's, or the first that is not
    /// between brokers either.
    fn addresses(
        &self,
        builder: Builder,
        all: &Configs,
        offered: Offered,
    ) -> Result<Builder, String> {
        let listeners = of_clients(all, "listeners", self.listen.as_deref());
        let served = listeners.first().copied();
        let mut advertised = of_clients(all, "advertised.listeners", self.advertise.as_deref());
        advertised.sort_by_key(|it| served.is_none_or(|it_is| !it_is.is(it.name)));

        let served = served.unwrap_or(Listener { name: "", address: "127.0.0.1:9092" });
        served.check(all, offered)?;
        let mut builder = builder.listen(&served.with_host("127.0.0.1"));
        if let Some(listener) = advertised.first() {
            listener.check(all, offered)?;
            let (host, port) = host_and_port(&listener.with_host("localhost"))?;
            builder = builder.advertise(&host, port);
        }

        for other in listeners.iter().skip(1) {
            warn!("the listener {} has no effect: only {} is served", other.name, served.name);
        }
        Ok(builder)
    }
}

impl<'a> Listener<'a> {
    fn new(text: &'a str) -> Self {
        let (name, address) = text.trim().split_once("://").unwrap_or_else(|| ("", text.trim()));
        Self { name, address }
    }

    fn is(self, name: &str) -> bool {
        self.name.eq_ignore_ascii_case(name.trim())
    }

    /// The address, with `host` if it has none.
    fn with_host(self, host: &str) -> String {
        let is_empty = self.address.starts_with(':') && !self.address.starts_with("::");
        format!("{}{}", if is_empty { host } else { "" }, self.address)
    }

    /// Refuses to serve a listener with less security than its protocol has.
    fn check(self, all: &Configs, offered: Offered) -> Result<(), String> {
        let mut map =
            items(all, "listener.security.protocol.map").filter_map(|it| it.split_once(':'));
        let protocol = map.find(|(name, _)| self.is(name)).map_or(self.name, |(_, it)| it);
        let protocol = protocol.trim().to_ascii_uppercase();

        let name = self.name;
        if protocol.starts_with("SASL_") && !offered.sasl {
            return Err(format!(
                "the listener {name} needs users: give --sasl-plain or --sasl-scram"
            ));
        }
        if protocol.ends_with("SSL") && !offered.tls {
            return Err(format!("the listener {name} needs TLS: give --tls"));
        }
        Ok(())
    }
}

/// Whether the program reads this config, and the cluster does not.
fn is_of_program(name: &str) -> bool {
    let names = [
        "advertised.listeners",
        "broker.id",
        "controller.listener.names",
        "inter.broker.listener.name",
        "listener.security.protocol.map",
        "listeners",
        "node.id",
    ];
    names.contains(&name)
}

/// The listener of an option, or else those of a config, the best for clients first.
fn of_clients<'a>(all: &'a Configs, name: &str, option: Option<&'a str>) -> Vec<Listener<'a>> {
    if let Some(option) = option {
        return vec![Listener::new(option)];
    }

    let is_of_controller = |listener: &Listener<'_>| {
        listener.is("CONTROLLER")
            || items(all, "controller.listener.names").any(|it| listener.is(it))
    };
    let mut listeners: Vec<_> = items(all, name).map(Listener::new).collect();
    listeners.retain(|listener| !is_of_controller(listener));
    listeners
        .sort_by_key(|listener| items(all, "inter.broker.listener.name").any(|it| listener.is(it)));
    listeners
}

fn items<'a>(all: &'a Configs, name: &str) -> impl Iterator<Item = &'a str> + use<'a> {
    all.get(name).into_iter().flat_map(|list| list.split(',')).filter(|it| !it.trim().is_empty())
}

fn read(path: &Path) -> Result<Vec<(String, String)>, String> {
    let mut bytes = Vec::new();
    let read = File::open(path).and_then(|file| file.take(LARGEST_FILE).read_to_end(&mut bytes));
    let pairs = match read {
        Ok(length) if u64::try_from(length) == Ok(LARGEST_FILE) => {
            Err("it has 1 MiB or more".into())
        }
        Ok(_) => properties::read(&bytes),
        Err(error) => Err(error.to_string()),
    };
    pairs.map_err(|error| format!("cannot read {}: {error}", path.display()))
}

fn config(text: &str) -> Result<(String, String), &'static str> {
    let (key, value) = text.split_once('=').ok_or("write KEY=VALUE")?;
    Ok((key.trim().into(), value.trim().into()))
}

/// The host and port that clients connect to.
fn host_and_port(given: &str) -> Result<(String, u16), String> {
    // An IPv6 address has brackets here, but not in the protocol.
    if let Ok(address) = given.parse::<SocketAddr>() {
        return Ok((address.ip().to_string(), address.port()));
    }
    let parts = given.rsplit_once(':').filter(|(host, _)| !host.is_empty());
    let parts = parts.and_then(|(host, port)| Some((host.to_owned(), port.parse().ok()?)));
    parts.ok_or_else(|| format!("cannot advertise {given}: write HOST:PORT"))
}
