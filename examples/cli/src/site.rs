//! Generates a static reference site for Kafka's messages.
//!
//! `kafka-wire site OUT`; see `--help`.

use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::{fs, io};

use examples_support::files::{self, Changes};
use examples_support::program::{complain, say};
use examples_support::{escape, progress};
use kafka_wire::MessageSchema;
use kafka_wire_tools::schemas::{SchemaDirs, unknown_message};
use pages::{Progress, Site};

const DETAILS: &str = "\
OUT/index.html lists the messages. Each API and record has a page with its bytes, nodes, fields and
schema in every version. Open the files in a browser; they need no server.

Examples:
  kafka-wire site pages
  kafka-wire site pages FetchRequest FetchResponse --title Fetch --no-box

Limits: covers the messages of Kafka 4.4 and of --schemas. The interactive decoder is built with
cargo, and requires this program's source directory and `rustup target add wasm32-unknown-unknown`;
otherwise it is omitted. Other files in OUT are kept, and nothing changes unless all files can be
written.

Exit status: 0 success; 1 a file cannot be written; 2 usage error or invalid --schemas";

/// Build-time location of the interactive decoder's sources.
const BOX_SOURCES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../pages/explainer");

/// Generates a static reference site for Kafka's messages
#[derive(Debug, clap::Parser)]
#[command(version, after_help = DETAILS, args_override_self = true)]
pub(crate) struct Args {
    /// Output directory; created if it does not exist
    out: PathBuf,
    /// Include only these messages, such as FetchRequest FetchResponse
    #[arg(value_name = "NAME")]
    names: Vec<String>,
    /// The title of the site
    #[arg(
        long,
        value_name = "TEXT",
        default_value = "Kafka's messages",
        allow_hyphen_values = true
    )]
    title: String,
    /// Omit the interactive decoder for pasted bytes
    #[arg(long)]
    no_box: bool,
    /// Replace files that this program did not write
    #[arg(long)]
    force: bool,
    #[command(flatten)]
    schemas: SchemaDirs,
}

/// Writes the site.
pub(crate) fn run(args: Args) -> ExitCode {
    let (error, code) = match messages(&args).map(|messages| write(&args, messages)) {
        Ok(Ok(())) => return ExitCode::SUCCESS,
        Ok(Err(error)) => (error.to_string(), 1),
        Err(error) => (error, 2),
    };
    complain(&format!("site: {error}"));
    ExitCode::from(code)
}

/// Looks up messages by name. Returns all messages if no name is given.
fn messages(args: &Args) -> Result<Vec<&'static MessageSchema>, String> {
    let catalogue = args.schemas.load()?;
    if args.names.is_empty() {
        return Ok(catalogue.schemas().to_vec());
    }
    let find =
        |name: &String| catalogue.named(name).ok_or_else(|| unknown_message(catalogue, name));
    args.names.iter().map(find).collect()
}

fn write(args: &Args, messages: Vec<&'static MessageSchema>) -> io::Result<()> {
    let mut changes = Changes::new(args.force);
    let index = args.out.join("index.html");
    // Detect the most likely file conflict before the slow steps.
    changes.check(&index, files::is_page)?;
    let mut site = Site::new(escape::line(&args.title)).messages(messages);
    if !args.no_box {
        match build_decoder(BOX_SOURCES.as_ref()) {
            Ok(wasm) => site = site.explainer(wasm),
            Err(hint) => complain(&format!("site: {hint}, or pass --no-box")),
        }
    }
    // `Site` overwrites files unconditionally, so it writes to a temporary directory.
    let draft = tempfile::tempdir()?;
    let bar = progress::steps(0);
    let mut bytes = 0;
    let mut largest = (String::new(), 0);
    site.write(draft.path(), |Progress { file, size, pages, .. }| {
        bytes += size;
        if size > largest.1 {
            largest = (file.into(), size);
        }
        bar.set_length(pages as u64);
        bar.set_message(file.to_owned());
        bar.inc(1);
    })?;
    for entry in fs::read_dir(draft.path())? {
        let entry = entry?;
        let path = args.out.join(entry.file_name());
        let content = fs::read(entry.path())?;
        changes.write(&path, &content, |head| head == content || is_generated(&path, head))?;
    }
    changes.commit()?;
    drop(bar);
    let kib = |bytes: usize| bytes.div_ceil(1024);
    say(&format!(
        "{}: {} KiB of pages, the largest {} with {} KiB",
        index.display(),
        kib(bytes),
        largest.0,
        kib(largest.1)
    ))
}

