//! Compile-time checks on message and field schemas that need const evaluation.

use proc_macro2::TokenStream;
use quote::{ToTokens, quote, quote_spanned};
use syn::Type;
use syn::spanned::Spanned;

use super::context::{Context, FieldPlan, Width};
use super::spans::at;
use crate::model::Absence;
use crate::types::{self, classify};

/// Generates a message's const checks as standalone constants. Each check has the span of the type
/// that it checks. This is not used for a generic message: its checks go in associated constants,
/// so that rustc evaluates them for each instantiation.
pub(super) fn checks(context: &Context<'_>) -> TokenStream {
    let self_type = context.impls.with_static_lifetimes(&context.impls.ty);
    let fields = field_checks(context, &quote!(<#self_type as __kafka::KafkaMessage>::SCHEMA));
    let pair = pair_check(context, &self_type);
    evaluated(fields.into_iter().chain(pair))
}

/// Wraps each check in `const _: () = …;`, so that it runs at compile time.
pub(super) fn evaluated(checks: impl IntoIterator<Item = TokenStream>) -> TokenStream {
    checks.into_iter().map(|check| quote!(const _: () = #check;)).collect()
}

/// Generates a const check for each field that needs one. `schema` is an expression for the message
/// schema.
pub(super) fn field_checks(context: &Context<'_>, schema: &TokenStream) -> Vec<TokenStream> {
    let fields = context.fields.iter();
    let fields = fields.filter(|planned| context.shape.has_versions && may_be_wrong(planned));
    let check = |planned: &FieldPlan<'_>| {
        let index = planned.number();
        at(quote!(__kafka::check_field(#schema, #index)), innermost(&planned.field.inner).span())
    };
    fields.map(check).collect()
}

/// Generates the const check that the request type `self_type` matches its response type.
pub(super) fn pair_check(context: &Context<'_>, self_type: &TokenStream) -> Option<TokenStream> {
    let response = context.shape.message.as_ref()?.response.as_ref()?;
    Some(at(quote!(__kafka::check_pair::<#self_type>()), response.span()))
}

/// Whether the field needs a const check because the macro cannot fully validate it. This applies
/// to a field with a user-defined type. It also applies to a field with a tag or a `flexible`
/// attribute, because their validity depends on the enclosing message.
fn may_be_wrong(planned: &FieldPlan<'_>) -> bool {
    let field = planned.field;
    !matches!(planned.width, Width::Bytes(_))
        && (!types::is_known(&field.inner)
            || planned.may_be_custom()
            || field.tag.is_some()
            || field.flexible_versions.is_some())
}

/// Generates const checks for fields whose types the macro cannot resolve. They check that each
/// default fits its field's type, and that each `Box` holds a struct.
pub(super) fn default_checks(context: &Context<'_>) -> TokenStream {
    if !context.impls.is_one_type() {
        return TokenStream::new();
    }
    let self_type = context.impls.with_static_lifetimes(&context.impls.ty);
    let schema = context.schema_in(&self_type);
    let boxes = context.fields.iter().filter_map(|planned| {
        let index = planned.index;
        box_check(&planned.field.inner, &quote!(#schema.fields[#index].ty))
    });
    evaluated(defaults_of(context, &schema).into_iter().chain(boxes))
}

/// Generates a const check that a boxed user-defined type is a struct. `schema` is an expression
/// for the field's `FieldType`.
pub(super) fn box_check(ty: &Type, schema: &TokenStream) -> Option<TokenStream> {
    let (boxed, inner) = match classify(ty) {
        types::Kind::Array(element) => return box_check(element, schema),
        types::Kind::Box(inner) => (ty, innermost(inner)),
        _ => return None,
    };
    if !matches!(classify(inner), types::Kind::Other) {
        return None;
    }
    let inner = types::spelled(inner);
    let text =
        format!("only a struct can be boxed, and `{inner}` is not a struct; remove the `Box`");
    // Use `expect`, because rustc would report a `panic!` inside that macro instead of at the type.
    let check = quote!(::core::option::Option::expect);
    let arguments = quote! {
        (
            match #schema {
                __kafka::FieldType::Struct(_)
                | __kafka::FieldType::Array(__kafka::FieldType::Struct(_)) => __kafka::Some(()),
                _ => __kafka::None,
            },
            #text,
        )
    };
    // rustc shows the call from its first to its last token.
    let last = boxed.to_token_stream().into_iter().last()?.span();
    let check = at(check, boxed.span());
    let arguments = at(arguments, last);
    Some(quote!(#check #arguments))
}

/// Generates const checks that each default fits its field's type. `schema` is an expression for
/// the struct schema.
pub(super) fn defaults_of(context: &Context<'_>, schema: &TokenStream) -> Vec<TokenStream> {
    let check = |planned: &FieldPlan<'_>| {
        let default = planned.field.default.as_ref()?;
        let index = planned.index;
        let field = planned.field;
        let is_unknown = matches!(classify(&field.inner), types::Kind::Other)
            || types::has_custom_path(&field.inner);
        if !is_unknown
            && (!types::may_be_shadowed(&field.inner)
                || matches!(classify(&field.inner), types::Kind::Array(_)))
        {
            return None;
        }
        let written = types::spelled(&field.inner);
        // The macro recognizes built-in types by name, so it would reject the correct default
        // unless the type is qualified.
        let also = match (is_unknown, field.is_nullable) {
            _ if field.absence == Some(Absence::Sentinel) => {
                " (for this field, write `none` instead of `default`, with the value that peers send for `None`)"
                    .to_owned()
            }
            // The default may be valid for one type argument and invalid for another.
            (true, _) if field.adapter.is_none() && context.impls.has_params(&field.inner) => {
                format!(", or remove `default` (it must fit every `{written}`)")
            }
            (true, _) => String::new(),
            (false, true) => format!(", and write `Option<self::{written}>` as the type"),
            (false, false) => format!(", and write `self::{written}` as the type"),
        };
        let check = quote!(__kafka::check_default(#schema, #index, #also));
        Some(at(check, default.span))
    };
    let accepted = |planned: &FieldPlan<'_>| {
        let (by, of) = planned.adapter.as_ref().filter(|_| planned.field.absence.is_none())?;
        let span = planned.field.default.as_ref()?.span;
        let index = planned.index;
        let mut range = types::adapter_item(by, of, "RANGE");
        if context.impls.is_one_type() {
            range = context.impls.with_static_lifetimes(range);
        }
        let check = at(quote!(__kafka::FieldSchema::check_range), span);
        let field = at(quote!(&(#schema).fields[#index]), span);
        Some(quote_spanned!(span=> #check(#field, &#range)))
    };
    context
        .fields
        .iter()
        .flat_map(|planned| [check(planned), accepted(planned)])
        .flatten()
        .collect()
}

/// Unwraps all boxes and arrays around a type.
fn innermost(ty: &Type) -> &Type {
    match classify(ty) {
        types::Kind::Array(inner) | types::Kind::Box(inner) => innermost(inner),
        _ => ty,
    }
}
