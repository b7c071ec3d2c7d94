//! Builds and validates, at compile time, the API table of a request enum that includes other
//! enums.
#![allow(clippy::indexing_slicing, reason = "the derive gives all tables a row for each variant")]

use kafka_rules::Text;

use super::RequestApi;
use crate::api_key::ApiKey;
use crate::schema::{MessageKind, MessageSchema, StructSchema};
use crate::version::VersionRange;

/// Placeholder schema for a variant that holds an enum. The per-variant API checks skip it.
pub(super) const NAMELESS: &MessageSchema =
    &MessageSchema::new(MessageKind::Data, VersionRange::NONE, StructSchema::EMPTY);

/// Per-variant tables for a request enum that includes other enums.
///
/// The methods' `own` parameter has one entry per variant: the API of its request, or a placeholder
/// if the variant holds an enum.
#[doc(hidden)]
#[derive(Debug, Clone, Copy)]
pub struct Included {
    /// For each variant, the APIs of the included enum. The list is empty for a variant that holds
    /// a single request.
    pub apis: &'static [&'static [RequestApi]],
    /// For each variant, whether it has the `replaces` attribute.
    pub replaces: &'static [bool],
}

impl Included {
    /// The number of APIs in the variants before `end`, including those that are replaced.
    #[inline]
    pub const fn count(self, end: usize) -> usize {
        let mut count = 0;
        let mut index = 0;
        while index < end {
            count += if self.is_enum(index) { self.apis[index].len() } else { 1 };
            index += 1;
        }
        count
    }

    /// Collects the APIs of all variants into one array, in order, skipping replaced APIs. Unused
    /// slots at the end of the array hold placeholders.
    #[inline]
    pub const fn flatten<const COUNT: usize>(self, own: &[RequestApi]) -> [RequestApi; COUNT] {
        let mut flattened = [RequestApi::new((NAMELESS, NAMELESS), None); COUNT];
        let mut filled = 0;
        let mut index = 0;
        while index < own.len() {
            assert!(
                self.is_enum(index) || !own[index].schema.versions.is_empty(),
                "an included request enum cannot depend on a generic parameter; use a concrete enum type in this variant"
            );

            let mut apis = self.of_variant(own, index);
            while let [api, rest @ ..] = apis {
                if !self.is_replaced(own, index, api.api_key) {
                    flattened[filled] = *api;
                    filled += 1;
                }
                apis = rest;
            }
            index += 1;
        }
        flattened
    }

    /// Removes the placeholders that `flatten` left.
    #[inline]
    pub const fn trim(mut apis: &[RequestApi]) -> &[RequestApi] {
        while let [rest @ .., last] = apis
            && last.schema.versions.is_empty()
        {
            apis = rest;
        }
        apis
    }

    /// The position of a key in `apis`.
    #[inline]
    pub const fn position(apis: &[RequestApi], key: ApiKey) -> Option<usize> {
        let mut index = 0;
        while index < apis.len() {
            if apis[index].api_key.0 == key.0 {
                return Some(index);
            }
            index += 1;
        }
        None
    }

    /// Validates variant `index`, and panics at compile time if it breaks one of these rules:
    ///
    /// - A variant with `replaces` must replace an API of an included enum.
    /// - A variant that holds an enum must not declare `versions`.
    /// - An included enum may share an API key with another variant only if `replaces` determines
    ///   which of the two serves it.
    #[track_caller]
    #[inline]
    pub const fn check(self, own: &[RequestApi], names: &[&str], index: usize, has_versions: bool) {
        if self.replaces[index] && !self.overlaps_an_enum(own, index) {
            let text = Text::new("`").push(names[index]).push("` replaces nothing");
            let text = text.push(": no included enum has its api key; remove `replaces`");
            panic!("{}", text.as_str());
        }
        if !self.is_enum(index) {
            return;
        }

        let variant = Text::new("`").push(names[index]);
        if has_versions {
            let text = variant.push("` includes an enum, whose variants have their own versions");
            panic!("{}", text.push("; remove `versions`").as_str());
        }

        let mut other = 0;
        while other < own.len() {
            // A conflict between two enums is reported on the later one.
            if (other < index || !self.is_enum(other))
                && let Some(key) = self.conflict(own, index, other)
            {
                let text = variant.push("` includes api key ").number(key.0 as i128);
                let text = text.push(", which `").push(names[other]).push("` has too; ");
                panic!("{}", self.append_suggestion(text, names, index, other).as_str());
            }
            other += 1;
        }
    }

    /// Appends a suggested fix for an API key conflict between variants `index` and `other`.
    #[inline]
    const fn append_suggestion(
        self,
        text: Text,
        names: &[&str],
        index: usize,
        other: usize,
    ) -> Text {
        let text = match (self.replaces[index], self.is_enum(other)) {
            (true, true) => text.push("keep `replaces` only on the variant that serves it"),
            (true, false) => text.push("write `replaces` on `").push(names[other]).push("` alone"),
            (false, true) => text.push("add `#[kafka(replaces)]` to the variant that serves it"),
            (false, false) => {
                text.push("add `#[kafka(replaces)]` to `").push(names[other]).push("`")
            }
        };
        text.push(", or remove one of the variants")
    }

    /// Finds an API key that variants `index` and `other` would both serve.
    #[inline]
    const fn conflict(self, own: &[RequestApi], index: usize, other: usize) -> Option<ApiKey> {
        let mut apis = self.apis[index];
        while let [RequestApi { api_key, .. }, rest @ ..] = apis {
            if self.has(own, other, *api_key)
                && !self.is_replaced(own, index, *api_key)
                && !self.is_replaced(own, other, *api_key)
            {
                return Some(*api_key);
            }
            apis = rest;
        }
        None
    }

    /// Whether another variant uses `#[kafka(replaces)]` to override API `key`. `index` is the
    /// variant whose included enum provides that API.
    #[inline]
    const fn is_replaced(self, own: &[RequestApi], index: usize, key: ApiKey) -> bool {
        if !self.is_enum(index) || self.replaces[index] {
            return false;
        }

        let mut other = 0;
        while other < own.len() {
            if self.replaces[other] && self.has(own, other, key) {
                return true;
            }
            other += 1;
        }
        false
    }

    /// Whether variant `index` shares an API key with an enum included by another variant.
    #[inline]
    const fn overlaps_an_enum(self, own: &[RequestApi], index: usize) -> bool {
        let mut other = 0;
        while other < own.len() {
            let mut apis = self.apis[other];
            while let [api, rest @ ..] = apis {
                if other != index && self.has(own, index, api.api_key) {
                    return true;
                }
                apis = rest;
            }
            other += 1;
        }
        false
    }

    #[inline]
    const fn has(self, own: &[RequestApi], index: usize, key: ApiKey) -> bool {
        Self::position(self.of_variant(own, index), key).is_some()
    }

    #[inline]
    const fn is_enum(self, index: usize) -> bool {
        !self.apis[index].is_empty()
    }

    #[inline]
    const fn of_variant(self, own: &[RequestApi], index: usize) -> &[RequestApi] {
        if self.is_enum(index) { self.apis[index] } else { core::slice::from_ref(&own[index]) }
    }
}
