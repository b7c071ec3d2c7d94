//! Internal utilities shared by the commands, the broker binaries and the examples. Modules with
//! dependencies are feature-gated, so each binary builds only what it uses.

pub mod address;
#[cfg(feature = "colors")]
pub mod colors;
pub mod escape;
#[cfg(feature = "files")]
pub mod files;
pub mod hex;
#[cfg(feature = "nearest")]
pub mod nearest;
#[cfg(feature = "nodes")]
pub mod nodes;
pub mod program;
#[cfg(feature = "progress")]
pub mod progress;
pub mod secrets;
#[cfg(feature = "service")]
pub mod service;
#[cfg(feature = "settings")]
pub mod settings;
#[cfg(feature = "text")]
pub mod text;
