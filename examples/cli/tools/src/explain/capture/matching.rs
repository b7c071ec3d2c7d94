//! Matches responses to their requests.

use std::time::Duration;

use bytes::Bytes;
use hashlink::LinkedHashMap;
use kafka_wire::explain::{Catalogue, Context, Form, What, inside};
use kafka_wire::frame::RequestFrame;
use kafka_wire::inspect::Tree;
use kafka_wire::{ApiKey, ApiVersion, DecodeOptions};

use super::frames::Cut;
use super::request::Request;
use super::stream::Stamp;

/// Maximum number of in-flight requests to track. The oldest is evicted first.
const IN_FLIGHT: usize = 50_000;

#[derive(Debug)]
pub(crate) enum Meaning {
    Request(Request),
    Response {
        request: Request,
        /// The number of the packet that completed the request.
        packet: usize,
        /// The time since the request.
        after: Option<Duration>,
        /// The API key and version of the inner request, if the request was an Envelope.
        enveloped: Option<(ApiKey, ApiVersion)>,
    },
    /// A response whose request was not captured.
    Unmatched,
    /// A raw SASL token, which clients send without a header after SaslHandshake v0.
    Token,
    /// Bytes between frames, or a client frame that is not a request.
    Gap,
}

/// Recognizes requests, and remembers those in flight.
#[derive(Debug, Default)]
pub(super) struct Matching {
    pub(super) catalogue: Catalogue,
    /// By connection and correlation id, oldest first.
    in_flight: LinkedHashMap<(usize, i32), InFlight>,
}

#[derive(Debug)]
struct InFlight {
    request: Request,
    stamp: Stamp,
    enveloped: Option<(ApiKey, ApiVersion)>,
}

impl Matching {
    /// Classifies a frame that the client sent, and remembers a request that awaits a response.
    /// `tokens` is the connection's flag for whether raw SASL tokens are expected; each request
    /// updates it.
    pub(super) fn request(&mut self, connection: usize, cut: &Cut, tokens: &mut bool) -> Meaning {
        let request = Request::read(self.catalogue, &cut.bytes)
            .filter(|_| !*tokens || Request::decodes(self.catalogue, &cut.bytes));
        let Some(request) = request else {
            return if *tokens { Meaning::Token } else { Meaning::Gap };
        };
        *tokens = (request.api_key, request.version) == (ApiKey::SASL_HANDSHAKE, 0);
        if request.api_key != ApiKey::PRODUCE || expects_response(&cut.bytes) {
            let enveloped = enveloped(self.catalogue, &request, &cut.bytes);
            let in_flight = InFlight { request, stamp: cut.stamp, enveloped };
            self.in_flight.insert((connection, request.correlation_id), in_flight);
            if self.in_flight.len() > IN_FLIGHT {
                self.in_flight.pop_front();
            }
        }
        Meaning::Request(request)
    }

    /// Classifies a frame that the server sent, and matches it to its request by correlation id.
    pub(super) fn response(&mut self, connection: usize, cut: &Cut, tokens: bool) -> Meaning {
        match correlation_id(&cut.bytes).and_then(|id| self.in_flight.remove(&(connection, id))) {
            Some(InFlight { request, stamp, enveloped }) => {
                let times = cut.stamp.time.zip(stamp.time);
                let after = times.and_then(|(now, then)| now.checked_sub(then));
                Meaning::Response { request, packet: stamp.packet, after, enveloped }
            }
            None if tokens => Meaning::Token,
            None => Meaning::Unmatched,
        }
    }

    /// Whether a segment of `length` bytes starts with a response: either its correlation id
    /// matches an in-flight request, or its size prefix matches the segment length.
    pub(super) fn begins_response(&self, connection: usize, head: &[u8], length: usize) -> bool {
        let size = head.first_chunk().and_then(|size| u32::from_be_bytes(*size).try_into().ok());
        correlation_id(head).is_some_and(|id| self.in_flight.contains_key(&(connection, id)))
            || size == length.checked_sub(4)
    }
}

fn correlation_id(response: &[u8]) -> Option<i32> {
    response.get(4..)?.first_chunk().copied().map(i32::from_be_bytes)
}

fn expects_response(frame: &[u8]) -> bool {
    let frame = RequestFrame::from_bytes(&Bytes::copy_from_slice(frame));
    frame.map_or(true, |frame| frame.expects_response())
}

/// The api key and version of the request inside an Envelope.
fn enveloped(
    catalogue: Catalogue,
    request: &Request,
    frame: &[u8],
) -> Option<(ApiKey, ApiVersion)> {
    if request.api_key != ApiKey::ENVELOPE {
        return None;
    }
    let tree =
        Tree::request_frame(catalogue.request(request.api_key)?, frame, &DecodeOptions::new());
    inside(&tree, &Context::new().with_catalogue(catalogue)).into_iter().find_map(|inside| {
        match inside.what {
            What::Message(message) if message.form == Form::WithoutSize => {
                Some((ApiKey(message.schema.api_key?), message.version))
            }
            _ => None,
        }
    })
}
