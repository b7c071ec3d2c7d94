//! Const checks for record enums.

use kafka_rules::{Key, Syntax, Text};

use super::{is_same_name, panic};
use crate::logs::RecordType;
use crate::schema::{MessageKind, MessageSchema};

/// Checks the key or value message of variant `index`. The key and the value are checked in
/// separate calls, so that rustc reports an error at the right type.
#[track_caller]
#[inline]
pub const fn check_record(types: &[RecordType], variants: &[&str], index: usize, is_key: bool) {
    match is_key {
        true => check_key(types, variants, index),
        false => check_value(types, variants, index),
    }
}

impl RecordType {
    /// Checks that `variant` encodes a valid record. It may conflict with the enum's other variants,
    /// because only decoding has to tell them apart.
    #[doc(hidden)]
    #[track_caller]
    #[inline]
    pub const fn __check_encodable(self, variant: &str) {
        let Self { key, value, .. } = self;
        let Some(key) = key else { return is_of_kind(value, MessageKind::Metadata, variant, None) };
        is_of_kind(key, MessageKind::CoordinatorKey, variant, Some(value));
        is_of_kind(value, MessageKind::CoordinatorValue, variant, Some(key));
        if let (Some(wrong), _) | (_, Some(wrong)) =
            (type_of_key(key, value), log_of_key(&[], key, value))
        {
            panic(&wrong);
        }
    }
}

/// Checks the value message of variant `index`. The message must have the right kind, must not
/// share its record type with an earlier variant, and must belong to the same log as the other
/// variants.
#[track_caller]
#[inline]
const fn check_value(types: &[RecordType], variants: &[&str], index: usize) {
    let ([row, ..], [name, ..]) = (types.split_at(index).1, variants.split_at(index).1) else {
        return;
    };
    let value = row.value;
    match row.key {
        None => is_of_kind(value, MessageKind::Metadata, name, None),
        Some(key) => {
            is_of_kind(value, MessageKind::CoordinatorValue, name, Some(key));
            if is_kind(key, MessageKind::CoordinatorKey)
                && let Some(wrong) = type_of_key(key, value)
            {
                panic(&wrong);
            }
        }
    }
    let taken = taken_by(types, variants, index);
    let log = match first_with_a_log(types) {
        Some(first) => log_of(first, value, taken.is_some()),
        None => None,
    };
    let (text, other) = match (log, taken) {
        (None, None) => return,
        (None, Some(other)) => (Text::new("`"), other),
        // Adding the missing log would reveal the duplicate record type, so report both.
        (Some(wrong), Some(other)) if value.log.is_none() => (wrong.push("\n`"), other),
        (Some(wrong), _) => panic(&wrong),
    };
    let text = text.push(name).push("` has record type ");
    let text = text.number(row.record_type as i128).push(", which `").push(other);
    panic(
        &text.push(
            "` already uses; remove the variant, or correct the API key if the records differ",
        ),
    );
}

/// Finds the first message with a `log` attribute. Every other message is compared with it, so that
/// one build reports all mismatches.
#[inline]
const fn first_with_a_log(mut types: &[RecordType]) -> Option<&'static MessageSchema> {
    while let [row, rest @ ..] = types {
        match row.key {
            _ if row.value.log.is_some() => return Some(row.value),
            Some(key) if key.log.is_some() => return Some(key),
            _ => types = rest,
        }
    }
    None
}

/// Returns the name of an earlier variant with the same record type as variant `index`.
#[inline]
const fn taken_by<'v>(types: &[RecordType], variants: &[&'v str], index: usize) -> Option<&'v str> {
    let (mut before, [row, ..]) = types.split_at(index) else { return None };
    if row.record_type < 0 {
        // The record's own derive has reported that the number is missing.
        return None;
    }
    let mut names = variants;
    while let ([other, others @ ..], [name, other_names @ ..]) = (before, names) {
        if other.record_type == row.record_type {
            return Some(name);
        }
        (before, names) = (others, other_names);
    }
    None
}

