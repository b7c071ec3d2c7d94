//! Newtypes and integer enums, which delegate to the codec of an inner type.

use proc_macro2::TokenStream;
use quote::quote;
use syn::Type;

use super::codec::{self, Codec};
use super::generics::Impl;
use super::schema;

/// Generates `Default` and `Codec` impls that delegate to the type `inner`.
///
/// - `wrap` names the function that converts an inner value to the wrapper.
/// - `unwrap` generates the expression that borrows the inner value from a wrapper.
/// - `more` generates additional items, given the path of the inner codec.
pub(super) fn expand(
    impls: &Impl,
    inner: &Type,
    wrap: &TokenStream,
    unwrap: impl Fn(TokenStream) -> TokenStream,
    more: impl FnOnce(&TokenStream) -> TokenStream,
) -> TokenStream {
    let de = &impls.de;
    let is_generic = impls.is_generic(inner);
    let field = impls.through(inner, &quote!(__kafka::Field<'_>));
    let asserted = if is_generic { impls.ty(inner) } else { field.item("Type") };

    let bound = is_generic.then(|| quote!(#asserted: ::core::default::Default));
    let value = quote!(#wrap(<#asserted as ::core::default::Default>::default()));
    let default = codec::default(impls, bound.as_slice(), &value);

    // See `Impl::bound`.
    let (own, decode, encode) = match is_generic && impls.has_bounds {
        true => {
            (quote!(<#asserted as __kafka::Field<#de>>), quote!(decode_value), quote!(encode_value))
        }
        false => (quote!(<#asserted as __kafka::Codec<#de>>), quote!(decode), quote!(encode)),
    };
    let of_self = unwrap(quote!(self));
    let of_value = unwrap(quote!(__value));
    let codec = Codec {
        ty: schema::if_known(impls, inner).unwrap_or_else(|| quote!(#own::TYPE)),
        inline: quote!(#[inline(always)]),
        decode: quote!(#own::#decode(reader).map(#wrap)),
        encode: quote!(#own::#encode(#of_self, writer)),
        is_default: (quote!(default), quote!(#own::is_default(#of_self, default))),
    };
    let [layout, from_block, to_block] =
        ["LAYOUT", "from_block", "to_block"].map(|name| field.item(name));
    let more = more(&own);
    let more = quote! {
        const METHODS: __kafka::Methods<#de, Self> = __kafka::Methods::new(
            #layout,
            |__block| #wrap(#from_block(__block)),
            |__value, __block| #to_block(#of_value, __block),
        );
        #more
        #[inline(always)]
        fn from_default(default: __kafka::DefaultValue) -> Self {
            #wrap(#own::from_default(default))
        }
    };
    let bound = is_generic.then(|| impls.bound(inner, de, false));
    let codec = codec.expand(impls, bound.as_slice(), more);
    quote!(#default #codec)
}
