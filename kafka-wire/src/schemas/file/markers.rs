//! The sentences that an export adds to a field's `about` text.

use super::written::Field;
use crate::schema::about::{
    marks_optional, variants, with_optional_marker, with_secret_marker, with_variants,
};

/// Whether the field is tagged and marked as `optional`.
#[must_use]
pub fn is_optional(field: &Field) -> bool {
    field.tag.is_some() && field.about.as_deref().is_some_and(marks_optional)
}

/// Splits `about` into its description and the sentences that an export added, in their order. The
/// sentences contain no markup.
#[must_use]
pub fn split(about: &str) -> (&str, Vec<&str>) {
    let mut text = about.trim_end();
    let mut listed = variants(text);
    if !listed.iter().all(|(name, _)| name.chars().all(|c| c.is_alphanumeric() || c == '_')) {
        listed.clear();
    }

    let mut markers = Vec::new();
    for marker in [with_variants("", &listed), with_secret_marker(""), with_optional_marker("")] {
        if let Some(before) = text.strip_suffix(&marker) {
            markers.insert(0, text.split_at(before.len()).1);
            text = before.trim_end();
        }
    }
    (text, markers)
}
