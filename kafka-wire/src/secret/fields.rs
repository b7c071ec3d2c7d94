//! Recognizes secret fields and config entries in a schema.

use super::PLAIN_MAP_ENTRY;
use crate::schema::{FieldSchema, FieldType, Marks, StructSchema};

/// The names of a config entry's field that holds the config's name.
pub(crate) const CONFIG_NAME: &[&str] = &["name", "key"];
/// The name of a config entry's field that holds the value.
pub(crate) const CONFIG_VALUE: &[&str] = &["value"];

/// Whether a field always holds a secret. This is true for a `SecretBytes` field of a custom message,
/// also in an exported schema. It is also true for a `bytes` field with Kafka's name for a SASL
/// token, the HMAC of a delegation token, or a SCRAM credential.
///
/// This function does not cover config values, because whether they are secret depends on other
/// fields. `Secrets` finds secret config values too.
#[must_use]
#[cfg_attr(not(feature = "explain"), allow(unreachable_pub, reason = "`explain` exports it"))]
pub fn is_secret(field: &FieldSchema) -> bool {
    let names = ["auth_bytes", "hmac", "salt", "salted_password", "stored_key", "server_key"];
    field.marks.has(Marks::SECRET) || field.ty == FieldType::Bytes && is_named(field, &names)
}

/// Whether a struct looks like a config entry: it has string fields `value` and `name` or `key`.
pub(crate) fn is_config(schema: &StructSchema) -> bool {
    let has_string_field = |names: &[&str]| {
        schema.fields.iter().any(|field| field.ty == FieldType::String && is_named(field, names))
    };
    has_string_field(CONFIG_VALUE)
        && has_string_field(CONFIG_NAME)
        && !schema.name.starts_with(PLAIN_MAP_ENTRY)
}

/// Whether the field's Rust name or its schema name is one of the snake case `names`.
pub(crate) fn is_named(field: &FieldSchema, names: &[&str]) -> bool {
    fn letters(name: &str) -> impl Iterator<Item = u8> {
        name.bytes().filter(|byte| *byte != b'_').map(|byte| byte.to_ascii_lowercase())
    }
    names.iter().any(|name| field.name == *name || letters(field.schema_name).eq(letters(name)))
}
