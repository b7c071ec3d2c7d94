//! Exports a schema in Kafka's JSON message definition format.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::iter;

use crate::schema::{
    DefaultValue, FieldSchema, FieldType, HeaderVersion, MessageSchema, Stated, StructSchema,
};
use crate::version::VersionRange;

/// The line width beyond which a field's `about` key moves to a separate line.
const COLUMNS: usize = 100;

/// Exports the schema in the JSON format that Kafka's code generator reads. The layout follows
/// Kafka's own files: one field per line, with a struct's fields below it.
///
/// Redundant information is omitted: a default that equals the type's default, and a nested field's
/// versions outside its parent's range. A struct that several fields share goes in `commonStructs`.
/// If different structs have the same name, for example in different modules or with different type
/// parameters, the later ones are numbered: `Row`, `Row2`. Field docs become `about`, which also
/// lists the variants of an integer enum, ends with "Holds a secret." for `SecretBytes`, and says
/// "An absent tag differs from the default." for a tagged `optional` field, or "Has no duplicates."
/// for a set or map. An adapter's placeholder becomes the `default`, or is listed in `about` if no
/// `default` can state it. An entity type that Kafka does not define is also in `about`, as in
/// "Entity type: nodeHost."
///
/// Importing the exported schema produces the same Rust code as importing the original schema. The
/// export loses three details that Kafka's files can express:
///
/// - `zeroCopy`, which selects a Java type;
/// - that a struct was declared in `commonStructs`, if only one field uses it;
/// - declared versions of a field in which the field can never occur.
#[must_use]
pub fn schema_json(schema: &MessageSchema) -> String {
    let mut keys: Vec<String> = Vec::new();
    if let Some(api_key) = schema.api_key {
        keys.push(format!("\"apiKey\": {api_key}"));
    }
    keys.push(key("type", schema.kind.as_str()));
    if !schema.listeners.is_empty() {
        let names: Vec<String> =
            schema.listeners.iter().map(|listener| text(listener.as_str())).collect();
        keys.push(format!("\"listeners\": [{}]", names.join(", ")));
    }
    keys.push(key("name", schema.name()));
    if schema.latest_version_unstable {
        keys.push(String::from("\"latestVersionUnstable\": true"));
    }
    keys.push(key("validVersions", schema.versions));
    keys.push(key("flexibleVersions", schema.flexible));
    if !schema.header_versions.is_empty() {
        let entry = |entry: &HeaderVersion| key(&entry.versions.to_string(), entry.header);
        let entries: Vec<String> = schema.header_versions.iter().map(entry).collect();
        keys.push(format!("\"headerVersions\": {{{}}}", entries.join(", ")));
    }
    let structs = Structs::of(schema);
    keys.push(format!("\"fields\": {}", fields(&schema.root, VersionRange::ALL, &structs, 2)));
    if !structs.common.is_empty() {
        let structs = structs.common.iter().map(|schema| {
            let fields = fields(schema, schema.versions, &structs, 4);
            format!(
                "{{{}, {}, \"fields\": {fields}}}",
                key("name", structs.name(schema)),
                key("versions", schema.versions)
            )
        });
        keys.push(format!("\"commonStructs\": {}", lines(structs, 2)));
    }
    format!("{{\n  {}\n}}\n", keys.join(",\n  "))
}

/// The structs nested in a message, each with its name in [`schema_json`].
#[cfg(feature = "evolution")]
pub(crate) fn exported_names(schema: &MessageSchema) -> Vec<(&'static StructSchema, String)> {
    Structs::of(schema).names
}

/// Formats a struct's fields as a JSON array, with the closing bracket at column `indent`.
/// `versions` is the range in which the struct occurs.
fn fields(
    schema: &StructSchema,
    versions: VersionRange,
    structs: &Structs,
    indent: usize,
) -> String {
    lines(schema.fields.iter().map(|each| field(each, versions, structs, indent + 2)), indent)
}

fn lines(items: impl Iterator<Item = String>, indent: usize) -> String {
    let pad = " ".repeat(indent);
    let items: Vec<String> = items.map(|item| format!("\n{pad}  {item}")).collect();
    match items.is_empty() {
        true => String::from("[]"),
        false => format!("[{}\n{pad}]", items.join(",")),
    }
}

fn field(field: &FieldSchema, within: VersionRange, structs: &Structs, indent: usize) -> String {
    let nested = field.ty.nested().filter(|nested| !structs.common.contains(nested));
    let versions = occurring(field, within, structs.flexible);
    let mut keys = Vec::from([
        key("name", field.schema_name),
        key("type", structs.type_of(&field.ty)),
        key("versions", versions),
    ]);
    if !field.nullable_versions.is_empty() {
        keys.push(key("nullableVersions", narrowed(field.nullable_versions, versions)));
    }
    if let Some(tag) = field.tag {
        let tagged = narrowed(narrowed(field.tagged_versions, versions), structs.flexible);
        keys.push(key("taggedVersions", tagged));
        keys.push(format!("\"tag\": {tag}"));
    }
    if let Some(flexible) = field.flexible_versions {
        keys.push(key("flexibleVersions", flexible.intersect(structs.flexible)));
    }
    keys.extend(default(field).map(|default| key("default", default)));
    if field.ignorable {
        keys.push(String::from("\"ignorable\": true"));
    }
    if field.map_key {
        keys.push(String::from("\"mapKey\": true"));
    }
    // Kafka's generator rejects the entity types that this crate adds, so those go into `about`.
    let entity = field.entity_type.filter(|entity| entity.is_kafkas());
    keys.extend(entity.map(|entity| key("entityType", entity.as_str())));
    let mut line = format!("{{{}", keys.join(", "));
    let about = field.about();
    if !about.is_empty() {
        let words: Vec<&str> = about.split_whitespace().collect();
        let about = key("about", escape_for_java(&words.join(" ").replace('"', "'")));
        let fields = if nested.is_some() { ", \"fields\": [".len() } else { 0 };
        match indent + line.len() + about.len() + fields < COLUMNS {
            true => line.push_str(", "),
            false => line.push_str(&format!(",\n{} ", " ".repeat(indent))),
        }
        line.push_str(&about);
    }
    match nested {
        Some(nested) => {
            let within = versions.intersect(nested.versions);
            format!("{line}, \"fields\": {}}}", fields(nested, within, structs, indent))
        }
        None => format!("{line}}}"),
    }
}

