//! Regular expressions that match a whole name.

use kafka_wire::ErrorCode;

#[cfg(feature = "regex")]
#[derive(Debug, Clone)]
pub(crate) struct Pattern(regex_lite::Regex);

#[cfg(feature = "regex")]
impl Pattern {
    pub(crate) fn new(text: &str) -> Result<Self, ErrorCode> {
        // The size bounds the work for each name.
        let build = |text: &str| regex_lite::RegexBuilder::new(text).size_limit(1 << 20).build();
        // Alone first, because a text such as `a)(b` is valid only inside the group.
        let whole = build(text).and_then(|_| build(&format!("^(?:{text})$")));
        whole.map(Self).map_err(|_| ErrorCode::INVALID_REGULAR_EXPRESSION)
    }

    pub(crate) fn matches(&self, name: &str) -> bool {
        self.0.is_match(name)
    }
}

/// Without the feature `regex`, there are no patterns.
#[cfg(not(feature = "regex"))]
#[derive(Debug, Clone)]
pub(crate) enum Pattern {}

#[cfg(not(feature = "regex"))]
impl Pattern {
    pub(crate) fn new(_: &str) -> Result<Self, ErrorCode> {
        Err(ErrorCode::UNSUPPORTED_VERSION)
    }

    pub(crate) fn matches(&self, _: &str) -> bool {
        match *self {}
    }
}
