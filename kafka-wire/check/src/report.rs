//! Collects and formats the results of a run.

use std::collections::BTreeMap;
use std::fmt;

use crate::causes::{Cause, causes};
use crate::outcome::{Failure, Outcome, Verdict};

/// The results of a run. `{}` prints the violated rules, skipped checks, failures by cause and a
/// summary per area. `{:#}` adds the requests and responses of each failure.
#[derive(Debug, Clone)]
#[non_exhaustive]
#[must_use]
pub struct Report {
    /// One outcome per check, in the order of [`rules`](crate::rules()).
    pub outcomes: Vec<Outcome>,
}

impl Report {
    /// Returns `true` if there are no failures other than known differences.
    ///
    /// A skipped check is not a failure, so this can be `true` even if the user has no permissions.
    #[must_use]
    pub fn is_ok(&self) -> bool {
        self.outcomes.iter().all(|each| each.is_known || !matches!(each.verdict, Verdict::Fail(_)))
    }

    /// Asserts that the run succeeded, and prints the report.
    ///
    /// # Panics
    /// Panics if [`is_ok`](Self::is_ok) returns `false`.
    #[track_caller]
    pub fn assert_ok(&self) {
        assert!(self.is_ok(), "the broker differs from Kafka\n{self}");
        println!("{self}");
    }

    /// Iterates over the failed checks and their failures, excluding known differences.
    fn unexpected(&self) -> impl Iterator<Item = (&Outcome, &Failure)> {
        let unknown = self.outcomes.iter().filter(|outcome| !outcome.is_known);
        unknown.filter_map(|outcome| Some((outcome, outcome.failure()?)))
    }

    fn write_skips(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut skips = BTreeMap::<&str, Vec<String>>::new();
        for outcome in &self.outcomes {
            if let Verdict::Skip(reason) = &outcome.verdict {
                skips.entry(reason).or_default().push(outcome.rule.name());
            }
        }

        for (reason, names) in &skips {
            match names.as_slice() {
                [name] => writeln!(f, "SKIP {name}: {reason}")?,
                _ if f.alternate() => writeln!(f, "SKIP {}: {reason}", names.join(", "))?,
                _ => writeln!(f, "SKIP {} checks: {reason}", names.len())?,
            }
        }
        if skips.is_empty() { Ok(()) } else { writeln!(f) }
    }

    fn write_causes(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let causes = causes(self.unexpected().map(|(outcome, _)| outcome));
        if causes.is_empty() {
            return Ok(());
        }

        writeln!(f, "Failures by cause")?;
        for cause in &causes {
            write_cause(f, cause)?;
        }
        writeln!(f)
    }

    fn write_hints(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let late = self.unexpected().filter(|(_, failure)| failure.is_timeout).count();
        if late > 0 {
            let hint = "If the broker is only slow, raise --timeout or lower --jobs.";
            writeln!(f, "{late} of the failed checks timed out. {hint}\n")?;
        }

        let broken = self.unexpected().filter(|(_, failure)| failure.setup.is_none());
        let newer = broken.filter(|(outcome, _)| outcome.rule.since().is_some()).count();
        if newer > 0 {
            let hint = "To test against an older release, pass --kafka.";
            writeln!(f, "Older Kafka releases also fail {newer} of these checks. {hint}\n")?;
        }
        Ok(())
    }

    fn write_table(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:<18}  pass  fail blocked known  skip", "area")?;
        for outcomes in self.outcomes.chunk_by(|one, next| one.rule.area() == next.rule.area()) {
            write_row(f, outcomes.first().map_or("", |first| first.rule.area()), outcomes)?;
        }
        write_row(f, "all", &self.outcomes)
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for outcome in &self.outcomes {
            write_outcome(f, outcome)?;
        }
        self.write_skips(f)?;
        self.write_causes(f)?;
        self.write_hints(f)?;
        self.write_table(f)
    }
}

fn write_outcome(f: &mut fmt::Formatter<'_>, outcome: &Outcome) -> fmt::Result {
    let name = outcome.rule.name();
    if !outcome.leftovers.is_empty() {
        writeln!(f, "LEFT {name} could not remove {}", outcome.leftovers.join(", "))?;
    }
    if outcome.is_known && matches!(outcome.verdict, Verdict::Pass) {
        writeln!(f, "PASS {name} passes now; remove it from the known differences")?;
    }

    // A failed setup step is shown once, among the causes.
    let label = match outcome.failure() {
        Some(failure) if outcome.is_known && f.alternate() => Some(("KNOWN", failure)),
        Some(failure) if !outcome.is_known && failure.setup.is_none() => Some(("FAIL", failure)),
        _ => None,
    };
    let Some((label, failure)) = label else { return Ok(()) };

    write!(f, "{label} {name} ({})", failed_versions(outcome))?;
    if let Some((major, minor)) = outcome.rule.since() {
        write!(f, ", required since Kafka {major}.{minor}")?;
    }
    writeln!(f, "\n     {}\n     {}", outcome.rule.sentence(), failure.text)?;
    write_exchange(f, failure)?;
    writeln!(f)
}

fn failed_versions(outcome: &Outcome) -> String {
    let Verdict::Fail(failures) = &outcome.verdict else { return String::new() };
    let runs = failures.chunk_by(|older, newer| older.version + 1 == newer.version);
    let ranges = runs.filter_map(|run| match run {
        [only] => Some(format!("v{}", only.version)),
        [first, .., last] => Some(format!("v{} to v{}", first.version, last.version)),
        [] => None,
    });
    ranges.collect::<Vec<_>>().join(", ")
}

fn write_exchange(f: &mut fmt::Formatter<'_>, failure: &Failure) -> fmt::Result {
    if f.alternate() {
        writeln!(f, "     at {}", failure.source)?;
        for line in &failure.exchange {
            writeln!(f, "       {line}")?;
        }
    }
    Ok(())
}

fn write_cause(f: &mut fmt::Formatter<'_>, cause: &Cause<'_>) -> fmt::Result {
    let Cause { example, outcomes } = cause;
    write!(f, "{:>4} {}", outcomes.len(), example.text)?;

    let Some(step) = example.setup else {
        let first = outcomes.first().map_or_default(|outcome| outcome.rule.name());
        return match outcomes.len() {
            1 => writeln!(f, " ({first})"),
            count => writeln!(f, " ({first} and {} more)", count - 1),
        };
    };

    writeln!(f, "\n     Setup failed while {step}. Blocked checks:")?;
    for area in outcomes.chunk_by(|one, next| one.rule.area() == next.rule.area()) {
        let name = area.first().map_or("", |first| first.rule.area());
        let checks: Vec<_> = area.iter().map(|outcome| outcome.rule.function).collect();
        writeln!(f, "       {name}: {}", checks.join(", "))?;
    }
    write_exchange(f, example)
}

fn write_row(f: &mut fmt::Formatter<'_>, name: &str, outcomes: &[Outcome]) -> fmt::Result {
    let [mut pass, mut fail, mut blocked, mut known, mut skip] = [0; 5];
    for outcome in outcomes {
        let is_blocked = outcome.failure().is_some_and(|failure| failure.setup.is_some());
        match outcome.verdict {
            Verdict::Pass => pass += 1,
            Verdict::Fail(_) if outcome.is_known => known += 1,
            Verdict::Fail(_) if is_blocked => blocked += 1,
            Verdict::Fail(_) => fail += 1,
            Verdict::Skip(_) => skip += 1,
        }
    }
    write!(f, "\n{name:<18}{pass:>6}{fail:>6}{blocked:>8}{known:>6}{skip:>6}")
}
