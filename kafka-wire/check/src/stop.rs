//! Early exit from a check. It unwinds like a failed test, but does not invoke the panic hook.

use std::panic::{self, AssertUnwindSafe, Location};

pub(crate) enum Stop {
    /// The broker violated the rule.
    Wrong(String, &'static Location<'static>),
    /// The broker timed out.
    Late(String, &'static Location<'static>),
    /// The rule does not apply to this broker.
    Skip(String),
    /// The user interrupted the run.
    Interrupted,
}

impl Stop {
    pub(crate) fn raise(self) -> ! {
        panic::resume_unwind(Box::new(self))
    }
}

#[track_caller]
pub(crate) fn fail(text: String) -> ! {
    Stop::Wrong(text, Location::caller()).raise()
}

#[track_caller]
pub(crate) fn late(text: String) -> ! {
    Stop::Late(text, Location::caller()).raise()
}

pub(crate) fn skip(reason: &str) -> ! {
    Stop::Skip(reason.to_owned()).raise()
}

/// Runs `part`, and returns the `Stop` as an error if it exits early. Any other panic indicates a
/// bug in this crate, and fails only the current check.
pub(crate) fn catch(part: &mut dyn FnMut()) -> Result<(), Stop> {
    panic::catch_unwind(AssertUnwindSafe(part)).map_err(|payload| {
        match payload.downcast::<Stop>() {
            Ok(stop) => *stop,
            Err(_) => Stop::Wrong("the check itself panicked".to_owned(), Location::caller()),
        }
    })
}
