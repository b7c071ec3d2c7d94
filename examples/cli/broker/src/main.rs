//! The program `broker`.

fn main() -> std::process::ExitCode {
    broker::run(examples::program::parse())
}
