//! Reads Kafka's error codes from a JSON Lines file, because the schemas do not contain them.

use std::io;
use std::path::Path;
use std::rc::Rc;

use crate::import_schema::error::{Error, Errors};
use crate::import_schema::{disk, json, names};

/// Kafka's error codes, as read from the `--errors` file.
#[derive(Debug)]
pub(crate) struct ErrorCodes {
    pub(crate) all: Vec<ErrorCode>,
    errors: Vec<Error>,
}

#[derive(Debug)]
pub(crate) struct ErrorCode {
    pub(crate) code: i64,
    pub(crate) name: String,
    pub(crate) retriable: bool,
}

impl ErrorCodes {
    /// Reads a file of lines such as `{"code":6,"name":"NOT_LEADER_OR_FOLLOWER","retriable":true}`.
    ///
    /// # Errors
    /// If the file cannot be read.
    pub(crate) fn read(path: &Path) -> io::Result<Self> {
        let text = disk::read(path)?;
        let file: Rc<Path> = path.into();
        let errors = Errors::default();
        let mut all = Vec::new();
        for (index, line) in text.lines().enumerate() {
            all.extend(
                json::parse_line(&file, index, line, &errors, |object| code(&object)).flatten(),
            );
        }
        let [errors, _] = errors.into_sorted();
        Ok(Self { all, errors })
    }

    /// Returns the errors found in malformed lines of the file.
    #[must_use]
    pub(crate) fn errors(&self) -> &[Error] {
        &self.errors
    }
}

fn code(object: &json::Object<'_>) -> Option<ErrorCode> {
    let _ = object.only(&["code", "name", "retriable"]);
    let code = object.number("code");
    let name = object.text("name");
    if code.is_none() || name.is_none() {
        object.errors().at(&object.here(), "an error code needs a `code` and a `name`");
    }
    if name.as_ref().is_some_and(|name| name.is_empty() || names::plain(name) != *name) {
        object
            .errors()
            .at(&object.here(), "a `name` may contain only letters, digits and underscores");
    }
    Some(ErrorCode { code: code?, name: name?, retriable: object.flag("retriable") })
}
