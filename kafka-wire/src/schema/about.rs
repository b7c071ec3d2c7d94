//! The `about` text of a field in Kafka's JSON. Kafka's generator rejects unknown keys, so an export
//! appends sentences, its markers, for the facts that have no key.
#![cfg_attr(
    not(feature = "evolution"),
    allow(unreachable_pub, reason = "exported with `evolution`")
)]

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt::Display;
use core::str::FromStr;

use super::{EntityType, FieldSchema, Marks};
use crate::roles::Role;
use crate::version::ApiVersion;

const COLLECTION: &str = "Has no duplicates.";
const ENTITY: &str = "Entity type: ";
const PLACEHOLDER: &str = "The default is a placeholder.";
const PLACEHOLDER_BYTES: &str = "Placeholder bytes by version: ";
const ONE_VARIANT: &str = "Holds one variant, by default ";
const FALLBACK: &str = "Keeps unknown variants.";
const ERROR_CODE: &str = "Holds an error code.";
const OPTIONAL: &str = "An absent tag differs from the default.";
const ENUM_VALUES: &str = "Enum values: ";
const SECRET: &str = "Holds a secret.";

/// The facts that an export states in a field's `about` text.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Markers {
    /// Whether the array is a set or a map.
    pub(crate) is_collection: bool,
    /// The name of an entity type that Kafka's generator does not know.
    pub(crate) entity: Option<&'static str>,
    /// Whether the `default` is an adapter's placeholder.
    pub(crate) states_placeholder: bool,
    /// A placeholder that cannot be a `default`, in hex, as in `… by version: 0 = 020700.`
    pub(crate) placeholder_bytes: Vec<(ApiVersion, String)>,
    /// The default variant, if the field holds an enum with data.
    pub(crate) default_variant: Option<String>,
    /// Whether that enum keeps unknown variants.
    pub(crate) has_fallback: bool,
    /// Whether the field has the type `ErrorCode`, although its name does not indicate an outcome.
    pub is_error_code: bool,
    /// Whether the field is tagged and `optional`.
    pub is_optional: bool,
    /// The variants of an integer enum, as in `Enum values: Keep = 1, Delete = 2.`
    pub(crate) variants: Vec<(String, i64)>,
    /// Whether the field has the type `SecretBytes`.
    pub is_secret: bool,
}

impl FieldSchema {
    /// The field's docs, followed by its markers.
    pub(crate) fn about(&self) -> String {
        // The docs of a loaded or imported schema already end with markers.
        let (text, stated) = Markers::split(self.docs);
        let mut markers = stated.clone();

        markers.entity = self.entity_type.filter(|it| !it.is_kafkas()).map(EntityType::as_str);
        if self.stated_placeholder().is_some() {
            markers.states_placeholder = true;
        } else if let placeholders @ [_, ..] = &self.placeholder_by_version()[..] {
            let hex = |bytes: &[u8]| bytes.iter().map(|byte| format!("{byte:02x}")).collect();
            markers.placeholder_bytes =
                placeholders.iter().map(|(version, bytes)| (*version, hex(bytes))).collect();
        }
        if let Some(nested) = self.ty.nested().filter(|nested| nested.is_enum()) {
            markers.default_variant = Some(nested.default_variant.into());
            markers.has_fallback = nested.marks.has(Marks::FALLBACK);
        }
        #[cfg(feature = "inspect")]
        if !self.rust.variants.is_empty() {
            markers.variants =
                self.rust.variants.iter().map(|(name, number)| ((*name).into(), *number)).collect();
        }
        markers.is_collection |= self.marks.has(Marks::COLLECTION);
        markers.is_error_code |= self.marks.has(Marks::ERROR_CODE) && !is_named_outcome(self);
        markers.is_optional |= self.optional && self.tag.is_some();
        markers.is_secret |= self.marks.has(Marks::SECRET);

        if markers == stated { self.docs.into() } else { markers.after(text) }
    }
}

#[cfg(all(feature = "gateway", feature = "schemas"))]
impl FieldSchema {
    /// The bytes that a loaded export lists for the field's placeholder in a flexible `version`.
    pub(crate) fn listed_placeholder(&self, version: ApiVersion) -> Option<Vec<u8>> {
        let docs = self.marks.has(Marks::PLACEHOLDER).then_some(self.docs)?;
        let listed = Markers::split(docs).1.placeholder_bytes;
        let (_, hex) = listed.iter().rfind(|(first, _)| *first <= version)?;
        let byte = |at| u8::from_str_radix(hex.get(at..at + 2)?, 16).ok();
        (0..hex.len()).step_by(2).map(byte).collect()
    }
}

