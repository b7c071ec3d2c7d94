//! Compares structs with committed schemas.

use std::env;
use std::fs;
use std::path::{Path, PathBuf};

use super::accepted::Accepted;
use super::complete::{Added, complete, secrets};
use super::difference::{Difference, Level};
use super::set::compare_all;
use crate::inspect::{exported_names, schema_json};
use crate::schema::MessageSchema;
use crate::schemas::{OwnedMessage, Schemas, disk};

/// The environment variable that makes the test write the schemas.
const VARIABLE: &str = "KAFKA_SCHEMAS";
const ACCEPTED: &str = "accepted.txt";

/// Asserts that structs are compatible with the schemas in `directory`. The directory
/// holds one file per message, written by [`schema_json`](crate::inspect::schema_json). A relative
/// path is resolved against the package under test.
///
/// At each release, run `KAFKA_SCHEMAS=write cargo test` and commit the directory, so that the test
/// compares against what is deployed. Compatible changes pass. To accept a breaking change, add a
/// line with a reason to `accepted.txt` in that directory; the panic message shows the line to add.
/// The schema files are rewritten only if every breaking change has been accepted.
///
/// Between releases, `KAFKA_SCHEMAS=add cargo test` saves only what the directory lacks: new
/// messages, the numbers of enums, entity types, and the markers of `SecretBytes` and tagged
/// `optional` fields. A message with a new `SecretBytes` field is saved in full. Unreleased versions
/// of the other messages can then still change.
///
/// # Panics
/// If a change breaks wire compatibility, or if `add` has something to save. The message explains
/// how to proceed.
#[track_caller]
pub fn assert_compatible(directory: impl AsRef<Path>, schemas: &[&'static MessageSchema]) {
    if let Err(text) = check_committed(directory, schemas, Level::Wire) {
        panic!("{text}");
    }
}

/// Same as [`assert_compatible`], but checks compatibility at the given `level`, and returns an
/// error instead of panicking.
///
/// # Errors
/// Returns the message that [`assert_compatible`] would panic with.
pub fn check_committed(
    directory: impl AsRef<Path>,
    schemas: &[&'static MessageSchema],
    level: Level,
) -> Result<(), String> {
    let mode = match env::var(VARIABLE).as_deref() {
        Ok("write") => Mode::Write,
        Ok("add") => Mode::Add,
        Ok(value) => return Err(format!("{VARIABLE} is {value:?}; expected `write` or `add`")),
        Err(_) => Mode::Check,
    };
    Committed { directory: directory.as_ref(), schemas, level }.run(mode)
}

/// What to save if no change breaks compatibility.
#[derive(Clone, Copy, PartialEq)]
enum Mode {
    /// Nothing.
    Check,
    /// Only what the directory lacks.
    Add,
    /// All current schemas.
    Write,
}

struct Committed<'c> {
    directory: &'c Path,
    schemas: &'c [&'static MessageSchema],
    level: Level,
}