/// Checks that the key of variant `index` is a `coordinator_key` and belongs to the same log as its
/// value.
#[track_caller]
#[inline]
const fn check_key(types: &[RecordType], variants: &[&str], index: usize) {
    let ([row, ..], [name, ..]) = (types.split_at(index).1, variants.split_at(index).1) else {
        return;
    };
    if let Some(key) = row.key {
        is_of_kind(key, MessageKind::CoordinatorKey, name, Some(row.value));
        if is_kind(row.value, MessageKind::CoordinatorValue)
            && let Some(wrong) = log_of_key(types, key, row.value)
        {
            panic(&wrong);
        }
    }
}

/// Fails compilation unless `schema` has the expected `kind`. In a key-value variant, `other` is
/// the other message of the pair, which is used to suggest a fix.
#[track_caller]
#[inline]
const fn is_of_kind(
    schema: &MessageSchema,
    kind: MessageKind,
    variant: &str,
    other: Option<&MessageSchema>,
) {
    // The message's derive has already reported the missing record type.
    if is_kind(schema, kind) || schema.api_key.is_none() {
        return;
    }
    // If both messages have the kind `metadata`, report only the first.
    if let (Some(key), MessageKind::CoordinatorValue) = (other, kind)
        && is_kind(schema, MessageKind::Metadata)
        && is_kind(key, MessageKind::Metadata)
    {
        return;
    }
    let text = Text::new("`").push(variant);
    let text = text.push(match kind {
        MessageKind::Metadata => "` has one field, so it must hold a `metadata` message",
        MessageKind::CoordinatorKey => "` must have a `coordinator_key` as its first field",
        _ => "` must have a `coordinator_value` as its second field",
    });
    let text = text.push(", but ").push(schema.root.name).push(" is a `");
    let text = text.push(schema.kind.word(Syntax::Attribute)).push("`");
    let text = match (kind, other) {
        (_, Some(other)) if is_kind(other, kind) => {
            panic(&text.push("; write `").push(other.root.name).push("`"))
        }
        // This may be the intended struct, declared with the wrong kind.
        (MessageKind::CoordinatorValue, Some(key))
            if is_kind(key, MessageKind::CoordinatorKey)
                && is_kind(schema, MessageKind::Metadata) =>
        {
            let text = text.push("; write `coordinator_value` on `").push(schema.root.name);
            panic(&text.push("`, or write the value of ").push(key.root.name))
        }
        (MessageKind::CoordinatorValue, Some(key)) if is_kind(key, MessageKind::CoordinatorKey) => {
            text.push("; remove the variant, or write the value of ").push(key.root.name)
        }
        (MessageKind::CoordinatorKey, Some(value))
            if is_kind(value, MessageKind::CoordinatorValue) =>
        {
            text.push("; remove the variant, or write the key of ").push(value.root.name)
        }
        (MessageKind::CoordinatorKey, _) if is_kind(schema, MessageKind::Metadata) => {
            let text = text.push(", which has no key, as in `").push(variant).push("(");
            text.push(schema.root.name).push(")`")
        }
        (_, Some(_)) => text.push("; remove the variant"),
        _ => text.push("; remove the variant, or write the message of a record without a key"),
    };
    let text = text
        .push(" (or give ")
        .push(schema.root.name)
        .push(" the kind `")
        .push(kind.word(Syntax::Attribute));
    panic(&text.push(match kind {
        MessageKind::CoordinatorKey => "`, which has only version 0 and is not flexible)",
        _ => "`)",
    }));
}

#[inline]
const fn is_kind(schema: &MessageSchema, kind: MessageKind) -> bool {
    matches!(
        (schema.kind, kind),
        (MessageKind::Metadata, MessageKind::Metadata)
            | (MessageKind::CoordinatorKey, MessageKind::CoordinatorKey)
            | (MessageKind::CoordinatorValue, MessageKind::CoordinatorValue)
    )
}

