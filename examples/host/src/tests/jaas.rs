//! Parsing users from JAAS configurations.

use crate::sasl::jaas::{check_scram, users_of_file, users_of_setting};

const PLAIN: &str = "org.apache.kafka.common.security.plain.PlainLoginModule required";
const SCRAM: &str = "org.apache.kafka.common.security.scram.ScramLoginModule required";

fn logins(file: &str, listener: &str) -> Vec<String> {
    let users = users_of_file(file, listener).unwrap().into_iter();
    users.map(|(user, it)| format!("{user}:{}", str::from_utf8(it.expose()).unwrap())).collect()
}

#[test]
fn listener_section_overrides_default_kafka_server_section() {
    let file = format!(
        r#"/* user_old="1"; */ KafkaServer {{
            {SCRAM} user_scram="2";
            {PLAIN} username="node" password="3" // user_gone="4"
                user_a.b="x//y; \"z\"" user_c = word;
            {PLAIN} user_c="later";
        }};
        outside.KafkaServer {{ {PLAIN} user_guest='é'; }};
        Client {{ com.example.Other optional; }};"#
    );
    assert_eq!(logins(&file, "INSIDE"), [r#"a.b:x//y; "z""#, "c:word"]);
    assert_eq!(logins(&file, "OUTSIDE"), ["guest:é"]);
}

#[test]
fn parse_errors_do_not_leak_the_password() {
    let in_section = |module: &str| format!("KafkaServer {{\n{module}\n}};");
    for (file, expected) in [
        (in_section(&format!(r#"{PLAIN} user_a="secret""#)), "line 3: expected an option or `;`"),
        (in_section(&format!(r#"{PLAIN} user_a="secret;"#)), "line 2: unterminated quote"),
        (in_section(&format!("{PLAIN} user_a=top secret;")), "line 2: expected `=`"),
        (in_section(&format!(r#"{PLAIN} user_a="${{secret}}";"#)), "placeholders are unsupported"),
        (in_section(&format!("{PLAIN}; com.example.Ldap required;")), "unsupported login module"),
        (in_section(&format!("{SCRAM};")), "PLAIN needs the module"),
        (format!("KafkaClient {{ {PLAIN}; }};"), "expected a section KafkaServer"),
    ] {
        let error = users_of_file(&file, "A").unwrap_err();
        assert!(error.contains(expected) && !error.contains("secret"), "{file}: {error}");
    }

    assert_eq!(users_of_setting(&format!(r#"{PLAIN} user_a="secret";"#)).unwrap().len(), 1);
    assert!(users_of_setting(&format!("{PLAIN}; {PLAIN};")).unwrap_err().contains("one module"));
}

#[test]
fn scram_config_accepts_only_kafka_scram_login_module() {
    assert_eq!(check_scram(&format!(r#"/* ours */ {SCRAM} username="node";"#)), Ok(()));
    let longer_name = SCRAM.replace("Module", "ModuleForLdap");
    for text in [format!("{longer_name};"), format!("{SCRAM}; com.example.Ldap required;")] {
        assert!(check_scram(&text).is_err(), "{text}");
    }
}

#[test]
fn rejects_text_that_java_rejects_or_reads_differently() {
    for (options, expected) in [
        (r#"user_a=x// user_old="secret""#, "unquoted text"),
        (r#"user_a=x/y user_old="secret""#, "unquoted text"),
        (r#"user_a=x/* user_old="secret" user_b=*/"#, "unquoted text"),
        (r#"/user_a="x" user_old="secret""#, "unquoted text"),
        (r#"#user_a="x" user_old="secret""#, "unquoted text"),
        (r#"--user_a="x" user_old="secret""#, "unquoted text"),
        (r#"user_a=\"secret\""#, "unquoted text"),
        ("user_a=x\u{a0}user_old=secret", "unquoted text"),
        ("user_a=1secret", "unquoted text"),
        (r#"user_a="secret\101""#, "unsupported escape"),
        ("user_a=\"secret\r\"", "unterminated quote"),
        ("user_a=${file:secret:a}", "placeholders are unsupported"),
    ] {
        let error = users_of_setting(&format!("{PLAIN} {options}\n;")).unwrap_err();
        assert!(error.contains(expected) && !error.contains("secret"), "{options}: {error}");
    }

    let section = format!(r#"KafkaServer {{ {PLAIN} user_a=é1.-_$ "user_b@c"="1/#"; }};"#);
    assert_eq!(logins(&section, "A"), ["a:é1.-_$", "b@c:1/#"]);
    assert!(users_of_file(&section.repeat(2), "A").unwrap_err().contains("duplicate section"));
}
