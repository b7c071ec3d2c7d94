//! Progress bars, shown on standard error if it is a terminal.
//!
//! A bar disappears when it is dropped.

use std::io::{self, IsTerminal as _};

pub use indicatif::ProgressBar;
use indicatif::{ProgressDrawTarget, ProgressFinish, ProgressStyle};

/// Creates a progress bar that counts `total` steps and shows a message.
pub fn steps(total: u64) -> ProgressBar {
    bar(Some(total), "{bar:30} {pos}/{len} {wide_msg}")
}

/// Creates a progress bar for reading `total` bytes. It is hidden if standard output is a terminal,
/// because it would interleave with the output.
pub fn bytes(total: Option<u64>) -> ProgressBar {
    match total {
        _ if io::stdout().is_terminal() => ProgressBar::hidden(),
        Some(_) => bar(total, "{bar:30} {bytes}/{total_bytes}, {eta} left {wide_msg}"),
        None => bar(total, "{spinner} {bytes} {wide_msg}"),
    }
}

fn bar(total: Option<u64>, template: &str) -> ProgressBar {
    let style = ProgressStyle::with_template(template).expect("the templates above are valid");
    ProgressBar::with_draw_target(total, ProgressDrawTarget::stderr())
        .with_style(style)
        .with_finish(ProgressFinish::AndClear)
}
