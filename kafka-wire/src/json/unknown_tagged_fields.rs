//! Unknown tagged fields, which are stored separately from the JSON.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use bytes::Bytes;

use super::Error;
use super::key_index::KeyIndex;
use super::scalar::key;
use crate::debug::Length;
use crate::inspect::{StructValue, Value};
use crate::schema::{FieldSchema, FieldType};
use crate::version::VersionRange;

/// The key that stands for an enum's unknown variant, and holds its tag.
pub(super) const UNKNOWN_VARIANT_KEY: &str = "unknownTag";

/// Describes that key to the parser.
pub(super) static UNKNOWN_VARIANT: FieldSchema =
    FieldSchema::new("unknown_tag", "UnknownTag", FieldType::Uint32).versions(VersionRange::NONE);

/// A tagged field that is not declared in the schema.
#[derive(Clone, PartialEq, Eq)]
pub struct UnknownTaggedField {
    /// The JSON path of the containing struct, such as `topics[0].partitions[2]`; empty for the
    /// message itself.
    pub path: String,
    /// The tag.
    pub tag: u32,
    /// The value's bytes.
    pub value: Bytes,
}

impl fmt::Debug for UnknownTaggedField {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("UnknownTaggedField")
            .field("path", &self.path)
            .field("tag", &self.tag)
            .field("value", &Length(self.value.len()))
            .finish()
    }
}

/// The JSON path of a value. Few values have unknown tags, so it is formatted only on demand.
#[derive(Clone, Copy)]
pub(super) enum Path<'p> {
    Message,
    Field(&'p Self, &'static FieldSchema),
    Element(&'p Self, usize),
}

impl fmt::Display for Path<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Message => Ok(()),
            Self::Field(Self::Message, field) => f.write_str(&key(field)),
            Self::Field(parent, field) => write!(f, "{parent}.{}", key(field)),
            Self::Element(parent, index) => write!(f, "{parent}[{index}]"),
        }
    }
}

/// Inserts each unknown tagged field into the struct that its path names. `value` has this many
/// unknown `variants`, whose bytes must be among the `fields`.
pub(super) fn put(
    fields: &[UnknownTaggedField],
    variants: usize,
    value: &mut StructValue,
) -> Result<(), Error> {
    // In any other order, each insertion would shift the struct's earlier fields.
    let mut ascending: Vec<_> = fields.iter().collect();
    ascending.sort_by_key(|field| (field.tag, &field.path));
    let is_repeated = |[a, b]: &&[&UnknownTaggedField; 2]| (a.tag, &a.path) == (b.tag, &b.path);
    if let Some([UnknownTaggedField { path, tag, .. }, _]) =
        ascending.array_windows().find(is_repeated)
    {
        return Err(Error::unexpected("each tag once", format!("tag {tag} twice at {path:?}")));
    }

    let mut completed = 0;
    let mut keys = KeyIndex::default();
    for UnknownTaggedField { path, tag, value: bytes } in ascending {
        let Some(place) = at(value, path, &mut keys) else {
            let found = format!("{path:?} with tag {tag}");
            return Err(Error::unexpected(
                "an unknown tagged field's path to name a struct",
                found,
            ));
        };
        completed += usize::from(place.unknown_tagged_fields.insert(*tag, bytes.clone()).is_some());
    }
    if completed != variants {
        return Err(Error::unexpected(
            "the bytes of each unknown variant among the unknown tagged fields",
            format!("them for {completed} of {variants}"),
        ));
    }
    Ok(())
}

/// The struct at `path`.
fn at<'v>(
    value: &'v mut StructValue,
    path: &str,
    keys: &mut KeyIndex,
) -> Option<&'v mut StructValue> {
    let mut place = value;
    for step in path.split('.').filter(|_| !path.is_empty()) {
        let (name, index) = match step.strip_suffix(']').map(|step| step.split_once('[')) {
            Some(element) => element.map(|(name, index)| (name, Some(index)))?,
            None => (step, None),
        };
        let field = place.at_mut(keys.find(place.schema(), name)?)?;
        place = match (field, index) {
            (Value::Struct(value), None) => value,
            (Value::Array(elements), Some(index)) => {
                match elements.get_mut(index.parse::<usize>().ok()?)? {
                    Value::Struct(value) => value,
                    _ => return None,
                }
            }
            _ => return None,
        };
    }
    Some(place)
}
