//! Makes up structs with legal combinations of keys, and writes their Rust code.

use std::ops::RangeInclusive;

use crate::random::Random;

pub(super) const LAST_VERSION: i16 = 3;

type Versions = RangeInclusive<i16>;

pub(super) struct Struct {
    name: String,
    pub(super) fields: Vec<Field>,
    /// The keys that change no byte.
    keys: &'static str,
}

pub(super) struct Field {
    pub(super) wire: Wire,
    pub(super) has_adapter: bool,
    pub(super) versions: Versions,
    /// The tag, and the first version in which the field is tagged.
    pub(super) tag: Option<(u8, i16)>,
    pub(super) null: Null,
    pub(super) outer: Outer,
    pub(super) default: Literal,
    pub(super) ignorable: bool,
    pub(super) skip: bool,
}

pub(super) enum Wire {
    /// An integer of so many bytes. Its adapter is `Millis`.
    Int(usize),
    /// Its adapter is `Reversed`.
    Text,
    /// Its adapter is `Each`.
    Array(Box<Self>),
    Struct(Struct),
}

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Null {
    Never,
    /// An `Option` that can be null from this version on.
    From(i16),
    AsEmpty,
}

/// The key that gives the field an `Option` around all else.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Outer {
    Neither,
    Optional,
    None,
}

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Literal {
    Null,
    Empty,
    Int(i64),
    Text(&'static str),
}

impl Struct {
    /// A struct that exists in `versions`, in a message that is flexible from version `flexible` on.
    pub(super) fn random(
        random: &mut Random,
        name: String,
        versions: Versions,
        flexible: i16,
    ) -> Self {
        let mut fields: Vec<Field> = Vec::new();
        for index in 0..=random.below(5) {
            let next_tag =
                fields.iter().filter_map(|field| field.tag).map(|(tag, _)| tag + 1).max();
            let name = format!("{name}F{index}");
            fields.push(Field::random(random, &name, &versions, flexible, next_tag.unwrap_or(0)));
        }
        Self { name, fields, keys: random.pick(&["", "std_traits,", "std_traits, inline,"]) }
    }

    /// The code of this struct and of those in it. `message` has the keys of a message.
    pub(super) fn declaration(&self, goal: &str, message: &str) -> String {
        let Self { name, keys, .. } = self;
        let mut nested = String::new();
        let mut fields = String::new();
        let mut initializers = String::new();
        for (index, field) in self.fields.iter().enumerate() {
            nested.extend(field.wire.nested().map(|it| it.declaration(goal, "")));
            fields += &format!("    #[kafka({})] f{index}: {},\n", field.keys(), field.ty());
            initializers += &format!("f{index}: Make::make(numbers), ");
        }

        let traits = if keys.is_empty() { "Debug, PartialEq, " } else { "" };
        format!(
            "{nested}#[derive({traits}KafkaMessage)]\n#[kafka(optimize_for = {goal}, {keys} {message})]\n\
             struct {name} {{\n{fields}}}\n\
             impl Make for {name} {{ fn make(numbers: &mut Numbers) -> Self {{ Self {{ {initializers} }} }} }}\n\n"
        )
    }
}

impl Field {
    fn plain(wire: Wire, versions: Versions) -> Self {
        Self {
            default: if matches!(wire, Wire::Int(_)) { Literal::Int(0) } else { Literal::Empty },
            wire,
            has_adapter: false,
            versions,
            tag: None,
            null: Null::Never,
            outer: Outer::Neither,
            ignorable: false,
            skip: false,
        }
    }

    fn random(
        random: &mut Random,
        name: &str,
        within: &Versions,
        flexible: i16,
        next_tag: u8,
    ) -> Self {
        if random.one_in(12) {
            return Self { skip: true, ..Self::plain(Wire::Int(2), within.clone()) };
        }

        let first = if random.one_in(2) { *within.start() } else { one_of(random, within) };
        let last =
            if random.one_in(5) { one_of(random, &(first..=*within.end())) } else { *within.end() };
        let wire = Wire::random(random, name, first..=last, flexible);
        let mut field = Self::plain(wire, first..=last);
        field.has_adapter = field.wire.can_have_adapter() && random.one_in(2);
        field.ignorable = random.one_in(2);
        field.outer = random.pick(&[Outer::Neither, Outer::Optional, Outer::None]);
        if last == LAST_VERSION && random.one_in(3) {
            field.tag = Some((next_tag, one_of(random, &(first.max(flexible)..=last))));
        }

        // A tagged field is nullable in all its tagged versions.
        let nullable_from =
            if field.tag.is_some() { first } else { one_of(random, &field.versions) };
        field.null = match field.wire {
            Wire::Int(_) => Null::Never,
            Wire::Struct(_) => random.pick(&[Null::Never, Null::From(nullable_from)]),
            _ => random.pick(&[Null::Never, Null::From(nullable_from), Null::AsEmpty]),
        };

        let may_be_null = field.null == Null::From(first) && field.outer != Outer::None;
        field.default = match field.wire {
            _ if may_be_null && random.one_in(2) => Literal::Null,
            Wire::Int(_) => Literal::Int(random.pick(&[-1, 0, 2])),
            Wire::Text => random.pick(&[Literal::Empty, Literal::Text("ab"), Literal::Text("no")]),
            _ => Literal::Empty,
        };
        // An adapter may reject a default only if that value stands for `None`.
        let is_rejected = matches!(field.default, Literal::Int(-1) | Literal::Text("no"));
        field.has_adapter &= !is_rejected || field.outer != Outer::Neither;
        field
    }

    fn keys(&self) -> String {
        if self.skip {
            return "skip".to_owned();
        }

        let (first, last) = self.versions.clone().into_inner();
        let mut keys = vec![match last {
            LAST_VERSION => format!(r#"versions = "{first}+""#),
            _ => format!(r#"versions = "{first}-{last}""#),
        }];
        keys.extend(
            self.tag.map(|(tag, from)| format!(r#"tagged = {tag}, tagged_versions = "{from}+""#)),
        );
        keys.extend(self.has_adapter.then(|| format!("with = {}", self.wire.adapter())));
        keys.extend(self.ignorable.then(|| "ignorable".to_owned()));
        keys.extend(match self.null {
            Null::Never => None,
            Null::From(from) => Some(format!(r#"nullable = "{from}+""#)),
            Null::AsEmpty => Some("nullable = empty".to_owned()),
        });

        let literal = match self.default {
            Literal::Null => "null".to_owned(),
            Literal::Empty => "empty".to_owned(),
            Literal::Int(number) => number.to_string(),
            Literal::Text(text) => format!("{text:?}"),
        };
        keys.push(match self.outer {
            Outer::Neither => format!("default = {literal}"),
            Outer::Optional => format!("optional, default = {literal}"),
            Outer::None => format!("none = {literal}"),
        });
        keys.join(", ")
    }

    fn ty(&self) -> String {
        let mut ty = self.wire.ty(self.has_adapter);
        if let Null::From(_) = self.null {
            ty = format!("Option<{ty}>");
        }
        if self.outer == Outer::Neither { ty } else { format!("Option<{ty}>") }
    }
}

impl Wire {
    fn random(random: &mut Random, name: &str, versions: Versions, flexible: i16) -> Self {
        // The name has an `F` for each level.
        let may_nest = name.matches('F').count() < 3;
        match random.below(if may_nest { 10 } else { 7 }) {
            0..=3 => Self::Int(random.pick(&[1, 2, 4, 4, 8])),
            4 | 5 => Self::Text,
            6 => Self::Array(Box::new(Self::Int(4))),
            7 | 8 => Self::Struct(Struct::random(random, name.to_owned(), versions, flexible)),
            _ => {
                // Decoding refuses more elements than there are bytes, so each takes at least one.
                let mut element =
                    Struct::random(random, name.to_owned(), versions.clone(), flexible);
                element.fields.push(Field::plain(Self::Int(1), versions));
                Self::Array(Box::new(Self::Struct(element)))
            }
        }
    }

    fn nested(&self) -> Option<&Struct> {
        match self {
            Self::Struct(nested) => Some(nested),
            Self::Array(element) => element.nested(),
            Self::Int(_) | Self::Text => None,
        }
    }

    fn can_have_adapter(&self) -> bool {
        !matches!(self, Self::Int(1 | 2)) && self.nested().is_none()
    }

    fn adapter(&self) -> String {
        match self {
            Self::Int(bytes) => format!("Millis<i{}>", bytes * 8),
            Self::Array(element) => format!("Each<{}>", element.adapter()),
            _ => "Reversed".to_owned(),
        }
    }

    fn ty(&self, has_adapter: bool) -> String {
        match self {
            Self::Int(_) if has_adapter => "Duration".to_owned(),
            Self::Int(bytes) => format!("i{}", bytes * 8),
            Self::Text => "String".to_owned(),
            Self::Array(element) => format!("Vec<{}>", element.ty(has_adapter)),
            Self::Struct(nested) => nested.name.clone(),
        }
    }
}

fn one_of(random: &mut Random, versions: &Versions) -> i16 {
    random.pick(&versions.clone().collect::<Vec<_>>())
}
