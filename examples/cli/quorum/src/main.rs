//! Entry point of the standalone `quorum` binary.

fn main() -> std::process::ExitCode {
    quorum::run(examples::program::parse())
}
