//! Finds a top-level error code that a response's version has no field for.
//!
//! Such a field is `ignorable`, so the encoder omits it, as Kafka's does. The client would then take
//! the rest of the response for a success.

use std::any::Any;
use std::ptr;

use bytes::Bytes;

use crate::codec::{Codec, Reader};
use crate::error_code::ErrorCode;
use crate::gateway::walk::Fields;
use crate::message::Response;
use crate::messages::{
    AddPartitionsToTxnResponse, DescribeLogDirsResponse, FetchResponse, MetadataResponse,
    OffsetFetchResponse,
};
use crate::options::DecodeOptions;
use crate::roles::{Role, Roles, counterpart, typed_outcome};
use crate::schema::{FieldSchema, FieldType, MessageSchema};
use crate::version::ApiVersion;

/// Whether [`find`] can succeed for a response with this schema.
pub(super) const fn is_possible(schema: &MessageSchema) -> bool {
    let mut fields = schema.root.fields;
    while let [field, rest @ ..] = fields {
        if may_be_omitted(field) {
            return true;
        }
        fields = rest;
    }
    false
}

/// The error of `response` that a client of `version` would not see.
pub(super) fn find<R>(response: &R, version: ApiVersion) -> Option<ErrorCode>
where
    R: Response + Codec<'static> + 'static,
{
    match built_in_code(response) {
        Some(ErrorCode::NONE) => None,
        code => {
            let schemas = (R::SCHEMA, const { counterpart(R::SCHEMA) });
            by_schema(schemas, code, version, &|version| response.to_bytes(version).ok())
        }
    }
}

/// Reads the code directly from Kafka's responses that can omit it, so that they are encoded only
/// once. Inlined, so that the type tests become constants.
#[inline(always)]
fn built_in_code(response: &dyn Any) -> Option<ErrorCode> {
    if let Some(response) = response.downcast_ref::<FetchResponse>() {
        Some(response.error_code)
    } else if let Some(response) = response.downcast_ref::<MetadataResponse>() {
        // A client that cannot be told to rebootstrap (KIP-1102) can still use the brokers.
        let is_usable =
            response.error_code == ErrorCode::REBOOTSTRAP_REQUIRED && !response.brokers.is_empty();
        Some(if is_usable { ErrorCode::NONE } else { response.error_code })
    } else if let Some(response) = response.downcast_ref::<OffsetFetchResponse>() {
        Some(response.error_code)
    } else if let Some(response) = response.downcast_ref::<AddPartitionsToTxnResponse>() {
        Some(response.error_code)
    } else {
        response.downcast_ref::<DescribeLogDirsResponse>().map(|response| response.error_code)
    }
}

/// Same as [`find`]. If `code` is unknown, it is read from the nearest version that has the field.
fn by_schema(
    (schema, kafka): (&'static MessageSchema, Option<&'static MessageSchema>),
    code: Option<ErrorCode>,
    version: ApiVersion,
    encode: &dyn Fn(ApiVersion) -> Option<Bytes>,
) -> Option<ErrorCode> {
    let roles = |version| Roles::with_counterpart(schema, kafka, version);
    let nearest = |field: &FieldSchema| {
        let versions = field.versions.intersect(schema.versions);
        version.max(versions.min()).min(versions.max())
    };
    let encoded_code = |field: &FieldSchema| {
        let nearest = nearest(field);
        let body = encode(nearest)?;
        let reader = Reader::new(&body, &DecodeOptions::new());
        let mut reader = reader.at_version(nearest, schema.is_flexible(nearest));
        let fields = Fields::read(&mut reader, &schema.root).ok()?;
        let bytes = fields.get(field.schema_name)?.reader.take(2).ok()?;
        Some(ErrorCode(i16::from_be_bytes(*bytes.first_chunk()?)))
    };
    let is_typed =
        |field: &FieldSchema| typed_outcome(schema, version).is_some_and(|it| ptr::eq(it, field));

    let omitted = |field: &&FieldSchema| may_be_omitted(field) && !field.versions.contains(version);
    schema.root.fields.iter().filter(omitted).find_map(|field| {
        let is_outcome = roles(nearest(field)).of(field) == Some(Role::Outcome);
        if !is_outcome && !is_typed(field) {
            return None;
        }
        let code = code.or_else(|| encoded_code(field)).filter(|code| code.is_error())?;

        let roles = roles(version);
        let mut has_code = false;
        let mut first_error = None;
        let mut note = |field: &FieldSchema, code: ErrorCode| {
            let is_top_level = schema.root.fields.as_ptr_range().contains(&ptr::from_ref(field));
            let is_result =
                !is_top_level || roles.of(field) == Some(Role::Outcome) || is_typed(field);
            has_code = true;
            if is_result && code.is_error() {
                first_error.get_or_insert(code);
            }
        };
        _ = roles.for_each_error_code(&encode(version)?, version, &mut note);
        let is_hidden = match is_outcome {
            // The handler may have set the code on the response's entries too.
            true => first_error != Some(code),
            // Another code is only information, unless the response has no result without it.
            false => !has_code,
        };
        is_hidden.then_some(code)
    })
}

const fn may_be_omitted(field: &FieldSchema) -> bool {
    field.ignorable && matches!(field.ty, FieldType::Int16)
}
