//! Computes arithmetic on integer literals, so that an error can suggest the result.

use syn::{BinOp, Expr, Lit};

use crate::attr;

/// The value of an expression such as `1024 * 1024`; `None` for other code, and on overflow.
pub(super) fn value(expr: &Expr) -> Option<i128> {
    match expr {
        Expr::Paren(inner) => value(&inner.expr),
        Expr::Binary(binary) => {
            let (left, right) = (value(&binary.left)?, value(&binary.right)?);
            match binary.op {
                BinOp::Add(_) => left.checked_add(right),
                BinOp::Sub(_) => left.checked_sub(right),
                BinOp::Mul(_) => left.checked_mul(right),
                BinOp::Shl(_) => left.checked_mul(2_i128.checked_pow(right.try_into().ok()?)?),
                _ => None,
            }
        }
        _ => match attr::literal_of(expr)? {
            (negative, Lit::Int(literal)) => attr::int(negative, &literal),
            _ => None,
        },
    }
}
