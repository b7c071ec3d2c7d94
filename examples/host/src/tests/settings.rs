//! Settings that the broker accepts or rejects at startup.

use std::assert_matches;

use super::*;

const PLAIN: &str = "--listen=127.0.0.1:0";
const SASL: &str = "--set=listeners=SASL_PLAINTEXT://127.0.0.1:0";
const TLS: &str = "--set=listeners=SSL://127.0.0.1:0";

async fn startup_error(flags: &str) -> Option<String> {
    process(flags, &CancellationToken::new()).await.err().map(|error| error.to_string())
}

#[tokio::test]
async fn startup_fails_on_unused_or_unsupported_security_setting() {
    let cases = [
        (PLAIN, "ssl.client.auth=required"),
        (PLAIN, "ssl.keystore.location=broker.pem"),
        (PLAIN, "sasl.enabled.mechanisms=SCRAM-SHA-512"),
        (PLAIN, "connections.max.reauth.ms=1000"),
        (PLAIN, "super.users=User:admin"),
        (PLAIN, "allow.everyone.if.no.acl.found=false"),
        (PLAIN, "principal.builder.class=Mine"),
        (PLAIN, "create.topic.policy.class.name=Mine"),
        (PLAIN, "log.cleaner.enable=false"),
        (PLAIN, "ssl.principal.mapping.rules=RULE:^CN=(.*)$/$1/"),
        (SASL, "sasl.enabled.mechanisms=SCRAM-SHA-512,GSSAPI"),
        (SASL, "sasl.server.callback.handler.class=Mine"),
        (SASL, "listener.name.other.sasl.enabled.mechanisms=SCRAM-SHA-512"),
        (SASL, "scram-sha-256.sasl.jaas.config=x"),
        (TLS, "ssl.keystore.type=PKCS11"),
        (TLS, "ssl.enabled.protocols=TLSv1.1"),
    ];
    for (listener, setting) in cases {
        let error = startup_error(&format!("{listener} --set={setting}")).await.expect(setting);
        assert!(error.contains(setting.split('=').next().unwrap()), "{setting}: {error}");
    }
}

#[tokio::test]
async fn rejected_setting_error_includes_a_specific_hint() {
    let cases = [
        (PLAIN, "super.users=User:admin", "unused here; set authorizer.class.name"),
        (PLAIN, "ssl.keystore.location=a.pem", "unused here; add a listener with the protocol SSL"),
        (PLAIN, "listener.name.typo.ssl.truststore.location=a", "unused here; name a listener"),
        (SASL, "sasl.jaas.config=x", "unused here; write listener.name.LISTENER.MECHANISM."),
        (
            PLAIN,
            "principal.builder.class=Mine",
            "unsupported; remove it, and write a certificate's",
        ),
        (SASL, "listener.name.a.plain.sasl.server.callback.handler.class=Mine", "is unsupported"),
        (PLAIN, "confluent.authorizer.access.rule.providers=x", "belongs to Confluent"),
        (PLAIN, "max.connections.per.ip.overrides=kafka:5", "write IP addresses"),
        (PLAIN, "advertised.listeners=PLAINTEXT://${POD_IP}:9092", "variables are not expanded"),
    ];
    for (listener, setting, hint) in cases {
        let error = startup_error(&format!("{listener} --set={setting}")).await.expect(setting);
        assert!(error.contains(hint), "{setting}: {error}");
    }
}

#[tokio::test]
async fn startup_fails_on_incomplete_listener_security_config() {
    let map = "--set=listener.security.protocol.map";
    let cases = [
        ("--set=listeners=SASL_SSL://127.0.0.1:0", "ssl.keystore.location is missing"),
        (&format!("{PLAIN} --set=listeners=SSL://:1"), "ssl.keystore.location is missing"),
        (&format!("{PLAIN} {map}=PLAINTEXT:SSL"), "ssl.keystore.location is missing"),
        (&format!("--set=listeners=OUT://127.0.0.1:0 {map}=UOT:SSL"), "OUT has no protocol"),
        (&format!("{SASL} --set=advertised.listeners=SASL_SSL://a:1"), "SASL_SSL does not exist"),
        (&format!("{PLAIN} --first-user=a --first-password-file=b"), "requires a SASL listener"),
        (&format!("{TLS} --set=ssl.keystore.location=Cargo.toml"), "expected a certificate"),
    ];
    for (flags, expected) in cases {
        let error = startup_error(flags).await.expect(flags);
        assert!(error.contains(expected), "{flags}: {error}");
    }
}

