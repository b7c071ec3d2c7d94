//! Parses the values of attributes. Each parser reports a wrong value once, and returns `None` for it.

use kafka_rules::HeaderVersion;
use proc_macro2::TokenStream;
use syn::parse::Parser;
use syn::punctuated::Punctuated;
use syn::{Ident, Lit, Path, Token, Type};

use super::literal;
use crate::diagnostic::{Diagnostics, Fix};
use crate::hints;
use crate::keys::{Key, Place};
use crate::lints::allow_qualified;
use crate::model::{Entity, Goal, Listener, Versions};

/// The value of an attribute, not parsed yet.
pub(super) struct Value<'a> {
    pub(super) key: Key,
    pub(super) tokens: &'a TokenStream,
    pub(super) place: Place,
    pub(super) errors: &'a mut Diagnostics,
}

impl Value<'_> {
    /// Reports an invalid value. If `hints` is empty, the error describes the expected form.
    #[track_caller]
    fn reject<T>(self, problem: &str, hints: impl IntoIterator<Item = Fix>) -> Option<T> {
        let error = self.errors.report(self.tokens, problem).fixes(hints);
        if error.fixes.is_empty() {
            error.fix(hints::form(self.key));
        }
        None
    }

    /// Parses an API key or a tag. `kafka-rules` validates its range.
    pub(super) fn integer(self) -> Option<i64> {
        let hint = literal::unquoted(self.tokens).parse::<i64>().ok();
        let key = self.key;
        let hint = match literal::in_tokens(self.tokens) {
            Some((negative, Lit::Int(digits))) => {
                match literal::integer(negative, &digits)
                    .and_then(|number| i64::try_from(number).ok())
                {
                    Some(number) if digits.suffix().is_empty() => return Some(number),
                    Some(number) => Some(number),
                    None => return self.reject("this number is too large", None),
                }
            }
            _ => hint,
        };
        let problem = format!("`{key}` takes an integer literal, without quotes or a suffix");
        let fix = match hint {
            None if key == Key::Tagged => hints::range_as_tag(&literal::unquoted(self.tokens)),
            _ => hint.map(|number| Fix::Set(key, number.to_string())),
        };
        self.reject(&problem, fix)
    }

    pub(super) fn versions(self) -> Option<Versions> {
        let problem = match literal::string(self.tokens).map(|text| (text.parse(), text)) {
            Some((Ok(versions), _)) => return Some(versions),
            Some((Err(_), text)) => format!("{text:?} is not a range of versions from 0 to 32767"),
            None => "a version range must be a string literal".to_owned(),
        };
        let text = literal::unquoted(self.tokens);
        let fixes = hints::switched(self.key, self.place, &text)
            .unwrap_or_else(|| hints::version_range(self.key, &text));
        self.reject(&problem, fixes)
    }

    /// Parses a schema name or topic name. `kafka-rules` validates its characters.
    pub(super) fn text(self) -> Option<String> {
        literal::string(self.tokens).or_else(|| {
            let key = self.key;
            let word = syn::parse2::<Ident>(self.tokens.clone()).ok();
            // Do not suggest quoting a constant's name, which is not its value.
            let word = word.filter(|word| word.to_string().contains(char::is_lowercase));
            let problem =
                format!("`{key}` takes a string literal, because a macro cannot read a constant");
            self.reject(&problem, word.map(|word| Fix::set_quoted(key, word)))
        })
    }

    pub(super) fn ty(self) -> Option<Type> {
        syn::parse2(allow_qualified(self.tokens.clone()))
            .ok()
            .or_else(|| self.reject_path("a type"))
    }

    pub(super) fn path(self) -> Option<Path> {
        Path::parse_mod_style
            .parse2(self.tokens.clone())
            .ok()
            .or_else(|| self.reject_path("a path"))
    }

    fn reject_path<T>(self, expected: &str) -> Option<T> {
        let is_path = |text: &String| {
            text.split("::").all(|word| {
                word.starts_with(char::is_alphabetic)
                    && word.chars().all(|c| c == '_' || c.is_alphanumeric())
            })
        };
        let key = self.key;
        let unquoted = literal::string(self.tokens).filter(is_path);
        let problem = format!("`{key}` takes {expected}, without quotes");
        self.reject(&problem, unquoted.map(|path| Fix::Set(key, path)))
    }

    pub(super) fn goal(self) -> Option<Goal> {
        match self.tokens.to_string().as_str() {
            "speed" => Some(Goal::Speed),
            "code_size" => Some(Goal::CodeSize),
            _ => {
                let goals = ["speed", "code_size"].map(|goal| Fix::Set(self.key, goal.to_owned()));
                self.reject("expected `speed` or `code_size`, without quotes", goals)
            }
        }
    }

    pub(super) fn entity(self) -> Option<Entity> {
        literal::string(self.tokens).and_then(|word| Entity::named(&word)).or_else(|| {
            let fixes = hints::entity(&literal::unquoted(self.tokens));
            self.reject("expected an entity type in quotes", fixes)
        })
    }

    pub(super) fn listeners(self) -> Option<Vec<Listener>> {
        let fix = || hints::listeners(&self.tokens.to_string());
        let words = Punctuated::<Ident, Token![,]>::parse_terminated.parse2(self.tokens.clone());
        let Ok(words) = words else {
            let fix = fix();
            return self.reject("expected listener names without quotes", [fix]);
        };
        let words: Vec<_> = words.into_iter().map(|word| (word.to_string(), word)).collect();
        self.errors.if_none(|errors| {
            let mut listeners = Vec::new();
            for (name, word) in &words {
                match Listener::named(name) {
                    Some(listener) if !listeners.contains(&listener) => listeners.push(listener),
                    Some(_) => {
                        _ = errors.report(word, format!("`{name}` is specified twice")).fix(fix())
                    }
                    None => {
                        _ = errors.report(word, format!("`{name}` is not a listener")).fix(fix())
                    }
                }
            }
            listeners
        })
    }

    /// Parses a header version list such as `"0: 1, 1+: 2"`.
    pub(super) fn header_versions(self) -> Option<Vec<HeaderVersion>> {
        let entries = literal::string(self.tokens)
            .and_then(|text| text.split(',').map(header_version).collect::<Option<Vec<_>>>());
        match entries {
            Some(entries) if entries.is_sorted_by_key(|entry| entry.versions.min()) => {
                Some(entries)
            }
            Some(_) => self.reject("header versions must be listed in ascending order", None),
            None => self.reject("expected pairs of a range and a header version, in quotes", None),
        }
    }
}

fn header_version(pair: &str) -> Option<HeaderVersion> {
    let (range, header) = pair.split_once(':')?;
    let versions = range.trim().parse().ok().filter(|range: &Versions| !range.is_empty())?;
    // `parse` alone would accept a sign.
    let digits =
        Some(header.trim()).filter(|text| text.bytes().all(|byte| byte.is_ascii_digit()))?;
    Some(HeaderVersion::new(versions, digits.parse().ok()?))
}
