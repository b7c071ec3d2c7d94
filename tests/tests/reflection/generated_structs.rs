//! Tests the laws of `assert_matches_kafka` on seeded copies of Kafka's messages, which are declared as a user
//! would write them. `laws.rs` is compiled with the copies, and checks each one.
#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "tests fail by panicking")]

use std::collections::BTreeSet;
use std::path::Path;

use kafka_wire::messages::SCHEMAS;
use kafka_wire::{
    DefaultValue, FieldSchema, FieldType, MessageKind, MessageSchema, StructSchema, VersionRange,
};

use crate::random::Random;
use crate::rustc::run_program;

#[test]
#[ignore = "`.ci/run long-tests` runs it"]
fn long_test_matches_kafka_accepts_only_equivalent_structs() {
    let mut generator = Generator {
        random: Random(7),
        message: SCHEMAS[0],
        source: include_str!("generated_structs/laws.rs").to_owned(),
        none_checks: String::new(),
        names: 0,
        mistake: Mistake::Unwanted,
        used: BTreeSet::new(),
    };
    let has_an_api =
        |it: &&&MessageSchema| it.header_version(0).is_some() && !it.versions.is_empty();
    let mut checks = String::new();
    for message in SCHEMAS.iter().filter(has_an_api) {
        checks += &generator.copy(message, Mistake::Unwanted);
        // Messages with few versions have few ways to be wrong.
        if message.versions.iter().count() > 3 {
            checks += &generator.copy(message, Mistake::Wanted);
            checks += &generator.copy(message, Mistake::Wanted);
        }
    }
    assert_eq!(generator.used.len(), 15, "{:?}", generator.used);

    run_program(
        "dressed_copies",
        Path::new("."),
        &format!("{}fn main() {{\n{checks}}}", generator.source),
    );
}

/// Writes the Rust code of copies.
struct Generator {
    random: Random,
    message: &'static MessageSchema,
    source: String,
    /// Calls that check what each `None` in the current copy encodes to.
    none_checks: String,
    /// How many names were given out.
    names: usize,
    mistake: Mistake,
    /// The variations and mistakes that some copy has.
    used: BTreeSet<&'static str>,
}

/// A copy has at most one mistake.
enum Mistake {
    Unwanted,
    Wanted,
    /// The fields that are wrong, and words of the suggestion that undoes it.
    Made(Vec<String>, String),
}

/// Where a struct is.
#[derive(Clone, Copy)]
struct Scope {
    versions: VersionRange,
    /// Whether the bytes can lack the whole struct.
    can_be_absent: bool,
}

/// A field of a copy.
struct GeneratedField {
    keys: Vec<String>,
    name: String,
    ty: String,
}

impl Generator {
    /// Declares a copy, and returns the call that checks it.
    fn copy(&mut self, message: &'static MessageSchema, mistake: Mistake) -> String {
        self.message = message;
        self.mistake = mistake;

        let all_versions = message.versions;
        let old = VersionRange::new(all_versions.min(), message.flexible.min() - 1)
            .intersect(all_versions);
        let versions = if !old.is_empty() && self.random.one_in(2) { old } else { all_versions };
        // In a single version, no untagged field can be absent, so only `None` reveals its default.
        let single = versions.iter().nth(self.random.below(versions.iter().count())).unwrap();
        let versions =
            if self.random.one_in(3) { VersionRange::new(single, single) } else { versions };
        let upstream_name = message.name();
        let mut keys = format!(
            r#"{}, api_key = {}, versions = "{versions}", flexible = "{}", name = "{upstream_name}""#,
            message.kind.as_str(),
            message.api_key.unwrap(),
            message.flexible,
        );
        if let Some(api) = upstream_name.strip_suffix("Request") {
            keys += &format!(", response = kafka_wire::messages::{api}Response");
        }

        let fields = self.fields(&message.root, Scope { versions, can_be_absent: false });
        let name = self.declare(&keys, &fields);
        let none_checks = std::mem::take(&mut self.none_checks);
        match &self.mistake {
            Mistake::Made(fields, suggestion) => {
                format!("is_told({name}::SCHEMA, &{fields:?}, {suggestion:?});\n")
            }
            _ => format!("passes_and_has_kafkas_bytes::<{name}>();\n{none_checks}"),
        }
    }

    fn declare(&mut self, keys: &str, fields: &[GeneratedField]) -> String {
        let name = self.name("Own");
        self.source += &format!(
            "#[derive(KafkaMessage)]\n#[kafka(optimize_for = code_size, private_tags, {keys})]\nstruct {name} {{\n"
        );
        for GeneratedField { keys, name, ty } in fields {
            self.source += &format!("    #[kafka({})] {name}: {ty},\n", keys.join(", "));
        }
        self.source += "    rest: kafka_wire::TaggedFields,\n}\n";
        name
    }

    fn name(&mut self, start: &str) -> String {
        self.names += 1;
        format!("{start}{}", self.names)
    }

