//! Compares the old and the new definition of a field.

use kafka_rules::uuid::from_base64;

use super::difference::{Affected, Level, Rule};
use super::message::{Comparison, Within};
use super::pairs::{same_name, same_type};
use super::range::{symmetric_difference, without};
use crate::schemas::{OwnedDefault, OwnedField, OwnedType};
use crate::version::VersionRange;

/// Older releases export neither placeholders nor sets, so the type may be the same.
const UNLESS_UNCHANGED: &str = ", but the old schema does not say so; if the type is still the released \
                                one, accept this change, and then save the schemas with KAFKA_SCHEMAS=write";

impl Comparison<'_> {
    /// Compares the old and the new definition of a field, in the versions that both enclosing
    /// structs support.
    pub(super) fn field(
        &mut self,
        old: &OwnedField,
        new: &OwnedField,
        within: Within,
        place: &str,
    ) {
        let versions = within.both;
        self.name(old, new, versions, place);
        let old_versions = old.versions.intersect(versions);
        let new_versions = new.versions.intersect(versions);
        let both = old_versions.intersect(new_versions);
        self.presence(old, new, within, place);
        self.tag(old, new, both, place);
        if !same_type(&old.ty, &new.ty) {
            let text = format!("type changed from {} to {}", old.ty, new.ty);
            return match both.is_empty() {
                false => self.wire(Rule::Type, place, both, Affected::Both, text),
                true => self.push(Some(Level::Source), Rule::Type, place, new.versions, text),
            };
        }
        self.nullability(old, new, both, place);
        self.length(old, new, both, place);
        self.duplicates(old, new, both, place);
        let may_be_absent = within.may_be_absent
            || !new.versions.contains_range(versions)
            || !new.tagged_versions.intersect(versions).is_empty();
        self.default(old, new, Within { may_be_absent, ..within }, place);
        self.variants(old, new, both, place);
        self.notes(old, new, both, place);
        if let (Some(old_struct), Some(new_struct)) = (old.ty.nested(), new.ty.nested()) {
            if old_struct.name != new_struct.name {
                let text =
                    format!("struct was renamed from {} to {}", old_struct.name, new_struct.name);
                self.push(Some(Level::Source), Rule::StructRenamed, place, new.versions, text);
            }
            let newer = within.newer.intersect(new.versions);
            // Only an absent struct is made of its fields' defaults, not an absent array or a null.
            let may_be_absent = may_be_absent
                && matches!(new.ty, OwnedType::Struct(_))
                && Meaning::of(new) != Meaning::Null;
            let rejects_new_tags =
                old.markers.default_variant.is_some() && !old.markers.has_fallback;
            let within = Within { both, newer, may_be_absent, rejects_new_tags };
            self.data_enum(old, new, both, place);
            self.structs(old_struct, new_struct, within, place);
        }
    }

    fn name(&mut self, old: &OwnedField, new: &OwnedField, versions: VersionRange, place: &str) {
        if !same_name(&old.schema_name, &new.schema_name) {
            let text = format!("was renamed to {}", new.schema_name);
            let versions = new.versions.intersect(versions);
            self.push(Some(Level::Json), Rule::FieldRenamed, place, versions, text);
        }
    }

    fn presence(&mut self, old: &OwnedField, new: &OwnedField, within: Within, place: &str) {
        let versions = within.both;
        let text = || format!("versions changed from {} to {}", old.versions, new.versions);
        let old_versions = old.versions.intersect(versions);
        let new_versions = new.versions.intersect(versions);
        let mut is_broken = false;
        for removed in without(old_versions, new_versions) {
            is_broken = true;
            let affected = match old.tagged_versions.contains_range(removed) {
                true => Affected::New,
                false => Affected::Both,
            };
            self.wire(Rule::FieldGone, place, removed, affected, text());
        }
        for gained in without(new_versions, old_versions) {
            for run in without(gained, new.tagged_versions) {
                is_broken = true;
                self.wire(Rule::FieldNew, place, run, Affected::Both, text());
            }
            // A reader skips an unknown tag, but rejects one that it knows only in other versions.
            let tagged = gained.intersect(new.tagged_versions).intersect(self.new.flexible);
            if old.tag == new.tag && !tagged.is_empty() {
                is_broken = true;
                self.wire(Rule::FieldNew, place, tagged, Affected::Old, text());
            }
        }
        if is_broken || old.versions == new.versions {
            return;
        }
        let newer = |range: VersionRange| !range.intersect(within.newer).is_empty();
        // Ignore changes outside the message's valid versions.
        match (newer(old.versions), newer(new.versions)) {
            (true, false) => self.record_compatible(Rule::FieldGone, place, new.versions, text()),
            (false, true) => self.record_compatible(Rule::FieldNew, place, new.versions, text()),
            _ => {}
        }
    }

    fn tag(&mut self, old: &OwnedField, new: &OwnedField, both: VersionRange, place: &str) {
        let old_tagged = old.tagged_versions.intersect(both);
        let new_tagged = new.tagged_versions.intersect(both);
        for run in symmetric_difference(old_tagged, new_tagged) {
            let text = match new_tagged.contains_range(run) {
                true => "changed from inline to tagged",
                false => "changed from tagged to inline",
            };
            self.wire(Rule::Tag, place, run, Affected::Both, text.into());
        }
        let tagged = old_tagged.intersect(new_tagged);
        if let (Some(old_tag), Some(new_tag)) = (old.tag, new.tag)
            && old_tag != new_tag
            && !tagged.is_empty()
        {
            let text = format!("tag changed from {old_tag} to {new_tag}");
            self.wire(Rule::Tag, place, tagged, Affected::Both, text);
        }
    }

    fn nullability(&mut self, old: &OwnedField, new: &OwnedField, both: VersionRange, place: &str) {
        let old_nullable = old.nullable_versions;
        let new_nullable = new.nullable_versions;
        let old_shared = old_nullable.intersect(both);
        let new_shared = new_nullable.intersect(both);
        let has_marker = matches!(new.ty, OwnedType::Struct(_));
        let mut is_found = false;
        for run in without(old_shared, new_shared) {
            is_found = true;
            let (affected, text) = match has_marker {
                true => (
                    Affected::Both,
                    "is no longer nullable, so it loses the byte that marks presence",
                ),
                false => (Affected::New, "is no longer nullable"),
            };
            self.wire(Rule::Nullability, place, run, affected, text.into());
        }
        for run in without(new_shared, old_shared) {
            is_found = true;
            if has_marker {
                let text = "can be null now, so it gains a byte that marks presence";
                self.wire(Rule::Nullability, place, run, Affected::Both, text.into());
            } else {
                let text = "can be null now, which readers with the old schema reject";
                self.wire(Rule::NullableNow, place, run, Affected::Old, text.into());
            }
        }
        if !is_found && old_nullable.is_empty() != new_nullable.is_empty() {
            let text = match new_nullable.is_empty() {
                true => "is no longer nullable in any version",
                false => "can be null in newer versions",
            };
            // The field gains or loses its `Option`.
            self.push(Some(Level::Source), Rule::NullableNow, place, new_nullable, text.into());
        }
    }

    fn length(&mut self, old: &OwnedField, new: &OwnedField, both: VersionRange, place: &str) {
        if !matches!(new.ty, OwnedType::String | OwnedType::Bytes)
            || old.flexible_versions == new.flexible_versions
        {
            return;
        }
        let old_flexible = old.flexible_versions.unwrap_or(self.old.flexible).intersect(both);
        let new_flexible = new.flexible_versions.unwrap_or(self.new.flexible).intersect(both);
        for run in symmetric_difference(old_flexible, new_flexible) {
            let now = if new_flexible.contains_range(run) { "is now" } else { "is no longer" };
            let text = format!("length prefix {now} compact");
            self.wire(Rule::CompactLength, place, run, Affected::Both, text);
        }
    }

    fn default(&mut self, old: &OwnedField, new: &OwnedField, within: Within, place: &str) {
        let versions = within.both;
        let old_meaning = Meaning::of(old);
        let new_meaning = Meaning::of(new);
        if versions.is_empty() {
            return;
        }
        if old_meaning == Meaning::Zero
            && !old.markers.has_placeholder()
            && new.markers.has_placeholder()
        {
            let text = format!(
                "rejects zero or empty, and an absent field decodes to a placeholder{UNLESS_UNCHANGED}"
            );
            return self.wire(Rule::Default, place, versions, Affected::Both, text);
        }
        if has_other_placeholder_bytes(old, new) {
            let text = "placeholder changed, so an absent field decodes to another value";
            return self.wire(Rule::Default, place, versions, Affected::Both, text.into());
        }
        if old_meaning == new_meaning {
            return;
        }
        let text = |default: Meaning<'_>| match default {
            Meaning::Zero => String::from(match old.ty {
                OwnedType::Bool => "false",
                OwnedType::String | OwnedType::Bytes | OwnedType::Array(_) => "empty",
                OwnedType::Struct(_) => "a struct of defaults",
                _ => "0",
            }),
            Meaning::Null => String::from("null"),
            Meaning::True => String::from("true"),
            Meaning::Int(value) => value.to_string(),
            Meaning::Float(bits) => f64::from_bits(bits).to_string(),
            Meaning::Text(text) => format!("{text:?}"),
        };
        let reason = match within.may_be_absent {
            true => "when the field is absent, each side uses its own default",
            false => "senders that leave it unset now send a different value",
        };
        let text = format!(
            "default changed from {} to {}: {reason}",
            text(old_meaning),
            text(new_meaning)
        );
        self.wire(Rule::Default, place, versions, Affected::Both, text);
    }

    fn duplicates(&mut self, old: &OwnedField, new: &OwnedField, both: VersionRange, place: &str) {
        let (affected, text) = match (old.markers.is_collection, new.markers.is_collection) {
            _ if both.is_empty() => return,
            (false, true) => (
                Affected::New,
                format!("is a set or map, which rejects duplicates{UNLESS_UNCHANGED}"),
            ),
            (true, false) => {
                (Affected::Old, "is no longer a set or map, so it can hold duplicates".into())
            }
            _ => return,
        };
        self.wire(Rule::Type, place, both, affected, text);
    }

    fn notes(&mut self, old: &OwnedField, new: &OwnedField, both: VersionRange, place: &str) {
        if old.ignorable != new.ignorable {
            let text = match new.ignorable {
                true => "is now ignorable, so versions without the field drop its value",
                false => {
                    "is no longer ignorable, so versions without the field reject a non-default value"
                }
            };
            self.record_compatible(Rule::Ignorable, place, both, text.into());
        }
        if old.map_key != new.map_key {
            let text = if new.map_key { "is a map key now" } else { "is no longer a map key" };
            self.record_compatible(Rule::MapKey, place, both, text.into());
        }
        if old.entity_type != new.entity_type {
            let name =
                |field: &OwnedField| field.entity_type.map_or("none", |entity| entity.as_str());
            let text = format!("entity type changed from {} to {}", name(old), name(new));
            self.record_compatible(Rule::EntityType, place, both, text);
        }
    }
}

