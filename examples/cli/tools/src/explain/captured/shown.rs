//! Shows one frame of a capture.

use std::io;
use std::net::SocketAddr;

use kafka_wire::explain::{Form, carries_secrets, guess};
use kafka_wire::{ApiKey, MessageKind, MessageSchema};
use serde_json::{Map, Value};

use crate::explain::capture::{Frame, Meaning, Request, removal};
use crate::explain::output::Output;
use crate::explain::subject::{Content, Shape, Subject, first_secret};
use crate::explain::view::{Scope, View, error_text};
use crate::schemas::HINT;
use crate::utc;

/// A frame with its source and destination.
pub(super) struct Shown<'f> {
    pub(super) frame: &'f Frame,
    pub(super) from: SocketAddr,
    pub(super) to: SocketAddr,
    pub(super) scope: &'f Scope,
}

impl Shown<'_> {
    fn request(&self) -> Option<&Request> {
        match &self.frame.meaning {
            Meaning::Request(request) | Meaning::Response { request, .. } => Some(request),
            _ => None,
        }
    }

    pub(super) fn is_wanted(&self, only: &[ApiKey]) -> bool {
        only.is_empty() || self.request().is_some_and(|request| only.contains(&request.api_key))
    }

    /// Shows the frame, or only its heading if `list` is set. Returns whether the frame was fully
    /// captured and decodes without errors.
    pub(super) fn show(&self, list: bool, out: &mut Output) -> io::Result<bool> {
        let shape = self.shape();
        let cut = &self.frame.cut;
        let error = if list {
            out.line(&self.heading())?;
            let tree = shape.map(|shape| shape.tree(&cut.bytes, &self.scope.options));
            tree.and_then(|tree| tree.error().map(error_text))
        } else {
            let subject = self.subject(shape);
            out.subject(&subject)?;
            subject.view().and_then(|view| view.tree.error().map(error_text))
        };
        // A frame or exchange that was in progress when the capture began is not an error.
        let is_expected = match self.frame.meaning {
            Meaning::Token => true,
            Meaning::Gap | Meaning::Unmatched => self.frame.is_entered,
            _ => shape.is_some(),
        };
        if error.is_none() && is_expected && cut.missing == 0 {
            return Ok(true);
        }
        let removed = self
            .request()
            .and_then(|request| removal(self.scope.catalogue, request.api_key, request.version));
        let is_unknown = self.request().is_some() && shape.is_none();
        let cause = removed.or_else(|| is_unknown.then(|| HINT.to_owned()));
        let error = error.unwrap_or_else(|| self.text());
        let error = cause.into_iter().fold(error, |error, cause| format!("{error}; {cause}"));
        out.error(&format!("packet {}", cut.stamp.packet), &error)?;
        Ok(false)
    }

    fn subject(&self, shape: Option<Shape>) -> Subject<'_> {
        let Frame { cut, meaning, .. } = self.frame;
        let content = match shape {
            Some(shape) => {
                let enveloped = match meaning {
                    Meaning::Response { enveloped, .. } => *enveloped,
                    _ => None,
                };
                let scope = self.scope.clone().with_enveloped(enveloped);
                Content::Tree(shape, View::new(shape, &cut.bytes, 0, scope))
            }
            None if matches!(meaning, Meaning::Token) && !self.scope.shows_secrets => {
                let content = Content::Opaque { size: 0, error: None };
                return Subject { keys: self.keys(), ..Subject::new(self.heading(), &[], content) };
            }
            None => {
                let size = if cut.is_frame { cut.bytes.len() } else { cut.size };
                Content::Opaque { size, error: None }
            }
        };
        let mut subject =
            Subject { keys: self.keys(), ..Subject::new(self.heading(), &cut.bytes, content) };
        if cut.missing > 0 {
            subject.notes.push(format!("{} of its bytes were not captured", cut.missing));
        }
        if cut.missing == 0 && cut.bytes.len() < cut.size {
            subject.notes.push(format!("only the first {} bytes are shown", cut.bytes.len()));
        }
        if let Meaning::Unmatched = meaning {
            let responses = self
                .scope
                .catalogue
                .schemas()
                .iter()
                .filter(|schema| schema.kind == MessageKind::Response);
            let responses: Vec<_> = responses.copied().collect();
            let guesses = guess(&responses, &cut.bytes, &self.scope.options);
            let best = guesses.iter().find(|guess| guess.form == Form::Frame);
            subject.notes.extend(best.map(|best| format!("likely {best}")));
        }
        if shape.is_none() && !self.scope.shows_secrets {
            subject.hide_from(if cut.is_frame { first_secret(&cut.bytes) } else { 0 });
        }
        subject
    }

    fn schema(&self, request: &Request) -> Option<&'static MessageSchema> {
        match self.frame.meaning {
            Meaning::Response { .. } => self.scope.catalogue.response(request.api_key),
            _ => self.scope.catalogue.request(request.api_key),
        }
    }

    /// Returns the message name, such as `FetchRequest`. An unknown API is described by its API key.
    fn name(&self, request: &Request, suffix: &str) -> String {
        match (self.schema(request), request.api_key.name()) {
            (Some(schema), _) => schema.name().into(),
            (None, Some(name)) => format!("{name}{suffix}"),
            (None, None) => format!("{} with api key {}", suffix.to_lowercase(), request.api_key.0),
        }
    }

    /// The message and version of the frame, if they are known.
    fn shape(&self) -> Option<Shape> {
        let request = self.request()?;
        let is_response = matches!(self.frame.meaning, Meaning::Response { .. });
        let schema = self.schema(request)?;
        let shape = |version| Shape::Message { schema, version, form: Form::Frame };
        // A broker that does not support the requested ApiVersions version responds with version 0.
        let oldest = is_response
            && request.api_key == ApiKey::API_VERSIONS
            && shape(request.version)
                .tree(&self.frame.cut.bytes, &self.scope.options)
                .error()
                .is_some()
            && shape(0).tree(&self.frame.cut.bytes, &self.scope.options).error().is_none();
        Some(shape(if oldest { 0 } else { request.version }))
    }

    /// Returns the request's client id if it is safe to show. A corrupt length prefix could make
    /// the id include secret bytes from the request body.
    fn client_id(&self, request: &Request) -> Option<&str> {
        let bytes = &self.frame.cut.bytes;
        let is_safe = self.scope.shows_secrets
            || self
                .scope
                .catalogue
                .request(request.api_key)
                .is_some_and(|schema| !carries_secrets(schema));
        Request::client_id(bytes).filter(|id| is_safe || !id.contains(char::is_control))
    }

    /// The heading, such as
    /// `packet 12, 2026-12-01T05:00:00.123456Z, 127.0.0.1:50012 → 127.0.0.1:9092: FetchRequest v17`.
    fn heading(&self) -> String {
        let stamp = self.frame.cut.stamp;
        let from = self.from;
        let to = self.to;
        let time =
            stamp.time.and_then(|time| utc::format(time, 6)).map_or_default(|time| time + ", ");
        format!("packet {}, {time}{from} → {to}: {}", stamp.packet, self.text())
    }

    fn text(&self) -> String {
        let size = self.frame.cut.size;
        match &self.frame.meaning {
            Meaning::Request(request) => format!(
                "{} v{}, correlation id {}{}, {size} bytes",
                self.name(request, "Request"),
                request.version,
                request.correlation_id,
                match self.client_id(request) {
                    Some(client) => format!(", client {client:?}"),
                    None => String::new(),
                },
            ),
            Meaning::Response { request, packet, after, .. } => format!(
                "{} v{}, answers packet {packet}{}, {size} bytes",
                self.name(request, "Response"),
                request.version,
                match after {
                    Some(after) => format!(" after {:.3} ms", after.as_secs_f64() * 1000.0),
                    None => String::new(),
                },
            ),
            Meaning::Unmatched => {
                format!("a response to a request that was not captured, {size} bytes")
            }
            Meaning::Token => format!("a SASL token, {} bytes", size.saturating_sub(4)),
            Meaning::Gap => match self.frame.cut.missing {
                0 if self.frame.cut.is_frame => {
                    format!("a frame that is not a request, {size} bytes")
                }
                0 => format!("{size} bytes that do not form a frame"),
                missing if missing == size => format!("{size} bytes that were not captured"),
                missing => format!("{size} bytes without a frame, {missing} of them not captured"),
            },
        }
    }

    fn keys(&self) -> Map<String, Value> {
        let frame = self.frame;
        let stamp = self.frame.cut.stamp;
        let mut keys = Map::new();
        keys.insert("packet".into(), stamp.packet.into());
        keys.extend(
            stamp
                .time
                .and_then(|time| utc::format(time, 6))
                .map(|time| ("time".into(), time.into())),
        );
        keys.insert("from".into(), self.from.to_string().into());
        keys.insert("to".into(), self.to.to_string().into());
        let kind = match &frame.meaning {
            Meaning::Request(_) => "request",
            Meaning::Response { .. } | Meaning::Unmatched => "response",
            Meaning::Token => "token",
            Meaning::Gap => "gap",
        };
        keys.insert("is".into(), kind.into());
        if let Meaning::Response { packet, after, .. } = &frame.meaning {
            keys.insert("requestPacket".into(), (*packet).into());
            keys.extend(
                after.map(|after| ("afterMs".into(), (after.as_secs_f64() * 1000.0).into())),
            );
        }
        if frame.cut.missing > 0 {
            keys.insert("missing".into(), frame.cut.missing.into());
        }
        keys
    }
}
