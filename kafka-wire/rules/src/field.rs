//! Rules for a single field: its type, nullability, compact lengths, and metadata attributes.

use crate::facts::{Fact, Field, Parent};
use crate::rule::{Change, Group, Rule, Subject, Verdict, rules};
pub use crate::rule::{FieldRule, never_null};
use crate::text::Part;
use crate::types::Type;
use crate::{EntityType, Key, Primitive, Syntax, Text, defaults, tags};

/// All per-field rules, in the order in which they are checked.
pub const OF_FIELD: &[Group<FieldRule>] = &[
    TYPE,
    Group {
        subject: Subject::Note,
        rules: rules! {
            a_message_is_no_element: "`map_key` on a field of a message",
            a_map_key_is_not_tagged: "a tagged map key",
            an_entity_has_its_type: "an entity on the wrong type",
        },
    },
    Group {
        subject: Subject::Nullable,
        rules: rules! {
            the_type_can_be_null: "`nullable` on a number, bool or UUID",
        },
    },
    Group {
        subject: Subject::Flexible,
        rules: rules! {
            only_strings_and_bytes_are_compact: "`flexible` on anything but strings and bytes",
            a_compact_length_is_flexible: "a field's `flexible` beyond the message's",
        },
    },
    tags::OF_FIELD,
    defaults::OF_FIELD,
];

/// Rules for a field's type.
pub const TYPE: Group<FieldRule> = Group {
    subject: Subject::Type,
    rules: rules! {
        an_array_has_no_arrays: "an array of arrays",
        an_array_has_no_records: "an array of records",
    },
};

/// Why a type cannot be an array element.
#[derive(Debug, Clone, Copy)]
pub struct Refused {
    /// The error message.
    pub why: &'static str,
    /// The suggested fix.
    pub advice: &'static str,
}

/// Returns an error if `element` is not a valid array element type.
#[must_use]
#[inline]
pub const fn element(element: Type) -> Option<Refused> {
    match element {
        Type { arrays: 0, element: Some(Primitive::Records) } => Some(Refused {
            why: "Kafka has no arrays of records",
            advice: "use plain `Records` (`records` in JSON), which holds any number of batches, \
                or an array of structs if the schema has one",
        }),
        Type { arrays: 0, .. } => None,
        _ => Some(Refused {
            why: "Kafka has no arrays of arrays",
            advice: "move the inner array into a struct",
        }),
    }
}

/// Rejects nested arrays, which Kafka does not support.
#[must_use]
#[inline]
pub const fn an_array_has_no_arrays(field: &Field<'_>, _: &Parent<'_>) -> Option<Verdict> {
    match field.ty.arrays {
        0 | 1 => None,
        arrays => of_element(Type { arrays: arrays - 1, element: None }),
    }
}

/// Records cannot be array elements.
#[must_use]
#[inline]
pub const fn an_array_has_no_records(field: &Field<'_>, _: &Parent<'_>) -> Option<Verdict> {
    match field.ty {
        Type { arrays: 1, element: Some(records) } => of_element(Type::of(records)),
        _ => None,
    }
}

#[inline]
const fn of_element(ty: Type) -> Option<Verdict> {
    match element(ty) {
        Some(Refused { why, advice }) => {
            Some(Verdict::value(Key::Type, Text::new(why).fix("").push(advice)))
        }
        None => None,
    }
}

/// Rejects `map_key` on a top-level field of a message. A map key is valid only in a struct that is
/// used as an array element.
#[must_use]
#[inline]
pub const fn a_message_is_no_element(field: &Field<'_>, parent: &Parent<'_>) -> Option<Verdict> {
    if !field.map_key || !parent.is_message {
        return None;
    }
    let text = Text::new("").key(parent.syntax, Key::MapKey);
    let text = text
        .push(" is only valid in a struct used as an array element")
        .fix("remove it")
        .mark(Part::Removal(Key::MapKey))
        .or("move it there");
    Some(Verdict::key(Key::MapKey, text))
}

/// A map key cannot be tagged, because it must be present in every array element.
#[must_use]
#[inline]
pub const fn a_map_key_is_not_tagged(field: &Field<'_>, parent: &Parent<'_>) -> Option<Verdict> {
    let is_tagged = match field.tagged_in() {
        Some(versions) => !versions.is_empty(),
        None => true,
    };
    if !field.map_key || !field.tag.is_given() || !is_tagged {
        return None;
    }
    let syntax = parent.syntax;
    let text = Text::new("a map key cannot be tagged").fix("remove ").removed(syntax, Key::Tag);
    let text = match field.tagged_versions {
        Fact::Absent => text,
        _ => text.push(" and ").removed(syntax, Key::TaggedVersions),
    };
    let text = text
        .push(" to encode it inline (or keep the tag and drop ")
        .key(syntax, Key::MapKey)
        .push(")");
    Some(Verdict::change(Key::Tag, text, Change::Remove(Key::Tag)))
}

