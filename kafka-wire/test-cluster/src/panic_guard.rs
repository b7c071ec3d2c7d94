//! Propagates panics from the cluster's thread to the test, and prints the transcript if the test
//! fails.

use std::cell::OnceCell;
use std::sync::{Arc, Once, OnceLock};
use std::{panic, thread};

use tokio::runtime::Handle;

use crate::transcript::Transcript;

/// Number of transcript lines printed when a test fails.
const LINES: usize = 40;

thread_local! {
    /// Where the panic hook records a panic. Initialized only on a cluster's thread.
    static RECORDER: OnceCell<PanicRecorder> = const { OnceCell::new() };
}

/// A drop guard that reports failures. It must be dropped after the cluster's thread has exited.
pub(crate) struct PanicGuard(PanicRecorder);

#[derive(Clone)]
struct PanicRecorder {
    transcript: Transcript,
    first_panic: Arc<OnceLock<String>>,
}

impl PanicGuard {
    /// Starts recording panics on the runtime's thread. Call this before spawning any other task.
    pub(crate) fn new(runtime: &Handle, transcript: &Transcript) -> Self {
        static HOOK: Once = Once::new();
        // A thread that panics cannot set a hook.
        if !thread::panicking() {
            HOOK.call_once(add_hook);
        }

        let recorder =
            PanicRecorder { transcript: transcript.clone(), first_panic: Arc::default() };
        let thread_recorder = recorder.clone();
        runtime.spawn(async { RECORDER.with(|cell| drop(cell.set(thread_recorder))) });
        Self(recorder)
    }
}

/// Installs a panic hook. Both tokio and the server catch panics, so only a hook sees them all.
fn add_hook() {
    let previous = panic::take_hook();
    panic::set_hook(Box::new(move |info| {
        let _ = RECORDER.try_with(|recorder| {
            if let Some(PanicRecorder { first_panic, .. }) = recorder.get() {
                first_panic.get_or_init(|| info.to_string());
            }
        });
        previous(info);
    }));
}

impl Drop for PanicGuard {
    fn drop(&mut self) {
        let first_panic = self.0.first_panic.get();
        if first_panic.is_some() || thread::panicking() {
            let lines = self.0.transcript.lines(LINES, |_| true);
            eprint!("Last lines of the cluster transcript:\n{lines}");
        }

        match first_panic {
            Some(text) if thread::panicking() => eprintln!("The cluster's thread {text}"),
            Some(text) => panic!("the cluster's thread {text}"),
            None => {}
        }
    }
}
