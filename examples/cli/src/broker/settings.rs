//! Command-line options for Kafka settings, and how they are applied to the cluster.

use std::path::PathBuf;

use clap::Args;
use examples_support::settings::{self, Errors, Setting, Source, pair};
use kafka_broker::Config;
use kafka_test_cluster::Builder;
use kafka_test_cluster::internal::BuilderExt;

use crate::broker::listeners::{Offered, served};

/// Maximum `node.id`. It is the first node's id, and must be low enough that the ids of the
/// following nodes do not overflow.
const LARGEST_ID: i32 = i32::MAX - 1000;

/// Options for Kafka settings. They may contain passwords, so the type does not implement `Debug`.
#[derive(Args)]
pub(crate) struct SettingsArgs {
    /// A Kafka server.properties file. --listen, --advertise and --config override it.
    #[arg(value_name = "FILE")]
    properties: Option<PathBuf>,
    /// Also read KAFKA_* environment variables, as Kafka's container image does. They override
    /// FILE.
    #[arg(long)]
    from_env: bool,
    /// Listen only on this address; port 0 picks a free port [default: the `listeners` setting, or
    /// 127.0.0.1:9092].
    #[arg(long, value_name = "HOST:PORT")]
    pub(crate) listen: Option<String>,
    /// Address to advertise to clients, if it differs from the listen address.
    #[arg(long, value_name = "HOST:PORT")]
    advertise: Option<String>,
    /// A setting for all nodes, named as in Kafka's server.properties; may be repeated.
    #[arg(long, visible_alias = "set", value_name = "KEY=VALUE", value_parser = pair)]
    config: Vec<(String, String)>,
    /// Racks to assign to the nodes, round-robin. A consumer with client.rack reads from a replica
    /// in its rack.
    #[arg(long, value_name = "RACK,...", value_delimiter = ',')]
    racks: Vec<String>,
}

impl SettingsArgs {
    /// Applies settings to `builder` in increasing precedence: the file, environment variables,
    /// `options`, then `--config`.
    pub(crate) fn apply(
        &self,
        builder: Builder,
        offered: Offered,
        options: impl FnOnce(Builder) -> Builder,
    ) -> Result<Builder, String> {
        let file = self.properties.as_deref();
        let mut errors = Errors::default();
        let mut merged = settings::Settings::read(file, self.from_env, &self.config, &mut errors)?;
        let listeners = merged.listeners(self.listen.as_deref(), self.advertise.as_deref());
        let listeners = errors.check(listeners).unwrap_or_default();
        merged.remove_unknown(Config::explain_unknown, &listeners, &mut errors);
        errors.report()?;
        let listeners = served(listeners, offered, self.advertise.is_some())?;

        let configs =
            merged.of_broker().filter(|setting| !matches!(&*setting.name, "node.id" | "broker.id"));
        let (flags, others): (Vec<_>, Vec<_>) =
            configs.partition(|setting| setting.source == Source::Flag);
        let set = |builder: Builder, setting: &Setting| {
            builder.config(&setting.name, setting.redacted_value())
        };
        let builder = flags.into_iter().fold(options(others.into_iter().fold(builder, set)), set);

        let racks: Vec<_> = self.racks.iter().map(|rack| rack.trim()).collect();
        Ok(builder.racks(&racks).first_node_id(node_id(&merged)?).listeners(listeners))
    }
}

fn node_id(merged: &settings::Settings) -> Result<i32, String> {
    let configured =
        merged.get("node.id").or_else(|| merged.get("broker.id").filter(|id| id.value != "-1"));
    let Some(Setting { value, .. }) = configured else { return Ok(1) };
    let id = value.parse().ok().filter(|id| (0..=LARGEST_ID).contains(id));
    id.ok_or_else(|| format!("invalid node.id {value:?}; write a number from 0 to {LARGEST_ID}"))
}
