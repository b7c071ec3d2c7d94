//! Checks the versions of nested structs. A struct must support every version in which a field uses
//! it, and must be used in at least one version.

use std::collections::HashSet;

use crate::version::VersionRange;
use kafka_rules::Syntax;
use kafka_rules::between::Use;

use super::super::error::Errors;
use super::super::written::{Common, Field, Message};
use super::facts;

pub(super) fn check(message: &Message, errors: &Errors) {
    let Some(versions) = message.valid() else { return };
    let common = message.common_by_name();
    // Check every struct in `commonStructs`, even if no field uses it.
    let mut rest: Vec<(&[Field], VersionRange)> = vec![(&message.fields, versions)];
    rest.extend(message.common.iter().filter_map(|common| {
        let here = common.versions.value?.intersect(versions);
        (!here.is_empty()).then_some((common.fields.as_slice(), here))
    }));
    // A shared struct is checked once for each range of versions.
    let mut seen = HashSet::new();
    while let Some((fields, within)) = rest.pop() {
        for field in fields {
            let Some(name) = field.ty.nested() else { continue };
            if let Some((fields, here)) = inside(field, name, within, &common, errors)
                && seen.insert((name, here))
            {
                rest.push((fields, here));
            }
        }
    }
}

/// Checks a nested struct's versions. If they are valid, returns its fields and the versions in
/// which they can occur.
fn inside<'m>(
    field: &'m Field,
    name: &str,
    within: VersionRange,
    common: &Common<'m>,
    errors: &Errors,
) -> Option<(&'m [Field], VersionRange)> {
    let (inside, exists) = match &field.fields {
        Some(fields) => (fields, VersionRange::ALL),
        None => {
            let common = common.get(name)?;
            (&common.fields, common.versions.value?)
        }
    };
    let usage = Use {
        syntax: Syntax::Json,
        field: field.versions.value?,
        is_tagged: field.tag.is_some(),
        within,
        name,
        exists,
        place: None,
    };
    if let Some(verdict) = usage.check() {
        facts::report(&verdict, &field.place, errors);
        return None;
    }
    Some((inside, usage.here()))
}
