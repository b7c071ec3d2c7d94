//! Groups messages into files. A request shares a file with its response, and a coordinator key
//! with its value. Every other message gets a separate file.

use std::collections::HashMap;

use kafka_wire::MessageKind;
pub(crate) use kafka_wire::schemas::file::pairs::{base, pairs};

use crate::import_schema::names;
use crate::import_schema::schema::Message;

/// Names that a generated module cannot have: the names of the module index files, and some Rust
/// keywords.
const RESERVED: &[&str] = &["catalogue", "crate", "mod", "self", "super"];

/// The messages that are generated into one Rust file.
#[derive(Debug)]
pub(crate) struct Group<'m> {
    /// The name of the file and module, without `r#`.
    pub(crate) module: String,
    pub(crate) messages: Vec<&'m Message>,
}

impl<'m> Group<'m> {
    /// Returns the response that matches `message`, or `None` if `message` is not a request.
    pub(crate) fn response_to(&self, message: &Message) -> Option<&'m Message> {
        let is_request = message.kind.value == Some(MessageKind::Request);
        self.messages.iter().copied().find(|other| is_request && pairs(message, other))
    }
}

/// Groups messages into files, sorted by name.
pub(crate) fn all<'m>(messages: impl Iterator<Item = &'m Message>) -> Vec<Group<'m>> {
    let (first, second): (Vec<_>, Vec<_>) = messages.partition(|message| {
        let kind = message.kind.value;
        !matches!(kind, Some(MessageKind::Response | MessageKind::CoordinatorValue))
    });
    let alone = |message: &'m Message| Group { module: module(message), messages: vec![message] };
    let mut groups: Vec<Group<'m>> = first.iter().copied().map(alone).collect();
    let key = |message: &'m Message| (message.folder(), message.api_key);
    let mut by_key: HashMap<_, Vec<(usize, &Message)>> = HashMap::new();
    for (number, &message) in first.iter().enumerate() {
        by_key.entry(key(message)).or_default().push((number, message));
    }
    for message in second {
        let mut candidates = by_key.get(&key(message)).into_iter().flatten();
        let partner = candidates.find(|(_, first)| pairs(first, message));
        match partner.and_then(|(number, _)| groups.get_mut(*number)) {
            Some(group) => group.messages.push(message),
            None => groups.push(alone(message)),
        }
    }
    groups.sort_by(|a, b| a.module.cmp(&b.module));
    // Groups with the same file name share the file.
    groups.dedup_by(|next, group| {
        let same = next.module == group.module;
        if same {
            group.messages.append(&mut next.messages);
        }
        same
    });
    groups
}

fn module(message: &Message) -> String {
    let base = names::snake_case(&names::plain(base(message)));
    match message.kind.value {
        // Add a suffix, because a group coordinator record can have the same name as an API.
        Some(MessageKind::CoordinatorKey | MessageKind::CoordinatorValue) => {
            format!("{base}_record")
        }
        _ if RESERVED.contains(&base.as_str()) => format!("{base}_message"),
        _ => base,
    }
}
