//! Parses config values.

use std::fmt::{self, Display};
use std::ops::RangeInclusive;
use std::str::FromStr;

/// The error returned for an invalid config value.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ConfigError {
    name: String,
    value: String,
    expected: String,
}

impl ConfigError {
    pub(crate) fn new(name: &str, value: &str, expected: impl Display) -> Self {
        Self { name: name.to_owned(), value: value.to_owned(), expected: expected.to_string() }
    }
}

impl Display for ConfigError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: expected {}, found {:?}", self.name, self.expected, self.value)
    }
}

impl std::error::Error for ConfigError {}

/// Parses the value of the setting `name` as a number in `range`.
pub(crate) fn parse<N>(name: &str, value: &str, range: RangeInclusive<N>) -> Result<N, ConfigError>
where
    N: FromStr + PartialOrd + Display,
{
    value.trim().parse().ok().filter(|number| range.contains(number)).ok_or_else(|| {
        let expected = format!("a number from {} to {}", range.start(), range.end());
        ConfigError::new(name, value, expected)
    })
}
