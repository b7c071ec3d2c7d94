//! Adjusts generated values to what adapters accept and write.

use alloc::boxed::Box;
use alloc::vec::Vec;

use crate::error::{DecodeError, PathSegment};
use crate::inspect::{StructValue, Value, read, write};
use crate::options::DecodeOptions;
use crate::schema::{FieldSchema, FieldType, Marks, MessageKind, MessageSchema, StructSchema};
use crate::version::{ApiVersion, VersionRange};

/// The message version that a value is adjusted for.
#[derive(Clone, Copy)]
pub(super) struct Adjuster {
    pub(super) schema: &'static MessageSchema,
    pub(super) version: ApiVersion,
}

impl Adjuster {
    /// Replaces each default that an adapter rejects with the adapter's placeholder.
    pub(super) fn insert_placeholders(self, value: &mut StructValue) {
        self.for_each_field(value, &mut |field, place| {
            if place.is_default_of(field)
                && let Some(placeholder) = self.placeholder(field)
            {
                *place = placeholder;
            }
        });
    }

    /// Resets the field that `error` rejects to its default, in all array elements. Returns whether
    /// the value has changed.
    pub(super) fn reset_rejected(self, value: &mut StructValue, error: &DecodeError) -> bool {
        let rejected = error.path().segments().rev().find_map(|segment| match segment {
            PathSegment::Field(field) | PathSegment::TaggedField(field) => Some(field),
            _ => None,
        });
        let before = write(self.schema, value, self.version);
        self.for_each_field(value, &mut |field, place| {
            // A generic struct's schema has no fixed address.
            let is_rejected = rejected.is_some_and(|rejected| {
                rejected.name == field.name && rejected.ty.primitive() == field.ty.primitive()
            });
            if is_rejected && *place != Value::Null {
                *place = match Value::default_of(field) {
                    Value::Null if !field.is_nullable(self.version) => Value::zero(&field.ty),
                    default => default,
                };
            }
        });
        self.insert_placeholders(value);
        write(self.schema, value, self.version) != before
    }

    /// Encodes the message in `bytes` again, with the placeholders of its absent tags, and with the
    /// elements of its sets and maps in a fixed order.
    pub(super) fn normalized(self, bytes: &[u8]) -> Option<Vec<u8>> {
        let mut value = read(self.schema, bytes, self.version, &DecodeOptions::UNLIMITED).ok()?;
        self.insert_placeholders(&mut value);
        self.for_each_field(&mut value, &mut |field, place| {
            // With `none = 0`, -0.0 is `None` too.
            let is_none = field.rust.has_sentinel && place.is_default_of(field);
            if is_none || self.is_redundant_tag(field, place) {
                *place = Value::default_of(field);
            }
            if let (FieldType::Array(element), Value::Array(elements)) = (field.ty, place)
                && field.marks.has(Marks::COLLECTION)
            {
                let holder = self.holder_of(*element);
                elements.sort_by_cached_key(|element| self.encoded(holder, element));
            }
        });
        write(self.schema, &value, self.version).ok()
    }

    /// Whether `value` is a tagged struct with the bytes of its default. The schema keeps that tag
    /// for an inline `optional` field, but the field is `None` if an adapter rejects its default.
    fn is_redundant_tag(self, field: &FieldSchema, value: &Value) -> bool {
        if !field.is_tagged(self.version) || field.optional || !matches!(value, Value::Struct(_)) {
            return false;
        }
        let holder = self.holder_of(field.ty);
        self.encoded(holder, value) == self.encoded(holder, &Value::default_of(field))
    }

    /// Encodes `value` as the only field of `holder`.
    fn encoded(self, holder: &'static MessageSchema, value: &Value) -> Option<Vec<u8>> {
        let mut message = StructValue::new(&holder.root);
        message.fields_mut().for_each(|(_, place)| place.clone_from(value));
        write(holder, &message, self.version).ok()
    }

    /// Visits the fields that the version has, innermost first.
    fn for_each_field(
        self,
        value: &mut StructValue,
        visit: &mut dyn FnMut(&'static FieldSchema, &mut Value),
    ) {
        let indexes = 0..value.schema().fields.len();
        let kept: Vec<bool> = indexes.map(|index| value.keeps_tag(index, self.version)).collect();
        for ((field, place), keeps_tag) in value.fields_mut().zip(kept) {
            if !field.versions.contains(self.version) {
                continue;
            }
            // A default struct may stand for an absent tag or for a placeholder, as a whole.
            let is_whole = place.is_default_of(field)
                && (field.optional && field.is_tagged(self.version) && !keeps_tag
                    || field.encoded_placeholder(self.version, true).is_some());
            let inside = match &mut *place {
                _ if is_whole => &mut [],
                Value::Array(elements) => elements.as_mut_slice(),
                other => core::slice::from_mut(other),
            };
            for value in inside {
                if let Value::Struct(value) = value {
                    self.for_each_field(value, visit);
                }
            }
            visit(field, place);
        }
        // The derive sends these tags even in a version that has none of their placeholders.
        for (index, field) in value.schema().fields.iter().enumerate() {
            if field.is_tagged(self.version) && !field.optional {
                value.keep_present(index);
            }
        }
    }

    fn placeholder(self, field: &FieldSchema) -> Option<Value> {
        let is_flexible = self.schema.is_flexible(self.version);
        let mut bytes = field.encoded_placeholder(self.version, is_flexible)?;
        // The holder's empty tag section.
        bytes.extend(is_flexible.then_some(0));
        let holder =
            read(self.holder_of(field.ty), &bytes, self.version, &DecodeOptions::UNLIMITED).ok()?;
        holder.fields().next().map(|(_, value)| value.clone())
    }

    /// A message whose only field has the type `ty`. It is leaked, like the assertion's bytes.
    fn holder_of(self, ty: FieldType) -> &'static MessageSchema {
        let fields = Box::leak(Box::new([FieldSchema::new("value", "Value", ty)]));
        let root = StructSchema::new("Holder", fields);
        let holder = MessageSchema::new(MessageKind::Data, VersionRange::ALL, root);
        Box::leak(Box::new(holder.flexible(self.schema.flexible)))
    }
}
