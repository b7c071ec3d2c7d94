//! Reads an item in the wrong syntax as its error says to write it, so that all rules check it in the
//! same run.

use proc_macro2::{Ident, Span, TokenStream};
use quote::{ToTokens, quote};

use super::super::keys::{Key, Place};
use super::super::repeated::checked;
use super::super::tokens::{at, lexed};
use super::super::value::string;
use super::{Item, List, Value};
use crate::versions;

impl List<'_> {
    /// Reports tokens that stand for several items, and reads the `items` that replace them.
    pub(super) fn rewrite_all(&mut self, on: &impl ToTokens, why: &str, items: &str) {
        let advice = checked(self.errors, format!("write `{items}`"), self.kind);
        self.errors.error(on, format!("{why}; {advice}"));
        let tokens = lexed(advice.split('`').nth(1).unwrap_or(items)).unwrap_or_default();
        let tokens = at(tokens, start(on));
        if let [(key, _)] = *self.keys_in(tokens.clone())
            && !items.contains(',')
        {
            self.errors.last_rewrites(key.name());
        }
        self.read(tokens);
    }

    /// Reports `tagged` with versions, or as a flag beside `tag`. Returns whether the item is either.
    pub(super) fn rewrite_tagged(&mut self, ident: &Ident, value: &Value) -> bool {
        if ident != "tagged" || self.place != Place::Field || self.errors.has_no_tags() {
            return false;
        }
        let range = string(&value.to_token_stream());
        let range = range.filter(|text| versions::parse(text).is_ok_and(|it| it.is_open_ended()));
        let tag = match self.has("tag") {
            true => String::new(),
            false => format!("tagged = {}, ", self.errors.suggested_tag()),
        };
        match (range, value) {
            (Some(range), _) if !self.has("tagged_versions") => {
                let items = format!("{tag}tagged_versions = \"{range}\"");
                self.rewrite_all(
                    &quote!(#ident = #value),
                    "`tagged` takes the tag, not versions",
                    &items,
                );
            }
            (_, Value::None) if tag.is_empty() => {
                self.errors.error(ident, "a field with a tag needs no flag beside it; remove it");
            }
            _ => return false,
        }
        true
    }

    /// Reports an item in the wrong syntax, whose value is `written`. Returns the item that the advice
    /// in `text` leads to.
    pub(super) fn rewrite(
        &self,
        on: impl ToTokens,
        text: &str,
        key: Option<Key>,
        written: &TokenStream,
    ) -> Option<Item> {
        self.errors.error(&on, text);
        let key = key?;
        let span = start(&on);
        self.errors.last_rewrites(key.name());
        let is_range =
            matches!(key, Key::Versions | Key::Flexible | Key::TaggedVersions | Key::Nullable);
        let value = match is_range && !written.is_empty() && string(written).is_none() {
            // The parser of ranges knows best what `3` or `false` means for this key.
            true => Some(Value::Is(at(written.clone(), span))),
            false => advised(text, key, span),
        };
        let item = self.wrong(key, Ident::new(key.name(), span));
        Some(Item { value: value.unwrap_or(Value::Wrong), ..item })
    }
}

/// The value that an error says to write, unless the error offers a choice or only an example.
pub(in crate::attr) fn advised(text: &str, key: Key, span: Span) -> Option<Value> {
    let item = text.split_once("; write `")?.1.strip_suffix('`').filter(|it| !it.contains('`'))?;
    match item.strip_prefix(key.name())? {
        "" => Some(Value::None),
        rest => Some(Value::Is(at(lexed(rest.strip_prefix(" = ")?)?, span))),
    }
}

fn start(tokens: &impl ToTokens) -> Span {
    tokens.to_token_stream().into_iter().next().map_or_else(Span::call_site, |token| token.span())
}
