//! Makes up values of the structs, often at or near their defaults.

use super::reference::{self, Value};
use super::shapes::{Field, Null, Outer, Struct, Wire};
use crate::random::Random;

pub(super) fn of_struct(random: &mut Random, shape: &Struct) -> Value {
    // A struct is at its default only if all its fields are, so they share these odds.
    let odds = random.pick(&[1, 2, 8]);
    let value = |field| match random.one_in(odds) {
        true => of_field(random, field),
        false if random.one_in(8) => reference::some_of_the_default(field),
        false => reference::absent(field),
    };
    Value::Struct(shape.fields.iter().map(value).collect())
}

fn of_field(random: &mut Random, field: &Field) -> Value {
    let mut value = of_type(random, &field.wire, field.has_adapter);
    if let Null::From(_) = field.null {
        value = if random.one_in(4) { Value::None } else { value.some() };
    }
    if field.outer == Outer::Neither { value } else { value.some() }
}

fn of_type(random: &mut Random, wire: &Wire, has_adapter: bool) -> Value {
    match wire {
        Wire::Int(_) if has_adapter && random.one_in(20) => Value::Int(1 << 31),
        Wire::Int(_) if has_adapter => Value::Int(random.pick(&[0, 2, 500, i32::MAX.into()])),
        Wire::Int(_) => Value::Int(random.pick(&[-2, -1, 0, 1, 2, 7, 100])),
        Wire::Text if random.one_in(20) => Value::Text("long".repeat(40)),
        Wire::Text => {
            Value::Text(random.pick(&["", "ab", "ba", "on", "x", "xy", "xyz"]).to_owned())
        }
        Wire::Array(element) => Value::Array(
            (0..random.below(3)).map(|_| of_type(random, element, has_adapter)).collect(),
        ),
        Wire::Struct(nested) => of_struct(random, nested),
    }
}
