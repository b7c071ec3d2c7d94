//! Recognizes `TaggedFields`, alone and in containers.

use syn::Type;

use super::{Kind, arguments, bare, classify, is_self_qualified};

/// Whether the type is `TaggedFields`, which holds only unknown tagged fields.
pub(crate) fn is_tagged_fields(ty: &Type) -> bool {
    let Type::Path(ty) = bare(ty) else { return false };
    let last = ty.path.segments.last();
    last.is_some_and(|last| last.ident == "TaggedFields" && last.arguments.is_none())
        && !is_self_qualified(&ty.path)
}

/// Whether the type is `TaggedFields`, or a container around it.
pub(crate) fn holds_tagged_fields(ty: &Type) -> bool {
    match (classify(ty), shared(ty)) {
        (Kind::Option(inner) | Kind::Array(inner) | Kind::Box(inner), _) | (_, Some(inner)) => {
            holds_tagged_fields(inner)
        }
        _ => is_tagged_fields(ty),
    }
}

/// Returns `T` if `ty` is a standard wrapper such as `Arc<T>`, `Cow<T>` or `Mutex<T>`.
pub(crate) fn shared(ty: &Type) -> Option<&Type> {
    let Type::Path(path) = bare(ty) else { return None };
    let last = path.path.segments.last()?;
    let name = last.ident.to_string();
    let (_, types) = arguments(last);
    let is_shared =
        ["Arc", "Rc", "Cow", "Mutex", "RwLock", "Cell", "RefCell", "Pin"].contains(&&*name);
    types.first().copied().filter(|_| is_shared)
}

/// Whether the type is a scalar, such as a number or string. A field of such a type is not meant to
/// store unknown tagged fields, whatever its name.
pub(crate) fn is_value(ty: &Type) -> bool {
    use Kind::{Bool, Bytes, Float64, Int, Records, Str, Uuid};
    matches!(classify(ty), Bool | Int(_) | Float64 | Uuid | Str | Bytes | Records)
}
