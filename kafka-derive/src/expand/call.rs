//! The call that reads or writes one field, inside its conversion if it has `optional` or `with`.

use proc_macro2::TokenStream;
use quote::quote;

use super::context::{FieldPlan, Form};
use super::default::conversion;
use super::presence::Presence;

impl FieldPlan<'_> {
    /// A statement of the walk that calls `method` for the field at `place`. `tag` has the arguments for a tag.
    pub(super) fn walk(
        &self,
        method: &str,
        place: TokenStream,
        tag: TokenStream,
        form: Form,
    ) -> TokenStream {
        let function = self.item(method);
        let arguments = self.arguments(form);
        let index = self.number();
        let call = |place| match self.own_lengths.map(Presence::test) {
            None => quote!(#function(#place, #tag #arguments)),
            Some(own) => {
                quote!(__cursor.in_own_lengths(#own, |__cursor| #function(#place, #tag #arguments)))
            }
        };
        let Some(conversion) = conversion(self) else {
            let call = call(place);
            return quote!(#call;);
        };
        let method = if method == "read" { quote!(read) } else { quote!(write) };
        let call = call(quote!(__wire));
        quote!(#conversion.#method(#place, __cursor, #index, |__wire, __cursor| #call);)
    }

    /// The `Result` of decoding the field in straight-line code.
    pub(super) fn decode(&self) -> TokenStream {
        let decode = self.item("decode");
        let arguments = self.arguments(Form::Straight);
        let index = self.number();
        match conversion(self) {
            None => quote!(#decode(#arguments)),
            Some(conversion) => {
                quote!(#conversion.decode(__cursor, __schema, #index, |__cursor| #decode(#arguments)))
            }
        }
    }

    /// The `Result` of encoding the field in straight-line code.
    pub(super) fn encode(&self) -> TokenStream {
        let encode = self.item("encode");
        let arguments = self.arguments(Form::Straight);
        let index = self.number();
        let ident = &self.field.ident;
        match conversion(self) {
            None => quote!(#encode(&self.#ident, #arguments)),
            Some(conversion) => quote! {
                #conversion.encode(&self.#ident, __cursor, __schema, #index, |__wire, __cursor| #encode(__wire, #arguments))
            },
        }
    }
}
