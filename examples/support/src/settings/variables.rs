//! Maps `KAFKA_*` environment variables to settings, as Kafka's container image does.

use std::env;
use std::net::{IpAddr, SocketAddr};
use std::path::Path;

use super::{Errors, properties, read_password};

/// Environment variables of Kafka's container image that are not broker settings. They are listed
/// without the `KAFKA_` prefix.
const IGNORED: [&str; 11] = [
    "GC_LOG_OPTS",
    "HEAP_OPTS",
    "JMX_HOSTNAME",
    "JMX_OPTS",
    "JVM_PERFORMANCE_OPTS",
    "LOG4J_LOGGERS",
    "LOG4J_OPTS",
    "LOG4J_ROOT_LOGLEVEL",
    "OPTS",
    "TOOLS_LOG4J_LOGLEVEL",
    "VERSION",
];

const SECRETS: &str = "/etc/kafka/secrets";
/// The variables that name a file in [`SECRETS`], and the setting that each one provides.
const FILES: [(&str, &str); 5] = [
    ("SSL_KEYSTORE_CREDENTIALS", "ssl.keystore.password"),
    ("SSL_KEYSTORE_FILENAME", "ssl.keystore.location"),
    ("SSL_KEY_CREDENTIALS", "ssl.key.password"),
    ("SSL_TRUSTSTORE_CREDENTIALS", "ssl.truststore.password"),
    ("SSL_TRUSTSTORE_FILENAME", "ssl.truststore.location"),
];

/// Reads settings from the `KAFKA_*` environment variables. In a variable's name, `_` stands for
/// `.`, `__` for `_`, and `___` for `-`.
pub(super) fn read(errors: &mut Errors) -> Vec<(String, String)> {
    let mut pairs = Vec::new();
    let mut from_files = Vec::new();
    for (name, value) in env::vars_os() {
        let Some(name) = name.to_str().and_then(|name| name.strip_prefix("KAFKA_")) else {
            continue;
        };
        let value = value.to_string_lossy().trim().to_owned();
        if IGNORED.contains(&name) || name.starts_with("WIRE_") || is_service_link(name, &value) {
            continue;
        }

        let in_variable = |why| format!("KAFKA_{name}: {why}");
        match FILES.iter().find(|(variable, _)| *variable == name) {
            Some(_) if value.is_empty() => {}
            Some(&(_, setting)) => {
                let path = Path::new(SECRETS).join(value);
                let value = match setting.ends_with(".password") {
                    true => errors.check(read_password(&path).map_err(in_variable)),
                    false => Some(path.display().to_string()),
                };
                from_files.extend(value.map(|value| (setting.into(), value)));
            }
            None => {
                let dotted = name.to_lowercase().replace('_', ".");
                let setting = dotted.replace("...", "-").replace("..", "_");
                // Kafka's image unescapes every value as in a properties file. Here only JAAS
                // configs are unescaped. Passwords and paths keep their backslashes, because
                // existing deployments rely on that.
                let value = match setting.ends_with("sasl.jaas.config") {
                    true => errors.check(properties::unescape(&value).map_err(in_variable)),
                    false => Some(value),
                };
                pairs.extend(value.map(|value| (setting, value)));
            }
        }
    }

    // As in the image, the file variables override variables that set the same setting directly.
    pairs.append(&mut from_files);
    pairs
}

/// Returns the environment variable for a setting, without the `KAFKA_` prefix.
pub(super) fn name_of(setting: &str) -> String {
    setting.replace('_', "__").replace('-', "___").replace('.', "_").to_uppercase()
}

/// Whether an environment variable is a Kubernetes service link rather than a broker setting.
/// Kubernetes injects `KAFKA_*` variables for a service named `kafka` or `kafka-…`.
fn is_service_link(name: &str, value: &str) -> bool {
    let is_host = value.parse::<IpAddr>().is_ok();
    let is_port = |text: &str| text.parse::<u16>().is_ok();
    let is_protocol = |text: &str| matches!(&*text.to_lowercase(), "tcp" | "udp" | "sctp");
    let is_url = value.split_once("://").is_some_and(|(protocol, address)| {
        is_protocol(protocol) && address.parse::<SocketAddr>().is_ok()
    });

    let words: Vec<_> = name.split('_').collect();
    let has_form = match words[..] {
        [.., "SERVICE", "HOST"] => is_host,
        [.., "PORT"] if is_url => true,
        [.., "PORT", port, protocol] if is_port(port) && is_protocol(protocol) => is_url,
        [.., "PORT", port, protocol, part] if is_port(port) && is_protocol(protocol) => {
            match part {
                "ADDR" => is_host,
                "PORT" => is_port(value),
                "PROTO" => is_protocol(value),
                _ => false,
            }
        }
        _ => false,
    };
    // `SERVICE_PORT` may be followed by a port name.
    has_form || is_port(value) && words.windows(2).any(|pair| pair == ["SERVICE", "PORT"])
}
