//! Finds literals inside the parentheses and invisible groups that macros put around them.

use proc_macro2::TokenStream;
use syn::{Expr, ExprUnary, Lit, LitInt, UnOp};

/// Parses `tokens` as a literal. The returned `bool` is `true` if the literal has a minus sign.
pub(super) fn in_tokens(tokens: &TokenStream) -> Option<(bool, Lit)> {
    in_expr(&syn::parse2(tokens.clone()).ok()?)
}

/// Same as [`in_tokens`], for an expression that syn has parsed.
pub(super) fn in_expr(expr: &Expr) -> Option<(bool, Lit)> {
    match expr {
        Expr::Lit(lit) => Some((false, lit.lit.clone())),
        Expr::Group(group) => in_expr(&group.expr),
        Expr::Paren(paren) => in_expr(&paren.expr),
        Expr::Unary(ExprUnary { op: UnOp::Neg(_), expr, .. }) => match in_expr(expr)? {
            (false, lit @ (Lit::Int(_) | Lit::Float(_))) => Some((true, lit)),
            _ => None,
        },
        _ => None,
    }
}

/// The text of a string literal.
pub(super) fn string(tokens: &TokenStream) -> Option<String> {
    match in_tokens(tokens)? {
        (false, Lit::Str(text)) => Some(text.value()),
        _ => None,
    }
}

/// The signed value of an integer literal; `None` if it overflows `i128`.
pub(super) fn integer(negative: bool, literal: &LitInt) -> Option<i128> {
    // If the literal comes from a macro's `$l:literal`, its digits can include the minus sign.
    let number: i128 = literal.base10_parse().ok()?;
    if negative { number.checked_neg() } else { Some(number) }
}

/// Returns a string literal's contents. Other tokens are concatenated without spaces.
pub(super) fn unquoted(tokens: &TokenStream) -> String {
    string(tokens).unwrap_or_else(|| tokens.to_string().split_whitespace().collect())
}

/// Returns a string literal with its quotes. Other tokens are concatenated without spaces.
pub(super) fn written(tokens: &TokenStream) -> String {
    string(tokens).map_or_else(|| unquoted(tokens), |text| format!("{text:?}"))
}
