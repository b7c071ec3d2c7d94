//! Tests the store. `tests/interop` kills the program under real clients.
#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "tests fail by panicking")]

/// The files of `docs/brokers.md`.
mod guide {
    #[expect(dead_code, reason = "`main` needs a fixed port and a signal")]
    #[allow(unreachable_pub)]
    mod program;
}
mod restores;
mod secrets;
mod space;
mod store;
