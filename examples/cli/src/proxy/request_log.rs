//! Prints a line for each request.

use std::error::Error;
use std::fmt::Write as _;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Instant;

use examples_support::escape;
use examples_support::service::Log;
use kafka_wire::explain::carries_secrets;
use kafka_wire::frame::{RequestFrame, ResponseFrame};
use kafka_wire::inspect::Tree;
use kafka_wire::internal::{request_message, response_message};
use kafka_wire::json::View;
use kafka_wire::messages::{request_schema, response_schema};
use kafka_wire::pairing::{Exchange, Handling, Paired, error_codes};
use kafka_wire::{
    ApiKey, ApiVersion, DecodeOptions, ErrorCode, MessageKind, MessageSchema, Reader,
};
use serde_json::json;

use crate::proxy::LogForm;
use crate::proxy::apis::Apis;

/// Prints requests with their responses.
#[derive(Debug)]
pub(crate) struct RequestLog {
    pub(crate) apis: Arc<Apis>,
    pub(crate) form: LogForm,
    pub(crate) show_secrets: bool,
    pub(crate) out: Log,
}

/// The data kept about a request until its response arrives.
#[derive(Debug)]
pub(crate) struct Logged {
    peer: SocketAddr,
    client_id: Option<String>,
    exchange: Exchange<Instant>,
    /// The request, kept only for JSON output.
    frame: Option<RequestFrame>,
    /// If the request is an Envelope, the API key and version of the request inside it. Set when
    /// the broker responds.
    enveloped: Option<(ApiKey, ApiVersion)>,
}

impl Logged {
    pub(crate) fn begin(
        log: Option<&RequestLog>,
        peer: SocketAddr,
        frame: &RequestFrame,
        size: usize,
    ) -> Self {
        let is_json = log.is_some_and(|log| log.form == LogForm::Json);
        Self {
            peer,
            client_id: log.and_then(|log| log.client_id(frame)).map(str::to_owned),
            exchange: Exchange::start(&frame.header, size, Instant::now()),
            frame: is_json.then(|| frame.clone()),
            enveloped: None,
        }
    }
}

impl RequestLog {
    /// Logs a request and the response that the client gets.
    pub(crate) fn completed(&self, paired: Paired<Logged>, size: usize) {
        let Paired { value: mut logged, response, enveloped, .. } = paired;
        logged.enveloped = enveloped.map(|request| (request.api_key, request.version));
        logged.exchange = logged.exchange.finish(size, Instant::now(), Handling::Decoded);
        self.write(&logged, Some(&response), "");
    }

    /// Logs a request that the proxy rejected. `response` is the frame and its size, or `None` if
    /// the client expects no response.
    pub(crate) fn rejected(&self, mut logged: Logged, response: Option<(&ResponseFrame, usize)>) {
        if let Some((_, size)) = response {
            logged.exchange = logged.exchange.finish(size, Instant::now(), Handling::Decoded);
        }
        self.write(&logged, response.map(|(response, _)| response), " refused");
    }

    /// Logs Produce with `acks = 0`, which has no response.
    pub(crate) fn one_way(&self, logged: &Logged) {
        self.write(logged, None, "");
    }

