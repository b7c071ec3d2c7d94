//! Prints a line for each request.

use std::fmt::Write as _;
use std::net::SocketAddr;
use std::time::Instant;

use bytes::Bytes;
use examples_support::escape;
use examples_support::service::Log;
use kafka_wire::explain::{Secrets, carries_secrets};
use kafka_wire::frame::{RequestFrame, ResponseFrame};
use kafka_wire::inspect::Tree;
use kafka_wire::messages::{request_schema, response_schema};
use kafka_wire::pairing::{Exchange, Handling, Paired, error_codes};
use kafka_wire::{ApiKey, ApiVersion, DecodeOptions, ErrorCode, MessageSchema, json};
use serde_json::{Map, Value, json};

use crate::proxy::LogForm;

/// Prints requests with their responses.
#[derive(Debug)]
pub(crate) struct RequestLog {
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
    /// The request body, kept only for JSON output.
    body: Option<Bytes>,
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
            client_id: log.and(frame.header.client_id.as_deref()).map(str::to_owned),
            exchange: Exchange::start(&frame.header, size, Instant::now()),
            body: is_json.then(|| frame.body.clone()),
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

    fn write(&self, logged: &Logged, response: Option<&ResponseFrame>, suffix: &str) {
        let known = response.and_then(|response| {
            let schema = response_schema(response.api_key)?;
            schema.versions.contains(response.version).then_some((response, schema))
        });
        let errors = known
            .and_then(|(response, schema)| error_codes(response, schema).ok())
            .unwrap_or_default();
        if self.form == LogForm::Text {
            return self.out.line(escape::line(&(text(logged, &errors) + suffix)));
        }
        let request_info = &logged.exchange.request;
        let schema = request_schema(request_info.api_key)
            .filter(|schema| schema.versions.contains(request_info.version));
        let request = schema.zip(logged.body.as_ref());
        let request =
            request.map(|(schema, body)| self.body(logged, schema, request_info.version, body));
        let response = known
            .map(|(response, schema)| self.body(logged, schema, response.version, &response.body));
        self.out.line(escape::json(&object(logged, &errors, request, response).to_string()));
    }

    /// Renders a message as Kafka's JSON, without secrets and records.
    fn body(
        &self,
        logged: &Logged,
        schema: &'static MessageSchema,
        version: ApiVersion,
        bytes: &[u8],
    ) -> Value {
        let options = DecodeOptions::new();
        let mut json = match json::decode(schema, bytes, version, &options) {
            Ok(json) => without_records(json.value),
            Err(error) => return json!({"error": error.to_string()}),
        };
        if !self.show_secrets && carries_secrets(schema) {
            let tree = Tree::body(schema, bytes, version, &options);
            if let Some(error) = tree.error() {
                return json!({"error": error.to_string()});
            }
            Secrets::in_tree(&tree, None, logged.enveloped).hide_json(&tree, &mut json);
        }
        json
    }
}

fn millis(exchange: &Exchange<Instant>) -> f64 {
    let elapsed = exchange.finished.map(|finished| finished.duration_since(exchange.started));
    elapsed.unwrap_or_default().as_secs_f64() * 1000.0
}

fn text(logged: &Logged, errors: &[ErrorCode]) -> String {
    let Logged { peer, client_id, exchange, .. } = logged;
    let request = &exchange.request;
    let mut line = format!(
        "{peer} {} v{} #{} {} bytes",
        request.api_key, request.version, request.correlation_id, exchange.request_size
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

/// Builds an entry with the keys of Kafka's request log.
fn object(
    logged: &Logged,
    errors: &[ErrorCode],
    sent: Option<Value>,
    response: Option<Value>,
) -> Value {
    let Exchange { request, request_size, response_size, .. } = &logged.exchange;
    json!({
        "requestHeader": {
            "clientId": logged.client_id,
            "requestApiKey": request.api_key.0,
            "requestApiVersion": request.version,
            "correlationId": request.correlation_id,
            "requestApiKeyName": kafka_name(request.api_key),
        },
        "request": sent,
        "response": response,
        "connection": logged.peer.to_string(),
        "requestSizeInBytes": request_size,
        "responseSizeInBytes": response_size,
        "totalTimeMs": millis(&logged.exchange),
        "errors": errors.iter().map(ToString::to_string).collect::<Vec<_>>(),
    })
}

/// Kafka's name of an API, such as `DESCRIBE_QUORUM` for `DescribeQuorum`.
fn kafka_name(key: ApiKey) -> String {
    let mut name = String::new();
    for letter in key.name().unwrap_or("UNKNOWN").chars() {
        if letter.is_ascii_uppercase() && !name.is_empty() {
            name.push('_');
        }
        name.push(letter.to_ascii_uppercase());
    }
    name
}

/// Replaces records by their size, as Kafka's request log does.
fn without_records(value: Value) -> Value {
    match value {
        Value::Object(object) => {
            let cleaned = object.into_iter().map(|(key, value)| match key.as_str() {
                "records" | "unalignedRecords" => {
                    (format!("{key}SizeInBytes"), decoded_len(&value).into())
                }
                _ => (key, without_records(value)),
            });
            Value::Object(cleaned.collect::<Map<_, _>>())
        }
        Value::Array(array) => array.into_iter().map(without_records).collect(),
        value => value,
    }
}

/// The decoded length of a padded base64 text.
fn decoded_len(value: &Value) -> Option<usize> {
    let text = value.as_str()?;
    Some(text.len() / 4 * 3 - text.bytes().rev().take_while(|byte| *byte == b'=').count())
}
