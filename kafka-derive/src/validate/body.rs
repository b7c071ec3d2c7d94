//! What the checks of a struct or an enum return.

use crate::model::{Role, Shape};

pub(super) struct Body {
    pub(super) role: Role,
    /// The parts without mistakes, if they are enough for rustc's checks between types.
    pub(super) shape: Option<Shape>,
}

impl Body {
    pub(super) fn unknown(role: Role) -> Self {
        Self { role, shape: None }
    }
}
