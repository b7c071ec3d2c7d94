//! Generates a field's type.

use super::super::rust_types::scalars;
use super::super::shapes::{Field, Keys, Null, Struct, Type, Value, Wire};
use super::super::source::{Item, braces, literal};
use super::fields::{defaults, plain};
use super::{Generator, Scope};

const DERIVES: &str = "Debug, Clone, PartialEq, KafkaMessage";

impl Generator {
    pub(super) fn ty(&mut self, scope: Scope) -> Type {
        let ty = match self.below([8, 7, 4][usize::try_from(scope.depth).unwrap()]) {
            0..=3 => self.apart(|it| it.scalar(&scalars())),
            4 => return self.apart(|it| it.map(scope)),
            _ => self.shared(scope),
        };
        let ty = self.apart(|it| it.wrapped(ty));
        match self.one_in(self.odds.array) && has_bytes(&ty) {
            true => self.apart(|it| it.array(ty)),
            false => ty,
        }
    }

    /// Draws the wire type and the Rust type separately, so that a mutation can change only one.
    fn scalar(&mut self, choices: &[Type]) -> Type {
        let wants_adapter = self.random.one_in(self.odds.adapter + 1);
        let choices: Vec<_> = choices
            .iter()
            .filter(|ty| ty.with.is_some() || ty.rust == "Replicas" || !wants_adapter)
            .cloned()
            .collect();
        let kind = self.pick(&choices).kind();
        self.pick(&choices.into_iter().filter(|ty| ty.kind() == kind).collect::<Vec<_>>())
    }

    /// A struct or enum. A message has few seeds for them, so that several fields get the same one.
    fn shared(&mut self, scope: Scope) -> Type {
        let seed = !self.seed.rotate_left(8) ^ scope.depth << 4 ^ self.pick(&[0, 0, 1]);
        self.seeded(seed, |it| {
            let is_flexible = !it.one_in(3) && it.flexible <= scope.last;
            let first = if is_flexible { it.flexible.max(it.first) } else { it.first };
            let scope = Scope { first, depth: scope.depth + 1, ..scope };
            if it.one_in(2) && is_flexible { it.enumeration(scope) } else { it.structure(scope) }
        })
    }

