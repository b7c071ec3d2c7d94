//! Compares the wire layouts of a custom struct and a built-in struct, whatever their names.

use alloc::vec::Vec;

use kafka_rules::Primitive;

use crate::schema::{FieldSchema, FieldType, MessageSchema, StructSchema};
use crate::version::ApiVersion;

/// A value. The content of an array or struct follows it, one level deeper.
#[derive(Clone, Copy)]
pub(super) struct Part<'s> {
    /// The struct that declares `field`.
    pub(super) owner: &'s StructSchema,
    /// The field that holds the value, possibly as an array element.
    pub(super) field: &'static FieldSchema,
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

impl Format {
    pub(super) fn of(message: &MessageSchema, version: ApiVersion) -> Self {
        Self { version, is_flexible: message.is_flexible(version) }
    }

    /// The inline values of a struct, in wire order.
    pub(super) fn inline(self, schema: &StructSchema) -> Vec<Part<'_>> {
        let mut parts = Vec::new();
        self.add_fields(schema, 0, &mut parts);
        parts
    }

    /// The inline values of one field, in wire order.
    pub(super) fn field<'s>(
        self,
        owner: &'s StructSchema,
        field: &'static FieldSchema,
    ) -> Vec<Part<'s>> {
        let mut parts = Vec::new();
        self.add(&field.ty, self.part(owner, field, 0), &mut parts);
        parts
    }

    fn add_fields<'s>(self, schema: &'s StructSchema, depth: usize, parts: &mut Vec<Part<'s>>) {
        for field in schema.fields.iter().filter(|field| field.is_positional(self.version)) {
            self.add(&field.ty, self.part(schema, field, depth), parts);
        }
    }

    fn part<'s>(
        self,
        owner: &'s StructSchema,
        field: &'static FieldSchema,
        depth: usize,
    ) -> Part<'s> {
        let is_nullable = field.is_nullable(self.version);
        let is_compact = field.is_compact(self.version, self.is_flexible);
        Part { owner, field, primitive: field.ty.primitive(), is_nullable, is_compact, depth }
    }

    fn add<'s>(self, ty: &FieldType, part: Part<'s>, parts: &mut Vec<Part<'s>>) {
        let primitive = match ty {
            // Without a tag section or a null marker, a struct is encoded as just its fields.
            FieldType::Struct(schema) if !self.is_flexible && !part.is_nullable => {
                return self.add_fields(schema, part.depth, parts);
            }
            FieldType::Records => Primitive::Bytes,
            _ => ty.primitive(),
        };
        parts.push(Part { primitive, ..part });
        let depth = part.depth + 1;
        match ty {
            FieldType::Struct(schema) => self.add_fields(schema, depth, parts),
            FieldType::Array(element) => {
                self.add(element, Part { depth, is_nullable: false, ..part }, parts);
            }
            _ => {}
        }
    }
}

/// Pairs the values of two layouts. Returns `None` unless they encode every non-null value alike.
pub(super) fn pairs<'c, 'k>(
    custom: Vec<Part<'c>>,
    kafka: Vec<Part<'k>>,
) -> Option<Vec<(Part<'c>, Part<'k>)>> {
    let is_same = |(custom, kafka): (&Part<'_>, &Part<'_>)| {
        custom.depth == kafka.depth
            && custom.primitive == kafka.primitive
            && custom.is_compact == kafka.is_compact
            // A nullable struct has an additional marker byte.
            && (custom.primitive != Primitive::Struct || custom.is_nullable == kafka.is_nullable)
    };
    let matches = custom.len() == kafka.len() && custom.iter().zip(&kafka).all(is_same);
    matches.then(|| custom.into_iter().zip(kafka).collect())
}
