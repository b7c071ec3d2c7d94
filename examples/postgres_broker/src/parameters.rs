//! Parses the connection string and libpq's `PG*` environment variables. Errors never quote
//! unparsed text, because it may contain the password.

use std::env;

use percent_encoding::{NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};
use tokio_postgres::Config;
use tokio_postgres::config::Host;

use crate::Failure;

/// The supported connection parameters. We validate the names ourselves because the driver prints
/// unknown names in its errors, which could leak part of a password.
const SUPPORTED: [&str; 20] = [
    "application_name",
    "channel_binding",
    "connect_timeout",
    "dbname",
    "host",
    "hostaddr",
    "keepalives",
    "keepalives_idle",
    "keepalives_interval",
    "keepalives_retries",
    "load_balance_hosts",
    "options",
    "password",
    "port",
    "sslmode",
    "sslnegotiation",
    "sslrootcert",
    "target_session_attrs",
    "tcp_user_timeout",
    "user",
];
/// The other keywords of libpq 18. An error can name these without revealing a password.
const UNSUPPORTED: [&str; 33] = [
    "client_encoding",
    "fallback_application_name",
    "gssdelegation",
    "gssencmode",
    "gsslib",
    "keepalives_count",
    "krbsrvname",
    "max_protocol_version",
    "min_protocol_version",
    "oauth_client_id",
    "oauth_client_secret",
    "oauth_issuer",
    "oauth_scope",
    "passfile",
    "replication",
    "require_auth",
    "requirepeer",
    "requiressl",
    "scram_client_key",
    "scram_server_key",
    "service",
    "ssl",
    "ssl_max_protocol_version",
    "ssl_min_protocol_version",
    "sslcert",
    "sslcertmode",
    "sslcompression",
    "sslcrl",
    "sslcrldir",
    "sslkey",
    "sslkeylogfile",
    "sslpassword",
    "sslsni",
];
/// The TLS parameters. This crate handles them itself, because `tokio-postgres` does not fully
/// support them.
const TLS_PARAMETERS: [&str; 2] = ["sslmode", "sslrootcert"];
/// The parameters that have an entry for each server.
const PER_SERVER: [&str; 3] = ["host", "hostaddr", "port"];

/// The environment variables that provide defaults for parameters missing from the URL.
const DEFAULTS: [(&str, &str); 6] = [
    ("PGPASSWORD", "password"),
    ("PGSSLMODE", "sslmode"),
    ("PGSSLROOTCERT", "sslrootcert"),
    ("PGSSLNEGOTIATION", "sslnegotiation"),
    ("PGCHANNELBINDING", "channel_binding"),
    ("PGCONNECT_TIMEOUT", "connect_timeout"),
];
/// The environment variables for which an empty value is an error, as in libpq. Any other variable
/// is ignored if it is empty.
const NEVER_EMPTY: [&str; 2] = ["PGCHANNELBINDING", "PGSSLMODE"];
/// Name prefixes of libpq's security-related environment variables.
const SECURITY: [&str; 6] = ["PGSSL", "PGGSS", "PGKRB", "PGREQUIRE", "PGOAUTH", "PGPASSFILE"];
/// Environment settings that are safe to ignore, because they request what the broker already does.
const NO_OP_VALUES: [&str; 9] = [
    "PGGSSDELEGATION=0",
    "PGGSSENCMODE=disable",
    "PGGSSENCMODE=prefer",
    "PGREQUIRESSL=0",
    "PGSSLCERTMODE=allow",
    "PGSSLCERTMODE=disable",
    "PGSSLCOMPRESSION=0",
    "PGSSLMINPROTOCOLVERSION=TLSv1.2",
    "PGSSLSNI=1",
];

type Pairs = Vec<(String, String)>;

/// A parsed connection string: a URL, or libpq's key-value form such as `host=db user=app`.
pub(crate) struct Parameters {
    /// The URL without its query. Empty for the key-value form.
    base: String,
    pairs: Pairs,
    /// The connection string as parsed by the driver, without defaults from the environment.
    pub(crate) explicit: Config,
}

