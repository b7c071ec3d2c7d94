//! The binary's entry point. The library defines the arguments and the logic.

fn main() -> std::process::ExitCode {
    evolution::run(examples::program::parse())
}
