//! A rule of Kafka's behaviour, and the macro that declares rules.

use kafka_wire::{ApiKey, VersionRange};

use crate::connection;
use crate::session::Session;

/// A rule of Kafka's behaviour, with the check that tests it.
#[derive(Debug)]
pub struct Rule {
    pub(crate) module: &'static str,
    pub(crate) function: &'static str,
    pub(crate) doc: &'static str,
    pub(crate) api: ApiKey,
    pub(crate) versions: &'static str,
    pub(crate) since: &'static [(u32, u32)],
    pub(crate) check: fn(&Session<'_>),
}

impl Rule {
    /// The rule's full name, including its area, such as `fetch/first_batch_ignores_limits`.
    #[must_use]
    pub fn name(&self) -> String {
        format!("{}/{}", self.area(), self.function)
    }

    /// The major and minor version of the first Kafka release that follows the rule in both KRaft
    /// and ZooKeeper mode. `None` if no release since 2.8 is known to violate it.
    #[must_use]
    pub fn since(&self) -> Option<(u32, u32)> {
        self.since.first().copied()
    }

    /// Returns a one-sentence description of the rule.
    #[must_use]
    pub fn sentence(&self) -> &'static str {
        self.doc.trim()
    }

    /// The name of the API under test.
    #[must_use]
    pub fn api(&self) -> &'static str {
        connection::name(self.api)
    }

    pub(crate) fn area(&self) -> &'static str {
        self.module.rsplit("::").next().unwrap_or_default()
    }

    /// The API versions that the rule applies to.
    pub(crate) fn range(&self) -> VersionRange {
        let written = if self.versions.is_empty() { "0+" } else { self.versions };
        self.api.versions().intersect(
            written.parse().expect("#[api] should have a version range such as 4+ or 0-3"),
        )
    }
}

/// Declares a module's `RULES`. Each function is a check, and its doc comment states the rule.
///
/// `#[api(FETCH, "7+")]` runs the check with Fetch v7 and later; omit the range to run all
/// versions. `#[since(3, 7)]` marks a check that Kafka releases before 3.7 fail.
macro_rules! rules {
    ($(
        $(#[doc = $doc:literal])+
        #[api($api:ident $(, $versions:literal)?)]
        $(#[since($major:literal, $minor:literal)])?
        fn $name:ident($session:ident: &Session) $body:block
    )*) => {
        pub(super) const RULES: &[$crate::rule::Rule] = &[$($crate::rule::Rule {
            module: module_path!(),
            function: stringify!($name),
            doc: concat!($($doc),+),
            api: kafka_wire::ApiKey::$api,
            versions: concat!($($versions)?),
            since: &[$(($major, $minor))?],
            check: $name,
        }),*];

        $(fn $name($session: &$crate::session::Session<'_>) $body)*
    };
}
pub(crate) use rules;
