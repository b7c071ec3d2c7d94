//! Writes the Rust code of generated types.

use std::collections::BTreeMap;
use std::hash::{DefaultHasher, Hash, Hasher};

use super::shapes::{Field, Kind, Null, Outer, Type, Value};

/// The code of each type by its name. The name is a hash of the code, so equal types are one type.
#[derive(Default)]
pub(super) struct Items(BTreeMap<String, String>);

/// The code of a type, in which `NAME` stands for its name and generics.
#[derive(Default)]
pub(super) struct Item {
    pub(super) derives: &'static str,
    pub(super) keys: String,
    pub(super) definition: String,
    /// An expression that makes `Self` from the model's `value`.
    pub(super) make: String,
    /// The bounds of the type parameter `T`, and its argument.
    pub(super) parameter: Option<(&'static str, String)>,
    pub(super) impls: String,
}

impl Items {
    /// Returns the type as a field names it.
    pub(super) fn add(&mut self, item: Item) -> String {
        let Item { derives, keys, definition, make, parameter, impls } = item;
        let mut hasher = DefaultHasher::new();
        (derives, &keys, &definition, &parameter).hash(&mut hasher);
        let name = format!("T{:08x}", hasher.finish() >> 32);

        let lifetime = definition.contains("'a").then(|| "'a".to_owned());
        let with = |last: Option<String>| {
            let all: Vec<_> = lifetime.iter().cloned().chain(last).collect();
            if all.is_empty() { name.clone() } else { format!("{name}<{}>", all.join(", ")) }
        };
        let declared = with(parameter.as_ref().map(|(bounds, _)| format!("T{bounds}")));
        let used = with(parameter.map(|(_, argument)| argument));
        let keys = if derives.contains("Kafka") { format!(" #[kafka({keys})]") } else { keys };
        let code = format!(
            "#[derive({derives})]{keys}\n{}\n\
             impl<'a> Make for {used} {{ fn make(value: &Value) -> Option<Self> {{ let _ = value; Some({make}) }} }}\n{}\n",
            definition.replace("NAME", &declared),
            impls.replace("NAME", &used),
        );
        self.0.insert(name, code);
        used
    }

    /// Returns `code`, followed by the types that it uses.
    pub(super) fn with_used(mut self, mut code: String) -> String {
        while let Some(name) = self.0.keys().find(|name| code.contains(*name)).cloned() {
            code += &self.0.remove(&name).unwrap();
        }
        code
    }
}

impl Field {
    pub(super) fn rust(&self) -> String {
        let options = [matches!(self.null, Null::From(_)), self.outer != Outer::Neither];
        let options = options.into_iter().filter(|has| *has);
        options.fold(self.ty.rust.clone(), |ty, _| format!("Option<{ty}>"))
    }

    /// The field's attributes and type, with `ident` between them.
    pub(super) fn declaration(&self, ident: &str) -> String {
        let with = self.ty.with.iter().map(|with| format!("with = {with}"));
        let keys: Vec<_> = self.keys.iter().cloned().chain(with).collect();
        format!("#[kafka({})] {ident}{}", keys.join(", "), self.rust())
    }

    fn ident(&self) -> String {
        let is_renamed = self.keys.iter().any(|key| key.starts_with("name ="));
        format!("{}{}", if is_renamed { "renamed_" } else { "" }, self.name)
    }
}

/// The braced field lists that declare and that construct a struct or variant with these fields.
pub(super) fn braces(fields: &[Field], keeps_unknown_tags: bool) -> (String, String) {
    let (mut declared, mut made) = (String::new(), String::new());
    for (index, field) in fields.iter().enumerate() {
        declared += &format!("    {},\n", field.declaration(&format!("{}: ", field.ident())));
        made += &format!("{}: make(&value.parts()[{index}]), ", field.ident());
    }
    if keeps_unknown_tags {
        declared += "    unknown: TaggedFields,\n";
        made += "unknown: make(value)";
    }
    (format!("{{\n{declared}}}"), format!("{{ {made} }}"))
}

/// A value of `ty` as a `default` or `none` attribute takes it. Most bytes cannot be written.
pub(super) fn literal(ty: &Type, value: &Value) -> Option<String> {
    Some(match (ty.kind(), value) {
        (_, Value::None) => "null".to_owned(),
        (Some(Kind::Bool), _) => (*value == Value::Int(1)).to_string(),
        (_, Value::Int(1)) if ty.rust == "Color" => "Color::Green".to_owned(),
        (_, Value::Int(number)) => number.to_string(),
        (_, Value::Float(number)) => format!("{number:?}"),
        (_, Value::Text(text)) if text == "null" => return None,
        (_, Value::Text(text)) if !text.is_empty() => format!("{text:?}"),
        (Some(Kind::Uuid), Value::Bytes(bytes)) => match bytes[0] {
            0 => r#""AAAAAAAAAAAAAAAAAAAAAA""#.to_owned(),
            _ => r#""_____________________w""#.to_owned(),
        },
        (_, Value::Bytes(bytes)) if !bytes.is_empty() => return None,
        _ => "empty".to_owned(),
    })
}
