//! Entry point of the standalone `convert` binary.

fn main() -> std::process::ExitCode {
    convert::run(examples::program::parse())
}
