//! Generates the version checks that guard a field's code.

use proc_macro2::TokenStream;
use quote::quote;

use crate::model::{Field, Versions};

/// A subset of a struct's versions.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Presence {
    Never,
    Always,
    /// Some but not all of the struct's versions. `versions` is the subset, and `of` is the
    /// struct's full version range.
    In {
        versions: Versions,
        of: Versions,
    },
}

impl Presence {
    /// Intersects `versions` with the struct's version range `struct_versions`.
    pub(super) fn of(versions: Versions, struct_versions: Versions) -> Self {
        match versions.intersect(struct_versions) {
            versions if versions.is_empty() => Self::Never,
            versions if versions == struct_versions => Self::Always,
            versions => Self::In { versions, of: struct_versions },
        }
    }

    /// Returns the versions in which the field is encoded inline rather than as a tagged field.
    /// `struct_versions` is the struct's version range.
    pub(super) fn positional(field: &Field, struct_versions: Versions) -> Self {
        let tagged = field.tagged_versions.intersect(field.versions);
        // The tagged range is open-ended, so the remaining versions are contiguous.
        let versions = match tagged.is_empty() {
            true => field.versions,
            false => Versions::new(field.versions.min(), tagged.min().saturating_sub(1)),
        };
        match tagged.min() == 0 && !tagged.is_empty() {
            true => Self::Never,
            false => Self::of(versions, struct_versions),
        }
    }

    pub(super) fn tagged(field: &Field, struct_versions: Versions) -> Self {
        Self::of(field.tagged_versions, struct_versions)
    }

    pub(super) fn existing(field: &Field, struct_versions: Versions) -> Self {
        Self::of(field.versions, struct_versions)
    }

    pub(super) fn nullable(field: &Field, struct_versions: Versions) -> Self {
        Self::of(field.nullable_versions, struct_versions)
    }

    /// Intersects two version sets. Returns `None` if either set excludes the struct's newest
    /// version.
    pub(super) fn joint(self, other: Self) -> Option<Self> {
        match (self, other) {
            (Self::Always, open) | (open, Self::Always) => open.is_open().then_some(open),
            (Self::In { versions, .. }, Self::In { versions: others, .. }) => {
                let later = if versions.min() < others.min() { other } else { self };
                (self.is_open() && other.is_open()).then_some(later)
            }
            _ => None,
        }
    }

    /// The first version in the set, if it is later than the struct's first version.
    pub(super) fn start(self) -> Option<i16> {
        match self {
            Self::In { versions, of } if versions.min() > of.min() => Some(versions.min()),
            _ => None,
        }
    }

    /// Whether the set includes the struct's newest version.
    pub(super) fn is_open(self) -> bool {
        match self {
            Self::Always => true,
            Self::Never => false,
            Self::In { versions, of } => versions.max() == of.max(),
        }
    }

    /// Generates the condition that `__version` is in this set.
    pub(super) fn test(self) -> TokenStream {
        let Self::In { versions, of } = self else {
            let always = self == Self::Always;
            return quote!(#always);
        };
        let min = versions.min();
        let max = versions.max();
        match (min > of.min(), max < of.max()) {
            (true, true) if min == max => quote!(__version == #min),
            (true, true) => quote!(#min <= __version && __version <= #max),
            (true, false) => quote!(__version >= #min),
            _ => quote!(__version <= #max),
        }
    }

    /// Generates code that runs `then` if the current version is in this set, and `otherwise` if it
    /// is not.
    pub(super) fn if_else(self, then: TokenStream, otherwise: TokenStream) -> TokenStream {
        let test = match self {
            Self::Always => return then,
            Self::Never => return otherwise,
            Self::In { .. } => self.test(),
        };
        match (then.is_empty(), otherwise.is_empty()) {
            (true, true) => TokenStream::new(),
            (false, true) => quote!(if #test { #then }),
            (true, false) => quote!(if !(#test) { #otherwise }),
            (false, false) => quote!(if #test { #then } else { #otherwise }),
        }
    }
}
