//! Rust types that Kafka's protocol does not support, and their replacements.

use std::ops::RangeInclusive;

use kafka_rules::{Primitive, Syntax};
use quote::ToTokens;
use syn::{Path, PathSegment, Type};

use crate::diagnostic::Fix;
use crate::types::{arguments, bare, is_primitive, is_sized, spelled};

/// An entry in the table of unsupported types:
/// `(names, type argument count, error message, suggestion)`.
type Row = (&'static [&'static str], RangeInclusive<usize>, &'static str, Instead);

enum Instead {
    /// Replacement types to suggest. `T` stands for the original type's first argument.
    Types(&'static [&'static str]),
    Advice(&'static str),
    /// How to write the type's ready adapter, and the replacement types as for `Types`.
    Adapter(&'static str, &'static [&'static str]),
}

use Instead::{Adapter, Advice, Types};

const NOT_ON_THE_WIRE: &str = "is not a Kafka type";
const IS_AN_ARRAY: &str = "is not supported, because Kafka's only collection type is the array";
const FROM_SCHEMA: Instead = Advice(
    "use the type from the schema, or convert to it with `with = <adapter>`, or add `skip` if the field is not on the wire",
);
const AS_INT: &str = "`with = kafka_wire::AsInt<…>` with the schema's integer type";
const AS_SET: &str = "`with = kafka_wire::AsSet`";
const AS_STRING: &str = "`with = kafka_wire::AsString`";
const STRING: &str = "kafka_wire::KafkaString";
const BYTES: &str = "kafka_wire::bytes::Bytes";
const UUID: &str = "kafka_wire::uuid::Uuid";

#[rustfmt::skip]
const TYPES: &[Row] = &[
    (&["usize", "isize"], 0..=0, "has a platform-dependent size", Adapter(AS_INT, &["i32", "i64"])),
    (&["u8"], 0..=0, "is only supported in `Vec<u8>` and `&[u8]`", Adapter(AS_INT, &["i8", "bool"])),
    (&["u64"], 0..=0, NOT_ON_THE_WIRE, Adapter(AS_INT, &["i64"])),
    (&["u128", "i128"], 0..=0, NOT_ON_THE_WIRE, Adapter(AS_INT, &[])),
    (&["SystemTime"], 0..=0, NOT_ON_THE_WIRE, Adapter("`with = kafka_wire::EpochMillis` for int64 milliseconds", &[])),
    (&["f32", "char", "Instant"], 0..=0, NOT_ON_THE_WIRE, FROM_SCHEMA),
    (&["str", "PathBuf", "OsString", "CString"], 0..=0, NOT_ON_THE_WIRE, Types(&[STRING])),
    (&["IpAddr", "Ipv4Addr", "Ipv6Addr", "SocketAddr", "SocketAddrV4", "SocketAddrV6"], 0..=0, NOT_ON_THE_WIRE,
        Adapter(AS_STRING, &[])),
    (&["RequestFrame"], 0..=0, "is only valid in the fallback variant of a request enum", Types(&[BYTES])),
    (&["HashMap", "BTreeMap"], 2..=3, IS_AN_ARRAY, Adapter("`with = kafka_wire::AsMap`", &[])),
    (&["HashSet", "BTreeSet"], 1..=2, IS_AN_ARRAY, Adapter(AS_SET, &["Vec<T>"])),
    (&["IndexMap"], 2..=3, IS_AN_ARRAY, Adapter("`with = kafka_wire::AsOrderedMap`", &[])),
    (&["IndexSet", "VecDeque", "LinkedList", "BinaryHeap"], 1..=2, IS_AN_ARRAY,
        Types(&["Vec<T>"])),
    (&["Arc", "Rc", "Cow", "Cell", "RefCell", "Mutex", "RwLock", "OnceCell", "OnceLock"], 1..=1, NOT_ON_THE_WIRE,
        Types(&["T"])),
    (&["NonZero"], 1..=1, NOT_ON_THE_WIRE, Adapter(AS_INT, &["T"])),
    (&["Wrapping", "Saturating", "Reverse"], 1..=1, NOT_ON_THE_WIRE, Types(&["T"])),
    (&["PhantomData"], 1..=1, NOT_ON_THE_WIRE,
        Advice("add `#[kafka(skip)]`")),
    (&["Result"], 1..=2, NOT_ON_THE_WIRE, Advice("write an enum that derives `KafkaMessage`, with a tagged variant for `Ok` and one for `Err`")),
];

/// The suffixes of wrapper types such as `NonZeroI32` and `AtomicBool`. Lowercasing a suffix gives
/// the name of the wrapped type.
const WIDTHS: &[&str] = &[
    "Bool", "I8", "U8", "I16", "U16", "I32", "U32", "I64", "U64", "I128", "U128", "Isize", "Usize",
];

/// Returns the error message and fixes for a type that [`classify`](crate::types::classify) does
/// not recognize. Returns `None` if `ty` may be a user-defined type.
pub(crate) fn unsupported_type(ty: &Type) -> Option<(&'static str, Vec<Fix>)> {
    unsupported(ty, "")
}

/// Same as [`unsupported_type`], for an array element.
pub(crate) fn unsupported_element(ty: &Type) -> Option<(&'static str, Vec<Fix>)> {
    unsupported(ty, " (on a `Vec`, wrap the adapter in `kafka_wire::Each<…>`)")
}

/// `note` follows the suggestion of an adapter.
fn unsupported(ty: &Type, note: &str) -> Option<(&'static str, Vec<Fix>)> {
    let vec_or_bytes = |element| match is_primitive(element, "u8") {
        true => BYTES.to_owned(),
        false => format!("Vec<{}>", spelled(element)),
    };
    let fix = match bare(ty) {
        Type::Path(path) if path.qself.is_none() => {
            return by_name(library_type(&path.path)?, note);
        }
        Type::Path(_) | Type::Macro(_) | Type::Verbatim(_) => return None,
        Type::Slice(slice) => Fix::change_type(vec_or_bytes(&slice.elem)),
        Type::Array(array) => {
            let is_uuid =
                is_primitive(&array.elem, "u8") && array.len.to_token_stream().to_string() == "16";
            let uuid = is_uuid.then(|| Fix::change_type(UUID.to_owned()));
            let prefixed = match is_primitive(&array.elem, "u8") {
                true => Fix::manual(format!("add `with = kafka_wire::AsBytes`{note}")),
                false => Fix::change_type(vec_or_bytes(&array.elem)),
            };
            let prefixed = prefixed.when("if it has a length prefix on the wire");
            let fields = Fix::manual("write one field per element if it does not");
            return Some((NOT_ON_THE_WIRE, uuid.into_iter().chain([prefixed, fields]).collect()));
        }
        Type::Reference(_) => Fix::manual(
            "write an owned type, or borrow with `&'a str`, `&'a [u8]` or `LazyArray<'a, T>`",
        ),
        _ => Fix::manual("write a struct that derives `KafkaMessage`"),
    };
    Some((NOT_ON_THE_WIRE, vec![fix]))
}

/// Returns the last segment of `path` if it may name a library type, which means that the path is
/// unqualified or starts with `std`, `core`, `alloc` or `hashbrown`.
fn library_type(path: &Path) -> Option<&PathSegment> {
    let first = &path.segments.first()?.ident;
    let is_library = ["std", "core", "alloc", "hashbrown"].iter().any(|name| first == name);
    path.segments.last().filter(|_| path.segments.len() == 1 || is_library)
}

/// Suggests the adapter for a pointer to `pointee`, if that is `str`. `note` follows the suggestion.
pub(crate) fn string_adapter(pointee: &Type, note: &str) -> Option<Fix> {
    is_primitive(pointee, "str").then(|| Fix::manual(format!("add {AS_STRING}{note}")))
}

/// `note` follows the suggestion of an adapter.
fn by_name(segment: &PathSegment, note: &str) -> Option<(&'static str, Vec<Fix>)> {
    let name = segment.ident.to_string();
    let (_, types) = arguments(segment);
    let change = |ty: &str| Fix::change_type(ty.to_owned());
    let is_row =
        |(names, count, ..): &&Row| names.contains(&&*name) && count.contains(&types.len());
    if let Some((.., problem, instead)) = TYPES.iter().find(is_row) {
        let argument = types.first().map_or_default(|ty| spelled(ty));
        let replace = |ty: &&str| change(&ty.replace('T', &argument));
        let fixes = match instead {
            // `Arc<str>` and `Arc<[u8]>`
            Types(_) if !types.iter().all(|ty| is_sized(ty)) => {
                let adapter =
                    string_adapter(types.first()?, note).filter(|_| matches!(&*name, "Arc" | "Rc"));
                let others =
                    unsupported_type(types.first()?).into_iter().flat_map(|(_, fixes)| fixes);
                adapter.into_iter().chain(others).collect()
            }
            Types(replacements) => replacements.iter().map(replace).collect(),
            Advice(suggestion) => vec![Fix::manual(*suggestion)],
            Adapter(adapter, replacements) => {
                let of_elements =
                    types.first().filter(|_| *adapter == AS_SET).and_then(|ty| element_adapter(ty));
                let adapter = of_elements.map_or_else(
                    || (*adapter).to_owned(),
                    |inner| format!("`with = kafka_wire::AsSet<{inner}"),
                );
                let add = Fix::manual(format!("add {adapter}{note}"));
                [add].into_iter().chain(replacements.iter().map(replace)).collect()
            }
        };
        return Some((problem, fixes));
    }
    if !types.is_empty() {
        return None;
    }
    if let Some(ty) = Primitive::named(&name).filter(|ty| ty.rust() != name) {
        return Some((
            "is a type name from Kafka's JSON schemas",
            vec![change(ty.word(Syntax::Attribute))],
        ));
    }
    let non_zero = name.strip_prefix("NonZero");
    let width = non_zero.or_else(|| name.strip_prefix("Atomic"))?;
    let adapter = non_zero.map(|_| Fix::manual(format!("add {AS_INT}{note}")));
    let fixes = adapter.into_iter().chain([change(&width.to_lowercase())]);
    WIDTHS.contains(&width).then(|| (NOT_ON_THE_WIRE, fixes.collect()))
}

/// The rest of the suggestion `with = AsSet<`, if the elements need a ready adapter too.
fn element_adapter(element: &Type) -> Option<String> {
    let (_, fixes) = unsupported_type(element)?;
    let suggestion =
        fixes.iter().map(Fix::to_string).find(|fix| fix.starts_with("add `with = "))?;
    let (adapter, rest) = suggestion.strip_prefix("add `with = ")?.split_once('`')?;
    Some(format!("{adapter}>`{rest}"))
}