/// Whether the old field lists the bytes of a placeholder, and the new field has none or others. A
/// version that only one of them lists belongs to an added or removed field.
fn has_other_placeholder_bytes(old: &OwnedField, new: &OwnedField) -> bool {
    let (old, new) = (&old.markers.placeholder_bytes, &new.markers.placeholder_bytes);
    let differs = |(version, bytes): &(i16, String)| {
        new.is_empty() || new.iter().any(|new| new.0 == *version && new.1 != *bytes)
    };
    old.iter().any(differs)
}

/// A normalized default, so that equivalent spellings compare equal.
#[derive(Clone, Copy, PartialEq)]
enum Meaning<'f> {
    Zero,
    Null,
    True,
    Int(i64),
    Float(u64),
    Text(&'f str),
}

impl<'f> Meaning<'f> {
    fn of(field: &'f OwnedField) -> Self {
        match &field.default {
            // Kafka ignores the default of a records field.
            _ if field.ty == OwnedType::Records => Self::Null,
            OwnedDefault::Null => Self::Null,
            OwnedDefault::Unset if !field.nullable_versions.is_empty() => Self::Null,
            OwnedDefault::Bool(true) => Self::True,
            OwnedDefault::Int(value) if *value != 0 => match field.ty {
                #[allow(clippy::cast_precision_loss, reason = "the derive does the same")]
                OwnedType::Float64 => Self::Float((*value as f64).to_bits()),
                _ => Self::Int(*value),
            },
            OwnedDefault::Float(value) if value.to_bits() != 0 => Self::Float(value.to_bits()),
            OwnedDefault::Text(text)
                if field.ty == OwnedType::Uuid && from_base64(text) == Some(0) =>
            {
                Self::Zero
            }
            OwnedDefault::Text(text) if !text.is_empty() => Self::Text(text),
            _ => Self::Zero,
        }
    }
}
