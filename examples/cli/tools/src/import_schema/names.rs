//! Converts the names in Kafka's schemas into Rust identifiers.

use std::collections::HashMap;

use kafka_rules::Primitive;
pub(crate) use kafka_rules::names::pascal_case;
use kafka_rules::names::snake_case as kafkas_snake_case;
pub(crate) use kafka_wire::schemas::file::names::{first_upper, snake_case};

use crate::import_schema::schema::{Field, Message};

/// Keywords, which need `r#` to be identifiers.
const KEYWORDS: &[&str] = &[
    "abstract", "as", "async", "await", "become", "box", "break", "const", "continue", "do", "dyn",
    "else", "enum", "extern", "false", "final", "fn", "for", "gen", "if", "impl", "in", "let",
    "loop", "macro", "match", "mod", "move", "mut", "override", "priv", "pub", "ref", "return",
    "static", "struct", "trait", "true", "try", "type", "typeof", "unsafe", "unsized", "use",
    "virtual", "where", "while", "yield",
];

/// Keywords that cannot be raw identifiers.
const PATHS: &[&str] = &["self", "super", "crate"];

/// Type and trait names that generated code uses, in addition to the Rust types for Kafka's
/// primitives. Generated structs must not shadow them.
const TYPES: &[&str] = &[
    "Box",
    "Clone",
    "Cow",
    "Debug",
    "ErrorCode",
    "IntArray",
    "KafkaBytes",
    "KafkaMessage",
    "LazyArray",
    "Option",
    "PartialEq",
    "RecordsRef",
    "SecretBytes",
    "Self",
    "String",
    "TaggedFields",
];

/// Whether generated files already use `name`, so that no struct may have it.
pub(crate) fn is_taken(name: &str) -> bool {
    TYPES.contains(&name) || Primitive::ALL.iter().any(|ty| ty.rust() == name)
}

/// Names of library types that the derive rejects as field types. A generated struct with one of
/// these names must be referred to as `self::Name`.
const UNSUPPORTED: &[&str] = &[
    "CString",
    "Instant",
    "IpAddr",
    "Ipv4Addr",
    "Ipv6Addr",
    "OsString",
    "PathBuf",
    "RequestFrame",
    "SocketAddr",
    "SystemTime",
];

/// The path that a field uses to refer to the struct `name` in the same file.
pub(crate) fn struct_path(name: &str) -> String {
    let wrapped = name.strip_prefix("NonZero").or_else(|| name.strip_prefix("Atomic"));
    let bits = wrapped.and_then(|ty| ty.strip_prefix(['I', 'U']));
    let is_wrapper =
        wrapped == Some("Bool") || matches!(bits, Some("8" | "16" | "32" | "64" | "128" | "size"));
    match is_wrapper || UNSUPPORTED.contains(&name) {
        true => format!("self::{name}"),
        false => name.to_owned(),
    }
}

/// The Rust name of a message.
pub(crate) fn of_message(message: &Message) -> String {
    let name = first_upper(&plain(&message.name));
    match is_taken(&name) {
        true => name + "Message",
        false => name,
    }
}

/// Returns the snake_case names of a struct's fields. Names that would collide are converted with
/// Kafka's snake_case rules instead.
pub(crate) fn of_fields(fields: &[Field]) -> Vec<String> {
    let snakes: Vec<String> = fields.iter().map(|field| snake_case(&plain(&field.name))).collect();
    let mut count: HashMap<&str, usize> = HashMap::new();
    for snake in &snakes {
        *count.entry(snake).or_default() += 1;
    }
    let name = |(field, snake): (&Field, &String)| match count.get(snake.as_str()) {
        Some(1) => snake.clone(),
        _ => kafkas_snake_case(&plain(&field.name)),
    };
    fields.iter().zip(&snakes).map(name).collect()
}

/// Picks a name for the field that stores unknown tagged fields, avoiding the names in `others`.
pub(crate) fn of_unknown_tagged_fields(others: &[String]) -> String {
    let mut name = String::from("unknown_tagged_fields");
    while others.contains(&name) {
        name.insert_str(0, "other_");
    }
    name
}

/// Converts a snake_case name into a valid field or module identifier.
pub(crate) fn ident(snake: &str) -> String {
    match snake {
        _ if PATHS.contains(&snake) => format!("{snake}_"),
        _ if KEYWORDS.contains(&snake) => format!("r#{snake}"),
        _ => snake.to_owned(),
    }
}

/// Replaces each character that is not an ASCII letter, digit or underscore with an underscore.
pub(crate) fn plain(name: &str) -> String {
    name.replace(|c: char| !c.is_ascii_alphanumeric() && c != '_', "_")
}

/// Converts a name to constant case: `InitProducerId` becomes `INIT_PRODUCER_ID`.
pub(crate) fn constant(name: &str) -> String {
    snake_case(&plain(name)).to_ascii_uppercase()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn snake_case_keeps_acronyms_and_digits_within_one_word() {
        for (name, snake, kafkas) in [
            ("TopicId", "topic_id", "topic_id"),
            ("protocolType", "protocol_type", "protocol_type"),
            ("V3AndBelowTopics", "v3_and_below_topics", "v3_and_below_topics"),
            ("ISR", "isr", "isr"),
            ("ISRLeader", "isr_leader", "isrleader"),
            ("LeaderISR", "leader_isr", "leader_isr"),
            ("KRaftVersion", "kraft_version", "kraft_version"),
        ] {
            assert_eq!(snake_case(name), snake);
            assert_eq!(kafkas_snake_case(name), kafkas);
        }
    }

    #[test]
    fn escapes_rust_keywords() {
        assert_eq!([ident("type"), ident("self"), ident("topic")], ["r#type", "self_", "topic"]);
    }
}
