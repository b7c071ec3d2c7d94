//! Generic parameters, lifetimes and bounds for the generated impls.

use proc_macro2::{Group, Span, TokenStream, TokenTree};
use quote::{ToTokens, quote, quote_spanned};
use syn::{ConstParam, GenericParam, Generics, Ident, Lifetime, Type, TypeParam};

use crate::runtime_crate::is_runtime;
use crate::types::mentions;

/// Builds impl headers for the derived type: its parameters, self type and where clause.
pub(super) struct Impl {
    /// The derived type with its generic arguments, such as `Topic<'a, T>`.
    pub(super) ty: TokenStream,
    /// The lifetime of the input buffer. A borrowing struct uses its own lifetime; other structs
    /// get a fresh lifetime parameter.
    pub(super) de: Lifetime,
    /// The type and const parameters, as an impl declares them.
    pub(super) params: TokenStream,
    /// The predicates of the where clause, each with a comma.
    pub(super) predicates: TokenStream,
    lifetimes: Vec<Lifetime>,
    type_params: Vec<Ident>,
    const_params: Vec<Ident>,
}

impl Impl {
    /// Collects the generics of the type `ident`. `types` are the types of its fields.
    pub(super) fn new<'t>(
        ident: &Ident,
        generics: &Generics,
        types: impl IntoIterator<Item = &'t Type>,
    ) -> Self {
        let types: Vec<_> = types.into_iter().collect();
        let lifetimes: Vec<_> = generics.lifetimes().map(|param| param.lifetime.clone()).collect();
        let de = lifetimes.first().cloned().unwrap_or_else(|| lifetime_of_bytes(generics, &types));
        let each = generics.params.iter().map(|param| match param {
            GenericParam::Lifetime(_) => (quote!(), quote!(#de)),
            GenericParam::Type(TypeParam { attrs, ident, colon_token, bounds, .. }) => {
                (quote!(#(#attrs)* #ident #colon_token #bounds,), quote!(#ident))
            }
            // The braces force a const argument, even if a type has the same name.
            GenericParam::Const(ConstParam { attrs, const_token, ident, ty, .. }) => {
                (quote!(#(#attrs)* #const_token #ident: #ty,), quote!({ #ident }))
            }
        });
        let (params, arguments): (TokenStream, Vec<_>) = each.unzip();
        let predicates = generics.where_clause.iter().flat_map(|clause| &clause.predicates);
        Self {
            ty: if arguments.is_empty() { quote!(#ident) } else { quote!(#ident<#(#arguments),*>) },
            params: replace(params, &lifetimes, &de),
            predicates: replace(quote!(#(#predicates,)*), &lifetimes, &de),
            de,
            lifetimes,
            type_params: generics.type_params().map(|param| param.ident.clone()).collect(),
            const_params: generics.const_params().map(|param| param.ident.clone()).collect(),
        }
    }

    /// Generates an impl of a trait that takes the input lifetime.
    pub(super) fn with_de(
        &self,
        trait_path: TokenStream,
        bounds: &[TokenStream],
        items: TokenStream,
    ) -> TokenStream {
        let de = &self.de;
        self.declaring(true, quote!(#trait_path<#de>), bounds, items)
    }

    /// Generates an impl of a trait that has no lifetime parameter.
    pub(super) fn plain(
        &self,
        trait_path: TokenStream,
        bounds: &[TokenStream],
        items: TokenStream,
    ) -> TokenStream {
        self.declaring(self.has_lifetimes(), trait_path, bounds, items)
    }

    fn declaring(
        &self,
        has_de: bool,
        trait_path: TokenStream,
        bounds: &[TokenStream],
        items: TokenStream,
    ) -> TokenStream {
        let Self { ty, de, params, predicates, .. } = self;
        // If the lifetime had the user's span, rustc would suggest adding an unknown type as a
        // parameter.
        let de = has_de.then(|| Lifetime::new(&de.to_string(), Span::mixed_site())).into_iter();
        let params = (has_de || !params.is_empty()).then(|| quote!(<#(#de,)* #params>));
        // Hide kafka-wire's impls from rustc's "other types implement this trait" hint, so that
        // errors do not depend on the built-in messages. User crates do not get the attribute,
        // because a module named `diagnostic` would shadow it.
        let unlisted =
            (is_runtime() && bounds.is_empty()).then(|| quote!(#[diagnostic::do_not_recommend]));
        quote! {
            #[automatically_derived]
            #unlisted
            impl #params #trait_path for #ty where #predicates #(#bounds),* { #items }
        }
    }

    /// Returns the input lifetime to use in bounds of a [`plain`](Self::plain) impl, which has no
    /// `'de` parameter. This is the type's first lifetime, or `'static` if the type has no
    /// lifetimes.
    pub(super) fn plain_de(&self) -> Lifetime {
        self.lifetimes
            .first()
            .cloned()
            .unwrap_or_else(|| Lifetime::new("'static", Span::mixed_site()))
    }

    /// Replaces each lifetime of the type in `tokens` with `lifetime`.
    pub(super) fn with_lifetime(&self, tokens: impl ToTokens, lifetime: &str) -> TokenStream {
        replace(
            tokens.into_token_stream(),
            &self.lifetimes,
            &Lifetime::new(lifetime, Span::call_site()),
        )
    }

    /// Replaces the type's lifetimes in `tokens` with `'static`, for use outside the impls.
    pub(super) fn with_static_lifetimes(&self, tokens: impl ToTokens) -> TokenStream {
        self.with_lifetime(tokens, "'static")
    }

    /// Replaces all of the struct's lifetimes in `ty` with the input lifetime.
    pub(super) fn ty(&self, ty: &Type) -> TokenStream {
        replace(ty.to_token_stream(), self.lifetimes.get(1..).unwrap_or_default(), &self.de)
    }

    /// Builds the qualified path prefix `<Type as Trait>::` from the type `ty` and the trait
    /// `through`.
    pub(super) fn through(&self, ty: &Type, through: &TokenStream) -> Qualified {
        let written = self.ty(ty);
        let mut spans = written.clone().into_iter().map(|token| token.span());
        let first = spans.next().unwrap_or_else(Span::call_site);
        let path = quote_spanned!(first=> <#written as #through>::);
        Qualified { path, end: spans.last().unwrap_or(first) }
    }

    /// Whether `ty` mentions a type parameter. If it does, the traits that it implements are not
    /// known until the type is instantiated.
    pub(super) fn is_generic(&self, ty: &Type) -> bool {
        mentions(ty, &self.type_params)
    }

    /// Whether `ty` mentions a type or const parameter.
    pub(super) fn has_params(&self, ty: &Type) -> bool {
        self.is_generic(ty) || mentions(ty, &self.const_params)
    }

    pub(super) fn has_lifetimes(&self) -> bool {
        !self.lifetimes.is_empty()
    }

    /// Whether the derived type has no type or const parameters. In that case, const checks can be
    /// evaluated where the type is defined, instead of for each instantiation.
    pub(super) fn is_one_type(&self) -> bool {
        self.params.is_empty()
    }

    /// Generates `T: for<'any> Codec<'any>`, or the `Nullable` equivalent, for a generic field with
    /// an explicit default. The bound is higher-ranked because the `Default` impl has no input
    /// lifetime, unless the type borrows.
    pub(super) fn any_bound(&self, inner: &TokenStream, nullable: bool) -> TokenStream {
        let codec = if nullable { quote!(Nullable) } else { quote!(Codec) };
        let de = &self.de;
        match has_lifetime(inner.clone(), &de.ident.to_string()) {
            true => quote!(#inner: __kafka::#codec<#de>),
            false => quote!(#inner: for<'__any> __kafka::#codec<'__any>),
        }
    }

    /// Generates the equivalent of `T: Codec<'de>`, or of `T: Nullable<'de>` if `nullable` is set.
    ///
    /// A `Codec` bound would compete with other impls: with a user's bound such as
    /// `KafkaMessageOwned`, and as `Vec<T>: Codec` with the wire type of `Each`.
    pub(super) fn bound(&self, ty: &Type, de: &Lifetime, nullable: bool) -> TokenStream {
        let ty = self.ty(ty);
        let nullable = nullable.then(|| quote!(+ __kafka::OptionalField<#de>));
        quote!(#ty: __kafka::Field<#de> + ::core::default::Default #nullable)
    }
}

/// A qualified path prefix, `<Type as Trait>::`. All uses of a type share one trait and span, so
/// that rustc reports a missing impl only once.
pub(super) struct Qualified {
    path: TokenStream,
    /// The span of the type's last token.
    end: Span,
}

impl Qualified {
    /// Returns the path to the associated item `name`, spanned at the whole type.
    pub(super) fn item(&self, name: &str) -> TokenStream {
        let path = &self.path;
        let name = Ident::new(name, self.end);
        quote!(#path #name)
    }
}

/// Picks the name of the input lifetime. It is `'de` unless the user's code already uses that name,
/// as in `T: for<'de> Deserialize<'de>`. In that case it is `'__de`, because lifetimes cannot be
/// shadowed.
fn lifetime_of_bytes(generics: &Generics, types: &[&Type]) -> Lifetime {
    let mut tokens = generics.params.to_token_stream();
    generics.where_clause.to_tokens(&mut tokens);
    types.iter().for_each(|ty| ty.to_tokens(&mut tokens));
    let name = if has_lifetime(tokens, "de") { "'__de" } else { "'de" };
    Lifetime::new(name, Span::mixed_site())
}

fn has_lifetime(tokens: TokenStream, name: &str) -> bool {
    let mut after_tick = false;
    tokens.into_iter().any(|tree| {
        let is_name = after_tick;
        after_tick = matches!(&tree, TokenTree::Punct(punct) if punct.as_char() == '\'');
        match tree {
            TokenTree::Ident(ident) => is_name && ident == name,
            TokenTree::Group(group) => has_lifetime(group.stream(), name),
            _ => false,
        }
    })
}

/// Replaces each of `lifetimes` in `tokens` with `by`. A lifetime is two tokens: an apostrophe and
/// a name.
fn replace(tokens: TokenStream, lifetimes: &[Lifetime], by: &Lifetime) -> TokenStream {
    if lifetimes.is_empty() {
        return tokens;
    }
    let mut after_tick = false;
    tokens
        .into_iter()
        .map(|tree| {
            let is_name = std::mem::replace(
                &mut after_tick,
                matches!(&tree, TokenTree::Punct(punct) if punct.as_char() == '\''),
            );
            match tree {
                TokenTree::Ident(ident)
                    if is_name && lifetimes.iter().any(|l| l.ident == ident) =>
                {
                    let mut name = by.ident.clone();
                    name.set_span(ident.span());
                    TokenTree::Ident(name)
                }
                TokenTree::Group(group) => {
                    let mut new =
                        Group::new(group.delimiter(), replace(group.stream(), lifetimes, by));
                    new.set_span(group.span());
                    TokenTree::Group(new)
                }
                tree => tree,
            }
        })
        .collect()
}
