//! Runs `quorum` as a program of its own.

fn main() -> std::process::ExitCode {
    quorum::run(examples::program::parse())
}
