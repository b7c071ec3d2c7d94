//! Determines a field's wire type from the spelling of its Rust type.

use kafka_rules::Primitive;
use proc_macro2::{Delimiter, Ident, Span, TokenStream, TokenTree};
use quote::{ToTokens, quote_spanned};
use syn::{
    GenericArgument, Lifetime, Path, PathArguments, PathSegment, Type, TypePath, TypeReference,
};

use crate::lints::allow_qualified;

mod tagged_fields;

pub(crate) use tagged_fields::{holds_tagged_fields, is_tagged_fields, is_value, shared};

/// A type's category, recognized from the last segment of its path. User-defined types and type
/// parameters are [`Kind::Other`], because only rustc can resolve them.
#[derive(Clone, Copy)]
pub(crate) enum Kind<'t> {
    Bool,
    Int(Int),
    Float64,
    Uuid,
    /// `KafkaString`, `String`, `&'a str`, `Cow<'a, str>`
    Str,
    /// `Bytes`, `Vec<u8>`, `&'a [u8]`, `Cow<'a, [u8]>`
    Bytes,
    /// `Records`, `RecordsRef<'a>`
    Records,
    /// `Vec<T>`, `IntArray<'a, T>`, `LazyArray<'a, T>`
    Array(&'t Type),
    Option(&'t Type),
    Box(&'t Type),
    Other,
}

/// One of Kafka's integer types.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) struct Int(Primitive);

pub(crate) fn classify(ty: &Type) -> Kind<'_> {
    match bare(ty) {
        Type::Path(ty) if ty.qself.is_none() => path(&ty.path),
        Type::Reference(reference) => borrowed(reference),
        _ => Kind::Other,
    }
}

/// Whether the macro can identify the type by name: a built-in scalar, string or bytes type, or an
/// array of them.
pub(crate) fn is_known(ty: &Type) -> bool {
    match classify(ty) {
        // A path can lead to the user's own type with the same name.
        _ if has_custom_path(ty) => false,
        Kind::Bool | Kind::Int(_) | Kind::Float64 | Kind::Uuid | Kind::Str | Kind::Bytes => true,
        Kind::Array(element) => is_known(element),
        Kind::Records | Kind::Option(_) | Kind::Box(_) | Kind::Other => false,
    }
}

/// Whether the type, or its element type, has the unqualified name of a library type, such as
/// `Bytes`. A user-defined type can have the same name.
pub(crate) fn may_be_shadowed(ty: &Type) -> bool {
    let names = ["Bytes", "KafkaBytes", "Records", "SecretBytes", "String", "Uuid", "f64"];
    match classify(ty) {
        Kind::Array(element) => may_be_shadowed(element),
        _ => names.iter().any(|name| is_named(ty, name)),
    }
}

/// Whether the type, or its element type, is named `SecretBytes`, with any path.
pub(crate) fn is_secret(ty: &Type) -> bool {
    match classify(ty) {
        Kind::Array(element) => is_secret(element),
        _ => ends_in(ty, "SecretBytes"),
    }
}

/// Whether the type has a qualified path that does not start with a known crate such as `std` or
/// `bytes`.
pub(crate) fn has_custom_path(ty: &Type) -> bool {
    let Type::Path(ty) = bare(ty) else { return false };
    let mut segments = ty.path.segments.iter();
    let first = segments.next();
    let second = segments.next();
    let crates = ["std", "core", "alloc", "bytes", "uuid", "kafka_wire"];
    second.is_some() && first.is_some_and(|first| !crates.iter().any(|name| first.ident == name))
}

/// Strips the parentheses around a type, and the invisible groups that a macro's `$t:ty` adds.
pub(crate) fn bare(ty: &Type) -> &Type {
    match ty {
        Type::Group(group) => bare(&group.elem),
        Type::Paren(paren) => bare(&paren.elem),
        _ => ty,
    }
}

/// Formats the type with conventional spacing, as in `Vec<&'a str>`.
pub(crate) fn spelled(ty: &Type) -> String {
    let mut text = String::new();
    spell(bare(ty).to_token_stream(), &mut text);
    text.replace("->", " -> ")
}

fn spell(tokens: TokenStream, text: &mut String) {
    let mut tick = false;
    for token in tokens {
        // `'a` is two tokens.
        let after_lifetime = tick && matches!(token, TokenTree::Group(_));
        tick = match &token {
            TokenTree::Punct(punct) => punct.as_char() == '\'',
            TokenTree::Ident(_) => tick,
            _ => false,
        };
        match token {
            TokenTree::Group(group) => {
                let (open, close) = match group.delimiter() {
                    Delimiter::Parenthesis => ("(", ")"),
                    Delimiter::Brace => ("{", "}"),
                    Delimiter::Bracket => ("[", "]"),
                    Delimiter::None => ("", ""),
                };
                if after_lifetime && !open.is_empty() {
                    text.push(' ');
                }
                text.push_str(open);
                spell(group.stream(), text);
                text.truncate(text.trim_end().len());
                text.push_str(close);
            }
            TokenTree::Punct(punct) if matches!(punct.as_char(), ',' | ';') => {
                text.push(punct.as_char());
                text.push(' ');
            }
            token => {
                let word = match &token {
                    TokenTree::Punct(punct) => punct.as_char() == '&',
                    _ => true,
                };
                if word && text.ends_with(|c: char| c.is_alphanumeric() || c == '_') {
                    text.push(' ');
                }
                text.push_str(&token.to_string());
            }
        }
    }
}

impl Int {
    fn all() -> impl Iterator<Item = Self> {
        Primitive::ALL.iter().filter(|ty| ty.range().is_some()).map(|ty| Self(*ty))
    }

    /// Kafka's integer types that are Rust primitives. Errors suggest only these.
    fn rust_primitives() -> impl Iterator<Item = Self> {
        Self::all().filter(|int| int.rust().starts_with(['i', 'u']))
    }

    /// Looks up an integer type by its Rust name.
    pub(crate) fn named(name: &str) -> Option<Self> {
        Self::all().find(|int| int.rust() == name)
    }

    /// Formats the supported integer types as a list: `i8, i16 or u32`.
    pub(crate) fn list() -> String {
        let mut names: Vec<&str> = Self::rust_primitives().map(Self::rust).collect();
        let last = names.pop().unwrap_or_default();
        format!("{} or {last}", names.join(", "))
    }

    pub(crate) fn rust(self) -> &'static str {
        self.0.rust()
    }

    pub(crate) fn range(self) -> std::ops::RangeInclusive<i128> {
        let (low, high) = self.0.range().unwrap_or_default();
        low.into()..=high.into()
    }

    /// The corresponding Kafka type.
    fn primitive(self) -> Primitive {
        self.0
    }
}

