//! Shared context for generating a struct's impls: its fields and their wire layout.

use proc_macro2::{Literal, Span, TokenStream};
use quote::{format_ident, quote};
use syn::{Ident, Lifetime, Type, parse_quote};

use super::generics::{Impl, Qualified};
use super::presence::Presence;
use crate::model::{DefaultLiteral, Field, Goal, Kind, Model, Struct};
use crate::runtime_crate::is_runtime;
use crate::types::{self, classify, is_plain_path};

/// The input for generating a struct's impls.
pub(super) struct Context<'m> {
    pub(super) model: &'m Model,
    pub(super) shape: &'m Struct,
    pub(super) impls: Impl,
    pub(super) fields: Vec<FieldPlan<'m>>,
    /// Set if the struct stands for the fields of a variant.
    pub(super) variant: Option<Variant<'m>>,
    /// Whether the fields are references in locals, instead of parts of `self`.
    pub(super) is_in_parts: bool,
    section: Qualified,
}

/// A variant with fields, of an enum with data.
#[derive(Clone, Copy)]
pub(super) struct Variant<'m> {
    pub(super) ident: &'m Ident,
    /// The variant's index among the fields of the enum's schema.
    pub(super) index: usize,
    pub(super) is_tuple: bool,
}

/// The kind of generated function that a statement belongs to.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Form {
    /// The field walk: compact code that handles any version by calling the runtime for each
    /// untagged field.
    Walk,
    /// Compact code that calls the runtime for each tagged field.
    Tagged,
    /// Straight-line code for flexible versions.
    Straight,
}

/// A field and its wire layout.
pub(super) struct FieldPlan<'m> {
    pub(super) index: usize,
    pub(super) field: &'m Field,
    /// The place expression of the field's value, such as `self.id`.
    pub(super) place: TokenStream,
    qualified: Qualified,
    /// The path `<T as OptionalField>::`, set only for a field with `nullable = empty`. Such a
    /// field is decoded as an `Option`, and null is then replaced with an empty value.
    pub(super) or_null: Option<Qualified>,
    has_codec: bool,
    /// Whether the type on the wire mentions a type parameter.
    pub(super) is_generic: bool,
    /// Whether the type on the wire may borrow from the input.
    pub(super) may_borrow: bool,
    /// The field's `with` adapter, and the Rust type that it converts. In both types, the struct's
    /// lifetimes are replaced with the lifetime of the input buffer.
    pub(super) adapter: Option<(TokenStream, TokenStream)>,
    /// A closure that replaces the adapter's `placeholder`.
    pub(super) own_placeholder: Option<TokenStream>,
    /// The field's wire type, without an `Option`. The struct's lifetimes are replaced with the
    /// lifetime of the input buffer.
    pub(super) inner: TokenStream,
    pub(super) width: Width,
    pub(super) existing: Presence,
    pub(super) positional: Presence,
    pub(super) tagged: Presence,
    pub(super) nullable: Presence,
    /// The versions in which the field has a compact length. Set only if the field has a `flexible`
    /// attribute, which overrides the message's flexible versions.
    pub(super) own_lengths: Option<Presence>,
}

/// A type's encoded width, inferred from its name.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Width {
    Bytes(usize),
    /// The name does not determine the width. This covers types that are or may be user-defined,
    /// and `Uuid`, which several crates define.
    Unknown,
    Variable,
}

impl<'m> Context<'m> {
    pub(super) fn new(model: &'m Model, shape: &'m Struct) -> Self {
        let types = shape.fields.iter().map(|field| &field.inner);
        let types = types.chain(shape.skipped.iter().map(|(_, ty)| ty));
        Self::with_impls(model, shape, Impl::new(&model.ident, &model.generics, types))
    }

