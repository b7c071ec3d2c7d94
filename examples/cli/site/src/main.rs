//! Entry point of the standalone `site` binary.

fn main() -> std::process::ExitCode {
    site::run(examples::program::parse())
}