impl Kind<'_> {
    /// The corresponding Kafka type. A type that only rustc can resolve counts as a struct.
    pub(crate) fn primitive(self) -> Primitive {
        match self {
            Self::Bool => Primitive::Bool,
            Self::Int(int) => int.primitive(),
            Self::Float64 => Primitive::Float64,
            Self::Uuid => Primitive::Uuid,
            Self::Str => Primitive::String,
            Self::Bytes => Primitive::Bytes,
            Self::Records => Primitive::Records,
            Self::Array(_) => Primitive::Array,
            Self::Option(_) | Self::Box(_) | Self::Other => Primitive::Struct,
        }
    }
}

fn path(path: &Path) -> Kind<'_> {
    let Some(last) = path.segments.last() else {
        return Kind::Other;
    };
    if is_self_qualified(path) {
        return Kind::Other;
    }
    let name = last.ident.to_string();
    if matches!(last.arguments, PathArguments::None) {
        return match name.as_str() {
            "bool" => Kind::Bool,
            "f64" => Kind::Float64,
            "Uuid" => Kind::Uuid,
            "KafkaString" | "String" => Kind::Str,
            "Bytes" | "KafkaBytes" | "SecretBytes" => Kind::Bytes,
            // The lifetime can be omitted.
            "Records" | "RecordsRef" => Kind::Records,
            _ => Int::named(&name).map_or(Kind::Other, Kind::Int),
        };
    }
    let (lifetimes, types) = arguments(last);
    match (name.as_str(), lifetimes, types.as_slice()) {
        ("Vec", 0, [element]) if is_primitive(element, "u8") => Kind::Bytes,
        ("Vec", 0, [element]) | ("IntArray" | "LazyArray", 0 | 1, [element]) => {
            Kind::Array(element)
        }
        ("Option", 0, [inner]) => Kind::Option(inner),
        ("Box", 0, [inner]) => Kind::Box(inner),
        ("RecordsRef", 1, []) => Kind::Records,
        ("Cow", 0 | 1, [inner]) if is_primitive(inner, "str") => Kind::Str,
        ("Cow", 0 | 1, [inner]) if is_byte_slice(inner) => Kind::Bytes,
        _ => Kind::Other,
    }
}

