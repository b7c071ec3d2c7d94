//! Checks that no struct contains itself, and that structs do not nest too deeply or expand too far.

use std::collections::{HashMap, HashSet};

use super::super::error::{At, Errors};
use super::super::written::{Common, Field, Message, Struct};

/// Maximum struct nesting depth, excluding the message. It bounds the recursion of code that walks
/// a schema. Kafka's own schemas are four deep.
const DEEPEST: usize = 63;

/// Maximum number of fields in a message, counting a common struct at each use. Code that walks a
/// schema visits that many fields, which can be exponential in the file's size.
const MOST_FIELDS: usize = 100_000;

/// Maximum number of fields in one struct. A field's index is a `u16`.
const WIDEST: usize = 65_000;

pub(super) fn check(message: &Message, errors: &Errors) {
    let common = message.common_by_name();
    let mut walk = Walk { common, extents: HashMap::new(), circular: HashSet::new(), widest: 0 };
    let checked = walk.extent(&message.fields, 0).and_then(|extent| {
        message.common.iter().try_for_each(|common| walk.of_common(common, 1).map(drop))?;
        Ok(extent)
    });
    match checked {
        Err(at) => {
            let reason =
                format!("structs can be nested at most {DEEPEST} deep; flatten the message");
            errors.at(at, reason);
        }
        Ok(extent) if extent.fields > MOST_FIELDS && walk.circular.is_empty() => {
            let reason = format!(
                "the message has more than {MOST_FIELDS} fields, counting a common struct at each use; split the message"
            );
            errors.at(&message.place.at, reason);
        }
        Ok(_) if walk.widest > WIDEST => {
            let reason = format!("a struct has more than {WIDEST} fields; split the struct");
            errors.at(&message.place.at, reason);
        }
        Ok(_) => {}
    }
    for common in
        message.common.iter().filter(|common| walk.circular.contains(common.name.as_str()))
    {
        errors.at(&common.place.at, "the struct contains itself, which is not supported");
    }
}

/// The size of a struct with all of its nested structs.
#[derive(Clone, Copy, Default)]
struct Extent {
    /// The number of struct levels nested inside the struct.
    height: usize,
    fields: usize,
}

struct Walk<'m> {
    common: Common<'m>,
    /// The extent of each common struct; `None` while it is being visited.
    extents: HashMap<&'m str, Option<Extent>>,
    circular: HashSet<&'m str>,
    /// The most fields in one struct so far.
    widest: usize,
}

impl<'m> Walk<'m> {
    /// Measures `fields`, which belong to a struct at `depth`. If the nesting is too deep, the error
    /// is the location of the field that exceeds the limit.
    fn extent(&mut self, fields: &'m [Field], depth: usize) -> Result<Extent, &'m At> {
        self.widest = self.widest.max(fields.len());
        let mut extent = Extent { height: 0, fields: fields.len() };
        for field in fields {
            let Some(name) = field.ty.nested() else { continue };
            let inside = match (&field.fields, self.common.get(name).copied()) {
                _ if depth == DEEPEST => return Err(&field.place.at),
                (Some(fields), _) => self.extent(fields, depth + 1)?,
                (None, Some(common)) => self.of_common(common, depth + 1)?,
                (None, None) => Extent::default(),
            };
            if depth + 1 + inside.height > DEEPEST {
                return Err(&field.place.at);
            }
            extent.height = extent.height.max(1 + inside.height);
            extent.fields = extent.fields.saturating_add(inside.fields);
        }
        Ok(extent)
    }

    fn of_common(&mut self, common: &'m Struct, depth: usize) -> Result<Extent, &'m At> {
        let name = common.name.as_str();
        if let Some(&known) = self.extents.get(name) {
            self.circular.extend(known.is_none().then_some(name));
            return Ok(known.unwrap_or_default());
        }
        self.extents.insert(name, None);
        let extent = self.extent(&common.fields, depth)?;
        self.extents.insert(name, Some(extent));
        Ok(extent)
    }
}
