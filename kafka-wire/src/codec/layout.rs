//! Compile-time information about a type's wire layout.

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
}

impl WireLayout {
    /// The layout of a type with no fast path.
    pub(super) const VALUE: Self = Self {
        width: 0,
        fixed: 0,
        fixed_from: i16::MIN,
        is_struct: false,
        straight: false,
        leaves_tags: false,
        nested: false,
        by_hand: false,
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

    /// The layout of a newtype or enum that wraps a type with this layout.
    pub(super) const fn wrapped(self) -> Self {
        Self { nested: self.nested, by_hand: self.by_hand, ..Self::number(self.width) }
    }
}