    fn structure(&mut self, scope: Scope) -> Type {
        let count = self.pick(&[0, 1, 1, 2, 2, 2, 3, 3]);
        let (fields, keeps_unknown_tags) = (self.fields(count, scope), self.one_in(5));
        let mut written = fields.clone();
        let parameter = self.parameter(&mut written);
        let (declared, made) = braces(&written, keeps_unknown_tags);

        let versions = format!(r#"versions = "{}+""#, scope.first);
        let keys = self.random.pick(&[
            "",
            "",
            "optimize_for = code_size",
            "inline, setters",
            "std_traits",
            &versions,
        ]);
        let rust = self.items.add(Item {
            derives: if keys == "std_traits" { "Clone, KafkaMessage" } else { DERIVES },
            keys: keys.to_owned(),
            definition: format!("struct NAME {declared}"),
            make: format!("Self {made}"),
            parameter,
            ..Item::default()
        });
        Type::new(
            rust,
            Wire::Struct(Struct { fields, is_enum: false, keeps_unknown_tags }),
            scope.first,
        )
    }

    fn enumeration(&mut self, scope: Scope) -> Type {
        let keeps_unknown_tags = self.one_in(2);
        let (mut variants, mut parameter) = (Vec::new(), None);
        let (mut declared, mut arms) = (String::new(), String::new());
        for index in 0..=self.below(2) {
            let start = self.between(scope.first, scope.last);
            let scope = Scope { first: if self.one_in(4) { start } else { scope.first }, ..scope };
            let form = self.pick(&["unit", "tuple", "named"]);
            let count = self.below(3);
            let mut fields =
                self.apart(|it| it.fields(if form == "named" { count } else { 1 }, scope));
            let mut written = fields.clone();
            if parameter.is_none() && form != "unit" {
                parameter = self.apart(|it| it.parameter(&mut written));
            }
            let (body, made) = match form {
                "unit" => (String::new(), String::new()),
                "named" => braces(&written, false),
                _ => {
                    written[0].keys.retain(|key| !key.starts_with("name ="));
                    fields[0].name = "value".to_owned();
                    (
                        format!("({})", written[0].declaration("")),
                        "(make(&value.parts()[0]))".to_owned(),
                    )
                }
            };
            let versions = (scope.first == start).then(|| format!(r#", versions = "{start}+""#));
            declared += &format!(
                "    #[kafka(tagged = {index}{})] F{index}{body},\n",
                versions.unwrap_or_default()
            );
            arms += &format!(
                "Some({index}) => {{ let value = value.parts()[{index}].unwrapped(); let _ = value; Self::F{index}{made} }} "
            );

            let payload =
                Wire::Struct(Struct { fields, is_enum: false, keeps_unknown_tags: false });
            let mut variant = plain(index, named("bool"), scope);
            variant.tag = Some((index.try_into().unwrap(), scope.first));
            if form != "unit" {
                (variant.ty.wire, variant.null, variant.default) =
                    (payload, Null::From(0), Value::None);
            }
            variants.push(variant);
        }
        let mut fallback = "return None";
        if keeps_unknown_tags {
            declared += "    #[kafka(fallback)] Other(TaggedFields),\n";
            fallback = "Self::Other(make(value))";
        }
        if !self.one_in(2) || !keeps_unknown_tags {
            declared += "    #[kafka(default)] Unset,\n";
            arms += "_ if make::<TaggedFields>(value).is_empty() => Self::Unset, ";
        }
        let rust = self.items.add(Item {
            derives: DERIVES,
            definition: format!("enum NAME {{\n{declared}}}"),
            make: format!("match value.variants().next() {{ {arms} _ => {fallback} }}"),
            parameter,
            ..Item::default()
        });
        let shape = Struct { fields: variants, is_enum: true, keeps_unknown_tags };
        Type::new(rust, Wire::Struct(shape), scope.first)
    }

    /// Sometimes replaces the type of a field, or of its elements, with `T`.
    fn parameter(&mut self, fields: &mut [Field]) -> Option<(&'static str, String)> {
        let (is_generic, bounds) = (!self.random.one_in(3), self.random.pick(&["", "", ": Clone"]));
        // The default of a `Color` may be a variant, which `T` does not have.
        let is_plain = |ty: &Type| {
            ty.with.is_none()
                && ty.declared.is_none()
                && !ty.rust.contains("'a")
                && ty.rust != "Color"
        };
        let field = fields.iter_mut().filter(|it| is_generic && !it.skip && is_plain(&it.ty));
        let ty = &mut field.max_by_key(|it| it.ty.rust.starts_with("Vec<"))?.ty;
        let argument = match &ty.wire {
            Wire::Array(element, _) if ty.rust.starts_with("Vec<") => element.rust.clone(),
            _ => ty.rust.clone(),
        };
        ty.rust = ty.rust.replace(&argument, "T");
        Some((bounds, argument))
    }

    /// Sometimes puts the type into a `Box`, a newtype, or a type that converts to it.
    fn wrapped(&mut self, mut ty: Type) -> Type {
        let inner = ty.rust.clone();
        let mut item = Item { make: "Self(make(value))".to_owned(), ..Item::default() };
        match self.random.below(6 + 3 * self.odds.wrapper) {
            0 if matches!(ty.wire, Wire::Struct(_)) && ty.with.is_none() => {
                ty.rust = format!("Box<{inner}>")
            }
            1 | 2 => {
                let defaults = defaults(&ty, false);
                if self.one_in(3) && ty.kind().is_some() && !defaults.is_empty() {
                    let default = self.pick(&defaults);
                    item.keys = format!("default = {}", literal(&ty, &default).unwrap());
                    ty.declared = Some(default);
                }
                let with = ty.with.take().map(|with| format!("#[kafka(with = {with})] "));
                item.definition = format!("struct NAME({}{inner});", with.unwrap_or_default());
                item.derives = match ty.is_key {
                    true => "Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, KafkaMessage",
                    false => DERIVES,
                };
                (ty.rust, ty.is_newtype) = (self.items.add(item), true);
            }
            3 if ty.with.is_none() => {
                item.derives = "Debug, Clone, Default, PartialEq";
                item.definition = format!("struct NAME({inner});");
                item.impls = format!(
                    "impl<'a> From<{inner}> for NAME {{ fn from(it: {inner}) -> Self {{ Self(it) }} }}\n\
                     impl<'a> From<NAME> for {inner} {{ fn from(it: NAME) -> Self {{ it.0 }} }}"
                );
                (ty.rust, ty.is_key) = (self.items.add(item), false);
                ty.with = Some(format!("Converted<{inner}>"));
            }
            _ => return ty,
        }
        self.wrapped(ty)
    }

    fn array(&mut self, element: Type) -> Type {
        let forms = ["Vec<_>", "Vec<_>", "Arc<[_]>", "BTreeSet<_>", "HashSet<_>"];
        let form = self.pick(&forms[..if element.is_key { 5 } else { 3 }]);
        let (adapter, keys) =
            if form.contains("Set") { ("AsSet", Keys::Sorted) } else { ("Each", Keys::None) };
        let with = match &element.with {
            Some(with) => Some(format!("{adapter}<{with}>")),
            None => (form != "Vec<_>").then(|| adapter.to_owned()),
        };
        let (rust, first) = (form.replace('_', &element.rust), element.first);
        self.wrapped(Type { with, ..Type::new(rust, Wire::Array(Box::new(element), keys), first) })
    }

    fn map(&mut self, scope: Scope) -> Type {
        let scope = Scope { first: self.first, depth: scope.depth + 1, ..scope };
        let keys: Vec<_> = scalars().into_iter().filter(|ty| ty.is_key).collect();
        let mut fields =
            vec![plain(0, self.scalar(&keys), scope), self.apart(|it| it.field(1, scope, 0))];
        let form = self.pick(&["Vec", "BTreeMap", "HashMap", "IndexMap"]);

        let are_field_types =
            fields.iter().all(|it| it.ty.with.is_none() && it.ty.first == scope.first);
        let entry = if !self.one_in(4) && are_field_types && form != "Vec" {
            fields[1] = plain(1, fields[1].ty.clone(), scope);
            (fields[0].name, fields[1].name) = ("key".to_owned(), "value".to_owned());
            String::new()
        } else {
            fields[0].keys.extend(self.one_in(2).then(|| "map_key".to_owned()));
            let (declared, made) = braces(&fields, false);
            self.items.add(Item {
                derives: DERIVES,
                keys: "map_entry".to_owned(),
                definition: format!("struct NAME {declared}"),
                make: format!("Self {made}"),
                ..Item::default()
            })
        };

        let map = format!("{form}<{}, {}>", fields[0].rust(), fields[1].rust());
        let with = |adapter| Some(format!("{adapter}<{entry}>").replace("<>", ""));
        let (rust, with, keys) = match form {
            "Vec" => (format!("Vec<{entry}>"), None, Keys::None),
            "IndexMap" => (map, with("AsOrderedMap"), Keys::Distinct),
            _ => (map, with("AsMap"), Keys::Sorted),
        };
        let shape = Struct { fields, is_enum: false, keeps_unknown_tags: false };
        let entry = Type::new(entry, Wire::Struct(shape), scope.first);
        self.wrapped(Type {
            with,
            ..Type::new(rust, Wire::Array(Box::new(entry), keys), scope.first)
        })
    }
}

pub(super) fn named(rust: &str) -> Type {
    scalars().into_iter().find(|ty| ty.rust == rust).unwrap()
}

/// Whether every value has at least one byte. Decoding limits an array of any other type.
fn has_bytes(ty: &Type) -> bool {
    let Wire::Struct(shape) = &ty.wire else { return true };
    let is_always_there = |field: &Field| {
        !field.skip
            && field.keys.iter().all(|key| !key.starts_with("versions"))
            && has_bytes(&field.ty)
    };
    shape.is_enum || shape.fields.iter().any(is_always_there)
}
