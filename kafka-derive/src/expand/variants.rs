//! Code shared by request enums and record enums: a table with one row per variant, and its checks.

use proc_macro2::TokenStream;
use quote::quote;
use syn::{Generics, Ident, Type};

use super::const_checks::evaluated;
use super::generics::Impl;

/// An enum whose variants hold messages.
pub(super) struct Variants {
    pub(super) impls: Impl,
    /// The trait that each variant's message must implement.
    codec: TokenStream,
    pub(super) bounds: Vec<TokenStream>,
}

impl Variants {
    pub(super) fn new(
        ident: &Ident,
        generics: &Generics,
        messages: &[&Type],
        codec: TokenStream,
    ) -> Self {
        let impls = Impl::new(ident, generics, messages.iter().copied());
        let de = &impls.de;
        let codec = quote!(#codec<#de>);
        let generic = messages.iter().filter(|ty| impls.is_generic(ty)).map(|ty| impls.ty(ty));
        let bounds = generic.map(|ty| quote!(#ty: #codec)).collect();
        Self { impls, codec, bounds }
    }

    /// Generates the qualified type `<Message as Trait>` for a variant's message.
    pub(super) fn message(&self, ty: &Type) -> TokenStream {
        let ty = self.impls.ty(ty);
        let codec = &self.codec;
        quote!(<#ty as #codec>)
    }

    /// Generates the variant table and its const checks.
    ///
    /// - `row` is the table's element type.
    /// - `rows` builds the table, given a function that maps a message type to the path of its
    ///   schemas.
    /// - `checks` builds the checks, given an expression for the table.
    pub(super) fn table(
        &self,
        row: TokenStream,
        rows: impl Fn(&dyn Fn(&Type) -> TokenStream) -> TokenStream,
        checks: impl Fn(&TokenStream) -> Vec<TokenStream>,
    ) -> (TokenStream, TokenStream) {
        let table = rows(&|ty| self.message(ty));
        // A generic enum is checked for each concrete type where it is used.
        if !self.impls.is_one_type() {
            let checks = checks(&table);
            return (quote!({ #(#checks;)* #table }), TokenStream::new());
        }
        // The real table does not compile if a variant holds the wrong type, so check a lenient
        // copy.
        let known = rows(&|ty| self.impls.with_static_lifetimes(quote!(__kafka::Known::<#ty>)));
        let checks = evaluated(checks(&quote!(__KNOWN)));
        (table, quote!(const __KNOWN: &[#row] = #known; #checks))
    }
}
