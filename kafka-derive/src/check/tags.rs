//! Checks the numbers of a struct's tags.

use kafka_rules::{Syntax, tags};

use super::fields::FieldBuilder;
use crate::ctxt::Ctxt;

pub(super) fn are_distinct_and_contiguous(errors: &Ctxt, fields: &[FieldBuilder]) {
    let given = fields.iter().enumerate();
    let given: Vec<_> = given
        .filter_map(|(i, field)| {
            let meant = errors.meant_tag(field.index);
            let tag = match &field.attrs.tagged {
                Some(tagged) => {
                    with_a_misspelled_key(errors, field, meant).or(tagged.value).or(meant)
                }
                // The error of `tagged_versions` without a tag adds it.
                None if field.attrs.tagged_versions.is_some() => Some(meant?),
                None => return None,
            };
            Some((i, tag.map(i64::from)))
        })
        .collect();
    let names: Vec<_> = fields.iter().map(|field| field.ident.to_string()).collect();
    let name = |i: usize| names.get(i).map_or("", String::as_str);
    let free_tag =
        |i: usize| fields.get(i).and_then(|field| errors.meant_tag(field.index)).unwrap_or(0);
    tags::of_struct(Syntax::Attribute, &given, name, free_tag, |i, verdict| {
        let Some(field) = fields.get(i) else { return };
        let Some(tagged) = &field.attrs.tagged else { return };
        errors.now_at_field(field.index);
        let mut text = verdict.text.as_str().to_owned();
        // Another error removes a tag that the author still sees.
        for other in fields.iter().filter(|other| other.attrs.tagged.is_none()) {
            if let Some(tag) = errors.meant_tag(other.index) {
                let gap = format!("no tag {tag} once `{}` loses its tag;", other.ident);
                text = text.replace(&format!("no tag {tag};"), &gap);
            }
        }
        match errors.take_unknown("tagged") {
            Some(written) => errors.error(tagged, format!("unknown key `{written}`: {text}")),
            None if tagged.value.is_none() => errors.correct(tagged.to_change(), &text),
            None => errors.error(tagged.to_change(), text),
        }
    });
}

/// The tag to write for a misspelled key whose number another field has. The error of the key then says
/// both.
fn with_a_misspelled_key(errors: &Ctxt, field: &FieldBuilder, meant: Option<u32>) -> Option<u32> {
    let (tagged, meant) = (field.attrs.tagged.as_ref()?, meant?);
    if tagged.value.is_none_or(|number| number == meant) {
        return None;
    }
    errors.now_at_field(field.index);
    let written = errors.take_unknown("tagged")?;
    errors.error(tagged, format!("unknown key `{written}`; write `tagged = {meant}`"));
    Some(meant)
}