    /// Decides whether to use a variation that fits here.
    fn uses_variation(&mut self, variation: &'static str, one_in: usize) -> bool {
        let uses_variation = self.random.one_in(one_in);
        self.used.extend(uses_variation.then_some(variation));
        uses_variation
    }

    /// Decides whether to make a mistake that is possible here.
    fn makes_mistake(
        &mut self,
        mistake: &'static str,
        fields: &[&GeneratedField],
        suggestion: &str,
    ) -> bool {
        let makes_mistake =
            matches!(self.mistake, Mistake::Wanted) && self.uses_variation(mistake, 3);
        if makes_mistake {
            self.mistake = Mistake::Made(
                fields.iter().map(|it| it.name.clone()).collect(),
                suggestion.to_owned(),
            );
        }
        makes_mistake
    }

    fn has_tag_sections(&self, versions: VersionRange) -> bool {
        !versions.intersect(self.message.flexible).is_empty()
    }

    fn fields(&mut self, schema: &StructSchema, scope: Scope) -> Vec<GeneratedField> {
        let upstream = fields_in(schema, scope.versions);
        let mut fields: Vec<_> = upstream.iter().map(|field| self.field(field, scope)).collect();

        for at in 1..fields.len() {
            let [one, other] = [upstream[at - 1], upstream[at]];
            let are_alike =
                (one.ty, one.versions, one.tag) == (other.ty, other.versions, other.tag);
            if are_alike
                && self.makes_mistake("swap", &[&fields[at - 1], &fields[at]], "is swapped")
            {
                fields[at - 1].keys.push(format!("name = {:?}", other.schema_name));
                fields[at].keys.push(format!("name = {:?}", one.schema_name));
            }
        }

        if fields.len() > 1
            && !self.has_tag_sections(scope.versions)
            && self.uses_variation("group", 2)
        {
            let at = self.random.below(fields.len() - 1);
            let group: Vec<_> = fields.drain(at..at + 2).collect();
            let ty = self.declare("", &group);
            fields.insert(at, GeneratedField { keys: Vec::new(), name: self.name("group"), ty });
        }
        fields
    }

