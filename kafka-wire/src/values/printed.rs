//! Finds where two messages differ by comparing their `{:#?}` output.
//!
//! Comparing with `PartialEq` is not enough, because it does not say where two values differ, and
//! because some differences are expected. Encoding drops the fields that a version does not have,
//! and an inline `None` decodes as the default. `Debug` is the only trait that exposes the fields
//! of an arbitrary type.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::schema::StructSchema;
use crate::version::ApiVersion;

/// A line of `{:#?}` output, with its indented child lines.
struct Node<'t> {
    line: &'t str,
    children: Vec<Self>,
}

/// Describes the first difference between `before` and `after`, ignoring those expected from a
/// round trip in `version`.
pub(super) fn change(
    before: &str,
    after: &str,
    schema: &StructSchema,
    version: ApiVersion,
) -> Option<String> {
    let before = nodes(&before.lines().collect::<Vec<_>>());
    let after = nodes(&after.lines().collect::<Vec<_>>());
    change_in(&before, &after, schema, version, schema.name)
}

fn nodes<'t>(mut lines: &[&'t str]) -> Vec<Node<'t>> {
    let depth = |line: &str| line.len() - line.trim_start().len();
    let mut nodes_here = Vec::new();
    while let [line, rest @ ..] = lines {
        let (inside, later) =
            rest.split_at(rest.iter().take_while(|next| depth(next) > depth(line)).count());
        // Closing brackets carry no information.
        if !line.trim_start().starts_with([')', ']', '}']) {
            nodes_here
                .push(Node { line: line.trim().trim_end_matches(','), children: nodes(inside) });
        }
        lines = later;
    }
    nodes_here
}

/// Recursively finds the first unexpected difference between two node lists. `schema` is their
/// enclosing struct, and `place` is their path.
fn change_in(
    before: &[Node<'_>],
    after: &[Node<'_>],
    schema: &StructSchema,
    version: ApiVersion,
    place: &str,
) -> Option<String> {
    if before.len() != after.len() {
        return Some(format!(
            "the number of fields or elements in {place} changes from {} to {}",
            before.len(),
            after.len()
        ));
    }
    before.iter().zip(after).find_map(|(before, after)| {
        let name = before.line.split_once(": ").map(|(name, _)| name.trim_start_matches("r#"));
        let field = schema.fields.iter().find(|field| Some(field.name) == name);
        let place = field.map_or_else(|| place.into(), |field| format!("{place}.{}", field.name));

        match field {
            Some(field) if !field.versions.contains(version) => None,
            Some(field)
                if field.optional
                    && field.is_positional(version)
                    && before.line.ends_with(": None") =>
            {
                None
            }
            _ if before.line != after.line => {
                Some(format!("{place} changes from `{}` to `{}`", before.line, after.line))
            }
            _ => {
                let nested =
                    field.map_or(schema, |field| field.ty.nested().unwrap_or(&StructSchema::EMPTY));
                let nested = payload(nested, before.line).unwrap_or(nested);
                change_in(&before.children, &after.children, nested, version, &place)
            }
        }
    })
}

/// The fields of the variant that `line` opens, if `schema` is an enum with data.
fn payload(schema: &StructSchema, line: &str) -> Option<&'static StructSchema> {
    let name = line.strip_suffix(['{', '('])?.split_whitespace().next_back()?;
    let payload = schema
        .fields
        .iter()
        .find(|variant| schema.is_enum() && variant.name == name)?
        .ty
        .nested()?;
    match payload.fields {
        // An unnamed field has no line of its own.
        [unnamed] if line.ends_with('(') => unnamed.ty.nested(),
        _ => Some(payload),
    }
}
