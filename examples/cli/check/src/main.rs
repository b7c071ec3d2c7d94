//! The program `check`.

fn main() -> std::process::ExitCode {
    check::run(examples::program::parse())
}
