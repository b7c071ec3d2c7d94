//! Retains recent request and response frames for the control server.

use std::collections::BTreeMap;
use std::sync::Mutex;

use bytes::Bytes;
use kafka_wire::ApiVersion;
use kafka_wire::frame::RequestFrame;
use kafka_wire::messages::FetchResponse;
use kafka_wire::requests::RequestApi;
use kafka_wire::server::{Call, Outcome};

use crate::sync::lock;

/// Maximum size of a retained frame.
pub(crate) const FRAME_BYTES: usize = 64 << 10;
/// Memory limit for all retained frames.
const ALL_BYTES: usize = 16 << 20;
/// The memory used by each retained request and response pair in addition to its frames, in bytes.
const OVERHEAD: usize = 256;

#[derive(Default)]
pub(crate) struct Frames(Mutex<Kept>);

#[derive(Default)]
struct Kept {
    /// The retained frames, keyed by transcript entry number.
    pairs: BTreeMap<u64, Pair>,
    bytes: usize,
}

/// An unredacted request and response. A frame that was not retained is empty.
#[derive(Clone)]
pub(crate) struct Pair {
    pub(crate) api: RequestApi,
    pub(crate) version: ApiVersion,
    correlation_id: i32,
    pub(crate) request: Bytes,
    pub(crate) response: Bytes,
}

impl Frames {
    pub(crate) fn get(&self, number: u64) -> Option<Pair> {
        lock(&self.0).pairs.get(&number).cloned()
    }

    pub(crate) fn clear(&self) {
        *lock(&self.0) = Kept::default();
    }

    pub(crate) fn record_request(
        &self,
        number: u64,
        call: &Call<'_>,
        version: ApiVersion,
        id: i32,
    ) {
        // Copy the frame, so that it does not keep a larger shared buffer alive.
        let request = match call.frame().len() {
            ..=FRAME_BYTES => Bytes::copy_from_slice(call.frame()),
            _ => Bytes::new(),
        };
        let api = *call.api();
        self.put(
            number,
            Pair { api, version, correlation_id: id, request, response: Bytes::new() },
        );
    }

    pub(crate) fn record_response(&self, number: u64, outcome: &Outcome) {
        if let Some(pair) = self.get(number)
            && let Some(response) = pair.response_frame(outcome)
        {
            self.put(number, Pair { response, ..pair });
        }
    }

    fn put(&self, number: u64, pair: Pair) {
        let mut kept = lock(&self.0);
        kept.bytes += pair.size();
        kept.bytes -= kept.pairs.insert(number, pair).map_or(0, |old| old.size());
        while kept.bytes > ALL_BYTES
            && let Some((_, oldest)) = kept.pairs.pop_first()
        {
            kept.bytes -= oldest.size();
        }
    }
}

impl Pair {
    fn size(&self) -> usize {
        OVERHEAD + self.request.len() + self.response.len()
    }

    /// Encodes the response frame as the server sends it, except for any throttle time added by a
    /// fault.
    fn response_frame(&self, outcome: &Outcome) -> Option<Bytes> {
        let RequestApi { schema, response, .. } = self.api;
        if outcome.response().is_some_and(|fetched| records_in(fetched) > FRAME_BYTES) {
            return None;
        }
        let body = match outcome.refused() {
            Some(refused) => {
                let request = RequestFrame::from_bytes(&self.request).ok()?;
                let text = refused.message.as_deref();
                request.refuse_by(refused.code, text, schema, response).ok()??.body
            }
            None => outcome.body(self.version)?,
        };

        // Version 1 of the header ends with its number of tagged fields.
        let tags: &[u8] = if response.header_version(self.version)? == 0 { &[] } else { &[0] };
        let rest = [&self.correlation_id.to_be_bytes()[..], tags, &body].concat();
        let size = u32::try_from(rest.len()).ok().filter(|_| rest.len() <= FRAME_BYTES)?;
        Some([&size.to_be_bytes(), &rest[..]].concat().into())
    }
}

fn records_in(response: &FetchResponse) -> usize {
    let partitions = response.responses.iter().flat_map(|topic| &topic.partitions);
    partitions.filter_map(|partition| Some(partition.records.as_ref()?.as_bytes().len())).sum()
}
