//! WebAssembly exports for calling [`pages::explain_text`] from a page.
//!
//! The page calls [`input`] to get a buffer, and writes its text there. It then calls [`explain`],
//! which returns the length of the resulting HTML. Finally, it reads the HTML from the address that
//! [`output`] returns.

use std::sync::{Mutex, MutexGuard, PoisonError};

static INPUT: Mutex<Vec<u8>> = Mutex::new(Vec::new());
static OUTPUT: Mutex<String> = Mutex::new(String::new());

/// Locks a mutex. There is one thread, so the lock is always free.
fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Allocates an input buffer of `length` bytes and returns its address. The page writes the text to
/// explain there.
#[unsafe(no_mangle)]
pub extern "C" fn input(length: usize) -> *mut u8 {
    let mut input = lock(&INPUT);
    input.clear();
    input.resize(length, 0);
    input.as_mut_ptr()
}

/// Decodes the text in the input buffer, renders the result as HTML, and returns the length of that
/// HTML in bytes.
#[unsafe(no_mangle)]
pub extern "C" fn explain() -> usize {
    let html = pages::explain_text(&String::from_utf8_lossy(&lock(&INPUT)));
    *lock(&OUTPUT) = html.into_string();
    lock(&OUTPUT).len()
}

/// Returns the address of the HTML that the last `explain` call produced.
#[unsafe(no_mangle)]
pub extern "C" fn output() -> *const u8 {
    lock(&OUTPUT).as_ptr()
}