/// Returns the versions in which a field is present. `within` is its parent struct's version range.
fn occurring(field: &FieldSchema, within: VersionRange, flexible: VersionRange) -> VersionRange {
    let within = match field.tag {
        // A nested struct does not know the flexible versions, and its tags occur only in those.
        Some(_) if field.tagged_versions.contains_range(field.versions) => {
            narrowed(VersionRange::from(within.min()), flexible)
        }
        // Kafka requires a tagged field's version range to be open-ended.
        Some(_) => VersionRange::from(within.min()),
        None => within,
    };
    narrowed(field.versions, within)
}

/// Intersects `versions` with `within`. Returns `versions` unchanged if they do not overlap.
fn narrowed(versions: VersionRange, within: VersionRange) -> VersionRange {
    match versions.intersect(within) {
        none if none.is_empty() => versions,
        some => some,
    }
}

/// The value of the field's `default` key; `None` if the type's default applies.
fn default(field: &FieldSchema) -> Option<String> {
    let nullable = !field.nullable_versions.is_empty();
    let default = match field.stated_placeholder() {
        Some(Stated::Text(text)) => return (!text.is_empty()).then(|| escape_for_java(&text)),
        Some(Stated::Bool(value)) => DefaultValue::Bool(value),
        Some(Stated::Int(value)) => DefaultValue::Int(value),
        Some(Stated::Float(value)) => DefaultValue::Float(value),
        None => field.default,
    };
    match default {
        // Records are null by default.
        _ if field.ty == FieldType::Records => None,
        DefaultValue::Null => Some(String::from("null")),
        DefaultValue::Unset if nullable => Some(String::from("null")),
        DefaultValue::Bool(true) => Some(String::from("true")),
        // Kafka writes the largest int32 like this.
        DefaultValue::Int(0x7fff_ffff) => Some(String::from("0x7fffffff")),
        DefaultValue::Int(value) if value != 0 => Some(value.to_string()),
        DefaultValue::Float(value) if value.is_nan() => Some(String::from("NaN")),
        DefaultValue::Float(value) if value.is_infinite() => {
            Some(String::from(if value > 0.0 { "Infinity" } else { "-Infinity" }))
        }
        DefaultValue::Float(value) if value.to_bits() != 0 => Some(format!("{value:?}")),
        DefaultValue::Text(value) if !value.is_empty() => Some(escape_for_java(value)),
        _ => None,
    }
}

/// The structs nested in a message, and the names under which they are exported.
struct Structs {
    /// The structs to export in `commonStructs`: those that several fields use, and the structs
    /// nested in them. Kafka allows an inline struct to be defined only once, and never inside a
    /// common struct.
    common: Vec<&'static StructSchema>,
    /// The unique exported name of each struct.
    names: Vec<(&'static StructSchema, String)>,
    /// The message's flexible versions.
    flexible: VersionRange,
}

impl Structs {
    fn of(message: &MessageSchema) -> Self {
        let mut structs =
            Self { common: Vec::new(), names: Vec::new(), flexible: message.flexible };
        structs.collect(&message.root, message.name(), false);
        structs
    }

    fn collect(&mut self, schema: &StructSchema, message: &str, within_common: bool) {
        for nested in schema.fields.iter().filter_map(|field| field.ty.nested()) {
            let known = self.names.iter().any(|(known, _)| *known == nested);
            if !known {
                self.names.push((nested, self.free_name(nested.name, message)));
            }
            if within_common || known {
                if !self.common.contains(&nested) {
                    self.common.push(nested);
                    self.collect(nested, message, true);
                }
            } else {
                self.collect(nested, message, false);
            }
        }
    }

    /// Returns `name`, adding a numeric suffix if the message or another struct already uses it.
    fn free_name(&self, name: &str, message: &str) -> String {
        let is_free =
            |name: &String| name != message && self.names.iter().all(|(_, taken)| taken != name);
        let numbered = (2_usize..).map(|number| format!("{name}{number}"));
        iter::once(name.into()).chain(numbered).find(is_free).unwrap_or_default()
    }

    fn name(&self, schema: &StructSchema) -> &str {
        self.names.iter().find(|(known, _)| *known == schema).map_or(schema.name, |(_, name)| name)
    }

    /// The type in Kafka's notation.
    fn type_of(&self, ty: &FieldType) -> String {
        match ty {
            FieldType::Struct(schema) => self.name(schema).into(),
            FieldType::Array(element) => format!("[]{}", self.type_of(element)),
            ty => ty.to_string(),
        }
    }
}

fn key(name: &str, value: impl ToString) -> String {
    format!("\"{name}\": {}", text(&value.to_string()))
}

/// Escapes text for a Java string, because Kafka's generator pastes it into one.
fn escape_for_java(text: &str) -> String {
    [("\\", "\\\\"), ("\"", "\\\""), ("\n", "\\n"), ("\r", "\\r")]
        .iter()
        .fold(text.into(), |text: String, (plain, escaped)| text.replace(plain, escaped))
}

/// Quotes text for JSON.
fn text(text: &str) -> String {
    serde_json::Value::from(text).to_string()
}
