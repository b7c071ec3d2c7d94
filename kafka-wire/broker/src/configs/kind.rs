//! Config types and value constraints.

use std::collections::HashSet;

use super::offset_reset::OffsetReset;

/// The upper bound for a config that is limited only by its integer type.
pub(super) const MAX: i64 = i64::MAX;

/// A config type. The discriminants are the wire values.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Kind {
    Boolean = 1,
    Text = 2,
    Int = 3,
    Short = 4,
    Long = 5,
    Double = 6,
    List = 7,
    Class = 8,
    Password = 9,
}

/// A constraint on a config's value.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Rule {
    Any,
    /// Integers in one of these inclusive ranges.
    In(&'static [(i64, i64)]),
    Between(f64, f64),
    OneOf(&'static [&'static str]),
    AnyCase(&'static [&'static str]),
    /// A list whose items must be among the given values. Duplicate items are removed. If no values
    /// are given, any non-empty item is allowed.
    SetOf(&'static [&'static str]),
    /// `*`, or a list of `PARTITION:NODE`.
    Replicas,
    /// A share group offset reset policy.
    Reset,
}

impl Kind {
    /// Normalizes a value as Kafka does. Returns `None` if it is invalid.
    pub(super) fn parse(self, rule: Rule, written: &str) -> Option<String> {
        let text = trim(written);
        match self {
            Self::Boolean => text.to_ascii_lowercase().parse().ok().map(|is: bool| is.to_string()),
            Self::Short | Self::Int | Self::Long => {
                let number: i64 = text.parse().ok()?;
                let is_legal = self.ranges(rule).any(|(from, to)| (from..=to).contains(&number));
                is_legal.then(|| number.to_string())
            }
            Self::Double => double(rule, text),
            Self::List => list(rule, text),
            Self::Text | Self::Class | Self::Password => {
                let is_legal = match rule {
                    Rule::OneOf(values) => values.contains(&text),
                    Rule::AnyCase(values) => {
                        values.iter().any(|value| value.eq_ignore_ascii_case(text))
                    }
                    Rule::Reset => OffsetReset::parse(text).is_some(),
                    _ => true,
                };
                is_legal.then(|| text.into())
            }
        }
    }

    /// Describes the valid values, for error messages.
    pub(super) fn expected(self, rule: Rule) -> String {
        match (self, rule) {
            (Self::Boolean, _) => "true or false".into(),
            (Self::Short | Self::Int | Self::Long, _) => {
                let ranges = self.ranges(rule).map(|(from, to)| format!("from {from} to {to}"));
                format!("a number {}", ranges.collect::<Vec<_>>().join(" or "))
            }
            (_, Rule::Between(from, to)) => format!("a number from {from} to {to}"),
            (Self::Double, _) => "a number".into(),
            (_, Rule::OneOf(values) | Rule::AnyCase(values)) => {
                format!("one of {}", values.join(", "))
            }
            (_, Rule::SetOf(values @ [_, ..])) => format!("a list of {}", values.join(", ")),
            (_, Rule::Replicas) => "* or a list of PARTITION:NODE".into(),
            (_, Rule::Reset) => "earliest, latest or a duration such as by_duration:PT1H".into(),
            _ => "a list without empty items".into(),
        }
    }

    fn ranges(self, rule: Rule) -> impl Iterator<Item = (i64, i64)> {
        let (min, max) = match self {
            Self::Short => (i16::MIN.into(), i16::MAX.into()),
            Self::Int => (i32::MIN.into(), i32::MAX.into()),
            _ => (i64::MIN, MAX),
        };
        let ranges = if let Rule::In(ranges) = rule { ranges } else { &[(i64::MIN, MAX)] };
        ranges.iter().map(move |(from, to)| (min.max(*from), max.min(*to)))
    }
}

/// Trims whitespace and control characters, like Java's `String.trim`.
pub(super) fn trim(text: &str) -> &str {
    text.trim_matches(|char| char <= ' ')
}

/// Parses and formats a double as Java does.
fn double(rule: Rule, text: &str) -> Option<String> {
    let number: f64 = match text.trim_start_matches(['+', '-']) {
        "NaN" | "Infinity" => text.parse().ok()?,
        _ if text.contains(['n', 'N']) => return None,
        _ => text.trim_suffix(['d', 'D', 'f', 'F']).parse().ok()?,
    };
    if matches!(rule, Rule::Between(from, to) if number < from || number > to) {
        return None;
    }

    if !number.is_finite() || number == 0.0 || (1e-3..1e7).contains(&number.abs()) {
        return Some(format!("{number:?}").replace("inf", "Infinity"));
    }
    let text = format!("{number:E}");
    Some(if text.contains('.') { text } else { text.replace('E', ".0E") })
}

fn list(rule: Rule, text: &str) -> Option<String> {
    let mut items: Vec<_> = text.split(',').map(trim).filter(|_| !text.is_empty()).collect();
    let is_number = |text: &str| !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
    let is_replica = |item: &str| {
        item.split_once(':')
            .is_some_and(|(partition, node)| is_number(partition) && is_number(node))
    };

    let is_legal = match rule {
        Rule::SetOf(values) => {
            let mut seen = HashSet::new();
            items.retain(|item| seen.insert(*item));
            items
                .iter()
                .all(|item| !item.is_empty() && (values.is_empty() || values.contains(item)))
        }
        Rule::Replicas => {
            items.concat() == "*" || items.iter().all(|item| item.is_empty() || is_replica(item))
        }
        _ => true,
    };
    is_legal.then(|| items.join(","))
}
