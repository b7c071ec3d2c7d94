//! The first stage of the derive: parses the attributes of the item, its fields and its variants.
//! Later stages use only the parsed values.
//!
//! This stage checks only syntax. A malformed value is reported here, and later stages treat it as
//! unknown.

use kafka_rules::facts::Fact;
use syn::{Attribute, Data, DeriveInput, Fields, Ident, Lit, Type, Visibility};

use crate::diagnostic::{Diagnostics, Fix};
use crate::keys::{Key, Place};
use crate::types::is_tagged_fields;

mod attrs;
mod default;
mod entries;
mod literal;
mod values;

pub(crate) use attrs::{Attrs, parse as attributes};
pub(crate) use entries::Entry;

/// The input of the derive.
pub(crate) struct Item<'a> {
    pub(crate) syntax: &'a DeriveInput,
    pub(crate) attrs: Attrs,
    /// The words in `#[repr(…)]`: `C`, `i8`, `align`.
    pub(crate) repr: Vec<Ident>,
    /// The fields of a struct.
    pub(crate) fields: Vec<Field<'a>>,
    /// The variants of an enum.
    pub(crate) variants: Vec<Variant<'a>>,
    /// Whether this is an enum with data, judging by the attributes of its variants.
    pub(crate) is_data_enum: bool,
}

pub(crate) struct Field<'a> {
    pub(crate) vis: &'a Visibility,
    pub(crate) ident: Option<&'a Ident>,
    pub(crate) ty: &'a Type,
    pub(crate) attrs: Attrs,
}

pub(crate) struct Variant<'a> {
    pub(crate) syntax: &'a syn::Variant,
    pub(crate) attrs: Attrs,
    pub(crate) fields: Vec<Field<'a>>,
    /// The explicit discriminant; unknown if it is not an integer literal.
    pub(crate) discriminant: Fact<i128>,
}

impl<'a> Variant<'a> {
    /// The field types of a tuple variant; empty for a variant with named fields.
    pub(crate) fn tuple(&self) -> Vec<&'a Type> {
        self.fields.iter().filter(|field| field.ident.is_none()).map(|field| field.ty).collect()
    }

    pub(crate) fn is_fallback(&self) -> bool {
        self.attrs.has(Key::Fallback)
    }
}

pub(crate) fn item<'a>(syntax: &'a DeriveInput, errors: &mut Diagnostics) -> Item<'a> {
    let place = if matches!(syntax.data, Data::Enum(_)) { Place::Enum } else { Place::Struct };
    let attrs = attrs::parse(&syntax.attrs, place, errors);
    let repr = repr_words(&syntax.attrs);
    let is_list = attrs.has(Key::Requests) || attrs.has(Key::Records);
    // An invalid attribute may be a misspelled `requests` or `records`.
    let is_data_enum = !is_list
        && (attrs.is_complete && has_variant_with(Key::Tagged, &syntax.data)
            || repr.is_empty()
                && (has_variant_with(Key::Default, &syntax.data)
                    || resembles_data_enum(&syntax.data)));
    let (fields, variants) = match &syntax.data {
        Data::Struct(data) => (fields(&data.fields, errors), Vec::new()),
        Data::Enum(data) => {
            let place = match (attrs.has(Key::Requests), attrs.has(Key::Records)) {
                (true, _) => Place::RequestVariant,
                (_, true) => Place::RecordVariant,
                _ if is_data_enum => Place::DataVariant,
                _ => Place::NumberVariant,
            };
            (
                Vec::new(),
                data.variants
                    .iter()
                    .map(|declaration| variant(declaration, place, errors))
                    .collect(),
            )
        }
        Data::Union(_) => (Vec::new(), Vec::new()),
    };
    Item { syntax, attrs, repr, fields, variants, is_data_enum }
}

fn has_variant_with(key: Key, data: &Data) -> bool {
    let Data::Enum(data) = data else { return false };
    data.variants.iter().any(|variant| {
        attrs::parse(&variant.attrs, Place::DataVariant, &mut Diagnostics::default()).has(key)
    })
}

/// Whether a variant keeps unknown tags, or has prost's `tag` attribute.
fn resembles_data_enum(data: &Data) -> bool {
    let Data::Enum(data) = data else { return false };
    data.variants.iter().any(|variant| {
        let lists = variant.attrs.iter().filter_map(|attr| attr.meta.require_list().ok());
        let mut words =
            lists.filter(|it| it.path.is_ident("kafka")).flat_map(|it| it.tokens.clone());
        variant.fields.iter().any(|field| is_tagged_fields(&field.ty))
            || words.any(|word| word.to_string() == "tag")
    })
}

fn fields<'a>(fields: &'a Fields, errors: &mut Diagnostics) -> Vec<Field<'a>> {
    let field = |field: &'a syn::Field| Field {
        vis: &field.vis,
        ident: field.ident.as_ref(),
        ty: &field.ty,
        attrs: attrs::parse(&field.attrs, Place::Field, errors),
    };
    let parsed = fields.iter().map(field).collect();
    for (_, value) in fields.iter().filter_map(|field| field.default.as_ref()) {
        errors
            .report(value, "this derive does not read Rust's default field values")
            .fix(Fix::manual("move the value to `#[kafka(default = …)]`"));
    }
    parsed
}

fn variant<'a>(syntax: &'a syn::Variant, place: Place, errors: &mut Diagnostics) -> Variant<'a> {
    let discriminant = match syntax.discriminant.as_ref().map(|(_, expr)| literal::in_expr(expr)) {
        None => Fact::Absent,
        Some(Some((negative, Lit::Int(digits)))) => {
            literal::integer(negative, &digits).map_or(Fact::Unknown, Fact::Is)
        }
        Some(_) => Fact::Unknown,
    };
    let attrs = attrs::parse(&syntax.attrs, place, errors);
    Variant { syntax, attrs, fields: fields(&syntax.fields, errors), discriminant }
}

fn repr_words(attrs: &[Attribute]) -> Vec<Ident> {
    let mut words = Vec::new();
    for attr in attrs.iter().filter(|attr| attr.path().is_ident("repr")) {
        // rustc reports a malformed `repr`.
        let _ = attr.parse_nested_meta(|meta| {
            words.extend(meta.path.get_ident().cloned());
            if meta.input.peek(syn::token::Paren) {
                meta.input.parse::<proc_macro2::Group>()?;
            }
            Ok(())
        });
    }
    words
}
