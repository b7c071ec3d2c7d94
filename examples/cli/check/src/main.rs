//! Entry point of the standalone `check` binary.

fn main() -> std::process::ExitCode {
    check::run(examples::program::parse())
}
