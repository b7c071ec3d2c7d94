//! Control server responses.

use std::fmt::Display;
use std::pin::Pin;

use bytes::Bytes;
use http_body_util::{Either, Full};
use hyper::header::{self, HeaderValue};
use hyper::{Response, StatusCode};
use serde_json::{Value, json};

use super::list::{Elements, List};
use crate::wait::TimedOut;

/// Content security policy: no external resources, and no framing by other sites.
const POLICY: &str = "default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'; \
                      img-src data:; frame-ancestors 'none'";

pub(super) type Answer = Result<Reply, Problem>;

pub(super) type Content = Either<Full<Bytes>, List>;

pub(super) enum Reply {
    Json(Value),
    List(Elements),
    Html(String),
    Text(String),
    Later(Pin<Box<dyn Future<Output = Result<Self, TimedOut>> + Send>>),
}

pub(super) struct Problem {
    status: StatusCode,
    text: String,
}

impl Reply {
    pub(super) fn done() -> Self {
        Self::Json(json!({}))
    }
}

impl Problem {
    pub(super) fn new(status: StatusCode, text: impl Display) -> Self {
        Self { status, text: text.to_string() }
    }

    pub(super) fn bad(text: impl Display) -> Self {
        Self::new(StatusCode::BAD_REQUEST, text)
    }

    /// An error for an unknown name that suggests the closest match.
    pub(super) fn unknown(
        kind: &str,
        name: &str,
        known: impl IntoIterator<Item: AsRef<str>>,
    ) -> Self {
        let name: String = name.chars().take(255).collect();
        let small = name.to_lowercase();
        let similarity = |other: &str| strsim::jaro_winkler(&small, &other.to_lowercase());
        let scored = known.into_iter().map(|other| (similarity(other.as_ref()), other));

        Self::bad(match scored.max_by(|a, b| a.0.total_cmp(&b.0)) {
            Some((_, other)) => {
                format!("unknown {kind} `{name}`; the nearest is `{}`", other.as_ref())
            }
            None => format!("unknown {kind} `{name}`; there is none"),
        })
    }

    /// Adds the name of the invalid parameter to the error.
    pub(super) fn at(self, key: &str) -> Self {
        Self { text: format!("{key}: {}", self.text), ..self }
    }

    pub(super) fn with_status(self, status: StatusCode) -> Self {
        Self { status, ..self }
    }
}

pub(super) async fn response(mut answer: Answer) -> Response<Content> {
    const JSON: &str = "application/json";
    let full_body = |text: String| Either::Left(Full::from(text));
    let (status, kind, body) = loop {
        answer = match answer {
            Ok(Reply::Later(wait)) => wait.await.map_err(|timeout| {
                Problem::new(StatusCode::REQUEST_TIMEOUT, format!("{timeout:?}"))
            }),
            Ok(Reply::List(elements)) => match List::new(elements) {
                Ok(list) => break (StatusCode::OK, JSON, Either::Right(list)),
                Err(error) => Err(Problem::bad(error)),
            },
            Ok(Reply::Json(value)) => {
                break (StatusCode::OK, JSON, full_body(format!("{value}\n")));
            }
            Ok(Reply::Html(page)) => {
                break (StatusCode::OK, "text/html; charset=utf-8", full_body(page));
            }
            Ok(Reply::Text(text)) => {
                break (StatusCode::OK, "text/plain; charset=utf-8", full_body(text));
            }
            Err(Problem { status, text }) => {
                break (status, JSON, full_body(format!("{}\n", json!({ "error": text }))));
            }
        };
    };

    let mut response = Response::new(body);
    *response.status_mut() = status;
    let challenge = (status == StatusCode::UNAUTHORIZED)
        .then_some((header::WWW_AUTHENTICATE, "Basic realm=\"The token is the password\""));
    let headers = [
        (header::CONTENT_TYPE, kind),
        (header::CACHE_CONTROL, "no-store"),
        (header::CONTENT_SECURITY_POLICY, POLICY),
        (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
    ];
    for (name, value) in headers.into_iter().chain(challenge) {
        response.headers_mut().insert(name, HeaderValue::from_static(value));
    }
    response
}
