//! Compile-time information about a type's wire layout.

/// Maximum element size in a fixed-width run, excluding the tag count. `runs.rs` has a function for
/// each size.
const MOST: usize = 64;

/// How the bytes of a type are laid out. The runtime chooses the code for a type by this constant.
#[derive(Debug, Clone, Copy)]
pub struct WireLayout {
    /// The size of a number, bool or UUID in bytes, which is the same in every version; 0 for others.
    pub width: usize,
    /// The size in bytes, without the tag section, of a struct with only numbers, bools and UUIDs,
    /// if it is the same in every version from `fixed_from` on; otherwise `width`.
    pub(super) fixed: usize,
    /// The first version in which the size is `fixed`.
    pub(super) fixed_from: i16,
    /// Whether this is a derived struct, which implements `Struct`.
    pub(super) is_struct: bool,
    /// Whether this is a struct that also has straight-line code for flexible versions. Arrays of
    /// such structs get a dedicated loop.
    pub(super) straight: bool,
    /// Whether the type contains an array of variable-width elements, which needs a dedicated loop.
    pub nested: bool,
    /// Whether the type's codec is written by hand, or calls such a codec directly. It may then leave the
    /// cursor in another version.
    pub(super) by_hand: bool,
}

impl WireLayout {
    /// A type that is encoded only by its `encode`.
    pub(super) const VALUE: Self = Self {
        width: 0,
        fixed: 0,
        fixed_from: i16::MIN,
        is_struct: false,
        straight: false,
        nested: false,
        by_hand: false,
    };

    /// A struct without straight-line code.
    pub(super) const WALKED: Self = Self { is_struct: true, nested: true, ..Self::VALUE };

    /// A number, bool or UUID.
    pub(super) const fn number(width: usize) -> Self {
        Self { width, fixed: width, ..Self::VALUE }
    }

    /// An array. `nested` says whether it needs a dedicated loop.
    pub(super) const fn array(nested: bool) -> Self {
        Self { nested, ..Self::VALUE }
    }

    /// A struct with straight-line code. `nested` says whether one of its arrays needs a loop.
    #[must_use]
    pub const fn straight(nested: bool) -> Self {
        Self { straight: true, nested, ..Self::WALKED }
    }

    /// Adds the struct's field `widths`, which apply starting at version `from`. A width of 0 marks
    /// a variable-width field.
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

    /// A tuple struct or an enum over a type with this layout.
    pub(super) const fn wrapped(self) -> Self {
        Self { nested: self.nested, by_hand: self.by_hand, ..Self::number(self.width) }
    }
}
