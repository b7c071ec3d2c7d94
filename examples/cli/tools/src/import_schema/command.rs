//! Runs the import command and reports the result.

use std::error::Error;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use examples_support::escape;
use examples_support::files::Changes;
use examples_support::program::{complain, exit_code, say};

use crate::import_schema::{Args, ErrorCodes, File, Schemas, output, owner};

type Result<T> = std::result::Result<T, Box<dyn Error>>;

/// Imports the schemas.
pub(crate) fn run(args: Args) -> ExitCode {
    exit_code("import-schema", import(&args))
}

/// Runs the import. Returns `true` if there were no errors and, with `--check`, no differences.
fn import(args: &Args) -> Result<bool> {
    let options = args.options();
    let mut schemas = read(&args.folder, args.strict)?;
    if let Some(base) = &args.base {
        schemas = schemas.over(read(base, false)?, args.base_module.clone());
    }
    let codes = args.errors.as_deref().map(ErrorCodes::read).transpose()?;
    let code_errors = codes.iter().flat_map(ErrorCodes::errors);
    schemas.notes().iter().for_each(|note| complain(&format!("note: {note}")));
    let errors: Vec<_> = schemas.errors_of(&options.only).chain(code_errors).collect();
    if !errors.is_empty() {
        errors.iter().for_each(|error| complain(&error.to_string()));
        complain(&format!("import-schema: errors: {}; nothing written", errors.len()));
        return Ok(false);
    }
    if let Some(name) = schemas.unknown(&options.only).next() {
        let directory = args.folder.display();
        return Err(format!("{directory}: unknown API or message {name:?}").into());
    }
    let mut files = schemas.files(&options)?;
    if let Some(codes) = codes {
        let table = codes.table(&options.out)?;
        files.push(table.ok_or("--errors requires an output directory inside kafka-wire")?);
    }
    let orphaned = schemas.left_over(&options)?;
    if args.check {
        return compare(&files, &orphaned);
    }
    write(args, &files, &orphaned)?;
    let removed = schemas.removed();
    if !removed.is_empty() {
        say(&format!("omitted because they exist only in the base: {}", removed.join(", ")))?;
    }
    Ok(true)
}

fn read(directory: &Path, strict: bool) -> Result<Schemas> {
    let schemas = Schemas::read(directory, strict)?;
    match schemas.is_empty() {
        true => Err(format!("{}: no schemas found", directory.display()).into()),
        false => Ok(schemas),
    }
}

/// Prints how the generated files differ from the files on disk, and lists `orphaned` files, which
/// no longer have a schema. Returns `true` if there is nothing to report.
fn compare(files: &[File], orphaned: &[PathBuf]) -> Result<bool> {
    let differing: Vec<_> = files.iter().filter(|file| file.differs()).collect();
    differing.iter().try_for_each(|file| say(file.diff().trim_end()))?;
    orphaned.iter().try_for_each(|path| say(&about(path, NO_SCHEMA)))?;
    Ok(differing.is_empty() && orphaned.is_empty())
}

/// Writes the generated files that have changed, and reports what the user still has to do by hand.
fn write(args: &Args, files: &[File], orphaned: &[PathBuf]) -> Result<()> {
    let mut changes = Changes::new(args.force);
    [&args.folder].into_iter().chain(&args.errors).for_each(|input| changes.input(input));
    let written = output::prepare(files, &mut changes)?;
    let mut lines = Vec::new();
    for file in files {
        let lost = |docs| {
            about(&file.path, &format!("dropped the docs of a removed or renamed item: {docs}"))
        };
        lines.extend(file.lost_docs.iter().map(lost));
    }
    let index = owner::Index::of(&args.options().out)?;
    for path in orphaned {
        lines.push(match (args.force || index.has_written(path)?, args.prune) {
            (true, true) => {
                changes.remove(path, |_| true)?;
                about(path, "removed")
            }
            (true, false) => about(path, &format!("{NO_SCHEMA}; remove it")),
            (false, _) => {
                about(path, &format!("{NO_SCHEMA}; kept, because it may be hand-written"))
            }
        });
    }
    changes.commit()?;
    lines.push(format!("{written} of {} files written; the others are unchanged", files.len()));
    Ok(say(&lines.join("\n"))?)
}

const NO_SCHEMA: &str = "this file has no matching schema";

fn about(path: &Path, text: &str) -> String {
    escape::line(&format!("{}: {text}", path.display())).into_owned()
}
