//! Items from other libraries that look like a key here, but mean something else.

use proc_macro2::{TokenStream, TokenTree};

use super::super::apis;
use super::super::keys::Place;
use super::super::misspelled::{NO_SKIPPING, is_a_type, snake_case};
use super::super::tokens::is_separator;
use super::super::value::truth;
use super::List;
use crate::model::Kind;

impl List<'_> {
    /// The error of an item that would change its meaning if it became the similar key.
    pub(super) fn foreign(&self, name: &str, value: &TokenStream) -> Option<String> {
        if name == "tag"
            && self.place == Place::Field
            && self.lists.iter().cloned().any(is_of_protobuf)
        {
            let why = "unknown key `tag`: unlike Protobuf, Kafka encodes fields in their order";
            return Some(format!(
                "{why}; remove it (only a field in the tag section has a number, in `tagged`)"
            ));
        }
        if name == "skip" && truth(value) == Some(false) {
            return Some("unknown key `skip`: nothing is skipped; remove it".to_owned());
        }
        // Beside other keys, the field is meant to be on the wire.
        if matches!(name, "ignore" | "ignored")
            && self.place == Place::Field
            && self.lists.iter().cloned().flatten().count() == 1
        {
            return Some(format!(
                "unknown key `{name}`: {NO_SKIPPING}; remove the field, or write `ignorable` if versions without it may drop its value"
            ));
        }
        let is_of_a_map = match &*snake_case(name) {
            "map_key" => matches!(self.place, Place::Struct | Place::Field),
            "key" if self.place == Place::Field => true,
            "key" | "id" => {
                self.place == Place::Struct
                    && matches!(self.kind, None | Some(Kind::Data | Kind::Header))
            }
            _ => false,
        };
        (is_of_a_map && names_a_field(value)).then(|| {
            "an array's key is marked on a field of its element; remove it, and write the flag on that field (`#[kafka(map_key)]`)".to_owned()
        })
    }
}

/// Whether the value is a name, but not the name of a constant or an API.
fn names_a_field(value: &TokenStream) -> bool {
    let text = value.to_string();
    let name = text.trim_start_matches(['"', '(', '[']);
    name.starts_with(char::is_alphabetic)
        && name.contains(char::is_lowercase)
        && !name.contains("::")
        && truth(value).is_none()
        && apis::number_of(value).is_none()
}

/// Whether the list has a type and a `tag`, as in prost's `string, tag = "1"`.
pub(in crate::attr) fn is_of_protobuf(list: TokenStream) -> bool {
    let tokens: Vec<_> = list.into_iter().collect();
    let keys = || tokens.split(is_separator).filter_map(<[_]>::first).map(TokenTree::to_string);
    keys().any(|key| key == "tag") && keys().any(|key| is_a_type(&key))
}