/// Checks that a key and its value have the same record type.
#[inline]
const fn type_of_key(key: &MessageSchema, value: &MessageSchema) -> Option<Text> {
    let (Some(here), Some(there)) = (value.api_key, key.api_key) else { return None };
    if here == there {
        return None;
    }
    let text = Text::new("record type mismatch: ").push(value.root.name);
    let text = text.push(" has API key ").number(here as i128);
    let text = text.push(", but ").push(key.root.name).push(" has ");
    let text = text.number(there as i128).push("; write ");
    let names = (stem(key.root.name, "Key"), stem(value.root.name, "Value"));
    Some(match names {
        (Some(stem), Some(other)) if !is_same_name(stem, other) => {
            text.push("`").push(stem).push("Value`, the value that belongs to the key")
        }
        _ => {
            let text = text.number_setting(Syntax::Attribute, Key::ApiKey, there as i128);
            let text = text.push(" on `").push(value.root.name);
            let text = text.push("`, or write ").number_setting(
                Syntax::Attribute,
                Key::ApiKey,
                here as i128,
            );
            let text = text.push(" on `").push(key.root.name);
            text.push("`, or write the value that belongs to the key")
        }
    })
}

/// A const version of `name.strip_suffix(end)`.
const fn stem<'a>(name: &'a str, end: &str) -> Option<&'a str> {
    let Some(length) = name.len().checked_sub(end.len()) else { return None };
    let (stem, rest) = name.split_at(length);
    if is_same_name(rest, end) { Some(stem) } else { None }
}

/// Checks that a key and its value belong to the same log.
#[inline]
const fn log_of_key(
    types: &[RecordType],
    key: &MessageSchema,
    value: &MessageSchema,
) -> Option<Text> {
    let (log, other) = match (key.log, value.log, first_with_a_log(types)) {
        (Some(log), Some(other), _) => (log, other),
        (_, _, Some(first)) => return log_of(first, key, false),
        _ => return None,
    };
    if is_same_name(log, other) || is_unknown(log) || is_unknown(other) {
        return None;
    }
    let text = Text::new(value.root.name).push(" belongs to the log ").quoted(other);
    let text = text.push(", but its key ").push(key.root.name).push(" belongs to ").quoted(log);
    let text = text.push("; write ").text_setting(Syntax::Attribute, Key::Log, log);
    let text = text.push(" on `").push(value.root.name).push("`, or write ");
    let text = text.text_setting(Syntax::Attribute, Key::Log, other);
    Some(text.push(" on `").push(key.root.name).push("`"))
}

/// Checks that two records belong to the same log. `is_taken` means that another variant already
/// uses the record type of `schema`. In that case the error only suggests removing the variant,
/// because changing `log` would not fix the duplicate.
#[inline]
const fn log_of(first: &MessageSchema, schema: &MessageSchema, is_taken: bool) -> Option<Text> {
    let name = schema.root.name;
    let other = first.root.name;
    if name.is_empty() || other.is_empty() {
        // The record's own derive has failed, perhaps because of its log.
        return None;
    }
    Some(match (first.log, schema.log) {
        (Some(log), _) | (_, Some(log)) if is_unknown(log) => return None,
        (Some(log), Some(here)) if !is_same_name(log, here) => {
            let text = Text::new(other).push(" belongs to the log ").quoted(log);
            let text = text.push(", but ").push(name).push(" belongs to ").quoted(here);
            let text = text.push(", and one enum cannot mix logs; ");
            if is_taken {
                return Some(text.push("remove the variant"));
            }
            let text = text.push("write ");
            let text = text.text_setting(Syntax::Attribute, Key::Log, log).push(" on `");
            let text = text.push(name).push("` if that is its log, or remove the variant");
            text.push(" (or correct the `log` of ").push(other).push(")")
        }
        (Some(log), None) => missing_log(other, log, name),
        _ => return None,
    })
}

#[inline]
const fn missing_log(name: &str, log: &str, without_log: &str) -> Text {
    let text = Text::new(name).push(" belongs to the log ").quoted(log).push(", but ");
    let text = text.push(without_log).push(" has no `log` attribute; add ");
    text.text_setting(Syntax::Attribute, Key::Log, log).push(" to `").push(without_log).push("`")
}

/// Whether `log` is the placeholder that the derive emits after reporting an invalid log name.
#[inline]
const fn is_unknown(log: &str) -> bool {
    log.is_empty()
}
