//! Tests the code of the repository's front page and of the first tutorial. These pages are outside
//! of the library's packages, so none of those can include them.

#![cfg_attr(all(doctest, feature = "broker"), doc = include_str!("../README.md"))]
#![cfg_attr(doctest, doc = include_str!("../docs/structs.md"))]

// Only tests use the broker, but a dev-dependency cannot be optional.
#[cfg(feature = "broker")]
use kafka_broker as _;
