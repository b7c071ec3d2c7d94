//! A broker's settings as Kafka takes them: from a `server.properties`, from variables and from flags.

use std::env;
use std::fs::File;
use std::io::Read;
use std::path::Path;

use tracing::warn;

mod listeners;
mod properties;

pub use listeners::{Listener, Security};

const LARGEST_FILE: u64 = 1 << 20;

/// The variables that Kafka's container image has for other purposes, without `KAFKA_`.
const OTHER_VARIABLES: [&str; 11] = [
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

/// How the words begin that show a name to be about security.
const SECURITY_WORDS: [&str; 20] = [
    "acl",
    "auth",
    "encrypt",
    "everyone",
    "jaas",
    "kerberos",
    "keystore",
    "ldap",
    "oauth",
    "password",
    "principal",
    "rbac",
    "reauth",
    "sasl",
    "scram",
    "secur",
    "ssl",
    "super",
    "tls",
    "truststore",
];

/// Where a setting comes from. A later source wins.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Source {
    /// The `server.properties`.
    File,
    /// A `KAFKA_*` variable.
    Environment,
    /// The command line.
    Flag,
}

/// One name and its value. The value may be a password, so there is no `Debug`.
#[expect(missing_debug_implementations, reason = "values may be secret")]
#[derive(Clone)]
pub struct Setting {
    /// Its name in `server.properties`.
    pub name: String,
    /// Its value, without blanks around it.
    pub value: String,
    /// Where it comes from.
    pub source: Source,
}

/// All settings, in the order in which they replace each other.
#[expect(missing_debug_implementations, reason = "values may be secret")]
pub struct Settings(Vec<Setting>);

impl Settings {
    /// Reads a file, the variables if `from_env` is set, and flags. `unknown` returns the error for a
    /// name that the broker does not know. As in Kafka, such a setting is left out with a warning.
    ///
    /// # Errors
    /// If the file cannot be read, or an unknown setting is a flag or is about security.
    pub fn read(
        file: Option<&Path>,
        from_env: bool,
        flags: &[(String, String)],
        unknown: impl Fn(&str) -> Option<String>,
    ) -> Result<Self, String> {
        let sources = [
            (Source::File, file.map(of_file).transpose()?.unwrap_or_default()),
            (Source::Environment, if from_env { of_environment() } else { Vec::new() }),
            (Source::Flag, flags.to_vec()),
        ];

        let mut known = Vec::new();
        for (source, pairs) in sources {
            for (name, value) in pairs {
                let setting = Setting { name, value, source };
                match unknown(&setting.name).map(|text| text.escape_debug().to_string()) {
                    None => known.push(setting),
                    Some(text) if source == Source::Flag => return Err(text),
                    Some(text) if setting.is_about_security() => {
                        return Err(format!(
                            "{text}; it is about security, so correct or remove it"
                        ));
                    }
                    Some(text) => warn!("ignores the {text}"),
                }
            }
        }
        Ok(Self(known))
    }

    /// The setting that counts for a name.
    #[must_use]
    pub fn get(&self, name: &str) -> Option<&Setting> {
        self.0.iter().rfind(|setting| setting.name == name)
    }

    /// The settings for the broker's `Config`: all but those that describe the
    /// [listeners](Self::listeners).
    pub fn of_broker(&self) -> impl Iterator<Item = &Setting> {
        self.0.iter().filter(|setting| !listeners::SETTINGS.contains(&setting.name.as_str()))
    }
}

impl Setting {
    /// Whether a broker that ignores this setting may be more open than its operator thinks.
    #[must_use]
    pub fn is_about_security(&self) -> bool {
        let name = self.name.to_ascii_lowercase();
        let mut words = name.split(|char: char| !char.is_ascii_alphabetic());
        // A misspelt `listeners` shows in its value.
        words.any(|word| SECURITY_WORDS.iter().any(|start| word.starts_with(start)))
            || ["SASL_", "SSL://", ":SSL"].iter().any(|protocol| self.value.contains(protocol))
    }
}

/// Reads the `KEY=VALUE` of a flag.
///
/// # Errors
/// If it has no `=`.
pub fn pair(text: &str) -> Result<(String, String), &'static str> {
    let (key, value) = text.split_once('=').ok_or("write KEY=VALUE")?;
    Ok((key.trim().into(), value.trim().into()))
}

fn of_file(path: &Path) -> Result<Vec<(String, String)>, String> {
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

/// As in Kafka's image, `_` stands for `.`, `__` for `_`, and `___` for `-`.
fn of_environment() -> Vec<(String, String)> {
    let pairs = env::vars_os().filter_map(|(name, value)| {
        let name = name.to_str()?.strip_prefix("KAFKA_")?;
        if OTHER_VARIABLES.contains(&name) || name.starts_with("WIRE_") {
            return None;
        }
        let name = name.to_lowercase().replace('_', ".").replace("...", "-").replace("..", "_");
        Some((name, value.to_string_lossy().trim().to_owned()))
    });
    pairs.collect()
}
