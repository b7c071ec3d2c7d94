//! RE2/J's named character classes.

use regex_syntax::hir::{Class, ClassUnicode, ClassUnicodeRange, HirKind};

pub(super) fn range(first: char, last: char) -> ClassUnicode {
    ClassUnicode::new([ClassUnicodeRange::new(first, last)])
}

/// The ASCII-only class for `\d`, `\s` or `\w`.
pub(super) fn perl(letter: char) -> Option<ClassUnicode> {
    match letter {
        'd' => posix("digit"),
        's' => lookup(r"[\t\n\f\r ]"),
        'w' => posix("word"),
        _ => None,
    }
}

/// The character class for `[:name:]`.
pub(super) fn posix(name: &str) -> Option<ClassUnicode> {
    const NAMES: &str =
        "alnum alpha ascii blank cntrl digit graph lower print punct space upper word xdigit";
    NAMES.split(' ').find(|known| *known == name).and_then(|_| lookup(&format!("[[:{name}:]]")))
}

/// The character class for `\p{name}`, where `name` is an abbreviated general category, a script or
/// `Any`.
pub(super) fn unicode(name: &str) -> Option<ClassUnicode> {
    let is_word = name.chars().all(|c| c.is_ascii_alphabetic() || c == '_');
    if !is_word || !name.starts_with(|c: char| c.is_ascii_uppercase()) {
        return None;
    }
    match name {
        "Any" => Some(range('\0', char::MAX)),
        // Rust strings cannot contain surrogates.
        "Cs" => Some(ClassUnicode::empty()),
        // RE2/J has no category for unassigned code points.
        "C" => lookup(r"[\p{Cc}\p{Cf}\p{Co}]"),
        "Cn" | "LC" => None,
        _ if name.len() <= 2 && name != "Yi" => lookup(&format!(r"\p{{gc={name}}}")),
        _ => lookup(&format!(r"\p{{sc={name}}}")),
    }
}

/// Looks up a character class in the `regex-syntax` tables.
fn lookup(class: &str) -> Option<ClassUnicode> {
    match regex_syntax::parse(class).ok()?.into_kind() {
        HirKind::Class(Class::Unicode(class)) => Some(class),
        HirKind::Literal(literal) => {
            let only = str::from_utf8(&literal.0).ok()?.chars().next()?;
            Some(range(only, only))
        }
        _ => None,
    }
}
