//! Renders decoded input as an HTML page.

use examples_support::escape;
use maud::{Html, html};

use crate::explain::subject::{Content, Subject};
use crate::explain::view::{Inner, View};

/// Maximum number of frames per page.
const FRAMES: usize = 1_000;
const ROWS: usize = 200_000;
/// Number of bytes per hex dump row.
const ROW: usize = 16;

/// An HTML page under construction.
#[derive(Debug, Default)]
pub(crate) struct Document {
    sections: String,
    frames: usize,
    rows: usize,
    /// How many frames, nested trees and text lines (in that order) were omitted because the page
    /// reached its size limits.
    left_out: [usize; 3],
}

impl Document {
    pub(crate) fn subject(&mut self, subject: &Subject<'_>) {
        let nodes = subject.view().map_or(0, |view| view.tree.nodes().len());
        if self.frames == FRAMES || !self.try_reserve(nodes + subject.bytes.len() / ROW) {
            self.left_out[0] += 1;
            return;
        }
        self.frames += 1;
        let content = match &subject.content {
            Content::Tree(_, view) => tree(view, subject.unknown.saturating_sub(subject.prefix())),
            Content::Opaque { error, .. } => {
                let hex: Vec<String> = (0..subject.bytes.len())
                    .map(|at| String::from_iter(subject.digits(at)))
                    .collect();
                let rows: Vec<String> = hex.chunks(ROW).map(|row| row.join(" ")).collect();
                html! {
                    @if let Some(error) = error { p { "error: " (error) } }
                    @if !rows.is_empty() { pre.hex { (rows.join("\n")) } }
                }
            }
        };
        self.add(html! {
            section {
                h2 { (subject.heading) }
                @for note in &subject.notes { p { (note) } }
                (content)
            }
        });
        if let Some(view) = subject.view() {
            self.inside(view, &subject.heading);
        }
    }

    pub(crate) fn line(&mut self, line: &str) {
        match self.try_reserve(1) {
            true => self.add(html! { p { (line) } }),
            false => self.left_out[2] += 1,
        }
    }

    /// Describes what the page omits, if anything.
    pub(crate) fn omissions(&self) -> Option<String> {
        let counts = self.left_out.into_iter().zip(["frame", "inner tree", "note"]);
        let counted = |(count, what)| match count {
            0 => None,
            1 => Some(format!("1 {what}")),
            _ => Some(format!("{count} {what}s")),
        };
        let counts: Vec<String> = counts.filter_map(counted).collect();
        (!counts.is_empty()).then(|| {
            format!(
                "HTML output is limited to {FRAMES} frames and {ROWS} rows; left out: {}; filter with --only, \
                 or use text or --json",
                counts.join(", ")
            )
        })
    }

    pub(crate) fn into_string(self) -> String {
        let body = html! {
            @if let Some(omissions) = self.omissions() { p { strong { (omissions) } } }
            (Html::from_already_escaped(self.sections))
        };
        pages::document("Kafka's bytes, explained", &body).into_string()
    }

    /// Adds a page section for each message that is embedded in a field of `view`.
    fn inside(&mut self, view: &View<'_>, around: &str) {
        for row in view.rows() {
            let (heading, inner) = match view.enter(row) {
                Some(Inner::Message(message, inner)) => {
                    let schema = message.schema.name();
                    let version = message.version;
                    (format!("{schema} v{version} in {} of {around}", row.node.name()), inner)
                }
                Some(Inner::Records(inner)) => (format!("decompressed records of {around}"), inner),
                Some(Inner::Undecompressed(error)) => {
                    self.line(&format!("{}: {error}", row.node.name()));
                    continue;
                }
                None => continue,
            };
            if !self.try_reserve(inner.tree.nodes().len() + inner.tree.bytes().len() / ROW) {
                self.left_out[1] += 1;
                continue;
            }
            self.add(html! { section { h3 { (heading) } (tree(&inner, usize::MAX)) } });
            self.inside(&inner, &heading);
        }
    }

    /// Reserves `rows` rows. Returns `false` if they would exceed the limit.
    fn try_reserve(&mut self, rows: usize) -> bool {
        let fits = self.rows + rows <= ROWS;
        self.rows += if fits { rows } else { 0 };
        fits
    }

    fn add(&mut self, markup: Html) {
        self.sections += &escape::lines(&markup.into_string());
    }
}

/// Renders a field tree as HTML, with secrets replaced by zeros. The bytes from offset `unknown`
/// onward are zeroed too, because they were not decoded and may be secret.
fn tree(view: &View<'_>, unknown: usize) -> Html {
    let mut masked = view.secrets.mask(view.tree.bytes());
    masked.get_mut(unknown..).unwrap_or_default().fill(0);
    html! {
        @if !view.secrets.is_empty() || unknown < masked.len() { p { "Secrets are shown as zeros." } }
        (pages::bytes_and_tree(&view.secrets.mask_tree(&view.tree, &masked)))
    }
}
