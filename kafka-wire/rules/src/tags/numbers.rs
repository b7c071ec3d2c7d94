//! Rules for a struct's tag numbers.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use crate::rule::{Rule, Verdict};
use crate::text::Part;
use crate::{Key, Syntax, Text};

/// The `ERRORS.md` rows for the rules that compare a struct's tags.
pub(crate) const OF_STRUCT: &[Rule<()>] = &[
    Rule { name: "tags_are_distinct", mistake: "a tag that another field already has", check: () },
    Rule { name: "tags_count_up_from_0", mistake: "tags that leave a gap", check: () },
];

/// Checks that a struct's tags are unique and consecutive from 0. The fields may be in any order.
///
/// `tags` holds the index and tag of each tagged field, with `None` for an invalid tag. `name`
/// returns a field's name for error messages. `free_tag` must return a different unused tag for
/// each field.
#[inline]
pub fn of_struct<'n>(
    syntax: Syntax,
    tags: &[(usize, Option<i64>)],
    name: impl Fn(usize) -> &'n str,
    free_tag: impl FnMut(usize) -> u32,
    mut report: impl FnMut(usize, Verdict),
) {
    let renumbered = report_duplicates(syntax, tags, name, free_tag, &mut report);
    let mut known = sorted_by_tag(tags);
    if known.len() != tags.len() {
        return;
    }
    // Assume that each duplicate takes an unused tag, so that only the remaining gaps are reported.
    for (tag, field) in &mut known {
        if let Some((_, next)) = renumbered.iter().find(|(other, _)| other == field) {
            *tag = i64::try_from(*next).unwrap_or(*tag);
        }
    }
    known.sort_unstable();
    let mut first_missing = None;
    for (expected, (tag, field)) in (0_i64..).zip(&known) {
        let is_reported = renumbered.iter().any(|(other, _)| other == field);
        if expected != *tag && !is_reported {
            // Peers know a field by its tag, so only the author can tell whether the number may change.
            let missing = *first_missing.get_or_insert(expected);
            let text = Text::new("tags must be consecutive from 0, but there is no tag ");
            let text = text.number(missing.into()).fix("write ");
            let text = text.number_setting(syntax, Key::Tag, expected.into());
            let text = text.push(" if no peer uses tag ").number((*tag).into());
            let text = match syntax {
                Syntax::Attribute => {
                    text.push(" yet").or("add `private_tags` to the struct").mark(Part::PrivateTags)
                }
                Syntax::Json => text.push(" yet"),
            };
            let text = text.or("add a field for each missing tag");
            report(*field, Verdict::value(Key::Tag, text));
        }
    }
}

/// Checks that a struct's tags are unique. Unlike [`of_struct`], this allows gaps, so it is used
/// for structs with `private_tags`.
#[inline]
pub fn are_distinct<'n>(
    syntax: Syntax,
    tags: &[(usize, Option<i64>)],
    name: impl Fn(usize) -> &'n str,
    free_tag: impl FnMut(usize) -> u32,
    report: impl FnMut(usize, Verdict),
) {
    report_duplicates(syntax, tags, name, free_tag, report);
}

/// Returns the first gap in the tag sequence 0, 1, 2, …, or `None` if there is no gap.
#[inline]
pub fn first_gap(tags: impl IntoIterator<Item = i64>) -> Option<i64> {
    let tags: BTreeSet<i64> = tags.into_iter().collect();
    (0..*tags.last()?).find(|tag| !tags.contains(tag))
}

/// Returns the valid tags as `(tag, field index)` pairs, sorted by tag.
#[inline]
fn sorted_by_tag(tags: &[(usize, Option<i64>)]) -> Vec<(i64, usize)> {
    let mut known: Vec<_> =
        tags.iter().filter_map(|(field, tag)| Some(((*tag)?, *field))).collect();
    known.sort_unstable();
    known
}

/// Reports each field that reuses an earlier field's tag. For each reported field, returns its
/// index and the unused tag that its error message suggests.
#[inline]
fn report_duplicates<'n>(
    syntax: Syntax,
    tags: &[(usize, Option<i64>)],
    name: impl Fn(usize) -> &'n str,
    mut free_tag: impl FnMut(usize) -> u32,
    mut report: impl FnMut(usize, Verdict),
) -> Vec<(usize, i128)> {
    let mut renumbered = Vec::new();
    for same in sorted_by_tag(tags).chunk_by(|one, other| one.0 == other.0) {
        let Some((&(tag, first), others)) = same.split_first() else { continue };
        for &(_, field) in others {
            let next = i128::from(free_tag(field));
            let text = Text::new("tag ").number(tag.into()).push(" is already taken by `");
            let text = text.push(name(first)).push("`").fix("write ");
            report(field, Verdict::value(Key::Tag, text.tag_placeholder(syntax, next)));
            renumbered.push((field, next));
        }
    }
    renumbered
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_first_gap_is_the_lowest_missing_tag() {
        assert_eq!(super::first_gap([]), None);
        assert_eq!(super::first_gap([1, 0, 1]), None);
        assert_eq!(super::first_gap([10_000, 0]), Some(1));
        assert_eq!(super::first_gap([i32::MAX.into()]), Some(0));
    }
}
