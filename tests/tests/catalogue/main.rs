//! Tests all of Kafka's messages against bytes that Kafka wrote, traffic of real clients, and
//! Kafka's tables.

mod adapted_strategies;
mod api_table;
mod broken;
mod cases;
mod comments;
#[path = "../../support/counting.rs"]
mod counting;
mod definitions;
mod derived;
mod front_page;
mod generated_values;
mod header_versions;
mod headers;
mod lines;
mod logs;
#[path = "../../support/message.rs"]
mod message;
#[path = "../../support/random.rs"]
mod random;
mod record_framings;
mod released;
mod rename;
mod rename_logs;
mod traffic;
mod values;
mod vectors;

use counting::Counting;

#[global_allocator]
static ALLOCATOR: Counting = Counting;
