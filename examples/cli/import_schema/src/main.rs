//! The program; the library has its arguments and does the work.

fn main() -> std::process::ExitCode {
    import_schema::run(examples::program::parse())
}
