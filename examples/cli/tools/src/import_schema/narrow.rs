//! Narrows a request to the versions that its response has. The derive rejects the other versions,
//! and no peer can use them.

use kafka_wire::VersionRange;
use kafka_wire::schemas::Error;

use crate::import_schema::group::Group;
use crate::import_schema::schema::{Field, Message, Range};

/// A request without the versions that its response does not have.
pub(crate) struct Narrowed {
    pub(crate) request: Message,
    /// Tells the user what was omitted.
    pub(crate) note: Error,
}

/// Returns `None` if `message` is not a request, or if its response has all of its versions.
pub(crate) fn narrowed(message: &Message, group: &Group<'_>) -> Option<Narrowed> {
    let response = group.response_to(message)?;
    let valid = message.valid()?;
    let shared = valid.intersect(response.valid()?);
    if shared.is_empty() || shared == valid {
        return None;
    }

    let mut request = message.clone();
    request.versions = Some(Range::of(shared));
    request.latest_version_unstable &= shared.max() == valid.max();
    if let Some(headers) = request.header_versions.as_mut().and_then(|it| it.value.as_mut()) {
        headers.retain(|entry| entry.versions.min() <= shared.max());
        if let Some(last) = headers.last_mut() {
            last.versions = VersionRange::from(last.versions.min());
        }
    }

    let mut reason = format!(
        "{} does not have all of versions {valid}; generating only {shared}",
        response.name
    );
    let common = request.common.iter_mut().map(|common| &mut common.fields);
    for fields in common.chain([&mut request.fields]) {
        for place in remove_absent_structs(fields, shared) {
            reason.push_str(&format!(", without {place}"));
        }
    }

    let at = message.place.of("validVersions");
    let note = Error { file: at.file.to_path_buf(), line: at.line, place: at.place, reason };
    Some(Narrowed { request, note })
}

/// Removes the struct fields that are in none of `versions`, because the derive rejects them.
/// Returns their paths.
fn remove_absent_structs(fields: &mut Vec<Field>, versions: VersionRange) -> Vec<String> {
    let is_absent = |field: &mut Field| {
        field.ty.nested().is_some() && field.versions.versions().intersect(versions).is_empty()
    };
    let mut removed: Vec<_> =
        fields.extract_if(.., is_absent).map(|field| field.place.at.place).collect();
    for nested in fields.iter_mut().filter_map(|field| field.fields.as_mut()) {
        removed.extend(remove_absent_structs(nested, versions));
    }
    removed
}
