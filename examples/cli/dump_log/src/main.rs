//! Runs `dump_log` as a program of its own.

fn main() -> std::process::ExitCode {
    dump_log::run(examples::program::parse())
}
