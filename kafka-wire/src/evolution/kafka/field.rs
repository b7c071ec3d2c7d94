//! Compares one field with Kafka's. Each function returns the text of a difference, if there is one.

use super::pairs::Placement;
use super::words::{self, versions};
use crate::evolution::range::{symmetric_difference, without};
use crate::inspect::Value;
use crate::schema::{FieldSchema, FieldType, Marks};
use crate::version::VersionRange;

/// Reports a field that has no counterpart in Kafka's message. `may_be_private` says whether
/// `private_tags` would allow the field.
pub(super) fn extra(
    own: &FieldSchema,
    within: VersionRange,
    may_be_private: bool,
) -> Option<String> {
    let wrong = versions([own.versions.intersect(within)].into_iter())?;
    let or_private = match may_be_private {
        true => ", or add `private_tags` to its struct if the tag is your own extension",
        false => "",
    };
    Some(match own.tag {
        Some(tag) => format!(
            "Kafka's schema has no matching field with tag {tag} in {wrong}; remove the field{or_private}"
        ),
        None => format!("Kafka has no such field in {wrong}; remove it"),
    })
}

pub(super) fn other_type(own: &FieldSchema, kafka: &FieldSchema) -> String {
    let name = kafka.schema_name;
    let rust = words::rust(&kafka.ty);
    format!("is {}, but Kafka's {name} is {}; write `{rust}` as the wire type", own.ty, kafka.ty)
}

