//! The `about` text of a field in Kafka's JSON. Kafka's generator rejects unknown keys, so the text
//! ends with markers: those of a placeholder, an enum with data and a tagged `optional` field, and then
//! the numbers of an integer enum or the marker of a secret.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::{FieldSchema, Marks};

/// The last sentence of a `SecretBytes` field.
const SECRET: &str = "Holds a secret.";

/// The sentence that marks a tagged `optional` field.
const OPTIONAL: &str = "An absent tag differs from the default.";

/// The sentence that marks a `default` as an adapter's placeholder.
const PLACEHOLDER: &str = "The default is a placeholder.";

/// The words before a placeholder that cannot be a `default`, as in `… by version: 0 = 020700.`
const PLACEHOLDER_BYTES: &str = "Placeholder bytes by version: ";

/// The words before the default variant of an enum with data, as in `… by default Nowhere.`
const ONE_VARIANT: &str = "Holds one variant, by default ";

/// The sentence that marks an enum with data that has a fallback.
const FALLBACK: &str = "Keeps unknown variants.";

/// The words before the list of variants, as in `Enum values: Keep = 1, Delete = 2.`
const ENUM_VALUES: &str = "Enum values: ";

impl FieldSchema {
    /// The field's docs, followed by its markers and its enum's variants.
    pub(crate) fn about(&self) -> String {
        let mut docs = String::from(self.docs);
        if let Some(marker) = self.placeholder_marker() {
            docs = format!("{docs} {marker}").trim_start().into();
        }
        // A loaded schema has the marker in its docs.
        if let Some(nested) =
            self.ty.nested().filter(|it| it.is_enum() && !docs.contains(ONE_VARIANT))
        {
            let fallback = if nested.marks.has(Marks::FALLBACK) { FALLBACK } else { "" };
            docs =
                format!("{docs} {ONE_VARIANT}{}. {fallback}", nested.default_variant).trim().into();
        }
        if self.optional && self.tag.is_some() {
            docs = with_optional_marker(&docs);
        }
        #[cfg(feature = "inspect")]
        if !self.rust.variants.is_empty() {
            return with_variants(&docs, self.rust.variants);
        }
        match self.marks.has(Marks::SECRET) {
            true => with_secret_marker(&docs),
            false => docs,
        }
    }

    fn placeholder_marker(&self) -> Option<String> {
        if self.stated_placeholder().is_some() {
            return Some(PLACEHOLDER.into());
        }
        let entry = |(version, bytes): (i16, Vec<u8>)| {
            let hex: Vec<_> = bytes.iter().map(|byte| format!("{byte:02x}")).collect();
            format!("{version} = {}", hex.concat())
        };
        let entries: Vec<_> = self.placeholder_by_version().into_iter().map(entry).collect();
        (!entries.is_empty()).then(|| format!("{PLACEHOLDER_BYTES}{}.", entries.join(", ")))
    }
}

/// If `about` marks an enum with data, returns its default variant and whether it has a fallback.
#[cfg(feature = "schemas")]
pub(crate) fn data_enum(about: &str) -> Option<(&str, bool)> {
    let (default, rest) = about.rsplit_once(ONE_VARIANT)?.1.split_once('.')?;
    Some((default, rest.contains(FALLBACK)))
}

/// Whether a field's `about` text says that an absent field decodes to a placeholder.
#[cfg(feature = "evolution")]
pub(crate) fn marks_placeholder(about: &str) -> bool {
    about.contains(PLACEHOLDER) || about.contains(PLACEHOLDER_BYTES)
}

/// Each version and the placeholder's bytes in hex, if `about` lists them.
#[cfg(feature = "evolution")]
pub(crate) fn placeholder_bytes(about: &str) -> Vec<(&str, &str)> {
    let list = about.rsplit_once(PLACEHOLDER_BYTES).and_then(|(_, rest)| rest.split('.').next());
    list.into_iter()
        .flat_map(|list| list.split(", "))
        .filter_map(|it| it.split_once(" = "))
        .collect()
}

/// Whether a field's `about` text marks it as `optional`.
pub(crate) fn marks_optional(about: &str) -> bool {
    about.contains(OPTIONAL)
}

/// Inserts the marker before the variants or the marker of a secret, which must stay last.
pub(crate) fn with_optional_marker(docs: &str) -> String {
    if marks_optional(docs) {
        return docs.into();
    }
    let secret = || docs.trim_end().strip_suffix(SECRET).map(str::len);
    let (text, last) = docs.split_at(docs.rfind(ENUM_VALUES).or_else(secret).unwrap_or(docs.len()));
    format!("{} {OPTIONAL} {last}", text.trim_end()).trim().into()
}

/// Whether a field's `about` text marks it as a secret.
#[must_use]
#[cfg_attr(not(feature = "schemas"), allow(unreachable_pub, reason = "exported with `schemas`"))]
pub fn marks_secret(about: &str) -> bool {
    about.trim_end().ends_with(SECRET)
}

pub(crate) fn with_secret_marker(docs: &str) -> String {
    match marks_secret(docs) {
        true => docs.into(),
        false => format!("{docs} {SECRET}").trim_start().into(),
    }
}

#[cfg(feature = "inspect")]
pub(crate) fn with_variants(docs: &str, variants: &[(&str, i64)]) -> String {
    let variants: Vec<_> =
        variants.iter().map(|(name, number)| format!("{name} = {number}")).collect();
    format!("{docs} {ENUM_VALUES}{}.", variants.join(", ")).trim_start().into()
}

/// The variants at the end of `about`; empty if it lists none.
#[cfg(feature = "evolution")]
pub(crate) fn variants(about: &str) -> Vec<(&str, i64)> {
    let list = about.rsplit_once(ENUM_VALUES).and_then(|(_, list)| list.strip_suffix('.'));
    let variants = list.into_iter().flat_map(|list| list.split(", ")).map(|variant| {
        let (name, number) = variant.split_once(" = ")?;
        Some((name, number.parse().ok()?))
    });
    variants.collect::<Option<_>>().unwrap_or_default()
}
