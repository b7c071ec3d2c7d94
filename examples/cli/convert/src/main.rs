//! The program; the library has its arguments and does the work.

fn main() -> std::process::ExitCode {
    convert::run(examples::program::parse())
}
