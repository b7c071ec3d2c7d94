//! Entry point of the standalone `proxy` binary.

fn main() -> std::process::ExitCode {
    proxy::run(examples::program::parse())
}
