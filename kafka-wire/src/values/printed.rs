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

/// Describes the first difference, as in ``.time changes from `1s` to `0ns` ``. If it `allows_none`,
/// `None` matches any `Some`.
pub(super) fn change(before: &dyn Debug, after: &dyn Debug, allows_none: bool) -> Option<String> {
    let texts = [before, after].map(|value| format!("{value:#?}"));
    let [before, after] = texts
        .each_ref()
        .map(|text| Node { line: "", children: nodes(&text.lines().collect::<Vec<_>>()) });
    change_in(&before, &after, allows_none)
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

fn change_in(before: &Node<'_>, after: &Node<'_>, allows_none: bool) -> Option<String> {
    let (old, new) = (before.children.len(), after.children.len());
    let is_none_of = |none: &Node<'_>, some: &Node<'_>| {
        none.line.strip_suffix("None").is_some_and(|it| some.line.strip_suffix("Some(") == Some(it))
    };
    let change = if allows_none && (is_none_of(before, after) || is_none_of(after, before)) {
        return None;
    } else if before.line != after.line {
        format!(" changes from `{}` to `{}`", before.line, after.line)
    } else if old != new {
        format!(" changes from {old} to {new} fields or elements")
    } else {
        // A set or map is in braces, and may have another order.
        let has_moved = |child| {
            before.line.ends_with('{')
                && after.children.iter().any(|it| change_in(child, it, allows_none).is_none())
        };
        let mut pairs = before.children.iter().zip(&after.children);
        pairs.find_map(|(old, new)| change_in(old, new, allows_none).filter(|_| !has_moved(old)))?
    };
    let name = before.line.split_once(": ").filter(|_| before.line.starts_with(char::is_lowercase));
    Some(name.map(|(name, _)| format!(".{name}")).unwrap_or_default() + &change)
}
