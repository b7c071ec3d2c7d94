//! The result of validating a struct or enum body.

use crate::model::{Role, Shape};

pub(super) struct Body {
    pub(super) role: Role,
    /// The valid parts of the type; `None` if too little is valid to run the cross-type checks.
    pub(super) shape: Option<Shape>,
}

impl Body {
    pub(super) fn unknown(role: Role) -> Self {
        Self { role, shape: None }
    }
}
