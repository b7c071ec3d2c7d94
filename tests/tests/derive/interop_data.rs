//! The files in `tests/data/domain_types`, which the interop check `generator` gives to Kafka.

use std::path::Path;

/// Asserts that the file `name` contains `text`. With `BLESS=1`, writes the file first.
#[track_caller]
pub(crate) fn assert_committed(name: &str, text: &str) {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("data/domain_types").join(name);
    if std::env::var_os("BLESS").is_some() {
        std::fs::write(&path, text).expect("a writable file");
    }
    assert_eq!(std::fs::read_to_string(path).expect("the file"), text, "BLESS=1 rewrites {name}");
}
