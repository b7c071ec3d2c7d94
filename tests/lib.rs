//! Tests the code of the repository's front page and of the first tutorial. These pages are outside
//! of the library's packages, so none of those can include them.

#![cfg(doctest)]
#![cfg_attr(feature = "broker", doc = include_str!("../README.md"))]
#![doc = include_str!("../docs/structs.md")]
