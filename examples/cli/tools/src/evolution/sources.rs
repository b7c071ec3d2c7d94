//! Reads schemas from files, a commit or a crate.

use std::collections::HashSet;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

use examples_support::{escape, progress, text};
use kafka_wire::schemas::{OwnedMessage, Schemas, disk};

use crate::evolution::arguments::Source;
use crate::evolution::of_crate;

type Texts = Vec<(PathBuf, String)>;

/// Reads the old or new schema files and resolves each into a message.
pub(crate) fn read(source: &Source<'_>) -> Result<(Schemas, Vec<OwnedMessage>), String> {
    let (name, texts) = match *source {
        Source::Path(path) => {
            let texts = disk::texts(path, text::read).map_err(|error| error.to_string());
            (path.display().to_string(), texts?)
        }
        Source::Git { commit, path } => {
            (format!("{} in {commit}", path.display()), committed(commit, path)?)
        }
        Source::Crate { folder: directory, schemas } => {
            (String::from("the crate"), of_crate::exports(directory, schemas)?)
        }
    };
    let schemas =
        Schemas::parse_each(texts.iter().map(|(path, text)| (path.as_path(), text.as_str())));
    if schemas.is_empty() {
        return Err(format!("{name} contains no .json schema files"));
    }
    if !schemas.errors().is_empty() {
        let lines: Vec<String> = schemas.errors().iter().map(ToString::to_string).collect();
        return Err(format!("{name} has schemas that cannot be compared:\n{}", lines.join("\n")));
    }
    let messages = schemas.messages();
    // Every valid file should resolve to a message. If validation missed an error, fail instead of
    // omitting the file.
    let resolved: HashSet<&str> = messages.iter().map(OwnedMessage::name).collect();
    if let Some(file) = schemas.files().iter().find(|file| !resolved.contains(&*file.name)) {
        return Err(format!("{name}: cannot resolve the schema {}", escape::line(&file.name)));
    }
    Ok((schemas, messages))
}

/// Reads the schemas under `path` in a commit.
fn committed(commit: &str, path: &Path) -> Result<Texts, String> {
    // The directory may have been deleted since that commit, so run Git in the nearest ancestor
    // that exists.
    let directory =
        path.ancestors().find(|directory| directory.is_dir()).unwrap_or_else(|| Path::new("."));
    let directory = if directory.as_os_str().is_empty() { Path::new(".") } else { directory };
    let inside = path.trim_prefix(directory);
    let inside = if inside.as_os_str().is_empty() { Path::new(".") } else { inside };
    let inside = inside.to_str().ok_or("the path is not UTF-8")?;
    let commit_id = git(
        directory,
        &["rev-parse", "--verify", "--end-of-options", &format!("{commit}^{{commit}}")],
    )?;
    let commit_id = commit_id.trim();
    let names = git(
        directory,
        &["ls-tree", "-r", "-z", "--full-name", "--name-only", commit_id, "--", inside],
    )?;
    let is_wanted =
        |name: &&str| disk::is_schema(name.as_ref()) || !name.is_empty() && path.is_file();
    let names: Vec<&str> = names.split('\0').filter(is_wanted).collect();
    let read = |name: &&str| {
        let bytes = git_bytes(directory, &["show", &format!("{commit_id}:{name}")])?;
        let text = text::decode(&bytes).map_err(|error| format!("{name} in {commit}: {error}"))?;
        Ok((PathBuf::from(name), text))
    };
    progress::steps(names.len() as u64).wrap_iter(names.iter()).map(read).collect()
}

fn git(directory: &Path, arguments: &[&str]) -> Result<String, String> {
    utf8("git", git_bytes(directory, arguments)?)
}

fn git_bytes(directory: &Path, arguments: &[&str]) -> Result<Vec<u8>, String> {
    let output = Command::new("git").arg("-C").arg(directory).args(arguments).output();
    stdout("git", output.map_err(|error| format!("git cannot be started: {error}"))?)
}

/// Returns the standard output of a finished process, or an error message if the process failed.
pub(crate) fn succeeded(program: &str, output: Output) -> Result<String, String> {
    utf8(program, stdout(program, output)?)
}

fn utf8(program: &str, bytes: Vec<u8>) -> Result<String, String> {
    String::from_utf8(bytes).map_err(|_| format!("the output of {program} is not valid UTF-8"))
}

fn stdout(program: &str, output: Output) -> Result<Vec<u8>, String> {
    match output.status.success() {
        true => Ok(output.stdout),
        false => {
            let text = String::from_utf8_lossy(&output.stderr);
            Err(match text.trim() {
                "" => format!("{program} failed"),
                text => format!("{program} failed: {text}"),
            })
        }
    }
}
