//! Reads Kafka-style broker settings from `server.properties`, environment variables and flags.

use std::fmt::Display;
use std::fs::File;
use std::io::Read;
use std::path::Path;

use tracing::warn;

use crate::secrets::check_no_pem;
use crate::{escape, text};

mod errors;
mod listeners;
mod properties;
mod variables;

pub use errors::Errors;
pub use listeners::{Listener, Security};

const MAX_FILE_BYTES: u64 = 1 << 20;

/// A setting is treated as security-related if a word in its name has one of these prefixes.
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

/// The origin of a setting. Later variants override earlier ones.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Source {
    /// The `server.properties` file.
    File,
    /// A `KAFKA_*` environment variable.
    Environment,
    /// The command line.
    Flag,
}

/// A single setting. It does not implement `Debug`, because the value may be a password.
#[expect(missing_debug_implementations, reason = "values may be secret")]
#[derive(Clone)]
pub struct Setting {
    /// The name, as written in `server.properties`.
    pub name: String,
    /// The value, without surrounding whitespace.
    pub value: String,
    /// Where the setting comes from.
    pub source: Source,
}

impl Setting {
    /// The value to pass to the broker, which shows it to clients in DescribeConfigs. PEM text is
    /// replaced with a placeholder, because it may be a private key and the broker never uses it.
    #[must_use]
    pub fn redacted_value(&self) -> &str {
        if check_no_pem(&self.value).is_ok() { &self.value } else { "[hidden]" }
    }
}

/// The settings from all sources. Later entries override earlier ones.
#[expect(missing_debug_implementations, reason = "values may be secret")]
pub struct Settings(Vec<LocatedSetting>);

struct LocatedSetting {
    setting: Setting,
    /// The line number, if the setting comes from the properties file.
    line: Option<usize>,
}

impl Settings {
    /// Reads the properties file, the environment variables if `from_env` is set, and the flags.
    /// Invalid environment variables are recorded in `errors`.
    ///
    /// # Errors
    /// Fails immediately if the properties file cannot be read, because validating the remaining
    /// settings without it would report misleading errors.
    pub fn read(
        file: Option<&Path>,
        from_env: bool,
        flags: &[(String, String)],
        errors: &mut Errors,
    ) -> Result<Self, String> {
        let properties = file.map(read_properties).transpose()?.unwrap_or_default();
        let variables = if from_env { variables::read(errors) } else { Vec::new() };

        let entry = |(name, value), source, line| LocatedSetting {
            setting: Setting { name, value, source },
            line,
        };
        let entries = properties
            .into_iter()
            .map(|(pair, line)| entry(pair, Source::File, Some(line)))
            .chain(variables.into_iter().map(|pair| entry(pair, Source::Environment, None)))
            .chain(flags.iter().map(|pair| entry(pair.clone(), Source::Flag, None)));
        Ok(Self(entries.collect()))
    }

    /// Removes the unknown settings. A setting is unknown if `explain_unknown` returns a message
    /// for its name.
    ///
    /// An unknown setting is recorded in `errors` if it comes from a command-line flag or may
    /// affect security. Other unknown settings only cause a warning, as in Kafka. If a name in the
    /// file could be part of a secret, the message has its line number instead.
    ///
    /// Pass an empty `listeners` slice if the listener configuration is invalid.
    pub fn remove_unknown(
        &mut self,
        explain_unknown: impl Fn(&str) -> Option<String>,
        listeners: &[Listener],
        errors: &mut Errors,
    ) {
        self.0.retain(|LocatedSetting { setting, line }| {
            let text = explain_foreign(setting).or_else(|| explain_unknown(&setting.name));
            let Some(text) = text else { return true };
            let text = match line {
                Some(line) if may_be_secret(&setting.name) => {
                    let hint = text.rfind("; the nearest is ").map_or("", |at| text.split_at(at).1);
                    format!("unknown config on line {line} of the properties file{hint}")
                }
                _ => text,
            };
            let text = escape::line(&text);
            if setting.name == "security.protocol" {
                check_client_protocol(&setting.value, listeners, errors);
            } else if setting.source == Source::Flag {
                errors.push(text);
            } else if setting.is_about_security() {
                errors.push(format!("{text}; it may affect security, so correct or remove it"));
            } else {
                warn!("ignoring {text}");
            }
            false
        });
    }

    /// Returns the setting in effect for `name`.
    #[must_use]
    pub fn get(&self, name: &str) -> Option<&Setting> {
        self.iter().rfind(|setting| setting.name == name)
    }

    /// Returns the settings to pass to the broker's `Config`: all settings except those that define
    /// the [listeners](Self::listeners).
    pub fn of_broker(&self) -> impl Iterator<Item = &Setting> {
        self.iter().filter(|setting| !listeners::SETTINGS.contains(&setting.name.as_str()))
    }

    fn iter(&self) -> impl DoubleEndedIterator<Item = &Setting> {
        self.0.iter().map(|entry| &entry.setting)
    }
}

impl Setting {
    /// Whether ignoring this setting could leave the broker less secure than its operator expects.
    #[must_use]
    pub fn is_about_security(&self) -> bool {
        let name = self.name.to_ascii_lowercase();
        let mut words = name.split(|char: char| !char.is_ascii_alphabetic());
        // A misspelled `listeners` can only be recognized by its value.
        words.any(|word| SECURITY_WORDS.iter().any(|start| word.starts_with(start)))
            || ["SASL_", "SSL://", ":SSL"].iter().any(|protocol| self.value.contains(protocol))
    }
}

