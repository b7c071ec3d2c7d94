//! Groups the failures of a run by their cause.

use std::cmp::Reverse;

use crate::outcome::{Failure, Outcome};

/// A failure cause and the checks that it affects.
pub(crate) struct Cause<'a> {
    /// The failure of the first affected check, which the report shows as an example of this cause.
    pub(crate) example: &'a Failure,
    pub(crate) outcomes: Vec<&'a Outcome>,
}

/// Groups the failed checks in `outcomes` by cause. The most frequent cause comes first.
pub(crate) fn causes<'a>(outcomes: impl Iterator<Item = &'a Outcome>) -> Vec<Cause<'a>> {
    let mut found: Vec<(_, Cause<'_>)> = Vec::new();
    for outcome in outcomes {
        let Some(failure) = outcome.failure() else { continue };
        let key = (failure.setup, pattern(&failure.text));
        match found.iter_mut().find(|(each, _)| *each == key) {
            Some((_, cause)) => cause.outcomes.push(outcome),
            None => found.push((key, Cause { example: failure, outcomes: vec![outcome] })),
        }
    }

    found.sort_by_key(|(_, cause)| Reverse(cause.outcomes.len()));
    found.into_iter().map(|(_, cause)| cause).collect()
}

/// Splits a failure message into words, and drops every word that contains a digit. This removes
/// the parts that vary between checks: indexes, versions, offsets, ids and generated names.
fn pattern(text: &str) -> Vec<&str> {
    let words = text.split(|each: char| !each.is_alphanumeric() && !matches!(each, '_' | '-'));
    words.filter(|word| !word.contains(|each: char| each.is_ascii_digit())).collect()
}
