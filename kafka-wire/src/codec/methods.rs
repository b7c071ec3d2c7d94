//! Fast paths that supplement a type's `decode` and `encode`.
//!
//! The fast paths are stored in a constant table, so that [`Codec`] has only the methods that users
//! implement. The table does not exist at run time: each call selects its entry through a separate
//! constant, so rustc compiles only that function and LLVM sees a direct call.

use super::{
    Block, BlockMut, Codec, FieldReader, FieldWriter, Reader, Struct, WireLayout, Writer,
    field_reader, field_writer, wire_default,
};
use crate::codec::field_reader::NO_FIELD;
use crate::error::{DecodeError, EncodeError};
use crate::schema::{
    DefaultValue, EncodePlaceholder, EntityType, FieldSchema, Marks, Placeholder, Variants,
};

type Decode<'de, T> = fn(&mut Reader<'de>) -> Result<T, DecodeError>;
type Encode<T> = fn(&T, &mut Writer) -> Result<(), EncodeError>;

/// The layout of `T`, and the functions that the runtime calls for it.
#[derive(Debug)]
pub struct Methods<'de, T> {
    pub(crate) layout: WireLayout,
    /// Decodes a struct field in place; the value already holds the field's default. The `u16`
    /// argument is the field's index, used in errors.
    pub(super) read_field: fn(&mut T, &mut FieldReader<'de>, u16),
    /// Writes the value as a struct field. The `u16` argument is the field's index, used in errors.
    pub(super) write_field: fn(&T, &mut FieldWriter, u16),
    /// Same as [`Struct::read`]. Called only for a struct or a message.
    pub(super) read_fields: fn(&mut T, &mut FieldReader<'de>),
    /// Same as [`Struct::write`]. Called only for a struct or a message.
    pub(super) write_fields: fn(&T, &mut FieldWriter),
    /// Decodes a value, assuming a flexible version. Straight-line code calls this for each
    /// field, so only the outermost struct needs code for non-flexible versions.
    pub(super) decode_flexible: Decode<'de, T>,
    /// Same as [`Struct::decode`]. Called only for a struct with straight-line code.
    pub(super) decode_fields: Decode<'de, T>,
    /// Same as [`Struct::read_tags`]. Called only if `decode_fields` leaves the tag section.
    pub(super) read_tags: fn(&mut T, &mut FieldReader<'de>),
    /// Encodes in a flexible version.
    pub(super) encode_flexible: Encode<T>,
    /// Fast path that needs no stack frame: writes the value if it fits in the spare capacity. If
    /// it returns `false`, the caller falls back to `encode`.
    pub(super) encode_in_room: fn(&T, &mut Writer) -> bool,
    /// Reads the value from a block of bytes whose length is already checked. Called only for
    /// fixed-size types.
    pub(super) from_block: fn(&mut Block<'_>) -> T,
    /// Writes the value to a block of bytes that is already reserved. Called only for fixed-size
    /// types.
    pub(super) to_block: fn(&T, &mut BlockMut<'_>),
    /// Whether the value's tag section has fields. Called only if the layout has a fixed size.
    pub(super) has_tagged_fields: fn(&T) -> bool,
    /// Swaps the top-level `skip` fields of two messages; `None` if there are none.
    #[cfg_attr(not(feature = "gateway"), allow(dead_code, reason = "only renaming reads it"))]
    pub(crate) swap_skipped: Option<fn(&mut T, &mut T)>,
}

impl<'de, T: Codec<'de>> Methods<'de, T> {
    /// The method table for a type that has only `decode` and `encode`.
    pub(super) const VALUE: Self = Self {
        layout: WireLayout::VALUE,
        read_field: field_reader::read_value,
        write_field: field_writer::write_value,
        read_fields: |value, fields| field_reader::read_value(value, fields, NO_FIELD),
        write_fields: |value, fields| field_writer::write_value(value, fields, NO_FIELD),
        decode_flexible: T::decode,
        decode_fields: T::decode,
        read_tags: |_, _| {},
        encode_flexible: T::encode,
        encode_in_room: block_in_room,
        from_block: |_| T::default(),
        to_block: |_, _| {},
        has_tagged_fields: |_| false,
        swap_skipped: None,
    };

    /// The method table for a hand-written codec.
    pub(super) const BY_HAND: Self = {
        let builds: fn(DefaultValue) -> bool = wire_default::is_built_by_hand::<T>;
        let mut layout = WireLayout { by_hand: true, builds: Some(builds), ..WireLayout::VALUE };
        layout.has_placeholder = Some(wire_default::rejects_zero::<T>);
        Self { layout, ..Self::VALUE }
    };

    /// Creates the method table for a newtype with an adapter, given the layout of its `wire` type.
    /// `builds` tests whether the adapter accepts a default.
    #[must_use]
    pub const fn adapted(wire: WireLayout, builds: fn(DefaultValue) -> bool) -> Self {
        let layout = WireLayout { width: 0, is_adapted: true, builds: Some(builds), ..wire };
        Self { layout: layout.wrapped(), ..Self::VALUE }
    }

    /// Creates the method table for a number, or for a wrapper around a type with `layout`.
    /// `from_block` and `to_block` are used only for fixed-width types.
    #[must_use]
    pub const fn new(
        layout: WireLayout,
        from_block: fn(&mut Block<'_>) -> T,
        to_block: fn(&T, &mut BlockMut<'_>),
    ) -> Self {
        Self { layout: layout.wrapped(), from_block, to_block, ..Self::VALUE }
    }
}

/// Builder methods that record what the derive knows about a type.
impl<T> Methods<'_, T> {
    /// Sets a newtype's `default`.
    #[must_use]
    pub const fn default(mut self, default: DefaultValue) -> Self {
        self.layout.declared.default = default;
        self.layout.declared.placeholder = Placeholder(None);
        self
    }

    /// Sets a newtype's `entity`.
    #[must_use]
    pub const fn entity(mut self, entity: EntityType) -> Self {
        self.layout.declared.entity = Some(entity);
        self
    }

    /// Sets the placeholder of a newtype's adapter.
    #[must_use]
    pub const fn placeholder(mut self, encode: EncodePlaceholder) -> Self {
        self.layout.declared.placeholder = Placeholder(Some(encode));
        self.with_placeholder()
    }

    /// Records that the type's default value may contain an adapter's placeholder.
    #[must_use]
    pub const fn with_placeholder(mut self) -> Self {
        self.layout.has_placeholder = Some(|| true);
        self
    }

    /// Marks a newtype whose adapter `is_collection`.
    #[must_use]
    pub const fn collection(mut self, is_collection: bool) -> Self {
        if is_collection {
            self.layout.declared.marks = self.layout.declared.marks.with(Marks::COLLECTION);
        }
        self
    }

    /// Sets the variants of an integer enum.
    #[must_use]
    pub const fn variants(mut self, variants: Variants) -> Self {
        self.layout.declared.variants = variants;
        self
    }

    /// Marks the type as [`ErrorCode`](crate::ErrorCode).
    #[must_use]
    pub const fn error_code(self) -> Self {
        self.marked(Marks::ERROR_CODE)
    }

    pub(super) const fn marked(mut self, marks: Marks) -> Self {
        self.layout.declared.marks = marks;
        self
    }

    /// Ends the [`holding`](Self::holding) calls of an enum, whose default holds none of its fields.
    #[must_use]
    pub const fn in_variants(mut self) -> Self {
        self.layout.default_memory = 0;
        self
    }

    /// Sets the function that swaps the `skip` fields of two messages.
    #[must_use]
    pub const fn skipping(mut self, swap: fn(&mut T, &mut T)) -> Self {
        self.swap_skipped = Some(swap);
        self
    }

    /// Counts the boxes of a struct's `field`. The field `is_built` unless its default is `None`,
    /// and `is_inline` if every version decodes it.
    #[must_use]
    pub const fn holding(mut self, field: WireLayout, is_built: bool, is_inline: bool) -> Self {
        let default = if is_built { field.default_memory } else { 0 };
        let keeps_default = !is_inline && default > field.absent_memory;
        self.layout.default_memory += default;
        self.layout.absent_memory += if keeps_default { default } else { field.absent_memory };
        self
    }

    /// Counts the placeholders of a `field` whose own default is a part of the struct's default.
    #[must_use]
    pub const fn with_default_of(mut self, field: WireLayout) -> Self {
        self.layout.has_placeholder = match (self.layout.has_placeholder, field.has_placeholder) {
            (test, None) | (None, test) => test,
            // A constant cannot combine two tests.
            _ => Some(|| true),
        };
        self
    }
}

impl<'de, T: Struct<'de>> Methods<'de, T> {
    /// The method table for a derived struct.
    pub const STRUCT: Self = Self {
        layout: T::LAYOUT,
        read_field: field_reader::read_struct,
        write_field: field_writer::write_struct,
        read_fields: T::read,
        write_fields: T::write,
        decode_flexible: match T::LAYOUT.leaves_tags {
            true => decode_with_tags,
            false => <T as Struct>::decode,
        },
        decode_fields: <T as Struct>::decode,
        read_tags: T::read_tags,
        encode_flexible: <T as Struct>::encode,
        encode_in_room: block_in_room,
        from_block: T::from_block,
        to_block: T::to_block,
        has_tagged_fields: T::has_tagged_fields,
        swap_skipped: None,
    };
}

/// Decodes a struct whose [`Struct::decode`] stops before the tag section, and then that section.
#[inline(always)]
fn decode_with_tags<'de, T: Struct<'de>>(reader: &mut Reader<'de>) -> Result<T, DecodeError> {
    let value = <T as Struct>::decode(reader)?;
    if reader.no_tagged_fields() { Ok(value) } else { reader.tagged_fields(value) }
}

/// Writes a fixed-width value if it fits in the spare capacity. Returns whether it was written.
#[inline(always)]
fn block_in_room<'de, T: Codec<'de>>(value: &T, writer: &mut Writer) -> bool {
    T::WIDTH > 0 && writer.put_block(T::WIDTH, |block| T::TO_BLOCK(value, block))
}

/// The entries of a type's [`Methods`] as separate constants. This lets rustc skip dead branches,
/// and instantiate only the functions that are called.
pub(crate) trait MethodsOf<'de>: Codec<'de> {
    const WIDTH: usize = Self::METHODS.layout.width;
    const FIXED: usize = Self::METHODS.layout.fixed;
    /// The encoded size of a fixed-size array element, including a struct's one-byte tag count.
    const STRIDE: usize = Self::FIXED + Self::IS_STRUCT as usize;
    const FIXED_FROM: i16 = Self::METHODS.layout.fixed_from;
    const IS_STRUCT: bool = Self::METHODS.layout.is_struct;
    const STRAIGHT: bool = Self::METHODS.layout.straight;
    const LEAVES_TAGS: bool = Self::METHODS.layout.leaves_tags;
    const NESTED: bool = Self::METHODS.layout.nested;
    const BY_HAND: bool = Self::METHODS.layout.by_hand;
    /// The bytes to charge against the memory limit for a value in an array or box.
    const MEMORY: usize = size_of::<Self>() + Self::METHODS.layout.absent_memory;
    const READ_FIELD: fn(&mut Self, &mut FieldReader<'de>, u16) = Self::METHODS.read_field;
    const WRITE_FIELD: fn(&Self, &mut FieldWriter, u16) = Self::METHODS.write_field;
    const READ_FIELDS: fn(&mut Self, &mut FieldReader<'de>) = Self::METHODS.read_fields;
    const WRITE_FIELDS: fn(&Self, &mut FieldWriter) = Self::METHODS.write_fields;
    /// [`Codec::decode`], restoring the cursor's version afterwards.
    const DECODE: Decode<'de, Self> = match Self::BY_HAND {
        true => |reader| reader.keeping_version(Self::decode),
        false => Self::decode,
    };
    /// Same as [`DECODE`](Self::DECODE), for [`Codec::encode`].
    const ENCODE: Encode<Self> = match Self::BY_HAND {
        true => |value, writer| writer.keeping_version(|writer| value.encode(writer)),
        false => Self::encode,
    };
    const DECODE_FLEXIBLE: Decode<'de, Self> =
        if Self::BY_HAND { Self::DECODE } else { Self::METHODS.decode_flexible };
    const DECODE_FIELDS: Decode<'de, Self> = Self::METHODS.decode_fields;
    const READ_TAGS: fn(&mut Self, &mut FieldReader<'de>) = Self::METHODS.read_tags;
    const ENCODE_FLEXIBLE: Encode<Self> =
        if Self::BY_HAND { Self::ENCODE } else { Self::METHODS.encode_flexible };
    const ENCODE_IN_ROOM: fn(&Self, &mut Writer) -> bool = Self::METHODS.encode_in_room;
    const FROM_BLOCK: fn(&mut Block<'_>) -> Self = Self::METHODS.from_block;
    const TO_BLOCK: fn(&Self, &mut BlockMut<'_>) = Self::METHODS.to_block;
    const HAS_TAGGED_FIELDS: fn(&Self) -> bool = Self::METHODS.has_tagged_fields;
}

impl<'de, T: Codec<'de>> MethodsOf<'de> for T {}

#[doc(hidden)]
impl FieldSchema {
    /// Lets the test assertions check which defaults the custom type `T` can build.
    #[must_use]
    #[inline]
    pub const fn holding<'de, T: Codec<'de>>(self) -> Self {
        if T::BY_HAND && !T::METHODS.layout.is_adapted {
            self.holds(wire_default::has_the_bytes_of::<T>)
        } else {
            self
        }
    }
}
