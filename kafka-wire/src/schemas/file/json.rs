//! Parses JSON with comments, as Kafka's generator does. Numbers and booleans may be quoted, and
//! unquoted ones are accepted where a string is expected. Where a list is expected, a single value
//! counts as a one-element list.

use std::path::Path;
use std::rc::Rc;

use jsonc_parser::ast::{Object as Ast, Value};
use jsonc_parser::common::Ranged;
use jsonc_parser::errors::ParseErrorKind;
use jsonc_parser::{CollectOptions, ParseOptions};

use super::error::{At, Error, Errors};

/// Strict JSON with comments: what Kafka's generator accepts.
const OPTIONS: ParseOptions = ParseOptions {
    allow_comments: true,
    allow_loose_object_property_names: false,
    allow_trailing_commas: false,
    allow_missing_commas: false,
    allow_single_quoted_strings: false,
    allow_hexadecimal_numbers: false,
    allow_unary_plus_numbers: false,
    allow_bare_decimal_point_numbers: false,
    allow_non_finite_numbers: false,
    allow_extended_string_escapes: false,
};

/// Parses `text` as a JSON object and passes it to `read`. Reports an error and returns `None` if
/// parsing fails.
pub fn parse<T>(
    file: &Rc<Path>,
    text: &str,
    errors: &Errors,
    read: impl FnOnce(Object<'_>) -> T,
) -> Option<T> {
    parse_line(file, 0, text, errors, read)
}

/// Like `parse`, for an excerpt of a file. `lines` is the number of lines before the excerpt, so
/// that errors report the right line number.
pub fn parse_line<T>(
    file: &Rc<Path>,
    lines: usize,
    text: &str,
    errors: &Errors,
    read: impl FnOnce(Object<'_>) -> T,
) -> Option<T> {
    let fail = |line, reason| {
        let line = lines + line;
        errors.push(Error { file: file.to_path_buf(), line, place: String::new(), reason });
        None
    };
    // Skip the byte order mark that some editors write.
    let text = text.trim_prefix('\u{feff}');
    match jsonc_parser::parse_to_ast(text, &CollectOptions::default(), &OPTIONS) {
        // Before 3.0, Kafka's generator ignored what follows the object, and some schemas had extra
        // brackets there. A quote indicates content that would be lost.
        Err(error)
            if matches!(error.kind(), ParseErrorKind::MultipleRootJsonValues)
                && !errors.is_strict()
                && error.range().start > 0 =>
        {
            let (schema, rest) = text.split_at_checked(error.range().start)?;
            if has_quote_outside_comments(rest) {
                let reason =
                    "the schema ends here, but more JSON follows; remove the extra `]` or `}`";
                return fail(schema.trim_end().lines().count(), reason.into());
            }
            let at = At {
                file: Rc::clone(file),
                line: lines + error.line_display(),
                place: String::new(),
            };
            errors.note(&at, "text after the schema is ignored");
            parse_line(file, lines, schema, errors, read)
        }
        Err(error) => fail(error.line_display(), format!("invalid JSON: {}", error.kind())),
        Ok(result) => match result.value {
            Some(Value::Object(ast)) => {
                let ends: Vec<usize> = text.match_indices('\n').map(|(offset, _)| offset).collect();
                let source = Source { file, lines, ends: &ends, errors };
                Some(read(Object::new(source, &ast, String::new())))
            }
            _ => fail(1, String::from("no schema found; expected a JSON object")),
        },
    }
}

/// Whether `text`, which need not be valid JSON, has a quote outside `//` and `/* */` comments.
fn has_quote_outside_comments(text: &str) -> bool {
    let mut rest = text;
    while let Some((_, from)) = rest.find(['"', '/']).map(|at| rest.split_at(at)) {
        let (content, end) = match (from.strip_prefix("//"), from.strip_prefix("/*")) {
            (Some(comment), _) => (comment, "\n"),
            (_, Some(comment)) => (comment, "*/"),
            _ if from.starts_with('"') => return true,
            _ => (from, "/"),
        };
        rest = content.split_once(end).map_or("", |(_, after)| after);
    }
    false
}

#[derive(Debug, Clone, Copy)]
struct Source<'s> {
    file: &'s Rc<Path>,
    /// The number of lines in the file before the parsed text.
    lines: usize,
    /// The byte offset of each newline in the parsed text.
    ends: &'s [usize],
    errors: &'s Errors,
}

impl Source<'_> {
    fn at(&self, offset: usize, place: &str) -> At {
        let line = self.lines + 1 + self.ends.partition_point(|&end| end < offset);
        At { file: Rc::clone(self.file), line, place: place.into() }
    }
}

/// A JSON object, with its location for error messages.
#[derive(Debug)]
pub struct Object<'s> {
    source: Source<'s>,
    ast: &'s Ast<'s>,
    place: String,
}

