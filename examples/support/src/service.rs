//! Server utilities: shutdown signals and non-blocking logging.

use std::fmt::Display;
use std::io::{self, IsTerminal, Write};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use std::{env, mem, thread};

#[cfg(unix)]
use tokio::signal::unix::{Signal, SignalKind, signal};
use tracing::Level;
use tracing_subscriber::filter::{LevelFilter, Targets};
use tracing_subscriber::prelude::*;

/// Maximum number of buffered log bytes.
const BACKLOG: usize = 1 << 20;
/// How long shutdown waits for the log to be flushed.
const FLUSH_TIMEOUT: Duration = Duration::from_secs(1);

/// Shutdown signals: SIGINT and SIGTERM, or Ctrl-C on Windows. On Linux this includes SIGHUP,
/// unless it was ignored at startup, as under `nohup`.
#[derive(Debug)]
pub struct Signals {
    #[cfg(unix)]
    signals: (Signal, Signal),
    #[cfg(unix)]
    hangup: Option<Signal>,
    #[cfg(windows)]
    ctrl_c: tokio::signal::windows::CtrlC,
}

impl Signals {
    /// Installs the signal handlers. Must be called inside a tokio runtime.
    ///
    /// # Errors
    /// If a handler cannot be installed.
    pub fn new() -> io::Result<Self> {
        Ok(Self {
            #[cfg(unix)]
            signals: (signal(SignalKind::interrupt())?, signal(SignalKind::terminate())?),
            #[cfg(unix)]
            hangup: may_catch_hangup().then(|| signal(SignalKind::hangup())).transpose()?,
            #[cfg(windows)]
            ctrl_c: tokio::signal::windows::ctrl_c()?,
        })
    }

    /// Waits for the next signal.
    pub async fn next(&mut self) {
        #[cfg(unix)]
        tokio::select! {
            _ = self.signals.0.recv() => {}
            _ = self.signals.1.recv() => {}
            Some(()) = async { self.hangup.as_mut()?.recv().await } => {}
        }
        #[cfg(windows)]
        self.ctrl_c.recv().await;
    }
}

/// Whether a SIGHUP handler may be installed. Returns `false` if the process was started with
/// SIGHUP ignored, as under `nohup`, because a handler would undo that. Also returns `false` if
/// this cannot be determined: only Linux exposes the information without `unsafe`.
#[cfg(unix)]
fn may_catch_hangup() -> bool {
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let mask = status.lines().find_map(|line| line.strip_prefix("SigIgn:"));
    // SIGHUP is the lowest bit.
    mask.and_then(|mask| u128::from_str_radix(mask.trim(), 16).ok())
        .is_some_and(|bits| bits & 1 == 0)
}

/// A non-blocking log writer. A dedicated thread writes the lines, so a full pipe never delays a
/// request. While 1 MiB is buffered, further lines are dropped and counted.
#[derive(Debug, Clone)]
pub struct Log(Arc<(Mutex<Backlog>, Condvar)>);

#[derive(Debug, Default)]
struct Backlog {
    bytes: Vec<u8>,
    dropped: usize,
    is_writing: bool,
    /// The first write error.
    error: Option<io::Error>,
}

impl Log {
    /// Starts the thread that writes to `output`. It runs until the program ends.
    pub fn new(mut output: impl Write + Send + 'static) -> Self {
        let log = Self(Arc::default());
        let shared = log.clone();
        thread::spawn(move || {
            loop {
                let (bytes, dropped) = shared.take();
                let written = output.write_all(&bytes).and_then(|()| output.flush());
                if dropped > 0 {
                    // Report this on standard error, because the output may be JSON.
                    let _ = writeln!(
                        io::stderr(),
                        "{dropped} log lines dropped: the reader is too slow"
                    );
                }
                let mut backlog = shared.backlog();
                backlog.error = backlog.error.take().or_else(|| written.err());
                backlog.is_writing = false;
                shared.0.1.notify_all();
            }
        });
        log
    }

    /// Appends a line without blocking.
    pub fn line(&self, line: impl Display) {
        self.push(format!("{line}\n").as_bytes());
    }

