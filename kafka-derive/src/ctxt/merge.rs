//! Merges the error about an item's syntax with a later error that replaces or removes the item. Apart,
//! the two errors would contradict each other.

use quote::ToTokens;

use super::{Ctxt, Report, identity, start, without_groups};

impl Ctxt {
    /// Adds another mistake to the one that is reported on the same tokens, so that one error says
    /// what to write for both.
    pub(crate) fn correct(&self, on: impl ToTokens, text: &str) {
        let on = without_groups(on.to_token_stream());
        // Other keys to add do not replace the value.
        if !text.contains("; write ") {
            return self.error(on, text);
        }
        let (place, identity) = (self.place.get(), identity(&on));
        let earlier = self.errors.borrow_mut().as_mut().and_then(|errors| {
            let at = errors.iter().position(|it| it.place == place && it.identity == identity)?;
            Some(errors.remove(at))
        });
        let both = earlier.and_then(|earlier| {
            let ((first, correction), (why, advice)) =
                (earlier.text.split_once("; ")?, text.split_once("; ")?);
            let advice = earlier
                .value_of
                .map_or_else(|| advice.to_owned(), |key| after(correction, advice, key));
            Some(format!("{first}, and {why}; {advice}"))
        });
        self.error(on, both.as_deref().unwrap_or(text));
    }

    /// Checks advice to move a key from a field to the struct. If the struct refuses the key, the key must
    /// go. If the struct lacks the key, the move also corrects that mistake.
    pub(super) fn fit_to_the_struct(&self, text: String) -> String {
        let moved = text.strip_suffix("` to the struct").and_then(|it| it.rsplit_once("; move `"));
        let Some((why, key)) = moved else { return text };
        if self.refused_above.borrow().contains(&key) {
            return format!("{why}; remove it");
        }
        if let Some(errors) = self.errors.borrow_mut().as_mut() {
            errors.retain(|it| !it.text.contains(&format!("also needs `{key}`;")));
        }
        text
    }

    /// Records that the last error says how to write `key`. The tokens of that item have the span of the
    /// error's first token.
    pub(crate) fn last_rewrites(&self, key: &'static str) {
        if let Some(last) = self.errors.borrow_mut().as_mut().and_then(|errors| errors.last_mut()) {
            last.rewrites = Some(key);
        }
    }
}

pub(super) fn merged(errors: Vec<Report>) -> Vec<Report> {
    let mut merged: Vec<Report> = Vec::new();
    for later in errors {
        if !merged.iter_mut().any(|first| absorb(first, &later).is_some()) {
            merged.push(later);
        }
    }
    merged
}

/// Gives `first` the advice of `later`; `None` if the author can follow both.
fn absorb(first: &mut Report, later: &Report) -> Option<()> {
    let key = first.rewrites.or(first.value_of).filter(|_| first.place == later.place)?;
    let (syntax, rewrite) = first.text.rsplit_once("; ")?;
    let (why, advice) = later.text.rsplit_once("; ")?;
    let advice = if first.rewrites.is_some() && start(&first.on) == start(&later.on) {
        with_the_key(advice, key).replace(&format!("remove `{key}`"), "remove it")
    } else if later.on.to_string() == key && rewrite.starts_with(&format!("write `{key} = ")) {
        advice.to_owned()
    } else {
        return None;
    };
    if !settles(&advice, key) {
        return None;
    }
    if advice != rewrite {
        first.text = format!("{syntax}, and {why}; {}", after(rewrite, &advice, key));
    }
    Some(())
}

/// Whether the advice replaces or removes the item with this key.
fn settles(advice: &str, key: &str) -> bool {
    advice.contains(&format!("`{key} = "))
        || advice.contains("remove it")
        || advice.contains(&format!("remove `{key}`"))
}

/// Adds the correction of an item to each way in `advice` that would leave the item as it is.
fn after(correction: &str, advice: &str, key: &str) -> String {
    let correction = with_the_key(correction.split(", or ").next().unwrap_or(correction), key);
    let ways = advice.split(", or ").map(|way| {
        let way = way.trim_start_matches("else ");
        let is_an_edit = ["write `", "add `", "remove `"].iter().any(|verb| way.starts_with(verb));
        match is_an_edit && !settles(way, key) {
            true => format!("{correction} and {way}"),
            false => way.replace(" and remove it", " and remove the key"),
        }
    });
    ways.collect::<Vec<_>>().join(", or ")
}

/// Turns advice about a value into advice about the item: `"1+"` becomes `versions = "1+"`.
fn with_the_key(advice: &str, key: &str) -> String {
    if advice.contains('`') {
        return advice.to_owned();
    }
    let advice = advice.replace("did you mean", "write");
    let parts = advice.trim_end_matches('?').split('"').enumerate();
    let keyed = |(index, part): (usize, &str)| match index % 2 {
        0 => part.to_owned(),
        _ => format!("`{key} = \"{part}\"`"),
    };
    parts.map(keyed).collect()
}