impl Committed<'_> {
    fn run(&self, mode: Mode) -> Result<(), String> {
        self.distinct()?;
        let old = self.committed()?;
        // The committed files number structs that have the same name.
        let as_exported = |schema| OwnedMessage::with_struct_names(schema, &exported_names(schema));
        let new: Vec<OwnedMessage> = self.schemas.iter().copied().map(as_exported).collect();
        let accepted = self.accepted()?;
        let mut differences = compare_all(&old, &new);
        differences.retain(|difference| difference.is_violation(self.level));
        let open: Vec<&Difference> =
            differences.iter().filter(|difference| accepted.reason(difference).is_none()).collect();
        if !open.is_empty() {
            return Err(self.violations(&open));
        }
        if mode == Mode::Write {
            return self.write(&old).map_err(|error| error.to_string());
        }
        for (schema, new) in self.schemas.iter().zip(&new) {
            let Some((problem, json)) = unsaved(schema, new, &old) else { continue };
            let path = self.path(schema.name());
            if mode == Mode::Check {
                let path = path.display();
                return Err(format!("{path} {problem}, run: {VARIABLE}=add cargo test"));
            }
            let saved = fs::create_dir_all(self.directory).and_then(|()| fs::write(&path, json));
            saved.map_err(|error| format!("{}: {error}", path.display()))?;
        }
        if let Some(line) = accepted.unused(&differences).next() {
            let path = self.directory.join(ACCEPTED);
            let path = path.display();
            return Err(format!("{path}: `{line}` matches no change; remove the line"));
        }
        Ok(())
    }

    fn distinct(&self) -> Result<(), String> {
        let mut names: Vec<&str> = self.schemas.iter().map(|schema| schema.name()).collect();
        names.sort_unstable();
        match names.array_windows().find(|[a, b]| a == b) {
            Some([name, _]) => {
                Err(format!("two schemas are called {name}; put them in separate directories"))
            }
            None => Ok(()),
        }
    }

    fn committed(&self) -> Result<Vec<OwnedMessage>, String> {
        if !self.directory.exists() {
            return Ok(Vec::new());
        }
        let schemas = Schemas::read_each(self.directory).map_err(|error| error.to_string())?;
        match schemas.errors() {
            [] => Ok(schemas.messages()),
            errors => Err(lines("", errors.iter().map(ToString::to_string))),
        }
    }

    fn accepted(&self) -> Result<Accepted, String> {
        let path = self.directory.join(ACCEPTED);
        if !path.exists() {
            return Ok(Accepted::default());
        }
        let text = disk::read(&path).map_err(|error| error.to_string())?;
        Accepted::parse(&text).map_err(|error| format!("{}: {error}", path.display()))
    }

    fn violations(&self, open: &[&Difference]) -> String {
        let directory = self.directory.display();
        let accepted = self.directory.join(ACCEPTED);
        let accepted = accepted.display();
        let count = match open.len() {
            1 => String::from("1 change breaks"),
            count => format!("{count} changes break"),
        };
        let found = lines("    ", open.iter().map(ToString::to_string));
        let keys = lines(
            "    ",
            open.iter().map(|difference| format!("{}: the reason", difference.key())),
        );
        format!(
            "{count} compatibility with `{directory}`:\n{found}\n\
             Revert each change, or move it to a new version. To accept a change, add its line to `{accepted}`:\n{keys}"
        )
    }

    /// Writes the current schemas, and removes the files of messages that no longer exist.
    fn write(&self, old: &[OwnedMessage]) -> std::io::Result<()> {
        fs::create_dir_all(self.directory)?;
        for schema in self.schemas {
            fs::write(self.path(schema.name()), schema_json(schema))?;
        }
        let is_gone =
            |message: &&OwnedMessage| !self.schemas.iter().any(|new| new.name() == message.name());
        for removed in old.iter().filter(is_gone) {
            let path = self.path(removed.name());
            if path.exists() {
                fs::remove_file(path)?;
            }
        }
        Ok(())
    }

    fn path(&self, name: &str) -> PathBuf {
        self.directory.join(format!("{name}.json"))
    }
}

/// If the `saved` schemas lack all or part of a message, says what, and returns its completed file.
fn unsaved(
    schema: &MessageSchema,
    new: &OwnedMessage,
    saved: &[OwnedMessage],
) -> Option<(&'static str, String)> {
    let Some(old) = saved.iter().find(|old| old.name() == new.name()) else {
        return Some(("is missing; to create it", schema_json(schema)));
    };
    let mut completed = old.clone();
    let mut added = Added::default();
    let versions = old.versions.intersect(new.versions);
    complete(&mut completed.root, &new.root, versions, versions, &mut added);
    // The commands print an unknown tag or version, so they need the new field itself.
    if secrets(&new.root) > secrets(&completed.root) {
        let problem =
            "lacks a new `SecretBytes` field, so `--schemas` would print it; to save the message";
        return Some((problem, schema_json(schema)));
    }
    let problem = match added {
        Added { variants: true, .. } => {
            "does not list the numbers of its enums, so they are unchecked; if they are still the released numbers"
        }
        Added { secrets: true, .. } => {
            "does not mark a `SecretBytes` field, so `--schemas` would print it; to add the marker"
        }
        Added { others: true, .. } => {
            "does not mark an `optional` field, an `entity` or an `ErrorCode`, so `--schemas` would ignore it; to add the marker"
        }
        _ => return None,
    };
    Some((problem, schema_json(completed.leak())))
}

