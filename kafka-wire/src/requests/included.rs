//! Builds and checks the table of an enum that includes other enums, at compile time.
#![allow(clippy::indexing_slicing, reason = "the derive gives all tables a row for each variant")]

use kafka_rules::Text;

use super::RequestApi;
use crate::schema::{MessageKind, MessageSchema, StructSchema};
use crate::version::VersionRange;

/// Stands for the messages of a variant that holds an enum. The checks of a variant's own API skip it.
pub(super) const NAMELESS: &MessageSchema =
    &MessageSchema::new(MessageKind::Data, VersionRange::NONE, StructSchema::EMPTY);

/// For each variant of an enum, the APIs of the enum that it holds; none if it holds a request.
///
/// In the methods, `own` has the API of each variant's request.
#[doc(hidden)]
#[derive(Debug, Clone, Copy)]
pub struct Included(pub &'static [&'static [RequestApi]]);

impl Included {
    /// The number of APIs in the variants before `end`.
    #[inline]
    pub const fn count(self, end: usize) -> usize {
        let (mut count, mut index) = (0, 0);
        while index < end {
            count += if self.0[index].is_empty() { 1 } else { self.0[index].len() };
            index += 1;
        }
        count
    }

    /// The APIs of all variants, in order.
    #[inline]
    pub const fn flatten<const COUNT: usize>(self, own: &[RequestApi]) -> [RequestApi; COUNT] {
        let mut all = [RequestApi::new((NAMELESS, NAMELESS), None); COUNT];
        let (mut filled, mut index) = (0, 0);
        while index < own.len() {
            let mut apis = self.apis(own, index);
            assert!(
                !self.0[index].is_empty() || !own[index].schema.versions.is_empty(),
                "a variant whose type has a parameter cannot include an enum; name the enum instead"
            );
            while let [api, rest @ ..] = apis {
                all[filled] = *api;
                (filled, apis) = (filled + 1, rest);
            }
            index += 1;
        }
        all
    }

    /// Checks that variant `index`, if it holds an enum, has no `versions` and shares no api key
    /// with another variant.
    #[track_caller]
    #[inline]
    pub const fn check(self, own: &[RequestApi], names: &[&str], index: usize, has_versions: bool) {
        if self.0[index].is_empty() {
            return;
        }
        let variant = Text::new("`").push(names[index]);
        if has_versions {
            let text = variant.push("` includes an enum, whose variants have their own versions");
            panic!("{}", text.push("; remove `versions`").as_str());
        }
        let mut other = 0;
        while other < own.len() {
            // The later of two enums reports what they share.
            if (other < index || self.0[other].is_empty())
                && let Some(key) = shared_key(self.0[index], self.apis(own, other))
            {
                let text = variant.push("` includes api key ").number(key as i128);
                let text = text.push(", which `").push(names[other]).push("` has too");
                panic!("{}", text.push("; remove one of the variants").as_str());
            }
            other += 1;
        }
    }

    #[inline]
    const fn apis(self, own: &[RequestApi], index: usize) -> &[RequestApi] {
        if self.0[index].is_empty() { core::slice::from_ref(&own[index]) } else { self.0[index] }
    }
}

#[inline]
const fn shared_key(mut apis: &[RequestApi], others: &[RequestApi]) -> Option<i16> {
    while let [api, rest @ ..] = apis {
        let mut index = 0;
        while index < others.len() {
            if others[index].api_key.0 == api.api_key.0 {
                return Some(api.api_key.0);
            }
            index += 1;
        }
        apis = rest;
    }
    None
}
