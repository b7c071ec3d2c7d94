//! The state of a process in Prometheus's format.

use kafka_broker::Broker;
use prometheus::{GaugeVec, Opts, Registry, Result, TextEncoder};

use crate::state::Role;

pub(crate) fn text(role: Role, _broker: Option<&Broker>) -> Result<String> {
    let registry = Registry::new_custom(Some("kafka_broker".into()), None)?;
    let roles = GaugeVec::new(Opts::new("role", "1 for what the process is doing."), &["role"])?;
    for each in Role::ALL {
        roles.with_label_values(&[each.name()]).set(f64::from(each == role));
    }
    registry.register(Box::new(roles))?;
    TextEncoder::new().encode_to_string(&registry.gather())
}
