//! Checks the rules that Kafka's generator enforces. The derive shares most of them through
//! kafka-rules.

use std::path::Path;
use std::rc::Rc;

use super::error::Errors;
use super::written::Message;

mod facts;
mod fields;
mod folder;
mod message;
mod nesting;
mod structs;
mod versions;

/// Reports mistakes within each message.
pub(crate) fn each(messages: &[Message], errors: &Errors) {
    for message in messages {
        structs::check(message, errors);
        nesting::check(message, errors);
        message::api(message, errors);
        // Kafka's generator skips the remaining checks for a removed message.
        if !message.is_gone() {
            message::check(message, errors);
            versions::check(message, errors);
        }
    }
}

/// Same as [`each`], but also reports conflicts between the messages in a directory.
pub(crate) fn all(messages: &[Message], broken: &[Rc<Path>], errors: &Errors) {
    each(messages, errors);
    folder::check(messages, broken, errors);
}
