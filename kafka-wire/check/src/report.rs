//! The results of a run, and their text.

use std::collections::BTreeMap;
use std::fmt;

use crate::rule::Rule;

/// The results of a run. `{}` prints the failures, the skips and a table by API; `{:#}` adds the
/// exchange of each failure.
#[derive(Debug, Clone)]
#[non_exhaustive]
#[must_use]
pub struct Report {
    /// One for each check, in the order of [`rules`](crate::rules()).
    pub outcomes: Vec<Outcome>,
}

/// The result of one check in all its versions.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct Outcome {
    /// The rule that was checked.
    pub rule: &'static Rule,
    /// Whether the broker keeps the rule.
    pub verdict: Verdict,
    /// The versions in which the check passed, ascending.
    pub passed: Vec<i16>,
    /// Whether the check is on the list of known differences.
    pub is_known: bool,
    /// The topics and groups that the check could not remove.
    pub leftovers: Vec<String>,
}

/// Whether a broker keeps a rule.
#[derive(Debug, Clone)]
pub enum Verdict {
    /// The check passed in each version in which it applies.
    Pass,
    /// The check failed in these versions, ascending.
    Fail(Vec<Failure>),
    /// The check does not apply, for this reason.
    Skip(String),
}

/// How a check failed in one version.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct Failure {
    /// The version of the rule's API.
    pub version: i16,
    /// The field with the expected and the found value, or what happened instead of an answer.
    pub text: String,
    /// The file and line of the expectation in this crate.
    pub source: String,
    /// The requests and responses up to the failure, one in each element.
    pub exchange: Vec<String>,
}

impl Report {
    /// Whether each failure is a known difference.
    #[must_use]
    pub fn is_ok(&self) -> bool {
        self.outcomes.iter().all(|each| each.is_known || !matches!(each.verdict, Verdict::Fail(_)))
    }

    /// Prints the report, for a test.
    ///
    /// # Panics
    /// Unless [`is_ok`](Self::is_ok).
    #[track_caller]
    pub fn assert_ok(&self) {
        assert!(self.is_ok(), "the broker differs from Kafka\n{self}");
        println!("{self}");
    }

    fn write_table(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut rows = BTreeMap::<&str, [usize; 4]>::new();
        let mut total = [0; 4];
        for outcome in &self.outcomes {
            for [pass, fail, known, skip] in
                [rows.entry(outcome.rule.api()).or_default(), &mut total]
            {
                match outcome.verdict {
                    Verdict::Pass => *pass += 1,
                    Verdict::Fail(_) if outcome.is_known => *known += 1,
                    Verdict::Fail(_) => *fail += 1,
                    Verdict::Skip(_) => *skip += 1,
                }
            }
        }

        write!(f, "{:<26}  pass  fail known  skip", "API")?;
        for (api, [pass, fail, known, skip]) in rows.into_iter().chain([("all", total)]) {
            write!(f, "\n{api:<26}{pass:>6}{fail:>6}{known:>6}{skip:>6}")?;
        }
        Ok(())
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut skips = BTreeMap::<&str, Vec<String>>::new();
        for outcome in &self.outcomes {
            let name = outcome.rule.name();
            if !outcome.leftovers.is_empty() {
                writeln!(f, "LEFT {name} could not remove {}", outcome.leftovers.join(", "))?;
            }
            match &outcome.verdict {
                Verdict::Pass if outcome.is_known => {
                    writeln!(f, "PASS {name} passes now; remove it from the known differences")?;
                }
                Verdict::Fail(failures) if !outcome.is_known || f.alternate() => {
                    write_failures(f, outcome, failures)?;
                }
                Verdict::Skip(reason) => skips.entry(reason).or_default().push(name),
                _ => {}
            }
        }

        for (reason, names) in skips {
            match names.as_slice() {
                [name] => writeln!(f, "SKIP {name}: {reason}")?,
                _ if f.alternate() => writeln!(f, "SKIP {}: {reason}", names.join(", "))?,
                _ => writeln!(f, "SKIP {} checks: {reason}", names.len())?,
            }
        }
        self.write_table(f)
    }
}

/// Shows the newest failure for all: the versions mostly fail alike.
fn write_failures(
    f: &mut fmt::Formatter<'_>,
    outcome: &Outcome,
    failures: &[Failure],
) -> fmt::Result {
    let Some(newest) = failures.last() else { return Ok(()) };
    let runs = failures.chunk_by(|older, newer| older.version + 1 == newer.version);
    let ranges = runs.filter_map(|run| match run {
        [only] => Some(format!("v{}", only.version)),
        [first, .., last] => Some(format!("v{} to v{}", first.version, last.version)),
        [] => None,
    });

    let label = if outcome.is_known { "KNOWN" } else { "FAIL" };
    writeln!(f, "{label} {} ({})", outcome.rule.name(), ranges.collect::<Vec<_>>().join(", "))?;
    writeln!(f, "     {}\n     {}", outcome.rule.sentence(), newest.text)?;
    if f.alternate() {
        writeln!(f, "     at {}", newest.source)?;
        for line in &newest.exchange {
            writeln!(f, "       {line}")?;
        }
    }
    writeln!(f)
}
