//! Streams the Prometheus text format in chunks, with backpressure.

use std::fmt::{self, Display, Write};
use std::mem;

use tokio::sync::mpsc;

/// A chunk is sent once it reaches this many bytes.
const PART: usize = 32 << 10;

/// The labels of a series, as name-value pairs.
type Labels<'a> = &'a [(&'a str, &'a dyn Display)];

pub(crate) struct Text {
    unsent: String,
    /// The name of the current metric.
    metric: String,
    parts: mpsc::Sender<Part>,
}

/// A chunk of output. A stream that closes without `End` is incomplete.
pub(crate) enum Part {
    Lines(String),
    End,
}

/// The output cannot be completed, usually because the scraper has disconnected.
pub(crate) struct Abandoned;

/// A writer that escapes a Prometheus label value.
struct Escaped<'a>(&'a mut String);

impl Text {
    pub(crate) fn new() -> (Self, mpsc::Receiver<Part>) {
        let (parts, reader) = mpsc::channel(1);
        (Self { unsent: String::new(), metric: String::new(), parts }, reader)
    }

    pub(super) fn gauge(&mut self, name: &str, help: &str) -> &mut Self {
        self.begin("gauge", name, help)
    }

    pub(super) fn counter(&mut self, name: &str, help: &str) -> &mut Self {
        self.begin("counter", name, help)
    }

    pub(super) fn histogram(&mut self, name: &str, help: &str) -> &mut Self {
        self.begin("histogram", name, help)
    }

    /// Adds a series to the current metric.
    pub(super) fn add(&mut self, labels: Labels<'_>, value: impl Display) {
        self.add_part("", labels, value);
    }

    /// Same as [`add`](Self::add), for a series whose name has a suffix, as in a histogram.
    pub(super) fn add_part(&mut self, suffix: &str, labels: Labels<'_>, value: impl Display) {
        // Writing to a string cannot fail.
        let line = &mut self.unsent;
        let _ = write!(line, "{}{suffix}", self.metric);
        for (index, (name, value)) in labels.iter().enumerate() {
            let _ = write!(line, "{}{name}=\"", if index == 0 { '{' } else { ',' });
            let _ = write!(Escaped(line), "{value}");
            line.push('"');
        }
        if !labels.is_empty() {
            line.push('}');
        }
        let _ = writeln!(line, " {value}");
    }

    /// Adds complete, preformatted metrics.
    pub(super) fn add_lines(&mut self, lines: &str) {
        self.unsent.extend(lines.lines().flat_map(|line| [line, "\n"]));
    }

    /// Sends the buffered text once it has reached the chunk size. Call this in every loop whose
    /// number of iterations depends on clients, such as a loop over topics.
    pub(super) async fn send_if_full(&mut self) -> Result<(), Abandoned> {
        if self.unsent.len() < PART { Ok(()) } else { self.send().await }
    }

    pub(super) async fn finish(mut self) -> Result<(), Abandoned> {
        self.send().await?;
        self.parts.send(Part::End).await.map_err(|_| Abandoned)
    }

    fn begin(&mut self, kind: &str, name: &str, help: &str) -> &mut Self {
        let _ = writeln!(self.unsent, "# HELP {name} {help}\n# TYPE {name} {kind}");
        name.clone_into(&mut self.metric);
        self
    }

    async fn send(&mut self) -> Result<(), Abandoned> {
        self.parts.send(Part::Lines(mem::take(&mut self.unsent))).await.map_err(|_| Abandoned)
    }
}

impl Write for Escaped<'_> {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        for char in text.chars() {
            match char {
                '\n' => self.0.push_str(r"\n"),
                '"' | '\\' => self.0.extend(['\\', char]),
                _ => self.0.push(char),
            }
        }
        Ok(())
    }
}
