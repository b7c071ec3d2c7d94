//! Compares the variants of enums, as far as a schema describes them in a field's `about` text.

use std::collections::HashMap;

use super::difference::{Affected, Level, Rule};
use super::message::Comparison;
use crate::schema::StructSchema;
use crate::schemas::OwnedField;
use crate::version::VersionRange;

impl Comparison<'_> {
    /// Compares what the fields of an enum with data do not show: that it is an enum, and its default.
    pub(super) fn data_enum(
        &mut self,
        old: &OwnedField,
        new: &OwnedField,
        both: VersionRange,
        place: &str,
    ) {
        let has_variant = |name: &str| {
            new.ty.nested().is_some_and(|it| it.fields.iter().any(|it| it.schema_name == name))
        };
        let (rule, affected, text) = match (
            &old.markers.default_variant,
            &new.markers.default_variant,
        ) {
            _ if both.is_empty() => return,
            // The fallback takes the empty struct. If the variant got a tag instead, stored values
            // would no longer decode to it.
            (Some(old), Some(new))
                if old != new && new == StructSchema::NO_VARIANT && !has_variant(old) =>
            {
                let text =
                    format!("default variant {old} was removed, so it decodes to the fallback");
                return self.push(Some(Level::Source), Rule::Default, place, both, text);
            }
            (Some(old), Some(new)) if old != new => {
                let text = format!(
                    "default variant changed from {old} to {new}; if it was only renamed, accept this change"
                );
                (Rule::Default, Affected::Both, text)
            }
            (Some(_), Some(_)) if old.markers.has_fallback && !new.markers.has_fallback => (
                Rule::Type,
                Affected::New,
                "has no fallback now, so it rejects the unknown variants that were kept".into(),
            ),
            (None, Some(_)) => (
                Rule::Type,
                Affected::New,
                "is an enum now, which rejects several fields at once".into(),
            ),
            (Some(_), None) => (
                Rule::Type,
                Affected::Old,
                "is no longer an enum, so it can hold several fields at once".into(),
            ),
            _ => return,
        };
        self.wire(rule, place, both, affected, text);
    }

    /// Compares the variants of a field that exists in the versions `both`.
    pub(super) fn variants(
        &mut self,
        old: &OwnedField,
        new: &OwnedField,
        both: VersionRange,
        place: &str,
    ) {
        let (old, new) = (variants(old), variants(new));
        if both.is_empty() || old == new {
            return;
        }
        if old.is_empty() || new.is_empty() {
            let side = if old.is_empty() { "old" } else { "new" };
            let text = format!(
                "the {side} schema lists no enum values, so their numbers are not compared"
            );
            return self.record_compatible(Rule::EnumUnchecked, place, both, text);
        }

        let numbers: HashMap<&str, i64> = new.iter().copied().collect();
        let names: HashMap<i64, &str> = new.iter().map(|(name, number)| (*number, *name)).collect();
        // Each variant has a separate place, so that accepting one change accepts no other.
        for (name, number) in &old {
            let (affected, text) = match (numbers.get(name), names.get(number)) {
                (Some(now), _) if now == number => continue,
                (Some(now), _) => {
                    (Affected::Both, format!("number changed from {number} to {now}"))
                }
                (None, Some(other)) => (
                    Affected::Both,
                    format!(
                        "number {number} now means {other}; if the variant was only renamed, accept this change"
                    ),
                ),
                (None, None) => {
                    (Affected::New, format!("was removed, so {number} now decodes to the fallback"))
                }
            };
            self.wire(Rule::EnumNumber, &format!("{place}.{name}"), both, affected, text);
        }

        let known: HashMap<&str, i64> = old.into_iter().collect();
        for (name, number) in new.iter().filter(|(name, _)| !known.contains_key(name)) {
            let text =
                format!("is new; readers that do not know {number} decode it to the fallback");
            self.push(
                Some(Level::Source),
                Rule::VariantNew,
                &format!("{place}.{name}"),
                both,
                text,
            );
        }
    }
}

fn variants(field: &OwnedField) -> Vec<(&str, i64)> {
    field.markers.variants.iter().map(|(name, number)| (name.as_str(), *number)).collect()
}