    /// Reads the client id, which a private API's frame has at the start of its body.
    fn client_id<'f>(&self, frame: &'f RequestFrame) -> Option<&'f str> {
        let key = frame.header.request_api_key;
        let version = frame.header.request_api_version;
        if key.request_header_version(version).is_some() {
            return frame.header.client_id.as_deref();
        }
        self.apis
            .get(key, version)?
            .request
            .header_version(version)
            .filter(|header| *header > 0)?;
        Reader::new(&frame.body, &DecodeOptions::new()).nullable_str().ok()?
    }

    fn write(&self, logged: &Logged, response: Option<&ResponseFrame>, suffix: &str) {
        let known = response.and_then(|response| {
            Some((response, self.apis.get(response.api_key, response.version)?.response))
        });
        let errors = known
            .and_then(|(response, schema)| error_codes(response, schema).ok())
            .unwrap_or_default();
        let key = logged.exchange.request.api_key;
        let version = logged.exchange.request.version;
        if self.form == LogForm::Text {
            let line = text(logged, &self.apis.label(key), &errors) + suffix;
            return self.out.line(escape::line(&line));
        }

        let request = self.apis.get(key, version).zip(logged.frame.as_ref());
        let request = request.and_then(|(api, frame)| {
            Some(self.body(logged, api.request, version, &request_message(frame, api.request)?))
        });
        let response = known.and_then(|(frame, schema)| {
            Some(self.body(logged, schema, frame.version, &response_message(frame, schema)?))
        });
        let entry = object(logged, self.apis.name(key), &errors, request, response);
        self.out.line(escape::json(&entry));
    }

    /// Renders a message as Kafka's JSON, without secrets and records, or as an object with the
    /// decode error.
    fn body(
        &self,
        logged: &Logged,
        schema: &'static MessageSchema,
        version: ApiVersion,
        bytes: &[u8],
    ) -> String {
        let options = DecodeOptions::new();
        let text = |view: Result<View<'_>, _>| -> Result<String, Box<dyn Error>> {
            Ok(serde_json::to_string(&view?.with_records_as_sizes())?)
        };
        // A replacement for one of Kafka's messages can have secrets that no field reveals.
        let replaced = schema.api_key.and_then(|key| match schema.kind {
            MessageKind::Request => request_schema(ApiKey(key)),
            _ => response_schema(ApiKey(key)),
        });
        let catalogue = self.apis.catalogue;
        let replaced = replaced.filter(|_| catalogue.is_added(schema));
        let may_have_secrets = carries_secrets(schema) || replaced.is_some_and(carries_secrets);
        let text = if may_have_secrets && !self.show_secrets {
            let tree = Tree::body(schema, bytes, version, &options);
            text(catalogue.secrets_in_tree(&tree, None, logged.enveloped).json(&tree))
        } else {
            text(View::new(schema, bytes, version, &options))
        };
        text.unwrap_or_else(|error| json!({"error": error.to_string()}).to_string())
    }
}

fn millis(exchange: &Exchange<Instant>) -> f64 {
    let elapsed = exchange.finished.map(|finished| finished.duration_since(exchange.started));
    elapsed.unwrap_or_default().as_secs_f64() * 1000.0
}

fn text(logged: &Logged, api: &str, errors: &[ErrorCode]) -> String {
    let Logged { peer, client_id, exchange, .. } = logged;
    let request = &exchange.request;
    let mut line = format!(
        "{peer} {api} v{} #{} {} bytes",
        request.version, request.correlation_id, exchange.request_size
    );
    if let Some(size) = exchange.response_size {
        _ = write!(line, ", {size} back in {:.1} ms", millis(exchange));
    }
    if let Some(client_id) = client_id {
        _ = write!(line, ", client {}", client_id.escape_debug());
    }
    for error in errors {
        _ = write!(line, ", {error}");
    }
    line
}

/// Formats an entry with the keys of Kafka's request log. `sent` and `response` are JSON text.
fn object(
    logged: &Logged,
    api: Option<&str>,
    errors: &[ErrorCode],
    sent: Option<String>,
    response: Option<String>,
) -> String {
    let Exchange { request, request_size, response_size, .. } = &logged.exchange;
    let header = json!({
        "clientId": logged.client_id,
        "requestApiKey": request.api_key.0,
        "requestApiVersion": request.version,
        "correlationId": request.correlation_id,
        "requestApiKeyName": api.map_or_else(|| "UNKNOWN".to_owned(), kafka_name),
    });
    let [sent, response] = [&sent, &response].map(|json| json.as_deref().unwrap_or("null"));
    let rest = json!({
        "connection": logged.peer.to_string(),
        "requestSizeInBytes": request_size,
        "responseSizeInBytes": response_size,
        "totalTimeMs": millis(&logged.exchange),
        "errors": errors.iter().map(ToString::to_string).collect::<Vec<_>>(),
    });
    let rest = rest.to_string();
    let rest = rest.trim_start_matches('{');
    format!(r#"{{"requestHeader":{header},"request":{sent},"response":{response},{rest}"#)
}

/// Kafka's name of an API, such as `DESCRIBE_QUORUM` for `DescribeQuorum`.
fn kafka_name(api: &str) -> String {
    let mut name = String::new();
    for letter in api.chars() {
        if letter.is_ascii_uppercase() && !name.is_empty() {
            name.push('_');
        }
        name.push(letter.to_ascii_uppercase());
    }
    name
}
