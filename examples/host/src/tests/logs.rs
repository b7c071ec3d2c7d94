//! Captures the log output of a single-threaded test.

use std::cell::RefCell;
use std::fmt;
use std::sync::Once;

use tracing::field::Field;
use tracing::span::{Attributes, Id, Record};
use tracing::{Event, Level, Metadata, Subscriber};

/// Starts capturing, and discards the lines that this thread has logged so far.
pub(crate) fn capture_logs() {
    static LISTEN: Once = Once::new();
    LISTEN.call_once(|| tracing::subscriber::set_global_default(Lines).unwrap());
    LINES.take();
}

/// The lines logged since [`capture_logs`] was called that begin with `start`.
pub(crate) fn logged(start: &str) -> Vec<String> {
    LINES.with_borrow(|lines| lines.iter().filter(|it| it.starts_with(start)).cloned().collect())
}

thread_local! {
    /// The log output of the test on this thread.
    static LINES: RefCell<Vec<String>> = const { RefCell::new(Vec::new()) };
}

struct Lines;

impl Subscriber for Lines {
    fn enabled(&self, metadata: &Metadata<'_>) -> bool {
        *metadata.level() <= Level::INFO
    }

    fn event(&self, event: &Event<'_>) {
        let mut words = vec![event.metadata().level().to_string()];
        event.record(&mut |_: &Field, value: &dyn fmt::Debug| words.push(format!("{value:?}")));
        LINES.with_borrow_mut(|lines| lines.push(words.join(" ")));
    }

    fn new_span(&self, _: &Attributes<'_>) -> Id {
        Id::from_u64(1)
    }

    fn record(&self, _: &Id, _: &Record<'_>) {}
    fn record_follows_from(&self, _: &Id, _: &Id) {}
    fn enter(&self, _: &Id) {}
    fn exit(&self, _: &Id) {}
}
