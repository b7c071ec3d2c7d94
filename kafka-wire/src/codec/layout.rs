//! Compile-time information about a type's wire layout.

use crate::schema::{Declared, DefaultValue, FieldType};

/// Maximum element size for the fixed-size array fast path, in bytes, excluding the tag count.
/// `runs.rs` has a function for each size.
const MOST: usize = 64;

/// A type's wire layout, used to select its encoder and decoder at compile time.
#[derive(Debug, Clone, Copy)]
pub struct WireLayout {
    /// The encoded size in bytes if the type is a number, bool or UUID, or 0 for any other type.
    /// This size is the same in every version.
    pub width: usize,
    /// The encoded size of a fixed-size struct in bytes, excluding its tag section. A struct
    /// qualifies if it has only numbers, bools and UUIDs, and its size is constant from version
    /// `fixed_from` on. For other types, this equals `width`.
    pub(super) fixed: usize,
    /// The first message version in which the encoded size equals the `fixed` field.
    pub(super) fixed_from: i16,
    /// Whether this is a derived struct, which implements `Struct`.
    pub(super) is_struct: bool,
    /// Whether this is a struct with straight-line code for flexible versions.
    /// Arrays of these structs get a dedicated loop.
    pub(super) straight: bool,
    /// Whether [`Struct::decode`](super::Struct::decode) stops before the tag section.
    pub(super) leaves_tags: bool,
    /// Whether the type contains an array of variable-width elements, which needs a dedicated loop.
    pub nested: bool,
    /// Whether the codec is hand-written, or directly calls a hand-written codec. A hand-written
    /// codec may change the reader's or writer's version, so the caller must restore the version
    /// afterwards.
    pub(super) by_hand: bool,
    /// Whether this is a newtype with an adapter, which rejects some wire values.
    pub is_adapted: bool,
    /// Tests whether the type's default value may be, or contain, a placeholder. `None` if it cannot.
    pub(super) has_placeholder: Option<fn() -> bool>,
    /// Tests whether the type can build and recognize a default. `None` if it always can.
    pub(super) builds: Option<fn(DefaultValue) -> bool>,
    /// The bytes that the type's default value allocates for boxes.
    pub(super) default_memory: usize,
    /// The bytes that a decoded value may have allocated for absent boxes. The array or box that
    /// holds the value charges them against the memory limit.
    pub(super) absent_memory: usize,
    /// What the type adds to the schema of each field that holds it.
    pub declared: Declared,
}

impl WireLayout {
    /// The layout of a type with no fast path.
    pub(crate) const VALUE: Self = Self {
        width: 0,
        fixed: 0,
        fixed_from: i16::MIN,
        is_struct: false,
        straight: false,
        leaves_tags: false,
        nested: false,
        by_hand: false,
        is_adapted: false,
        has_placeholder: None,
        builds: None,
        default_memory: 0,
        absent_memory: 0,
        declared: Declared::NOTHING,
    };

    /// The layout of a struct that is always read and written field by field.
    pub(super) const WALKED: Self = Self { is_struct: true, nested: true, ..Self::VALUE };

    /// The layout of a number, bool or UUID.
    pub(super) const fn number(width: usize) -> Self {
        Self { width, fixed: width, ..Self::VALUE }
    }

    /// The layout of an array. `nested` says whether it needs a dedicated loop.
    pub(super) const fn array(nested: bool) -> Self {
        Self { nested, ..Self::VALUE }
    }

    /// Takes over what the array's `element` type declares about its values.
    pub(super) const fn of_elements(mut self, element: Self) -> Self {
        self.declared = element.declared.for_array();
        self
    }

    /// The layout of a `Box` that holds `size` bytes with this layout.
    pub(super) const fn boxed(self, size: usize) -> Self {
        let default_memory = size + self.default_memory;
        Self { width: 0, fixed: 0, default_memory, absent_memory: 0, ..self.wrapped() }
    }

    /// The layout of a struct with straight-line code. `nested` says whether it contains an array
    /// that needs a dedicated loop, and `leaves_tags` whether its `decode` stops before the tag
    /// section.
    #[must_use]
    pub const fn straight(nested: bool, leaves_tags: bool) -> Self {
        Self { straight: true, nested, leaves_tags, ..Self::WALKED }
    }

    /// Marks the struct as fixed-size starting at version `from`, given its field `widths`. Has no
    /// effect if a width is 0, meaning variable, or if the total is too large.
    #[must_use]
    pub const fn block(self, mut widths: &[usize], from: i16) -> Self {
        let mut fixed = 0;
        while let [width, others @ ..] = widths {
            fixed += *width;
            if *width == 0 || fixed > MOST {
                return self;
            }
            widths = others;
        }
        Self { fixed, fixed_from: from, ..self }
    }

    /// Undoes [`block`](Self::block) if a tagged `field` has a default that must be tested at run
    /// time, because reading a block cannot fail.
    #[must_use]
    pub const fn unless_tested(self, field: Self) -> Self {
        if field.builds.is_some() { Self { fixed: 0, ..self } } else { self }
    }

    /// The layout of a newtype or enum that wraps a type with this layout.
    pub(super) const fn wrapped(mut self) -> Self {
        (self.fixed, self.fixed_from) = (self.width, i16::MIN);
        (self.is_struct, self.straight, self.leaves_tags) = (false, false, false);
        self
    }

    /// Whether a default must be tested with [`allows`](Self::allows). If it `stands_for_none`, an
    /// adapter does not have to accept it.
    #[must_use]
    #[inline(always)]
    pub fn may_reject(self, stands_for_none: bool) -> bool {
        self.builds.is_some() && !(self.is_adapted && stands_for_none)
    }

    /// Whether the type can build and recognize `default`.
    #[must_use]
    #[inline(always)]
    pub fn allows(self, default: DefaultValue) -> bool {
        self.builds.is_none_or(|builds| builds(default))
    }

    /// Whether different values of this type, whose schema is `ty`, always have different bytes. An
    /// integer enum's fallback can hold the number of another variant.
    pub(crate) const fn is_exact(self, ty: FieldType) -> bool {
        let is_scalar = !matches!(ty, FieldType::Struct(_) | FieldType::Array(_));
        is_scalar && !self.by_hand && !self.is_adapted && self.declared.variants.is_empty()
    }
}