/// Builds the interactive decoder's WebAssembly module. On failure, the error message includes
/// setup instructions.
fn build_decoder(sources: &Path) -> Result<Vec<u8>, String> {
    const TARGET: &str = "`rustup target add wasm32-unknown-unknown`";
    const NO_BOX: &str = "the interactive decoder is omitted";
    if !sources.is_dir() {
        return Err(format!(
            "{NO_BOX}, because it is built from the source directory; run {TARGET} and \
             `cargo run -p kafka-wire-cli -- site OUT` in a checkout of kafka-wire"
        ));
    }
    pages::build_explainer().map_err(|error| format!("{NO_BOX}: {error}; run {TARGET}"))
}

/// Whether the existing file at `path` was generated by some release of this program, judging by
/// its first bytes, `head`.
fn is_generated(path: &Path, head: &[u8]) -> bool {
    match path.extension().and_then(|extension| extension.to_str()) {
        Some("css") => files::is_style(head),
        Some("js") => {
            let script = String::from_utf8_lossy(head);
            script.starts_with("window.kafkaExplainer=") || script.contains("view.linked")
        }
        _ => files::is_page(head),
    }
}

#[cfg(test)]
#[allow(clippy::unwrap_used, reason = "what is missing fails the test")]
mod tests {
    use clap::Parser as _;

    use super::*;

    fn site(out: &Path, more: &[&str]) -> ExitCode {
        let arguments = ["site", out.to_str().unwrap(), "HeartbeatRequest", "--no-box"];
        run(Args::parse_from(arguments.iter().chain(more)))
    }

    #[test]
    fn recognizes_and_overwrites_previously_generated_files() {
        let out = tempfile::tempdir().unwrap();
        assert_eq!(site(out.path(), &[]), ExitCode::SUCCESS);
        for entry in fs::read_dir(out.path()).unwrap() {
            let path = entry.unwrap().path();
            assert!(is_generated(&path, &fs::read(&path).unwrap()), "{path:?}");
        }
        assert_eq!(site(out.path(), &["--title", "<b>\u{202e}"]), ExitCode::SUCCESS);
        let index = fs::read_to_string(out.path().join("index.html")).unwrap();
        assert!(index.contains(r"<title>&lt;b&gt;\u202e</title>"), "{index}");
        let single = pages::document("A frame", &pages::Html::default()).into_string();
        assert!(files::is_page(single.as_bytes()));
    }

    #[test]
    fn hand_written_file_blocks_generation_without_force() {
        for name in ["index.html", "pages.css", "pages.js"] {
            let out = tempfile::tempdir().unwrap();
            let path = out.path().join(name);
            let mine = "<!DOCTYPE html><title>Mine</title>";
            fs::write(&path, mine).unwrap();
            assert_eq!(site(out.path(), &[]), ExitCode::FAILURE);
            assert_eq!(fs::read_to_string(&path).unwrap(), mine);
            assert_eq!(fs::read_dir(out.path()).unwrap().count(), 1);
            assert_eq!(site(out.path(), &["--force"]), ExitCode::SUCCESS);
            assert_ne!(fs::read_to_string(&path).unwrap(), mine);
        }
    }

    #[test]
    fn exported_schemas_get_pages() {
        let out = tempfile::tempdir().unwrap();
        let schemas = concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/released/files/exported");
        assert_eq!(site(out.path(), &["TopicSizesRequest"]), ExitCode::from(2));
        assert_eq!(
            site(out.path(), &["TopicSizesRequest", "--schemas", schemas]),
            ExitCode::SUCCESS
        );
        let page = fs::read_to_string(out.path().join("TopicSizes.html")).unwrap();
        assert!(page.contains("TopicSizesRequest"));
    }

    #[test]
    fn missing_decoder_sources_give_a_one_line_build_hint() {
        assert!(Path::new(BOX_SOURCES).is_dir());
        let hint = build_decoder("no/such/folder".as_ref()).unwrap_err();
        assert!(hint.contains("-p kafka-wire-cli -- site") && !hint.contains('\n'), "{hint}");
    }
}
