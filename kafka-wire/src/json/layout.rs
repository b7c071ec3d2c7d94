//! The keys and fields of each struct in one version, computed once for all of its values.

use alloc::string::String;
use alloc::vec::Vec;
use core::ops::Range;

use super::scalar::write_key;
use crate::codec::Null;
use crate::codec::by_schema::inline_size;
use crate::schema::{FieldSchema, FieldType, StructSchema};

/// The number of slots allocated at first. It is enough for most of Kafka's messages.
const SLOTS: usize = 18;

/// The structs that a message has used so far. They share two buffers, because allocations for each
/// struct would slow down small messages.
pub(super) struct Layouts {
    version: i16,
    records_as_sizes: bool,
    slots: Vec<Slot>,
    /// The keys of all slots, concatenated.
    keys: String,
}

/// One struct in [`Layouts`].
#[derive(Clone, Copy)]
pub(super) struct Layout {
    first_slot: usize,
    pub(super) inline_fields: u16,
    tagged_fields: u16,
    /// The size of the inline fields, if it is fixed and the struct has tagged fields.
    inline_size: Option<u16>,
}

/// A field that exists in the version.
pub(super) struct Slot {
    pub(super) field: &'static FieldSchema,
    /// The field's index in its struct.
    pub(super) index: u16,
    pub(super) null: Null,
    pub(super) kind: Kind,
    key: Range<usize>,
    /// The layout of the field's struct, once a value has needed it.
    nested: Option<Layout>,
}

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Kind {
    /// An inline field that holds no other value.
    Scalar,
    /// An inline struct or array.
    Container,
    /// An inline field with its own length encoding, or with records that become their size.
    Special,
    Tagged,
}

impl Layouts {
    pub(super) fn new(version: i16, records_as_sizes: bool) -> Self {
        let (slots, keys) = (Vec::with_capacity(SLOTS), String::with_capacity(20 * SLOTS));
        Self { version, records_as_sizes, slots, keys }
    }

    /// Computes the layout of a struct.
    pub(super) fn add(&mut self, schema: &'static StructSchema) -> Layout {
        let Self { version, records_as_sizes, ref mut slots, ref mut keys } = *self;
        let mut layout = Layout {
            first_slot: slots.len(),
            inline_fields: 0,
            tagged_fields: 0,
            inline_size: None,
        };
        for (index, field) in (0..).zip(schema.fields) {
            let is_size = records_as_sizes && matches!(field.ty, FieldType::Records);
            let kind = if field.is_tagged(version) {
                layout.tagged_fields += 1;
                Kind::Tagged
            } else if field.is_positional(version) {
                layout.inline_fields += 1;
                match field.ty {
                    _ if is_size || field.flexible_versions.is_some() => Kind::Special,
                    FieldType::Struct(_) | FieldType::Array(_) => Kind::Container,
                    _ => Kind::Scalar,
                }
            } else {
                continue;
            };
            let start = keys.len();
            write_key(field, keys);
            if is_size {
                keys.push_str("SizeInBytes");
            }
            let (null, key) = (field.null(version), start..keys.len());
            slots.push(Slot { field, index, null, kind, key, nested: None });
        }
        if layout.tagged_fields > 0 {
            layout.inline_size = inline_size(schema, version).and_then(|size| size.try_into().ok());
        }
        layout
    }

    /// The layout of `schema`, which is the struct in slot `at` or in that slot's array.
    #[inline(always)]
    pub(super) fn nested(&mut self, at: usize, schema: &'static StructSchema) -> Layout {
        if let Some(layout) = self.slots.get(at).and_then(|slot| slot.nested) {
            return layout;
        }
        let layout = self.add(schema);
        if let Some(slot) = self.slots.get_mut(at) {
            slot.nested = Some(layout);
        }
        layout
    }

    /// The slots at these positions, and their keys.
    #[inline(always)]
    pub(super) fn slots(&self, range: Range<usize>) -> impl Iterator<Item = (&Slot, &str)> {
        let slots = self.slots.get(range).unwrap_or_default();
        slots.iter().map(|slot| (slot, self.keys.get(slot.key.clone()).unwrap_or_default()))
    }
}

impl Layout {
    /// The positions of the struct's slots, in schema order.
    pub(super) fn slots(self) -> Range<usize> {
        self.first_slot
            ..self.first_slot + usize::from(self.inline_fields) + usize::from(self.tagged_fields)
    }

    /// Whether the struct at the start of `bytes` may hold known tagged fields. It holds none if its
    /// tag section is at a fixed offset and has a count of zero.
    #[inline(always)]
    pub(super) fn may_have_tags(self, bytes: &[u8]) -> bool {
        self.tagged_fields > 0
            && self.inline_size.and_then(|size| bytes.get(usize::from(size))) != Some(&0)
    }
}
