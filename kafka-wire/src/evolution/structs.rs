//! Compares the old and the new definition of a struct.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use super::difference::{Affected, Level, Rule};
use super::message::{Comparison, Within};
use super::order::{self, Inversions};
use super::pairs::{Pair, pairs, positional, same_name};
use super::range::{merged, without};
use crate::schemas::{OwnedField, OwnedStruct};
use crate::version::VersionRange;

impl Comparison<'_> {
    /// Compares two structs in their common versions. `place` is the path of the field that holds
    /// them.
    pub(super) fn structs(
        &mut self,
        old: &Arc<OwnedStruct>,
        new: &Arc<OwnedStruct>,
        within: Within,
        place: &str,
    ) {
        let versions = within.both;
        if !self.is_first(old, new, versions) {
            return;
        }
        let pairs = pairs(old, new, versions);
        let old_paired: HashSet<usize> = pairs.iter().map(|pair| pair.numbers.0).collect();
        let partners: HashMap<usize, &OwnedField> =
            pairs.iter().map(|pair| (pair.numbers.1, pair.old)).collect();
        let old_tags = by_tag(old);
        let new_tags = by_tag(new);
        let at = |name: &str| match place.is_empty() {
            true => name.to_owned(),
            false => format!("{place}.{name}"),
        };
        for (_, field) in
            old.fields.iter().enumerate().filter(|(index, _)| !old_paired.contains(index))
        {
            let successor = find_with_same_tag(field, &new_tags, versions);
            self.report_removed(field, successor, versions, &at(&field.schema_name));
        }
        self.moved(&pairs, versions, &at);
        for (number, field) in new.fields.iter().enumerate() {
            let name = at(&field.schema_name);
            let partner = partners.get(&number);
            match partner {
                Some(old) => self.field(old, field, within, &at(&old.schema_name)),
                None => self.added(field, within, &name),
            }
            if let Some(owner) = find_with_same_tag(field, &old_tags, versions)
                && !(partner.is_some() && same_name(&owner.schema_name, &field.schema_name))
            {
                self.report_tag_reuse(field, owner, versions, &name);
                // Accepting a rename must not accept another layout.
                if partner.is_none()
                    && old.fields.element_offset(owner).is_some_and(|it| !old_paired.contains(&it))
                {
                    let renamed =
                        OwnedField { schema_name: field.schema_name.clone(), ..owner.clone() };
                    self.field(&renamed, field, within, &name);
                }
            }
        }
    }

    /// Reports a removed field. If a `successor` field reuses the removed field's tag, the reuse is
    /// reported on the successor instead.
    fn report_removed(
        &mut self,
        field: &OwnedField,
        successor: Option<&OwnedField>,
        versions: VersionRange,
        place: &str,
    ) {
        let here = field.versions.intersect(versions);
        let tagged = field.tagged_versions.intersect(versions);
        let text = || String::from("was removed");
        for run in without(here, tagged) {
            self.wire(Rule::FieldGone, place, run, Affected::Both, text());
        }
        if !tagged.is_empty() && successor.is_none() {
            self.wire(Rule::FieldGone, place, tagged, Affected::New, text());
        }
        if here.is_empty() {
            let text = String::from(
                "was removed, but only from versions that the two schemas do not share",
            );
            self.push(Some(Level::Source), Rule::FieldGone, place, field.versions, text);
        }
    }

    fn added(&mut self, field: &OwnedField, within: Within, place: &str) {
        let versions = within.both;
        let here = field.versions.intersect(versions);
        let tagged = field.tagged_versions.intersect(versions);
        let mut is_compatible = true;
        for run in without(here, tagged) {
            is_compatible = false;
            let text = String::from("was added to an existing version");
            self.wire(Rule::FieldNew, place, run, Affected::Both, text);
        }
        if within.rejects_new_tags && !tagged.is_empty() {
            let text = "is a new variant in an existing version, and the old enum has no fallback";
            self.wire(Rule::VariantNew, place, tagged, Affected::Old, text.into());
        } else if is_compatible {
            let text = match tagged.is_empty() {
                true => String::from("is new"),
                false => String::from("is new and tagged; readers that do not know it skip it"),
            };
            self.push(Some(Level::Source), Rule::FieldNew, place, field.versions, text);
        }
    }

    /// Reports that `field` reuses the tag that belonged to `owner`.
    fn report_tag_reuse(
        &mut self,
        field: &OwnedField,
        owner: &OwnedField,
        versions: VersionRange,
        place: &str,
    ) {
        let Some(tag) = field.tag else { return };
        let text = format!(
            "reuses tag {tag} of {}; if the field was only renamed, accept this change",
            owner.schema_name
        );
        let tagged = owner.tagged_versions.intersect(field.tagged_versions);
        self.wire(Rule::TagReused, place, tagged.intersect(versions), Affected::Both, text);
    }

    fn moved(&mut self, pairs: &[Pair<'_>], versions: VersionRange, at: &impl Fn(&str) -> String) {
        let mut in_line: Vec<(Pair<'_>, VersionRange)> = pairs
            .iter()
            .map(|pair| {
                (*pair, positional(pair.old, versions).intersect(positional(pair.new, versions)))
            })
            .filter(|(_, versions)| !versions.is_empty())
            .collect();
        in_line.sort_by_key(|(pair, _)| pair.numbers.1);
        let numbers: Vec<usize> = in_line.iter().map(|(pair, _)| pair.numbers.0).collect();
        let inversions = Inversions::new(&numbers);
        for place in order::moved(&numbers) {
            let Some((pair, versions)) = in_line.get(place) else { continue };
            let mut names = Vec::new();
            let mut runs = Vec::new();
            for (other, others) in inversions.of(place).filter_map(|other| in_line.get(other)) {
                let both = others.intersect(*versions);
                if both.is_empty() {
                    continue;
                }
                if names.len() <= MOST_NAMED {
                    names.push((other.numbers.1, other.new.schema_name.as_str()));
                }
                runs.push(both);
                runs = merged(runs);
                if names.len() > MOST_NAMED && runs == [*versions] {
                    break;
                }
            }
            let more = if names.len() > MOST_NAMED { " and others" } else { "" };
            names.truncate(MOST_NAMED);
            names.sort_unstable();
            let names: Vec<&str> = names.into_iter().map(|(_, name)| name).collect();
            for run in runs {
                let text = format!("was reordered relative to {}{more}", names.join(", "));
                let place = at(&pair.old.schema_name);
                self.wire(Rule::FieldMoved, &place, run, Affected::Both, text);
            }
        }
    }
}

/// The maximum number of other fields to name when reporting a moved field.
const MOST_NAMED: usize = 16;

fn by_tag(schema: &OwnedStruct) -> HashMap<u32, &OwnedField> {
    schema.fields.iter().filter_map(|field| Some((field.tag?, field))).collect()
}

/// Finds the field in `others` that shares a tag with `field` in any of `versions`.
fn find_with_same_tag<'m>(
    field: &OwnedField,
    others: &HashMap<u32, &'m OwnedField>,
    versions: VersionRange,
) -> Option<&'m OwnedField> {
    let other = others.get(&field.tag?)?;
    let tagged = field.tagged_versions.intersect(other.tagged_versions).intersect(versions);
    (!tagged.is_empty()).then_some(*other)
}
