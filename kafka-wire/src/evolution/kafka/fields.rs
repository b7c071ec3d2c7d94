//! Compares the fields of a struct with Kafka's.

use super::members::{self, Member};
use super::pairs::{self, Guess, Pair, same_bytes};
use super::{field, swaps, words};
use crate::schema::{FieldSchema, FieldType};
use crate::version::VersionRange;

pub(super) struct Comparison {
    /// The flexible versions of Kafka's message.
    pub(super) flexible: VersionRange,
    pub(super) is_response: bool,
    /// The field path and description of each difference found so far.
    pub(super) found: Vec<(String, String)>,
}

/// The context in which a struct is compared, including its path and versions.
#[derive(Clone, Copy)]
pub(super) struct Scope<'p> {
    pub(super) place: &'p str,
    /// The versions in which both messages have the struct.
    pub(super) versions: VersionRange,
    /// Whether the whole struct can be absent, in which case all of its defaults must match
    /// Kafka's.
    pub(super) stands_for_absent: bool,
}

impl Scope<'_> {
    fn place_of(&self, member: &Member) -> String {
        match member.path.as_str() {
            "" => self.place.to_owned(),
            path => format!("{}.{path}", self.place),
        }
    }
}

impl Comparison {
    pub(super) fn structs(&mut self, mut own: Vec<Member>, kafka: &[Member], scope: Scope<'_>) {
        own.retain(|field| {
            !(field.rust.has_private_tag && may_be_private(field, kafka, scope.versions))
        });
        let Some(pairs) = pairs::by_bytes(&own, kafka, scope.versions, self.flexible) else {
            return self.different_structs(&own, kafka, scope);
        };

        for &((index, partner), versions) in &pairs {
            let Some((field, kafka_field)) = own.get(index).zip(kafka.get(partner)) else {
                continue;
            };
            match swaps::swapped(((index, partner), versions), &pairs, &own, kafka) {
                // Report only the swap, because any other suggestion would make the field match the
                // wrong Kafka field.
                Some(text) => self.report(scope, field, Some(text)),
                None => self.values(field, kafka_field, versions, scope),
            }
        }
    }

    /// Reports the missing, extra, reordered and mistyped fields of a struct whose layout differs
    /// from Kafka's.
    fn different_structs(&mut self, own: &[Member], kafka: &[Member], scope: Scope<'_>) {
        let Guess { in_order, elsewhere } = pairs::guess(own, kafka, scope.versions);
        let all_pairs = [in_order.as_slice(), &elsewhere].concat();

        for (index, field) in own.iter().enumerate() {
            let pair = all_pairs.iter().find(|pair| pair.0 == index);
            let Some((pair, kafka_field)) = pair.and_then(|pair| Some((pair, kafka.get(pair.1)?)))
            else {
                let may_be_private = may_be_private(field, kafka, scope.versions);
                self.report(scope, field, field::extra(field, scope.versions, may_be_private));
                continue;
            };

            if elsewhere.contains(pair)
                && is_inline(field, scope.versions)
                && is_inline(kafka_field, scope.versions)
            {
                let text = format!("is out of order; put it {}", position(own, &in_order, pair.1));
                self.report(scope, field, Some(text));
            }
            self.report(scope, field, field::placement(field, kafka_field, scope.versions));

            let both = scope.versions.intersect(field.versions).intersect(kafka_field.versions);
            match same_bytes(field, kafka_field, both, self.flexible) {
                true => self.values(field, kafka_field, both, scope),
                false => self.report(scope, field, Some(field::other_type(field, kafka_field))),
            }
        }

        for (partner, kafka_field) in kafka.iter().enumerate() {
            if is_inline(kafka_field, scope.versions)
                && all_pairs.iter().all(|pair| pair.1 != partner)
            {
                let name = kafka_field.schema_name;
                let declaration = words::declaration(kafka_field, scope.versions);
                let text = format!(
                    "is missing Kafka's {name}; add `{declaration}` {}",
                    position(own, &in_order, partner)
                );
                self.found.push((scope.place.to_owned(), text));
            }
        }
    }

    /// Compares the nullability, defaults, length prefixes and nested fields of two fields with the
    /// same wire position.
    fn values(
        &mut self,
        own: &Member,
        kafka: &FieldSchema,
        versions: VersionRange,
        scope: Scope<'_>,
    ) {
        if versions.is_empty() {
            return;
        }
        let has_inline_none = own.encodes_none && is_inline(own, versions);
        let default_counts =
            field::default_counts(own, kafka, scope.versions, scope.stands_for_absent);

        // The fix for each of these differences also changes the default, so report only the first
        // difference.
        let of_value = field::null(own, kafka, versions, self.is_response)
            .or_else(|| field::rejected_default(own, kafka, default_counts))
            .or_else(|| match has_inline_none && field::constrains_none(kafka) {
                true => field::inline_none(own, kafka),
                false => field::default(own, kafka, versions).filter(|_| default_counts),
            });
        self.report(scope, own, of_value);
        self.report(scope, own, field::collection(own, kafka));
        self.report(scope, own, field::length(own, kafka, versions, self.flexible));

        if own.ty.nested().is_some() || kafka.ty.nested().is_some() {
            let is_struct =
                matches!(own.ty, FieldType::Struct(_)) && words::default(kafka) != "null";
            let place = &scope.place_of(own);
            let mut inside = members::inside(own, versions, self.flexible);
            for member in &mut inside {
                member.encodes_none |= has_inline_none && is_struct;
            }
            self.structs(
                inside,
                &members::inside(kafka, versions, self.flexible),
                Scope { place, versions, stands_for_absent: default_counts && is_struct },
            );
        }
    }

    /// Records a difference unless it is already recorded. Duplicates occur when one field
    /// corresponds to several of Kafka's fields.
    fn report(&mut self, scope: Scope<'_>, field: &Member, text: Option<String>) {
        let difference = text.map(|text| (scope.place_of(field), text));
        self.found.extend(difference.filter(|difference| !self.found.contains(difference)));
    }
}

fn is_inline(field: &FieldSchema, versions: VersionRange) -> bool {
    versions.iter().any(|version| field.is_positional(version))
}

/// Whether `private_tags` allows the field: it is never inline, and Kafka does not define its tag.
fn may_be_private(field: &FieldSchema, kafka: &[Member], versions: VersionRange) -> bool {
    !is_inline(field, versions) && kafka.iter().all(|kafka_field| kafka_field.tag != field.tag)
}

/// Describes where Kafka's field at index `partner` belongs in the user's struct: first, or after a
/// named field.
fn position(own: &[Member], in_order: &[Pair], partner: usize) -> String {
    let before = in_order.iter().rfind(|pair| pair.1 < partner);
    match before.and_then(|pair| own.get(pair.0)) {
        Some(field) => format!("after `{}`", field.path),
        None => "first".to_owned(),
    }
}
