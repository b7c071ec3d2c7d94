//! Makes the Cargo that trybuild starts quiet; compiler messages still appear.
//!
//! trybuild copies the workspace's profiles into its own project, where Cargo would warn about each
//! `[profile.release.package]` entry. The entries cannot move to a Cargo config file, because
//! `cargo install --git` does not read one.

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    println!("cargo::rustc-env=CARGO_TERM_QUIET=true");
}
