//! Tests the top-level command and, in modules, the subcommands that `kafka-wire-tools` does not have.
//! `.ci/command` tests the installed binary.

mod broker;
mod check;
mod proxy;
mod quorum;

use std::env::consts::EXE_SUFFIX;
use std::process::Command;

const PROGRAM: &str = env!("CARGO_BIN_EXE_kafka-wire");

const SUBCOMMANDS: [&str; 10] = [
    "explain",
    "dump-log",
    "convert",
    "import-schema",
    "evolution",
    "site",
    "proxy",
    "quorum",
    "broker",
    "check",
];

fn subcommand(name: &str) -> Command {
    let mut command = Command::new(PROGRAM);
    command.arg(name);
    command
}

fn kafka_wire(arguments: &[&str], environment: &[(&str, &str)]) -> (Option<i32>, String) {
    let mut command = Command::new(PROGRAM);
    command.env_remove("NO_COLOR").envs(environment.iter().copied());
    let output = command.args(arguments).output().expect("the command runs");
    (output.status.code(), String::from_utf8(output.stdout).expect("UTF-8"))
}

#[test]
fn prints_its_version() {
    let version = format!("kafka-wire {}\n", env!("CARGO_PKG_VERSION"));
    assert_eq!(kafka_wire(&["--version"], &[]), (Some(0), version));
}

#[test]
fn each_subcommand_has_its_name_and_an_example_in_its_help() {
    for name in SUBCOMMANDS {
        let (status, help) = kafka_wire(&[name, "--help"], &[]);
        assert_eq!(status, Some(0), "{name}");
        assert!(help.contains(&format!("Usage: kafka-wire{EXE_SUFFIX} {name}")), "{help}");
        assert!(help.contains("Example"), "{help}");
    }
}

#[test]
fn explain_version_flag_selects_the_message_version() {
    let arguments = ["explain", "-m", "HeartbeatResponse", "--version", "0", "-f", "body", "001b"];
    let (status, text) = kafka_wire(&arguments, &[]);
    assert_eq!(status, Some(0));
    assert!(text.contains("REBALANCE_IN_PROGRESS"), "{text}");
}

#[test]
fn no_color_overrides_clicolor_force() {
    let arguments = ["explain", "00000010 0012 0000 00000007 0006 636c69656e74"];
    let forced = ("CLICOLOR_FORCE", "1");
    assert!(kafka_wire(&arguments, &[forced]).1.contains('\x1b'));
    assert!(!kafka_wire(&arguments, &[forced, ("NO_COLOR", "1")]).1.contains('\x1b'));
}

#[test]
fn shell_completion_scripts_include_subcommands_and_flags() {
    for shell in ["bash", "zsh", "fish", "powershell", "PowerShell", "elvish"] {
        let (status, script) = kafka_wire(&["completions", shell], &[]);
        assert_eq!(status, Some(0), "{shell}");
        assert!(script.contains("dump-log") && script.contains("show-secrets"), "{shell}");
        assert!(!script.contains("\\u00"), "{shell} has an escaped control character");
    }
}

#[test]
fn wrong_usage_exits_with_2() {
    assert_eq!(kafka_wire(&[], &[]).0, Some(2));
    assert_eq!(kafka_wire(&["explian"], &[]).0, Some(2));
}
