//! Checks across the messages in a directory, which represents one Kafka module.

use std::collections::HashMap;
use std::path::Path;
use std::ptr;
use std::rc::Rc;

use crate::schema::MessageKind;
use kafka_rules::between::no_common_version;

use super::super::error::Errors;
use super::super::names::first_upper;
use super::super::pairs;
use super::super::written::Message;

/// Checks for duplicate names, duplicate API keys and missing counterparts. A removed message still
/// reserves its `apiKey`, but not its name.
pub(super) fn check(messages: &[Message], broken: &[Rc<Path>], errors: &Errors) {
    let mut by_key: HashMap<_, Vec<&Message>> = HashMap::new();
    for message in messages {
        by_key.entry((message.folder(), message.api_key)).or_default().push(message);
    }
    // Names that differ only in case would map to the same generated file.
    let mut by_name = HashMap::new();
    for message in messages {
        let same_key = message.api_key.and_then(|key| by_key.get(&(message.folder(), Some(key))));
        let same_key = same_key.map_or(&[][..], Vec::as_slice);
        let first = || *by_name.entry(message.name.to_ascii_lowercase()).or_insert(message);
        if let Some(other) =
            (!message.is_gone()).then(first).filter(|other| !ptr::eq(*other, message))
        {
            let reason = format!(
                "duplicate message name; also defined in {}",
                other.place.at.file.display()
            );
            errors.at(&message.place.of("name"), reason);
        }
        let mut before = same_key.iter().take_while(|other| !ptr::eq(**other, message));
        if let Some(other) = before.find(|other| collide(other, message)) {
            let reason = format!(
                "{} has the same `apiKey`; put the schemas of each Kafka module in a separate directory",
                other.name
            );
            errors.at(&message.place.of("apiKey"), reason);
        }
        pair(message, same_key, messages, broken, errors);
    }
}

/// Whether two messages conflict, given that they are in the same directory and have the same
/// `apiKey`.
fn collide(one: &Message, other: &Message) -> bool {
    let with_key = other
        .kind
        .value
        .is_some_and(|kind| !matches!(kind, MessageKind::Header | MessageKind::Data));
    with_key && one.kind.value == other.kind.value
}

/// Checks that requests and responses come in pairs, as do coordinator keys and values.
fn pair(
    message: &Message,
    same_key: &[&Message],
    messages: &[Message],
    broken: &[Rc<Path>],
    errors: &Errors,
) {
    let wanted = match message.kind.value {
        Some(MessageKind::Request) => "response",
        Some(MessageKind::Response) => "request",
        Some(MessageKind::CoordinatorKey) => "coordinator-value",
        Some(MessageKind::CoordinatorValue) => "coordinator-key",
        _ => return,
    };
    let Some(key) = message.api_key else { return };
    let partners = same_key
        .iter()
        .filter(|other| pairs::pairs(message, other) || pairs::pairs(other, message));
    let found = partners.min_by_key(|other| other.is_gone());
    let Some(other) = found else {
        if is_broken(message, wanted, messages, broken) {
            return;
        }
        let reason = format!("this schema's directory has no {wanted} with `apiKey` {key}");
        return errors.at(&message.place.of("apiKey"), reason);
    };
    if message.is_gone() {
        return;
    }
    if other.is_gone() && message.kind.value != Some(MessageKind::Response) {
        let reason = format!("the matching {wanted}, {}, has no valid versions", other.name);
        errors.at(&message.place.of("apiKey"), reason);
    } else if message.kind.value == Some(MessageKind::Request)
        && let (Some(request_versions), Some(response_versions)) = (message.valid(), other.valid())
        && let Some(text) =
            no_common_version((&message.name, request_versions), (&other.name, response_versions))
    {
        errors.at(&message.place.of("validVersions"), text);
    }
}

/// Whether the message's counterpart, such as a request's response, exists but is malformed. A
/// malformed counterpart should not also be reported as missing.
fn is_broken(message: &Message, wanted: &str, messages: &[Message], broken: &[Rc<Path>]) -> bool {
    let suffix = wanted.rsplit('-').next().unwrap_or(wanted);
    let name = pairs::base(message).to_owned() + &first_upper(suffix);
    let matches_name = |stem: &str| stem.eq_ignore_ascii_case(&name);
    let by_file = |file: &&Rc<Path>| {
        file.parent() == message.folder()
            && file.file_stem().and_then(|stem| stem.to_str()).is_some_and(matches_name)
    };
    let by_name = |other: &&Message| {
        other.folder() == message.folder()
            && matches_name(&other.name)
            && (other.kind.value.is_none() || other.api_key.is_none())
    };
    broken.iter().any(|file| by_file(&file)) || messages.iter().any(|other| by_name(&other))
}
