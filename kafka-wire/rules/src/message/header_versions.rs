//! Rules for `header_versions`, which maps each message version to a header version.

use alloc::vec::Vec;

use crate::facts::{Fact, Message};
use crate::header::{self, HeaderVersion};
use crate::rule::{Group, Subject, Verdict, rules};
use crate::text::Part;
use crate::{ApiVersion, Key, MessageKind, Syntax, Text, VersionRange};

use super::MessageRule;

/// The header version rules, in the order in which Kafka's generator checks them.
pub(super) const OF_HEADERS: Group<MessageRule> = Group {
    subject: Subject::Message,
    rules: rules! {
        only_a_frame_has_a_header: "`header_versions` on any kind but request and response",
        headers_begin_with_version_0: "`header_versions` that do not start at version 0",
        headers_leave_no_gap: "`header_versions` with a gap or an overlap",
        headers_have_no_end: "`header_versions` with an upper bound",
        headers_are_of_valid_versions: "a range of `header_versions` above the valid versions",
        a_header_exists: "a header version that does not exist",
        headers_never_fall: "a header version below the one before it",
        the_response_of_api_versions_has_header_0: "a header version other than 0 for `ApiVersionsResponse`",
        a_flexible_version_has_a_flexible_header: "a header without tagged fields for a flexible version",
    },
};

fn only_a_frame_has_a_header(message: &Message<'_>) -> Option<Verdict> {
    if !message.header_versions.is_given() || is_framed(message.kind) {
        return None;
    }
    let text = Text::new("only requests and responses have a header, but this message is `");
    let text = text.push(message.kind.word(message.syntax)).push("`").fix("remove it");
    Some(Verdict::key(Key::HeaderVersions, text.mark(Part::Removal(Key::HeaderVersions))))
}

fn headers_begin_with_version_0(message: &Message<'_>) -> Option<Verdict> {
    let first = ranges(message)?.first()?.versions.min();
    if first == 0 {
        return None;
    }
    let text = Text::new("header versions must start at version 0, but these start at ");
    Some(wrong(message, text.number(first.into())))
}

fn headers_leave_no_gap(message: &Message<'_>) -> Option<Verdict> {
    let pairs = ranges(message)?.array_windows();
    let mut pairs = pairs.map(|[before, next]| (before.versions.max(), next.versions.min()));
    let (end, start) = pairs.find(|(end, start)| i32::from(*start) != i32::from(*end) + 1)?;
    let text = match start > end {
        true => Text::new("every version needs a header, but version ").number(i128::from(end) + 1),
        false => Text::new("a version can have only one header, but version ").number(start.into()),
    };
    Some(wrong(message, text.push(if start > end { " has none" } else { " has two" })))
}

fn headers_have_no_end(message: &Message<'_>) -> Option<Verdict> {
    let last = ranges(message)?.last()?.versions;
    if last.is_open_ended() {
        return None;
    }
    let text =
        Text::new("the last range of header versions must be open-ended, but it is ").range(last);
    Some(wrong(message, text))
}

fn headers_are_of_valid_versions(message: &Message<'_>) -> Option<Verdict> {
    let first = ranges(message)?.last()?.versions.min();
    let valid_versions =
        message.versions.known().filter(|valid_versions| !valid_versions.is_empty())?;
    if first <= valid_versions.max() {
        return None;
    }
    let text = Text::new("the valid versions end at ").number(valid_versions.max().into());
    let text = text.push(", but the last range of header versions starts at ");
    Some(wrong(message, text.number(first.into())))
}

fn a_header_exists(message: &Message<'_>) -> Option<Verdict> {
    let newest = newest(message.kind);
    let headers = ranges(message)?.iter().map(|range| range.header);
    let header = headers.into_iter().find(|header| !(0..=newest).contains(header))?;
    let text =
        Text::new("the valid versions of a ").push(message.kind.as_str()).push(" header are 0-");
    let text = text.number(newest.into()).push(", not ").number(header.into());
    Some(wrong(message, text))
}

fn headers_never_fall(message: &Message<'_>) -> Option<Verdict> {
    let [before, next] = ranges(message)?.array_windows().find(|[a, b]| b.header < a.header)?;
    let text = Text::new("header versions must not decrease, but version ");
    let text = text.number(next.versions.min().into()).push(" lowers the header version from ");
    let text = text.number(before.header.into()).push(" to ").number(next.header.into());
    Some(wrong(message, text))
}

fn the_response_of_api_versions_has_header_0(message: &Message<'_>) -> Option<Verdict> {
    if !is_pinned(message) || ranges(message)?.iter().all(|range| range.header == 0) {
        return None;
    }
    let text = Text::new(
        "the ApiVersions response must use header 0 in every version, so that any client can read it",
    );
    Some(wrong(message, text))
}

