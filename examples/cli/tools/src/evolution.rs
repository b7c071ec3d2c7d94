//! Reports breaking changes between two sets of Kafka schemas.
//!
//! `kafka-wire evolution OLD NEW`; `--help` lists all options.

mod arguments;
mod metadata;
mod of_crate;
mod report;
mod sources;

use std::error::Error;
use std::process::ExitCode;

pub(crate) use arguments::Args;
use arguments::Format;
use examples_support::nearest::unknown;
use examples_support::program::{complain, exit_code, say};
use examples_support::{escape, text};
use kafka_wire::evolution::{Accepted, compare_all};
use kafka_wire::schemas::Schemas;
use report::{Places, Report};

/// Compares the schemas and prints the report.
pub(crate) fn run(args: Args) -> ExitCode {
    exit_code("evolution", compare(&args))
}

/// Compares the schemas and prints the report. Returns `true` if there are no breaking changes
/// other than those listed in the `--accepted` file.
fn compare(args: &Args) -> Result<bool, Box<dyn Error>> {
    let accepted = match &args.accepted {
        Some(path) => Accepted::parse(&text::read(path)?)
            .map_err(|error| format!("{}: {error}", path.display()))?,
        None => Accepted::default(),
    };
    let (old, new) = args.sources();
    let (new, new_messages) = sources::read(&new)?;
    let (old, old_messages) = sources::read(&old)?;
    let only = args.only();
    if let Some(unknown) = only.iter().find(|name| !has(&old, name) && !has(&new, name)) {
        return Err(no_message(unknown, &old, &new).into());
    }
    let mut differences = compare_all(&old_messages, &new_messages);
    differences.retain(|difference| only.is_empty() || only.contains(&difference.message.as_str()));
    let report = Report {
        differences: &differences,
        accepted: &accepted,
        level: args.level,
        quiet: args.quiet,
        places: &Places::of_schemas(&new),
    };
    match args.format {
        Format::Text => say(&report.text())?,
        Format::Json => say(&report.json())?,
        Format::Github => say(&report.github())?,
    }
    for line in accepted.unused(&differences) {
        complain(&format!(
            "evolution: `{}` matches no change; remove the line",
            escape::line(line)
        ));
    }
    Ok(report.unaccepted().next().is_none())
}

fn has(schemas: &Schemas, name: &str) -> bool {
    schemas.files().iter().any(|message| message.name == name)
}

fn no_message(name: &str, old: &Schemas, new: &Schemas) -> String {
    let mut names: Vec<&str> =
        old.files().iter().chain(new.files()).map(|message| message.name.as_str()).collect();
    names.sort_unstable();
    names.dedup();
    unknown("message", name, names.into_iter())
}
