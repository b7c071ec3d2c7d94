//! Generates `Default` from the schema's defaults, and the checks for whether a value is the
//! default.

use proc_macro2::TokenStream;
use quote::{quote, quote_spanned};
use syn::spanned::Spanned;
use syn::{Path, Type};

use super::codec;
use super::context::{Context, FieldPlan, Form};
use super::spans::at;
use crate::model::{Absence, DefaultLiteral, Field};
use crate::runtime_crate::is_runtime;
use crate::types::{self, Kind, classify, ends_in};

/// Generates the struct's `Default` impl.
pub(super) fn expand(context: &Context<'_>) -> TokenStream {
    let value = context.construct(value, None);
    codec::default(&context.impls, &bounds(context), &value)
}

/// The bounds on the type parameters for `Default`.
fn bounds(context: &Context<'_>) -> Vec<TokenStream> {
    let impls = &context.impls;
    let generic = context.fields.iter().filter(|p| impls.is_generic(&p.field.inner));
    let bound = |planned: &FieldPlan<'_>| {
        let inner = &planned.inner;
        match planned.field.is_nullable && !is_some(planned) {
            _ if planned.field.absence.is_some() => None,
            _ if planned.adapter.is_some() => {
                let adapter = planned.adapter_bound();
                let codec = impls.any_bound(inner, planned.field.is_nullable);
                Some(quote!(#adapter, #codec))
            }
            _ if planned.has_default_value() => Some(impls.any_bound(inner, false)),
            true => None,
            false => Some(quote!(#inner: ::core::default::Default)),
        }
    };
    let skipped = context.skipped_bounds(&quote!(::core::default::Default));
    generic.filter_map(bound).chain(skipped).collect()
}

/// Whether the field is nullable and has a non-null default.
pub(super) fn is_some(planned: &FieldPlan<'_>) -> bool {
    let default = planned.field.default.as_ref().map(|default| &default.value);
    planned.field.is_nullable && !matches!(default, None | Some(DefaultLiteral::Null))
}

/// Returns the default of an integer or bool field as a literal. Integers have a type suffix, so
/// that rustc rejects a user-defined type that shadows the primitive.
fn literal(planned: &FieldPlan<'_>) -> Option<TokenStream> {
    let default = planned.field.default.as_ref().map(|default| &default.value);
    match (classify(&planned.field.inner), default) {
        _ if !planned.is_primitive() => None,
        // A Kafka integer that is not a Rust primitive is a struct, so it has no literals.
        (Kind::Int(int), _) if int.rust().starts_with(char::is_uppercase) => None,
        (Kind::Int(int), None) => format!("0{}", int.rust()).parse().ok(),
        (Kind::Int(int), Some(DefaultLiteral::Int(value))) => {
            format!("{value}{}", int.rust()).parse().ok()
        }
        (Kind::Bool, None) => Some(quote!(false)),
        (Kind::Bool, Some(DefaultLiteral::Bool(value))) => Some(quote!(#value)),
        _ => None,
    }
}

/// Generates the `Conversion` that maps between a field's Rust value and its wire value. Returns
/// `None` unless the field has a `none`, `optional` or `with` attribute.
pub(super) fn conversion(planned: &FieldPlan<'_>) -> Option<TokenStream> {
    let is_sentinel = planned.field.absence == Some(Absence::Sentinel);
    conversion_with(planned, if is_sentinel { absent_wire_test } else { wire_test })
}

/// Generates a check of the wire value at a place.
type WireTest = fn(&FieldPlan<'_>, &TokenStream) -> TokenStream;

fn conversion_with(planned: &FieldPlan<'_>, test: WireTest) -> Option<TokenStream> {
    let field = planned.field;
    let inner = &planned.inner;
    field.is_converted().then(|| {
        let wire = if field.is_nullable { quote!(__kafka::Option<#inner>) } else { quote!(#inner) };
        let make = wire_value(planned);
        let test = test(planned, &quote!((*__wire)));
        let adapter = planned.adapter_methods().map(|methods| {
            let read_back = read_back(planned);
            if field.is_nullable {
                let encode = planned.item("encode_nullable");
                quote!(.with_nullable(#methods, |__wire, __writer| #encode(__kafka::Some(__wire), __writer), #read_back))
            } else {
                let encode = planned.item("encode_value");
                quote!(.with(#methods, #encode, #read_back))
            }
        });
        let absence = field.absence.map(|absence| match absence {
            Absence::Optional => quote!(.optional()),
            Absence::Sentinel => quote!(.sentinel()),
        });
        quote!(__kafka::Conversion::<#wire>::new(|| #make, |__wire| #test) #adapter #absence)
    })
}

/// Generates the decoder with which a map checks the keys that it has encoded.
fn read_back(planned: &FieldPlan<'_>) -> TokenStream {
    if planned.may_borrow {
        return quote!(__kafka::None);
    }
    let decoded = if planned.field.is_nullable {
        let decode = planned.item("decode_nullable");
        quote!(#decode(__reader).ok()?)
    } else {
        let decode = planned.item("decode_value");
        quote!(#decode(__reader).ok())
    };
    quote!(__kafka::Some(|__reader| #decoded))
}

/// Same as [`conversion`], for reading and writing. A `None` may have to bypass a newtype there.
pub(super) fn conversion_on_the_wire(planned: &FieldPlan<'_>) -> Option<TokenStream> {
    let conversion = conversion(planned)?;
    let may_bypass = planned.field.absence.is_some() && planned.has_tested_default();
    let bypass = may_bypass.then(|| {
        let [layout, ty] = ["LAYOUT", "TYPE"].map(|name| planned.item(name));
        let default = in_schema(planned);
        let allows = checked_once(&quote!(#layout.allows(#default)));
        quote!(.bypassing(#layout.is_adapted && !#allows, #ty, #default))
    });
    Some(quote!(#conversion #bypass))
}

/// Generates a reference to a `static` that remembers the result of a check.
fn verdict() -> TokenStream {
    quote!({
        static __VERDICT: ::core::sync::atomic::AtomicUsize =
            ::core::sync::atomic::AtomicUsize::new(0);
        &__VERDICT
    })
}

/// Generates an expression for the result of `check`, which runs only once.
fn checked_once(check: &TokenStream) -> TokenStream {
    let verdict = verdict();
    quote!(__kafka::WireLayout::checked_once(#verdict, || #check))
}

/// Generates the builder call that gives the schema the adapter's placeholder.
pub(super) fn placeholder(planned: &FieldPlan<'_>) -> Option<TokenStream> {
    let conversion = conversion(planned).filter(|_| planned.has_placeholder())?;
    let layout = planned.item("LAYOUT");
    Some(
        quote!(.placeholder(|__version, __flexible| #conversion.encoded_placeholder(#layout, __version, __flexible))),
    )
}

/// Generates the statements that fail if a field's type cannot hold the field's explicit default.
pub(super) fn requirements(context: &Context<'_>, form: Form) -> TokenStream {
    let schema = context.schema_in(&quote!(Self));
    let require = |planned: &FieldPlan<'_>| {
        let index = planned.number();
        let is_usable = is_usable(planned)?;
        let propagate = (form == Form::Straight).then(|| quote!(?));
        Some(quote!(#schema.require_default(#index, #is_usable, __cursor) #propagate;))
    };
    context.fields.iter().filter_map(require).collect()
}

/// Generates the check that the field's type can hold its explicit default, unless it always can.
pub(super) fn is_usable(planned: &FieldPlan<'_>) -> Option<TokenStream> {
    if !planned.has_tested_default() {
        return None;
    }
    let layout = planned.item("LAYOUT");
    let default = in_schema(planned);
    let allows = quote!(#layout.allows(#default));
    Some(match conversion(planned).filter(|_| planned.needs_accepted_default()) {
        Some(conversion) => checked_once(&quote!(#allows && #conversion.accepts_default())),
        None => {
            let (stands_for_none, allows) =
                (planned.field.absence.is_some(), checked_once(&allows));
            quote!((!#layout.may_reject(#stands_for_none) || #allows))
        }
    })
}

/// Generates a closure that checks whether the field's Rust type can represent a given schema
/// default. Returns `None` if the field has no adapter.
pub(super) fn holds(planned: &FieldPlan<'_>) -> Option<TokenStream> {
    planned.adapter.as_ref()?;
    let conversion = conversion(planned);
    let [from_default, is_default] = ["from_default", "is_default"].map(|name| planned.item(name));
    let wire = match planned.field.is_nullable {
        true => quote!(__kafka::Some(#from_default(__default))),
        false => quote!(#from_default(__default)),
    };
    Some(quote!(|__default| #conversion.holds(#wire, |__wire| #is_default(__wire, __default))))
}

/// Generates the value that a field gets when it is absent from the input.
pub(super) fn value(planned: &FieldPlan<'_>) -> TokenStream {
    match conversion(planned) {
        None => wire_value(planned),
        Some(_) if planned.field.absence.is_some() => quote!(__kafka::None),
        Some(conversion) if planned.has_placeholder() => {
            let verdict = verdict();
            quote!(#conversion.absent_or_placeholder(#verdict))
        }
        Some(conversion) => quote!(#conversion.absent()),
    }
}

/// Generates the field's schema default as a value of its wire type.
fn wire_value(planned: &FieldPlan<'_>) -> TokenStream {
    let ty = &planned.field.inner;
    let is_nullable = planned.field.is_nullable;
    if is_nullable && !is_some(planned) {
        return quote!(__kafka::None);
    }
    if let Some(literal) = literal(planned) {
        return literal;
    }
    // The impl of `Default` has only the bounds that each of these calls needs.
    let is_generic = planned.is_generic;
    let value = if !planned.has_default_value()
        && (is_generic || is_std_or_known(ty) && !planned.has_tested_default())
    {
        quote!(::core::default::Default::default())
    } else {
        let from_default = match is_generic {
            true => quote!(__kafka::Codec::from_default),
            false => planned.item("from_default"),
        };
        let default = in_schema(planned);
        quote!(#from_default(#default))
    };
    if is_nullable { quote!(__kafka::Some(#value)) } else { value }
}

/// Whether the type's `Default` is known to match Kafka's implicit default. This holds for `Vec`
/// and the built-in wire types.
fn is_std_or_known(ty: &Type) -> bool {
    types::is_known(ty) || matches!(classify(ty), Kind::Array(_)) && ends_in(ty, "Vec")
}

/// Generates the check that a field has its default in the schema, so that it needs no tag. A
/// placeholder never passes.
pub(super) fn test(planned: &FieldPlan<'_>) -> TokenStream {
    let place = &planned.place;
    match planned.field.absence {
        // Only a tagged field encodes `Some(default)` differently from `None`.
        Some(_) if planned.field.tag.is_some() => quote!(#place.is_none()),
        _ => test_on_the_wire(planned, wire_test),
    }
}

/// Same as [`test`], but the generated check fails instead of running an expensive conversion.
pub(super) fn quick_test(planned: &FieldPlan<'_>) -> TokenStream {
    let field = planned.field;
    match conversion(planned).filter(|_| field.absence.is_none() && !is_null(planned)) {
        None => test(planned),
        Some(conversion) => {
            let place = &planned.place;
            let layout = planned.item("LAYOUT");
            quote!(#conversion.is_plainly_default(&#place, #layout.width))
        }
    }
}

/// Generates the check that a version without the field loses nothing: the field has its default,
/// or the placeholder that it would decode to.
pub(super) fn test_if_absent(planned: &FieldPlan<'_>) -> TokenStream {
    let is_default = test_on_the_wire(planned, absent_wire_test);
    let Some(conversion) = conversion(planned).filter(|_| planned.has_placeholder()) else {
        return is_default;
    };
    let place = &planned.place;
    let absent = value(planned);
    let ty = planned.item("TYPE");
    quote!((#is_default || #conversion.encodes_like(&#place, #absent, #ty)))
}

/// Generates the check that the wire value of a field passes `test`.
fn test_on_the_wire(planned: &FieldPlan<'_>, test: WireTest) -> TokenStream {
    let place = &planned.place;
    match conversion_with(planned, test) {
        // NaN does not equal itself, so `None` needs a separate check.
        Some(conversion) if planned.field.absence.is_some() => {
            quote!((#place.is_none() || #conversion.is_default(&#place)))
        }
        Some(conversion) if !is_null(planned) => quote!(#conversion.is_default(&#place)),
        _ => test(planned, place),
    }
}

/// Same as [`wire_test`], but the placeholders in the wire type's own default pass too.
fn absent_wire_test(planned: &FieldPlan<'_>, place: &TokenStream) -> TokenStream {
    let field = planned.field;
    let is_default = wire_test(planned, place);
    let is_custom = matches!(classify(&field.inner), Kind::Other | Kind::Box(_));
    if !is_custom || !planned.may_be_custom() || planned.has_default_value() || is_null(planned) {
        return is_default;
    }
    let [layout, ty, encode] = ["LAYOUT", "TYPE", "encode_value"].map(|name| planned.item(name));
    let encode_nullable = planned.item("encode_nullable");
    let encode = match field.is_nullable {
        true => quote!(|__value, __writer| #encode_nullable(__value.as_ref(), __writer)),
        false => encode,
    };
    let default = wire_value(planned);
    let has_none = field.absence.is_some();
    quote!((#is_default || #layout.is_placeholder(&#place, || #default, #has_none, #ty, #encode)))
}

/// Whether the field's default is null.
pub(super) fn is_null(planned: &FieldPlan<'_>) -> bool {
    planned.field.is_nullable && !is_some(planned)
}

/// Generates the check that the wire value at `place` equals the schema default.
fn wire_test(planned: &FieldPlan<'_>, place: &TokenStream) -> TokenStream {
    if is_null(planned) {
        return quote!(#place.is_none());
    }
    if let Some(literal) = literal(planned) {
        return quote!((#place == #literal));
    }
    // Kafka never treats NaN as equal to the default, but `none` must recognize it.
    let default = planned.field.default.as_ref().map(|default| &default.value);
    let sentinel = default.filter(|_| planned.field.absence == Some(Absence::Sentinel));
    let is_default = planned.item("is_default");
    let default = in_schema(planned);
    let is_equal = quote!(#is_default(&#place, #default));
    match sentinel {
        Some(DefaultLiteral::Float(value)) if value.is_nan() => quote!((#place != #place)),
        Some(DefaultLiteral::Named(_)) if planned.adapter.is_some() => {
            let ty = &planned.inner;
            quote!((#is_equal || __kafka::Known::<#ty>::__CONSTANT.are_nan(&#place, #default)))
        }
        _ => is_equal,
    }
}

/// Generates the check that all `tests` pass and there are no unknown tagged fields.
pub(super) fn test_all(
    context: &Context<'_>,
    tests: impl Iterator<Item = TokenStream>,
) -> TokenStream {
    let is_default = context.section("is_default");
    let kept = context.kept_place();
    quote!(#(#tests &&)* #is_default(&#kept))
}

/// Generates the body of the struct's `is_default` method.
pub(super) fn is_default(context: &Context<'_>) -> TokenStream {
    // A struct of numbers is common in tagged fields, and comparing numbers needs no call.
    let is_small = context.fields.iter().all(FieldPlan::is_primitive);
    let is_rare = context.model.inline && !is_small || context.shape.message.is_some();
    match context.model.std_traits && is_rare && has_one_default(context) {
        // Emit one call instead of a branch per field. The generated method is rarely called, but
        // it ends up in the metadata of every library that uses the struct.
        true => quote!(__kafka::Struct::is_default(self)),
        false => test_all(context, context.fields.iter().map(test)),
    }
}

/// Whether `Default::default()` is known to be the only value of the struct that encodes as the
/// default. A skipped or converted field, even in a nested struct, can make different values encode
/// the same. The built-in messages have no such fields.
fn has_one_default(context: &Context<'_>) -> bool {
    let is_plain = |field: &Field| {
        !field.is_converted() && !matches!(classify(&field.inner), Kind::Other | Kind::Box(_))
    };
    let shape = context.shape;
    is_runtime() || shape.skipped.is_empty() && shape.fields.iter().all(is_plain)
}

/// Generates the `DefaultValue` expression for the field's schema.
pub(super) fn in_schema(planned: &FieldPlan<'_>) -> TokenStream {
    let value = match planned.field.default.as_ref().map(|default| &default.value) {
        None => quote!(Unset),
        Some(DefaultLiteral::Null) => quote!(Null),
        Some(DefaultLiteral::Empty) => quote!(Empty),
        Some(DefaultLiteral::Bool(value)) => quote!(Bool(#value)),
        // Validation has already reported an out-of-range integer.
        Some(DefaultLiteral::Int(value)) => {
            let value = i64::try_from(*value).unwrap_or_default();
            quote!(Int(#value))
        }
        // NaN and the infinities have no literal.
        Some(DefaultLiteral::Float(value)) => {
            let bits = value.to_bits();
            quote!(Float(::core::primitive::f64::from_bits(#bits)))
        }
        Some(DefaultLiteral::Text(text)) => quote!(Text(#text)),
        Some(DefaultLiteral::Named(path)) => return named(planned, path),
    };
    quote!(__kafka::DefaultValue::#value)
}

/// Generates the `DefaultValue` of a default that names a variant or constant. The constant must
/// have the field's wire type.
fn named(planned: &FieldPlan<'_>, path: &Path) -> TokenStream {
    let FieldPlan { field, inner: ty, .. } = planned;
    let default = if field.adapter.is_some() {
        quote!(__kafka::Known::<#ty>::__CONSTANT.default_of(*__value as _))
    } else if matches!(classify(&field.inner), Kind::Int(_)) {
        quote!(__kafka::DefaultValue::Int(*__value as ::core::primitive::i64))
    } else {
        let number_of = at(quote!(__number_of_named_default), path.span());
        quote!(__kafka::DefaultValue::Int(<#ty>::#number_of(__value)))
    };

    // These spans make a type mismatch point at the constant.
    let ty = quote_spanned!(ty.span()=> &#ty);
    let value = quote_spanned!(path.span()=> &#path);
    quote!(const { let __value: #ty = #value; #default })
}
