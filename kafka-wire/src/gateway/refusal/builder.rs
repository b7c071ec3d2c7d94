//! Writes a schema-driven error response, echoing parts of the request.

use alloc::vec::Vec;

use uuid::Uuid;

use super::asked::{Asked, NullArray, has_elements};
use super::error_fields::{has_default, has_null_default, is_error, is_outcome, needs_error_code};
use super::identifiers::{self, Echo, is_partition};
use super::rules::{Rule, Source, rule};
use super::{Refusal, all_topics};
use crate::api_key::ApiKey;
use crate::codec::by_schema::Scalar;
use crate::codec::{Codec, Null, Reader, Writer};
use crate::error::{EncodeError, EncodeErrorKind};
use crate::gateway::GatewayError;
use crate::gateway::walk::{Encoded, Fields};
use crate::roles::Role;
use crate::schema::{DefaultValue, FieldSchema, FieldType, MessageSchema, StructSchema};
use crate::version::VersionRange;

/// Writes the fields of one response body.
pub(super) struct BodyBuilder<'w> {
    pub(super) refusal: Refusal<'w>,
    pub(super) rules: &'static [Rule],
    pub(super) writer: &'w mut Writer,
    pub(super) version: i16,
    /// The request schema's version range, which an ApiVersions error response lists.
    pub(super) versions: VersionRange,
    /// The maximum response size in bytes. A limit is needed because a long error message can be
    /// repeated for every element of the request.
    pub(super) limit: usize,
    /// A field that gets the code because of its Rust type.
    pub(super) typed_code: Option<&'static FieldSchema>,
    /// Whether a response without a place for the code is an error.
    pub(super) needs_code: bool,
    pub(super) placement: CodePlacement,
}

/// What has happened to the error code so far. A later variant overrides an earlier one.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum CodePlacement {
    NoField,
    /// The code belongs in an array's elements, but the request has none.
    NoElements,
    /// The code belongs in an array's elements, but the request array is missing or null.
    NoRequestArray,
    Written,
}

