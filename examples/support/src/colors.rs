//! Terminal colors for hex dumps and field trees.

use std::env;
use std::fmt::Write as _;
use std::io::IsTerminal;

use anstyle::{AnsiColor, Style};
use kafka_wire::inspect::Part;

/// Text styles for standard output. All styles are plain if color is disabled.
#[derive(Debug, Clone, Copy)]
pub struct Colors {
    shown: bool,
}

impl Colors {
    /// Decides whether to use color. Color is enabled if `stdout` is a terminal that supports it,
    /// or if `CLICOLOR_FORCE` is set. `NO_COLOR` disables color in both cases.
    pub fn of(stdout: &impl IsTerminal) -> Self {
        let is_set =
            |name| env::var_os(name).is_some_and(|value| !value.is_empty() && value != "0");
        let is_dumb = env::var_os("TERM").is_some_and(|terminal| terminal == "dumb");
        let shown =
            !is_set("NO_COLOR") && (is_set("CLICOLOR_FORCE") || stdout.is_terminal() && !is_dumb);
        Self { shown }
    }

    /// The style of a heading.
    pub fn heading(self) -> Style {
        self.style(Style::new().bold())
    }

    /// The style of an error.
    pub fn error(self) -> Style {
        self.style(Style::new().bold().fg_color(Some(AnsiColor::Red.into())))
    }

    /// The style for a message part; `None` is for bytes outside any part.
    pub fn part(self, part: Option<Part>) -> Style {
        let color = match part {
            Some(Part::Frame) => AnsiColor::Magenta,
            Some(Part::Header) => AnsiColor::Cyan,
            Some(Part::Body) => AnsiColor::Green,
            Some(Part::TaggedFields) => AnsiColor::Yellow,
            _ => AnsiColor::Red,
        };
        self.style(Style::new().fg_color(Some(color.into())))
    }

    fn style(self, style: Style) -> Style {
        if self.shown { style } else { Style::new() }
    }
}

/// Appends to `line` whatever `push` adds, in `style`. A plain style skips the formatter, which
/// would cost more than a short text.
pub fn styled(line: &mut String, style: Style, push: impl FnOnce(&mut String)) {
    if style == Style::new() {
        return push(line);
    }
    _ = write!(line, "{style}");
    push(line);
    _ = write!(line, "{style:#}");
}
