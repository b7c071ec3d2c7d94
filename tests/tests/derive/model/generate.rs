//! Generates a random message from a seed, with any legal combination of types and attributes.
//!
//! Every decision is one draw. A mutation repeats the draws of a field, and changes one of them.
//! A decision that does not affect the schema uses `random` directly, so that no mutation is wasted.

use super::Random;
use super::shapes::{Field, Message, Struct};
use super::source::{Item, Items, braces};

mod fields;
mod types;

struct Generator {
    random: Random,
    /// The number of draws for the current field of the message, and the one to change.
    draws: usize,
    changed_draw: usize,
    seed: u64,
    first: i16,
    flexible: i16,
    items: Items,
    odds: Odds,
}

/// One in so many fields has each feature. Each message has other odds (swarm testing), because rare
/// combinations occur only where their features are common.
struct Odds {
    array: usize,
    wrapper: usize,
    tag: usize,
    adapter: usize,
}

/// The versions in which a struct occurs, and how many structs enclose it.
#[derive(Clone, Copy)]
struct Scope {
    first: i16,
    last: i16,
    depth: u64,
}

pub(super) fn message(seed: u64) -> Message {
    let mut random = Random(seed);
    let first = random.pick(&[0, 0, 1, 2]);
    let last = first + random.pick(&[0, 1, 1, 2, 2]);
    let flexible = random.pick(&[0, 0, first, first, last, last, first + 1, last + 2]);
    let [array, wrapper, tag, adapter] = [(); 4].map(|()| random.pick(&[1, 3, 8]));
    let (items, odds) = (Items::default(), Odds { array, wrapper, tag, adapter });
    let mut generator =
        Generator { random, draws: 0, changed_draw: 0, seed, first, flexible, items, odds };

    let (mut fields, mut mutated) = (Vec::new(), Vec::new());
    for index in 0..2 + generator.below(3) {
        let (field, mutant) =
            generator.field_and_mutant(index, Scope { first, last, depth: 0 }, &fields);
        fields.push(field);
        mutated.push(mutant);
    }
    let keeps_unknown_tags = generator.one_in(4);
    let [root, mutant] =
        [fields, mutated].map(|fields| Struct { fields, is_enum: false, keeps_unknown_tags });

    let flexible_key = if flexible > last + 1 { "none".to_owned() } else { format!("{flexible}+") };
    let kind = format!(
        r#"data, versions = "{first}-{last}", flexible = "{flexible_key}", name = "M{seed}""#
    );
    let mut add = |keys: &str, (fields, made): (String, String)| {
        generator.items.add(Item {
            derives: "Debug, PartialEq, KafkaMessage",
            keys: format!("{kind}, optimize_for = {keys}"),
            definition: format!("struct NAME {fields}"),
            make: format!("Self {made}"),
            ..Item::default()
        })
    };
    let speed = add("speed", braces(&root.fields, keeps_unknown_tags));
    let walked =
        add("code_size", (format!("{{ inner: {speed} }}"), "{ inner: make(value) }".to_owned()));
    let next = add("code_size, private_tags", braces(&mutant.fields, keeps_unknown_tags));
    let types = format!("{speed}, {walked}, {next}").replace("'a", "'static");
    let code = format!(
        "use super::*;\npub const SUBJECT: laws::Subject = laws::Subject::of::<{types}>();\n\n"
    );
    Message {
        versions: first..=last,
        flexible,
        root,
        mutant,
        source: generator.items.with_used(code),
    }
}

impl Generator {
    /// Prefers a mutation that keeps the field's type in the schema, because it is harder to detect.
    fn field_and_mutant(
        &mut self,
        index: usize,
        scope: Scope,
        earlier: &[Field],
    ) -> (Field, Field) {
        let (seed, mut choices) = (self.random.next(), Random(self.random.next()));
        let mut generate = |changed_draw, tag| {
            (self.draws, self.changed_draw) = (0, changed_draw);
            let field = self.seeded(seed, |it| it.field(index, scope, tag));
            self.changed_draw = 0;
            (field, self.draws)
        };
        let (field, draws) = generate(0, fields::next_tag(earlier));
        let tag = field.tag.map_or_else(|| 50 + u32::try_from(index).unwrap(), |(tag, _)| tag);
        let mut mutant = field.clone();
        for _ in 0..50 {
            (mutant, _) = generate(1 + choices.below(draws), tag);
            let is_subtle = mutant.ty.kind() == field.ty.kind() && mutant.keys == field.keys;
            if mutant.declaration("") != field.declaration("") && (is_subtle || choices.one_in(4)) {
                break;
            }
        }
        (field, mutant)
    }

    /// Gives `generate` its own random numbers, so that a mutation inside it changes nothing else.
    fn seeded<T>(&mut self, seed: u64, generate: impl FnOnce(&mut Self) -> T) -> T {
        let outer = std::mem::replace(&mut self.random, Random(seed));
        let generated = generate(self);
        self.random = outer;
        generated
    }

    fn apart<T>(&mut self, generate: impl FnOnce(&mut Self) -> T) -> T {
        let seed = self.random.next();
        self.seeded(seed, generate)
    }

    fn below(&mut self, end: usize) -> usize {
        let (drawn, other) = (self.random.below(end), self.random.below(end));
        self.draws += 1;
        if self.draws == self.changed_draw { other } else { drawn }
    }

    fn one_in(&mut self, odds: usize) -> bool {
        self.below(odds) == 0
    }

    fn pick<T: Clone>(&mut self, choices: &[T]) -> T {
        choices[self.below(choices.len())].clone()
    }

    fn between(&mut self, first: i16, last: i16) -> i16 {
        self.pick(&(first..=last).collect::<Vec<_>>())
    }
}
