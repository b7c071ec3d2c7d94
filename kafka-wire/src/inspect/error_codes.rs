//! Finds the error codes in a byte tree.

use super::node::{Content, Role};
use super::tree::Tree;
use crate::error_code::ErrorCode;
use crate::roles::Roles;

/// The nonzero error codes in `tree`, in wire order.
pub fn error_codes_in(tree: &Tree<'_>, roles: &Roles<'_>) -> impl Iterator<Item = ErrorCode> {
    // The elements of an array of numbers directly follow their field.
    let mut is_in_codes = false;
    let codes = tree.nodes().iter().filter_map(move |node| {
        match node.role() {
            Role::Field(field) => is_in_codes = roles.is_error_code(field),
            Role::Element(..) => {}
            _ => return None,
        }
        match node.content() {
            Content::Int(code) if is_in_codes => code.try_into().ok().map(ErrorCode),
            _ => None,
        }
    });
    codes.filter(|code| code.is_error())
}