fn a_flexible_version_has_a_flexible_header(message: &Message<'_>) -> Option<Verdict> {
    let flexible = message.flexible.known()?;
    // Only the message's valid versions need a header.
    let flexible = message
        .versions
        .known()
        .map_or(flexible, |valid_versions| valid_versions.intersect(flexible));
    let min_header = min_flexible_header(message.kind);
    let mut ranges = ranges(message)?.iter().filter(|_| !is_pinned(message));
    let wrong_range = ranges.find(|range| {
        range.header < min_header && !range.versions.intersect(flexible).is_empty()
    })?;
    let version = wrong_range.versions.intersect(flexible).min();
    let text = Text::new("version ").number(version.into()).push(" is flexible, but header ");
    let text = text.number(wrong_range.header.into()).push(" has no tagged fields");
    Some(wrong(message, text))
}

/// The declared header versions, if the message is a request or response.
fn ranges<'a>(message: &Message<'a>) -> Option<&'a [HeaderVersion]> {
    message.header_versions.known().filter(|_| is_framed(message.kind))
}

const fn is_framed(kind: MessageKind) -> bool {
    matches!(kind, MessageKind::Request | MessageKind::Response)
}

fn is_pinned(message: &Message<'_>) -> bool {
    message.kind == MessageKind::Response
        && message.api_key.known() == Some(header::API_VERSIONS.into())
}

/// The newest header version. KIP-1313 introduced version 3 of the request header.
const fn newest(kind: MessageKind) -> ApiVersion {
    if matches!(kind, MessageKind::Request) { 3 } else { 1 }
}

const fn min_flexible_header(kind: MessageKind) -> ApiVersion {
    if matches!(kind, MessageKind::Request) { 2 } else { 1 }
}

/// Appends a suggestion to the error `text` and returns the violation. The suggestion gives exact
/// values only for the ApiVersions response, whose header version is fixed.
fn wrong(message: &Message<'_>, text: Text) -> Verdict {
    let text = match is_pinned(message) {
        true => follow_from_flexible(message, text),
        false => text
            .fix("correct the entry")
            .or("remove ")
            .removed(message.syntax, Key::HeaderVersions)
            .push(" if the headers follow from the flexible versions"),
    };
    Verdict::value(Key::HeaderVersions, text)
}

/// Appends a suggestion to use the message's default header versions, which are derived from its
/// flexible versions.
#[must_use]
#[inline]
pub fn follow_from_flexible(message: &Message<'_>, text: Text) -> Text {
    write(message, text, &default_headers(message))
}

/// Returns the message's default header versions, which are derived from its flexible versions.
fn default_headers(message: &Message<'_>) -> Vec<HeaderVersion> {
    let reachable = |flexible: &VersionRange| {
        message.versions.known().is_none_or(|valid_versions| flexible.min() <= valid_versions.max())
    };
    let flexible = match (message.flexible, message.first_tagged) {
        // Assume flexible headers, which are valid for any choice of flexible versions.
        (Fact::Absent, None) => VersionRange::ALL,
        (Fact::Absent, Some(first)) => VersionRange::from(first),
        (flexible, _) => flexible.known().unwrap_or(VersionRange::NONE),
    };
    let flexible = if reachable(&flexible) { flexible } else { VersionRange::NONE };
    let min_header = min_flexible_header(message.kind);
    let headers = match flexible.min() {
        _ if is_pinned(message) => [None, Some((VersionRange::ALL, 0))],
        _ if flexible.is_empty() => [None, Some((VersionRange::ALL, min_header - 1))],
        0 => [None, Some((VersionRange::ALL, min_header))],
        first => [
            Some((VersionRange::new(0, first - 1), min_header - 1)),
            Some((VersionRange::from(first), min_header)),
        ],
    };
    let headers = headers.into_iter().flatten();
    headers.map(|(versions, header)| HeaderVersion::new(versions, header)).collect()
}

/// Appends a suggestion to use `headers` as the header versions.
fn write(message: &Message<'_>, text: Text, headers: &[HeaderVersion]) -> Text {
    let text = text.fix("write `");
    let (key, open, close) = match message.syntax {
        Syntax::Attribute => ("header_versions = ", "\"", "\""),
        Syntax::Json => ("\"headerVersions\": ", "{", "}"),
    };
    let before_value = text.push(key);
    let mut text = before_value.push(open);
    let mut separator = "";
    for HeaderVersion { versions, header } in headers.iter().copied() {
        text = text.push(separator);
        text = match message.syntax {
            Syntax::Attribute => text.bare_range(versions).push(": ").number(header.into()),
            Syntax::Json => text.range(versions).push(": \"").number(header.into()).push("\""),
        };
        separator = ", ";
    }
    text.push(close).mark_since(before_value.end(), Part::Value(Key::HeaderVersions)).push("`")
}
