//! Replaces `Self` in the derive's input with the type's name, because some generated items, such
//! as the schema's `static`, are outside the type's impls.

use proc_macro2::{Group, Ident, Span, TokenStream, TokenTree};
use quote::{ToTokens, quote};
use syn::{Attribute, ConstParam, Data, DeriveInput, Field, GenericParam, Generics, Macro, Meta};

use crate::diagnostic::Diagnostics;
use crate::keys::{Key, Place};
use crate::parse;
use crate::types::mentions;

/// Replaces `Self` in the attributes and field types of `input`, where the generated code needs it.
pub(crate) fn replace(input: &mut DeriveInput) {
    let DeriveInput { attrs, ident, generics, data, .. } = input;
    let arguments = generics.params.iter().map(|param| match param {
        GenericParam::Lifetime(param) => param.lifetime.to_token_stream(),
        GenericParam::Type(param) => param.ident.to_token_stream(),
        // The braces force a const argument, even if a type has the same name.
        GenericParam::Const(ConstParam { ident, .. }) => quote!({ #ident }),
    });
    let is_generic = !generics.params.is_empty();
    // With generated angle brackets, rustc would attribute errors in the type to the macro.
    let Generics { lt_token, gt_token, .. } = &generics;
    let arguments = is_generic.then(|| quote!(#lt_token #(#arguments),* #gt_token));
    let owner = Owner { ty: quote!(#ident #arguments), is_generic };
    owner.replace_in_attributes(attrs);

    let fields: Vec<_> = match data {
        Data::Struct(data) => data.fields.iter_mut().collect(),
        Data::Enum(data) => data.variants.iter_mut().flat_map(|each| &mut each.fields).collect(),
        Data::Union(_) => Vec::new(),
    };
    for field in fields {
        owner.replace_in_attributes(&mut field.attrs);
        if has_self(&field.ty)
            && !owner.keeps_self(field)
            && let Ok(ty) = syn::parse2(owner.replace(field.ty.to_token_stream()))
        {
            field.ty = ty;
        }
    }
}

/// The type that `Self` stands for.
struct Owner {
    ty: TokenStream,
    is_generic: bool,
}

impl Owner {
    /// A generic type keeps `Self`, because its attributes are only used inside its impls.
    fn replace_in_attributes(&self, attributes: &mut [Attribute]) {
        for attribute in attributes {
            if let Meta::List(list) = &mut attribute.meta
                && !self.is_generic
                && has_self(&list.tokens)
            {
                list.tokens = self.replace(list.tokens.clone());
            }
        }
    }

    /// A skipped or converted field may contain its own struct. If its type named a generic
    /// parameter, it would get a bound, and that bound would be cyclic.
    fn keeps_self(&self, field: &Field) -> bool {
        // The `parse` stage reports any errors.
        let attrs = parse::attributes(&field.attrs, Place::Field, &mut Diagnostics::default());
        attrs.has(Key::Skip) || (self.is_generic && attrs.has(Key::With))
    }

    fn replace(&self, tokens: TokenStream) -> TokenStream {
        let mut replaced = TokenStream::new();
        let mut tokens = tokens.into_iter().collect::<Vec<_>>().into_iter();
        loop {
            if let Some(length) = verbatim_length(tokens.as_slice()) {
                replaced.extend(tokens.by_ref().take(length));
                continue;
            }
            match tokens.next() {
                Some(TokenTree::Ident(word)) if word == "Self" => {
                    for mut part in self.ty.clone() {
                        part.set_span(part.span().located_at(word.span()));
                        part.to_tokens(&mut replaced);
                    }
                }
                Some(TokenTree::Group(group)) => {
                    let mut new = Group::new(group.delimiter(), self.replace(group.stream()));
                    new.set_span(group.span());
                    new.to_tokens(&mut replaced);
                }
                Some(token) => token.to_tokens(&mut replaced),
                None => return replaced,
            }
        }
    }
}

/// If `tokens` start with a macro call or a type declaration, returns its number of tokens. Both stay
/// unchanged: the name could select another of the macro's rules, and the type has its own `Self`.
fn verbatim_length(tokens: &[TokenTree]) -> Option<usize> {
    let first = |length| tokens.iter().take(length).cloned().collect();
    match tokens {
        [TokenTree::Ident(word), TokenTree::Ident(_), ..]
            if word == "struct" || word == "enum" || word == "union" =>
        {
            (3..=tokens.len()).find(|&length| syn::parse2::<DeriveInput>(first(length)).is_ok())
        }
        _ => syn::parse2::<Macro>(first(3)).is_ok().then_some(3),
    }
}

/// Whether `tokens` use the derived type's `Self`. An impl or trait in a const block has its own.
fn has_self(tokens: &impl ToTokens) -> bool {
    has_word(tokens, &["Self"]) && !has_word(tokens, &["impl", "trait"])
}

fn has_word(tokens: &impl ToTokens, words: &[&str]) -> bool {
    let idents: Vec<_> = words.iter().map(|word| Ident::new(word, Span::call_site())).collect();
    mentions(tokens, &idents)
}

#[cfg(test)]
mod tests {
    use quote::ToTokens;
    use syn::DeriveInput;

    /// Checks that in a struct named `Own`, exactly the `Self`s that are written as `@` are replaced.
    fn check(field: &str) {
        let parse = |name| -> DeriveInput {
            syn::parse_str(&format!("struct Own {{ {} }}", field.replace('@', name))).expect(field)
        };
        let mut input = parse("Self");
        super::replace(&mut input);
        assert_eq!(input.to_token_stream().to_string(), parse("Own").to_token_stream().to_string());
    }

    #[test]
    fn a_type_in_a_const_argument_keeps_its_own_self() {
        check("a: Flag<{ enum E { A = 1, B = Self::A as isize + 1 } @::ON }>");
        check("a: Flag<{ pub enum E<const N: u8 = { 1 }> { A(Box<Self>) } @::ON }>");
        check("a: Flag<{ struct S(Box<Self>); struct T; @::ON }>");
        check("a: Flag<{ union U { a: *const Self } @::A.union(@::B) }>");
    }

    #[test]
    fn a_negation_is_not_a_macro_call() {
        check("a: Flag<{ !(@::A && @::B) }>");
        check("a: Flag<{ if !(@::A) { path::to!(Self) } else { all![Self] && !{ @::B } } }>");
    }

    #[test]
    fn only_the_skip_attribute_keeps_self_in_the_field_type() {
        check("#[kafka(skip)] a: Vec<Self>");
        check("#[kafka(with = skip::Same)] a: Key<@>");
        check("#[kafka(with = Pair<A, skip, B>)] a: Key<@>");
    }
}