impl Parameters {
    /// Parses the connection string `url`, and applies libpq's environment variables.
    ///
    /// Fails if `url` is malformed. Also fails if an environment variable would make libpq connect
    /// to a different database, or asks for a security feature that the broker does not support.
    pub(crate) fn new(url: &str) -> Result<Self, Failure> {
        let (base, pairs) = if url.starts_with("postgres://") || url.starts_with("postgresql://") {
            split_url(url)?
        } else {
            ("", split_pairs(url)?)
        };
        for (number, (key, _)) in (1..).zip(&pairs) {
            check_supported(number, key)?;
        }
        let for_driver = pairs.iter().filter(|(key, _)| !TLS_PARAMETERS.contains(&key.as_str()));
        let explicit = parse(base, for_driver)?;

        let mut parameters = Self { base: base.into(), pairs, explicit };
        if parameters.may_expose_password() {
            return Err("malformed connection string; check its separators, and percent-encode \
                        special characters in a URL, such as %40 for @"
                .into());
        }
        for (name, value) in env::vars_os() {
            let name = name.to_string_lossy();
            if !value.is_empty() || NEVER_EMPTY.contains(&&*name) {
                parameters.apply_variable(&name, &value.to_string_lossy())?;
            }
        }
        Ok(parameters)
    }

    pub(crate) fn get(&self, key: &str) -> Option<&str> {
        self.pairs.iter().rfind(|pair| pair.0 == key).map(|pair| pair.1.as_str())
    }

    /// The driver's settings without any host or port.
    pub(crate) fn common(&self) -> Result<Config, Failure> {
        let is_common = |key: &str| !TLS_PARAMETERS.contains(&key) && !PER_SERVER.contains(&key);
        let mut config = parse("", self.pairs.iter().filter(|(key, _)| is_common(key)))?;
        if let Some(user) = self.explicit.get_user() {
            config.user(user);
        }
        if let Some(password) = self.explicit.get_password() {
            config.password(password);
        }
        if let Some(dbname) = self.explicit.get_dbname() {
            config.dbname(dbname);
        }
        Ok(config)
    }

    /// Whether part of the password may have been parsed as another value, such as the host or the
    /// database name. A wrong separator or an unescaped `@` can cause this. Connection errors quote
    /// those values, so they would reveal the password.
    fn may_expose_password(&self) -> bool {
        let is_malformed =
            |host: &Host| matches!(host, Host::Tcp(name) if name.contains(['@', '&', '=']));
        let dbname = self.explicit.get_dbname();
        let pairs = self.pairs.iter().filter(|(key, _)| key != "password" && key != "options");
        let mut values = pairs.map(|(_, value)| value.as_str()).chain(dbname);

        self.explicit.get_hosts().iter().any(is_malformed)
            || dbname.is_some_and(|name| name.contains('@') && name.contains(['/', ':']))
            || values.any(|value| value.to_ascii_lowercase().contains("password="))
    }

    fn apply_variable(&mut self, name: &str, value: &str) -> Result<(), String> {
        if let Some((_, key)) = DEFAULTS.iter().find(|default| default.0 == name) {
            if self.get(key).is_none() {
                self.pairs.push(((*key).into(), value.into()));
            }
            return Ok(());
        }

        if let Some(missing) = self.redirection(name, value) {
            return Err(format!(
                "{name}={value} is set, but only the URL chooses the database; put {missing} into \
                 the URL, as in postgres://USER@HOST:PORT/DATABASE, or unset {name}"
            ));
        }
        let affects_security = SECURITY.iter().any(|start| name.starts_with(start));
        if affects_security && !NO_OP_VALUES.contains(&format!("{name}={value}").as_str()) {
            return Err(format!(
                "{name} is set, but the broker does not support it; unset it, and use \
                 PGSSLMODE, PGSSLROOTCERT, PGCHANNELBINDING and PGPASSWORD"
            ));
        }
        Ok(())
    }

    /// Checks whether the environment variable `name` would make libpq use a different server, role
    /// or database than the URL alone. If so, describes what the URL is missing, such as "the
    /// host".
    fn redirection(&self, name: &str, value: &str) -> Option<&'static str> {
        let explicit = &self.explicit;
        let user = explicit.get_user().map(String::from).or_else(|| whoami::username().ok());
        let is_user = user.as_deref() == Some(value);