/// Whether the path has the form `self::Name`. Users write this to indicate that a type such as
/// `Bytes` is their own rather than the built-in type with that name.
fn is_self_qualified(path: &Path) -> bool {
    path.segments.len() == 2 && path.segments.first().is_some_and(|first| first.ident == "self")
}

fn borrowed(reference: &TypeReference) -> Kind<'_> {
    match bare(&reference.elem) {
        _ if reference.mutability.is_some() => Kind::Other,
        inner if is_primitive(inner, "str") => Kind::Str,
        inner if is_byte_slice(inner) => Kind::Bytes,
        _ => Kind::Other,
    }
}

/// Builds the path `<A as Adapter<T>>::name` for the adapter `by` and the Rust type `of`. The path
/// gets the adapter's span, so that rustc reports an invalid adapter only once.
pub(crate) fn adapter_item(by: impl ToTokens, of: impl ToTokens, name: &str) -> TokenStream {
    let mut spans = by.to_token_stream().into_iter().map(|token| token.span());
    let first = spans.next().unwrap_or_else(Span::call_site);
    let name = Ident::new(name, spans.last().unwrap_or(first));
    let adapter = allow_qualified(quote_spanned!(first=> __kafka::Adapter));
    quote_spanned!(first=> <#by as #adapter<#of>>::#name)
}

/// Whether any of `idents` appears in `syntax`.
pub(crate) fn mentions(syntax: &impl ToTokens, idents: &[Ident]) -> bool {
    fn any(tokens: TokenStream, idents: &[Ident]) -> bool {
        tokens.into_iter().any(|tree| match tree {
            TokenTree::Ident(ident) => idents.contains(&ident),
            TokenTree::Group(group) => any(group.stream(), idents),
            _ => false,
        })
    }
    !idents.is_empty() && any(syntax.to_token_stream(), idents)
}

/// Returns the names of all lifetimes in the type. Returns `None` if the type contains a macro, a
/// const block or a `for<…>` binder.
pub(crate) fn lifetimes(ty: &Type) -> Option<Vec<Ident>> {
    let mut names = Vec::new();
    collect_lifetimes(ty.to_token_stream(), &mut names).then_some(names)
}

fn collect_lifetimes(tokens: TokenStream, names: &mut Vec<Ident>) -> bool {
    let mut after_tick = false;
    tokens.into_iter().all(|token| {
        let is_tick = matches!(&token, TokenTree::Punct(punct) if punct.as_char() == '\'');
        let is_plain = match token {
            TokenTree::Ident(ident) if after_tick => {
                names.push(ident);
                true
            }
            TokenTree::Ident(ident) => ident != "for",
            TokenTree::Punct(punct) => punct.as_char() != '!',
            TokenTree::Group(group) => {
                group.delimiter() != Delimiter::Brace && collect_lifetimes(group.stream(), names)
            }
            TokenTree::Literal(_) => true,
        };
        after_tick = is_tick;
        is_plain
    })
}

/// Whether the type appears to be `Sized`, based on its syntax alone.
pub(crate) fn is_sized(ty: &Type) -> bool {
    !is_primitive(ty, "str") && !matches!(bare(ty), Type::Slice(_) | Type::TraitObject(_))
}

/// Whether the type is a path without arguments.
pub(crate) fn is_plain_path(ty: &Type) -> bool {
    matches!(bare(ty), Type::Path(path) if path.qself.is_none()
        && path.path.segments.iter().all(|segment| segment.arguments.is_none()))
}

/// The first `'static` in the type.
pub(crate) fn static_lifetime(ty: &Type) -> Option<Lifetime> {
    let mut names = Vec::new();
    collect_lifetimes(ty.to_token_stream(), &mut names);
    let ident = names.into_iter().find(|name| name == "static")?;
    Some(Lifetime { apostrophe: ident.span(), ident })
}

/// Returns the segment's lifetime argument count and its type arguments.
pub(crate) fn arguments(segment: &PathSegment) -> (usize, Vec<&Type>) {
    let PathArguments::AngleBracketed(brackets) = &segment.arguments else {
        return (0, Vec::new());
    };
    let lifetimes = brackets.args.iter().filter(|arg| matches!(arg, GenericArgument::Lifetime(_)));
    let types = brackets.args.iter().filter_map(|arg| match arg {
        GenericArgument::Type(ty) => Some(ty),
        _ => None,
    });
    (lifetimes.count(), types.collect())
}

/// Whether the type is exactly this name, without a path or arguments.
pub(crate) fn is_named(ty: &Type, name: &str) -> bool {
    matches!(bare(ty), Type::Path(ty) if ty.qself.is_none() && ty.path.is_ident(name))
}

/// Whether the type is the primitive `name`, bare or in `core::primitive` or `std::primitive`.
pub(crate) fn is_primitive(ty: &Type, name: &str) -> bool {
    let Type::Path(TypePath { qself: None, path, .. }) = bare(ty) else { return false };
    let segments = || path.segments.iter().map(|segment| &segment.ident);
    let is_in = |library| segments().eq([library, "primitive", name].iter());
    path.is_ident(name) || is_in("core") || is_in("std")
}

/// Whether the type unambiguously names the enclosing type `owner`.
pub(crate) fn names_owner(ty: &Type, owner: &Ident) -> bool {
    let Type::Path(ty) = bare(ty) else { return false };
    let mut segments = ty.path.segments.iter();
    match (segments.next(), segments.next(), segments.next()) {
        (Some(only), None, _) => only.ident == *owner || only.ident == "Self",
        (Some(first), Some(last), None) => first.ident == "self" && last.ident == *owner,
        _ => false,
    }
}

/// Whether the last segment of the type's path is `name`.
pub(crate) fn ends_in(ty: &Type, name: &str) -> bool {
    let last = match bare(ty) {
        Type::Path(ty) => ty.path.segments.last(),
        _ => None,
    };
    last.is_some_and(|segment| segment.ident == name)
}

/// Replaces the suffix `from` of the type's name with `to`, for example to turn `FooRequest` into
/// `FooResponse`.
pub(crate) fn renamed(ty: &Type, from: &str, to: &str) -> Option<String> {
    let Type::Path(path) = bare(ty) else { return None };
    let name = path.path.segments.last()?.ident.to_string();
    let stem = name.strip_suffix(from)?;
    Some(spelled(ty).replacen(&name, &format!("{stem}{to}"), 1))
}

fn is_byte_slice(ty: &Type) -> bool {
    matches!(bare(ty), Type::Slice(slice) if is_primitive(&slice.elem, "u8"))
}
