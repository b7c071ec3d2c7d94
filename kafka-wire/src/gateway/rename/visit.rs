//! Walks an encoded message and passes its names, ids and addresses to the visitor.

use alloc::borrow::Cow;
use core::ptr;

use super::copy::Copy;
use super::lookup::Lookup;
use super::{NameValue, Named};
use crate::codec::by_schema::Scalar;
use crate::codec::{Known, Null, Reader, Tags, Writer};
use crate::error::{DecodeError, EncodeError, EncodeErrorKind};
use crate::gateway::GatewayError;
use crate::gateway::walk::Fields;
use crate::options::DecodeOptions;
use crate::roles::entities::{Class, class};
use crate::roles::twin::Twin;
use crate::schema::{EntityType, FieldSchema, FieldType, MessageSchema, StructSchema};

pub(super) struct Visit<'v> {
    /// The schema to walk, which is Kafka's if the message has a `twin`.
    pub(super) message: &'static MessageSchema,
    pub(super) twin: Option<Twin<'static>>,
    /// Whether the built-in tables of name, id and address fields apply to this message.
    pub(super) has_table: bool,
    pub(super) options: &'v DecodeOptions,
    pub(super) lookup: Lookup<'v>,
    pub(super) node_id: Option<i32>,
    /// The last resource or key type, with the struct offset and the field that it was read for.
    /// Without this cache, each element of an array of names would read the whole struct again.
    pub(super) last_type: Option<(usize, &'static FieldSchema, i64)>,
    pub(super) classes: Classes,
    pub(super) visitor: &'v mut dyn FnMut(&mut Named<'_>),
}

/// The classes of recent fields, by address, so that each array element does not search the tables.
pub(super) type Classes = [Option<(&'static StructSchema, &'static FieldSchema, Class)>; 16];

/// The field being visited, with its class and enclosing struct.
#[derive(Clone, Copy)]
pub(super) struct Site<'s, 'a> {
    /// The field to show to the visitor.
    pub(super) field: &'static FieldSchema,
    pub(super) class: Class,
    /// The start of the enclosing struct.
    pub(super) start: &'s Reader<'a>,
    structure: &'static StructSchema,
}

