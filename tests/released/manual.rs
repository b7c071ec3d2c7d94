//! The code of the newest release's manual. `manual.py` copies this file into that release, so the
//! paths are the release's.

/// Pages whose examples are complete. rustdoc compiles and runs them.
#[cfg(doctest)]
mod pages {
    #[doc = include_str!("README.md")]
    mod front_page {}
    #[doc = include_str!("docs/structs.md")]
    mod structs {}
    #[doc = include_str!("docs/compile-fail-tests.md")]
    mod compile_fail_tests {}
    #[doc = include_str!("kafka-derive/ATTRIBUTES.md")]
    mod attributes {}
    #[doc = include_str!("kafka-wire/README.md")]
    mod library {}
    #[doc = include_str!("kafka-wire/docs/from_kafka_protocol.md")]
    mod from_kafka_protocol {}
    #[doc = include_str!("kafka-wire/docs/from_serde.md")]
    mod from_serde {}
    #[doc = include_str!("kafka-wire/docs/gateways.md")]
    mod gateways {}
    #[doc = include_str!("kafka-wire/docs/kraft_and_logs.md")]
    mod kraft_and_logs {}
    #[doc = include_str!("kafka-wire/broker/README.md")]
    mod broker {}
    #[doc = include_str!("kafka-wire/check/README.md")]
    mod check {}
    #[doc = include_str!("kafka-wire/test-cluster/README.md")]
    mod test_cluster {}
}

// The other pages quote these files.

#[cfg(test)]
#[path = "tests/tests/catalogue/front_page.rs"]
mod front_page;

#[cfg(test)]
#[path = "tests/tests/connections/serde_support/guide.rs"]
mod serde_guide;

#[cfg(test)]
#[path = "examples/sqlite_broker/tests/all/guide"]
mod broker_tutorial {
    mod program;
}

#[cfg(test)]
#[path = "kafka-wire/broker/tests/broker/guide"]
mod broker_recipes {
    mod copier;
    mod status;
}

#[cfg(test)]
#[path = "tests/server/tests/server"]
mod server_guides {
    mod guide;
    pub(crate) mod support;
    mod tls;
    #[path = "guide/tls.rs"]
    mod tls_recipe;
}

#[cfg(test)]
use server_guides::support;
