//! Decodes and annotates Kafka protocol bytes.
//!
//! `kafka-wire explain 0000000e 0012 …`; see `--help`.
//!
//! `input.rs` and `text.rs` read the input. `raw_input.rs` shows plain bytes. For a packet capture,
//! `capture.rs` extracts the frames and `captured.rs` shows them. Each frame or message becomes a
//! `Subject`, which holds its decoded tree as a `View`. `page.rs`, `object.rs` and `html.rs` render
//! a `Subject` as text, JSON and HTML.

mod advice;
mod arguments;
mod capture;
mod captured;
mod html;
mod input;
mod object;
mod output;
mod page;
mod raw_input;
mod subject;
mod table;
mod text;
mod view;

use std::io::{self, ErrorKind};
use std::process::ExitCode;

use examples_support::program;

pub(crate) use arguments::Args;
use captured::CaptureOptions;
use input::{Input, Source};
use output::Output;
use view::Scope;

/// Runs the program.
pub(crate) fn run(args: Args) -> ExitCode {
    let result = match explain(&args) {
        Err(error) if error.kind() == ErrorKind::BrokenPipe => Ok(true),
        result => result,
    };
    program::exit_code("explain", result)
}

/// Reads, decodes and prints the input. Returns whether all of it decoded successfully.
fn explain(args: &Args) -> io::Result<bool> {
    let catalogue = args.schemas.load().map_err(io::Error::other)?;
    let capture_options =
        CaptureOptions { only: args.apis(catalogue).map_err(io::Error::other)?, list: args.list };
    let stated =
        (!args.guess).then(|| args.stated(catalogue)).transpose().map_err(io::Error::other)?;
    let source = Source::open(&args.input)?;
    let mut out = Output::new(args, &source)?;
    let scope = Scope::new(args, catalogue);
    let (input, note) = source.recognize(out.progress())?;
    if let Some(note) = note {
        out.error("", &note)?;
    }
    let is_whole = match (input, stated) {
        (Input::Packets(packets), _) => captured::show(packets, &capture_options, scope, &mut out)?,
        (Input::Bytes(bytes), Some(stated)) => raw_input::show(bytes, stated, &scope, &mut out)?,
        (Input::Bytes(bytes), None) => {
            raw_input::guesses::list(bytes, args.response, &scope, &mut out)?
        }
    };
    out.finish()?;
    Ok(is_whole)
}
