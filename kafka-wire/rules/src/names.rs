//! Rules for schema names, and case conversions.

use alloc::collections::BTreeMap;
use alloc::string::String;

use crate::rule::Rule;
use crate::{Key, Syntax, Text};

/// This module's rows in `ERRORS.md`.
pub(crate) const RULES: &[Rule<()>] = &[
    Rule {
        name: "a_name_is_ascii",
        mistake: "a schema name with anything but ASCII letters and digits, or without a letter first",
        check: (),
    },
    Rule {
        name: "a_struct_has_a_capital",
        mistake: "a nested struct whose schema name starts in lower case",
        check: (),
    },
    Rule {
        name: "names_are_distinct",
        mistake: "fields whose schema names are equal, or equal in Kafka's snake case (`COUNT` and `Count`)",
        check: (),
    },
];

/// Whether the name consists of ASCII letters and digits, and starts with a letter.
#[must_use]
#[inline]
pub fn is_name(name: &str) -> bool {
    name.starts_with(|c: char| c.is_ascii_alphabetic())
        && name.chars().all(|c| c.is_ascii_alphanumeric())
}

/// Returns an error message if `name`, given explicitly by the user, is not a valid schema name.
#[must_use]
#[inline]
pub fn not_a_name(name: &str) -> Option<Text> {
    if is_name(name) {
        return None;
    }
    let text =
        Text::new("a schema name must be ASCII letters and digits and start with a letter, so ");
    let text = text.quoted(name).push(" is invalid").fix("write ");
    let plain = pascal_case(&name.replace(|c: char| !c.is_ascii_alphanumeric(), "_"));
    Some(if is_name(&plain) { text.new_text(Key::Name, &plain) } else { text.push("a valid name") })
}

/// Returns an error message if a struct's schema name starts with a lowercase letter.
#[must_use]
#[inline]
pub fn not_a_struct_name(name: &str, syntax: Syntax) -> Option<Text> {
    if !name.starts_with(|c: char| c.is_ascii_lowercase()) {
        return None;
    }
    let text =
        Text::new("a struct's schema name must start with a capital letter, but ").quoted(name);
    let text = text.push(" does not").fix("write ");
    Some(text.text_setting(syntax, Key::Name, &pascal_case(name)))
}

/// Checks that the field names of a struct are unique. Kafka looks up a field by three spellings,
/// such as `TopicId`, `topicId` and `topic_id`, and none of them may collide. Calls `report` for
/// each field whose name collides with an earlier field's name.
#[inline]
pub fn are_distinct<'n>(
    names: impl Iterator<Item = (usize, &'n str)>,
    syntax: Syntax,
    describe: impl Fn(usize) -> Option<&'n str>,
    mut report: impl FnMut(usize, Text),
) {
    let mut taken: BTreeMap<String, (usize, &str)> = BTreeMap::new();
    for (index, name) in names {
        let forms = [first_lower(name), snake_case(name)];
        if let Some((other, taken)) = forms.iter().find_map(|form| taken.get(form)) {
            let text = Text::new("schema name ").quoted(name);
            let text = match *taken == name {
                true => text.push(" is taken"),
                false => text.push(" differs only in case from ").quoted(taken),
            };
            let text = match describe(*other) {
                Some(field) if *taken == name => text.push(" by `").push(field).push("`"),
                Some(field) => text.push(" of `").push(field).push("`"),
                None => text,
            };
            let text = text.fix("write ").placeholder(syntax, Key::Name, "\"<name>\"");
            report(index, text.push(" with a unique name"));
        }
        for form in forms {
            taken.entry(form).or_insert((index, name));
        }
    }
}

/// Converts `topic_id` into `TopicId`.
#[must_use]
#[inline]
pub fn pascal_case(snake: &str) -> String {
    let words = snake.split('_').map(|word| {
        let mut letters = word.chars();
        letters.next().map(|first| first.to_uppercase().chain(letters).collect::<String>())
    });
    words.flatten().collect()
}

/// Converts a name to snake case as Kafka's generator does. Consecutive capitals are not split, so
/// `LeaderId` becomes `leader_id` but `ISRLeader` becomes `isrleader`.
#[must_use]
#[inline]
pub fn snake_case(name: &str) -> String {
    let mut snake = String::new();
    let mut after_capital = true;
    for c in name.chars() {
        if c.is_uppercase() && !after_capital {
            snake.push('_');
        }
        after_capital = c.is_uppercase();
        snake.extend(c.to_lowercase());
    }
    snake
}

/// Converts `TopicId` into `topicId`, as in Kafka's Java and JSON.
#[must_use]
#[inline]
pub fn first_lower(name: &str) -> String {
    let mut letters = name.chars();
    letters.next().map_or_default(|first| first.to_lowercase().chain(letters).collect())
}
