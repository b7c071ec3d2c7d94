//! The control server's routes and their parameters.

use hyper::{StatusCode, Uri};
use percent_encoding::percent_decode_str;
use serde_json::{Map, Value};

use super::input::Input;
use super::reply::{Answer, Problem};
use super::state::State;
use super::{configs, faults, groups, nodes, page, requests, shares, topics};

/// A route, as `("METHOD /path", allowed parameters, handler)`. If the path has a `*` wildcard, the
/// handler receives the matching segment.
type Route = (&'static str, &'static [&'static str], fn(&State, &str, &Input) -> Answer);

const ROUTES: &[Route] = &[
    ("GET /", &["failed"], page::front),
    ("GET /frames/*", &[], page::frames),
    ("GET /requests", &["api", "failed"], requests::list),
    ("GET /requests/*", &[], requests::show),
    ("GET /transcript", &[], requests::transcript),
    ("GET /faults", &[], faults::list),
    ("POST /faults", faults::KEYS, faults::set),
    ("DELETE /faults", &[], faults::remove_all),
    ("GET /faults/*", &[], faults::show),
    ("DELETE /faults/*", &[], faults::remove),
    ("POST /faults/*/wait", &["times", "timeout_ms"], faults::wait),
    ("GET /nodes", &[], nodes::list),
    ("POST /nodes/*/stop", &[], nodes::stop),
    ("POST /nodes/*/crash", &["listed_ms"], nodes::crash),
    ("POST /nodes/*/start", &[], nodes::start),
    ("POST /clock", &["advance_ms"], nodes::advance),
    ("POST /clean", &[], topics::clean),
    ("POST /reset", &[], nodes::reset),
    ("GET /topics", &[], topics::list),
    ("POST /topics", &["name", "partitions", "configs"], topics::create),
    ("GET /topics/*/configs", &[], configs::of_topic),
    ("POST /topics/*/configs", &["configs"], configs::of_topic),
    ("POST /topics/*/compact", &[], topics::compact),
    ("GET /topics/*/records", &["partition", "committed", "offset", "limit"], topics::records),
    ("POST /topics/*/records", &["partition", "records"], topics::append),
    ("POST /topics/*/leader", &["partition", "node", "end_offset"], topics::move_leader),
    ("POST /topics/*/wait", &["records", "timeout_ms"], topics::wait),
    ("GET /groups", &[], groups::list),
    ("GET /groups/*", &[], groups::show),
    ("POST /groups/*/wait", groups::WAIT_KEYS, groups::wait),
    ("GET /groups/*/coordinator", &[], nodes::group_coordinator),
    ("POST /groups/*/coordinator", &["node"], nodes::group_coordinator),
    ("GET /groups/*/configs", &[], configs::of_group),
    ("POST /groups/*/configs", &["configs"], configs::of_group),
    ("GET /share-groups", &[], shares::list),
    ("GET /share-groups/*", &[], shares::show),
    ("GET /transactions/*/coordinator", &[], nodes::transaction_coordinator),
    ("POST /transactions/*/coordinator", &["node"], nodes::transaction_coordinator),
];

pub(super) fn dispatch(state: &State, method: &str, uri: &Uri, body: &[u8]) -> Answer {
    let request_line = format!("{method} {}", uri.path());
    let found = ROUTES.iter().find_map(|route| Some((route, name_in(&request_line, route.0)?)));
    let Some(((_, keys, handler), name)) = found else {
        let known = ROUTES.iter().map(|route| route.0);
        return Err(
            Problem::unknown("path", &request_line, known).with_status(StatusCode::NOT_FOUND)
        );
    };

    let name = percent_decode_str(name).decode_utf8().map_err(Problem::bad)?;
    let arguments = match (uri.query(), body) {
        (query, []) => parameters(query.unwrap_or_default()),
        (None, json) => serde_json::from_slice(json)
            .map_err(|error| Problem::bad(format!("the body is not JSON: {error}")))?,
        _ => return Err(Problem::bad("send either a query or a body")),
    };
    handler(state, &name, &Input::new(arguments, keys)?)
}

/// Matches `request_line` against `pattern`, and returns the text captured by the `*`
/// wildcard.
fn name_in<'a>(request_line: &'a str, pattern: &str) -> Option<&'a str> {
    let Some((start, end)) = pattern.split_once('*') else {
        return (request_line == pattern).then_some("");
    };
    let name = request_line.strip_circumfix(start, end)?;
    (!name.is_empty() && !name.contains('/')).then_some(name)
}

/// Converts a query string to a JSON object. Values that are not valid JSON become strings.
fn parameters(query: &str) -> Value {
    let pairs = form_urlencoded::parse(query.as_bytes()).map(|(key, text)| {
        (key.into_owned(), serde_json::from_str(&text).unwrap_or_else(|_| Value::from(&*text)))
    });
    pairs.collect::<Map<_, _>>().into()
}
