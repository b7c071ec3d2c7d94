//! Entry point of the standalone `broker` binary.

fn main() -> std::process::ExitCode {
    broker::run(examples::program::parse())
}
