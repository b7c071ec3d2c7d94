//! Runs Kafka's JSON converters in a JVM, which needs the jars that `tests/interop/setup` installs.

use std::io::{BufRead, BufReader, Write};
use std::process::{Child, ChildStdout, Command, Stdio};

const PACKAGE: &str = env!("CARGO_MANIFEST_DIR");

pub struct Converters {
    java: Child,
    output: BufReader<ChildStdout>,
}

impl Converters {
    pub fn start() -> Self {
        let cache = std::env::var("INTEROP_CACHE")
            .unwrap_or_else(|_| format!("{PACKAGE}/../../../target/interop"));
        let mut java = Command::new("java")
            // Kafka's scripts select G1. Only the converting thread is timed, not the collector.
            .args(["-XX:+UseG1GC", "-Xms1g", "-XX:+AlwaysPreTouch", "-cp"])
            .args([format!("{cache}/lib/*"), format!("{PACKAGE}/JsonConverters.java")])
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .expect("Java is installed");
        let output = BufReader::new(java.stdout.take().unwrap());
        Self { java, output }
    }

    /// Selects a message, and returns Kafka's JSON for it.
    pub fn select(&mut self, name: &str, version: i16, bytes: &[u8]) -> String {
        let hex: String = bytes.iter().map(|byte| format!("{byte:02x}")).collect();
        self.ask(&format!("message {name} {version} {hex}"))
    }

    /// Converts the message "to" or "from" text `iters` times. Returns the CPU time in nanoseconds.
    pub fn time(&mut self, direction: &str, iters: u64) -> u64 {
        self.ask(&format!("{direction} {iters}")).parse().unwrap()
    }

    fn ask(&mut self, command: &str) -> String {
        writeln!(self.java.stdin.as_mut().unwrap(), "{command}").unwrap();
        (&mut self.output).lines().next().expect("the JVM responds").unwrap()
    }
}

impl Drop for Converters {
    fn drop(&mut self) {
        // This closes the JVM's input first, which ends it.
        self.java.wait().unwrap();
    }
}
