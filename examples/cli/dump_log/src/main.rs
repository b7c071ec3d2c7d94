//! Entry point of the standalone `dump_log` binary.

fn main() -> std::process::ExitCode {
    dump_log::run(examples::program::parse())
}
