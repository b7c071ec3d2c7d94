//! Compares two sets of schemas.

use std::collections::{HashMap, HashSet};

use super::difference::{Affected, Difference, Level, Rule};
use super::message;
use crate::schema::MessageKind;
use crate::schemas::OwnedMessage;

/// Returns all differences between two sets, sorted by message name. Messages are matched by name,
/// then by kind and API key.
#[must_use]
pub fn compare_all(old: &[OwnedMessage], new: &[OwnedMessage]) -> Vec<Difference> {
    let mut found = Vec::new();
    let mut matched = vec![false; old.len()];
    let index = Index::new(old, new);
    for message in new {
        let partner = index.partner(message);
        if let Some(is_matched) = partner.and_then(|number| matched.get_mut(number)) {
            *is_matched = true;
        }
        match partner.and_then(|number| old.get(number)) {
            Some(before) => {
                found.extend(message::compare(before, message, is_unstable(before, &index)));
            }
            None => found.extend(added(message, &index)),
        }
    }
    let removed =
        old.iter().zip(&matched).filter(|(message, matched)| !**matched && is_alive(message));
    found.extend(removed.map(|(message, _)| {
        let text = String::from("was removed");
        about(message, Rule::MessageGone, Some(Level::Wire), Affected::New, text)
    }));
    found.sort_by(|one, other| one.message.cmp(&other.message));
    found
}

fn added(message: &OwnedMessage, index: &Index<'_>) -> Option<Difference> {
    if !is_alive(message) {
        return None;
    }
    let mut candidates = index.with_key(message).map(|(_, before)| before);
    let owner = candidates.find(|before| !is_alive(before) && same_key(before, message));
    Some(match owner {
        Some(owner) => {
            let text =
                format!("reuses the API key of {}, which no longer has any versions", owner.name());
            about(message, Rule::ApiKeyReused, Some(Level::Wire), Affected::Both, text)
        }
        None => about(message, Rule::MessageNew, None, Affected::Both, String::from("is new")),
    })
}

/// Lookup tables that find an old message, and its position in the old set, by name or by API key.
struct Index<'m> {
    by_name: HashMap<&'m str, usize>,
    by_key: HashMap<Option<i16>, Vec<(usize, &'m OwnedMessage)>>,
    new_names: HashSet<&'m str>,
}

impl<'m> Index<'m> {
    fn new(old: &'m [OwnedMessage], new: &'m [OwnedMessage]) -> Self {
        let new_names = new.iter().map(OwnedMessage::name).collect();
        let mut index = Self { by_name: HashMap::new(), by_key: HashMap::new(), new_names };
        for (number, message) in old.iter().enumerate() {
            index.by_name.entry(message.name()).or_insert(number);
            if message.api_key.is_some() {
                index.by_key.entry(message.api_key).or_default().push((number, message));
            }
        }
        index
    }

    /// The old messages of any kind that have the API key of `message`.
    fn with_key(&self, message: &OwnedMessage) -> impl Iterator<Item = (usize, &'m OwnedMessage)> {
        self.by_key.get(&message.api_key).into_iter().flatten().copied()
    }

    /// Returns the position of the old message that corresponds to the new `message`.
    fn partner(&self, message: &OwnedMessage) -> Option<usize> {
        let is_renamed = |(_, before): &(usize, &OwnedMessage)| {
            is_alive(before)
                && is_alive(message)
                && same_key(before, message)
                && !self.new_names.contains(before.name())
        };
        let by_key = || self.with_key(message).find(is_renamed).map(|(number, _)| number);
        self.by_name.get(message.name()).copied().or_else(by_key)
    }
}

/// Whether two messages have the same kind and API key. Only requests, responses and metadata
/// records can match, because other kinds have no unique key.
fn same_key(one: &OwnedMessage, other: &OwnedMessage) -> bool {
    one.kind == other.kind
        && one.api_key == other.api_key
        && matches!(one.kind, MessageKind::Request | MessageKind::Response | MessageKind::Metadata)
}

/// Whether the message's newest version is unstable. A response inherits this from its request.
fn is_unstable(message: &OwnedMessage, index: &Index<'_>) -> bool {
    let is_matching_request = |other: &&OwnedMessage| {
        other.kind == MessageKind::Request && other.versions.max() == message.versions.max()
    };
    let mut others = index.with_key(message).map(|(_, other)| other);
    message.latest_version_unstable
        || message.kind == MessageKind::Response
            && others
                .find(is_matching_request)
                .is_some_and(|request| request.latest_version_unstable)
}

fn is_alive(message: &OwnedMessage) -> bool {
    !message.versions.is_empty()
}

fn about(
    message: &OwnedMessage,
    rule: Rule,
    breaks: Option<Level>,
    affected: Affected,
    text: String,
) -> Difference {
    Difference {
        message: message.name().into(),
        field: String::new(),
        versions: message.versions,
        rule,
        breaks,
        affected,
        text,
    }
}
