//! The binary's entry point. The library defines the arguments and the logic.

fn main() -> std::process::ExitCode {
    import_schema::run(examples::program::parse())
}