    fn field(&mut self, upstream: &FieldSchema, scope: Scope) -> GeneratedField {
        let versions = scope.versions.intersect(upstream.versions);
        let can_be_absent =
            scope.can_be_absent || versions != scope.versions || upstream.tag.is_some();

        let mut keys = vec![format!(r#"versions = "{}""#, upstream.versions)];
        keys.extend(upstream.tag.map(|tag| {
            format!(r#"tagged = {tag}, tagged_versions = "{}""#, upstream.tagged_versions)
        }));
        keys.extend(upstream.ignorable.then(|| "ignorable".to_owned()));
        let ty = self.ty(&upstream.ty, Scope { versions, can_be_absent });
        let mut field = GeneratedField { keys, name: self.name("field"), ty };

        match upstream.ty {
            FieldType::Int32 | FieldType::Int64 => {
                self.integer(&mut field, upstream, can_be_absent)
            }
            _ if upstream.nullable_versions.is_empty() => field.keys.extend(default(upstream)),
            _ => self.nullable(&mut field, upstream, versions),
        }
        field
    }

    fn ty(&mut self, ty: &FieldType, scope: Scope) -> String {
        match ty {
            FieldType::Struct(nested) => {
                let fields = self.fields(nested, scope);
                self.declare("", &fields)
            }
            FieldType::Array(element) => {
                let only = element.nested().and_then(|nested| only_value(nested, scope.versions));
                let only = only.filter(|_| {
                    !self.has_tag_sections(scope.versions)
                        && self.uses_variation("bare elements", 1)
                });
                format!(
                    "Vec<{}>",
                    self.ty(only.unwrap_or(element), Scope { can_be_absent: false, ..scope })
                )
            }
            FieldType::String => "String".to_owned(),
            FieldType::Bytes => "Vec<u8>".to_owned(),
            FieldType::Records => "kafka_wire::Records".to_owned(),
            FieldType::Uuid => "uuid::Uuid".to_owned(),
            number => {
                number.to_string().replace("uint", "u").replace("int", "i").replace("float", "f")
            }
        }
    }

    fn integer(&mut self, field: &mut GeneratedField, upstream: &FieldSchema, can_be_absent: bool) {
        let default = if let DefaultValue::Int(number) = upstream.default { number } else { 0 };
        let (keys, ty) = self
            .wrong_integer(field, default, can_be_absent, upstream.tag.is_some())
            .unwrap_or_else(|| {
                self.right_integer(&field.ty, default, can_be_absent, upstream.tag.is_some())
            });
        if default != 0 && upstream.tag.is_none() && ty.starts_with("Option") {
            let alone = GeneratedField {
                keys: vec![keys.clone()],
                name: "value".to_owned(),
                ty: ty.clone(),
            };
            let name = self.declare(r#"data, versions = "0", flexible = "none""#, &[alone]);
            self.none_checks += &format!(
                "none_encodes_to({name} {{ value: None, rest: Default::default() }}, &({default}{}).to_be_bytes());\n",
                field.ty
            );
        }
        field.keys.push(keys);
        field.ty = ty;
    }

    /// The keys and the type of an integer with a mistake, if the copy gets it here.
    fn wrong_integer(
        &mut self,
        field: &GeneratedField,
        default: i64,
        can_be_absent: bool,
        is_tagged: bool,
    ) -> Option<(String, String)> {
        let plain = &field.ty;
        if default < 0
            && self.makes_mistake("refused default", &[field], &format!("`none = {default}`"))
        {
            Some((format!("with = Millis<{plain}>"), "Duration".to_owned()))
        } else if default != 0
            && !is_tagged
            && self.makes_mistake("zero for none", &[field], &format!("`default = {default}`"))
        {
            Some(("optional, default = 0".to_owned(), format!("Option<{plain}>")))
        } else if default != 0
            && self.makes_mistake("other none", &[field], &format!("`none = {default}`"))
        {
            Some(("none = -77".to_owned(), format!("Option<{plain}>")))
        } else if !can_be_absent {
            None
        } else if self.makes_mistake("other default", &[field], &format!("`default = {default}`")) {
            Some(("default = 77".to_owned(), plain.clone()))
        } else if default == 0
            && is_tagged
            && self.makes_mistake("other none", &[field], "`optional, default = 0`")
        {
            Some(("none = -1".to_owned(), format!("Option<{plain}>")))
        } else {
            None
        }
    }

    fn right_integer(
        &mut self,
        plain: &str,
        default: i64,
        can_be_absent: bool,
        is_tagged: bool,
    ) -> (String, String) {
        let option = format!("Option<{plain}>");
        if default == 0 && !can_be_absent && self.uses_variation("own none", 4) {
            ("none = -1".to_owned(), option)
        } else if default == 0 && !can_be_absent && self.uses_variation("own default", 4) {
            ("optional, default = 77".to_owned(), option)
        } else if default < 0 && self.uses_variation("optional duration", 3) {
            (format!("with = Millis<{plain}>, none = {default}"), "Option<Duration>".to_owned())
        } else if default >= 0 && self.uses_variation("duration", 8) {
            (format!("with = Millis<{plain}>, default = {default}"), "Duration".to_owned())
        } else if self.uses_variation("none", 3) {
            (format!("none = {default}"), option)
        } else if !is_tagged && self.uses_variation("optional", 2) {
            (format!("optional, default = {default}"), option)
        } else {
            (format!("default = {default}"), plain.to_owned())
        }
    }

    fn nullable(
        &mut self,
        field: &mut GeneratedField,
        upstream: &FieldSchema,
        versions: VersionRange,
    ) {
        let is_array = matches!(upstream.ty, FieldType::Array(_));
        let can_be_null = !upstream.nullable_versions.intersect(versions).is_empty();
        let is_plain = match self.message.kind {
            MessageKind::Response => {
                is_array
                    && (!can_be_null || upstream.schema_name == "AbortedTransactions")
                    && self.uses_variation("null as empty", 2)
            }
            _ => {
                is_array
                    && can_be_null
                    && self.makes_mistake("lost null", &[field], "write an `Option`")
            }
        };

        if is_plain {
            field.keys.push("nullable = empty".to_owned());
        } else {
            field.keys.push(format!(r#"nullable = "{}""#, upstream.nullable_versions));
            field.keys.extend(default(upstream));
            field.ty = format!("Option<{}>", field.ty);
        }
    }
}

fn fields_in(schema: &StructSchema, versions: VersionRange) -> Vec<&'static FieldSchema> {
    schema.fields.iter().filter(|field| !field.versions.intersect(versions).is_empty()).collect()
}

/// The type of the struct's only field, if an array can hold that type in place of the struct.
fn only_value(schema: &StructSchema, versions: VersionRange) -> Option<&'static FieldType> {
    let [only] = *fields_in(schema, versions) else { return None };
    let is_value =
        !matches!(only.ty, FieldType::Array(_) | FieldType::Struct(_) | FieldType::Records);
    let is_always_there = only.versions.contains_range(versions)
        && only.nullable_versions.intersect(versions).is_empty();
    (is_value && is_always_there).then_some(&only.ty)
}

fn default(upstream: &FieldSchema) -> Option<String> {
    let value = match upstream.default {
        DefaultValue::Bool(value) => value.to_string(),
        DefaultValue::Int(value) => value.to_string(),
        DefaultValue::Float(value) => format!("{value:?}"),
        DefaultValue::Text(text) => format!("{text:?}"),
        DefaultValue::Null => "null".to_owned(),
        DefaultValue::Empty => "empty".to_owned(),
        _ => return None,
    };
    Some(format!("default = {value}"))
}
