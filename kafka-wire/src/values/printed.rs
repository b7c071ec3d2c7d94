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

/// The lines that show the same place before and after a round trip.
#[derive(Default)]
pub(super) struct Lines<'t> {
    old: &'t str,
    new: &'t str,
    /// The innermost named field that contains the place.
    pub(super) field: Option<&'t str>,
    /// Whether the place is directly inside a set or map.
    is_element: bool,
}

impl<'t> Lines<'t> {
    pub(super) fn gain_value(&self) -> bool {
        are_none_and_some(self.old, self.new)
    }

    pub(super) fn lose_value(&self) -> bool {
        are_none_and_some(self.new, self.old)
    }

    /// Whether both lines are map entries with the same key.
    pub(super) fn have_same_key(&self) -> bool {
        let [old, new] = [self.old, self.new].map(|line| Some(line.split_once(": ")?.0));
        self.is_element && old.is_some() && old == new
    }

    /// Whether both lines open the tuple variant `name`.
    pub(super) fn open_variant(&self, name: &str) -> bool {
        let opened = self.old.strip_suffix('(').and_then(|line| line.rsplit(' ').next());
        self.old == self.new && opened == Some(name)
    }

    fn child(&self, old: &'t str, new: &'t str) -> Self {
        let is_element = self.old == "{" || self.old.ends_with(": {");
        let field = field_name(old).filter(|_| !is_element).or(self.field);
        Self { old, new, field, is_element }
    }
}

/// Whether the lines may differ, along with their child lines.
type IsAllowed<'a> = &'a dyn Fn(&Lines<'_>) -> bool;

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
    change_in(&before, &after, &Lines::default(), is_allowed)
}

/// Whether the lines show the same place as `None` and as `Some`.
fn are_none_and_some(none: &str, some: &str) -> bool {
    none.strip_suffix("None").is_some_and(|place| some.strip_suffix("Some(") == Some(place))
}

/// The name of the field on this line.
fn field_name(line: &str) -> Option<&str> {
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

fn change_in(
    before: &Node<'_>,
    after: &Node<'_>,
    parent: &Lines<'_>,
    is_allowed: IsAllowed<'_>,
) -> Option<String> {
    let lines = parent.child(before.line, after.line);
    let old = before.children.len();
    let new = after.children.len();
    let change = if is_allowed(&lines) {
        return None;
    } else if before.line != after.line {
        format!(" changes from `{}` to `{}`", before.line, after.line)
    } else if old != new {
        format!(" changes from {old} to {new} fields or elements")
    } else {
        let change_in_child = |old, new| change_in(old, new, &lines, is_allowed);
        // A set or map is in braces, and may have another order.
        let has_moved = |child| {
            before.line.ends_with('{')
                && after.children.iter().any(|it| change_in_child(child, it).is_none())
        };
        let mut pairs = before.children.iter().zip(&after.children);
        pairs.find_map(|(old, new)| change_in_child(old, new).filter(|_| !has_moved(old)))?
    };
    Some(field_name(before.line).map_or_default(|name| format!(".{name}")) + &change)
}
