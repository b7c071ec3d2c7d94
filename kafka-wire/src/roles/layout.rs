//! Compares the wire layouts of a custom struct and a built-in struct, whatever their names. The
//! client does this at compile time, so the functions are `const`.

use alloc::vec;
use alloc::vec::Vec;

use kafka_rules::Primitive;

use crate::schema::{FieldSchema, FieldType, MessageSchema, StructSchema, is_same_name};
use crate::version::ApiVersion;

/// More than the inline values of any of Kafka's responses.
pub(super) const MAX_PARTS: usize = 128;

/// A value. The content of an array or struct follows it, one level deeper.
#[derive(Clone, Copy)]
pub(crate) struct Part<'s> {
    /// The struct that declares `field`.
    pub(crate) owner: &'s StructSchema,
    /// The field that holds the value, possibly as an array element.
    pub(crate) field: &'static FieldSchema,
    pub(super) primitive: Primitive,
    pub(super) is_nullable: bool,
    is_compact: bool,
    depth: usize,
}

/// A message version.
#[derive(Clone, Copy)]
pub(super) struct Format {
    pub(super) version: ApiVersion,
    pub(super) is_flexible: bool,
}

/// Writes the values that fit into `parts`, and counts all of them.
struct Flattener<'s, 'p> {
    format: Format,
    parts: &'p mut [Option<Part<'s>>],
    count: usize,
}

impl Format {
    pub(super) const fn of(message: &MessageSchema, version: ApiVersion) -> Self {
        Self { version, is_flexible: message.is_flexible(version) }
    }

    /// Writes the first inline values of a struct into `parts`, in wire order.
    pub(super) const fn flatten<'s>(
        self,
        schema: &'s StructSchema,
        parts: &mut [Option<Part<'s>>],
    ) {
        Flattener { format: self, parts, count: 0 }.fields(schema, 0);
    }

    /// The inline values of a struct, or of its `field` alone.
    pub(super) fn parts<'s>(
        self,
        owner: &'s StructSchema,
        field: Option<&'static FieldSchema>,
    ) -> Vec<Option<Part<'s>>> {
        let fill = |parts: &mut [Option<Part<'s>>]| {
            let mut flattener = Flattener { format: self, parts, count: 0 };
            match field {
                Some(field) => flattener.field(owner, field, 0),
                None => flattener.fields(owner, 0),
            }
            flattener.count
        };
        let mut parts = vec![None; fill(&mut [])];
        fill(&mut parts);
        parts
    }
}

impl<'s> Flattener<'s, '_> {
    const fn fields(&mut self, schema: &'s StructSchema, depth: usize) {
        let mut fields = schema.fields;
        while let [field, rest @ ..] = fields {
            if field.is_positional(self.format.version) {
                self.field(schema, field, depth);
            }
            fields = rest;
        }
    }

    const fn field(&mut self, owner: &'s StructSchema, field: &'static FieldSchema, depth: usize) {
        let Format { version, is_flexible } = self.format;
        let is_nullable = field.is_nullable(version);
        let is_compact = field.is_compact(version, is_flexible);
        let primitive = field.ty.primitive();
        self.value(&field.ty, Part { owner, field, primitive, is_nullable, is_compact, depth });
    }

    const fn value(&mut self, ty: &FieldType, part: Part<'s>) {
        let primitive = match ty {
            // Without a tag section or a null marker, a struct is encoded as just its fields.
            FieldType::Struct(schema) if !self.format.is_flexible && !part.is_nullable => {
                return self.fields(schema, part.depth);
            }
            FieldType::Records => Primitive::Bytes,
            _ => ty.primitive(),
        };
        if let Some((_, [place, ..])) = self.parts.split_at_mut_checked(self.count) {
            *place = Some(Part { primitive, ..part });
        }
        self.count += 1;

        let depth = part.depth + 1;
        match ty {
            FieldType::Struct(schema) => self.fields(schema, depth),
            FieldType::Array(element) => {
                self.value(element, Part { depth, is_nullable: false, ..part })
            }
            _ => {}
        }
    }
}

/// Whether two layouts encode every non-null value alike.
pub(super) const fn is_same(
    mut custom: &[Option<Part<'_>>],
    mut kafka: &[Option<Part<'_>>],
) -> bool {
    while let ([Some(ours), custom_rest @ ..], [Some(theirs), kafka_rest @ ..]) = (custom, kafka) {
        // A nullable struct has an additional marker byte.
        let has_same_marker =
            !matches!(ours.primitive, Primitive::Struct) || ours.is_nullable == theirs.is_nullable;
        if ours.depth != theirs.depth
            || ours.primitive as u8 != theirs.primitive as u8
            || ours.is_compact != theirs.is_compact
            || !has_same_marker
        {
            return false;
        }
        (custom, kafka) = (custom_rest, kafka_rest);
    }
    matches!((custom, kafka), ([] | [None, ..], [] | [None, ..]))
}

/// The custom value in the position of Kafka's field `name`, if the layouts are the same.
pub(super) const fn in_place_of<'s>(
    mut custom: &[Option<Part<'s>>],
    mut kafka: &[Option<Part<'_>>],
    name: &str,
) -> Option<Part<'s>> {
    if !is_same(custom, kafka) {
        return None;
    }
    while let ([ours, custom_rest @ ..], [Some(theirs), kafka_rest @ ..]) = (custom, kafka) {
        if is_same_name(theirs.field.schema_name, name) {
            return *ours;
        }
        (custom, kafka) = (custom_rest, kafka_rest);
    }
    None
}
