//! Finds where two values differ by comparing their `{:#?}` output, because `Debug` is the only
//! trait that exposes the fields of an arbitrary type.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt::Debug;

/// A line of `{:#?}` output, with its indented child lines.
struct Node<'t> {
    line: &'t str,
    children: Vec<Self>,
}

/// Whether a line may change from the first text to the second, along with its child lines.
type IsAllowed<'a> = &'a dyn Fn(&str, &str) -> bool;

/// Describes the first difference that is not allowed, as in ``.time changes from `1s` to `0ns` ``.
pub(super) fn change(
    before: &dyn Debug,
    after: &dyn Debug,
    is_allowed: IsAllowed<'_>,
) -> Option<String> {
    let texts = [before, after].map(|value| format!("{value:#?}"));
    let [before, after] = texts
        .each_ref()
        .map(|text| Node { line: "", children: nodes(&text.lines().collect::<Vec<_>>()) });
    change_in(&before, &after, is_allowed)
}

/// Whether the lines show the same place as `None` and as `Some`.
pub(super) fn are_none_and_some(none: &str, some: &str) -> bool {
    none.strip_suffix("None").is_some_and(|place| some.strip_suffix("Some(") == Some(place))
}

/// The name of the field on this line.
pub(super) fn field_name(line: &str) -> Option<&str> {
    let (name, _) = line.split_once(": ").filter(|_| line.starts_with(char::is_lowercase))?;
    Some(name.trim_start_matches("r#"))
}

fn nodes<'t>(mut lines: &[&'t str]) -> Vec<Node<'t>> {
    let depth = |line: &str| line.len() - line.trim_start().len();
    let mut nodes_here = Vec::new();
    while let [line, rest @ ..] = lines {
        let (inside, later) =
            rest.split_at(rest.iter().take_while(|next| depth(next) > depth(line)).count());
        let line = line.trim().trim_end_matches(',');
        if !matches!(line, ")" | "]" | "}") {
            nodes_here.push(Node { line, children: nodes(inside) });
        }
        lines = later;
    }
    nodes_here
}

fn change_in(before: &Node<'_>, after: &Node<'_>, is_allowed: IsAllowed<'_>) -> Option<String> {
    let old = before.children.len();
    let new = after.children.len();
    let change = if is_allowed(before.line, after.line) {
        return None;
    } else if before.line != after.line {
        format!(" changes from `{}` to `{}`", before.line, after.line)
    } else if old != new {
        format!(" changes from {old} to {new} fields or elements")
    } else {
        // A set or map is in braces, and may have another order.
        let has_moved = |child| {
            before.line.ends_with('{')
                && after.children.iter().any(|it| change_in(child, it, is_allowed).is_none())
        };
        let mut pairs = before.children.iter().zip(&after.children);
        pairs.find_map(|(old, new)| change_in(old, new, is_allowed).filter(|_| !has_moved(old)))?
    };
    Some(field_name(before.line).map_or_default(|name| format!(".{name}")) + &change)
}
