//! Generates the schema, which exposes the attributes as run-time data.

use proc_macro2::TokenStream;
use quote::{format_ident, quote};
use syn::Type;
use syn::ext::IdentExt;

use super::const_checks::defaults_of;
use super::context::{Context, FieldPlan};
use super::default;
use super::generics::Impl;
use crate::model::{Absence, Kind, Message, Versions};
use crate::runtime_crate::is_this_runtime;
use crate::types::{self, classify};

/// Generates the slice of field schemas: `&[FieldSchema::new(…), …]`.
fn fields(context: &Context<'_>) -> TokenStream {
    let fields = context.fields.iter().map(|planned| field(context, planned));
    quote!(&[#(#fields),*])
}

/// Whether the schema can be stored in a `static`. Borrowing structs are excluded: a static cannot
/// name their lifetime, and substituting `'static` would make rustc report each type error twice.
pub(super) fn is_static(context: &Context<'_>) -> bool {
    context.impls.is_one_type() && !context.impls.has_lifetimes()
}

pub(super) fn field(context: &Context<'_>, planned: &FieldPlan<'_>) -> TokenStream {
    let field = planned.field;
    let name = field.ident.unraw().to_string();
    let schema_name = &field.name;
    let versions =
        (field.versions != Versions::ALL).then(|| with_range(quote!(versions), field.versions));
    let tagged = field.tag.map(|tag| {
        let versions = range(field.tagged_versions);
        quote!(.tagged(#tag, #versions))
    });
    let is_repeated =
        field.tag.is_some() && field.has_tagged_versions && field.tagged_versions == field.versions;
    let repeats_versions = is_repeated.then(|| quote!(.repeats_versions()));
    let nullable = (!field.nullable_versions.is_empty())
        .then(|| with_range(quote!(nullable), field.nullable_versions));
    let flexible = field.flexible_versions.map(|versions| with_range(quote!(flexible), versions));
    let default = field.default.is_some().then(|| {
        let value = default::in_schema(planned);
        quote!(.default(#value))
    });
    let holds = match default::holds(planned) {
        Some(holds) => Some(quote!(.holds(#holds))),
        None => (planned.has_default_value() && !types::is_known(&field.inner)).then(|| {
            let inner = &planned.inner;
            quote!(.holding::<#inner>())
        }),
    };
    let collection = planned.collection();
    let absence = field.absence.map(|absence| match absence {
        Absence::Optional => quote!(.optional()),
        Absence::Sentinel => quote!(.sentinel()),
    });
    let null_as_empty = field.null_as_empty.then(|| quote!(.null_as_empty()));
    let private =
        (context.shape.private_tags && field.tag.is_some()).then(|| quote!(.private_tag()));
    let ignorable = field.ignorable.then(|| quote!(.ignorable()));
    let map_key = field.map_key.then(|| quote!(.map_key()));
    let entity = entity(planned);
    let placeholder = default::placeholder(planned);
    let inherits = planned.may_inherit().then(|| {
        let layout = layout(&context.impls, planned);
        let is_generic_empty =
            planned.is_generic && planned.has_tested_default() && !planned.has_default_value();
        let check = is_generic_empty.then(|| quote!(.built_by_default(#layout.declared)));
        quote!(.inherits(#layout.declared) #check)
    });
    let docs = docs(&field.docs);
    let ty = match planned.is_primitive() {
        true => primitive(&field.inner),
        false => if_known(&context.impls, &field.inner).unwrap_or_else(|| planned.item("TYPE")),
    };
    quote! {
        __kafka::FieldSchema::new(#name, #schema_name, #ty)
            #versions #tagged #repeats_versions #nullable #flexible #default #holds #collection #absence
            #null_as_empty #private #ignorable #map_key #entity #inherits #placeholder #docs
    }
}

/// Generates the builder call for the field's `entity`.
pub(super) fn entity(planned: &FieldPlan<'_>) -> Option<TokenStream> {
    let entity = format_ident!("{}", planned.field.entity?.variant());
    Some(quote!(.entity(__kafka::EntityType::#entity)))
}

/// Generates the `WireLayout` of the field's type. Where possible, the expression compiles even if
/// the type has no codec.
pub(super) fn layout(impls: &Impl, planned: &FieldPlan<'_>) -> TokenStream {
    let ty = &planned.field.inner;
    match is_concrete(impls, ty) {
        true => quote!(__kafka::Known::<#ty>::LAYOUT),
        false => planned.item("LAYOUT"),
    }
}

/// Whether the type uses no lifetime or generic parameter.
fn is_concrete(impls: &Impl, ty: &Type) -> bool {
    !impls.has_params(ty) && types::lifetimes(ty).is_some_and(|names| names.is_empty())
}

/// Generates the `FieldType` expression for a user-defined type. The expression compiles even if
/// the type has no codec. Returns `None` for a built-in type, and for a type that uses a lifetime
/// or generic parameter.
pub(super) fn if_known(impls: &Impl, ty: &Type) -> Option<TokenStream> {
    (!types::is_known(ty) && is_concrete(impls, ty)).then(|| quote!(__kafka::Known::<#ty>::TYPE))
}

/// The `FieldType` of a number or a bool.
fn primitive(ty: &Type) -> TokenStream {
    let primitive = format_ident!("{}", format!("{:?}", classify(ty).primitive()));
    quote!(__kafka::FieldType::#primitive)
}

/// Generates the `StructSchema::new(…)` expression.
pub(super) fn root(context: &Context<'_>) -> TokenStream {
    let name = &context.shape.name;
    let versions = (context.shape.versions != Versions::ALL)
        .then(|| with_range(quote!(versions), context.shape.versions));
    let docs = docs(&context.model.docs).filter(|_| context.variant.is_none());
    let fields = fields(context);
    let skips = (!context.shape.skipped.is_empty()).then(|| quote!(.skips()));
    let config = is_config_entry(context).then(|| quote!(.config_entry()));
    quote!(__kafka::StructSchema::new(#name, #fields) #versions #skips #config #docs)
}

/// Whether this struct has the strings of a config entry, and a `Debug` that can hide the value.
fn is_config_entry(context: &Context<'_>) -> bool {
    let has = |name: &str| {
        let mut named = context.shape.fields.iter().filter(|field| field.ident == name);
        named.any(|field| matches!(classify(&field.inner), types::Kind::Str))
    };
    context.model.std_traits && has("value") && (has("name") || has("key"))
}

/// Generates a `static` for the struct's schema where possible, so that the schema is not
/// duplicated in each codegen unit.
pub(super) fn item(context: &Context<'_>) -> Option<TokenStream> {
    let schema = is_static(context).then(|| root(context))?;
    Some(quote!(static __STRUCT: __kafka::StructSchema = #schema;))
}

/// Generates an expression for a reference to the struct's schema.
pub(super) fn of_struct(context: &Context<'_>) -> TokenStream {
    if is_static(context) {
        return quote!(&__STRUCT);
    }
    checked(context, &root(context), &defaults_of(context, &quote!(&__schema)))
}

/// Generates a reference to `schema`, after the `checks` of it as `__schema`.
pub(super) fn checked(
    context: &Context<'_>,
    schema: &TokenStream,
    checks: &[TokenStream],
) -> TokenStream {
    // A non-generic type has these checks in separate constants instead.
    match context.impls.is_one_type() || checks.is_empty() {
        true => quote!(&#schema),
        false => quote!(&{ let __schema = #schema; #(#checks;)* __schema }),
    }
}

/// Generates the `MessageSchema::new(…)` expression.
pub(super) fn of_message(context: &Context<'_>, message: &Message) -> TokenStream {
    let kind = format_ident!("{}", message.kind.variant());
    let versions = range(context.shape.versions);
    let api_key = message.api_key.map(|api_key| quote!(.api_key(#api_key)));
    let flexible =
        (!message.flexible.is_empty()).then(|| with_range(quote!(flexible), message.flexible));
    let listeners = (!message.listeners.is_empty()).then(|| {
        let listeners = message.listeners.iter().map(|listener| {
            let listener = format_ident!("{}", listener.variant());
            quote!(__kafka::Listener::#listener)
        });
        quote!(.listeners(&[#(#listeners),*]))
    });
    let headers = (!message.header_versions.is_empty()).then(|| {
        let headers = message.header_versions.iter().map(|entry| {
            let versions = range(entry.versions);
            let header = entry.header;
            quote!(__kafka::HeaderVersion::new(#versions, #header))
        });
        quote!(.header_versions(&[#(#headers),*]))
    });
    let log = message.log.as_ref().map(|log| quote!(.log(#log)));
    let unstable = message.latest_version_unstable.then(|| quote!(.latest_version_unstable()));
    let is_api = matches!(message.kind, Kind::Request | Kind::Response);
    let origin = (is_api && is_this_runtime()).then(|| quote!(.built_in()));
    quote! {
        __kafka::MessageSchema::new(__kafka::MessageKind::#kind, #versions, *__kafka::struct_of::<Self>())
            #api_key #flexible #listeners #unstable #log #headers #origin
    }
}

pub(super) fn docs(docs: &str) -> Option<TokenStream> {
    (!docs.is_empty()).then(|| quote!(.docs(#docs)))
}

/// Generates a builder call with a version range, such as `.nullable(…)`.
fn with_range(function: TokenStream, versions: Versions) -> TokenStream {
    let versions = range(versions);
    quote!(.#function(#versions))
}

/// Generates a `VersionRange` expression.
pub(super) fn range(versions: Versions) -> TokenStream {
    let min = versions.min();
    let max = versions.max();
    match versions {
        Versions::ALL => quote!(__kafka::VersionRange::ALL),
        Versions::NONE => quote!(__kafka::VersionRange::NONE),
        _ => quote!(__kafka::VersionRange::new(#min, #max)),
    }
}
