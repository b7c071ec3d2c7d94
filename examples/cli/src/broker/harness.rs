//! Support for tests in other languages: the control server, a readiness line, and shutdown when
//! the test exits.

use std::future::pending;
use std::io::{self, Write};
use std::{env, thread};

use clap::Args;
use kafka_test_cluster::kafka_wire::inspect::Tree;
use kafka_test_cluster::{Builder, Cluster, Control};
use maud::html;
use serde_json::json;
use tokio::sync::oneshot;

/// The environment variable that holds the control server's token. It is safer than
/// `--control-token`, because other local users can read a process's arguments.
const TOKEN: &str = "KAFKA_WIRE_CONTROL_TOKEN";

/// Options for test harnesses. They contain a token, so the type does not implement `Debug`.
#[derive(Args)]
#[command(next_help_heading = "For tests")]
pub(crate) struct Harness {
    /// Serve the HTTP control API at this address: JSON endpoints for faults, nodes and the clock,
    /// and a page of topics, groups and requests. A non-loopback address requires a token.
    #[arg(long, value_name = "HOST:PORT")]
    control: Option<String>,
    /// Token required on every request to the control server [default: the environment variable
    /// KAFKA_WIRE_CONTROL_TOKEN].
    #[arg(long, value_name = "TOKEN", requires = "control")]
    control_token: Option<String>,
    /// Exit when standard input closes, for example because the test that started the broker has
    /// ended.
    #[arg(long)]
    exit_with_stdin: bool,
}

impl Harness {
    pub(crate) fn apply(&self, builder: Builder) -> Builder {
        let Some(address) = &self.control else { return builder };
        let control = Control::new(address).frames(frames);

        let env_token = || env::var(TOKEN).ok().filter(|token| !token.is_empty());
        builder.control(match self.control_token.clone().or_else(env_token) {
            Some(token) => control.token(&token),
            None => control,
        })
    }

    /// Resolves when standard input closes. Never resolves without `--exit-with-stdin`.
    pub(crate) async fn abandoned(&self) {
        if !self.exit_with_stdin {
            return pending().await;
        }

        let (open, closed) = oneshot::channel::<()>();
        thread::spawn(move || {
            let _ = io::copy(&mut io::stdin(), &mut io::sink());
            drop(open);
        });
        let _ = closed.await;
    }
}

/// Prints the bootstrap servers, the control server's URL and the TLS certificate as one line of
/// JSON on standard output.
pub(crate) fn announce(cluster: &Cluster, certificate: Option<&str>) {
    let line = json!({
        "bootstrap_servers": cluster.bootstrap_servers(),
        "control": cluster.control_url(),
        "certificate": certificate,
    });
    // Ignore write errors, so that the cluster keeps running if standard output is closed.
    let _ = writeln!(io::stdout(), "{line}");
}

/// Renders each frame's hex grid and field tree, as on the reference pages.
fn frames(title: &str, trees: &[Tree<'_>]) -> String {
    let content = html! {
        p { a href="/" { "All requests" } }
        @for tree in trees {
            h2 { (tree.schema().name()) }
            (pages::bytes_and_tree(tree))
        }
    };
    pages::document(title, &content).into_string()
}
