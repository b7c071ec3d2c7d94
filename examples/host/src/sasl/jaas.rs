//! Parses PLAIN users from JAAS, Java's login configuration format. Errors never quote option
//! values.
//!
//! ```text
//! file     (SECTION { module* } ;)*
//! module   CLASS FLAG (NAME = VALUE)* ;
//! ```

use std::env;
use std::iter::Peekable;
use std::path::Path;
use std::vec::IntoIter;

use examples_support::settings::{has_placeholder, read_text};

use super::PlainUsers;

const PLAIN: &str = "org.apache.kafka.common.security.plain.PlainLoginModule";
const SCRAM: &str = "org.apache.kafka.common.security.scram.ScramLoginModule";
const FLAGS: [&str; 4] = ["optional", "required", "requisite", "sufficient"];
const OPTION: &str = "-Djava.security.auth.login.config=";
const SYMBOLS: [char; 4] = ['{', '}', ';', '='];
const PLACEHOLDER: &str = "${...} placeholders are unsupported; write the value itself";

struct Module {
    class: String,
    options: Vec<(String, String)>,
}

#[derive(PartialEq)]
enum Token {
    Symbol(char),
    /// A word, or the contents of a quoted string.
    Text(String),
}

/// The remaining tokens, each with its line number.
struct Parser(Peekable<IntoIter<(usize, Token)>>);

/// Parses the users in a listener's `plain.sasl.jaas.config`.
pub(crate) fn users_of_setting(text: &str) -> Result<PlainUsers, String> {
    users(vec![Parser::new(text)?.setting()?])
}

/// Validates a listener's `sasl.jaas.config` for a SCRAM mechanism. The setting must name Kafka's
/// `ScramLoginModule`.
pub(crate) fn check_scram(text: &str) -> Result<(), String> {
    match Parser::new(text)?.setting()?.class == SCRAM {
        true => Ok(()),
        false => Err(format!("unsupported login module; write {SCRAM}")),
    }
}

/// Reads the SASL/PLAIN users from the JAAS file that the `KAFKA_OPTS` environment variable names,
/// if any. The variable is read even without `--from-env`, because Kafka's scripts also read it
/// outside containers.
pub(super) fn users_from_kafka_opts(listener: &str) -> Result<Option<PlainUsers>, String> {
    let options = env::var_os("KAFKA_OPTS").unwrap_or_default();
    let options = options.to_string_lossy();
    let Some((_, rest)) = options.rsplit_once(OPTION) else { return Ok(None) };

    // Java also accepts a URL, and a second `=` that disables its default JAAS files.
    let name = rest.split_whitespace().next().unwrap_or_default();
    let name = name.trim_start_matches('=').trim_matches(['"', '\'']);
    let path = Path::new(name.trim_prefix("file:"));
    let text = read_text(path).map_err(|error| format!("KAFKA_OPTS: {error}"))?;
    let users = users_of_file(&text, listener);
    users.map(Some).map_err(|error| format!("{}: {error}", path.display()))
}

/// Parses the SASL/PLAIN users in a JAAS file. As in Kafka, a `LISTENER.KafkaServer` section for
/// this listener takes precedence over the `KafkaServer` section.
pub(crate) fn users_of_file(text: &str, listener: &str) -> Result<PlainUsers, String> {
    let mut sections = Parser::new(text)?.file()?;
    let listener_section = format!("{}.KafkaServer", listener.to_lowercase());
    let position = |wanted: &str| sections.iter().position(|(name, _)| name == wanted);
    let position = position(&listener_section).or_else(|| position("KafkaServer"));
    let position =
        position.ok_or_else(|| format!("expected a section KafkaServer or {listener_section}"))?;
    users(sections.swap_remove(position).1)
}

fn users(modules: Vec<Module>) -> Result<PlainUsers, String> {
    if let Some(other) =
        modules.iter().find(|module| module.class != PLAIN && module.class != SCRAM)
    {
        return Err(format!("unsupported login module {:?}; write {PLAIN}", other.class));
    }
    if !modules.iter().any(|module| module.class == PLAIN) {
        return Err(format!("PLAIN needs the module {PLAIN}"));
    }

    // For a duplicate user, the first module wins; within a module, the last option wins.
    let mut users = PlainUsers::new();
    let modules = modules.into_iter().rev().filter(|module| module.class == PLAIN);
    for (name, password) in modules.flat_map(|module| module.options) {
        let Some(user) = name.strip_prefix("user_") else { continue };
        // Kafka may expand a `${...}` placeholder, but this broker does not. Reject it, because its
        // literal text would become the password.
        if has_placeholder(&password) {
            return Err(format!("password of {user:?}: {PLACEHOLDER}"));
        }
        users.insert(user.into(), password.into_bytes().into());
    }
    Ok(users)
}

impl Parser {
    fn new(text: &str) -> Result<Self, String> {
        let mut tokens = Vec::new();
        let mut line = 1;
        let mut rest = text;
        while !rest.is_empty() {
            let (token, after) = first_token(rest).map_err(|why| format!("line {line}: {why}"))?;
            tokens.extend(token.map(|token| (line, token)));
            line += rest.split_at(rest.len() - after.len()).0.matches('\n').count();
            rest = after;
        }
        Ok(Self(tokens.into_iter().peekable()))
    }

