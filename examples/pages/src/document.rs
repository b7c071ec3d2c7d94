//! Self-contained HTML documents.

use maud::{DOCTYPE, Html, html};

/// The style sheet shared by all pages.
pub const STYLE: &str =
    concat!(include_str!("assets/colors.css"), include_str!("assets/pages.css"));

/// The JavaScript shared by all pages. It makes tree nodes collapsible, and highlights a node
/// together with its bytes. Pages are still readable without it.
pub const SCRIPT: &str = include_str!("assets/pages.js");

/// Returns a page that contains its style sheet and script, so it needs no other file.
#[must_use]
pub fn document(title: &str, content: &Html) -> Html {
    let head = html! { style { (Html::from_already_escaped_const(STYLE)) } };
    let body = html! {
        h1 { (title) }
        main { (content) }
        script { (Html::from_already_escaped_const(SCRIPT)) }
    };
    with_head(title, &head, &body)
}

/// Builds a complete HTML page. `head` is appended to the `<head>` elements that all pages share.
pub(crate) fn with_head(title: &str, head: &Html, body: &Html) -> Html {
    html! {
        (DOCTYPE)
        html lang="en" {
            head {
                meta charset="utf-8";
                meta name="viewport" content="width=device-width, initial-scale=1";
                title { (title) }
                (head)
            }
            body { (body) }
        }
    }
}