    /// Makes the generated code find each field behind a reference in its [local](FieldPlan::local),
    /// and the unknown tagged fields behind `__kept`.
    pub(super) fn in_parts(mut self) -> Self {
        for planned in &mut self.fields {
            let local = planned.local();
            planned.place = quote!((*#local));
        }
        Self { is_in_parts: true, ..self }
    }

    pub(super) fn with_impls(model: &'m Model, shape: &'m Struct, impls: Impl) -> Self {
        let plain = quote!(__kafka::Field<'_>);
        let optional = quote!(__kafka::OptionalField<'_>);
        let plan = |(index, field): (usize, &'m Field)| FieldPlan {
            index,
            field,
            place: {
                let ident = &field.ident;
                quote!(self.#ident)
            },
            qualified: impls
                .through(&field.inner, if field.is_nullable { &optional } else { &plain }),
            or_null: field.null_as_empty.then(|| impls.through(&field.inner, &optional)),
            has_codec: has_codec(&field.inner) && !impls.is_generic(&field.inner),
            is_generic: impls.is_generic(&field.inner),
            may_borrow: impls.has_lifetimes() || impls.is_generic(&field.inner),
            adapter: field
                .adapter
                .as_ref()
                .map(|adapter| (impls.ty(&adapter.by), impls.ty(&adapter.of))),
            own_placeholder: None,
            inner: impls.ty(&field.inner),
            width: width(field, &impls),
            existing: Presence::existing(field, shape.versions),
            positional: Presence::positional(field, shape.versions),
            tagged: Presence::tagged(field, shape.versions),
            nullable: Presence::nullable(field, shape.versions),
            own_lengths: field.flexible_versions.map(|v| Presence::of(v, shape.versions)),
        };
        let fields = shape.fields.iter().enumerate().map(plan).collect();
        let section = quote!(__kafka::TagSection);
        let section = match &shape.unknown_tagged_fields {
            Some((_, ty)) => impls.through(ty, &section),
            None => impls.through(&parse_quote!(()), &section),
        };
        Self { model, shape, impls, fields, variant: None, is_in_parts: false, section }
    }

    /// Generates the expression for this struct's schema, given the derived type `ty`.
    pub(super) fn schema_in(&self, ty: &TokenStream) -> TokenStream {
        match self.variant {
            None => quote!(__kafka::struct_of::<#ty>()),
            Some(Variant { index, .. }) => {
                quote!((const { __kafka::struct_of::<#ty>().payload(#index) }))
            }
        }
    }

    /// The path that constructs or matches the struct.
    pub(super) fn path(&self) -> TokenStream {
        let variant = self.variant.iter().map(|variant| variant.ident);
        quote!(Self #(::#variant)*)
    }

    /// How a constructor or pattern names the field `ident`.
    pub(super) fn member(&self, ident: &Ident) -> TokenStream {
        match self.variant {
            Some(Variant { is_tuple: true, .. }) => quote!(0),
            _ => quote!(#ident),
        }
    }

    /// Whether to generate the straight-line code for this struct.
    ///
    /// Fields with their own `flexible` attribute can prevent this. The straight-line code encodes
    /// such a field through its public codec, which does not know the field's nullable versions.
    /// The straight-line code is therefore generated only if every such field has a built-in type
    /// and needs no special handling of null or `None`.
    pub(super) fn is_straight(&self) -> bool {
        let is_simple = |field: &Field| {
            types::is_known(&field.inner)
                && field.absence.is_none()
                && !field.null_as_empty
                && (!field.is_nullable || field.nullable_versions.contains_range(field.versions))
        };
        self.model.optimize_for != Goal::CodeSize
            && self
                .shape
                .fields
                .iter()
                .all(|field| field.flexible_versions.is_none() || is_simple(field))
    }

    /// The `cfg` attribute that omits the straight-line code from unoptimized builds, where it
    /// gains nothing. A macro cannot see the optimization level, so the attribute tests
    /// `debug_assertions`.
    pub(super) fn straight_cfg(&self) -> Option<TokenStream> {
        (self.model.optimize_for == Goal::SpeedInRelease)
            .then(|| quote!(#[cfg(not(debug_assertions))]))
    }

    /// Generates the `__version` and `__schema` locals, if the function needs them.
    pub(super) fn locals(&self, form: Form) -> TokenStream {
        let varies = |p: &FieldPlan<'_>| {
            let mut presences =
                [p.existing, p.positional, p.tagged, p.nullable].into_iter().chain(p.own_lengths);
            presences.any(|presence| matches!(presence, Presence::In { .. }))
        };
        let version =
            self.fields.iter().any(varies).then(|| quote!(let __version = __cursor.version();));
        let schema =
            (form == Form::Straight).then(|| quote!(let __schema = __kafka::struct_of::<Self>();));
        quote!(#version #schema)
    }

    /// Returns the path `<T as TagSection>::item`, where `T` is the type that stores the struct's
    /// unknown tagged fields, or `()` if the struct discards them.
    pub(super) fn section(&self, item: &str) -> TokenStream {
        self.section.item(item)
    }

    /// The field that keeps unknown tagged fields.
    pub(super) fn kept(&self) -> Option<&Ident> {
        self.shape.unknown_tagged_fields.as_ref().map(|(ident, _)| ident)
    }

    /// The expression for the unknown tagged fields of `self`, or `()` if the struct does not keep
    /// them.
    pub(super) fn kept_place(&self) -> TokenStream {
        match self.kept() {
            None => quote!(()),
            Some(_) if self.is_in_parts => quote!((*__kept)),
            Some(ident) => quote!(self.#ident),
        }
    }

    /// Generates a `Self { … }` expression, calling `value` for each field. `kept` is the
    /// expression for the struct's unknown tagged fields. If `kept` is `None`, they are left empty.
    pub(super) fn construct(
        &self,
        value: impl Fn(&FieldPlan<'_>) -> TokenStream,
        kept: Option<TokenStream>,
    ) -> TokenStream {
        let idents = self.fields.iter().map(|planned| self.member(&planned.field.ident));
        let values = self.fields.iter().map(value);
        let kept = self.kept().map(|ident| {
            let ident = self.member(ident);
            let default = self.section("default");
            kept.map_or_else(|| quote!(#ident: #default()), |kept| quote!(#ident: #kept))
        });
        // With this span, rustc reports a type without a default at the field.
        let skipped = self.shape.skipped.iter().map(|(ident, ty)| {
            let default = self.impls.through(ty, &quote!(::core::default::Default)).item("default");
            let ident = self.member(ident);
            quote!(#ident: #default())
        });
        let path = self.path();
        quote!(#path { #(#idents: #values,)* #(#skipped,)* #kept })
    }

    /// Generates bounds that require each generic `skip` field to implement the trait `trait_path`.
    pub(super) fn skipped_bounds(&self, trait_path: &TokenStream) -> Vec<TokenStream> {
        let types = self.shape.skipped.iter().map(|(_, ty)| ty);
        let generic = types.filter(|ty| self.impls.has_params(ty)).map(|ty| self.impls.ty(ty));
        generic.map(|ty| quote!(#ty: #trait_path)).collect()
    }

    /// Chooses the `#[inline]` attribute for the straight-line code. `small` is the attribute to
    /// use for a message without variable-width fields. Nested structs get `#[inline(always)]`.
    pub(super) fn inline_straight(&self, small: TokenStream) -> TokenStream {
        match &self.shape.message {
            Some(message) if message.kind == Kind::Header => quote!(#[inline]),
            Some(_) if self.fields.iter().all(|planned| planned.width != Width::Variable) => small,
            Some(_) => self.inline(),
            None => quote!(#[inline(always)]),
        }
    }

    /// Returns `#[inline]` if the struct has `#[kafka(inline)]`, and no tokens otherwise. The
    /// attribute defers code generation to the crates that use the struct.
    pub(super) fn inline(&self) -> TokenStream {
        match self.model.inline {
            true => quote!(#[inline]),
            false => quote!(),
        }
    }

    /// The fields that are tagged in at least one version, sorted by tag.
    pub(super) fn tagged(&self) -> Vec<&FieldPlan<'m>> {
        let mut tagged: Vec<_> =
            self.fields.iter().filter(|planned| planned.tagged != Presence::Never).collect();
        tagged.sort_by_key(|planned| planned.field.tag);
        tagged
    }

    /// Whether any field declares a tag, even one outside this struct's versions.
    pub(super) fn knows_tags(&self) -> bool {
        self.fields.iter().any(|planned| planned.field.tag.is_some())
    }

    /// Whether the generated `decode` stops before the tag section. The runtime then reads the
    /// section into an array element that is already in place.
    pub(super) fn leaves_tags(&self) -> bool {
        self.knows_tags() && self.shape.message.is_none()
    }

    /// Whether the struct is a candidate for encoding as one fixed-size block in its newer
    /// versions. Block encoding also requires fixed-width field types and an empty tag section.
    pub(super) fn may_be_fixed(&self) -> bool {
        self.is_straight()
            && self.shape.message.is_none()
            && self.model.generics.params.is_empty()
            && self.fields.iter().any(|planned| planned.positional != Presence::Never)
            && self.fields.iter().all(|planned| match planned.positional {
                Presence::Never => {
                    planned.tagged != Presence::Never && !planned.needs_accepted_default()
                }
                positional => planned.width != Width::Variable && positional.is_open(),
            })
    }

    /// Generates the `where` bounds that a generic struct's codec impls need. `de` is the lifetime
    /// of the input buffer.
    pub(super) fn bounds(&self, de: &Lifetime) -> Vec<TokenStream> {
        self.bounds_for(std::slice::from_ref(self), de)
    }

    /// Same as [`bounds`](Self::bounds), for the fields of all `structs`.
    pub(super) fn bounds_for(&self, structs: &[Self], de: &Lifetime) -> Vec<TokenStream> {
        let fields = structs.iter().flat_map(|context| &context.fields);
        let generic: Vec<_> = fields.filter(|p| self.impls.is_generic(&p.field.inner)).collect();
        let skipped = |context: &Self| context.skipped_bounds(&quote!(::core::default::Default));
        let mut bounds: Vec<_> = structs.iter().flat_map(skipped).collect();
        if self.model.std_traits {
            bounds
                .extend(self.skipped_bounds(&quote!(::core::fmt::Debug + ::core::cmp::PartialEq)));
        }

        // Emit one bound per type, because bounds that differ only in their lifetime are ambiguous
        // for rustc.
        let mut seen: Vec<String> = Vec::new();
        for planned in &generic {
            let inner = &planned.inner;
            let name = inner.to_string();
            if seen.contains(&name) {
                continue;
            }
            let same_type = || generic.iter().filter(|p| p.inner.to_string() == name);
            let nullable = same_type().any(|p| p.field.is_nullable || p.field.null_as_empty);
            bounds.extend(planned.adapter_bound());
            bounds.push(match same_type().any(|p| p.has_default_value() || p.adapter.is_some()) {
                true => self.impls.any_bound(inner, nullable),
                false => self.impls.bound(&planned.field.inner, de, nullable),
            });
            if self.model.std_traits {
                let value = planned.adapter.as_ref().map_or(inner, |(_, of)| of);
                bounds.push(quote!(#value: ::core::fmt::Debug + ::core::cmp::PartialEq));
            }
            seen.push(name);
        }
        bounds
    }
}

impl FieldPlan<'_> {
    /// Whether the default is an explicit value other than null or empty.
    pub(super) fn has_default_value(&self) -> bool {
        let default = self.field.default.as_ref().map(|default| &default.value);
        !matches!(default, None | Some(DefaultLiteral::Null | DefaultLiteral::Empty))
    }

    /// Generates the `Adapter` bound for a generic field with an adapter.
    pub(super) fn adapter_bound(&self) -> Option<TokenStream> {
        self.adapter.as_ref().map(|(by, of)| quote!(#by: __kafka::Adapter<#of>))
    }

    /// Whether the wire type may be, or contain, a user's type. The runtime's own newtypes declare
    /// no default, and shadow nothing.
    pub(super) fn may_be_custom(&self) -> bool {
        let ty = &self.field.inner;
        (!types::is_known(ty) || types::may_be_shadowed(ty)) && (self.is_generic || !is_runtime())
    }

    /// Whether the wire type may add something to the field's schema.
    pub(super) fn may_inherit(&self) -> bool {
        self.may_be_custom() || types::is_secret(&self.field.inner) && !is_runtime()
    }

    /// Whether a `default` or `none` other than null must be tested at run time, because an adapter
    /// or a hand-written codec may be unable to build it.
    pub(super) fn has_tested_default(&self) -> bool {
        let default = self.field.default.as_ref().map(|default| &default.value);
        let is_array = matches!(classify(&self.field.inner), types::Kind::Array(_));
        !matches!(default, None | Some(DefaultLiteral::Null)) && self.may_be_custom() && !is_array
    }

    /// Whether the field's adapter must accept an explicit default, which no `None` stands for.
    pub(super) fn needs_accepted_default(&self) -> bool {
        self.adapter.is_some() && self.field.absence.is_none() && self.has_tested_default()
    }

    /// Whether the adapter's placeholder stands in for an implicit default that it rejects.
    pub(super) fn has_placeholder(&self) -> bool {
        let field = self.field;
        self.adapter.is_some()
            && field.default.is_none()
            && field.absence.is_none()
            && !field.is_nullable
    }

    /// Generates the table of the adapter's functions, specialized where the types allow it.
    pub(super) fn adapter_methods(&self) -> Option<TokenStream> {
        let (by, of) = self.adapter.as_ref()?;
        let general = types::adapter_item(by, of, "METHODS");
        let placeholder = self.own_placeholder.iter();
        Some(
            quote!(#general.or(__kafka::Known::<(#by, #of)>::METHODS) #(.with_placeholder(#placeholder))*),
        )
    }

    /// Generates the builder call that marks a set or map, if the field has an adapter.
    pub(super) fn collection(&self) -> Option<TokenStream> {
        let (by, of) = self.adapter.as_ref()?;
        let methods = types::adapter_item(by, of, "METHODS");
        Some(quote!(.collection(#methods.is_collection())))
    }

    /// Whether the field is a number or a bool. For these, the generated code uses literals instead
    /// of calls, which saves compile time.
    pub(super) fn is_primitive(&self) -> bool {
        self.has_codec && matches!(self.width, Width::Bytes(_))
    }

    /// Whether the field's type is named `Uuid` and is not wrapped in an `Option`.
    pub(super) fn is_uuid(&self) -> bool {
        self.width == Width::Unknown && matches!(classify(&self.field.inner), types::Kind::Uuid)
    }

    /// The field's index as a literal, which the runtime uses to name the field in errors.
    pub(super) fn number(&self) -> Literal {
        Literal::u16_unsuffixed(u16::try_from(self.index).unwrap_or(u16::MAX))
    }

    /// The name of the generated local variable for this field.
    pub(super) fn local(&self) -> Ident {
        format_ident!("__field_{}", self.index)
    }

    /// Returns the path to the associated item `name` in the field type's `Field` or
    /// `OptionalField` impl.
    pub(super) fn item(&self, name: &str) -> TokenStream {
        // The type is inferred from the arguments or result, and rustc checks the shorter path
        // faster.
        if self.has_codec && name.starts_with(char::is_lowercase) {
            let name = Ident::new(name, Span::call_site());
            return match self.field.is_nullable {
                true => quote!(__kafka::OptionalField::#name),
                false => quote!(__kafka::Field::#name),
            };
        }
        self.qualified.item(name)
    }

    /// Generates the arguments that identify this field in a runtime call. For a nullable field, an
    /// extra argument says whether the current version allows null.
    pub(super) fn arguments(&self, form: Form) -> TokenStream {
        let index = self.number();
        let null = self.field.is_nullable.then(|| {
            let null = match form {
                Form::Tagged => quote!(__kafka::Null::Tagged),
                Form::Walk | Form::Straight => quote!(__kafka::Null::Here),
            };
            self.nullable.if_else(null, quote!(__kafka::Null::Never))
        });
        match form {
            Form::Straight => quote!(__cursor, __schema, #index, #null),
            Form::Walk | Form::Tagged => quote!(__cursor, #index, #null),
        }
    }
}

/// Whether the macro can tell from the type's name alone that it implements `Codec`.
fn has_codec(ty: &Type) -> bool {
    types::is_known(ty)
        && match classify(ty) {
            types::Kind::Bool | types::Kind::Int(_) | types::Kind::Float64 => true,
            types::Kind::Str => types::ends_in(ty, "KafkaString"),
            types::Kind::Array(element) => types::ends_in(ty, "Vec") && has_codec(element),
            _ => false,
        }
}

fn width(field: &Field, impls: &Impl) -> Width {
    use types::Kind::{Bool, Float64, Int, Other, Uuid};

    let ty = &field.inner;
    // A run reads and writes each field with nothing but the codec of its type.
    let needs_own_call = field.is_nullable
        || field.null_as_empty
        || field.flexible_versions.is_some()
        || field.is_converted();
    match classify(ty) {
        _ if needs_own_call || impls.is_generic(ty) => Width::Variable,
        kind @ (Bool | Int(_) | Float64) if is_real_primitive(field) => {
            Width::Bytes(kind.primitive().width())
        }
        Bool | Int(_) | Float64 | Uuid => Width::Unknown,
        Other if is_plain_path(ty) => Width::Unknown,
        _ => Width::Variable,
    }
}

/// Whether a type with a primitive's name cannot be a user's type of another width. rustc checks
/// that only if the field's default is generated as a literal. The runtime shadows no primitive.
fn is_real_primitive(field: &Field) -> bool {
    let default = field.default.as_ref().map(|default| &default.value);
    let has_literal = !matches!(classify(&field.inner), types::Kind::Float64)
        && !matches!(default, Some(DefaultLiteral::Named(_)));
    types::is_known(&field.inner) && (has_literal || is_runtime())
}
