//! Entry point of the standalone `explain` binary.

fn main() -> std::process::ExitCode {
    explain::run(examples::program::parse())
}
