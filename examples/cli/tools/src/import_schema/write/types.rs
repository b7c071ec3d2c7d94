//! Chooses the Rust types of fields and their imports.

use std::collections::BTreeSet;

use kafka_rules::Primitive;
use kafka_wire::FieldType;
use kafka_wire::internal::Role;

use super::Style;
use super::about;
use super::structs::{Item, Structs};
use crate::import_schema::default::is_nullable;
use crate::import_schema::names;
use crate::import_schema::schema::{Element, Field, Message};

/// Chooses the Rust type of each field, and records the type names to import.
pub(super) struct Types<'s> {
    pub(super) style: &'s Style,
    structs: &'s Structs<'s>,
    imports: BTreeSet<&'static str>,
    /// The Rust names of the structs that need a lifetime parameter.
    borrowing: BTreeSet<String>,
}

impl<'s> Types<'s> {
    pub(super) fn new(style: &'s Style, structs: &'s Structs<'s>) -> Self {
        let borrowing = match style.borrowed {
            true => borrowing(structs),
            false => BTreeSet::new(),
        };
        Self { style, structs, imports: BTreeSet::from(["KafkaMessage"]), borrowing }
    }

    pub(super) fn imports(&self) -> &BTreeSet<&'static str> {
        &self.imports
    }

    pub(super) fn borrows(&self, rust_name: &str) -> bool {
        self.borrowing.contains(rust_name)
    }

    /// Whether the code is generated for kafka-wire's built-in messages.
    pub(super) fn is_catalogue(&self) -> bool {
        self.style.catalogue
    }

    pub(super) fn writes_about(&self) -> bool {
        self.style.about
    }

    /// The path for `#[kafka(crate = …)]`, or `None` if the derive's default path to kafka-wire
    /// works.
    pub(super) fn path_attribute(&self) -> Option<&'s str> {
        let path = self.style.runtime.as_str();
        (!self.style.catalogue && path != "kafka_wire").then_some(path)
    }

    pub(super) fn response(&self, response: &Message) -> String {
        let name = names::of_message(response);
        match self.borrows(&name) {
            true => format!("{name}<'static>"),
            false => name,
        }
    }

    pub(super) fn unknown_tagged_fields(&mut self) -> &'static str {
        self.import("TaggedFields")
    }

    /// Returns the Rust type of a field, and records the imports that the type needs.
    pub(super) fn of(&mut self, field: &Field, item: &Item<'_>) -> String {
        let mut ty = match field.ty.is_array() {
            true => self.array(field, item),
            false => self.element(field, item),
        };
        if is_nullable(field) {
            ty = format!("Option<{ty}>");
        }
        if about::is_optional(field) {
            ty = format!("Option<{ty}>");
        }
        ty
    }

    fn array(&mut self, field: &Field, item: &Item<'_>) -> String {
        let mut ty = self.element(field, item);
        for depth in 0..field.ty.arrays {
            ty = match depth == 0 && self.style.borrowed && is_integer(&field.ty.element) {
                true => format!("{}<'a, {ty}>", self.import("IntArray")),
                false => format!("{}<{ty}>", self.import("Vec")),
            };
        }
        ty
    }

    fn element(&mut self, field: &Field, item: &Item<'_>) -> String {
        let scalar = match &field.ty.element {
            Element::Scalar(scalar) => *scalar,
            Element::Struct(name) => return self.nested(item, name),
            Element::Unknown(name) => return unknown(name),
        };
        let plain = match scalar {
            Primitive::Int16 if is_error_code(field) => self.import("ErrorCode"),
            Primitive::Bytes if is_secret(field) => self.import("SecretBytes"),
            Primitive::String if self.style.borrowed => "&'a str",
            Primitive::Bytes if self.style.borrowed => "&'a [u8]",
            Primitive::Records if self.style.borrowed => {
                self.import("RecordsRef");
                "RecordsRef<'a>"
            }
            Primitive::Bytes => self.import("KafkaBytes"),
            // Non-primitive types start with a capital letter and need an import.
            other if other.rust().starts_with(char::is_uppercase) => self.import(other.rust()),
            other => other.rust(),
        };
        plain.to_owned()
    }

    fn nested(&self, item: &Item<'_>, name: &str) -> String {
        match self.structs.find(item.owner, name) {
            Some(nested) if self.borrows(&nested.rust_name) => {
                format!("{}<'a>", names::struct_path(&nested.rust_name))
            }
            Some(nested) => names::struct_path(&nested.rust_name),
            None => names::plain(name),
        }
    }

    fn import(&mut self, name: &'static str) -> &'static str {
        self.imports.insert(name);
        name
    }
}

/// Finds the structs that need a lifetime parameter. Lifetimes propagate from nested structs, which
/// mostly come later in the list, so this iterates to a fixed point.
fn borrowing(structs: &Structs<'_>) -> BTreeSet<String> {
    let mut borrowing = BTreeSet::new();
    loop {
        let before = borrowing.len();
        for item in structs.items.iter().rev() {
            if item.fields.iter().any(|field| borrows(field, item, structs, &borrowing)) {
                borrowing.insert(item.rust_name.clone());
            }
        }
        if borrowing.len() == before {
            return borrowing;
        }
    }
}

fn borrows(
    field: &Field,
    item: &Item<'_>,
    structs: &Structs<'_>,
    borrowing: &BTreeSet<String>,
) -> bool {
    match &field.ty.element {
        Element::Scalar(Primitive::Bytes) => !is_secret(field),
        Element::Scalar(Primitive::String | Primitive::Records) => true,
        Element::Struct(name) => structs
            .find(item.owner, name)
            .is_some_and(|nested| borrowing.contains(&nested.rust_name)),
        element => field.ty.is_array() && is_integer(element),
    }
}

fn is_integer(element: &Element) -> bool {
    matches!(element, Element::Scalar(scalar) if scalar.range().is_some())
}

/// Whether an int16 field holds an error code, judging by a name that ends with `ErrorCode`.
fn is_error_code(field: &Field) -> bool {
    let is_named = Role::named(&field.name, &FieldType::Int16).is_some_and(Role::is_error_code);
    !field.ty.is_array() && (is_named || about::markers(field).is_error_code)
}

/// Whether a bytes field holds a secret, based on an export's marker or Kafka's name for SASL
/// tokens, SCRAM password data, delegation token HMACs, and the messages in an Envelope, which may
/// contain any of these.
fn is_secret(field: &Field) -> bool {
    const NAMES: [&str; 8] = [
        "AuthBytes",
        "Hmac",
        "RequestData",
        "ResponseData",
        "Salt",
        "SaltedPassword",
        "ServerKey",
        "StoredKey",
    ];
    NAMES.iter().any(|name| field.name.eq_ignore_ascii_case(name))
        || about::markers(field).is_secret
}

/// Translates a type that Kafka does not have into the closest Rust type.
fn unknown(name: &str) -> String {
    let bits = |prefix| name.strip_prefix(prefix).filter(|bits: &&str| !bits.is_empty());
    match (bits("int"), bits("uint"), bits("float")) {
        (Some(bits), ..) => format!("i{bits}"),
        (_, Some(bits), _) => format!("u{bits}"),
        (.., Some(bits)) => format!("f{bits}"),
        _ if name.is_empty() => String::from("()"),
        _ => name.to_owned(),
    }
}
