//! Converts Kafka messages between wire bytes and Kafka's JSON format. Each input line is a JSON
//! object, and is printed again with the result added under new keys.
//!
//! ```text
//! $ kafka-wire convert <<'END'
//! {"message":"EndQuorumEpochResponse","version":1,"hex":"004a01010902cafe"}
//! {"message":"EndQuorumEpochResponse","version":1,"json":{"errorCode":74,"topics":[]}}
//! END
//! {"message":"EndQuorumEpochResponse","version":1,"hex":"004a01010902cafe","json":{"errorCode":74,"topics":[]},"tags":[[9,"cafe"]],"again":"004a01010902cafe"}
//! {"message":"EndQuorumEpochResponse","version":1,"json":{"errorCode":74,"topics":[]},"hex":"004a0100"}
//! ```

mod line;
mod object;
mod tags;

use std::io::{self, BufReader, ErrorKind, IsTerminal as _, Write as _};
use std::process::ExitCode;

use examples_support::program::{about, complain, written};
use examples_support::progress::{self, ProgressBar};
use examples_support::{escape, text};

const DETAILS: &str = r#"Each line of standard input is an object with "message" and "version", and "hex" or "json".
  A line with "hex" gets "json" (the message as Kafka's JSON) and "again" (the re-encoded bytes).
  A line with "json", and "tags" if there are any, gets "hex" (the bytes).
  "tags" lists unknown tagged fields: [tag, "hex"], or [tag, "hex", "topics[0]"] in a nested struct.
  A line that cannot be converted gets "error", and processing continues.
These keys replace existing ones; all other keys are preserved. Hex may contain spaces.

Examples:
  echo '{"message":"HeartbeatResponse","version":0,"hex":"00 1b"}' | kafka-wire convert
  jq -c . indented.json | kafka-wire convert --strict

Limits: the bytes are a message's body, without size and header. The messages are those of
Kafka 4.4. One line at a time is in memory, and its JSON can nest 128 deep. Secrets are not hidden.

Exit status: 0 success; 1 reading or writing failed, or with --strict a line cannot be converted;
2 usage error"#;

/// Converts Kafka messages between bytes and Kafka's JSON, line by line
#[derive(Debug, clap::Parser)]
#[command(version, after_help = DETAILS)]
pub struct Args {
    /// Exit with 1 if any line cannot be converted
    #[arg(long)]
    strict: bool,
}

/// Converts the lines of standard input.
pub(crate) fn run(args: Args) -> ExitCode {
    match convert() {
        Ok(failed) if failed == 0 || !args.strict => return ExitCode::SUCCESS,
        Ok(failed) => complain(&format!("convert: lines that cannot be converted: {failed}")),
        Err(error) => complain(&format!("convert: {error}")),
    }
    ExitCode::FAILURE
}

/// Converts standard input, and returns the number of lines that failed.
fn convert() -> io::Result<usize> {
    let input = io::stdin().lock();
    let bar = if input.is_terminal() { ProgressBar::hidden() } else { progress::bytes(None) };
    let mut out = io::stdout().lock();
    let mut failed = 0;
    for line in text::Lines::new(BufReader::new(bar.wrap_read(input))) {
        let output = match line {
            Ok(line) if line.trim_ascii().is_empty() => continue,
            Ok(line) => line::convert_line(line.trim_ascii_end()),
            Err(error) if error.kind() == ErrorKind::InvalidData => Err(line::only_error(&error)),
            Err(error) => return Err(about("standard input".as_ref())(error)),
        };
        failed += usize::from(output.is_err());
        let (Ok(output) | Err(output)) = output;
        if let Err(error) = writeln!(out, "{}", escape::json(&output)) {
            return written(Err(error)).map(|()| failed);
        }
    }
    Ok(failed)
}