/// Parses a `KEY=VALUE` argument.
///
/// # Errors
/// Fails if `text` contains no `=`.
pub fn pair(text: &str) -> Result<(String, String), &'static str> {
    let (key, value) = text.split_once('=').ok_or("write KEY=VALUE")?;
    Ok((key.trim().into(), value.trim().into()))
}

/// Whether `value` contains a `${...}` placeholder. Kafka can expand these, but this broker cannot.
#[must_use]
pub fn has_placeholder(value: &str) -> bool {
    value.split_once("${").is_some_and(|(_, rest)| rest.contains('}'))
}

/// Reads a configuration file, such as a keystore, a JAAS file or a properties file.
///
/// # Errors
/// Fails if the file cannot be read, or is 1 MiB or larger. The error includes the path, unless
/// that is PEM text, which may be a private key.
pub fn read_file(path: &Path) -> Result<Vec<u8>, String> {
    let mut bytes = Vec::new();
    match File::open(path).and_then(|file| file.take(MAX_FILE_BYTES).read_to_end(&mut bytes)) {
        Ok(length) if u64::try_from(length) == Ok(MAX_FILE_BYTES) => {
            Err(cannot_read(path, "the file must be smaller than 1 MiB"))
        }
        Ok(_) => Ok(bytes),
        Err(error) => Err(cannot_read(path, error)),
    }
}

/// Reads a small text file.
///
/// # Errors
/// Same as [`read_file`]. Also fails if the text cannot be decoded.
pub fn read_text(path: &Path) -> Result<String, String> {
    text::decode(&read_file(path)?).map_err(|error| cannot_read(path, error))
}

/// Reads a file whose only line is a password. Blank lines may follow it.
///
/// # Errors
/// Fails if the file cannot be read, or does not contain exactly one line.
pub fn read_password(path: &Path) -> Result<String, String> {
    let text = read_text(path)?;
    let (password, rest) = text.split_once('\n').unwrap_or((&text, ""));
    if password.is_empty() || !rest.trim().is_empty() {
        return Err(format!("{}: expected a password as the only line", path.display()));
    }
    if password.trim() != password {
        warn!(
            "the password in {} starts or ends with whitespace, which is treated as part of the \
             password",
            path.display()
        );
    }
    Ok(password.into())
}

fn read_properties(path: &Path) -> Result<Vec<properties::Property>, String> {
    let text = read_text(path)?;
    properties::read(&text).map_err(|error| cannot_read(path, error))
}

fn cannot_read(path: &Path, why: impl Display) -> String {
    let error = format!("cannot read {}: {why}", path.display());
    check_no_pem(&path.to_string_lossy()).map_or_else(String::from, |()| error)
}

/// Whether an unknown name could be a line of a pasted PEM key rather than a misspelled setting.
/// Base64 has no `.` or `_`, and is rarely a short lowercase word.
fn may_be_secret(name: &str) -> bool {
    let is_short_word = name.len() <= 16 && name.bytes().all(|byte| byte.is_ascii_lowercase());
    !name.contains(['.', '_']) && !is_short_word
}

/// Validates `security.protocol`, a client setting that many compose files pass to the broker.
/// Ignoring it is safe only if a listener already uses that protocol.
fn check_client_protocol(protocol: &str, listeners: &[Listener], errors: &mut Errors) {
    if listeners.iter().any(|listener| listener.security.protocol().eq_ignore_ascii_case(protocol))
    {
        warn!("ignoring the client setting security.protocol; each listener has its own protocol");
    } else if !listeners.is_empty() {
        errors.push(format!(
            "security.protocol is a client setting, and no listener uses {protocol:?}; set the \
             protocol in listeners or listener.security.protocol.map, or remove the setting"
        ));
    }
}

/// If the setting is specific to another Kafka distribution (Confluent Platform or Bitnami's
/// image), returns a message that says so.
fn explain_foreign(Setting { name, source, .. }: &Setting) -> Option<String> {
    if name.starts_with("confluent.") {
        return Some(format!("setting {name} (belongs to Confluent Platform)"));
    }
    let unprefixed = name.strip_prefix("cfg.").filter(|_| *source == Source::Environment)?;
    let unprefixed = variables::name_of(unprefixed);
    Some(format!(
        "variable KAFKA_CFG_{unprefixed} (belongs to Bitnami's image); write KAFKA_{unprefixed}"
    ))
}

#[cfg(test)]
#[allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "tests fail by panicking")]
mod tests {
    use super::{Errors, Listener, Settings};

    /// Validates a single flag as a broker does at startup. Only `listeners` is a known setting.
    fn listeners(name: &str, value: &str) -> Result<Vec<Listener>, String> {
        let mut errors = Errors::default();
        let mut settings =
            Settings::read(None, false, &[(name.into(), value.into())], &mut errors)?;
        let listeners = settings.validate_listeners(None, None, &mut errors).unwrap_or_default();
        let unknown = |name: &str| (name != "listeners").then(|| format!("unknown {name}"));
        settings.remove_unknown(unknown, &listeners, &mut errors);
        errors.report().map(|()| listeners)
    }

    #[test]
    fn settings_reject_unknown_keys_and_missing_or_unused_listener_protocols() {
        assert!(listeners("listeners", "SSL://127.0.0.1:0").unwrap()[0].security.tls);
        assert!(listeners("listeners", "OTHER://127.0.0.1:0").unwrap_err().contains("no protocol"));
        assert_eq!(listeners("colour", "blue").unwrap_err(), "unknown colour");
        assert!(listeners("security.protocol", "SSL").unwrap_err().contains("no listener uses"));
    }
}
