//! Entry point of the `kafka-wire` binary.

fn main() -> std::process::ExitCode {
    kafka_wire_cli::run()
}