/// Checks that the field's type, or its array element type, matches its entity type.
#[must_use]
#[inline]
pub const fn an_entity_has_its_type(field: &Field<'_>, parent: &Parent<'_>) -> Option<Verdict> {
    let (Some(entity), Some(found)) = (field.entity, field.ty.element) else { return None };
    let [wanted, other] = of_entity(entity);
    if wanted as u8 == found as u8 || other as u8 == found as u8 {
        return None;
    }
    let text = Text::new("a ").push(entity.as_str()).push(" must be ");
    let text = text.push(wanted.article()).push(wanted.name()).push(", but this is ");
    let text = text.push(found.article()).push(found.name());
    let text = match sibling(entity, found) {
        Some(sibling) => {
            let text = text.fix("write ");
            let text = text.text_setting(parent.syntax, Key::Entity, sibling.as_str());
            text.place(parent.place).or("write `")
        }
        None => {
            let text = text.fix("remove ").removed(parent.syntax, Key::Entity).place(parent.place);
            text.push(" if this is not a ").push(entity.as_str()).or("else write `")
        }
    };
    let (open, close) = match (field.ty.arrays, parent.syntax) {
        (0, _) => ("", ""),
        (_, Syntax::Attribute) => ("Vec<", ">"),
        (_, Syntax::Json) => ("[]", ""),
    };
    let text = text
        .push(open)
        .push(wanted.word(parent.syntax))
        .push(close)
        .mark_since(text.end(), Part::Type);
    let note = match found {
        Primitive::Struct => " (a field of the struct can have the entity instead)",
        _ => "",
    };
    Some(Verdict::value(Key::Entity, text.push("` as the type").push(note)))
}

/// Returns the entity type that the user probably meant, given the field's type `ty`. For example,
/// `topicName` on a UUID field suggests `topicId`.
#[must_use]
#[inline]
pub const fn sibling(entity: EntityType, ty: Primitive) -> Option<EntityType> {
    let other = match entity {
        EntityType::TopicName => EntityType::TopicId,
        EntityType::TopicId => EntityType::TopicName,
        EntityType::NodeHost => EntityType::NodePort,
        EntityType::NodePort => EntityType::NodeHost,
        EntityType::ClientHost => EntityType::ClientPort,
        EntityType::ClientPort => EntityType::ClientHost,
        _ => return None,
    };
    let [wanted, alternative] = of_entity(other);
    if wanted as u8 == ty as u8 || alternative as u8 == ty as u8 { Some(other) } else { None }
}

/// Returns the wire types allowed for a field marked as `entity`. If only one type is allowed, it
/// is returned twice. Error messages suggest the first type.
#[must_use]
#[inline]
pub const fn of_entity(entity: EntityType) -> [Primitive; 2] {
    use Primitive::{Bytes, Int32, Int64, String, Uint16, Uuid};
    match entity {
        EntityType::BrokerId => [Int32, Int32],
        EntityType::NodePort | EntityType::ClientPort => [Int32, Uint16],
        EntityType::ProducerId => [Int64, Int64],
        EntityType::TopicId => [Uuid, Uuid],
        EntityType::ClientHost => [String, Bytes],
        EntityType::GroupId
        | EntityType::TopicName
        | EntityType::TransactionalId
        | EntityType::TopicPattern
        | EntityType::TransactionalIdPattern
        | EntityType::NodeHost
        | EntityType::Principal
        | EntityType::PrincipalName
        | EntityType::ClusterId
        | EntityType::ResourceName
        | EntityType::CoordinatorKey => [String, String],
    }
}

/// Only strings, bytes, records, arrays and structs can be nullable.
#[must_use]
#[inline]
pub const fn the_type_can_be_null(field: &Field<'_>, parent: &Parent<'_>) -> Option<Verdict> {
    let (true, Some(outer)) = (field.nullable.is_given(), field.ty.outer()) else { return None };
    if outer.can_be_null() {
        return None;
    }
    let text = never_null(outer).fix("remove ").removed(parent.syntax, Key::Nullable);
    Some(Verdict::key(Key::Nullable, text))
}

/// Checks that a field that overrides the message's flexible versions is a string or bytes field.
#[must_use]
#[inline]
pub const fn only_strings_and_bytes_are_compact(
    field: &Field<'_>,
    parent: &Parent<'_>,
) -> Option<Verdict> {
    let Some(outer) = field.ty.outer() else { return None };
    if !field.flexible.is_given() || matches!(outer, Primitive::String | Primitive::Bytes) {
        return None;
    }
    let text = Text::new("only strings and bytes can override the flexible versions, not ");
    let text = text.push(outer.article()).push(outer.name()).fix("remove ");
    let text = text.removed(parent.syntax, Key::Flexible);
    Some(Verdict::key(Key::Flexible, text.place(parent.place)))
}

/// Checks that a field's `flexible` override lies within the message's flexible versions. A field
/// can use a compact length only in those versions.
#[must_use]
#[inline]
pub const fn a_compact_length_is_flexible(
    field: &Field<'_>,
    parent: &Parent<'_>,
) -> Option<Verdict> {
    let (Fact::Is(own), Some(flexible)) = (field.flexible, parent.flexible) else { return None };
    if flexible.contains_range(own) {
        return None;
    }
    let text = Text::new("the field is compact in ").range(own);
    let text = text.push(", but the message is flexible in ").range(flexible);
    let within = own.intersect(flexible);
    let text = text.fix("write ").setting(parent.syntax, Key::Flexible, within).place(parent.place);
    Some(Verdict::value(Key::Flexible, text.or("correct the message's flexible versions")))
}

/// The field rules, in the order of `ERRORS.md`.
#[inline]
pub(crate) fn rules() -> impl Iterator<Item = &'static Rule<FieldRule>> {
    OF_FIELD.iter().flat_map(|group| group.rules)
}
