//! Message-level rules.

use alloc::string::String;

use crate::facts::{Fact, Message};
use crate::names::pascal_case;
use crate::rule::{Group, Rule, Subject, Verdict, rules};
use crate::text::Part;
use crate::{Key, MessageKind, Syntax, Text, VersionRange};

mod header_versions;

pub use header_versions::follow_from_flexible;

/// A check that returns a violation if a message breaks a rule.
pub type MessageRule = fn(&Message<'_>) -> Option<Verdict>;

/// Rules for a message's name and API key. As in Kafka's generator, these are the only rules
/// checked for a message with no valid versions.
pub const OF_NAME_AND_KEY: &[Group<MessageRule>] = &[
    alone(rules! {
        a_request_is_called_so: "a request whose schema name does not end in `Request`",
    }),
    alone(rules! {
        the_kind_has_an_api_key: "`api_key` on `header` or `data`",
        the_kind_needs_an_api_key: "a request, response or record without `api_key`",
        an_api_key_is_an_int16: "an `api_key` that is not 0 to 32767",
    }),
];

/// All message rules other than the name and API key rules.
pub const OF_MESSAGE: &[Group<MessageRule>] = &[
    alone(rules! {
        versions_are_given: "a message without `versions`",
        versions_are_some: "a message with no versions",
        versions_end: "valid versions without an upper bound",
        a_coordinator_key_has_version_0: "a coordinator key with versions other than `\"0\"`",
    }),
    alone(rules! {
        flexible_is_given: "a message without `flexible`",
        flexible_has_no_end: "flexible versions with an upper bound",
        a_coordinator_key_is_not_flexible: "a flexible coordinator key",
    }),
    alone(rules! {
        a_request_names_its_response: "a request without `response`",
        only_a_request_has_a_response: "`response = …` on any other kind",
    }),
    alone(rules! {
        only_a_request_has_listeners: "`listeners` on any other kind",
    }),
    alone(rules! {
        only_a_request_is_unstable: "`latest_version_unstable` on any other kind",
    }),
    alone(rules! {
        only_a_record_has_a_log: "`log` on a kind that is not a record",
        a_log_is_a_topic: "a `log` that is not a valid topic name",
    }),
    header_versions::OF_HEADERS,
];

#[inline]
const fn alone(rules: &'static [Rule<MessageRule>]) -> Group<MessageRule> {
    Group { subject: Subject::Message, rules }
}

/// A request's name must end in `Request`, because Kafka's generator derives the API name from it.
#[must_use]
#[inline]
pub fn a_request_is_called_so(message: &Message<'_>) -> Option<Verdict> {
    let name = message.name.filter(|_| message.kind == MessageKind::Request)?;
    if name.ends_with("Request") {
        return None;
    }
    let suggested: String = [&pascal_case(api_name(name)), "Request"].concat();
    let text = Text::new("the schema name of a request must end in `Request`, but ").quoted(name);
    let text = text.push(" does not").fix("write ");
    Some(Verdict::value(Key::Name, text.text_setting(message.syntax, Key::Name, &suggested)))
}

/// Extracts the API name from a request name: `Fetch` from `FetchRequest`, `FetchRequestRef` or
/// `FetchReq`.
#[must_use]
#[inline]
pub fn api_name(request: &str) -> &str {
    match request.rsplit_once("Request") {
        Some((stem, rest)) if !stem.is_empty() || rest.is_empty() => stem,
        _ => request.trim_suffix("Req"),
    }
}

/// Rejects an API key on a `header` or `data` message. Only requests, responses and log records
/// have one.
#[must_use]
#[inline]
pub fn the_kind_has_an_api_key(message: &Message<'_>) -> Option<Verdict> {
    if !message.api_key.is_given() || needs_api_key(message.kind) {
        return None;
    }
    let text = Text::new("a `").push(word(message)).push("` message cannot have an API key");
    Some(Verdict::key(
        Key::ApiKey,
        text.fix("remove it").mark(Part::Removal(Key::ApiKey)).or("change the kind"),
    ))
}

#[inline]
fn the_kind_needs_an_api_key(message: &Message<'_>) -> Option<Verdict> {
    if message.api_key.is_given() || !needs_api_key(message.kind) {
        return None;
    }
    Some(missing(message, Key::ApiKey, |text| {
        text.placeholder(message.syntax, Key::ApiKey, "<number>").push(match message.kind {
            MessageKind::Response => " with the request's API key",
            MessageKind::CoordinatorValue => " with the key's record type",
            _ => " with the number of the API or record type",
        })
    }))
}

#[inline]
fn an_api_key_is_an_int16(message: &Message<'_>) -> Option<Verdict> {
    let number = message.api_key.known()?;
    let text = not_an_api_key(number.into(), message.syntax)?;
    needs_api_key(message.kind).then(|| Verdict::value(Key::ApiKey, text))
}

/// Returns an error if the number is not a valid API key.
#[must_use]
#[inline]
pub fn not_an_api_key(number: i128, syntax: Syntax) -> Option<Text> {
    if (0..=i16::MAX.into()).contains(&number) {
        return None;
    }
    let text = Text::new("API key ").number(number).push(" is outside the range 0 to 32767");
    let text = text.fix("write ").placeholder(syntax, Key::ApiKey, "<number>");
    Some(text.push(" with the number of the API or record type"))
}

#[inline]
fn needs_api_key(kind: MessageKind) -> bool {
    !matches!(kind, MessageKind::Header | MessageKind::Data)
}

#[inline]
fn versions_are_given(message: &Message<'_>) -> Option<Verdict> {
    if message.versions.is_given() {
        return None;
    }
    Some(missing(message, Key::ValidVersions, |text| valid_versions(message, text)))
}

/// Appends a suggestion for how to declare the message's valid versions to the error `text`.
#[inline]
fn valid_versions(message: &Message<'_>, text: Text) -> Text {
    if message.kind == MessageKind::CoordinatorKey {
        return text.setting(message.syntax, Key::ValidVersions, VersionRange::new(0, 0));
    }
    let text = text.placeholder(message.syntax, Key::ValidVersions, "\"<first>-<last>\"");
    let text = text.push(" with the versions that you support");
    match message.newest {
        Some(newest @ 1..) => {
            text.push(" (the message mentions version ").number(newest.into()).push(")")
        }
        _ => text,
    }
}

#[inline]
fn versions_are_some(message: &Message<'_>) -> Option<Verdict> {
    message.versions.known().filter(|versions| versions.is_empty())?;
    let text = Text::new("a message needs at least one version");
    Some(Verdict::value(Key::ValidVersions, valid_versions(message, text.fix("write "))))
}

#[inline]
fn versions_end(message: &Message<'_>) -> Option<Verdict> {
    message.versions.known().filter(|versions| versions.is_open_ended())?;
    // A separate rule checks the versions of a coordinator key.
    if message.kind == MessageKind::CoordinatorKey {
        return None;
    }
    let text = Text::new("a message's version range needs an upper bound below 32767");
    Some(Verdict::value(Key::ValidVersions, valid_versions(message, text.fix("write "))))
}

#[inline]
fn flexible_is_given(message: &Message<'_>) -> Option<Verdict> {
    if message.flexible.is_given() {
        return None;
    }
    Some(missing(message, Key::Flexible, |text| {
        if message.kind == MessageKind::CoordinatorKey {
            return text.setting(message.syntax, Key::Flexible, VersionRange::NONE);
        }
        let text = text.placeholder(message.syntax, Key::Flexible, "\"<first>+\"");
        let text = text.push(" with the first flexible version");
        // Tagged fields require flexible versions.
        if message.first_tagged.is_some() {
            return text;
        }
        let text = text.or("");
        let text = text.setting(message.syntax, Key::Flexible, VersionRange::NONE);
        text.push(" for a message without compact lengths and tags")
    }))
}

#[inline]
fn flexible_has_no_end(message: &Message<'_>) -> Option<Verdict> {
    let flexible = message.flexible.known()?;
    // A separate rule rejects a flexible coordinator key.
    if flexible.is_empty()
        || flexible.is_open_ended()
        || message.kind == MessageKind::CoordinatorKey
    {
        return None;
    }
    let text = Text::new("flexible versions must be open-ended, but ").range(flexible);
    let text = text
        .push(" is not")
        .fix("write ")
        .new_range(Key::Flexible, VersionRange::from(flexible.min()));
    Some(Verdict::value(Key::Flexible, text))
}

#[inline]
fn a_coordinator_key_has_version_0(message: &Message<'_>) -> Option<Verdict> {
    only(message, Key::ValidVersions, message.versions, VersionRange::new(0, 0), "version")
}

#[inline]
fn a_coordinator_key_is_not_flexible(message: &Message<'_>) -> Option<Verdict> {
    only(message, Key::Flexible, message.flexible, VersionRange::NONE, "flexible range")
}

#[inline]
fn only(
    message: &Message<'_>,
    key: Key,
    versions: Fact<VersionRange>,
    only: VersionRange,
    what: &str,
) -> Option<Verdict> {
    let versions = versions.known()?;
    if message.kind != MessageKind::CoordinatorKey || versions == only {
        return None;
    }
    let text =
        Text::new("the only allowed ").push(what).push(" of a coordinator key is ").range(only);
    Some(Verdict::value(key, text.fix("write ").new_range(key, only)))
}

#[inline]
fn a_request_names_its_response(message: &Message<'_>) -> Option<Verdict> {
    if message.response || message.kind != MessageKind::Request {
        return None;
    }
    let stem = message.name.map(api_name);
    Some(missing(message, Key::Response, |text| {
        let text = text.push("its response struct, such as `response = ");
        let named = text.push(stem.unwrap_or("Foo")).push("Response");
        named.mark_since(text.end(), Part::Value(Key::Response)).push("`")
    }))
}

#[inline]
fn only_a_request_has_a_response(message: &Message<'_>) -> Option<Verdict> {
    only_a_request(message, message.response, Key::Response)
}

#[inline]
fn only_a_request_has_listeners(message: &Message<'_>) -> Option<Verdict> {
    only_a_request(message, message.listeners, Key::Listeners)
}

#[inline]
fn only_a_request_is_unstable(message: &Message<'_>) -> Option<Verdict> {
    only_a_request(message, message.latest_version_unstable, Key::LatestVersionUnstable)
}

#[inline]
fn only_a_request(message: &Message<'_>, is_set: bool, key: Key) -> Option<Verdict> {
    if !is_set || message.kind == MessageKind::Request {
        return None;
    }
    let text = Text::new("only a request can have ").key(message.syntax, key);
    let text = text.push(", but this message is `").push(word(message)).push("`").fix("remove it");
    Some(Verdict::key(key, text.mark(Part::Removal(key))))
}

#[inline]
fn only_a_record_has_a_log(message: &Message<'_>) -> Option<Verdict> {
    if !message.log.is_given() || message.kind.is_record() {
        return None;
    }
    let text = Text::new("only log records can have ").key(message.syntax, Key::Log);
    let text = text.push(", but this message is `").push(word(message)).push("`").fix("remove it");
    Some(Verdict::key(Key::Log, text.mark(Part::Removal(Key::Log))))
}

/// An example of a Kafka topic that stores records of this kind.
#[must_use]
#[inline]
pub const fn topic(kind: Option<MessageKind>) -> &'static str {
    match kind {
        Some(MessageKind::CoordinatorKey | MessageKind::CoordinatorValue) => "__consumer_offsets",
        _ => "__cluster_metadata",
    }
}

