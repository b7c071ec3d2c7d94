//! Compares one field with Kafka's. Each function returns the text of a difference, if there is one.

use super::pairs::Spot;
use super::words::{self, versions};
use crate::evolution::range::{apart, without};
use crate::schema::{FieldSchema, FieldType};
use crate::version::VersionRange;

/// For a field that stands for none of Kafka's.
pub(super) fn extra(own: &FieldSchema, within: VersionRange) -> Option<String> {
    let wrong = versions([own.versions.intersect(within)].into_iter())?;
    Some(match own.tag {
        Some(tag) => format!("Kafka has no tag {tag} for it in {wrong}; remove the field"),
        None => format!("Kafka has no such field in {wrong}; remove it"),
    })
}

pub(super) fn other_type(own: &FieldSchema, kafka: &FieldSchema) -> String {
    let name = kafka.schema_name;
    let rust = words::rust(&kafka.ty);
    format!(
        "is {}, but Kafka's {name} is {}; write `{rust}` as the type on the wire",
        own.ty, kafka.ty
    )
}

/// Compares the versions and tags.
pub(super) fn placement(
    own: &FieldSchema,
    kafka: &FieldSchema,
    within: VersionRange,
) -> Option<String> {
    let spots = |version| (Spot::of(own, version), Spot::of(kafka, version));
    let first = within.iter().map(spots).find(|(own, kafka)| own != kafka)?;
    let alike = within.iter().filter(|version| spots(*version) == first);
    let wrong = versions(alike.map(|version| VersionRange::new(version, version)))?;

    let word = |spot| match spot {
        Spot::Absent => "absent".to_owned(),
        Spot::Inline => "inline".to_owned(),
        Spot::Tagged(tag) => format!("tag {tag}"),
    };
    let name = kafka.schema_name;
    let keys = words::placement(kafka);
    let also = if own.tag.is_some() && kafka.tag.is_none() { ", without `tagged`" } else { "" };
    Some(format!(
        "is {} in {wrong}, but Kafka's {name} is {}; write `{keys}`{also}",
        word(first.0),
        word(first.1)
    ))
}

pub(super) fn null(own: &FieldSchema, kafka: &FieldSchema, within: VersionRange) -> Option<String> {
    let ours = own.nullable_versions.intersect(within);
    let theirs = kafka.nullable_versions.intersect(within);
    let name = kafka.schema_name;
    let problem = match versions(without(theirs, ours)) {
        Some(wrong) => format!("cannot hold the null that Kafka may send for {name} in {wrong}"),
        None => format!(
            "can be null in {}, but Kafka's {name} cannot",
            versions(without(ours, theirs))?
        ),
    };

    let keys = format!(
        "`nullable = \"{}\", default = {}`",
        kafka.nullable_versions,
        words::default(kafka)
    );
    let advice = match (own.nullable_versions.is_empty(), own.optional) {
        (_, false) if theirs.is_empty() => {
            "add `optional` if `None` means absent, or remove the `Option`".to_owned()
        }
        (_, true) if theirs.is_empty() => "remove the inner `Option`".to_owned(),
        (true, false) => format!("write an `Option` with {keys}"),
        (true, true) => format!("write an `Option<Option<…>>` with {keys}"),
        (false, _) => format!("write {keys}"),
    };
    Some(format!("{problem}; {advice}"))
}

/// Compares the form of the length, as if both messages had Kafka's `flexible` versions.
pub(super) fn length(
    own: &FieldSchema,
    kafka: &FieldSchema,
    within: VersionRange,
    flexible: VersionRange,
) -> Option<String> {
    let compact =
        |field: &FieldSchema| field.flexible_versions.unwrap_or(flexible).intersect(within);
    let wrong = versions(apart(compact(own), compact(kafka)))?;
    let advice = match kafka.flexible_versions {
        Some(versions) => format!("write `flexible = \"{versions}\"`"),
        None => "remove `flexible`".to_owned(),
    };
    Some(format!(
        "has another length prefix than Kafka's {} in {wrong}; {advice}",
        kafka.schema_name
    ))
}

/// Whether the field's default decides bytes or values, in a struct that exists `within` these versions.
pub(super) fn default_counts(
    own: &FieldSchema,
    kafka: &FieldSchema,
    within: VersionRange,
    stands_for_absent: bool,
) -> bool {
    let is_filled_in = |version| match (Spot::of(own, version), Spot::of(kafka, version)) {
        (Spot::Absent, Spot::Absent) | (Spot::Tagged(_), _) => true,
        _ => stands_for_absent,
    };
    match own.optional {
        // What is absent is `None`, and only an inline `None` becomes the default.
        true => within.iter().any(|version| own.is_positional(version)),
        false => within.iter().any(is_filled_in),
    }
}

pub(super) fn default(own: &FieldSchema, kafka: &FieldSchema) -> Option<String> {
    let ours = words::default(own);
    let theirs = words::default(kafka);
    // Kafka ignores the default of a records field.
    (ours != theirs && kafka.ty != FieldType::Records).then(|| {
        format!(
            "has the default {ours}, but Kafka's {} has {theirs}; write `default = {theirs}`",
            kafka.schema_name
        )
    })
}
