//! Generates the runtime call that reads or writes one field, including any value conversion.

use proc_macro2::TokenStream;
use quote::{format_ident, quote};

use super::context::{FieldPlan, Form};
use super::default::conversion_on_the_wire as conversion;
use super::presence::Presence;

impl FieldPlan<'_> {
    /// Generates the size-optimized statement that calls `method` on the field at `place`. `tag`
    /// holds the extra arguments for a tagged field.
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
        let plain = |place| match self.or_null.as_ref().filter(|_| method == "read") {
            None => quote!(#function(#place, #tag #arguments)),
            Some(or_null) => {
                let read = or_null.item("read");
                let or_empty = self.or_empty();
                quote!({
                    let mut __value = __kafka::None;
                    #read(&mut __value, __cursor, #index, __kafka::Null::Here);
                    *#place = __value.#or_empty;
                })
            }
        };
        let call = match conversion(self) {
            None => plain(place),
            Some(conversion) => {
                let method = format_ident!("{method}");
                let section = (!tag.is_empty()).then(|| quote!(__section,));
                let plain = plain(quote!(__wire));
                quote!(#conversion.#method(#place, #tag __cursor, #index, |__wire, #section __cursor| #plain))
            }
        };
        match self.own_lengths.map(Presence::test) {
            None => quote!(#call;),
            Some(own_lengths) => quote!(__cursor.in_own_lengths(#own_lengths, |__cursor| #call);),
        }
    }

    /// Generates the call that replaces null with an empty value. That is not the `Default` of a
    /// newtype that declares another default.
    fn or_empty(&self) -> TokenStream {
        let from_default = self.item("from_default");
        match self.has_tested_default() {
            true => quote!(unwrap_or_else(|| #from_default(__kafka::DefaultValue::Empty))),
            false => quote!(unwrap_or_default()),
        }
    }

    /// Generates the expression that decodes the field in the straight-line code. It evaluates to a
    /// `Result`.
    pub(super) fn decode(&self) -> TokenStream {
        let arguments = self.arguments(Form::Straight);
        let index = self.number();
        let plain = match &self.or_null {
            None => {
                let decode = self.item("decode");
                quote!(#decode(#arguments))
            }
            Some(or_null) => {
                let decode = or_null.item("decode");
                let or_empty = self.or_empty();
                quote!(#decode(#arguments __kafka::Null::Here).map(|__value| __value.#or_empty))
            }
        };
        match conversion(self) {
            None => plain,
            Some(conversion) => {
                quote!(#conversion.decode(__cursor, __schema, #index, |__cursor| #plain))
            }
        }
    }

    /// Generates the expression that encodes the field in the straight-line code. It evaluates to a
    /// `Result`.
    pub(super) fn encode(&self) -> TokenStream {
        let encode = self.item("encode");
        let arguments = self.arguments(Form::Straight);
        let index = self.number();
        let place = &self.place;
        match conversion(self) {
            None => quote!(#encode(&#place, #arguments)),
            Some(conversion) => quote! {
                #conversion.encode(&#place, __cursor, __schema, #index, |__wire, __cursor| #encode(__wire, #arguments))
            },
        }
    }
}
