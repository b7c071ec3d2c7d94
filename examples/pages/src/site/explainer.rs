//! Builds the script for the pages' interactive decoder.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;

/// JavaScript that calls the WebAssembly.
const CALLS: &str = include_str!("../assets/explainer.js");

/// Returns a classic (non-module) script that embeds the WebAssembly as base64. This is necessary
/// because a page opened from disk cannot load JavaScript modules or fetch other files.
pub(super) fn script(wasm: &[u8]) -> String {
    let mut script = String::from("window.kafkaExplainer='");
    STANDARD.encode_string(wasm, &mut script);
    script.push_str("';\n");
    script.push_str(CALLS);
    script
}
