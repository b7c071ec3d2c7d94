//! Matches a custom message with the built-in message that has the same layout, so that the built-in
//! table applies whatever the custom names are.

use alloc::vec::Vec;
use core::ptr;

use kafka_rules::Primitive;

use super::catalogue::Class;
use crate::codec::Null;
use crate::gateway::layout::{Format, Part, pairs};
use crate::messages;
use crate::schema::{FieldSchema, MessageKind, MessageSchema, StructSchema};
use crate::version::ApiVersion;

/// A built-in message, and how the fields of a custom message correspond to it in one version.
pub(in crate::gateway) struct Twin<'s> {
    pub(in crate::gateway) kafka: &'static MessageSchema,
    /// Each custom value, with Kafka's value in the same place.
    pairs: Vec<(Part<'s>, Part<'static>)>,
    private_tags: Vec<PrivateTag<'s>>,
}

/// A custom tagged field that Kafka does not have.
#[derive(Clone, Copy)]
pub(super) struct PrivateTag<'s> {
    /// Kafka's struct in whose tag section the field appears.
    within: &'static StructSchema,
    pub(super) owner: &'s StructSchema,
    pub(super) index: u16,
    pub(super) field: &'static FieldSchema,
}

impl<'s> Twin<'s> {
    /// Returns `None` if `custom` is built in, or if no built-in message has its layout in `version`.
    pub(in crate::gateway) fn of(custom: &'s MessageSchema, version: ApiVersion) -> Option<Self> {
        let kafka = built_in_for(custom).filter(|kafka| {
            kafka.versions.contains(version)
                && kafka.is_flexible(version) == custom.is_flexible(version)
        })?;
        let format = Format::of(kafka, version);
        let mut twin = Self { kafka, pairs: Vec::new(), private_tags: Vec::new() };
        twin.add(format, format.inline(&custom.root), format.inline(&kafka.root))?;
        twin.add_tags(format, &custom.root, &kafka.root)?;
        Some(twin)
    }

    /// Returns the custom field in the place of Kafka's `field`, with the class and nullability to
    /// use. The custom field's attributes take precedence.
    #[cold]
    pub(super) fn apply(
        &self,
        field: &'static FieldSchema,
        class: Class,
        null: Null,
    ) -> (&'static FieldSchema, Class, Null) {
        let places = self.pairs.iter().filter(|(_, kafka)| ptr::eq(kafka.field, field));
        let allows_null = places.clone().next().is_some_and(|(custom, _)| custom.is_nullable);
        let null = if null == Null::Never && allows_null { Null::Here } else { null };
        // Of several, prefer one with an `entity`, and then the last: an array comes before its
        // elements, which the custom message may wrap in a struct.
        let custom = places.map(|(custom, _)| custom.field);
        let custom = custom.max_by_key(|custom| custom.entity_type.is_some()).unwrap_or(field);
        (custom, custom.entity_type.map_or(class, Class::Entity), null)
    }

    /// Kafka's values in the place of the custom `field` of the struct named `owner`.
    pub(super) fn in_place_of(
        &self,
        owner: &str,
        field: &FieldSchema,
    ) -> impl Iterator<Item = Part<'static>> {
        // Each use of a schema constant can have a different address, so this compares names.
        let pairs = self.pairs.iter().filter(move |(custom, _)| {
            custom.owner.name == owner && custom.field.name == field.name
        });
        pairs.map(|(_, kafka)| *kafka)
    }

    pub(super) fn private_tag(&self, within: &StructSchema, tag: u32) -> Option<PrivateTag<'s>> {
        self.private_tags.iter().copied().find(|private| {
            ptr::eq(private.within.fields, within.fields) && private.field.tag == Some(tag)
        })
    }

    fn add(
        &mut self,
        format: Format,
        custom: Vec<Part<'s>>,
        kafka: Vec<Part<'static>>,
    ) -> Option<()> {
        for (custom, kafka) in pairs(custom, kafka)? {
            self.pairs.push((custom, kafka));
            if kafka.primitive == Primitive::Struct {
                self.add_tags(format, custom.field.ty.nested()?, kafka.field.ty.nested()?)?;
            }
        }
        Some(())
    }

    /// Pairs the tagged fields of two structs. Returns `None` if they use a tag differently.
    fn add_tags(
        &mut self,
        format: Format,
        owner: &'s StructSchema,
        within: &'static StructSchema,
    ) -> Option<()> {
        for (index, field) in (0..).zip(owner.fields) {
            let Some(tag) = field.tag.filter(|_| field.is_tagged(format.version)) else { continue };
            match within.tagged(tag) {
                Some(kafka) if kafka.is_tagged(format.version) => {
                    self.add(format, format.field(owner, field), format.field(within, kafka))?;
                }
                Some(_) => return None,
                None => self.private_tags.push(PrivateTag { within, owner, index, field }),
            }
        }
        Some(())
    }
}

/// The built-in message that `custom` may be a copy of. Each log numbers its record types
/// separately, so a record also needs Kafka's name or log.
pub(super) fn built_in_for(custom: &MessageSchema) -> Option<&'static MessageSchema> {
    if custom.is_built_in() {
        return None;
    }
    let is_api = matches!(custom.kind, MessageKind::Request | MessageKind::Response);
    let kafka = messages::SCHEMAS.iter().copied().find(|kafka| {
        let has_log = custom.log.is_some() && custom.log == kafka.log;
        (kafka.kind, kafka.api_key) == (custom.kind, custom.api_key)
            && (is_api || has_log || kafka.name() == custom.name())
    });
    // A built-in record needs no twin, although it would be a correct one for itself.
    kafka.filter(|kafka| !ptr::eq(kafka.root.fields, custom.root.fields))
}
