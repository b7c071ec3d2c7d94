//! Generates random message types, and checks that each one obeys the laws in `model/laws.rs`.
//!
//! This test writes the types' code and compiles it with the modules below. That program generates
//! the same shapes again from their seeds, and compares the derived code with `reference`.
//!
//! `SEEDS=100..200` selects other messages. With `KAFKA_JAVA`, Kafka's classes are checked too.
#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "tests fail by panicking")]
#![allow(dead_code, reason = "the generated program runs the laws")]

use std::path::Path;
use std::process::Command;
use std::{env, fs};

use crate::random::Random;
use crate::rustc::{diagnose_program, program};

mod generate;
mod java;
mod laws;
mod reference;
mod rust_types;
mod shapes;
mod source;
mod values;

const MODULES: &str = "generate java laws reference rust_types shapes source values";
const MESSAGES_PER_PROGRAM: usize = 50;
/// These seeds have the rare shapes of past bugs. Choose them again after changing the generator.
const FIXED_SEEDS: &str = "945..995";

#[test]
#[ignore = "`.ci/run model` runs it"]
fn random_types_obey_the_laws() {
    let seeds = env::var("SEEDS").unwrap_or_else(|_| FIXED_SEEDS.to_owned());
    let (first, end) = seeds.split_once("..").expect("SEEDS=FIRST..END");
    let seeds: Vec<u64> = (first.parse().unwrap()..end.parse().unwrap()).collect();
    let failed = seeds.chunks(MESSAGES_PER_PROGRAM).filter(|seeds| !obey_the_laws(seeds));
    assert_eq!(failed.count(), 0, "to repeat a failure, set SEEDS=N..N+1");
}

fn obey_the_laws(seeds: &[u64]) -> bool {
    let name = format!("model_{}", seeds[0]);
    let directory = Path::new(env!("CARGO_TARGET_TMPDIR")).join(&name);
    _ = fs::remove_dir_all(&directory);
    fs::create_dir_all(&directory).unwrap();

    let mut root = String::from(
        r#"#[path = "../../../support/seeded.rs"] mod random; use random::Random;
        #[allow(unused_imports)] use {kafka_wire::*, rust_types::*};"#,
    );
    root.extend(MODULES.split(' ').map(|module| format!("mod {module};")));
    let mut subjects = String::new();
    for &seed in seeds {
        let file = directory.join(format!("seed_{seed}.rs"));
        fs::write(&file, generate::message(seed).source).unwrap();
        root += &format!("#[path = {file:?}] mod seed_{seed};");
        subjects += &format!("({seed}, seed_{seed}::SUBJECT),");
    }
    root += &format!("fn main() {{ laws::check_all(&[{subjects}]) }}");

    let modules = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/derive/model");
    // Without LLVM's passes, which only inline here, the program compiles a third faster.
    let flags = [
        "-Cno-prepopulate-passes",
        "-Cdebug-assertions=off",
        "-Coverflow-checks=on",
        "-Ccodegen-units=1",
    ];
    let found = diagnose_program(&name, &modules, &root, &flags);
    for diagnostic in &found {
        let types = fs::read_to_string(&diagnostic.file).unwrap_or_default();
        println!("{} does not compile cleanly:\n{}\n{types}", diagnostic.file, diagnostic.rendered);
    }
    if !found.is_empty() {
        return false;
    }

    let program = program(&name, &found);
    let mut command = Command::new(&program);
    let status = command.current_dir(&directory).env_remove("KAFKA_SCHEMAS").status().unwrap();
    if status.success() {
        fs::remove_file(program).and_then(|()| fs::remove_dir_all(directory)).unwrap();
    }
    status.success()
}
