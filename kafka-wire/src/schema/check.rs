//! Const checks for rules that involve several types. The derive cannot check these itself, because
//! it sees only one struct at a time.
//!
//! The functions are `#[inline]` and called only from constants, so they add no object code to the
//! library.

use kafka_rules::between::{Use, unanswered_versions};
use kafka_rules::facts::{Fact, Field, Parent, Place};
use kafka_rules::{At, Change, Key, Syntax, Text, Type, Verdict, field, tags};

use super::{FieldSchema, FieldType, MessageKind, MessageSchema, StructSchema};
use crate::message::{KafkaMessage, Request};
use crate::version::VersionRange;

mod default;
mod option;
mod records;
mod requests;

pub use default::check_default;
pub use option::check_option;
pub use records::check_record;
pub use requests::{check_api_key, check_served};

/// Checks field `index` of a message, including any structs nested in that field. Fails compilation
/// with one line per rule violation.
#[track_caller]
#[inline]
pub const fn check_field(message: &MessageSchema, index: usize) {
    let mut walk = Walk::new(index, None);
    walk_field(message, index, &mut walk);
    match &walk.mistakes {
        Some(mistakes) if walk.more > 0 => {
            panic(&mistakes.push("\nand ").number(walk.more as i128).push(" more"));
        }
        Some(mistakes) => panic(mistakes),
        None => {}
    }
}

/// The maximum length of a field's error list, in bytes.
const MAX_ERROR_BYTES: usize = 1240;

/// Identifies a rule violation in a nested struct, so that the violation is reported only once even
/// if several fields use the struct.
struct Mistake {
    rule: &'static str,
    of: &'static str,
    field: &'static str,
}

impl Mistake {
    #[inline]
    const fn is(&self, other: &Self) -> bool {
        is_same_name(self.rule, other.rule)
            && is_same_name(self.of, other.of)
            && is_same_name(self.field, other.field)
    }
}

/// The state of a traversal that collects one field's errors.
struct Walk<'w> {
    /// The index of the field in the message.
    index: usize,
    /// The number of errors found so far for this field, including the current one.
    ordinal: usize,
    /// The error messages, one per line.
    mistakes: Option<Text>,
    /// The number of errors that did not fit in the list.
    more: usize,
    /// When checking for duplicates, the error to search for. The `ordinal` of its first occurrence
    /// is stored in `first`.
    sought: Option<&'w Mistake>,
    first: Option<usize>,
}

impl<'w> Walk<'w> {
    #[inline]
    const fn new(index: usize, sought: Option<&'w Mistake>) -> Self {
        Self { index, ordinal: 0, mistakes: None, more: 0, sought, first: None }
    }
}

#[inline]
const fn walk_field(message: &MessageSchema, index: usize, walk: &mut Walk<'_>) {
    let mut fields = message.root.fields;
    let mut before = index;
    while let [field, rest @ ..] = fields {
        if before == 0 {
            let context = Context { message, field: field.name, outer: None, of: "" };
            return check(context, field, message.versions, walk);
        }
        before -= 1;
        fields = rest;
    }
}

#[derive(Clone, Copy)]
struct Context<'m> {
    message: &'m MessageSchema,
    field: &'static str,
    /// The name of the struct that contains the field.
    of: &'static str,
    /// The context of the enclosing field, used to build the path in an error.
    outer: Option<&'m Self>,
}

/// Checks a field and any struct nested in it. `versions` are the versions of the enclosing struct.
#[inline]
const fn check(
    context: Context<'_>,
    schema: &FieldSchema,
    versions: VersionRange,
    walk: &mut Walk<'_>,
) {
    if !is_plain(schema) {
        check_rules(context, schema, versions, walk);
    }
    if let Some(nested) = schema.ty.nested() {
        check_struct(context, schema, nested, versions, walk);
    }
}

/// Whether `check_rules` can be skipped for this field. It can if the field has no tag,
/// flexible-version override or entity type, and is neither an array of arrays nor an array of
/// records. Most fields qualify, which saves one second of const evaluation across the built-in
/// messages.
#[inline]
const fn is_plain(schema: &FieldSchema) -> bool {
    schema.tag.is_none()
        && schema.flexible_versions.is_none()
        && schema.entity_type.is_none()
        && !matches!(schema.ty, FieldType::Array(FieldType::Array(_) | FieldType::Records))
}

