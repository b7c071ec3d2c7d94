//! The program; the library has its arguments and does the work.

fn main() -> std::process::ExitCode {
    evolution::run(examples::program::parse())
}