        let (missing, redirects) = match name {
            "PGHOST" => ("the host", explicit.get_hosts().is_empty()),
            "PGHOSTADDR" => {
                let is_host = explicit.get_hosts() == [Host::Tcp(value.into())];
                ("`?hostaddr=ADDRESS`", explicit.get_hostaddrs().is_empty() && !is_host)
            }
            "PGPORT" => ("the port", !self.has_port() && value != "5432"),
            "PGUSER" => ("the user", explicit.get_user().is_none() && !is_user),
            "PGDATABASE" => ("the database", explicit.get_dbname().is_none() && !is_user),
            "PGSERVICE" => ("the service's settings", true),
            _ => return None,
        };
        redirects.then_some(missing)
    }

    /// Whether the connection string specifies a port. The driver's parsed config does not show
    /// this, because the driver fills in the default port.
    fn has_port(&self) -> bool {
        let address = self.base.split_once("://").map_or("", |(_, address)| address);
        let after_user = address.split_once('@').map_or(address, |(_, rest)| rest);
        let hosts = after_user.split('/').next().unwrap_or_default();
        let after_ipv6 = hosts.rsplit(']').next().unwrap_or_default();
        after_ipv6.contains(':') || self.get("port").is_some()
    }
}

/// Checks the name of a parameter. `number` is its position in the connection string, from 1.
fn check_supported(number: usize, key: &str) -> Result<(), String> {
    if SUPPORTED.contains(&key) {
        return Ok(());
    }
    let supported = SUPPORTED.join(", ");
    if UNSUPPORTED.contains(&key) {
        return Err(format!("the connection parameter {key} is unsupported; use only {supported}"));
    }
    Err(format!(
        "parameter {number} of the connection string is unknown; quote or percent-encode special \
         characters in the password, and use only {supported}"
    ))
}

/// Reassembles `base` and `pairs` into a connection string, and parses it with the driver.
fn parse<'a>(
    base: &str,
    pairs: impl Iterator<Item = &'a (String, String)>,
) -> Result<Config, tokio_postgres::Error> {
    if base.is_empty() {
        let quote = |value: &str| value.replace('\\', r"\\").replace('\'', r"\'");
        let words = Vec::from_iter(pairs.map(|(key, value)| format!("{key}='{}'", quote(value))));
        return words.join(" ").parse();
    }
    let encode = |value| utf8_percent_encode(value, NON_ALPHANUMERIC);
    let query = Vec::from_iter(pairs.map(|(key, value)| format!("{key}={}", encode(value))));
    format!("{base}?{}", query.join("&")).parse()
}

fn split_url(url: &str) -> Result<(&str, Pairs), Failure> {
    // A password may contain `?` and a parameter may contain `@`. So a `?` before the first `@` starts
    // the query only if it is followed by a known parameter, or by any parameter after a path.
    let before_host = url.split_once('@').map_or("", |(before, _)| before);
    let mark = url.match_indices('?').map(|(at, _)| at).find(|at| {
        let Some((address, query)) = before_host.split_at_checked(at + 1) else { return true };
        let has_path = address.matches('/').count() > 2;
        query.split_once('=').is_some_and(|(key, _)| has_path || SUPPORTED.contains(&key))
    });
    let (base, query) = url.split_at(mark.unwrap_or(url.len()));

    let decode = |text| percent_decode_str(text).decode_utf8().map(String::from);
    let mut pairs = Vec::new();
    for pair in query.trim_start_matches('?').split_terminator('&') {
        let (key, value) = pair.split_once('=').ok_or("a URL parameter is missing its `=`")?;
        pairs.push((decode(key)?, decode(value)?));
    }
    Ok((base, pairs))
}

/// Reads `key=value key='a value'`, in which a backslash escapes the next character.
fn split_pairs(text: &str) -> Result<Pairs, Failure> {
    const EXPECTED: &str = "expected postgres://USER@HOST:PORT/DATABASE, or KEY=VALUE pairs";

    let mut pairs = Vec::new();
    let mut rest = text.trim_start();
    while !rest.is_empty() {
        let (key, after) =
            rest.split_once('=').filter(|(key, _)| !key.contains(':')).ok_or(EXPECTED)?;
        let quoted = after.trim_start().strip_prefix('\'');
        let mut letters = quoted.unwrap_or_else(|| after.trim_start()).chars();

        let mut value = String::new();
        loop {
            match (letters.next(), quoted) {
                (Some('\\'), _) => value.extend(letters.next()),
                (Some('\''), Some(_)) | (None, None) => break,
                (Some(letter), None) if letter.is_whitespace() => break,
                (Some(letter), _) => value.push(letter),
                (None, Some(_)) => return Err(EXPECTED.into()),
            }
        }
        pairs.push((key.trim_end().into(), value));
        rest = letters.as_str().trim_start();
    }
    Ok(pairs)
}