    fn file(mut self) -> Result<Vec<(String, Vec<Module>)>, String> {
        let mut sections = Vec::new();
        while self.0.peek().is_some() {
            let name = self.text("a section name")?;
            self.symbol('{')?;
            if sections.iter().any(|(other, _)| *other == name) {
                return Err(format!("duplicate section {name:?}; remove one"));
            }
            let mut modules = Vec::new();
            while !self.eat('}') {
                modules.push(self.module()?);
            }
            self.symbol(';')?;
            sections.push((name, modules));
        }
        Ok(sections)
    }

    fn setting(mut self) -> Result<Module, String> {
        let module = self.module()?;
        match self.0.peek() {
            None => Ok(module),
            Some(_) => Err(self.expected("only one module")),
        }
    }

    fn module(&mut self) -> Result<Module, String> {
        let class = self.text("a login module")?;
        let is_flag = |token: &Token| matches!(token, Token::Text(word) if FLAGS.contains(&&*word.to_lowercase()));
        if self.0.next_if(|(_, token)| is_flag(token)).is_none() {
            return Err(self.expected("`required` after the login module"));
        }

        let mut options = Vec::new();
        while !self.eat(';') {
            let name = self.text("an option or `;`")?;
            self.symbol('=')?;
            options.push((name, self.text("a value in quotes")?));
        }
        Ok(Module { class, options })
    }

    fn text(&mut self, what: &str) -> Result<String, String> {
        match self.0.next_if(|(_, token)| matches!(token, Token::Text(_))) {
            Some((_, Token::Text(text))) => Ok(text),
            _ => Err(self.expected(what)),
        }
    }

    fn symbol(&mut self, symbol: char) -> Result<(), String> {
        if self.eat(symbol) { Ok(()) } else { Err(self.expected(&format!("`{symbol}`"))) }
    }

    fn eat(&mut self, symbol: char) -> bool {
        self.0.next_if(|(_, token)| *token == Token::Symbol(symbol)).is_some()
    }

    fn expected(&mut self, what: &str) -> String {
        match self.0.peek() {
            Some((line, _)) => format!("line {line}: expected {what}"),
            None => format!("expected {what}, found the end of the text"),
        }
    }
}

/// Splits the first token off `text`. Whitespace and comments yield no token.
fn first_token(text: &str) -> Result<(Option<Token>, &str), &'static str> {
    if let Some(comment) = text.strip_prefix("/*") {
        return Ok((None, comment.split_once("*/").ok_or("unterminated comment")?.1));
    }
    if text.starts_with("//") {
        return Ok((None, text.split_once(['\n', '\r']).map_or("", |(_, rest)| rest)));
    }
    if text.starts_with("${") {
        return Err(PLACEHOLDER);
    }

    let mut chars = text.chars();
    let token = match chars.next() {
        None | Some(..=' ') => None,
        Some(symbol) if SYMBOLS.contains(&symbol) => Some(Token::Symbol(symbol)),
        Some(quote @ ('"' | '\'')) => Some(Token::Text(quoted(&mut chars, quote)?)),
        Some(_) => {
            let ends = |char: char| char <= ' ' || SYMBOLS.contains(&char);
            let (word, rest) = text.split_at(text.find(ends).unwrap_or(text.len()));
            if !is_word(word) {
                return Err("unquoted text starts with a digit or contains a special character; \
                            put it in double quotes, or start a comment with ` //`");
            }
            return Ok((Some(Token::Text(word.into())), rest));
        }
    };
    Ok((token, chars.as_str()))
}

/// Whether `text` is valid without quotes, meaning that Java's `StreamTokenizer` reads it as one
/// word. Java rejects other unquoted text, except that it treats `/` as the start of a line
/// comment.
fn is_word(text: &str) -> bool {
    let is_letter = |char: char| {
        matches!(char, 'a'..='z' | 'A'..='Z' | '_' | '$' | '*' | '\u{a0}'..)
            && !char.is_whitespace()
    };
    text.starts_with(is_letter)
        && text.chars().all(|char| is_letter(char) || matches!(char, '0'..='9' | '.' | '-'))
}

/// Reads up to the closing quote, which must be on the same line.
fn quoted(chars: &mut impl Iterator<Item = char>, quote: char) -> Result<String, &'static str> {
    const UNTERMINATED: &str = "unterminated quoted string";
    let mut text = String::new();
    loop {
        text.push(match chars.next().ok_or(UNTERMINATED)? {
            '\n' | '\r' => return Err(UNTERMINATED),
            end if end == quote => return Ok(text),
            '\\' => match chars.next().ok_or(UNTERMINATED)? {
                'n' => '\n',
                'r' => '\r',
                't' => '\t',
                // Java reads these as control characters and octal codes, which is rarely intended.
                'a' | 'b' | 'f' | 'v' | '0'..='7' => {
                    return Err("unsupported escape sequence; remove or double the backslash");
                }
                other => other,
            },
            other => other,
        });
    }
}
