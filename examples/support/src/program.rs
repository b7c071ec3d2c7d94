//! Argument parsing, exit codes and output helpers.
//!
//! Unlike `println!` and `eprintln!`, these functions do not panic if the reader has closed the pipe,
//! and they [escape] what they print.

use std::fmt::Display;
use std::io::{self, ErrorKind, Write as _};
use std::path::Path;
use std::process::ExitCode;

use crate::escape;

/// Parses the command-line arguments. Unlike clap's `Parser::parse`, it never prints PEM text, and
/// it exits with status 2 if the help text cannot be written.
#[cfg(feature = "arguments")]
pub fn parse<Args: clap::Parser>() -> Args {
    Args::try_parse().unwrap_or_else(|mut error| {
        // clap quotes the argument, which may be a private key.
        if let Err(hint) = crate::secrets::check_no_pem(&error.to_string()) {
            error = clap::Error::raw(error.kind(), format!("{hint}\n"));
        }
        if let Err(error) = written(error.print().and_then(|()| io::stdout().flush())) {
            complain(&format!("{}: {error}", Args::command().get_name()));
            std::process::exit(2);
        }
        std::process::exit(error.exit_code())
    })
}

/// Converts a result to an exit code: 0 for `Ok(true)`, 1 for `Ok(false)` and 2 for an error. An
/// error is also printed, prefixed with `name`.
pub fn exit_code(name: &str, result: Result<bool, impl Display>) -> ExitCode {
    match result {
        Ok(true) => ExitCode::SUCCESS,
        Ok(false) => ExitCode::from(1),
        Err(error) => {
            complain(&format!("{name}: {error}"));
            ExitCode::from(2)
        }
    }
}

/// Prints `lines` to standard output. Does nothing if the string is empty.
///
/// # Errors
/// Same as [`written`].
pub fn say(lines: &str) -> io::Result<()> {
    if lines.is_empty() {
        return Ok(());
    }
    let mut out = io::stdout().lock();
    written(writeln!(out, "{}", escape::lines(lines)).and_then(|()| out.flush()))
}

/// Prints lines on standard error.
pub fn complain(lines: &str) {
    let _ = writeln!(io::stderr(), "{}", escape::lines(lines));
}

/// Checks the result of writing and flushing standard output.
///
/// # Errors
/// If the write failed. A broken pipe is not an error, because a reader such as `head` may close
/// the pipe early.
pub fn written(result: io::Result<()>) -> io::Result<()> {
    match result {
        Err(error) if error.kind() == ErrorKind::BrokenPipe => Ok(()),
        result => result.map_err(about(Path::new("standard output"))),
    }
}

/// Returns a function that adds the name of a file to an error.
pub fn about(path: &Path) -> impl Fn(io::Error) -> io::Error {
    move |error| {
        let path = path.to_string_lossy();
        io::Error::new(error.kind(), format!("{}: {error}", escape::line(&path)))
    }
}

#[cfg(test)]
mod tests {
    use std::io::{Error, ErrorKind};

    use super::written;

    #[test]
    fn ignores_broken_pipe_but_reports_other_write_errors() {
        assert!(written(Err(ErrorKind::BrokenPipe.into())).is_ok());
        let error = written(Err(Error::other("full"))).expect_err("the output is lost");
        assert_eq!(error.to_string(), "standard output: full");
    }
}
