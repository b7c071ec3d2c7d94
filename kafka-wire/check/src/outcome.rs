//! The result of one check.

use crate::rule::Rule;

/// The result of one check in all its versions.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct Outcome {
    /// The rule that was checked.
    pub rule: &'static Rule,
    /// Whether the broker follows the rule.
    pub verdict: Verdict,
    /// The versions in which the check passed, ascending.
    pub passed: Vec<i16>,
    /// Whether the check is on the list of known differences.
    pub is_known: bool,
    /// The topics and groups that the check could not remove.
    pub leftovers: Vec<String>,
}

/// Whether a broker follows a rule.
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
    /// The failure message: the field with its expected and actual values, or why there was no
    /// response.
    pub text: String,
    /// The file and line of the failed assertion in this crate.
    pub source: String,
    /// The requests and responses leading up to the failure, one per element.
    pub exchange: Vec<String>,
    /// The setup step that failed, such as `creating a topic`. The rule itself was then not checked.
    pub setup: Option<&'static str>,
    pub(crate) is_timeout: bool,
}

impl Outcome {
    /// The most informative failure: the newest version that violated the rule or, if none did, the
    /// newest version whose setup failed.
    #[must_use]
    pub fn failure(&self) -> Option<&Failure> {
        let Verdict::Fail(failures) = &self.verdict else { return None };
        failures.iter().rfind(|failure| failure.setup.is_none()).or_else(|| failures.last())
    }
}
