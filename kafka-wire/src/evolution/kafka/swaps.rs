//! Detects swapped fields of the same type. This works only for fields that use Kafka's names.

use super::members::Member;
use super::pairs::Pair;
use crate::version::VersionRange;

/// Reports the field in `pair` as swapped if its name matches a Kafka field at another position.
///
/// A single misplaced name may be a coincidence. A swap is therefore reported only if the user's
/// field at the other position also has a name that belongs elsewhere.
pub(super) fn swapped(
    (pair, versions): (Pair, VersionRange),
    all_pairs: &[(Pair, VersionRange)],
    own: &[Member],
    kafka: &[Member],
) -> Option<String> {
    let together = || {
        all_pairs
            .iter()
            .filter(|(_, others)| !others.intersect(versions).is_empty())
            .map(|(pair, _)| *pair)
    };
    let name_match = |index: usize, partner: usize| {
        let fields = own.get(index).zip(kafka.get(partner));
        fields.and_then(|(own, kafka)| compare_names(own.schema_name, kafka.schema_name))
    };
    // Finds the pair whose Kafka field matches this field's name better than its current
    // counterpart does.
    let claimed = |(index, partner): Pair| {
        together().find(|other| {
            other.0 != index && name_match(index, other.1) > name_match(index, partner)
        })
    };

    let other = claimed(pair)?;
    claimed(other)?;
    Some(format!(
        "is swapped, so it is encoded as Kafka's {}; move it to the position of `{}`",
        kafka.get(pair.1)?.schema_name,
        own.get(other.0)?.path
    ))
}

/// How closely a field's name matches Kafka's, in ascending order.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum NameMatch {
    WithoutUnit,
    Exact,
}

fn compare_names(own: &str, kafka: &str) -> Option<NameMatch> {
    if own.eq_ignore_ascii_case(kafka) {
        return Some(NameMatch::Exact);
    }
    let stem = ["Ms", "Bytes"].iter().find_map(|unit| kafka.strip_suffix(unit))?;
    own.eq_ignore_ascii_case(stem).then_some(NameMatch::WithoutUnit)
}