/// Whether `name` is a valid topic name.
#[must_use]
#[inline]
pub fn is_topic(name: &str) -> bool {
    let is_legal = |byte: u8| byte.is_ascii_alphanumeric() || b"._-".contains(&byte);
    matches!(name.len(), 1..=249) && name.bytes().all(is_legal) && !matches!(name, "." | "..")
}

#[inline]
fn a_log_is_a_topic(message: &Message<'_>) -> Option<Verdict> {
    message.log.known().filter(|name| !is_topic(name))?;
    let text = Text::new(
        "`log` must be a topic name of up to 249 ASCII letters, digits, `.`, `_` and `-`",
    );
    let text = text.fix("write ");
    let text = text.placeholder(message.syntax, Key::Log, "\"<topic>\"");
    Some(Verdict::value(Key::Log, text.push(" with the topic that stores these records")))
}

#[inline]
fn missing(message: &Message<'_>, key: Key, write: impl FnOnce(Text) -> Text) -> Verdict {
    let text = Text::new("`").push(word(message)).push("` also needs ").key(message.syntax, key);
    Verdict::key(Key::Kind, write(text.fix("add ")))
}

/// The keyword for the message's kind, in the message's syntax.
#[inline]
fn word(message: &Message<'_>) -> &'static str {
    message.kind.word(message.syntax)
}

impl MessageKind {
    /// Whether messages of this kind are stored as log records.
    #[must_use]
    #[inline]
    pub const fn is_record(self) -> bool {
        matches!(self, Self::Metadata | Self::CoordinatorKey | Self::CoordinatorValue)
    }

    /// The keyword for this kind in the given syntax.
    #[doc(hidden)]
    #[must_use]
    #[inline]
    pub const fn word(self, syntax: Syntax) -> &'static str {
        match (self, syntax) {
            (Self::CoordinatorKey, Syntax::Attribute) => "coordinator_key",
            (Self::CoordinatorValue, Syntax::Attribute) => "coordinator_value",
            (kind, _) => kind.as_str(),
        }
    }
}
