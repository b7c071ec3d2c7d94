//! Why a Rust type rejects a value that is valid on the wire, or the reverse.

use alloc::boxed::Box;
use alloc::string::String;
use core::fmt::{self, Write as _};

/// The maximum length of a reason in bytes. A reason may quote input of any length.
const MAX_REASON: usize = 256;

/// The content of a `Conversion` error.
#[derive(Debug)]
pub struct Rejection {
    pub(super) problem: &'static str,
    pub(super) reason: Option<Box<str>>,
}

impl Rejection {
    /// Creates a rejection with a `reason`, which is truncated and escaped for logs.
    #[cold]
    pub(crate) fn because(problem: &'static str, reason: &dyn fmt::Display) -> Self {
        let mut line = Line(String::new());
        if write!(line, "{reason}").is_err() {
            line.0.push('…');
        }
        Self { problem, reason: (!line.0.is_empty()).then(|| line.0.into()) }
    }
}

impl From<&'static str> for Rejection {
    #[inline(always)]
    fn from(problem: &'static str) -> Self {
        Self { problem, reason: None }
    }
}

/// One line of printable text. Writing fails when the line is full.
struct Line(String);

impl fmt::Write for Line {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        for letter in text.chars() {
            let before = self.0.len();
            match letter {
                '\'' | '"' | '\\' => self.0.push(letter),
                _ => self.0.extend(letter.escape_debug()),
            }
            if self.0.len() > MAX_REASON {
                self.0.truncate(before);
                return Err(fmt::Error);
            }
        }
        Ok(())
    }
}
