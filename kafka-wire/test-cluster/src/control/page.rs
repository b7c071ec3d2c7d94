//! The dashboard and the request detail page. `maud` escapes all text.

use kafka_wire::explain::Secrets;
use kafka_wire::inspect::Tree;
use maud::{DOCTYPE, Html, html};

use super::input::Input;
use super::reply::{Answer, Reply};
use super::state::State;
use super::{groups, nodes, requests, shares, topics};
use crate::frames::FRAME_BYTES;
use crate::transcript::{Entry, Event, Exchange, api_name};

/// Number of transcript entries on the dashboard.
const ENTRIES: usize = 200;

const STYLE: &str = "\
:root { color-scheme: light dark; font: 15px/1.5 system-ui, sans-serif }
body { margin: 1rem auto; padding: 0 1rem; max-width: 80rem; overflow-wrap: anywhere }
h2 { margin: 1rem 0 .2rem; font-size: 1.2rem }
section p { margin: 0 }
table { border-collapse: collapse; width: 100% }
th, td { padding: .2rem 1rem .2rem 0; text-align: left; vertical-align: top; border-bottom: 1px solid #8884 }
th, td:first-child { overflow-wrap: normal }
section, pre { overflow-x: auto }
.failed { font-weight: 600 }";

pub(super) fn front(state: &State, _: &str, input: &Input) -> Answer {
    let failed = state
        .cluster
        .events()
        .last(usize::MAX, |entry| entry.exchange().is_some_and(Exchange::has_failed));
    let requests = |title, entries: &[Entry]| {
        table(title, &["Seconds", "Connection", "Event"], request_rows(entries))
    };

    let content = html! {
        p { "Bootstrap servers: " code { (state.cluster.bootstrap_servers()) } }
        @if input.is_on("failed")? {
            p { a href="/" { "The whole cluster" } }
            (requests("Failed requests", &failed))
        } @else {
            p.failed[!failed.is_empty()] { a href="/?failed=true" { "Failed requests: " (failed.len()) } }
            (table("Nodes", &["Node", "Address", "State"], node_rows(state)))
            (table("Faults", &["Fault", "Fired", "Remaining", "Warning"], fault_rows(state)))
            (table("Topics", &["Topic", "Partitions", "Offsets in use"], topic_rows(state)))
            (table("Groups", &["Group", "State", "Members", "Lag"], group_rows(state)))
            (table("Share groups", &["Group", "Members", "Lag"], share_group_rows(state)))
            (requests("Latest requests", &state.cluster.events().last(ENTRIES, |_| true)))
        }
    };
    Ok(Reply::Html(document("Kafka test cluster", &content)))
}

pub(super) fn frames(state: &State, id: &str, _: &Input) -> Answer {
    let pair = requests::find(state, id)?;
    let trees: Vec<_> = requests::trees(&pair).into_iter().flatten().collect();
    let secrets: Vec<_> = trees.iter().map(|tree| Secrets::in_tree(tree, None, None)).collect();
    let parts = || trees.iter().zip(&secrets);
    let bytes: Vec<_> = parts().map(|(tree, secrets)| secrets.mask(tree.bytes())).collect();
    let masked = parts().zip(&bytes).map(|((tree, secrets), bytes)| secrets.mask_tree(tree, bytes));

    let mut title = format!("{} v{}", api_name(pair.api.api_key), pair.version);
    if trees.len() < 2 {
        title += &format!(" (a frame was not sent, or has over {} KiB)", FRAME_BYTES >> 10);
    }
    Ok(Reply::Html((state.render)(&title, &masked.collect::<Vec<_>>())))
}

/// The default frame renderer, which shows each frame's hex dump and field tree as plain text.
pub(super) fn plain_frames(title: &str, trees: &[Tree<'_>]) -> String {
    let content = html! {
        @for tree in trees {
            h2 { (tree.schema().name()) }
            pre { @for row in tree.hex_rows() { (row) "\n" } }
            pre { @for node in tree.nodes() { ("  ".repeat(node.depth())) (node) "\n" } }
        }
    };
    document(title, &content)
}

fn node_rows(state: &State) -> Html {
    html! {
        @for (id, address) in nodes::addresses(state) {
            tr {
                td { (id) } td { (address) }
                @if state.cluster.is_running(id) { td { "running" } } @else { td.failed { "stopped" } }
            }
        }
    }
}

fn fault_rows(state: &State) -> Html {
    html! {
        @for fault in state.cluster.active_faults() {
            tr {
                td { (fault.summary()) } td { (fault.fired()) }
                td { @if let Some(left) = fault.left() { (left) } @else { "always" } }
                td.failed { (fault.warning().unwrap_or_default()) }
            }
        }
    }
}

fn topic_rows(state: &State) -> Html {
    let used = |name: &str, count| -> i64 {
        (0..count)
            .map(|index| topics::offsets(state, name, index))
            .map(|offsets| offsets.end - offsets.start)
            .sum()
    };
    html! {
        @for (name, count) in state.cluster.topics() {
            tr { td { (name) } td { (count) } td { (used(&name, count)) } }
        }
    }
}

fn group_rows(state: &State) -> Html {
    let lag = |name: &str| -> i64 {
        groups::positions(state, name).iter().map(|position| position.lag).sum()
    };
    html! {
        @for name in groups::names(state) {
            @if let Some(group) = state.cluster.group(&name) {
                tr { td { (name) } td { (group.state) } td { (group.members) } td { (lag(&name)) } }
            }
        }
    }
}

fn share_group_rows(state: &State) -> Html {
    let lag = |name: &str| -> i64 {
        shares::positions(state, name).iter().map(|position| position.lag).sum()
    };
    html! {
        @for (name, members) in shares::all(state) {
            tr { td { (name.as_str()) } td { (members) } td { (lag(&name)) } }
        }
    }
}

/// Renders the requests, newest first.
fn request_rows(entries: &[Entry]) -> Html {
    html! {
        @for entry in entries.iter().rev() {
            tr {
                td { (format!("{:.3}", entry.time.as_secs_f64())) }
                @match &entry.event {
                    Event::Request(connection, exchange) => {
                        td { (connection) }
                        td.failed[exchange.has_failed()] {
                            a href={ "/frames/" (entry.number) } { (exchange) }
                        }
                    }
                    Event::Closed(connection, reason) => { td { (connection) } td { "closed: " (reason) } }
                    Event::Note(text) => { td {} td { (text) } }
                }
            }
        }
    }
}

fn table(title: &str, heads: &[&str], rows: Html) -> Html {
    let rows = rows.into_string();
    html! {
        section {
            h2 { (title) }
            @if rows.is_empty() {
                p { "None." }
            } @else {
                table aria-label=(title) {
                    thead { tr { @for head in heads { th { (head) } } } }
                    tbody { (Html::from_already_escaped(rows)) }
                }
            }
        }
    }
}

fn document(title: &str, content: &Html) -> String {
    let page = html! {
        (DOCTYPE)
        html lang="en" {
            head {
                meta charset="utf-8";
                meta name="viewport" content="width=device-width, initial-scale=1";
                title { (title) }
                link rel="icon" href="data:,";
                style { (Html::from_already_escaped_const(STYLE)) }
            }
            body { h1 { (title) } main { (content) } }
        }
    };
    page.into_string()
}