/// Reports a difference in the field's versions or tag.
pub(super) fn placement(
    own: &FieldSchema,
    kafka: &FieldSchema,
    within: VersionRange,
) -> Option<String> {
    let spots = |version| (Placement::of(own, version), Placement::of(kafka, version));
    let first = within.iter().map(spots).find(|(own, kafka)| own != kafka)?;
    let same_placement = within.iter().filter(|version| spots(*version) == first);
    let wrong = versions(same_placement.map(|version| VersionRange::new(version, version)))?;

    let word = |spot| match spot {
        Placement::Absent => "absent".to_owned(),
        Placement::Inline => "inline".to_owned(),
        Placement::Tagged(tag) => format!("tag {tag}"),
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

pub(super) fn null(
    own: &FieldSchema,
    kafka: &FieldSchema,
    within: VersionRange,
    is_response: bool,
) -> Option<String> {
    let ours = own.nullable_versions.intersect(within);
    let theirs = kafka.nullable_versions.intersect(within);
    let name = kafka.schema_name;
    let keys = format!(
        "`nullable = \"{}\", default = {}`",
        kafka.nullable_versions,
        words::default(kafka)
    );

    let null_is_empty = is_response && null_means_empty(kafka);

    // A field with `nullable = empty` never encodes null, so it is compatible even in versions
    // where Kafka's field is not nullable.
    if own.null_as_empty {
        let wrong = versions([theirs].into_iter()).filter(|_| !null_is_empty)?;
        let distinguishes = if is_response { "may distinguish" } else { "distinguishes" };
        return Some(format!(
            "decodes null as empty, but Kafka's {name} {distinguishes} null from empty in {wrong}; \
             write an `Option` with {keys}"
        ));
    }

    let problem = match versions(without(theirs, ours)) {
        Some(wrong) => format!("cannot hold the null that Kafka may send for {name} in {wrong}"),
        None => format!(
            "can be null in {}, but Kafka's {name} cannot",
            versions(without(ours, theirs))?
        ),
    };

    let has_outer_option = own.optional || own.rust.has_sentinel;
    let suggestion = match (own.nullable_versions.is_empty(), has_outer_option) {
        (_, false) if theirs.is_empty() => {
            "add `optional` if `None` means absent, or remove the `Option`".to_owned()
        }
        (_, true) if theirs.is_empty() => "remove the inner `Option`".to_owned(),
        (true, false) if null_is_empty && matches!(own.ty, FieldType::Array(_)) => {
            format!("write an `Option` with {keys}, or add `nullable = empty`")
        }
        (true, false) => format!("write an `Option` with {keys}"),
        (true, true) if own.rust.has_sentinel => format!("write {keys} in place of `none`"),
        (true, true) => format!("write an `Option<Option<…>>` with {keys}"),
        (false, _) => format!("write {keys}"),
    };
    Some(format!("{problem}; {suggestion}"))
}

/// Whether null and empty mean the same in this response field. Elsewhere, null can mean "unchanged"
/// or "unknown".
fn null_means_empty(kafka: &FieldSchema) -> bool {
    kafka.ty == FieldType::Records
        || kafka.schema_name == "AbortedTransactions"
        || kafka.schema_name.ends_with("ErrorMessage")
}

/// Reports versions in which only one of the two fields has a compact length prefix. Uses Kafka's
/// `flexible` range for both fields.
pub(super) fn length(
    own: &FieldSchema,
    kafka: &FieldSchema,
    within: VersionRange,
    flexible: VersionRange,
) -> Option<String> {
    let compact =
        |field: &FieldSchema| field.flexible_versions.unwrap_or(flexible).intersect(within);
    let wrong = versions(symmetric_difference(compact(own), compact(kafka)))?;
    let suggestion = match kafka.flexible_versions {
        Some(versions) => format!("write `flexible = \"{versions}\"`"),
        None => "remove `flexible`".to_owned(),
    };
    Some(format!(
        "has a different length prefix from Kafka's {} in {wrong}; {suggestion}",
        kafka.schema_name
    ))
}

/// Reports a set or map where Kafka's array has no key, so that its order and repeats can matter.
/// For example, Java's consumer repeats a topic in Fetch, and EndQuorumEpoch ranks its successors.
pub(super) fn collection(own: &FieldSchema, kafka: &FieldSchema) -> Option<String> {
    let has_key = kafka.ty.nested().is_some_and(|entry| entry.fields.iter().any(|it| it.map_key));
    (own.marks.has(Marks::COLLECTION) && !has_key).then(|| {
        format!(
            "is a set or map, but Kafka's {} has no `mapKey`, so peers may repeat an element or rely \
             on the order; write a `Vec`",
            kafka.schema_name
        )
    })
}

/// Whether the field's default must match Kafka's, which is the case if the field can be absent in
/// the versions `within`. `stands_for_absent` means that the whole enclosing struct can be absent.
pub(super) fn default_counts(
    own: &FieldSchema,
    kafka: &FieldSchema,
    within: VersionRange,
    stands_for_absent: bool,
) -> bool {
    let is_filled_in = |version| match (Placement::of(own, version), Placement::of(kafka, version))
    {
        (Placement::Absent, Placement::Absent) | (Placement::Tagged(_), _) => true,
        _ => stands_for_absent,
    };
    // With `optional`, an absent field decodes to `None`, and only an inline `None` is encoded as
    // the default.
    let is_written = !own.optional || within.iter().any(|version| own.is_positional(version));
    is_written && within.iter().any(is_filled_in)
}

/// Reports a field whose adapter rejects Kafka's default value.
///
/// An explicit default in Kafka's schema is always checked. The implicit default, zero, is checked
/// only if `counts` is set, meaning that the field can be absent. For a field that is always
/// present, zero might never occur.
pub(super) fn rejected_default(
    own: &FieldSchema,
    kafka: &FieldSchema,
    counts: bool,
) -> Option<String> {
    let theirs = words::default(kafka);
    let matters = is_stated(kafka) || counts && !own.optional && theirs != "null";
    if !matters || own.rust.can_hold(kafka.default) {
        return None;
    }

    let suggestion = if own.rust.has_sentinel {
        format!(
            "write `none = {theirs}` if that value means `None`, or use an adapter that accepts it"
        )
    } else if own.optional {
        format!("write `none = {theirs}` in place of `optional` and any `default`")
    } else {
        format!(
            "put the type into an `Option`, and write `none = {theirs}` in place of any `default`"
        )
    };
    Some(format!(
        "cannot hold {theirs}, the default of Kafka's {}; {suggestion}",
        kafka.schema_name
    ))
}

/// Whether an inline `None` must encode to the default of Kafka's field. An implicit default of
/// zero counts only for an error code, where any other value reports a failure.
pub(super) fn constrains_none(kafka: &FieldSchema) -> bool {
    is_stated(kafka) || kafka.ty == FieldType::Int16 && kafka.schema_name.ends_with("ErrorCode")
}

/// Reports a field that encodes `None` as a value other than Kafka's default. This applies to
/// inline (untagged) fields. The `None` can come from the field itself or from an enclosing
/// optional struct.
pub(super) fn inline_none(own: &FieldSchema, kafka: &FieldSchema) -> Option<String> {
    let ours = words::default(own);
    let theirs = words::default(kafka);
    let name = kafka.schema_name;
    // In OffsetForLeaderEpoch, the default -2 identifies a debugging tool. Consumers send -1.
    let is_consumer = name == "ReplicaId" && theirs == "-2" && ours == "-1";
    if ours == theirs || is_consumer {
        return None;
    }

    let suggestion = match own.rust.has_sentinel {
        true => format!(
            "write `none = {theirs}`, or `optional, default = {theirs}` if `Some({theirs})` must be valid"
        ),
        false => format!("write `default = {theirs}`"),
    };
    // A schema cannot say what `None` means: in an ACL filter, "any pattern" is not the default.
    Some(format!(
        "encodes `None` as {ours}, but Kafka's {name} has the default {theirs}; \
         to encode Kafka's default, {suggestion}; if {ours} is intended, pass this path to \
         `assert_matches_kafka_except`, or filter it out of `differences_from_schema`"
    ))
}

/// Reports a field whose default differs from Kafka's. Each side uses its own default when the
/// field is absent.
pub(super) fn default(
    own: &FieldSchema,
    kafka: &FieldSchema,
    within: VersionRange,
) -> Option<String> {
    // Kafka often sends -1 for "none" although the schema's default is 0, as in FindCoordinator's NodeId.
    let is_untagged = own.tagged_versions.intersect(within).is_empty();
    if own.rust.has_sentinel && is_untagged {
        return None;
    }

    let ours = words::default(own);
    let theirs = words::default(kafka);
    let is_null_as_empty = own.null_as_empty && ours == "empty" && theirs == "null";
    // Kafka ignores the default of a records field.
    if ours == theirs || is_null_as_empty || kafka.ty == FieldType::Records {
        return None;
    }

    let suggestion = match own.rust.has_sentinel {
        false if own.optional && is_untagged && own.nullable_versions.is_empty() => format!(
            "write `default = {theirs}` to encode `None` as {theirs}, or replace `optional` and `default` \
             with `none = {ours}` to keep encoding it as {ours}"
        ),
        false => format!("write `default = {theirs}`"),
        true if is_stated(kafka) => format!("write `none = {theirs}`"),
        // Do not suggest `none = 0`, because `Some(0)` must remain representable.
        true => format!("write `optional, default = {theirs}` in place of `none`"),
    };
    Some(format!(
        "has the default {ours}, but Kafka's {} has {theirs}; {suggestion}",
        kafka.schema_name
    ))
}

/// Whether Kafka's schema gives the field a non-null, non-zero default.
fn is_stated(kafka: &FieldSchema) -> bool {
    let default = Value::default_of(kafka);
    !matches!(default, Value::Null | Value::Struct(_)) && default != Value::zero(&kafka.ty)
}