#[inline]
const fn check_rules(
    context: Context<'_>,
    schema: &FieldSchema,
    versions: VersionRange,
    walk: &mut Walk<'_>,
) {
    let parent = Parent {
        syntax: Syntax::Attribute,
        is_message: context.outer.is_none(),
        versions: Some(versions),
        flexible: Some(context.message.flexible),
        is_never_flexible: matches!(context.message.kind, MessageKind::CoordinatorKey),
        first_tagged: None,
        next_tag: 0,
        place: context.place(),
    };
    let facts = facts(schema, versions, context.message.flexible);
    context.report("arrays", field::an_array_has_no_arrays(&facts, &parent), walk);
    context.report("records", field::an_array_has_no_records(&facts, &parent), walk);
    context.report("entity", field::an_entity_has_its_type(&facts, &parent), walk);
    if schema.tag.is_none() && schema.flexible_versions.is_none() {
        return;
    }
    context.report(
        "compact type",
        field::only_strings_and_bytes_are_compact(&facts, &parent),
        walk,
    );
    context.report("compact versions", field::a_compact_length_is_flexible(&facts, &parent), walk);
    context.report("tagged records", tags::records_are_not_tagged(&facts, &parent), walk);
    context.report("tagged versions", tags::tagged_versions_are_flexible(&facts, &parent), walk);
}

#[inline]
const fn check_struct(
    context: Context<'_>,
    field: &FieldSchema,
    nested: &'static StructSchema,
    versions: VersionRange,
    walk: &mut Walk<'_>,
) {
    let usage = Use {
        syntax: Syntax::Attribute,
        field: field.versions,
        is_tagged: field.tag.is_some(),
        within: versions,
        name: nested.name,
        exists: nested.versions,
        place: context.place(),
    };
    // Key the error by struct name, because each instantiation of a generic struct can fail
    // separately.
    context.report(nested.name, usage.check(), walk);
    // The versions that remain after applying the suggested fix.
    let mut here = usage.here().intersect(nested.versions);
    let flexible = context.message.flexible;
    if nested.is_enum() && !flexible.contains_range(here) {
        // The same mistake in a tagged field is reported for its tag.
        if field.tag.is_none() || field.is_positional(here.min()) {
            context.report("enum", Some(enum_is_not_flexible(context, nested, here)), walk);
        }
        here = here.intersect(flexible);
    }
    if here.is_empty() {
        return;
    }
    let mut fields = nested.fields;
    while let [inner, rest @ ..] = fields {
        let message = context.message;
        let inside = Context { message, field: inner.name, of: nested.name, outer: Some(&context) };
        check(inside, inner, here, walk);
        fields = rest;
    }
}

/// The error for an enum with data in the versions `here`, of which some have no tag sections.
#[inline]
const fn enum_is_not_flexible(
    context: Context<'_>,
    nested: &StructSchema,
    here: VersionRange,
) -> Verdict {
    let flexible = context.message.flexible;
    let text = Text::new("`")
        .push(nested.name)
        .push("` is an enum with data, which needs tagged fields, but ");
    if matches!(context.message.kind, MessageKind::CoordinatorKey) {
        let text = text.push("a coordinator key is never flexible; write an integer enum and plain fields, or a separate key for each variant");
        return Verdict { at: At::Key(Key::Versions), text, change: Change::Other };
    }
    let text = text.push("version ").number(here.min() as i128).push(" is not flexible; write ");
    let later = VersionRange::from(flexible.min());
    let text = match here.intersect(flexible).is_empty() {
        true => text.setting(Syntax::Attribute, Key::Flexible, VersionRange::from(here.min())).push(" on the message if that version is unreleased, or add the field in a new, flexible version"),
        false => text.setting(Syntax::Attribute, Key::Versions, later).push(" on the field"),
    };
    Verdict { at: At::Key(Key::Versions), text, change: Change::Other }
}

/// Converts a field schema into input for `kafka-rules`, clipping its ranges to the parent's
/// `versions`.
#[inline]
const fn facts(
    schema: &FieldSchema,
    versions: VersionRange,
    flexible: VersionRange,
) -> Field<'static> {
    Field {
        versions: Some(schema.versions.intersect(versions)),
        // `versions = "0+"` is equivalent to omitting the attribute.
        written_versions: match is_same(schema.versions, VersionRange::ALL) {
            true => Fact::Absent,
            false => Fact::Is(schema.versions),
        },
        tag: match schema.tag {
            Some(tag) => Fact::Is(tag as i64),
            None => Fact::Absent,
        },
        tagged_versions: match schema.tag {
            Some(_)
                if schema.marks.has(super::Marks::REPEATS_VERSIONS)
                    || !is_same(schema.tagged_versions, schema.versions) =>
            {
                Fact::Is(schema.tagged_versions.intersect(versions))
            }
            _ => Fact::Absent,
        },
        flexible: match schema.flexible_versions {
            // Do not clip an invalid range, because the suggestion is based on the original.
            Some(own) if !flexible.contains_range(own.intersect(versions)) => Fact::Is(own),
            Some(own) => Fact::Is(own.intersect(versions)),
            None => Fact::Absent,
        },
        entity: schema.entity_type,
        ..Field::new(kafka_type(schema.ty))
    }
}

#[inline]
const fn is_same(one: VersionRange, other: VersionRange) -> bool {
    one.contains_range(other) && other.contains_range(one)
}

/// Converts a field type for `kafka-rules`. A struct whose derive failed becomes the unknown type.
#[inline]
const fn kafka_type(ty: FieldType) -> Type {
    match ty {
        FieldType::Struct(schema) if schema.name.is_empty() => Type::UNKNOWN,
        FieldType::Array(element) => {
            let Type { arrays, element } = kafka_type(*element);
            Type { arrays: arrays + 1, element }
        }
        ty => Type::of(ty.primitive()),
    }
}

