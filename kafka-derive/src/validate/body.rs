//! The result of validating a struct or enum body.

use crate::model::{Role, Shape};

pub(super) struct Body {
    pub(super) role: Role,
    /// The parts of the type that passed validation. They are used for the checks against other
    /// types, such as nested structs. `None` if errors make those checks impossible.
    pub(super) shape: Option<Shape>,
}

impl Body {
    pub(super) fn unknown(role: Role) -> Self {
        Self { role, shape: None }
    }
}