impl Visit<'_> {
    /// Visits a struct and advances `reader` past it.
    pub(super) fn structure<'a>(
        &mut self,
        reader: &mut Reader<'a>,
        schema: &'static StructSchema,
        copy: &mut Copy<'a>,
    ) -> Result<(), GatewayError> {
        let outer_node_id = self.node_id;
        let start = reader.clone();
        let version = reader.version();
        for (index, field) in (0..).zip(schema.fields) {
            if field.is_positional(version) {
                self.field(reader, (schema, &start), field, copy)
                    .map_err(|error| in_field(error, schema, index))?;
            }
        }
        if reader.is_flexible() {
            let mut tags = reader.tags()?;
            while self.tagged_field(reader, (schema, &start), &mut tags, copy)? {}
        }
        self.node_id = outer_node_id;
        Ok(())
    }

    /// Visits the next tagged field. Returns `false` after the last one.
    fn tagged_field<'a>(
        &mut self,
        reader: &mut Reader<'a>,
        (schema, start): (&'static StructSchema, &Reader<'a>),
        tags: &mut Tags,
        copy: &mut Copy<'a>,
    ) -> Result<bool, GatewayError> {
        let mut size = reader.clone();
        let Some(tag) = reader.next_tag(tags, schema)? else { return Ok(false) };
        let private = self.twin.as_ref().and_then(|twin| twin.private_tag(schema, tag.tag));
        let (schema, known) = match private {
            Some(private) => (private.owner, Known::Field(private.index, private.field)),
            None => (schema, tag.known),
        };
        match known {
            Known::Field(index, field) => {
                let mut value = reader.part(tag.value);
                let mut part = copy.part(value.offset());
                self.field(&mut value, (schema, start), field, &mut part)
                    .and_then(|()| Ok(reader.rejoin(&value)?))
                    .map_err(|error| in_field(error, schema, index))?;
                if let Some(bytes) = part.finish(reader.offset()) {
                    size.uvarint()?;
                    let place = (size.offset(), reader.offset());
                    copy.replace(place, (value.version(), true), |writer| {
                        writer.put_sized(|writer| {
                            writer.put_slice(&bytes);
                            Ok(())
                        })
                    })?;
                }
            }
            Known::Misplaced(offset) => return Err(tag.misplaced(offset).into()),
            Known::Unknown => {}
        }
        Ok(true)
    }

    fn field<'a>(
        &mut self,
        reader: &mut Reader<'a>,
        (structure, start): (&'static StructSchema, &Reader<'a>),
        field: &'static FieldSchema,
        copy: &mut Copy<'a>,
    ) -> Result<(), GatewayError> {
        let class = self.class_of(structure, field);
        let null = field.null(reader.version());
        let (shown, class, null) = match &self.twin {
            // The custom field's attributes take precedence.
            Some(twin) => {
                let (custom, allows_null) = twin.custom_field(field);
                let null = if null == Null::Never && allows_null { Null::Here } else { null };
                (custom, custom.entity_type.map_or(class, Class::Entity), null)
            }
            None => (field, class, null),
        };
        reader.with_length_encoding_of(field, |reader| {
            // Most fields hold no name, so they skip the call.
            if class == Class::Nothing && field.ty.nested().is_none() {
                return Ok(reader.skip(&field.ty, null)?);
            }
            let site = Site { field: shown, class, start, structure };
            self.value(reader, &field.ty, null, site, copy)
        })
    }

    #[expect(clippy::indexing_slicing, reason = "the slot is a remainder of the length")]
    fn class_of(&mut self, structure: &'static StructSchema, field: &'static FieldSchema) -> Class {
        let slot = ptr::from_ref(field).addr() / size_of::<FieldSchema>() % self.classes.len();
        if let Some((owner, known, class)) = self.classes[slot]
            && ptr::eq(known, field)
            && ptr::eq(owner, structure)
        {
            return class;
        }
        let class = class(self.message, self.has_table, structure, field);
        self.classes[slot] = Some((structure, field, class));
        class
    }

    fn value<'a>(
        &mut self,
        reader: &mut Reader<'a>,
        ty: &FieldType,
        null: Null,
        site: Site<'_, 'a>,
        copy: &mut Copy<'a>,
    ) -> Result<(), GatewayError> {
        match ty {
            FieldType::Struct(schema) => match reader.is_present(null)? {
                true => self.structure(reader, schema, copy),
                false => Ok(()),
            },
            FieldType::Array(element) => {
                let count = reader.count_of(element, null)?.unwrap_or_default();
                for index in 0..count {
                    self.value(reader, element, Null::Never, site, copy)
                        .map_err(|error| map_decode(error, |error| error.at_index(index)))?;
                }
                Ok(())
            }
            ty => self.named(reader, ty, null, site, copy),
        }
    }

    /// Visits a scalar value, and replaces it in `copy` if it changed.
    fn named<'a>(
        &mut self,
        reader: &mut Reader<'a>,
        ty: &FieldType,
        null: Null,
        site: Site<'_, 'a>,
        copy: &mut Copy<'a>,
    ) -> Result<(), GatewayError> {
        let start = reader.offset();
        let value = name_value(reader.scalar(ty, null)?);
        let Some(value) = value.filter(|value| !is_sentinel(value)) else { return Ok(()) };
        let Some(changed) = self.changed(value, site)? else { return Ok(()) };

        let place = (start, reader.offset());
        let layout = (reader.version(), reader.is_flexible());
        Ok(copy.replace(place, layout, |writer| match changed {
            NameValue::Text(text) if *ty == FieldType::String => writer.put_str(&text),
            NameValue::Text(text) => put_bytes(writer, text.as_bytes()),
            NameValue::Address(bytes) => put_bytes(writer, &bytes),
            NameValue::Uuid(id) => {
                writer.put_array(id.into_bytes());
                Ok(())
            }
            NameValue::Int(number) if writer.put_int(ty, number) => Ok(()),
            NameValue::Int(_) => {
                let text = "the visitor wrote a number that is out of the field's range";
                Err(EncodeError::new(EncodeErrorKind::Other(text)))
            }
        })?)
    }

    /// Visits `value` according to its field's class, and returns the replacement, if any.
    fn changed<'a>(
        &mut self,
        value: NameValue<'a>,
        site: Site<'_, 'a>,
    ) -> Result<Option<NameValue<'a>>, GatewayError> {
        match (site.class, value) {
            (Class::Nothing, _) => Ok(None),
            (Class::Entity(entity), value) => Ok(self.show(entity, site.field, value)),
            (
                Class::AclResource(_)
                | Class::ConfigResource(_)
                | Class::QuotaEntity
                | Class::CoordinatorKey,
                NameValue::Text(text),
            ) => self.typed_name(text, site),
            (class, NameValue::Address(bytes)) => self.embedded(class, &bytes),
            _ => Ok(None),
        }
    }

    /// Passes a value to the visitor. Returns the new value if the visitor changed it.
    pub(super) fn show<'a>(
        &mut self,
        entity: EntityType,
        field: &'static FieldSchema,
        value: NameValue<'a>,
    ) -> Option<NameValue<'a>> {
        if let (EntityType::BrokerId, NameValue::Int(id), false) =
            (entity, &value, matches!(field.ty, FieldType::Array(_)))
        {
            self.node_id = i32::try_from(*id).ok();
        }
        let node_id = match entity {
            EntityType::NodeHost | EntityType::NodePort => self.endpoint_owner(),
            _ => None,
        };
        let mut named = Named { entity, field, node_id, value: value.clone() };
        (self.visitor)(&mut named);
        let same_kind = core::mem::discriminant(&named.value) == core::mem::discriminant(&value);
        (same_kind && named.value != value).then_some(named.value)
    }

    /// The node that the current host or port belongs to.
    fn endpoint_owner(&self) -> Option<i32> {
        // In this request, the endpoints belong to the leader, but the enclosing id is the voter's.
        let is_voters_id = self.has_table && self.message.name() == "BeginQuorumEpochRequest";
        self.node_id.filter(|_| !is_voters_id)
    }

    /// The value of another field in the same struct.
    pub(super) fn sibling<'a>(
        site: Site<'_, 'a>,
        name: &str,
    ) -> Result<Option<NameValue<'a>>, DecodeError> {
        let fields = Fields::read(&mut site.start.clone(), site.structure)?;
        let Some(mut value) = fields.get(name) else { return Ok(None) };
        Ok(name_value(value.reader.scalar(&value.ty, value.null)?))
    }
}