fn lines(indent: &str, lines: impl Iterator<Item = String>) -> String {
    let lines: Vec<String> = lines.map(|line| format!("{indent}{line}")).collect();
    lines.join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::KafkaMessage;

    mod released {
        use crate::KafkaMessage;

        #[derive(Debug, KafkaMessage)]
        #[kafka(data, versions = "0-1", flexible = "1+")]
        pub(super) struct Point {
            pub x: i32,
            #[kafka(versions = "1+", default = -1)]
            pub y: i32,
        }
    }

    mod next {
        use crate::KafkaMessage;

        #[derive(Debug, KafkaMessage)]
        #[kafka(data, versions = "0-2", flexible = "1+")]
        pub(super) struct Point {
            pub x: i32,
            #[kafka(versions = "1+", default = -1)]
            pub y: i32,
            #[kafka(versions = "2+")]
            pub z: i32,
        }
    }

    mod broken {
        use crate::KafkaMessage;

        #[derive(Debug, KafkaMessage)]
        #[kafka(data, versions = "0-1", flexible = "1+")]
        pub(super) struct Point {
            pub x: i64,
            #[kafka(versions = "1+", default = -1)]
            pub y: i32,
        }
    }

    /// Returns a fresh temporary directory path for the test `name`.
    fn temp_directory(name: &str) -> PathBuf {
        let directory = env::temp_dir().join(format!("kafka-wire-{name}-{}", std::process::id()));
        let _ = fs::remove_dir_all(&directory);
        directory
    }

    fn run(directory: &Path, schema: &'static MessageSchema, write: bool) -> Result<(), String> {
        Committed { directory, schemas: &[schema], level: Level::Wire }.run(if write {
            Mode::Write
        } else {
            Mode::Check
        })
    }

    /// Asserts that the check fails with `problem` until `add` has run.
    #[track_caller]
    fn assert_needs_add(committed: &Committed<'_>, problem: &str) {
        let text = committed.run(Mode::Check).expect_err("something is unsaved");
        assert!(text.contains(problem) && text.ends_with("KAFKA_SCHEMAS=add cargo test"), "{text}");
        assert_eq!(committed.run(Mode::Add), Ok(()));
        assert_eq!(committed.run(Mode::Check), Ok(()));
    }

    fn accept(directory: &Path, line: &str) {
        fs::write(directory.join(ACCEPTED), line).expect("the directory is there");
    }

    #[test]
    fn write_mode_creates_schema_file_that_later_runs_check() {
        let directory = temp_directory("held");
        let path = directory.join("Point.json");
        let missing = format!(
            "{} is missing; to create it, run: KAFKA_SCHEMAS=add cargo test",
            path.display()
        );
        assert_eq!(run(&directory, released::Point::SCHEMA, false), Err(missing));
        assert_eq!(run(&directory, released::Point::SCHEMA, true), Ok(()));
        let written = fs::read_to_string(&path).expect("the schema was written");
        assert_eq!(written, schema_json(released::Point::SCHEMA));

        assert_eq!(run(&directory, released::Point::SCHEMA, false), Ok(()));
        assert_eq!(run(&directory, next::Point::SCHEMA, false), Ok(()));
        assert_eq!(fs::read_to_string(&path).ok(), Some(written), "what passes is not written");
        fs::remove_dir_all(directory).expect("the directory is there");
    }

    #[test]
    fn breaking_change_error_explains_how_to_accept_it() {
        let directory = temp_directory("violation");
        assert_eq!(run(&directory, released::Point::SCHEMA, true), Ok(()));
        let (place, accepted) = (directory.display(), directory.join(ACCEPTED));
        let text = format!(
            "1 change breaks compatibility with `{place}`:\n    \
             Point.X, versions 0-1: type changed from int32 to int64; breaks both sides [type]\n\
             Revert each change, or move it to a new version. To accept a change, add its line to `{}`:\n    \
             Point.X type 0-1: the reason",
            accepted.display()
        );
        assert_eq!(run(&directory, broken::Point::SCHEMA, false), Err(text.clone()));
        assert_eq!(run(&directory, broken::Point::SCHEMA, true), Err(text), "nor is it written");

        accept(&directory, "Point.X type 0-1: nothing was released\n");
        assert_eq!(run(&directory, broken::Point::SCHEMA, false), Ok(()));
        assert_eq!(run(&directory, broken::Point::SCHEMA, true), Ok(()));
        let left =
            run(&directory, broken::Point::SCHEMA, false).expect_err("the line is left over");
        assert!(left.ends_with("`Point.X type 0-1` matches no change; remove the line"));
        fs::remove_dir_all(directory).expect("the directory is there");
    }

    #[test]
    fn committed_schema_file_of_a_deleted_message_is_a_breaking_change() {
        let directory = temp_directory("gone");
        assert_eq!(run(&directory, released::Point::SCHEMA, true), Ok(()));
        let none = Committed { directory: &directory, schemas: &[], level: Level::Wire };
        let text = none.run(Mode::Check).expect_err("peers still send it");
        assert!(
            text.contains("Point, versions 0-1: was removed; breaks programs with the new schema")
        );
        accept(&directory, "Point message-gone 0-1: never released\n");
        assert_eq!(none.run(Mode::Write), Ok(()));
        assert!(!directory.join("Point.json").exists());
        fs::remove_dir_all(directory).expect("the directory is there");
    }

    #[test]
    fn add_mode_saves_a_new_message_without_freezing_the_others() {
        #[derive(KafkaMessage)]
        #[kafka(data, versions = "0", flexible = "none")]
        struct Line;

        let directory = temp_directory("add");
        assert_eq!(run(&directory, released::Point::SCHEMA, true), Ok(()));
        let schemas = [next::Point::SCHEMA, Line::SCHEMA];
        let both = Committed { directory: &directory, schemas: &schemas, level: Level::Wire };
        assert!(both.run(Mode::Check).is_err_and(|text| text.ends_with("=add cargo test")));
        assert_eq!(both.run(Mode::Add), Ok(()));
        assert_eq!(both.run(Mode::Check), Ok(()));
        let point = fs::read_to_string(directory.join("Point.json")).ok();
        assert_eq!(point, Some(schema_json(released::Point::SCHEMA)));
        fs::remove_dir_all(directory).expect("the directory is there");
    }

    #[test]
    fn saved_schema_without_enum_numbers_fails_until_they_are_added() {
        let point = |versions: &str, about: &str| {
            let json = format!(
                r#"{{"type": "data", "name": "Point", "validVersions": "{versions}", "flexibleVersions": "none",
                "fields": [{{"name": "Kind", "type": "int8", "versions": "0+", "about": "The kind. {about}"}}]}}"#
            );
            OwnedMessage::parse(&json).expect("a schema").leak()
        };
        let numbers = "Enum values: Keep = 0, Delete = 1.";
        let directory = temp_directory("enums");
        assert_eq!(run(&directory, point("0", ""), true), Ok(()));

        let next = Committed {
            directory: &directory,
            schemas: &[point("0-1", numbers)],
            level: Level::Wire,
        };
        assert!(next.run(Mode::Check).is_err_and(|text| text.contains("numbers of its enums")));
        assert_eq!(next.run(Mode::Add), Ok(()));
        assert_eq!(next.run(Mode::Check), Ok(()));
        let saved = fs::read_to_string(directory.join("Point.json")).ok();
        assert_eq!(saved, Some(schema_json(point("0", numbers))));

        let swapped = point("0", "Enum values: Delete = 0, Keep = 1.");
        assert!(run(&directory, swapped, false).is_err_and(|text| text.contains("[enum-number]")));
        fs::remove_dir_all(directory).expect("the directory is there");
    }

    #[test]
    fn add_keeps_a_struct_shared_by_fields_with_different_versions() {
        let table = |about: &str| {
            let json = format!(
                r#"{{"type": "data", "name": "Table", "validVersions": "0-1", "flexibleVersions": "none",
                "fields": [{{"name": "A", "type": "[]Row", "versions": "0"}}, {{"name": "B", "type": "[]Row", "versions": "1+"}}],
                "commonStructs": [{{"name": "Row", "versions": "0+", "fields": [
                    {{"name": "Id", "type": "int8", "versions": "0+", "about": "As in C:\\\\users."}},
                    {{"name": "Kind", "type": "int8", "versions": "1+", "about": "{about}"}}]}}]}}"#
            );
            OwnedMessage::parse(&json).expect("a schema").leak()
        };
        let directory = temp_directory("shared");
        assert_eq!(run(&directory, table(""), true), Ok(()));

        let new = table("Enum values: Keep = 0.");
        let next = Committed { directory: &directory, schemas: &[new], level: Level::Source };
        assert_eq!(next.run(Mode::Add), Ok(()));
        assert_eq!(next.run(Mode::Check), Ok(()));
        assert_eq!(fs::read_to_string(directory.join("Table.json")).ok(), Some(schema_json(new)));
        fs::remove_dir_all(directory).expect("the directory is there");
    }

    #[test]
    fn add_marks_the_secrets_of_a_saved_schema() {
        let grant = |versions: &str, about: &str| {
            let json = format!(
                r#"{{"type": "data", "name": "Grant", "validVersions": "{versions}", "flexibleVersions": "none",
                "fields": [{{"name": "Token", "type": "bytes", "versions": "0+", "about": "{about}"}}]}}"#
            );
            OwnedMessage::parse(&json).expect("a schema").leak()
        };
        let directory = temp_directory("secrets");
        assert_eq!(run(&directory, grant("0", ""), true), Ok(()));

        let schemas = [grant("0-1", "Holds a secret.")];
        let next = Committed { directory: &directory, schemas: &schemas, level: Level::Wire };
        assert_needs_add(&next, "does not mark a `SecretBytes` field");
        let saved = fs::read_to_string(directory.join("Grant.json")).ok();
        assert_eq!(saved, Some(schema_json(grant("0", "Holds a secret."))));
        fs::remove_dir_all(directory).expect("the directory is there");
    }

    #[test]
    fn add_marks_the_optional_fields_of_a_saved_schema() {
        // Inside this crate, the derive does not mark secrets, so the doc comment has the marker.
        #[derive(KafkaMessage)]
        #[kafka(data, versions = "0", flexible = "0+")]
        struct Grant {
            /// The token. Holds a secret.
            #[kafka(optional, tagged = 0)]
            token: Option<crate::SecretBytes>,
        }

        let directory = temp_directory("optional");
        assert_eq!(run(&directory, Grant::SCHEMA, true), Ok(()));
        let path = directory.join("Grant.json");
        let marked = schema_json(Grant::SCHEMA);
        let unmarked = marked.replace("An absent tag differs from the default. ", "");
        assert!(unmarked.contains(r#""The token. Holds a secret.""#), "{marked}");
        fs::write(&path, unmarked).expect("the directory is there");

        let same =
            Committed { directory: &directory, schemas: &[Grant::SCHEMA], level: Level::Source };
        assert_needs_add(&same, "does not mark an `optional` field");
        assert_eq!(fs::read_to_string(path).ok(), Some(marked));
        fs::remove_dir_all(directory).expect("the directory is there");
    }

    #[test]
    fn saved_schema_without_an_entity_or_a_new_secret_fails_until_it_is_added() {
        let grant = |versions: &str, keys: &str| {
            let json = format!(
                r#"{{"type": "data", "name": "Grant", "validVersions": "{versions}", "flexibleVersions": "0+",
                "fields": [{{"name": "Topic", "type": "string", "versions": "0+" {keys}}}]}}"#
            );
            OwnedMessage::parse(&json).expect("a schema").leak()
        };
        let token = r#"}, {"name": "Token", "type": "bytes", "about": "Holds a secret.""#;
        let tagged = format!(r#"{token}, "versions": "0+", "taggedVersions": "0+", "tag": 0"#);
        for (new, problem) in [
            (grant("0", r#", "entityType": "topicName""#), "an `entity`"),
            (grant("0", r#", "about": "Entity type: nodeHost.""#), "an `entity`"),
            (grant("0", &tagged), "lacks a new `SecretBytes` field"),
            (grant("0-1", &format!(r#"{token}, "versions": "1+""#)), "lacks a new `SecretBytes`"),
        ] {
            let directory = temp_directory("unsaved");
            assert_eq!(run(&directory, grant("0", ""), true), Ok(()));
            let next = Committed { directory: &directory, schemas: &[new], level: Level::Wire };
            assert_needs_add(&next, problem);
            let saved = fs::read_to_string(directory.join("Grant.json")).ok();
            assert_eq!(saved, Some(schema_json(new)));
            fs::remove_dir_all(directory).expect("the directory is there");
        }
    }

    #[test]
    fn check_fails_if_two_schemas_have_the_same_name() {
        let schemas = [released::Point::SCHEMA, next::Point::SCHEMA];
        let both =
            Committed { directory: Path::new("none"), schemas: &schemas, level: Level::Wire };
        let text = String::from("two schemas are called Point; put them in separate directories");
        assert_eq!(both.run(Mode::Check), Err(text));
    }
}
