//! Recognizes requests by their header.

use kafka_wire::explain::Catalogue;
use kafka_wire::frame::{Split, split};
use kafka_wire::inspect::Tree;
use kafka_wire::{ApiKey, ApiVersion, DecodeOptions};

/// Length of a request frame's start, from the size prefix through the length of the client id.
/// These bytes are enough to recognize a request.
pub(super) const HEAD: usize = 14;

/// The first fields of a request's header.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Request {
    pub(crate) api_key: ApiKey,
    pub(crate) version: ApiVersion,
    pub(crate) correlation_id: i32,
}

impl Request {
    /// Reads the fields common to all header versions. Returns `None` if the frame is not a
    /// plausible request in any current or future Kafka release, so that a SASL token is never
    /// shown as a header.
    pub(super) fn read(catalogue: Catalogue, frame: &[u8]) -> Option<Self> {
        let correlation_id = frame.get(8..)?.first_chunk().copied().map(i32::from_be_bytes)?;
        let api_key = ApiKey(int16(frame, 4)?);
        let version = int16(frame, 6)?;
        let schema = catalogue.request(api_key);
        let is_known = schema.is_some_and(|schema| (0..=schema.versions.max()).contains(&version));
        let is_possible = (0..1000).contains(&api_key.0) && (0..100).contains(&version);
        (is_known || is_possible && client_id_fits(frame)).then_some(Self {
            api_key,
            version,
            correlation_id,
        })
    }

    /// Whether bytes at an arbitrary stream position look like the start of a request.
    pub(crate) fn begins(catalogue: Catalogue, bytes: &[u8]) -> bool {
        let is_named = Self::read(catalogue, bytes).is_some_and(|Self { api_key, .. }| {
            api_key.name().is_some() || catalogue.request(api_key).is_some()
        });
        is_named && client_id_fits(bytes)
    }

    /// Whether the first frame in `bytes` decodes as a request. A response or a SASL token is
    /// unlikely to pass this check.
    pub(super) fn decodes(catalogue: Catalogue, bytes: &[u8]) -> bool {
        let options = DecodeOptions::new();
        let Ok(Split::Frame { frame, .. }) = split(bytes, &options) else { return false };
        let schema =
            Self::read(catalogue, frame).and_then(|request| catalogue.request(request.api_key));
        schema.is_some_and(|schema| Tree::request_frame(schema, frame, &options).error().is_none())
    }

    /// Whether the frame has a printable client id at the position where a request header has it. A
    /// response is unlikely to pass this check.
    pub(crate) fn has_printable_client_id(frame: &[u8]) -> bool {
        Self::client_id(frame).is_some_and(|id| !id.is_empty() && !id.contains(char::is_control))
    }

    /// The client id in a request's frame.
    pub(crate) fn client_id(frame: &[u8]) -> Option<&str> {
        let length = usize::try_from(int16(frame, 12)?).ok()?;
        str::from_utf8(frame.get(HEAD..)?.get(..length)?).ok()
    }
}

/// If Kafka no longer supports this API or version, returns a message that names the release that
/// removed it.
pub(crate) fn removal(
    catalogue: Catalogue,
    api_key: ApiKey,
    version: ApiVersion,
) -> Option<String> {
    let name = api_key.name()?;
    // Version 0 of the share group APIs was only for early access.
    let release = if api_key >= ApiKey::SHARE_GROUP_HEARTBEAT { "4.1" } else { "4.0" };
    let removed = match catalogue.request(api_key) {
        Some(schema) if catalogue.is_added(schema) => return None,
        Some(schema) if !(0..schema.versions.min()).contains(&version) => return None,
        Some(_) => format!("version {version} of {name}"),
        None => name.into(),
    };
    Some(format!("Kafka {release} removed {removed}; only older brokers support it"))
}

fn client_id_fits(frame: &[u8]) -> bool {
    let size = frame.first_chunk().copied().map(i32::from_be_bytes);
    let length = int16(frame, 12).map(i32::from);
    size.zip(length).is_some_and(|(size, length)| length >= -1 && 10 + length.max(0) <= size)
}

fn int16(bytes: &[u8], at: usize) -> Option<i16> {
    bytes.get(at..)?.first_chunk().copied().map(i16::from_be_bytes)
}
