//! Implements `--guess`.

use std::io;

use kafka_wire::MessageKind;
use kafka_wire::explain::{Guess, Secrets, guess};
use kafka_wire::inspect::Content::Text;

use super::ahead::Lookahead;
use super::is_secret_request;
use crate::explain::advice::options;
use crate::explain::input::Reader;
use crate::explain::output::Output;
use crate::explain::view::Scope;

/// Maximum number of guesses to list.
const GUESSES: usize = 20;

/// Lists the messages that match the input. Returns whether there are any.
pub(crate) fn list(
    reader: Reader,
    only_responses: bool,
    scope: &Scope,
    out: &mut Output,
) -> io::Result<bool> {
    let mut ahead = Lookahead::new(reader);
    ahead.all()?;
    let mut guesses = guess(scope.catalogue.schemas(), &ahead.bytes, &scope.options);
    if !scope.shows_secrets && may_quote_secrets(&guesses, &ahead.bytes, scope) {
        for guess in &mut guesses {
            let sentences = guess.reasons.iter_mut().chain(&mut guess.doubts);
            for sentence in sentences {
                if let Some(quote) = sentence.find('"') {
                    sentence.replace_range(quote.., Secrets::HIDDEN);
                }
            }
        }
    }
    guesses.retain(|guess| !only_responses || guess.schema.kind == MessageKind::Response);
    for guess in guesses.iter().take(GUESSES) {
        out.guess(guess, &options(guess))?;
    }
    if guesses.len() > GUESSES {
        out.line(&format!("… and {} others that are less likely", guesses.len() - GUESSES))?;
    }
    if guesses.is_empty() {
        out.error("", "no known message matches the whole input")?;
    }
    Ok(!guesses.is_empty())
}

/// Whether the strings that the guesses quote from the input may be secret. Returns `true` if the
/// best guess finds a secret, if the request header names an API that carries secrets, or if any
/// guess finds a sensitive config.
fn may_quote_secrets(guesses: &[Guess], bytes: &[u8], scope: &Scope) -> bool {
    let has_secrets = |(index, guess): (usize, &Guess)| {
        let tree = guess.form.tree(guess.schema, guess.versions.max(), bytes, &scope.options);
        let secrets = scope.catalogue.secrets_in_tree(&tree, None, None);
        let mut hidden = tree.nodes().iter().filter(|node| secrets.hides(node));
        hidden.any(|node| index == 0 || matches!(node.content(), Text(_)))
    };
    is_secret_request(scope.catalogue, bytes) || guesses.iter().enumerate().any(has_secrets)
}
