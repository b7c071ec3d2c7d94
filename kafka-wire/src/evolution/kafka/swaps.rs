//! Finds fields of equal types that stand in each other's place. Only Kafka's own names can show that.

use super::members::Member;
use super::pairs::Pair;
use crate::version::VersionRange;

/// The text of the difference, if the field of `pair` has Kafka's name for another field, and the field in that
/// place has such a name too. One such name alone may be a coincidence.
pub(super) fn swapped(
    (pair, versions): (Pair, VersionRange),
    all: &[(Pair, VersionRange)],
    own: &[Member],
    kafka: &[Member],
) -> Option<String> {
    let together = || {
        all.iter()
            .filter(|(_, others)| !others.intersect(versions).is_empty())
            .map(|(pair, _)| *pair)
    };
    let has_name_of = |index: usize, partner: usize| {
        let fields = own.get(index).zip(kafka.get(partner));
        fields.is_some_and(|(own, kafka)| own.schema_name.eq_ignore_ascii_case(kafka.schema_name))
    };
    // The pair at the place that the field's name claims, if that is not its own.
    let claimed = |(index, partner): Pair| {
        together().find(|other| {
            other.0 != index && has_name_of(index, other.1) && !has_name_of(index, partner)
        })
    };

    let other = claimed(pair)?;
    claimed(other)?;
    Some(format!(
        "is swapped, and has the bytes of Kafka's {}; put it in the place of `{}`",
        kafka.get(pair.1)?.schema_name,
        own.get(other.0)?.path
    ))
}
