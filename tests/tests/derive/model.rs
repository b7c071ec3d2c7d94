//! Compares the derive with a model of its reference, on seeded structs, values and bytes.
//!
//! `shapes` makes up the structs, and `reference` says what they do. `program.rs` is compiled with the structs,
//! and checks each case.
#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "tests fail by panicking")]

use std::fs::{self, File};
use std::path::Path;
use std::process::Command;

use crate::random::Random;
use crate::rustc::build_root;

mod reference;
mod shapes;
mod values;

use shapes::{LAST_VERSION, Struct};

const MESSAGES: usize = 24;
const VALUES_OF_EACH: usize = 100;

#[test]
#[ignore = "`.ci/run long-tests` runs it"]
fn long_test_derived_codecs_match_the_reference_model_in_debug() {
    assert_agrees("code_size", &["-Cdebug-assertions=on"]);
}

#[test]
#[ignore = "`.ci/run long-tests` runs it"]
fn long_test_derived_codecs_match_the_reference_model_in_release() {
    assert_agrees("speed", &["-Cdebug-assertions=off", "-Copt-level=3"]);
}

/// `goal` is what the derive chooses in a build with these flags, unless the feature `speed-in-debug` is on, as
/// it is in these tests.
fn assert_agrees(goal: &str, flags: &[&str]) {
    let mut random = Random(65_537);
    let mut source = include_str!("model/program.rs").to_owned();
    let mut checks = Vec::new();
    let mut cases = String::new();
    for number in 0..MESSAGES {
        let flexible = random.pick(&[0, 1, 2, 3]);
        let message = Struct::random(&mut random, format!("M{number}"), 0..=LAST_VERSION, flexible);
        let keys = format!(r#"data, versions = "0-{LAST_VERSION}", flexible = "{flexible}+""#);
        source += &message.declaration(goal, &keys);
        checks.push(format!("check::<M{number}>"));
        for _ in 0..VALUES_OF_EACH {
            cases += &cases_of_a_value(&mut random, number, &message, flexible);
        }
    }
    source += &format!("const CHECKS: &[fn(&Case)] = &[{}];", checks.join(", "));

    let rejected = cases.lines().filter(|case| case.contains("refused")).count();
    let total = cases.lines().count();
    assert!((total / 10..total / 2).contains(&rejected), "{rejected} of {total} cases are refused");

    let program = build_root(&format!("model_{goal}"), Path::new("."), &source, flags);
    let input = program.with_extension("cases");
    fs::write(&input, cases).unwrap();
    fs::write(program.with_extension("rs"), source).unwrap();
    let output = Command::new(&program).stdin(File::open(input).unwrap()).output().unwrap();
    assert!(
        output.status.success(),
        "{}.rs: {}",
        program.display(),
        String::from_utf8_lossy(&output.stderr)
    );
}

/// In each version: encoding a value, decoding its bytes, and decoding them with one byte changed.
fn cases_of_a_value(random: &mut Random, number: usize, message: &Struct, flexible: i16) -> String {
    let value = values::of_struct(random, message);
    let mut cases = String::new();
    for version in 0..=LAST_VERSION {
        let at = reference::At { version, is_flexible: version >= flexible };
        let bytes = reference::encode(message, &value, at);
        let expected = bytes.as_ref().map_or_else(|| "refused".to_owned(), |bytes| numbers(bytes));
        cases += &format!("{number}|{version}|encode|{}|{expected}\n", value.numbers());

        let Some(bytes) = bytes else { continue };
        let mut changed = bytes.clone();
        if let Some(byte) = changed.get_mut(random.below(bytes.len() + 1)) {
            *byte = random.pick(&[0, 1, 2, 0xff]);
        }
        for bytes in [bytes, changed] {
            let value = reference::decode(message, &bytes, at);
            let expected = value.map_or_else(|| "refused".to_owned(), |value| value.numbers());
            cases += &format!("{number}|{version}|decode|{expected}|{}\n", numbers(&bytes));
        }
    }
    cases
}

fn numbers(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte} ")).collect()
}
