//! Pairs the fields of a custom message and the built-in message that has the same layout.

use alloc::vec::Vec;
use core::ptr;

use kafka_rules::Primitive;

use super::layout::{Format, Part, is_same};
use crate::schema::{FieldSchema, MessageSchema, StructSchema};
use crate::version::ApiVersion;

/// A built-in message, and how the fields of a custom message correspond to it in one version.
pub(crate) struct Twin<'s> {
    pub(crate) kafka: &'static MessageSchema,
    /// Each custom value, with Kafka's value in the same place.
    pairs: Vec<(Part<'s>, Part<'static>)>,
    private_tags: Vec<PrivateTag<'s>>,
    /// Whether the custom message can decode every inline null that Kafka's can contain.
    pub(crate) allows_kafkas_nulls: bool,
    /// Whether each of Kafka's tags has Kafka's type, if the custom message uses it.
    pub(crate) has_kafkas_tags: bool,
}

/// A custom tagged field that Kafka does not have.
#[derive(Clone, Copy)]
pub(crate) struct PrivateTag<'s> {
    /// Kafka's struct in whose tag section the field appears.
    within: &'static StructSchema,
    pub(crate) owner: &'s StructSchema,
    pub(crate) index: u16,
    pub(crate) field: &'static FieldSchema,
}

impl<'s> Twin<'s> {
    /// Returns `None` unless both messages have the same inline values in `version`.
    pub(crate) fn new(
        custom: &'s MessageSchema,
        kafka: &'static MessageSchema,
        version: ApiVersion,
    ) -> Option<Self> {
        let format = Format::of(kafka, version);
        if !kafka.versions.contains(version) || custom.is_flexible(version) != format.is_flexible {
            return None;
        }
        let (ours, theirs) = (format.parts(&custom.root, None), format.parts(&kafka.root, None));
        let mut inline = ours.iter().flatten().zip(theirs.iter().flatten());
        let mut twin = Self {
            kafka,
            pairs: Vec::new(),
            private_tags: Vec::new(),
            allows_kafkas_nulls: inline
                .all(|(ours, theirs)| ours.is_nullable || !theirs.is_nullable),
            has_kafkas_tags: true,
        };
        twin.add(format, &ours, &theirs).then(|| {
            twin.add_tags(format, &custom.root, &kafka.root);
            twin
        })
    }

    /// Kafka's number, string or other scalar in the place of the custom `field`.
    pub(super) fn in_place_of(&self, field: &FieldSchema) -> Option<Part<'static>> {
        let is_scalar =
            |part: &Part<'_>| !matches!(part.primitive, Primitive::Array | Primitive::Struct);
        let mut pairs = self.pairs.iter();
        pairs.find(|(ours, _)| ptr::eq(ours.field, field) && is_scalar(ours)).map(|pair| pair.1)
    }

    /// Kafka's values in the place of the custom `field` of the struct named `owner`. Each use of a
    /// schema constant can have a different address, so this compares names.
    pub(crate) fn in_place_of_named(
        &self,
        owner: &str,
        field: &FieldSchema,
    ) -> impl Iterator<Item = Part<'static>> {
        let pairs = self.pairs.iter().filter(move |(custom, _)| {
            custom.owner.name == owner && custom.field.name == field.name
        });
        pairs.map(|(_, kafka)| *kafka)
    }

    /// The custom field in the place of Kafka's `field`, and whether it allows null.
    #[cold]
    pub(crate) fn custom_field(&self, field: &'static FieldSchema) -> (&'static FieldSchema, bool) {
        let places = self.pairs.iter().filter(|(_, kafka)| ptr::eq(kafka.field, field));
        let allows_null = places.clone().next().is_some_and(|(custom, _)| custom.is_nullable);
        // Of several, prefer one with an `entity`, and then the last: an array comes before its
        // elements, which the custom message may wrap in a struct.
        let custom = places.map(|(custom, _)| custom.field);
        (custom.max_by_key(|custom| custom.entity_type.is_some()).unwrap_or(field), allows_null)
    }

    pub(crate) fn private_tag(&self, within: &StructSchema, tag: u32) -> Option<PrivateTag<'s>> {
        self.private_tags.iter().copied().find(|private| {
            ptr::eq(private.within.fields, within.fields) && private.field.tag == Some(tag)
        })
    }

    /// Pairs two lists of values, and returns `true`, if they have the same layout.
    fn add(
        &mut self,
        format: Format,
        custom: &[Option<Part<'s>>],
        kafka: &[Option<Part<'static>>],
    ) -> bool {
        if !is_same(custom, kafka) {
            return false;
        }
        for (&custom, &kafka) in custom.iter().flatten().zip(kafka.iter().flatten()) {
            self.pairs.push((custom, kafka));
            if kafka.primitive == Primitive::Struct
                && let Some((owner, within)) = custom.field.ty.nested().zip(kafka.field.ty.nested())
            {
                self.add_tags(format, owner, within);
            }
        }
        true
    }

    /// Pairs the tagged fields of two structs.
    fn add_tags(&mut self, format: Format, owner: &'s StructSchema, within: &'static StructSchema) {
        for (index, field) in (0..).zip(owner.fields) {
            let Some(tag) = field.tag.filter(|_| field.is_tagged(format.version)) else { continue };
            let Some(kafka) = within.tagged(tag) else {
                self.private_tags.push(PrivateTag { within, owner, index, field });
                continue;
            };
            let (ours, theirs) =
                (format.parts(owner, Some(field)), format.parts(within, Some(kafka)));
            if !kafka.is_tagged(format.version) || !self.add(format, &ours, &theirs) {
                self.has_kafkas_tags = false;
            }
        }
    }
}