#[tokio::test]
async fn accepts_enforced_or_harmless_security_settings() {
    let cases = [
        (PLAIN, "ssl.client.auth=none --set=ssl.endpoint.identification.algorithm="),
        (PLAIN, "security.inter.broker.protocol=PLAINTEXT"),
        (PLAIN, "authorizer.class.name=any --set=super.users=User:admin"),
        (SASL, "listener.name.sasl_plaintext.sasl.enabled.mechanisms=SCRAM-SHA-512"),
        (SASL, "connections.max.reauth.ms=1000"),
        (SASL, "security.protocol=sasl_plaintext"),
        (PLAIN, "authorizer.class.name= --set=sasl.enabled.mechanisms= --set=ssl.cipher.suites="),
        (SASL, "sasl.enabled.mechanisms=PLAIN --set=sasl.server.max.receive.size=1000"),
        (PLAIN, "ssl.truststore.location=ca.crt --set=ssl.truststore.password=secret"),
        (PLAIN, "listener.name.controller.ssl.client.auth=required"),
        (PLAIN, "controller.listener.names=RAFT --set=listener.name.raft.ssl.keystore.location=a"),
        (PLAIN, "ssl.client.auth=required --set=ssl.client.auth=none"),
        (PLAIN, "max.connections.per.ip=0 --set=max.connections.per.ip.overrides=::1:5"),
    ];
    for (listener, settings) in cases {
        assert_eq!(
            startup_error(&format!("{listener} --set={settings}")).await,
            None,
            "{settings}"
        );
    }
}

#[tokio::test]
async fn startup_fails_on_non_numeric_num_partitions() {
    let valid = "--set=authorizer.class.name=any --set=super.users=User:admin";
    let error = startup_error(&format!("{PLAIN} {valid} --set=num.partitions=many")).await.unwrap();
    assert!(error.contains("num.partitions") && !error.contains("super.users"), "{error}");
}

#[tokio::test]
async fn rejects_empty_security_and_listener_settings() {
    let plain = format!("{SASL} --set=sasl.enabled.mechanisms=PLAIN");
    let mutual = format!("{TLS} --set=ssl.client.auth=required");
    let cases = [
        (TLS, "", "ssl.client.auth"),
        (&mutual, "listener.name.ssl.", "ssl.client.auth"),
        (TLS, "listener.name.ssl.", "principal.builder.class"),
        (SASL, "", "sasl.enabled.mechanisms"),
        (SASL, "", "connections.max.reauth.ms"),
        (&plain, "listener.name.sasl_plaintext.", "plain.sasl.jaas.config"),
        (&plain, "listener.name.sasl_plaintext.", "plain.sasl.server.callback.handler.class"),
        (PLAIN, "", "listeners"),
        (PLAIN, "", "advertised.listeners"),
        (PLAIN, "", "listener.security.protocol.map"),
    ];
    for (flags, prefix, name) in cases {
        let error = startup_error(&format!("{flags} --set={prefix}{name}=")).await.expect(name);
        assert!(error.contains(name), "{name}: {error}");
    }
}

#[tokio::test]
async fn startup_error_lists_every_invalid_setting_once() {
    let mistakes = [
        ("ssl.keystore.tpye", "PEM"),
        ("super.user", "User:admin"),
        ("security.protocol", "SSL"),
        ("ssl.enabled.protocols", "TLSv1,TLSv1.1"),
        ("ssl.keystore.type", "PKCS11"),
        ("sasl.enabled.mechanisms", "GSSAPI"),
        ("connections.max.reauth.ms", "soon"),
        ("ssl.cipher.suites", "any"),
        ("allow.everyone.if.no.acl.found", "false"),
        ("num.partitions", "many"),
        ("log.retention.ms", "long"),
    ];
    let flags = mistakes.map(|(name, value)| format!("--set={name}={value}")).join(" ");
    let valid = "--set=listeners=SASL_SSL://127.0.0.1:0 --set=ssl.keystore.location=a";
    let error = startup_error(&format!("{valid} {flags}")).await.unwrap();

    assert!(error.starts_with("11 configuration errors"), "{error}");
    for (line, (name, _)) in error.lines().skip(1).zip(mistakes) {
        assert!(line.contains(name), "{name}: {error}");
    }
}

#[tokio::test]
async fn invalid_listeners_cause_no_follow_up_errors() {
    let flags = "--set=listeners=A://127.0.0.1:0,B://127.0.0.1:0 --set=ssl.keystore.location=a \
                 --set=security.protocol=SSL --first-user=a --first-password-file=b";
    let error = startup_error(flags).await.unwrap();
    assert!(error.starts_with("2 ") && error.matches("has no protocol").count() == 2, "{error}");
}

#[tokio::test]
async fn logs_each_controller_listener_that_it_does_not_serve() {
    let flags = "--set=listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://:9093,RAFT://:9094 \
                 --set=controller.listener.names=RAFT";
    logs::capture_logs();
    assert_eq!(process(flags, &CancellationToken::new()).await.unwrap().listeners.len(), 1);
    let lines = logs::logged("WARN not serving the controller listener");
    assert_matches!(&lines[..], [a, b] if a.contains("CONTROLLER") && b.contains("RAFT"));
}