fn put_bytes(writer: &mut Writer, bytes: &[u8]) -> Result<(), EncodeError> {
    writer.put_length(bytes.len())?;
    writer.put_slice(bytes);
    Ok(())
}

/// Whether a value names nothing: it is empty, a negative number or the nil UUID.
fn is_sentinel(value: &NameValue<'_>) -> bool {
    match value {
        NameValue::Text(text) => text.is_empty(),
        NameValue::Int(number) => *number < 0,
        NameValue::Uuid(id) => id.is_nil(),
        NameValue::Address(bytes) => bytes.is_empty(),
    }
}

/// Returns `None` for null, booleans and floats.
fn name_value(scalar: Scalar<'_>) -> Option<NameValue<'_>> {
    match scalar {
        Scalar::Text(text) => Some(NameValue::Text(Cow::Borrowed(text))),
        Scalar::Bytes(bytes) => Some(NameValue::Address(Cow::Borrowed(bytes))),
        Scalar::Uuid(id) => Some(NameValue::Uuid(id)),
        Scalar::Int(number) => Some(NameValue::Int(number)),
        Scalar::Null | Scalar::Bool(_) | Scalar::Float(_) => None,
    }
}

fn in_field(error: GatewayError, schema: &'static StructSchema, index: u16) -> GatewayError {
    match error {
        GatewayError::Encode(error) => GatewayError::Encode(error.in_field(schema, index)),
        error => map_decode(error, |error| error.in_field(schema, index)),
    }
}

fn map_decode(error: GatewayError, map: impl FnOnce(DecodeError) -> DecodeError) -> GatewayError {
    match error {
        GatewayError::Decode(error) => GatewayError::Decode(map(error)),
        error => error,
    }
}