impl Markers {
    /// Splits `about` into its description and its markers.
    #[must_use]
    pub fn split(about: &str) -> (&str, Self) {
        let mut markers = Self::default();
        let mut text = about.trim_end();
        while let Some(before) = markers.take_last(text) {
            text = before.trim_end();
        }
        (text, markers)
    }

    /// The markers as sentences, which contain no markup. A release reads them from the end, up to
    /// the first that it does not know, so a new marker must come first.
    #[must_use]
    pub fn sentences(&self) -> Vec<String> {
        let flag = |is_set: bool, sentence: &str| is_set.then(|| sentence.into());
        let sentences = [
            flag(self.is_collection, COLLECTION),
            self.entity.map(|name| format!("{ENTITY}{name}.")),
            flag(self.states_placeholder, PLACEHOLDER),
            list(PLACEHOLDER_BYTES, &self.placeholder_bytes),
            self.default_variant.as_ref().map(|name| format!("{ONE_VARIANT}{name}.")),
            flag(self.has_fallback, FALLBACK),
            flag(self.is_error_code, ERROR_CODE),
            flag(self.is_optional, OPTIONAL),
            list(ENUM_VALUES, &self.variants),
            flag(self.is_secret, SECRET),
        ];
        sentences.into_iter().flatten().collect()
    }

    /// The `about` text for this description and these markers.
    pub(crate) fn after(&self, description: &str) -> String {
        format!("{description} {}", self.sentences().join(" ")).trim().into()
    }

    /// Whether an absent field decodes to a placeholder.
    #[cfg(feature = "schemas")]
    pub(crate) fn has_placeholder(&self) -> bool {
        self.states_placeholder || !self.placeholder_bytes.is_empty()
    }

    /// If the last sentence of `text` is a marker, records it and returns the text before it.
    fn take_last<'t>(&mut self, text: &'t str) -> Option<&'t str> {
        for (flag, sentence) in [
            (&mut self.is_collection, COLLECTION),
            (&mut self.states_placeholder, PLACEHOLDER),
            (&mut self.has_fallback, FALLBACK),
            (&mut self.is_error_code, ERROR_CODE),
            (&mut self.is_optional, OPTIONAL),
            (&mut self.is_secret, SECRET),
        ] {
            if let Some(before) = text.strip_suffix(sentence).filter(|_| !*flag) {
                *flag = true;
                return Some(before);
            }
        }

        let text = text.strip_suffix('.')?;
        if self.entity.is_none()
            && let Some((before, name)) = text.rsplit_once(ENTITY)
            && let Some(entity) = EntityType::named(name).filter(|entity| !entity.is_kafkas())
        {
            self.entity = Some(entity.as_str());
            return Some(before);
        }
        if self.default_variant.is_none()
            && let Some((before, name)) = text.rsplit_once(ONE_VARIANT).filter(|it| is_word(it.1))
        {
            self.default_variant = Some(name.into());
            return Some(before);
        }
        take_list(text, ENUM_VALUES, &mut self.variants)
            .or_else(|| take_list(text, PLACEHOLDER_BYTES, &mut self.placeholder_bytes))
    }
}

fn is_named_outcome(field: &FieldSchema) -> bool {
    Role::named(field.schema_name, &field.ty) == Some(Role::Outcome)
}

fn list<K: Display, V: Display>(start: &str, entries: &[(K, V)]) -> Option<String> {
    let entries: Vec<_> = entries.iter().map(|(key, value)| format!("{key} = {value}")).collect();
    (!entries.is_empty()).then(|| format!("{start}{}.", entries.join(", ")))
}

/// If `text` ends with a list after `start`, and `entries` is empty, stores the list there and
/// returns the text before it.
fn take_list<'t, K: FromStr, V: FromStr>(
    text: &'t str,
    start: &str,
    entries: &mut Vec<(K, V)>,
) -> Option<&'t str> {
    let (before, list) = text.rsplit_once(start).filter(|_| entries.is_empty())?;
    let parsed = list.split(", ").map(|entry| {
        let (key, value) = entry.split_once(" = ")?;
        let is_plain = is_word(key) && is_word(value.trim_prefix('-'));
        is_plain.then_some((key.parse().ok()?, value.parse().ok()?))
    });
    *entries = parsed.collect::<Option<_>>()?;
    Some(before)
}

fn is_word(text: &str) -> bool {
    text.chars().all(|c| c.is_alphanumeric() || c == '_')
}
