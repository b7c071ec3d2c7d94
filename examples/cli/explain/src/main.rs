//! The program `explain`.

fn main() -> std::process::ExitCode {
    explain::run(examples::program::parse())
}
