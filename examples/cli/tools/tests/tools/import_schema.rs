//! Tests the importer: its program, Kafka's rules, and that its output compiles.

mod borrowed;
mod docs;
mod edits;
mod escaping;
mod files;
mod forks;
mod generator_conformance;
mod header_versions;
mod hostile;
mod interrupted;
mod markers;
mod program;
mod release;
mod round_trip;
mod rules;
mod support;