/// Checks that a request and its response have the same API key, and that the response has every
/// version of the request. If `R::Response` is not a response, rustc already reports it at the
/// attribute.
#[track_caller]
pub const fn check_pair<R: Request>() {
    let request = R::SCHEMA;
    let response = R::Response::SCHEMA;
    if !matches!(response.kind, MessageKind::Response) {
        return;
    }
    if let (Some(request_key), Some(response_key)) = (request.api_key, response.api_key)
        && request_key != response_key
    {
        let text = Text::new(response.root.name).push(" has API key ").number(response_key as i128);
        let text = text.push(", but ").push(request.root.name).push(" has ");
        // Either side can be wrong, and the response may belong to another crate.
        let is_apart = request.versions.intersect(response.versions).is_empty();
        let text = text.number(request_key as i128).push("; write ");
        let mut text = text.number_setting(Syntax::Attribute, Key::ApiKey, response_key as i128);
        if is_apart {
            text = text.push(" and write ").setting(
                Syntax::Attribute,
                Key::Versions,
                response.versions,
            );
        }
        text = text.push(" if the response is right, or write ");
        text = text.number_setting(Syntax::Attribute, Key::ApiKey, request_key as i128);
        text = text.push(" on `").push(response.root.name).push("`");
        if is_apart {
            text = text
                .push(" and write ")
                .setting(Syntax::Attribute, Key::Versions, request.versions)
                .push(" there");
        }
        panic(&text.push(" if that struct is yours, or name the response of the same API"));
    }
    let request_versions = request.versions;
    let response_versions = response.versions;
    if let Some(text) = unanswered_versions(
        (request.root.name, request_versions),
        (response.root.name, response_versions),
    ) {
        panic(&text);
    }
}

impl<'m> Context<'m> {
    #[inline]
    const fn report(&self, rule: &'static str, verdict: Option<Verdict>, walk: &mut Walk<'_>) {
        let Some(verdict) = verdict else { return };
        let mistake = Mistake { rule, of: self.of, field: self.field };
        walk.ordinal += 1;
        if let Some(sought) = walk.sought {
            if walk.first.is_none() && sought.is(&mistake) {
                walk.first = Some(walk.ordinal);
            }
            return;
        }
        if self.outer.is_some() && is_already_reported(self.message, walk, &mistake) {
            return;
        }
        let text = self.path(Text::new("`")).push("`: ").push(verdict.text.as_str());
        match walk.mistakes {
            None => walk.mistakes = Some(self.if_shared(text, verdict.at.key())),
            Some(mistakes) if mistakes.as_str().len() + text.as_str().len() > MAX_ERROR_BYTES => {
                walk.more += 1
            }
            Some(mistakes) => walk.mistakes = Some(mistakes.push("\n").push(text.as_str())),
        }
    }

    /// Appends a hint that the message can use its own copy of the nested struct. The hint helps if
    /// the suggested version change would break another message that shares the struct.
    #[inline]
    const fn if_shared(&self, text: Text, key: Key) -> Text {
        if self.outer.is_none() || matches!(key, Key::Type | Key::Entity) {
            return text;
        }
        let text = text.push(" (if another message needs `").push(self.of);
        text.push("` to differ, give ").push(self.message.root.name).push(" its own copy)")
    }

    #[inline]
    const fn path(&self, text: Text) -> Text {
        match self.outer {
            Some(outer) => outer.path(text).push(".").push(self.field),
            None => text.push(self.field),
        }
    }

    /// The field and struct to name in a suggestion. Returns `None` for a top-level field, because
    /// the error already points at it.
    #[inline]
    const fn place(&self) -> Place<'m> {
        match self.outer {
            Some(_) => Some((self.field, self.of)),
            None => None,
        }
    }
}

/// Whether the same error in the same nested struct was already reported, for this field or an
/// earlier one.
#[inline]
const fn is_already_reported(message: &MessageSchema, walk: &Walk<'_>, mistake: &Mistake) -> bool {
    let mut index = 0;
    while index <= walk.index {
        let mut search = Walk::new(index, Some(mistake));
        walk_field(message, index, &mut search);
        if let Some(first) = search.first {
            return index < walk.index || first < walk.ordinal;
        }
        index += 1;
    }
    false
}

#[inline]
pub(crate) const fn is_same_name(one: &str, other: &str) -> bool {
    let mut one = one.as_bytes();
    let mut other = other.as_bytes();
    loop {
        match (one, other) {
            ([a, one_rest @ ..], [b, other_rest @ ..]) if *a == *b => {
                (one, other) = (one_rest, other_rest);
            }
            ([], []) => return true,
            _ => return false,
        }
    }
}

#[track_caller]
#[inline]
const fn panic(text: &Text) -> ! {
    panic!("{}", text.as_str())
}
