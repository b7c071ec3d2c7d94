//! Decodes a frame and starts its handler.

use std::io;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::task::{self, Poll};

use bytes::Bytes;

use super::budget::Charge;
use super::config::{Config, advertised};
use super::context::{Context, Session};
use super::handle::BoxFuture;
use super::hook::Call;
use super::outcome::{Asked, Outcome};
use super::routes::Route;
use crate::api_key::ApiKey;
use crate::codec::KafkaString;
use crate::error_code::ErrorCode;
use crate::frame::{self, RequestFrame, expects_response};
use crate::messages::ApiVersionsResponse;
use crate::options::DecodeOptions;
use crate::requests::RequestError;
use crate::version::ApiVersion;

/// The version of ApiVersions that every client can read.
const UNDERSTOOD_BY_ALL: ApiVersion = 0;

/// A request that has started and is not answered yet.
pub(super) struct InFlight<'a> {
    pub(super) asked: Asked<'a>,
    pub(super) progress: Progress<'a>,
    /// Keeps a large frame in the budget.
    pub(super) charge: Option<Box<Charge>>,
}

pub(super) enum Progress<'a> {
    Running(BoxFuture<'a, Outcome>),
    Done(Outcome),
}

impl<'a> InFlight<'a> {
    /// Decodes `frame` and creates the future of its hook or handler.
    pub(super) fn start(
        config: &'a Config,
        session: &Arc<Session>,
        frame: Bytes,
        principal: Option<KafkaString>,
    ) -> io::Result<Self> {
        let options = &session.options;
        let mut reader = frame::reader(&frame, options)?;
        // If the bytes are too few for an API, reading the header fails.
        let (api_key, version) = frame::peek_api(&reader).unwrap_or((ApiKey(-1), -1));
        let route = config.route(api_key);
        let Some(Route { api, endpoint }) = route.filter(|it| it.api.versions.contains(version))
        else {
            return Self::unsupported(route, &frame, options);
        };

        let header = frame::read_request_header(&mut reader, api.header_layout(version))?;
        let correlation_id = header.correlation_id;
        let body_offset = reader.offset();
        let expects_response = expects_response(api_key, version, &reader);
        // Trailing bytes are ignored, as in Kafka.
        let decoded = endpoint.decode(&mut reader, version)?;
        let asked = Asked { api, version, correlation_id, expects_response, frame: frame.clone() };

        session.begin_request();
        let session = Arc::clone(session);
        let context = Context { header, frame, expects_response, principal, session };
        let future = match &config.hook {
            Some(hook) => hook.around(Call { api, decoded, context, body_offset }),
            None => decoded.run(context),
        };
        Ok(Self { asked, progress: Progress::Running(future), charge: None })
    }

    /// Only ApiVersions has an answer for a version that the server lacks: in version 0, its own
    /// versions (KIP-511).
    #[cold]
    fn unsupported(
        route: Option<&'a Route>,
        frame: &Bytes,
        options: &DecodeOptions,
    ) -> io::Result<Self> {
        let header = RequestFrame::from_bytes_with(frame, options)?.header;
        match route.map(|route| &route.api) {
            Some(api) if api.api_key == ApiKey::API_VERSIONS => {
                let asked = Asked {
                    api,
                    version: UNDERSTOOD_BY_ALL,
                    correlation_id: header.correlation_id,
                    expects_response: true,
                    frame: Bytes::new(),
                };
                let outcome = Outcome::respond(ApiVersionsResponse {
                    error_code: ErrorCode::UNSUPPORTED_VERSION,
                    api_keys: advertised(route),
                    ..ApiVersionsResponse::default()
                });
                Ok(Self { asked, progress: Progress::Done(outcome), charge: None })
            }
            api => Err(RequestError::not_served(header, api, &[]).into()),
        }
    }

    pub(super) fn is_done(&self) -> bool {
        matches!(self.progress, Progress::Done(_))
    }

    /// Polls the handler if it is running. A panic becomes an outcome that closes the connection.
    pub(super) fn poll(&mut self, cx: &mut task::Context<'_>) {
        let Progress::Running(future) = &mut self.progress else { return };

        let outcome = match catch_unwind(AssertUnwindSafe(|| future.as_mut().poll(cx))) {
            Ok(Poll::Pending) => return,
            Ok(Poll::Ready(outcome)) => outcome,
            Err(_) => {
                let text = format!("the handler of {} panicked", self.asked.api.api_key);
                Outcome::fail(io::Error::other(text))
            }
        };
        self.progress = Progress::Done(outcome);
    }
}