    /// Waits up to one second for all lines to be written.
    ///
    /// # Errors
    /// If a write has failed, unless the reader had closed the pipe.
    pub fn finish(&self) -> io::Result<()> {
        let is_busy = |backlog: &mut Backlog| backlog.is_writing || !backlog.bytes.is_empty();
        let waited = self.0.1.wait_timeout_while(self.backlog(), FLUSH_TIMEOUT, is_busy);
        let error = waited.unwrap_or_else(PoisonError::into_inner).0.error.take();
        error.filter(|error| error.kind() != io::ErrorKind::BrokenPipe).map_or(Ok(()), Err)
    }

    fn push(&self, line: &[u8]) {
        let mut backlog = self.backlog();
        match backlog.bytes.len() < BACKLOG {
            true => backlog.bytes.extend_from_slice(line),
            false => backlog.dropped += 1,
        }
        if !backlog.is_writing {
            self.0.1.notify_all();
        }
    }

    /// Blocks until there are buffered lines, and takes them. Also returns how many later lines
    /// were dropped because the buffer was full.
    fn take(&self) -> (Vec<u8>, usize) {
        let waited = self.0.1.wait_while(self.backlog(), |backlog| backlog.bytes.is_empty());
        let mut backlog = waited.unwrap_or_else(PoisonError::into_inner);
        backlog.is_writing = true;
        (mem::take(&mut backlog.bytes), mem::take(&mut backlog.dropped))
    }

    fn backlog(&self) -> MutexGuard<'_, Backlog> {
        self.0.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Never blocks. If the buffer is full, a write is dropped entirely, never in part.
impl Write for Log {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        self.push(line);
        Ok(line.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// Installs a `tracing` subscriber that writes events at `level` or more severe to standard error,
/// through a [`Log`].
pub fn trace_to_stderr(level: Level) -> Log {
    trace_to_stderr_except(level, &[])
}

/// Like [`trace_to_stderr`], but logs only warnings and errors from the crates in `quiet`.
pub fn trace_to_stderr_except(level: Level, quiet: &[&str]) -> Log {
    let quiet = quiet.iter().map(|name| (*name, level.min(Level::WARN)));
    trace(Targets::new().with_default(level).with_targets(quiet))
}

/// Same as [`trace_to_stderr`], but `RUST_LOG` can set other levels, as in `warn,kafka_broker=debug`.
pub fn trace_as_asked(level: Level) -> Log {
    let defaults = Targets::new().with_default(level);
    let requested = env::var("RUST_LOG").ok().filter(|text| !text.is_empty());
    match requested.map_or_else(|| Ok(Targets::new()), |text| text.parse()) {
        Ok(requested) if requested.default_level().is_some() => trace(requested),
        Ok(requested) => trace(defaults.with_targets(requested)),
        Err(error) => {
            let log = trace(defaults);
            tracing::warn!(%error, "ignoring invalid RUST_LOG; expected LEVEL or TARGET=LEVEL");
            log
        }
    }
}

fn trace(targets: Targets) -> Log {
    let log = Log::new(io::stderr());
    let writer = log.clone();
    let subscriber = tracing_subscriber::fmt()
        .with_max_level(LevelFilter::TRACE)
        .with_writer(move || writer.clone())
        .with_ansi(io::stderr().is_terminal());
    // Keep any subscriber that an embedding application has installed.
    let _ = subscriber.finish().with(targets).try_init();
    log
}

#[cfg(test)]
mod tests {
    use std::io::{BufRead, BufReader, pipe};

    use super::*;

    #[test]
    fn log_drops_whole_lines_instead_of_blocking_on_full_pipe() {
        let (reader, writer) = pipe().expect("a pipe");
        let log = Log::new(writer);
        (0..4000).for_each(|number| log.line(format_args!("{number:01000}")));
        assert!(log.backlog().dropped > 0);
        let lines = BufReader::new(reader).lines().take(1000);
        let numbers = lines.map(|line| line.expect("a line").parse::<usize>().expect("a number"));
        assert!(numbers.eq(0..1000));
        log.finish().expect("a closed pipe is no error");
    }

    #[test]
    fn log_finish_returns_earlier_write_error() {
        let log = Log::new(io::Cursor::new([0; 4]));
        log.line("too long");
        drop(log.0.1.wait_while(log.backlog(), |backlog| backlog.error.is_none()));
        assert_eq!(log.finish().map_err(|error| error.kind()), Err(io::ErrorKind::WriteZero));
    }
}
