//! Runs `proxy` as a program of its own.

fn main() -> std::process::ExitCode {
    proxy::run(examples::program::parse())
}
