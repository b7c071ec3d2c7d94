//! Prometheus's text format, written in parts that wait for their reader.

use std::fmt::{self, Display, Write};
use std::mem;

use tokio::sync::mpsc;

/// The bytes of a part, apart from its last lines.
const PART: usize = 32 << 10;

/// The labels of a series, each with its name.
type Labels<'a> = &'a [(&'a str, &'a dyn Display)];

pub(crate) struct Text {
    unsent: String,
    /// The name of the metric that was begun last.
    metric: String,
    parts: mpsc::Sender<Part>,
}

/// A text that has no `End` is incomplete.
pub(crate) enum Part {
    Lines(String),
    End,
}

/// The text cannot be completed, usually because its reader has gone.
pub(crate) struct Abandoned;

/// Escapes the value of a label.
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

    /// Adds a series to the metric that was begun last.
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

    /// Adds whole metrics that have the format already.
    pub(super) fn add_lines(&mut self, lines: &str) {
        self.unsent.extend(lines.lines().flat_map(|line| [line, "\n"]));
    }

    /// Call this in each loop whose length clients decide.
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
