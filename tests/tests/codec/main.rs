//! Tests the derived codec: bytes, limits, errors, ownership, old versions.

mod attributes;
mod blocks;
mod boundaries;
mod bytes;
mod config_secrets;
#[path = "../../support/counting.rs"]
mod counting;
#[path = "../../support/encoding_checks.rs"]
mod encoding_checks;
mod error_texts;
#[path = "../../support/everything.rs"]
mod everything;
mod golden;
mod headers;
mod hostile;
#[path = "../../support/message.rs"]
mod message;
mod optimize_for;
mod properties;
#[path = "../../support/random.rs"]
mod random;
mod regressions;
mod secrets;
mod strictness;
mod strings;
mod tagged_fields;
mod zero_copy;

use counting::Counting;

#[global_allocator]
static ALLOCATOR: Counting = Counting;
