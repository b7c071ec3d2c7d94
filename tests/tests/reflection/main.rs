//! Tests what works with schemas alone: values, JSON, reference pages, and comparing schemas.

#[path = "../../support/counting.rs"]
mod counting;
#[path = "../../support/everything.rs"]
mod everything;
mod evolution;
mod generated_structs;
mod json;
mod limits;
mod matches_kafka;
mod older_versions;
mod paths;
#[path = "../../support/random.rs"]
mod random;
mod reference_page;
#[path = "../../support/rustc.rs"]
mod rustc;
mod stray_brackets;
mod terminal;
mod truncated_input;
mod values;

use counting::Counting;

#[global_allocator]
static ALLOCATOR: Counting = Counting;