impl BodyBuilder<'_> {
    /// Writes the response to a request, given a cursor at its `body`.
    pub(super) fn message(
        &mut self,
        response: &'static MessageSchema,
        request: &'static MessageSchema,
        body: Reader<'_>,
    ) -> Result<(), GatewayError> {
        self.writer.set_version(self.version, response.is_flexible(self.version));
        let key = ApiKey(request.api_key.unwrap_or(-1));
        let mut request = Asked::Request { schema: &request.root, body };
        self.structure(&response.root, &mut request)?;

        let is_written = self.placement == CodePlacement::Written;
        let problem = match self.placement {
            CodePlacement::NoField if self.needs_code => {
                "no field can hold the error code; add `name = \"ErrorCode\"` to an int16 field \
                 of the response, or of its array elements. For a Kafka API, you can instead \
                 use Kafka's layout, with an `Option` wherever its response allows null"
            }
            CodePlacement::NoRequestArray if self.needs_code => {
                "the array with the error codes matches no request array, or only a null one; \
                 add a top-level `ErrorCode` field, or give both arrays the same name. For a \
                 Kafka API, use Kafka's names, or Kafka's layout with an `Option` wherever its \
                 response allows null"
            }
            _ if all_topics::hides_error(
                key,
                self.version,
                &mut request,
                self.refusal.code,
                is_written,
            )? =>
            {
                "the request asks for all topics, so the client would take this error for an \
                 empty list; close the connection instead"
            }
            _ => return Ok(()),
        };
        Err(EncodeError::new(EncodeErrorKind::Other(problem)).into())
    }

    fn gets_code(&self, field: &FieldSchema) -> bool {
        is_outcome(field) || self.typed_code.is_some_and(|typed| core::ptr::eq(typed, field))
    }

    fn structure(
        &mut self,
        schema: &'static StructSchema,
        request: &mut Asked<'_>,
    ) -> Result<(), GatewayError> {
        let is_root = matches!(request, Asked::Request { .. });
        // A tagged code does not count, because a client that does not know the tag skips it.
        let mut inline = schema.fields.iter().filter(|field| field.is_positional(self.version));
        let reports_error = inline.any(is_outcome);
        let version = self.version;
        // A number or string from the request goes into a partition index, or else into the first
        // field that can hold it.
        let key = match request {
            Asked::Scalar(value) => (schema.fields.iter())
                .filter(|field| field.is_positional(version) && field.ty == value.ty)
                .filter(|field| !is_error(field))
                .min_by_key(|field| !is_partition(field)),
            _ => None,
        };
        let echoes = self.echoes(schema, request)?;
        for field in schema.fields.iter().filter(|field| field.is_positional(version)) {
            self.with_length_encoding_of(field, |builder| {
                let rule = rule(builder.rules, schema.name, field.schema_name, version);
                let echo = echoes.iter().find(|echo| core::ptr::eq(echo.to, field));
                let echoed = echo.map(|echo| echo.from.schema_name);
                let role = Role::of(field);
                match (rule, &field.ty) {
                    (Some(Source::Int(value)), ty) => builder.int(ty, value)?,
                    (Some(Source::Text(text)), _) => builder.text(text)?,
                    (Some(Source::Asked(names)), FieldType::Array(element)) => {
                        builder.mirror(element, names, NullArray::Empty, request)?;
                    }
                    (Some(Source::Asked(name)), _) => {
                        builder.copy_or_default(field, request.field(name)?)?;
                    }
                    (Some(Source::CodeIfAny(name)), ty) => {
                        let has_any = request.field(name)?.is_some_and(has_elements);
                        builder.int(ty, if has_any { builder.refusal.code.0.into() } else { 0 })?;
                    }
                    (Some(Source::Default | Source::AskedUpTo(..)), _) => builder.default(field)?,
                    (Some(Source::Empty), _) => builder.writer.put_length(0)?,
                    (Some(Source::Null), ty) => builder.null_or_default(field, ty)?,
                    (Some(Source::OwnVersions), _) => builder.own_versions()?,
                    (None, _) if builder.gets_code(field) => {
                        builder.placement = CodePlacement::Written;
                        builder.int(&field.ty, builder.refusal.code.0.into())?;
                    }
                    (None, _) if role == Some(Role::ErrorMessage) => builder.message_text(field)?,
                    (None, FieldType::Int32) if is_root && role == Some(Role::ThrottleTime) => {
                        builder.int(&field.ty, builder.refusal.throttle_time_ms.into())?;
                    }
                    (None, FieldType::Array(element))
                        if !reports_error && needs_error_code(element, builder.version) =>
                    {
                        let name = request.array_like(field, element, builder.version)?;
                        let name = name.unwrap_or_default();
                        builder.mirror(element, name, NullArray::Missing, request)?;
                    }
                    (None, _) if key.is_some_and(|key| core::ptr::eq(key, field)) => {
                        let Asked::Scalar(value) = request else { return Ok(()) };
                        builder.copy(value.clone())?;
                    }
                    (None, _) if echoed.is_some() => {
                        builder.echo(field, request.field(echoed.unwrap_or_default())?)?;
                    }
                    (None, FieldType::Struct(_) | FieldType::Array(_)) => builder.default(field)?,
                    // Echo only identifiers. A field with an explicit default holds other data.
                    (None, _) if !is_root && !has_default(field) => {
                        let value = request.field(field.schema_name)?;
                        builder.echo(field, value.filter(|value| value.ty == field.ty))?;
                    }
                    (None, _) => builder.default(field)?,
                }
                Ok(())
            })?;
        }
        if self.writer.is_flexible() {
            self.tagged_errors(schema)?;
        }
        Ok(())
    }

    /// The request fields that a custom element echoes. Kafka's own elements need only their names
    /// and rules.
    fn echoes(
        &self,
        schema: &StructSchema,
        request: &Asked<'_>,
    ) -> Result<Vec<Echo>, GatewayError> {
        let Asked::Struct(fields) = request else { return Ok(Vec::new()) };
        if !self.needs_code || self.rules.iter().any(|rule| rule.1 == schema.name) {
            return Ok(Vec::new());
        }
        match identifiers::echoes(schema, fields.schema, self.version) {
            Some(echoes) => Ok(echoes),
            // The top-level code tells the client that every element failed.
            None if self.typed_code.is_some() => Ok(Vec::new()),
            None => Err(EncodeError::new(EncodeErrorKind::Other(
                "cannot tell which field identifies an element of the array with the error codes; \
                 give that field the same name as in the request, or add a top-level `ErrorCode`",
            ))
            .into()),
        }
    }

    /// Writes a field with its value from the request, or else with its default.
    fn echo(
        &mut self,
        field: &FieldSchema,
        value: Option<Encoded<'_>>,
    ) -> Result<(), GatewayError> {
        match (field.ty, value) {
            // An enum has only tagged fields, which `structure` would omit.
            (FieldType::Struct(schema), Some(Encoded { ty, mut reader, .. }))
                if schema.is_enum() && ty == field.ty =>
            {
                let bytes = reader.peek();
                Fields::read(&mut reader, schema)?;
                self.writer
                    .put_slice(bytes.get(..bytes.len() - reader.remaining()).unwrap_or_default());
                Ok(())
            }
            (
                FieldType::Struct(schema),
                Some(Encoded { ty: FieldType::Struct(asked), mut reader, .. }),
            ) => self.structure(schema, &mut Asked::Struct(Fields::read(&mut reader, asked)?)),
            (_, Some(value)) if value.is_null() => self.null_or_default(field, &field.ty),
            (_, value) => self.copy_or_default(field, value),
        }
    }

    /// Writes the tag section, which can contain only an error code or message.
    fn tagged_errors(&mut self, schema: &'static StructSchema) -> Result<(), GatewayError> {
        let mut tagged: Vec<_> = schema
            .fields
            .iter()
            .filter(|field| field.is_tagged(self.version))
            .filter(|field| {
                (self.gets_code(field) && self.refusal.code.0 != 0)
                    || (Role::of(field) == Some(Role::ErrorMessage)
                        && self.refusal.message.is_some())
            })
            .collect();
        tagged.sort_by_key(|field| field.tag);
        self.writer.put_uvarint(tagged.len().try_into().unwrap_or(u32::MAX));
        for field in tagged {
            self.writer.put_uvarint(field.tag.unwrap_or_default());
            let code = self.refusal.code;
            let message = self.refusal.message;
            let gets_code = self.gets_code(field);
            if gets_code {
                self.placement = CodePlacement::Written;
            }
            self.writer.put_sized(|writer| match gets_code {
                true => {
                    writer.put_array(code.0.to_be_bytes());
                    Ok(())
                }
                false => writer.put_str(message.unwrap_or_default()),
            })?;
        }
        Ok(())
    }

    /// Writes a response array with one element per element of the request arrays in `names`.
    fn mirror(
        &mut self,
        element: &FieldType,
        names: &str,
        null: NullArray,
        request: &mut Asked<'_>,
    ) -> Result<(), GatewayError> {
        let FieldType::Struct(schema) = element else {
            self.writer.put_length(0)?;
            return Ok(());
        };
        let mut count = 0_usize;
        request.elements(names, &mut |_| {
            count += 1;
            Ok(())
        })?;
        if count == 0 && self.needs_code && needs_error_code(element, self.version) {
            self.placement = self.placement.max(match request.has_arrays(names, null)? {
                true => CodePlacement::NoElements,
                false => CodePlacement::NoRequestArray,
            });
        }
        self.writer.put_length(count)?;
        request.elements(names, &mut |mut value| {
            let length = self.writer.written();
            if length > self.limit {
                return Err(EncodeError::new(EncodeErrorKind::TooLarge { length }).into());
            }
            let mut request = match value.ty {
                FieldType::Struct(schema) => {
                    Asked::Struct(Fields::read(&mut value.reader, schema)?)
                }
                _ => Asked::Scalar(value),
            };
            self.structure(schema, &mut request)
        })
    }

    /// Writes the API list for an `UNSUPPORTED_VERSION` response, which contains only ApiVersions.
    fn own_versions(&mut self) -> Result<(), GatewayError> {
        self.writer.put_length(1)?;
        for number in [ApiKey::API_VERSIONS.0, self.versions.min(), self.versions.max()] {
            self.writer.put_array(number.to_be_bytes());
        }
        if self.writer.is_flexible() {
            self.writer.put_uvarint(0);
        }
        Ok(())
    }

    fn message_text(&mut self, field: &FieldSchema) -> Result<(), GatewayError> {
        match self.refusal.message {
            Some(message) => self.text(message),
            None if field.is_nullable(self.version) => {
                self.writer.put_null_str();
                Ok(())
            }
            None => self.text(""),
        }
    }

    fn text(&mut self, text: &str) -> Result<(), GatewayError> {
        Ok(self.writer.put_str(text)?)
    }

    fn copy_or_default(
        &mut self,
        field: &FieldSchema,
        value: Option<Encoded<'_>>,
    ) -> Result<(), GatewayError> {
        let Some(mut value) = value else { return self.default(field) };
        if value.null != Null::Never && value.ty == FieldType::String {
            return match value.reader.nullable_str()? {
                Some(text) => self.text(text),
                None => self.default(field),
            };
        }
        self.copy(value)
    }

    /// Copies a non-null scalar from the request.
    fn copy(&mut self, mut value: Encoded<'_>) -> Result<(), GatewayError> {
        match value.ty {
            FieldType::String => self.text(value.reader.str()?),
            FieldType::Bytes | FieldType::Records => {
                if let Scalar::Bytes(bytes) = value.reader.scalar(&value.ty, Null::Never)? {
                    self.writer.put_length(bytes.len())?;
                    self.writer.put_slice(bytes);
                }
                Ok(())
            }
            ty => {
                let bytes = value.reader.take(ty.width())?;
                self.writer.put_slice(bytes);
                Ok(())
            }
        }
    }

    /// Runs `write` with the length encoding of `field`, which can be compact or not, independently
    /// of the enclosing struct.
    fn with_length_encoding_of(
        &mut self,
        field: &FieldSchema,
        write: impl FnOnce(&mut Self) -> Result<(), GatewayError>,
    ) -> Result<(), GatewayError> {
        let flexible = self.writer.is_flexible();
        self.writer.set_version(self.version, field.is_compact(self.version, flexible));
        write(self)?;
        self.writer.set_version(self.version, flexible);
        Ok(())
    }

    fn int(&mut self, ty: &FieldType, value: i64) -> Result<(), GatewayError> {
        match self.writer.put_int(ty, value) {
            true => Ok(()),
            false => {
                let kind = EncodeErrorKind::Other("the number is out of the field's range");
                Err(EncodeError::new(kind).into())
            }
        }
    }

    fn null_or_default(&mut self, field: &FieldSchema, ty: &FieldType) -> Result<(), GatewayError> {
        match ty {
            _ if !field.is_nullable(self.version) => self.default(field)?,
            FieldType::String => self.writer.put_null_str(),
            FieldType::Struct(_) => self.writer.put_array([0xff]),
            _ => self.writer.put_null(),
        }
        Ok(())
    }

    /// Writes a field's default.
    fn default(&mut self, field: &FieldSchema) -> Result<(), GatewayError> {
        let nullable = field.is_nullable(self.version);
        let is_null = has_null_default(field);
        match field.ty {
            FieldType::Struct(_) if is_null && nullable => self.writer.put_array([0xff]),
            FieldType::Struct(schema) => {
                if nullable {
                    self.writer.put_array([1]);
                }
                let version = self.version;
                for field in schema.fields.iter().filter(|field| field.is_positional(version)) {
                    self.with_length_encoding_of(field, |builder| builder.default(field))?;
                }
                if self.writer.is_flexible() {
                    self.writer.put_uvarint(0);
                }
            }
            FieldType::String if is_null && nullable => self.writer.put_null_str(),
            FieldType::String => match field.default {
                DefaultValue::Text(text) => self.text(text)?,
                _ => self.text("")?,
            },
            FieldType::Bytes | FieldType::Records | FieldType::Array(_) if is_null && nullable => {
                self.writer.put_null();
            }
            FieldType::Bytes | FieldType::Records | FieldType::Array(_) => {
                self.writer.put_length(0)?;
            }
            FieldType::Float64 => f64::from_default(field.default).encode(self.writer)?,
            FieldType::Uuid => Uuid::from_default(field.default).encode(self.writer)?,
            FieldType::Bool => bool::from_default(field.default).encode(self.writer)?,
            integer => self.int(&integer, i64::from_default(field.default))?,
        }
        Ok(())
    }
}
