//! Matches the fields of an old struct with those of the new one.

use std::collections::{HashMap, HashSet};
use std::hash::Hash;

use super::range::without;
use crate::schemas::{OwnedField, OwnedStruct, OwnedType};
use crate::version::{ApiVersion, VersionRange};

/// A field that both structs have.
#[derive(Clone, Copy)]
pub(super) struct Pair<'m> {
    /// The field's index in the old struct and in the new one.
    pub(super) numbers: (usize, usize),
    pub(super) old: &'m OwnedField,
    pub(super) new: &'m OwnedField,
}

/// Matches the old struct's fields with the new struct's. Fields are matched by name first, and
/// then by position to detect renames.
///
/// Fields with the same name but no common version are matched last, because a name can be reused.
/// For example, Kafka 4.3 renamed a field and gave its old name to a new field in the next version.
pub(super) fn pairs<'m>(
    old: &'m OwnedStruct,
    new: &'m OwnedStruct,
    versions: VersionRange,
) -> Vec<Pair<'m>> {
    let mut pairs = Pairs { old, new, found: Vec::new() };
    let by_name = |_, _, field: &OwnedField| Some(json_name(&field.schema_name));
    pairs.add(by_name, |pair| {
        let old_versions = pair.old.versions;
        let new_versions = pair.new.versions;
        let old_versions = old_versions.intersect(versions);
        let new_versions = new_versions.intersect(versions);
        old_versions.is_empty() && new_versions.is_empty()
            || !old_versions.intersect(new_versions).is_empty()
    });
    let mut old_places = Places::new(old);
    let mut new_places = Places::new(new);
    let by_place = |side, number, field: &OwnedField| {
        let places = if side == Side::Old { &mut old_places } else { &mut new_places };
        let here = positional(field, versions);
        (!here.is_empty() && field.tag.is_none())
            .then(|| (here, places.of(number, here.min()), places.of(number, here.max())))
    };
    pairs.add(by_place, |pair| same_type(&pair.old.ty, &pair.new.ty));
    pairs.add(by_name, |_| true);
    pairs.found
}

#[derive(Clone, Copy, PartialEq)]
enum Side {
    Old,
    New,
}

struct Pairs<'m> {
    old: &'m OwnedStruct,
    new: &'m OwnedStruct,
    found: Vec<Pair<'m>>,
}

impl<'m> Pairs<'m> {
    /// Runs one matching pass over the fields that are still unpaired. An old and a new field are
    /// paired if `key` returns the same `Some` value for both and `is_one` accepts the pair. `key`
    /// receives a field's side, its index and the field.
    fn add<K: Eq + Hash>(
        &mut self,
        mut key: impl FnMut(Side, usize, &OwnedField) -> Option<K>,
        is_one: impl Fn(&Pair<'m>) -> bool,
    ) {
        let (old_paired, new_paired): (HashSet<usize>, HashSet<usize>) =
            self.found.iter().map(|pair| pair.numbers).unzip();
        let mut left: HashMap<K, Vec<(usize, &OwnedField)>> = HashMap::new();
        for (from, old) in self.old.fields.iter().enumerate() {
            if !old_paired.contains(&from)
                && let Some(key) = key(Side::Old, from, old)
            {
                left.entry(key).or_default().push((from, old));
            }
        }
        for (to, new) in self.new.fields.iter().enumerate() {
            let pair = |(from, old)| Pair { numbers: (from, to), old, new };
            if !new_paired.contains(&to)
                && let Some(candidates) = key(Side::New, to, new).and_then(|key| left.get_mut(&key))
                && let Some(at) = candidates.iter().position(|old| is_one(&pair(*old)))
            {
                self.found.push(pair(candidates.remove(at)));
            }
        }
    }
}

/// Counts the inline fields that precede a field. It keeps a running count per version, so field
/// indexes must not decrease between calls.
struct Places<'m> {
    fields: &'m [OwnedField],
    /// For each version: the number of fields seen, and how many of them are inline.
    counted: HashMap<ApiVersion, (usize, usize)>,
}

impl<'m> Places<'m> {
    fn new(schema: &'m OwnedStruct) -> Self {
        Self { fields: &schema.fields, counted: HashMap::new() }
    }

    /// The number of inline fields before field `number` in `version`.
    fn of(&mut self, number: usize, version: ApiVersion) -> usize {
        let (seen, inline) = self.counted.entry(version).or_default();
        let here = VersionRange::new(version, version);
        let between = self.fields.get(*seen..number).unwrap_or_default();
        *inline += between.iter().filter(|field| !positional(field, here).is_empty()).count();
        *seen = number;
        *inline
    }
}

/// The versions in which a field is encoded inline. These versions form a single range, because a
/// tagged field stays tagged in all later versions.
pub(super) fn positional(field: &OwnedField, versions: VersionRange) -> VersionRange {
    let here = field.versions.intersect(versions);
    without(here, field.tagged_versions).next().unwrap_or(VersionRange::NONE)
}

/// Whether two field names are equal in Kafka's JSON, which lowercases the first letter.
pub(super) fn same_name(one: &str, other: &str) -> bool {
    json_name(one) == json_name(other)
}

fn json_name(name: &str) -> String {
    let mut letters = name.chars();
    let first = letters.next().map(|first| first.to_ascii_lowercase());
    first.into_iter().chain(letters).collect()
}

/// Whether two types have the same encoding. Struct names and contents are not compared.
pub(super) fn same_type(one: &OwnedType, other: &OwnedType) -> bool {
    match (one, other) {
        (OwnedType::Array(one), OwnedType::Array(other)) => same_type(one, other),
        (OwnedType::Struct(_), OwnedType::Struct(_)) => true,
        (OwnedType::Array(_) | OwnedType::Struct(_), _) => false,
        (_, OwnedType::Array(_) | OwnedType::Struct(_)) => false,
        (one, other) => one == other,
    }
}
