//! Debug builds run the walk, and release builds run straight-line code. This test writes random messages with
//! hand-written codecs and adapters, compiles each in both ways and in a mix, and compares the three.
#![allow(clippy::indexing_slicing, reason = "tests fail by panicking")]

use std::fmt::Write as _;
use std::path::Path;

use crate::random::Random;
use crate::rustc;

const MESSAGES: usize = 8;
const LAST_VERSION: usize = 3;
const FIRST_FLEXIBLE: usize = 2;

/// Types that are never null, with their keys.
const NUMBERS: &[(&str, &str)] = &[
    ("i16", ""),
    ("i32", "default = -1"),
    ("Careless<i8>", ""),
    ("Careless<i32>", "default = 30_000"),
    ("Odd", "with = Picky"),
    ("Odd", "with = Picky, default = 5"),
];

/// Types that can be null, with their keys.
const OTHERS: &[(&str, &str)] = &[
    ("KafkaString", ""),
    ("Name", ""),
    ("Careless<String>", ""),
    ("Careless<Vec<u8>>", ""),
    ("Careless<Vec<i16>>", ""),
    ("Vec<Name>", ""),
    ("Vec<Careless<i16>>", ""),
    ("LazyArray<'a, Name>", ""),
    ("Arc<str>", "with = Picky"),
];

/// The ways to hold the struct `S`.
const STRUCTS: &[&str] =
    &["S", "Vec<S>", "Box<S>", "Careless<S>", "Box<Careless<S>>", "Vec<Careless<S>>"];

#[test]
fn speed_and_code_size_codecs_agree_on_random_messages() {
    let mut writer = Source { random: Random(0x5eed), items: String::new(), structs: 0 };
    let names: Vec<_> = (0..MESSAGES).map(|_| writer.structure(0)).collect();

    let mut program = format!("#![allow(warnings)]\n{}", include_str!("two_paths/program.rs"));
    for (module, goals) in
        [("walk", ["code_size"; 2]), ("straight", ["speed"; 2]), ("mixed", ["speed", "code_size"])]
    {
        let items = writer.items.replace("GOAL_0", goals[0]).replace("GOAL_1", goals[1]);
        _ = writeln!(program, "mod {module} {{ use super::*; {items} }}");
    }
    let calls = names
        .iter()
        .map(|name| format!("compare::<walk::{name}, straight::{name}, mixed::{name}>();"));
    _ = writeln!(program, "fn main() {{ {} }}", calls.collect::<String>());

    rustc::run_program(
        "two_paths",
        &Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/derive"),
        &program,
    );
}

struct Source {
    random: Random,
    items: String,
    structs: usize,
}

impl Source {
    /// Adds a struct, which is a message at `depth` 0. Returns its name.
    fn structure(&mut self, depth: usize) -> String {
        let (name, mut tags) = (format!("S{}", self.structs), 0);
        self.structs += 1;

        // The last field shows whether the cursor is in the right version after all others.
        let count = if depth == 0 { 6 } else { 2 };
        let fields: String = (0..count).map(|index| self.field(index, depth, &mut tags)).collect();
        let last = "#[kafka(versions = \"1-3\")] last: &'a str";
        let kind = match depth {
            0 => {
                format!("data, versions = \"0-{LAST_VERSION}\", flexible = \"{FIRST_FLEXIBLE}+\",")
            }
            _ => String::new(),
        };
        let goal = self.random.below(2);
        _ = writeln!(
            self.items,
            "#[derive(Debug, Clone, KafkaMessage)] #[kafka({kind} optimize_for = GOAL_{goal})]
            pub struct {name}<'a> {{ {fields} {last} }}"
        );
        name
    }

    fn field(&mut self, index: usize, depth: usize, tags: &mut usize) -> String {
        let mut keys = Vec::new();
        let first = self.random.below(LAST_VERSION + 1) * self.random.below(2);
        if self.random.below(4) == 0 {
            let tagged = first.max(FIRST_FLEXIBLE);
            keys.push(format!("tagged = {tags}, tagged_versions = \"{tagged}+\""));
            *tags += 1;
        }
        keys.push(format!("versions = \"{first}+\""));

        let choice = self.random.below(if depth < 2 { 4 } else { 3 });
        let (mut ty, own_keys) = match choice {
            0 => self.one_of(NUMBERS),
            1 | 2 => self.one_of(OTHERS),
            _ => {
                let holder = STRUCTS[self.random.below(STRUCTS.len())];
                (holder.replace('S', &format!("{}<'a>", self.structure(depth + 1))), "")
            }
        };
        keys.push(own_keys.to_owned());

        if choice > 0 && self.random.below(2) == 0 {
            ty = format!("Option<{ty}>");
            let late = format!("nullable = \"{FIRST_FLEXIBLE}+\", default = empty");
            keys.extend((self.random.below(2) == 0).then_some(late));
        }
        if self.random.below(3) == 0 {
            ty = format!("Option<{ty}>");
            keys.push("optional".to_owned());
            let default = match choice {
                0 => "default = 0",
                _ if ty.starts_with("Option<Option<") => "default = null",
                _ => "default = empty",
            };
            if keys.iter().all(|key| !key.contains("default = ")) {
                keys.push(default.to_owned());
            }
        }
        keys.extend((self.random.below(2) == 0).then(|| "ignorable".to_owned()));

        keys.retain(|key| !key.is_empty());
        format!("#[kafka({})] f{index}: {ty},\n", keys.join(", "))
    }

    fn one_of(&mut self, types: &[(&str, &'static str)]) -> (String, &'static str) {
        let (ty, keys) = types[self.random.below(types.len())];
        (ty.to_owned(), keys)
    }
}
