//! Converts Kafka messages between wire bytes and Kafka's JSON format. Each input object is
//! printed again as one line, with the result added under new keys.
//!
//! ```text
//! $ kafka-wire convert <<'END'
//! {"message":"EndQuorumEpochResponse","version":1,"hex":"004a01010902cafe"}
//! {"message":"EndQuorumEpochResponse","version":1,"json":{"errorCode":74,"topics":[]}}
//! END
//! {"message":"EndQuorumEpochResponse","version":1,"hex":"004a01010902cafe","json":{"errorCode":74,"topics":[]},"tags":[[9,"cafe"]],"again":"004a01010902cafe"}
//! {"message":"EndQuorumEpochResponse","version":1,"json":{"errorCode":74,"topics":[]},"hex":"004a0100"}
//! ```

mod input;
mod line;
mod object;
mod tags;

use std::io::{self, BufReader, BufWriter, ErrorKind, IsTerminal as _, Write as _};
use std::process::ExitCode;

use examples_support::program::{about, complain, written};
use examples_support::progress::{self, ProgressBar};
use kafka_wire::explain::Catalogue;

use crate::schemas::SchemaDirs;
use input::Objects;

const DETAILS: &str = r#"Standard input has JSON objects with "message" and "version", and "hex" or "json". Write one object
per line, or indent it, with its opening brace alone on a line. Each object is printed as one line.
  An object with "hex" gets "json" (the message as Kafka's JSON) and "again" (the re-encoded bytes).
  An object with "json", and "tags" if there are any, gets "hex" (the bytes).
  "tags" lists unknown tagged fields: [tag, "hex"], or [tag, "hex", "topics[0]"] in a nested struct.
  An object that cannot be converted gets "error" instead, and loses the results of an earlier run.
These keys replace existing ones; all other keys are preserved. Hex may contain spaces.

Examples:
  echo '{"message":"HeartbeatResponse","version":0,"hex":"00 1b"}' | kafka-wire convert
  kafka-wire convert --strict --schemas schemas < indented.json

Limits: the bytes are a message's body, without size and header. The messages are those of
Kafka 4.4 and of --schemas. One object at a time is in memory. Secrets are not hidden.

Exit status: 0 success; 1 an object cannot be converted, or reading or writing failed; 2 usage error
or invalid --schemas"#;

/// Converts Kafka messages between bytes and Kafka's JSON
#[derive(Debug, clap::Parser)]
#[command(version, after_help = DETAILS)]
pub struct Args {
    /// Stop at the first object that cannot be converted
    #[arg(long)]
    strict: bool,
    #[command(flatten)]
    schemas: SchemaDirs,
}

/// Converts the objects of standard input.
pub(crate) fn run(args: Args) -> ExitCode {
    let (error, code) = match args.schemas.load().map(|known| convert(known, args.strict)) {
        Ok(Ok(None)) => return ExitCode::SUCCESS,
        Ok(Ok(Some(summary))) => (summary, 1),
        Ok(Err(error)) => (error.to_string(), 1),
        Err(error) => (error, 2),
    };
    complain(&format!("convert: {error}"));
    ExitCode::from(code)
}

/// Converts standard input, and returns a summary of the failures, if there are any.
fn convert(catalogue: Catalogue, strict: bool) -> io::Result<Option<String>> {
    let input = io::stdin().lock();
    let bar = if input.is_terminal() { ProgressBar::hidden() } else { progress::bytes(None) };
    let mut out = BufWriter::with_capacity(1 << 16, io::stdout().lock());
    let mut failed = 0;
    let mut first = None;
    for (text, number) in
        Objects::new(BufReader::with_capacity(1 << 16, bar.wrap_read(input))).zip(1_u64..)
    {
        let output = match text {
            Ok(ref text) => line::convert_object(catalogue, text),
            Err(error) if error.kind() == ErrorKind::InvalidData => {
                line::only_error(error.to_string())
            }
            Err(error) => return Err(about("standard input".as_ref())(error)),
        };
        if let Some(error) = output.error {
            failed += 1_u64;
            first.get_or_insert_with(|| format!("object {number}: {error}"));
        }
        if let Err(error) = output.line.write_line(&mut out).and_then(|()| out.flush()) {
            written(Err(error))?;
            break;
        }
        if strict && failed > 0 {
            break;
        }
    }
    Ok(first.map(|first| format!("{first}\nconvert: objects that cannot be converted: {failed}")))
}
