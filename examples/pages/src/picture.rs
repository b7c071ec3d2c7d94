//! Draws the bytes and nodes of a tree as an SVG.

use kafka_wire::inspect::{Node, Role, Tree};
use maud::{Html, html};

use crate::hex::{self, WIDTH};
use crate::nodes::widths;
use crate::parts::{Classes, NAMES};

/// Character width and line height in pixels. Layout uses this grid regardless of the viewer's
/// font.
const LETTER: usize = 8;
const LINE: usize = 17;

/// The character column where the hex grid's offset labels start.
const LEFT: usize = 2;
/// The character column of the first byte.
const BYTES: usize = LEFT + 6;
/// The character column of the message summary.
const FACTS: usize = BYTES + 3 * WIDTH + 2;
/// The text line where the hex grid's header and the message summary start.
const TOP: usize = 3;

const FONTS: &str = "\
svg { font-size: 13px; font-family: ui-monospace, Menlo, Consolas, 'DejaVu Sans Mono', monospace; }
.name { font-weight: 600; }
.title { font-weight: 600; font-size: 18px; font-family: system-ui, sans-serif; }
";

/// Triples of selector, property, and the `colors.css` variable that supplies the color.
const COLORS: [(&str, &str, &str); 12] = [
    ("rect", "fill", "ground"),
    ("rect", "stroke", "line"),
    ("path", "stroke", "line"),
    ("text", "fill", "text"),
    (".quiet", "fill", "quiet"),
    (".f", "fill", "frame"),
    (".h", "fill", "header"),
    (".b", "fill", "body"),
    (".t", "fill", "tagged"),
    (".a", "fill", "batch"),
    (".r", "fill", "record"),
    (".e", "fill", "error"),
];

/// Draws a small message as an SVG, for use in a README or slide. The hex bytes and a summary are
/// at the top, and the field tree is below them.
///
/// Header fields, lengths and empty tag sections are colored in the hex bytes, but omitted from the
/// tree. The background follows the viewer's light or dark preference, so the picture is legible on
/// any page.
#[must_use]
pub fn picture(tree: &Tree<'_>) -> Html {
    let classes = Classes::new(tree);
    let (names, types) = widths(tree);
    let type_column = LEFT + names + 1;
    let value_column = type_column + types + 2;

    let facts: Vec<_> = tree.facts().iter().map(|(name, fact)| format!("{name}: {fact}")).collect();
    let nodes = lines(tree);
    let values: Vec<_> = nodes.iter().copied().filter_map(Node::value).collect();
    let first_node = (legend_line(tree) + 2).max(TOP + facts.len() + 1);
    let width = LETTER * (LEFT + (FACTS + longest(&facts)).max(value_column + longest(&values)));
    let height = y(first_node + nodes.len());

    html! {
        svg xmlns="http://www.w3.org/2000/svg" width=(width) height=(height)
            viewBox={ "0 0 " (width) " " (height) } role="img" {
            title { "The bytes and fields of " (tree.schema().name()) }
            style { (Html::from_already_escaped(style())) }
            rect x="0.5" y="0.5" width=(width - 1) height=(height - 1) rx="8" {}
            (text(LEFT, 1, "title", tree.schema().name()))
            (grid(tree, &classes))

            @for (line, fact) in (TOP..).zip(&facts) { (text(FACTS, line, "quiet", fact)) }

            @for (line, node) in (first_node..).zip(nodes) {
                (name(node, line, &classes))
                @if let Some(ty) = node.type_name() { (text(type_column, line, "quiet", &ty)) }
                @if let Some(value) = node.value() { (text(value_column, line, "value", &value)) }
            }
        }
    }
}

/// Selects the nodes to draw, omitting header fields, lengths and empty tag sections.
fn lines<'t, 'a>(tree: &'t Tree<'a>) -> Vec<&'t Node<'a>> {
    let mut lines = Vec::new();
    let mut nodes = tree.nodes().iter().peekable();
    while let Some(node) = nodes.next() {
        let is_empty_section = matches!(node.role(), Role::TaggedFields) && node.size() == 1;
        if is_empty_section || matches!(node.role(), Role::Header(..)) {
            while nodes.next_if(|next| next.depth() > node.depth()).is_some() {}
        }
        if !is_empty_section && !matches!(node.role(), Role::Length) {
            lines.push(node);
        }
    }
    lines
}

/// Builds the SVG's style sheet. Colors are inlined because librsvg does not support CSS variables.
/// librsvg always renders the light theme.
fn style() -> String {
    let rules = |variables: &str| {
        let rule = |&(selector, property, name): &(&str, &str, &str)| {
            let (_, rest) = variables.split_once(&format!("--{name}: "))?;
            Some(format!("{selector} {{ {property}: {}; }}\n", rest.split_once(';')?.0))
        };
        COLORS.iter().filter_map(rule).collect::<String>()
    };

    let (light, dark) = include_str!("assets/colors.css").split_once("@media").unwrap_or_default();
    format!("{FONTS}{}@media (prefers-color-scheme: dark) {{\n{}}}\n", rules(light), rules(dark))
}

/// Draws the hex grid and the legend below it.
fn grid(tree: &Tree<'_>, classes: &Classes) -> Html {
    let bytes = tree.bytes();
    let runs = hex::runs(tree, classes);
    let parts = NAMES.iter().filter(|(class, _)| runs.iter().any(|run| run.class == *class));
    // Position each entry explicitly, because renderers collapse whitespace differently.
    let legend = parts.scan(LEFT, |next, (class, name)| {
        let column = *next;
        *next += name.len() + 4;
        Some(text(column, legend_line(tree), class, &format!("■ {name}")))
    });

    html! {
        @for column in 0..WIDTH { (text(BYTES + 3 * column + 1, TOP, "quiet", &format!("{column:X}"))) }

        @for (line, start) in (TOP + 1..).zip((0..bytes.len()).step_by(WIDTH)) {
            (text(LEFT, line, "quiet", &format!("0x{start:02x}")))
            @for run in hex::cut(&runs, start, start + WIDTH) {
                @let digits = hex::text(bytes.get(run.start..run.end).unwrap_or_default());
                text class=(run.class) x=(LETTER * (BYTES + 3 * (run.start - start))) y=(y(line))
                    textLength=(LETTER * digits.len()) { (digits) }
            }
        }

        @for entry in legend { (entry) }
    }
}

/// Draws a node's name, preceded by one vertical indentation line per ancestor.
fn name(node: &Node<'_>, line: usize, classes: &Classes) -> Html {
    let x = |depth: usize| LETTER * LEFT + 3 * LETTER * depth / 2;
    let guides =
        (0..node.depth()).map(|depth| format!("M{}.5 {}v-{LINE}", x(depth) + 3, y(line) + 5));

    html! {
        @if node.depth() > 0 { path d=(guides.collect::<String>()) {} }
        text class={ "name " (classes.of(node)) } x=(x(node.depth())) y=(y(line)) { (node.name()) }
        "\n"
    }
}

fn text(column: usize, line: usize, class: &str, text: &str) -> Html {
    html! { text class=(class) x=(LETTER * column) y=(y(line)) { (text) } }
}

fn legend_line(tree: &Tree<'_>) -> usize {
    TOP + tree.bytes().len().div_ceil(WIDTH) + 2
}

fn longest(texts: &[String]) -> usize {
    texts.iter().map(|text| text.chars().count()).max().unwrap_or(0)
}

/// Returns the y coordinate of a text line's baseline, in pixels.
fn y(line: usize) -> usize {
    LINE * line + 14
}
