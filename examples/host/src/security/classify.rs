//! Decides whether to accept or reject each setting that no listener has used.

use examples_support::settings::{Setting, Settings};
use kafka_broker::internal::is_harmless;

pub(super) const AUTHORIZER: &str = "authorizer.class.name";

/// Security settings that `kafka-broker` applies, rather than a listener.
const BROKER_SETTINGS: [&str; 3] =
    [AUTHORIZER, "connection.failed.authentication.delay.ms", "sasl.server.max.receive.size"];
const AUTHORIZER_SETTINGS: [&str; 2] = ["allow.everyone.if.no.acl.found", "super.users"];

const TRUST_STORE: [&str; 2] = ["ssl.truststore.location", "ssl.truststore.password"];

#[derive(Debug)]
pub(super) enum Classification {
    /// The broker applies the setting, or can safely ignore it.
    Accepted,
    /// The setting secures a controller listener, which the broker does not serve.
    OfController,
    /// The setting has no effect unless another setting enables it. Contains a suggested fix.
    Unused(&'static str),
    /// Kafka supports the setting, but this broker does not. Contains a suggested fix.
    Unsupported(&'static str),
}

impl Classification {
    /// Classifies a setting that no listener has used. `served` contains the lowercase listener
    /// names.
    pub(super) fn of(setting: &Setting, settings: &Settings, served: &[String]) -> Self {
        let Setting { name, value, .. } = setting;
        let has_authorizer =
            settings.get(AUTHORIZER).is_some_and(|authorizer| !authorizer.value.is_empty());
        let is_applied = BROKER_SETTINGS.contains(&&**name)
            || has_authorizer && AUTHORIZER_SETTINGS.contains(&&**name);
        if is_applied || !setting.is_about_security() {
            return Self::Accepted;
        }

        let prefixed = name.strip_prefix("listener.name.").and_then(|rest| rest.split_once('.'));
        // Reject truststore settings for an unknown listener. If the name is misspelled, the
        // intended listener would silently use the global truststore.
        let is_misplaced = prefixed.is_some_and(|(listener, name)| {
            TRUST_STORE.contains(&name)
                && !value.is_empty()
                && !served.iter().any(|it| it == listener)
        });
        match prefixed {
            _ if is_harmless(name, value) && !is_misplaced => Self::Accepted,
            Some((listener, _)) if settings.is_controller(listener) => Self::OfController,
            _ => Self::rejected(name, prefixed.is_some()),
        }
    }

    fn rejected(name: &str, has_listener_prefix: bool) -> Self {
        let ends = |ends: &[&str]| ends.iter().any(|end| name.ends_with(end));
        let is_tls = ends(&TRUST_STORE)
            || ends(&[
                "ssl.client.auth",
                "ssl.enabled.protocols",
                "ssl.key.password",
                "ssl.keystore.location",
                "ssl.keystore.password",
            ]);
        let is_sasl = ends(&["connections.max.reauth.ms", "sasl.enabled.mechanisms"]);

        Self::Unused(if ends(&["sasl.jaas.config"]) {
            "write listener.name.LISTENER.MECHANISM.sasl.jaas.config, in lowercase, with a SASL listener \
             and a mechanism from sasl.enabled.mechanisms"
        } else if has_listener_prefix && (is_tls || is_sasl) {
            "name a listener that uses this protocol, in lowercase; in an environment variable, write \
             `__` for each `_` in the listener name"
        } else if name == "ssl.client.auth" {
            "add a listener with the protocol SSL; for SASL_SSL, write \
             listener.name.LISTENER.ssl.client.auth"
        } else if is_tls {
            "add a listener with the protocol SSL or SASL_SSL, or remove it"
        } else if is_sasl {
            "add a listener with the protocol SASL_SSL or SASL_PLAINTEXT, or remove it"
        } else if AUTHORIZER_SETTINGS.contains(&name) {
            "set authorizer.class.name, or remove it"
        } else {
            return Self::Unsupported(alternative_to(name));
        })
    }
}

fn alternative_to(unsupported: &str) -> &'static str {
    let has = |parts: &[&str]| parts.iter().any(|part| unsupported.contains(part));
    if has(&["kerberos", "oauthbearer", "callback.handler"]) {
        "remove it, and authenticate clients with PLAIN, SCRAM or a certificate"
    } else if has(&["principal"]) {
        "remove it, and write a certificate's full subject in ACLs, as in User:CN=app,O=Shop"
    } else if has(&["ssl.keystore.key", "ssl.keystore.certificate.chain"]) {
        "put the key and its certificates in a file, and set ssl.keystore.location"
    } else if has(&["ssl.truststore.certificates"]) {
        "put the certificates in a file, and set ssl.truststore.location"
    } else if has(&["ssl.cipher.suites"]) {
        "remove it; all enabled cipher suites have forward secrecy and authenticated encryption"
    } else {
        "remove the setting if you do not need this feature"
    }
}
