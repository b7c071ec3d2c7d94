//! A version-independent request and its destination node.

use kafka_wire::{ApiKey, ErrorCode, VersionRange};

use crate::value::{ToValue, Value};

#[derive(Clone)]
#[must_use]
pub(crate) struct Request {
    pub(crate) api: ApiKey,
    pub(crate) body: Value,
    pub(crate) route: Route,
    /// The API versions that this request may be sent in.
    pub(crate) versions: VersionRange,
    /// Whether the request only sets up state for a check. A setup request is sent in the newest
    /// usable version, rather than in the version under test.
    pub(crate) is_setup: bool,
    /// Whether the response is expected immediately, even if a field such as `max_wait_ms` allows
    /// the broker to delay it.
    pub(crate) is_prompt: bool,
    /// The error that this request is meant to trigger. A permission or policy error in a response
    /// normally causes the check to be skipped, but this error does not.
    pub(crate) provoked: Option<ErrorCode>,
}

#[derive(Clone, PartialEq, Eq, Hash)]
pub(crate) enum Route {
    /// The bootstrap broker.
    Bootstrap,
    Address(String),
    Controller,
    Leader(String, i64),
    Group(String),
    Transaction(String),
}

/// Builds a request, as in `request!(HEARTBEAT { group_id: "a" })`. Fields use the syntax of
/// `fields!`.
macro_rules! request {
    ($api:ident { $($fields:tt)* }) => {
        $crate::request::Request::new(kafka_wire::ApiKey::$api, $crate::value::fields! { $($fields)* })
    };
}
pub(crate) use request;

impl Request {
    pub(crate) fn new(api: ApiKey, body: Value) -> Self {
        Self {
            api,
            body,
            route: Route::Bootstrap,
            versions: api.versions(),
            is_setup: false,
            is_prompt: false,
            provoked: None,
        }
    }

    pub(crate) fn to(self, route: Route) -> Self {
        Self { route, ..self }
    }

    /// Sets every field called `name`, at any depth of the request. If there is no such field, adds
    /// it at the top level.
    pub(crate) fn with(self, name: &'static str, value: impl ToValue) -> Self {
        self.with_value(name, value.to_value())
    }

    fn with_value(mut self, name: &'static str, value: Value) -> Self {
        if !self.body.replace(name, &value)
            && let Value::Struct(fields) = &mut self.body
        {
            fields.push((name, value));
        }
        self
    }

    pub(crate) fn since(self, version: i16) -> Self {
        Self { versions: self.versions.intersect(VersionRange::from(version)), ..self }
    }

    pub(crate) fn up_to(self, version: i16) -> Self {
        Self { versions: self.versions.intersect(VersionRange::new(0, version)), ..self }
    }

    pub(crate) fn setup(self) -> Self {
        Self { is_setup: true, ..self }
    }

    pub(crate) fn prompt(self) -> Self {
        Self { is_prompt: true, ..self }
    }

    pub(crate) fn provoking(self, code: ErrorCode) -> Self {
        Self { provoked: Some(code), ..self }
    }

    /// Makes the request validate-only. Use this for changes that the broker should reject, because
    /// cleanup may be unable to undo them. For example, Kafka with ZooKeeper never deletes a topic
    /// assigned to an unknown broker.
    pub(crate) fn dry_run(self) -> Self {
        self.with("validate_only", true)
    }
}
