//! The users that a JAAS text gives.

use crate::sasl::jaas::{check_scram, users_of_file, users_of_setting};

const PLAIN: &str = "org.apache.kafka.common.security.plain.PlainLoginModule required";
const SCRAM: &str = "org.apache.kafka.common.security.scram.ScramLoginModule required";

fn logins(file: &str, listener: &str) -> Vec<String> {
    let users = users_of_file(file, listener).unwrap().into_iter();
    users.map(|(user, it)| format!("{user}:{}", str::from_utf8(it.expose()).unwrap())).collect()
}

#[test]
fn a_listener_has_the_users_of_its_own_section_or_else_of_the_common_one() {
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
fn a_mistake_is_named_without_the_password() {
    let in_section = |module: &str| format!("KafkaServer {{\n{module}\n}};");
    for (file, expected) in [
        (in_section(&format!(r#"{PLAIN} user_a="secret""#)), "line 3: expected an option or `;`"),
        (in_section(&format!(r#"{PLAIN} user_a="secret;"#)), "line 2: a quote or a comment"),
        (in_section(&format!("{PLAIN} user_a=top secret;")), "line 2: expected `=`"),
        (in_section(&format!(r#"{PLAIN} user_a="${{secret}}";"#)), "has a variable"),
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
fn the_setting_for_scram_has_only_kafkas_module() {
    assert_eq!(check_scram(&format!(r#"/* ours */ {SCRAM} username="node";"#)), Ok(()));
    let longer_name = SCRAM.replace("Module", "ModuleForLdap");
    for text in [format!("{longer_name};"), format!("{SCRAM}; com.example.Ldap required;")] {
        assert!(check_scram(&text).is_err(), "{text}");
    }
}
