//! The types of configs, and their legal values.

use std::fmt;

/// The values that a config can have.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Kind {
    Boolean,
    Int(i64, i64),
    Long(i64),
    Ratio,
    Text,
    Choice(&'static [&'static str]),
    /// A comma-separated list; if no values are given here, any are legal.
    List(&'static [&'static str]),
}

use Kind::{Boolean, Choice, Int, List, Long, Ratio, Text};

impl Kind {
    pub(crate) fn holds(self, value: &str) -> bool {
        let is_in = |least, most| value.parse().is_ok_and(|n: i64| (least..=most).contains(&n));
        match self {
            Boolean => ["true", "false"].iter().any(|is| value.eq_ignore_ascii_case(is)),
            Int(least, most) => is_in(least, most),
            Long(least) => is_in(least, i64::MAX),
            Ratio => value.parse().is_ok_and(|n| (0.0..=1.0).contains(&n)),
            Text => true,
            Choice(values) => values.contains(&value),
            List(values) => {
                let known = |item: &str| item.is_empty() || values.contains(&item.trim());
                values.is_empty() || value.split(',').all(known)
            }
        }
    }

    /// Kafka's number for the type.
    pub(crate) fn number(self) -> i8 {
        match self {
            Boolean => 1,
            Choice(_) | Text => 2,
            Int(..) => 3,
            Long(_) => 5,
            Ratio => 6,
            List(_) => 7,
        }
    }
}

impl fmt::Display for Kind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Boolean => f.write_str("true or false"),
            Int(least, most) => write!(f, "a number from {least} to {most}"),
            Long(least) => write!(f, "a number from {least} on"),
            Ratio => f.write_str("a number from 0 to 1"),
            Text => f.write_str("a text"),
            List([]) => f.write_str("a list"),
            Choice(values) => write!(f, "one of {}", values.join(", ")),
            List(values) => write!(f, "a list of {}", values.join(", ")),
        }
    }
}
