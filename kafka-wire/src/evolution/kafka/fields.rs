//! Compares the fields of a struct with Kafka's.

use super::field;
use super::pairs::{self, Guess, Pair, same_type};
use super::words;
use crate::schema::{FieldSchema, FieldType, StructSchema};
use crate::version::VersionRange;

pub(super) struct Comparison {
    /// The flexible versions of Kafka's message.
    pub(super) flexible: VersionRange,
    /// The place and the text of each difference.
    pub(super) found: Vec<(String, String)>,
}

/// Where a struct is.
#[derive(Clone, Copy)]
pub(super) struct Scope<'p> {
    pub(super) place: &'p str,
    /// The versions in which both messages have the struct.
    pub(super) versions: VersionRange,
    /// Whether the struct's default stands for a field that is absent, so that all defaults in it count.
    pub(super) stands_for_absent: bool,
}

impl Comparison {
    pub(super) fn structs(&mut self, own: &StructSchema, kafka: &StructSchema, scope: Scope<'_>) {
        let Some(pairs) = pairs::by_bytes(own, kafka, scope.versions) else {
            return self.different_structs(own, kafka, scope);
        };
        for ((index, partner), versions) in pairs {
            if let Some((field, kafkas)) = own.fields.get(index).zip(kafka.fields.get(partner)) {
                self.values(field, kafkas, versions, scope);
            }
        }
    }

    /// Says why some version has other fields than Kafka's.
    fn different_structs(&mut self, own: &StructSchema, kafka: &StructSchema, scope: Scope<'_>) {
        let Guess { in_order, elsewhere } = pairs::guess(own, kafka, scope.versions);
        let all = [in_order.as_slice(), &elsewhere].concat();
        let is_inline =
            |field: &FieldSchema| scope.versions.iter().any(|version| field.is_positional(version));

        for (index, field) in own.fields.iter().enumerate() {
            let pair = all.iter().find(|pair| pair.0 == index);
            let Some((pair, kafkas)) =
                pair.and_then(|pair| Some((pair, kafka.fields.get(pair.1)?)))
            else {
                self.report(scope, field, field::extra(field, scope.versions));
                continue;
            };

            if elsewhere.contains(pair) && is_inline(field) && is_inline(kafkas) {
                let text = format!("is out of order; put it {}", position(own, &in_order, pair.1));
                self.report(scope, field, Some(text));
            }
            self.report(scope, field, field::placement(field, kafkas, scope.versions));
            match same_type(&field.ty, &kafkas.ty) {
                true => {
                    let both = scope.versions.intersect(field.versions).intersect(kafkas.versions);
                    self.values(field, kafkas, both, scope);
                }
                false => self.report(scope, field, Some(field::other_type(field, kafkas))),
            }
        }

        for (partner, kafkas) in kafka.fields.iter().enumerate() {
            if is_inline(kafkas) && all.iter().all(|pair| pair.1 != partner) {
                let name = kafkas.schema_name;
                let declaration = words::declaration(kafkas, scope.versions);
                let text = format!(
                    "lacks Kafka's {name}; add `{declaration}` {}",
                    position(own, &in_order, partner)
                );
                self.found.push((scope.place.to_owned(), text));
            }
        }
    }

    /// Compares two fields of the same type, which are each other's bytes in `versions`.
    fn values(
        &mut self,
        own: &FieldSchema,
        kafka: &FieldSchema,
        versions: VersionRange,
        scope: Scope<'_>,
    ) {
        if versions.is_empty() {
            return;
        }
        let default_counts =
            field::default_counts(own, kafka, scope.versions, scope.stands_for_absent);
        // The advice about null changes the default too.
        let of_default = || field::default(own, kafka).filter(|_| default_counts);
        self.report(scope, own, field::null(own, kafka, versions).or_else(of_default));
        self.report(scope, own, field::length(own, kafka, versions, self.flexible));

        if let Some((nested, kafkas)) = own.ty.nested().zip(kafka.ty.nested()) {
            let is_struct =
                matches!(own.ty, FieldType::Struct(_)) && words::default(kafka) != "null";
            let place = &format!("{}.{}", scope.place, own.name);
            self.structs(
                nested,
                kafkas,
                Scope { place, versions, stands_for_absent: default_counts && is_struct },
            );
        }
    }

    /// A field that stands for several of Kafka's can have the same difference from each.
    fn report(&mut self, scope: Scope<'_>, field: &FieldSchema, text: Option<String>) {
        let difference = text.map(|text| (format!("{}.{}", scope.place, field.name), text));
        self.found.extend(difference.filter(|difference| !self.found.contains(difference)));
    }
}

/// Where Kafka's field `partner` belongs among the fields that are in order.
fn position(own: &StructSchema, in_order: &[Pair], partner: usize) -> String {
    let before = in_order.iter().rfind(|pair| pair.1 < partner);
    match before.and_then(|pair| own.fields.get(pair.0)) {
        Some(field) => format!("after `{}`", field.name),
        None => "first".to_owned(),
    }
}
