//! Reports the differences as text, JSON or annotations.

use std::collections::HashMap;
use std::path::PathBuf;

use examples_support::escape;
use kafka_wire::evolution::{Accepted, Difference, Level};
use kafka_wire::schemas::Schemas;
use kafka_wire::schemas::file::written::{Common, Field, Message};
use serde_json::{Value, json};

/// The differences between the old and new schemas, and the options for reporting them.
pub(crate) struct Report<'r> {
    pub(crate) differences: &'r [Difference],
    pub(crate) accepted: &'r Accepted,
    pub(crate) level: Level,
    pub(crate) quiet: bool,
    /// The locations of fields in the current schemas.
    pub(crate) places: &'r Places,
}

impl Report<'_> {
    /// Returns the breaking changes that are not listed in the `--accepted` file.
    pub(crate) fn unaccepted(&self) -> impl Iterator<Item = &Difference> {
        self.violations().filter(|difference| self.accepted.reason(difference).is_none())
    }

    fn violations(&self) -> impl Iterator<Item = &Difference> {
        self.differences.iter().filter(|difference| difference.is_violation(self.level))
    }

    fn compatible(&self) -> impl Iterator<Item = &Difference> {
        let compatible =
            self.differences.iter().filter(|difference| !difference.is_violation(self.level));
        compatible.filter(|_| !self.quiet)
    }

    pub(crate) fn text(&self) -> String {
        let mut out = String::new();
        let mut section = |title: &str, lines: Vec<String>| {
            if !lines.is_empty() {
                let lines: Vec<_> = lines.iter().map(|line| escape::line(line)).collect();
                out.push_str(&format!("{title}\n    {}\n", lines.join("\n    ")));
            }
        };
        section("Broken:", self.unaccepted().map(ToString::to_string).collect());
        let reason = |difference: &Difference| {
            Some(format!("{difference}; accepted: {}", self.accepted.reason(difference)?))
        };
        section("Broken and accepted:", self.violations().filter_map(reason).collect());
        section("Different:", self.compatible().map(ToString::to_string).collect());
        let keys = self.unaccepted().map(|difference| format!("{}: the reason", difference.key()));
        section(
            "To accept intended changes, add these lines to the --accepted file:",
            keys.collect(),
        );
        let unaccepted = self.unaccepted().count();
        let violations = self.violations().count();
        out + &format!(
            "{unaccepted} broken, {} accepted, {} other differences (level {})",
            violations - unaccepted,
            self.differences.len() - violations,
            self.level.as_str()
        )
    }

    pub(crate) fn json(&self) -> String {
        let row = |difference: &Difference| {
            let (file, line) = self.places.of(difference).unzip();
            json!({
                "message": difference.message,
                "field": difference.field,
                "versions": difference.versions.to_string(),
                "rule": difference.rule.name(),
                "breaks": difference.breaks.map(Level::as_str),
                "affects": difference.affected.as_str(),
                "text": difference.text,
                "accepted": self.accepted.reason(difference),
                "file": file,
                "line": line,
            })
        };
        let violations: Vec<Value> = self.violations().map(row).collect();
        let others: Vec<Value> = self.compatible().map(row).collect();
        let unused: Vec<&str> = self.accepted.unused(self.differences).collect();
        let report = json!({
            "level": self.level.as_str(),
            "broken": self.unaccepted().count(),
            "violations": violations,
            "differences": others,
            "unused": unused,
        });
        format!("{report:#}")
    }

    /// Renders the report as GitHub Actions annotations. GitHub shows each annotation next to the
    /// schema line that it refers to.
    pub(crate) fn github(&self) -> String {
        let line = |(kind, difference): (&str, &Difference)| {
            let mut place = Vec::new();
            if let Some((file, line)) = self.places.of(difference) {
                let file = file.replace(std::path::MAIN_SEPARATOR, "/");
                place.push(format!("file={},line={line}", escaped(&file, &[',', ':'])));
            }
            place.push(format!("title={}", escaped(difference.rule.name(), &[',', ':'])));
            format!("::{kind} {}::{}", place.join(","), escaped(&difference.to_string(), &[]))
        };
        let errors = self.unaccepted().map(|difference| ("error", difference));
        let accepted =
            self.violations().filter(|difference| self.accepted.reason(difference).is_some());
        let notices = accepted.chain(self.compatible()).map(|difference| ("notice", difference));
        errors.chain(notices).map(line).collect::<Vec<_>>().join("\n")
    }
}

/// Percent-encodes `%`, line breaks and the characters in `more`, for a GitHub Actions annotation.
fn escaped(text: &str, more: &[char]) -> String {
    let is_special = |c: char| matches!(c, '%' | '\r' | '\n') || more.contains(&c);
    let escape = |c: char| match is_special(c) {
        true => format!("%{:02X}", u32::from(c)),
        false => c.to_string(),
    };
    text.chars().map(escape).collect()
}

/// Bounds the work of recording field locations. Shared structs are expanded only up to this
/// nesting depth, and only while fewer than `MOST` locations are stored. Kafka's schemas have about
/// 5,000 locations.
const DEEPEST: usize = 8;
const MOST: usize = 50_000;

/// The file and line of each message and field.
#[derive(Debug, Default)]
pub(crate) struct Places(HashMap<String, (PathBuf, usize)>);

impl Places {
    pub(crate) fn of_schemas(schemas: &Schemas) -> Self {
        let mut places = Self::default();
        for message in schemas.files() {
            places.add(message.name.clone(), message);
            places.fields(&message.fields, &message.name, &message.common_by_name(), 0);
        }
        places
    }

    fn fields(&mut self, fields: &[Field], place: &str, common: &Common<'_>, depth: usize) {
        for field in fields {
            let place = format!("{place}.{}", field.name);
            let file = field.place.at.file.to_path_buf();
            self.0.entry(place.clone()).or_insert((file, field.place.at.line));
            match &field.fields {
                Some(fields) => self.fields(fields, &place, common, depth),
                // Shared structs can nest, and each use has its own location.
                None if depth < DEEPEST && self.0.len() < MOST => {
                    if let Some(shared) = field.ty.nested().and_then(|name| common.get(name)) {
                        self.fields(&shared.fields, &place, common, depth + 1);
                    }
                }
                None => {}
            }
        }
    }

    fn add(&mut self, place: String, message: &Message) {
        let at = &message.place.at;
        self.0.entry(place).or_insert_with(|| (at.file.to_path_buf(), at.line));
    }

    /// Returns the file and line of a difference. A removed field is not in the new schemas, so the
    /// location of the enclosing field or message is returned instead.
    fn of(&self, difference: &Difference) -> Option<(String, usize)> {
        let mut place = difference.place();
        loop {
            if let Some((file, line)) = self.0.get(&place) {
                return Some((file.display().to_string(), *line));
            }
            place.truncate(place.rfind('.')?);
        }
    }
}
