//! Checks that no struct contains itself, and that structs do not nest too deeply.

use std::collections::{HashMap, HashSet};

use super::super::error::{At, Errors};
use super::super::written::{Common, Field, Message, Struct};

/// Maximum struct nesting depth, excluding the message. It bounds the recursion of code that walks
/// a schema. Kafka's own schemas are four deep.
const DEEPEST: usize = 63;

pub(super) fn check(message: &Message, errors: &Errors) {
    let common = message.common_by_name();
    let mut walk = Walk { common, heights: HashMap::new(), circular: HashSet::new() };
    let checked = walk.height(&message.fields, 0).and_then(|_| {
        message.common.iter().try_for_each(|common| walk.of_common(common, 1).map(drop))
    });
    if let Err(at) = checked {
        let reason = format!("structs can be nested at most {DEEPEST} deep; flatten the message");
        errors.at(at, reason);
    }
    for common in
        message.common.iter().filter(|common| walk.circular.contains(common.name.as_str()))
    {
        errors.at(&common.place.at, "the struct contains itself, which is not supported");
    }
}

struct Walk<'m> {
    common: Common<'m>,
    /// The nesting depth inside each common struct; `None` while it is being visited.
    heights: HashMap<&'m str, Option<usize>>,
    circular: HashSet<&'m str>,
}

impl<'m> Walk<'m> {
    /// Returns the number of struct levels nested inside `fields`, which belong to a struct at
    /// `depth`. If the nesting is too deep, the error is the location of the field that exceeds the
    /// limit.
    fn height(&mut self, fields: &'m [Field], depth: usize) -> Result<usize, &'m At> {
        let mut height = 0;
        for field in fields {
            let Some(name) = field.ty.nested() else { continue };
            let inside = match (&field.fields, self.common.get(name).copied()) {
                _ if depth == DEEPEST => return Err(&field.place.at),
                (Some(fields), _) => self.height(fields, depth + 1)?,
                (None, Some(common)) => self.of_common(common, depth + 1)?,
                (None, None) => 0,
            };
            if depth + 1 + inside > DEEPEST {
                return Err(&field.place.at);
            }
            height = height.max(1 + inside);
        }
        Ok(height)
    }

    fn of_common(&mut self, common: &'m Struct, depth: usize) -> Result<usize, &'m At> {
        let name = common.name.as_str();
        if let Some(&known) = self.heights.get(name) {
            self.circular.extend(known.is_none().then_some(name));
            return Ok(known.unwrap_or(0));
        }
        self.heights.insert(name, None);
        let height = self.height(&common.fields, depth)?;
        self.heights.insert(name, Some(height));
        Ok(height)
    }
}
