//! Generates values of the shapes, often at or near their defaults.

use super::Random;
use super::reference::{absent, accepts, present_default};
use super::shapes::{Field, Keys, Null, Outer, Struct, Type, Value, Wire};

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Quality {
    /// A Rust value that a round trip keeps.
    Kept,
    /// A Rust value, which may have parts that encoding ignores or rejects.
    Lossy,
    /// A value that the schema allows, but the Rust type may be unable to hold.
    Foreign,
}

pub(super) struct Values {
    pub(super) random: Random,
    /// The version in which most values can be encoded.
    pub(super) version: i16,
    pub(super) is_flexible: bool,
    pub(super) quality: Quality,
}

impl Values {
    pub(super) fn of_struct(&mut self, shape: &Struct) -> Value {
        // A struct is at its default only if all its fields are, so they share these odds.
        let odds = self.random.pick(&[1, 1, 2, 8]);
        let variant = self.random.below(shape.fields.len() + 1);
        let mut fields = Vec::new();
        for (index, field) in shape.fields.iter().enumerate() {
            let is_chosen = if shape.is_enum { index == variant } else { self.random.one_in(odds) };
            let is_wanted = match field.skip {
                true => self.quality == Quality::Lossy,
                false => {
                    field.versions.contains(&self.version)
                        || field.ignorable
                        || self.random.one_in(8)
                }
            };
            fields.push(match is_chosen && is_wanted {
                true => self.of_field(field),
                false if !shape.is_enum && self.random.one_in(4) => present_default(field),
                false => absent(field),
            });
        }

        let may_keep = shape.keeps_unknown_tags || self.quality == Quality::Foreign;
        let has_room = !shape.is_enum || variant == shape.fields.len();
        let has_unknown = may_keep && has_room && self.is_flexible && self.random.one_in(3);
        Value::Struct(fields, has_unknown.then(|| (200, vec![1, 2])).into_iter().collect())
    }

    fn of_field(&mut self, field: &Field) -> Value {
        let mut value = self.of_type(&field.ty);
        if let Null::From(_) = field.null {
            value = if self.random.one_in(4) { Value::None } else { value.some() };
        }
        if field.null == Null::AsEmpty && self.quality == Quality::Foreign && self.random.one_in(2)
        {
            value = Value::None;
        }
        if field.outer == Outer::Neither { value } else { value.some() }
    }

    fn of_type(&mut self, ty: &Type) -> Value {
        match &ty.wire {
            Wire::Scalar(scalar) => {
                let is_odd = self.random.one_in(4);
                let mut samples = scalar.kind.samples();
                if self.quality == Quality::Foreign && self.random.one_in(4) {
                    return samples.swap_remove(0);
                }
                samples
                    .retain(|it| scalar.kind.fits(it) || is_odd && self.quality == Quality::Lossy);
                samples.retain(|it| accepts(ty, it) || is_odd && self.quality == Quality::Foreign);
                samples.swap_remove(self.random.below(samples.len()))
            }
            Wire::Array(element, keys) => Value::Array(self.elements(element, *keys)),
            Wire::Struct(shape) => self.of_struct(shape),
        }
    }

    fn elements(&mut self, ty: &Type, keys: Keys) -> Vec<Value> {
        let mut elements: Vec<Value> = Vec::new();
        for _ in 0..self.random.below(4) {
            let element = self.of_type(ty);
            let is_new = elements.iter().all(|other| other.key() != element.key());
            if is_new || keys == Keys::None || self.quality == Quality::Foreign {
                elements.push(element);
            }
        }
        if keys == Keys::Sorted && self.quality != Quality::Foreign {
            elements.sort_by(|a, b| a.key().partial_cmp(b.key()).unwrap());
        }

        // These two durations differ in Rust, and are equal on the wire.
        let (mut whole, mut fraction) = (Value::Int(0), Value::Float(0.5));
        let mut key = ty;
        if let (Wire::Struct(entry), Keys::Distinct | Keys::Sorted) = (&ty.wire, keys) {
            key = &entry.fields[0].ty;
            let with = |key| Value::Struct(vec![key, absent(&entry.fields[1])], Vec::new());
            (whole, fraction) = (with(whole), with(fraction));
        }
        let collides =
            keys != Keys::None && self.quality == Quality::Lossy && accepts(key, fraction.key());
        if collides && self.random.one_in(2) { vec![whole, fraction] } else { elements }
    }
}
