//! Newtypes and integer enums, which delegate to the codec of an inner type.

use proc_macro2::TokenStream;
use quote::quote;
use syn::Type;

use super::codec::{self, Codec};
use super::generics::Impl;
use super::schema;

/// What a wrapper adds to the inner type.
pub(super) struct Declared {
    /// The `DefaultValue` for fields that have no `default`.
    pub(super) default: Option<TokenStream>,
    /// Builder calls on the wrapper's `Methods`.
    pub(super) calls: TokenStream,
}

/// Generates `Default` and `Codec` impls that delegate to the type `inner`.
///
/// - `wrap` names the function that converts an inner value to the wrapper.
/// - `unwrap` generates the expression that borrows the inner value from a wrapper.
/// - `more` generates additional items, given the path of the inner codec.
pub(super) fn expand(
    impls: &Impl,
    inner: &Type,
    Declared { default: declared, calls }: Declared,
    wrap: &TokenStream,
    unwrap: impl Fn(TokenStream) -> TokenStream,
    more: impl FnOnce(&TokenStream) -> TokenStream,
) -> TokenStream {
    let de = &impls.de;
    let is_generic = impls.is_generic(inner);
    let field = impls.through(inner, &quote!(__kafka::Field<'_>));
    let asserted = if is_generic { impls.ty(inner) } else { field.item("Type") };

    let bound = is_generic.then(|| quote!(#asserted: ::core::default::Default));
    let from_default = field.item("from_default");
    let value = match &declared {
        Some(declared) => quote!(#wrap(#from_default(#declared))),
        None => quote!(#wrap(<#asserted as ::core::default::Default>::default())),
    };
    let or_declared = declared.map(|declared| {
        quote!(let default = match default { __kafka::DefaultValue::Unset => #declared, _ => default };)
    });
    let default = codec::default(impls, bound.as_slice(), &value);

    // See `Impl::bound`.
    let (own, decode, encode) = match is_generic {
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
        is_default: (quote!(default), quote!(#or_declared #own::is_default(#of_self, default))),
    };
    let [layout, from_block, to_block] =
        ["LAYOUT", "from_block", "to_block"].map(|name| field.item(name));
    let more = more(&own);
    let ty = &impls.ty;
    // A field's schema evaluates `METHODS`. If the inner type may lack a codec, separate functions
    // keep that error out of the constant, so that rustc still checks the other fields.
    let methods = match schema::if_known(impls, inner).is_some()
        && impls.is_one_type()
        && !impls.has_lifetimes()
    {
        true => quote!({
            #[inline(always)]
            fn from_block(__block: &mut __kafka::Block<'_>) -> #ty { #ty(#from_block(__block)) }
            #[inline(always)]
            fn to_block(__value: &#ty, __block: &mut __kafka::BlockMut<'_>) { #to_block(#of_value, __block) }
            __kafka::Methods::new(__kafka::Known::<#inner>::LAYOUT, from_block, to_block) #calls
        }),
        false => quote! {
            __kafka::Methods::new(
                #layout,
                |__block| #wrap(#from_block(__block)),
                |__value, __block| #to_block(#of_value, __block),
            ) #calls
        },
    };
    let more = quote! {
        const METHODS: __kafka::Methods<#de, Self> = #methods;
        #more
        #[inline(always)]
        fn from_default(default: __kafka::DefaultValue) -> Self {
            #or_declared
            #wrap(#own::from_default(default))
        }
    };
    let bound = is_generic.then(|| impls.bound(inner, de, false));
    let codec = codec.expand(impls, bound.as_slice(), more);
    quote!(#default #codec)
}
