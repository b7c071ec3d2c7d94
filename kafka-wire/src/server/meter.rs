//! Counts the requests of a server, their errors and their bytes.

use std::collections::BTreeMap;
use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

use super::outcome::{Outcome, RequestMeta};
use super::sync::lock;
use crate::api_key::ApiKey;
use crate::error_code::ErrorCode;
use crate::messages::{FetchResponse, ProduceResponse, ShareFetchResponse};
use crate::roles::Roles;

/// Request and byte counters, shared by one or more servers.
#[derive(Debug, Default)]
pub struct Meter {
    /// Completed requests, by API and the first error code in the response.
    pub requests: Mutex<BTreeMap<(ApiKey, ErrorCode), u64>>,
    /// Total size of completed requests.
    pub bytes_in: AtomicU64,
    /// Total size of the responses to completed requests.
    pub bytes_out: AtomicU64,
}

impl Meter {
    /// Records a completed request. Not inlined, so that a server without a meter pays only for a
    /// branch.
    #[inline(never)]
    pub(super) fn count(&self, meta: &RequestMeta<'_>, outcome: &mut Outcome) {
        let error = error_of(meta, outcome).unwrap_or(ErrorCode::NONE);
        *lock(&self.requests).entry((meta.api.api_key, error)).or_default() += 1;
        self.bytes_in.fetch_add(meta.frame.len() as u64, Relaxed);
    }

    pub(super) fn count_response(&self, bytes: usize) {
        self.bytes_out.fetch_add(bytes as u64, Relaxed);
    }
}

/// The first error code in a response. Produce, Fetch and ShareFetch responses are inspected
/// directly. Any other response is encoded, and its bytes are then scanned using its schema.
fn error_of(meta: &RequestMeta<'_>, outcome: &mut Outcome) -> Option<ErrorCode> {
    if let Some(refused) = outcome.refused() {
        Some(refused.code)
    } else if let Some(response) = outcome.response::<ProduceResponse>() {
        let partitions = response.responses.iter().flat_map(|topic| &topic.partition_responses);
        partitions.map(|partition| partition.error_code).find(|code| code.is_error())
    } else if let Some(response) = outcome.response::<FetchResponse>() {
        let partitions = response.responses.iter().flat_map(|topic| &topic.partitions);
        let codes = partitions.map(|partition| partition.error_code);
        [response.error_code].into_iter().chain(codes).find(|code| code.is_error())
    } else if let Some(response) = outcome.response::<ShareFetchResponse>() {
        let partitions = response.responses.iter().flat_map(|topic| &topic.partitions);
        let codes = partitions
            .flat_map(|partition| [partition.error_code, partition.acknowledge_error_code]);
        [response.error_code].into_iter().chain(codes).find(|code| code.is_error())
    } else if outcome.is_token() {
        None
    } else {
        let schema = meta.api.response;
        let version = meta.version;
        // There is no response to send, so the connection will close. Count that as a server error.
        let Some(body) = outcome.encode(meta) else {
            return Some(ErrorCode::UNKNOWN_SERVER_ERROR);
        };
        let mut first = None;
        let mut keep =
            |_, code: ErrorCode| first = first.or_else(|| code.is_error().then_some(code));
        let roles = Roles::with_counterpart(schema, meta.counterpart.response, version);
        _ = roles.for_each_error_code(&body, version, &mut keep);
        first
    }
}
