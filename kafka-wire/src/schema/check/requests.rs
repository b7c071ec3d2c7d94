//! Const checks for request enums.

use kafka_rules::{Key, Syntax, Text};

use super::{is_same_name, panic};
use crate::requests::RequestApi;
use crate::version::VersionRange;

/// Checks that no earlier variant has the same API key as variant `index`. `open` has one flag per
/// variant, set if its version range is open-ended, such as `3+`. The slice is empty if no variant
/// sets `versions`.
#[track_caller]
#[inline]
pub const fn check_api_key(apis: &[RequestApi], variants: &[&str], index: usize, open: &[bool]) {
    let ([api, ..], [name, ..]) = (apis.split_at(index).1, variants.split_at(index).1) else {
        return;
    };
    if api.schema.api_key.is_none() {
        // Already reported: the request has no API key, or the type is not a request.
        return;
    }
    let mut before = apis.split_at(index).0;
    let mut names = variants;
    while let ([other, others @ ..], [other_name, other_names @ ..]) = (before, names) {
        if other.api_key.0 == api.api_key.0 {
            let text = variant(name).push(" has API key ").number(api.api_key.0 as i128);
            let text =
                text.push(", which `").push(other_name).push("` already uses; remove the variant");
            if !is_same_name(api.schema.root.name, other.schema.root.name) {
                panic(&text.push(", or correct the API key of one request and its response"));
            }
            let combined = served_by_all(apis, api);
            let text = match other.versions.contains_range(combined) {
                true => text,
                false => {
                    let combined = with_open_end(combined, apis, open, api);
                    let text = text.push(", and write ").setting(
                        Syntax::Attribute,
                        Key::Versions,
                        combined,
                    );
                    text.push(" on `").push(other_name).push("`")
                }
            };
            panic(&text.push(" (one variant serves all versions of an API)"));
        }
        (before, names) = (others, other_names);
    }
}

/// Checks that the request and response support every version that variant `index` serves.
#[track_caller]
#[inline]
pub const fn check_served(
    apis: &[RequestApi],
    variants: &[&str],
    index: usize,
    declared: Option<VersionRange>,
) {
    let ([api, ..], [name, ..]) = (apis.split_at(index).1, variants.split_at(index).1) else {
        return;
    };
    if api.schema.root.name.is_empty() {
        // rustc reports that the variant does not hold a request.
        return;
    }
    let both = api.schema.versions.intersect(api.response.versions);
    if let Some(declared) = declared
        && !(if declared.is_open_ended() {
            both.contains(declared.min())
        } else {
            both.contains_range(declared)
        })
    {
        let writable = declared.intersect(both);
        let text = variant(name).push(" is served in versions ").range(declared).push(", but ");
        let text =
            text.push(api.schema.root.name).push(" and its response support only ").range(both);
        let suggested = if writable.is_empty() { both } else { writable };
        let text = text.push("; write ").setting(Syntax::Attribute, Key::Versions, suggested);
        panic(&text);
    }
    if api.versions.is_empty() && !both.is_empty() {
        let newest = VersionRange::new(both.max(), both.max());
        let text = variant(name).push(" has no version to serve: version ");
        let text = text.number(both.max() as i128).push(" of ").push(api.schema.root.name);
        let text = text.push(" is unstable; write ");
        let text = text.setting(Syntax::Attribute, Key::Versions, newest);
        panic(&text.push(" on the variant to serve it"));
    }
}

/// Returns the smallest version range that covers every variant with the same request type as
/// `api`.
#[inline]
const fn served_by_all(mut apis: &[RequestApi], api: &RequestApi) -> VersionRange {
    let mut combined = VersionRange::NONE;
    while let [RequestApi { schema, versions, .. }, rest @ ..] = apis {
        if is_same_name(schema.root.name, api.schema.root.name) && !versions.is_empty() {
            let known = if combined.is_empty() { *versions } else { combined };
            let min = if known.min() < versions.min() { known.min() } else { versions.min() };
            let max = if known.max() > versions.max() { known.max() } else { versions.max() };
            combined = VersionRange::new(min, max);
        }
        apis = rest;
    }
    combined
}

/// Makes the suggested version range `combined` open-ended, for example `0+` instead of `0-5`. This
/// happens only if a variant for `api` has an open-ended range that contains the highest version in
/// `combined`.
#[inline]
const fn with_open_end(
    combined: VersionRange,
    mut apis: &[RequestApi],
    mut open: &[bool],
    api: &RequestApi,
) -> VersionRange {
    while let ([other, others @ ..], [is_open, rest @ ..]) = (apis, open) {
        if *is_open && other.api_key.0 == api.api_key.0 && other.versions.contains(combined.max()) {
            return VersionRange::new(combined.min(), i16::MAX);
        }
        (apis, open) = (others, rest);
    }
    combined
}

#[inline]
const fn variant(name: &str) -> Text {
    Text::new("`").push(name).push("`")
}
