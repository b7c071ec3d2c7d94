//! Record types.

use crate::schema::MessageSchema;

/// A record type of a log, with its messages.
#[derive(Debug, Clone, Copy, PartialEq)]
#[non_exhaustive]
pub struct RecordType {
    /// The numeric record type, which is the `api_key` of its schemas.
    pub record_type: i16,
    /// The key's schema; `None` if the record has only a value.
    pub key: Option<&'static MessageSchema>,
    /// The value's schema.
    pub value: &'static MessageSchema,
}

#[doc(hidden)]
impl RecordType {
    #[must_use]
    pub const fn alone(value: &'static MessageSchema) -> Self {
        Self { record_type: number(value), key: None, value }
    }

    #[must_use]
    pub const fn pair(key: &'static MessageSchema, value: &'static MessageSchema) -> Self {
        Self { record_type: number(key), key: Some(key), value }
    }
}

const fn number(schema: &MessageSchema) -> i16 {
    match schema.api_key {
        Some(api_key) => api_key,
        None => -1,
    }
}

/// The record format of a log, which determines where the record type is stored.
#[doc(hidden)]
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Framing {
    /// The record type is stored in the value, before the message.
    Metadata,
    /// The record type is stored in the key.
    Coordinator,
}
