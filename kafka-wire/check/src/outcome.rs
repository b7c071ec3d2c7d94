//! The result of one check.

use crate::rule::Rule;

/// The result of one check, across all API versions in which it ran.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct Outcome {
    /// The rule that was checked.
    pub rule: &'static Rule,
    /// Whether the broker follows the rule.
    pub verdict: Verdict,
    /// The versions in which the check passed, ascending.
    pub passed: Vec<i16>,
    /// Whether the check is an expected failure, listed as a known difference with
    /// `Options::known`.
    pub is_known: bool,
    /// The topics and groups that the check could not remove.
    pub leftovers: Vec<String>,
}

/// Whether a broker follows a rule.
#[derive(Debug, Clone)]
pub enum Verdict {
    /// The check passed in each version in which it applies.
    Pass,
    /// The check failed. There is one failure for each API version that failed, in ascending order.
    Fail(Vec<Failure>),
    /// The check was skipped because it does not apply to this broker. The string gives the reason.
    Skip(String),
}

/// How a check failed in one version.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct Failure {
    /// The API version in which the check failed.
    pub version: i16,
    /// The failure message: the field with its expected and actual values, or why there was no
    /// response.
    pub text: String,
    /// The file and line of the failed assertion in this crate.
    pub source: String,
    /// The requests and responses leading up to the failure, one per element.
    pub exchange: Vec<String>,
    /// The setup step that failed, such as `creating a topic`, or `None` if the rule itself was
    /// violated. If setup failed, the rule was not checked.
    pub setup: Option<&'static str>,
    pub(crate) is_timeout: bool,
}

impl Outcome {
    /// Returns the most informative failure, or `None` if the check did not fail. This is the
    /// failure in the newest API version that violated the rule. If every failure occurred during
    /// setup, it is the failure in the newest version that failed.
    #[must_use]
    pub fn failure(&self) -> Option<&Failure> {
        let Verdict::Fail(failures) = &self.verdict else { return None };
        failures.iter().rfind(|failure| failure.setup.is_none()).or_else(|| failures.last())
    }
}
