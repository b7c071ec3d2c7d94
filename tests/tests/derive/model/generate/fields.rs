//! Generates a field's attributes.

use super::super::reference::{accepts, empty};
use super::super::shapes::{Field, Kind, Null, Outer, Type, Value, Wire};
use super::super::source::literal;
use super::{Generator, Scope};

impl Generator {
    pub(super) fn fields(&mut self, count: usize, scope: Scope) -> Vec<Field> {
        let mut fields = Vec::new();
        for index in 0..count {
            let tag = next_tag(&fields);
            fields.push(self.apart(|it| match index > 0 && it.one_in(10) {
                true => skipped(index, scope),
                false => it.field(index, scope, tag),
            }));
        }
        fields
    }

    pub(super) fn field(&mut self, index: usize, scope: Scope, tag: u32) -> Field {
        let end = self.between(scope.first, scope.last);
        let last = if self.one_in(4) { end } else { scope.last };
        // A struct must occur in some version, wherever its parent is used.
        let ty =
            self.apart(|it| it.ty(if scope.depth == 0 { Scope { last, ..scope } } else { scope }));
        let last = if scope.depth > 0 && ty.has_struct() { scope.last } else { last };
        let start = self.between(scope.first, last);
        let first = ty.first.max(if self.one_in(2) { start } else { scope.first });

        let mut field = plain(index, ty, Scope { first, last, ..scope });
        let tagged_from = self.between(first.max(self.flexible).min(last), last);
        if self.one_in(self.odds.tag) && last == scope.last && self.flexible <= last {
            field.tag = Some((tag, tagged_from));
            field.keys.push(format!("tagged = {tag}"));
        }
        let is_tagged_later = field.tag.is_some() && tagged_from > first;
        if is_tagged_later {
            field.keys.push(format!(r#"tagged_versions = "{tagged_from}+""#));
        }
        // Only a nested struct may leave it to the message where its tags start.
        let needs_start =
            is_tagged_later || field.tag.is_some() && scope.depth == 0 && self.flexible > 0;
        if last < scope.last {
            field.keys.push(format!(r#"versions = "{first}-{last}""#));
        } else if self.random.one_in(4) || first > scope.first || needs_start {
            field.keys.push(format!(r#"versions = "{first}+""#));
        }

        self.apart(|it| it.null_and_default(&mut field));
        let kind = field.ty.kind();
        field.ignorable = self.random.one_in(2);
        field.is_never_compact =
            self.one_in(8) && field.tag.is_none() && matches!(kind, Some(Kind::Text | Kind::Bytes));
        let flags = [
            (field.ignorable, "ignorable".to_owned()),
            (field.is_never_compact, r#"flexible = "none""#.to_owned()),
            (
                self.random.one_in(4) && kind == Some(Kind::Text),
                r#"entity = "topicName""#.to_owned(),
            ),
            (self.random.one_in(8), format!(r#"name = "F{index}""#)),
        ];
        field.keys.extend(flags.into_iter().filter(|(is_set, _)| *is_set).map(|(_, key)| key));
        field
    }

    fn null_and_default(&mut self, field: &mut Field) {
        let (first, last) = field.versions.clone().into_inner();
        let usual = if field.tag.is_some() { Outer::Optional } else { Outer::Neither };
        field.outer =
            self.pick(&[usual, Outer::Neither, Outer::Neither, Outer::Optional, Outer::None]);
        // An adapter may reject a default only if that value stands for `None`.
        let mut defaults = defaults(&field.ty, field.outer != Outer::Neither);

        // A tagged field is nullable in all its tagged versions.
        let later = self.between(first, field.tag.map_or(last, |(_, from)| from));
        let from = if defaults.is_empty() { first } else { later };
        let is_empty_allowed = accepts(&field.ty, &empty(&field.ty)) && field.ty.declared.is_none();
        field.null = match self.below(6) {
            _ if !matches!(field.ty.kind(), None | Some(Kind::Text | Kind::Bytes)) => Null::Never,
            0 | 1 => Null::From(from),
            2 if is_empty_allowed && !matches!(field.ty.wire, Wire::Struct(_)) => Null::AsEmpty,
            _ => Null::Never,
        };
        match field.null {
            Null::From(from) if from > first => field.keys.push(format!(r#"nullable = "{from}+""#)),
            Null::From(_) if field.outer != Outer::None => {
                field.default = Value::None;
                defaults.push(Value::None);
            }
            Null::AsEmpty => field.keys.push("nullable = empty".to_owned()),
            _ => {}
        }

        let is_required = matches!(field.null, Null::From(from) if from > first)
            || field.outer == Outer::None
            || field.outer == Outer::Optional && field.tag.is_none_or(|(_, from)| from > first);
        if (self.one_in(4) || is_required) && !defaults.is_empty() {
            field.default = self.pick(&defaults);
            let key = if field.outer == Outer::None { "none" } else { "default" };
            field.keys.push(format!("{key} = {}", literal(&field.ty, &field.default).unwrap()));
        }
        field.keys.extend((field.outer == Outer::Optional).then(|| "optional".to_owned()));
    }
}

/// The values that an attribute can give as the default of `ty`.
pub(super) fn defaults(ty: &Type, may_be_rejected: bool) -> Vec<Value> {
    let Some(kind) = ty.kind() else { return vec![empty(ty)] };
    let is_legal = |value: &Value| {
        kind.fits(value) && literal(ty, value).is_some() && (may_be_rejected || accepts(ty, value))
    };
    kind.samples().into_iter().filter(is_legal).collect()
}

/// A field without attributes.
pub(super) fn plain(index: usize, ty: Type, scope: Scope) -> Field {
    Field {
        name: format!("f{index}"),
        default: ty.declared.clone().unwrap_or_else(|| empty(&ty)),
        ty,
        versions: scope.first..=scope.last,
        tag: None,
        null: Null::Never,
        outer: Outer::Neither,
        ignorable: false,
        skip: false,
        is_never_compact: false,
        keys: Vec::new(),
    }
}

fn skipped(index: usize, scope: Scope) -> Field {
    Field {
        skip: true,
        keys: vec!["skip".to_owned()],
        ..plain(index, super::types::named("i16"), scope)
    }
}

pub(super) fn next_tag(fields: &[Field]) -> u32 {
    fields.iter().filter(|field| field.tag.is_some()).count().try_into().unwrap()
}