impl<'s> Object<'s> {
    fn new(source: Source<'s>, ast: &'s Ast<'s>, parent: String) -> Self {
        let mut object = Self { source, ast, place: parent };
        // Append the object's name to its path. If the name is missing or not a string, errors use
        // the parent's path.
        if let Some(Value::StringLit(name)) = object.value("name") {
            if !object.place.is_empty() {
                object.place.push('.');
            }
            object.place.push_str(&name.value);
        }
        object
    }

    pub fn errors(&self) -> &'s Errors {
        self.source.errors
    }

    /// The location of the object's opening brace.
    pub fn here(&self) -> At {
        self.source.at(self.ast.range.start, &self.place)
    }

    /// The location of `key`, or the start of the object if the key is missing.
    pub fn at(&self, key: &str) -> At {
        let property = self.ast.properties.iter().rfind(|property| property.name.as_str() == key);
        match property {
            Some(property) => self.source.at(property.start(), &self.place),
            None => self.here(),
        }
    }

    /// Reports an error for each key of the object that is not in `known`, and returns those keys.
    pub fn only(&self, known: &[&str]) -> Vec<String> {
        let names = self.ast.properties.iter().map(|property| property.name.as_str());
        let unknown: Vec<String> =
            names.filter(|name| !known.contains(name)).map(str::to_owned).collect();
        for name in &unknown {
            let reason = format!("unknown key `{name}`; expected {}", list(known));
            self.errors().at(&self.at(name), reason);
        }
        unknown
    }

    /// Whether the object has `key`.
    pub fn has(&self, key: &str) -> bool {
        self.value(key).is_some()
    }

    /// Returns the value of `key`, or `None` if it is missing or `null`. The last duplicate key
    /// wins.
    fn value(&self, key: &str) -> Option<&'s Value<'s>> {
        let property =
            self.ast.properties.iter().rfind(|property| property.name.as_str() == key)?;
        Some(&property.value).filter(|value| !matches!(value, Value::NullKeyword(_)))
    }

    fn wrong(&self, key: &str, wanted: &str) {
        self.errors().at(&self.at(key), format!("`{key}` must be {wanted}"));
    }

    pub fn text(&self, key: &str) -> Option<String> {
        let text = plain(self.value(key)?);
        if text.is_none() {
            self.wrong(key, "a string");
        }
        text
    }

    pub fn number(&self, key: &str) -> Option<i64> {
        let number = plain(self.value(key)?).and_then(|text| text.parse().ok());
        if number.is_none() {
            self.wrong(key, "a whole number");
        }
        number
    }

    /// The value of a flag; false if the key is missing.
    pub fn flag(&self, key: &str) -> bool {
        match self.value(key).map(plain) {
            None => false,
            Some(Some(text)) if text == "true" => true,
            Some(Some(text)) if text == "false" => false,
            Some(_) => {
                self.wrong(key, "true or false");
                false
            }
        }
    }

    pub fn texts(&self, key: &str) -> Option<Vec<String>> {
        let texts: Option<Vec<_>> = elements(self.value(key)?).map(plain).collect();
        if texts.is_none() {
            self.wrong(key, "a list of strings");
        }
        texts
    }

    /// Reads the value of `key` as an object with string values, and returns its entries.
    pub fn pairs(&self, key: &str) -> Option<Vec<(String, String)>> {
        let pairs = match self.value(key)? {
            Value::Object(ast) => ast
                .properties
                .iter()
                .map(|pair| Some((pair.name.as_str().to_owned(), plain(&pair.value)?)))
                .collect(),
            _ => None,
        };
        if pairs.is_none() {
            self.wrong(key, "an object of version ranges and header versions");
        }
        pairs
    }

    pub fn objects(&self, key: &str) -> Option<Vec<Self>> {
        let object = |value: &'s Value<'s>| match value {
            Value::Object(ast) => Some(Object::new(self.source, ast, self.place.clone())),
            _ => None,
        };
        let objects: Option<Vec<_>> = elements(self.value(key)?).map(object).collect();
        if objects.is_none() {
            self.wrong(key, "a list of objects");
        }
        objects
    }
}

fn plain(value: &Value<'_>) -> Option<String> {
    match value {
        Value::StringLit(text) => Some(text.value.clone().into_owned()),
        Value::NumberLit(number) => Some(number.value.into()),
        Value::BooleanLit(flag) => Some(flag.value.to_string()),
        _ => None,
    }
}

fn elements<'s>(value: &'s Value<'s>) -> impl Iterator<Item = &'s Value<'s>> {
    match value {
        Value::Array(array) => array.elements.iter(),
        one => std::slice::from_ref(one).iter(),
    }
}

/// Formats a list of alternatives: `a`, `b` or `c`.
fn list(words: &[&str]) -> String {
    let quoted: Vec<String> = words.iter().map(|word| format!("`{word}`")).collect();
    match quoted.split_last() {
        Some((last, [])) => last.clone(),
        Some((last, rest)) => format!("{} or {last}", rest.join(", ")),
        None => String::new(),
    }
}
