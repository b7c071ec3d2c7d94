//! The request and the response inside an Envelope (KIP-590).
//!
//! The Envelope request and response are flexible in all versions and begin with the inner message
//! as compact bytes, nullable in the response. This module reads that field directly, so it does
//! not depend on the catalogue's message types.

use bytes::Bytes;

use super::{PairingError, RequestInfo};
use crate::api_key::ApiKey;
use crate::codec::Reader;
use crate::frame::{ResponseFrame, read_header};
use crate::options::DecodeOptions;

/// Reads the inner request's header from an Envelope body. Returns `None` for other APIs.
pub(super) fn request(
    api_key: ApiKey,
    body: Reader<'_>,
) -> Result<Option<RequestInfo>, PairingError> {
    if api_key != ApiKey::ENVELOPE {
        return Ok(None);
    }
    let mut body = body.at_version(0, true);
    let mut data = body.clone();
    let length = body.bytes()?.len();
    data.length()?;
    let header = read_header(&mut data.sub(length)?)?;
    Ok(Some((&header).into()))
}

/// Extracts the inner response from an Envelope response body. `request` is the inner request.
pub(super) fn response(
    request: RequestInfo,
    body: &Bytes,
) -> Result<Option<ResponseFrame>, PairingError> {
    let options = DecodeOptions::new();
    let data = Reader::new(body, &options).at_version(0, true).nullable_bytes()?;
    let Some(data) = data else { return Ok(None) };
    let data = body.slice_ref(data);
    let mut reader = Reader::shared(&data, &options);
    let response = ResponseFrame::read(&mut reader, request.api_key, request.version)?;
    let expected = request.correlation_id;
    let received = response.header.correlation_id;
    match received == expected {
        true => Ok(Some(response)),
        false => Err(PairingError::UnknownCorrelationId { expected, received }),
    }
}
