//! Tests `kafka-wire broker`.

mod program;
mod settings;
