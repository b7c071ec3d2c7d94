//! The Rust types that generated fields hold, and how to build them without the library's adapters.

pub(super) use std::borrow::Cow;
pub(super) use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::fmt;
pub(super) use std::net::{IpAddr, SocketAddr};
pub(super) use std::num::NonZero;
use std::str::FromStr;
pub(super) use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicI64, Ordering::Relaxed};
pub(super) use std::time::{Duration, SystemTime};

pub(super) use indexmap::IndexMap;
use kafka_wire::bytes::Bytes;
use kafka_wire::{AsInt, ErrorCode, KafkaMessage, KafkaString, Parsed, SecretBytes, TaggedFields};

pub(super) use super::shapes::Value;
use super::shapes::{Kind, Scalar, Type, Wire};

/// Every scalar type. A new adapter gets a row here, and its Rust type a row in `scalars!`.
pub(super) fn scalars() -> Vec<Type> {
    macro_rules! rows {
        ($($kind:expr => $($rust:ty $(, $with:ty)? $(= $placeholder:expr)?);+;;)+) => {vec![$($(
            row::<$rust>($kind, stringify!($rust), &[$(stringify!($with))?], &[$($placeholder)?])
        ),+),+]};
    }
    let text = |text: &str| Value::Text(text.to_owned());
    rows! {
        Kind::Bool => bool;;
        Kind::Int(1) => i8; Color; u64, AsInt<i8>; NonZero<u32>, AsInt<i8> = Value::Int(1);;
        Kind::Int(2) => i16; ErrorCode; Replicas = Value::Int(1);;
        Kind::Int(4) => i32; Level; Duration, Millis; NonZero<u32>, AsInt<i32> = Value::Int(1);;
        Kind::Int(8) => i64; u64, AsInt<i64>; Duration, Millis<i64>; SystemTime, EpochMillis;
            Id, Converted<i64> = Value::Int(3);;
        Kind::Unsigned(2) => u16;;
        Kind::Unsigned(4) => u32; NonZero<u32>, AsInt<u32> = Value::Int(1);;
        Kind::Float => f64;;
        Kind::Uuid => uuid::Uuid;;
        Kind::Text => String; KafkaString; &'static str; Cow<'static, str>; Arc<str>, AsString; Name;
            IpAddr, AsString = text("0.0.0.0"); SocketAddr, AsString = text("0.0.0.0:0");
            serde_json::Value, Parsed = text("null");;
        Kind::Bytes => Vec<u8>; SecretBytes; &'static [u8]; [u8; 2], AsBytes = Value::Bytes(vec![0; 2]);;
    }
}

fn row<T: Make>(kind: Kind, rust: &str, with: &[&str], placeholder: &[Value]) -> Type {
    let accepts = |value: &Value| T::make(value).is_some();
    let scalar = Scalar { kind, accepts, placeholder: placeholder.first().cloned() };
    let keys = ["i16", "i32", "u64", "NonZero<u32>", "Duration", "String", "IpAddr", "Name"];
    Type {
        with: with.first().map(|with| (*with).to_owned()),
        declared: (rust == "Name").then(|| Value::Text("7".to_owned())),
        is_newtype: rust == "Replicas",
        is_key: keys.contains(&rust),
        ..Type::new(rust.replace("'static", "'a"), Wire::Scalar(scalar), 0)
    }
}

#[derive(Debug, Clone, PartialEq, KafkaMessage)]
#[repr(i8)]
pub(super) enum Color {
    Red,
    Green,
    #[kafka(fallback)]
    Other(i8),
}

/// An integer enum whose default is its fallback.
#[derive(Debug, Clone, PartialEq, KafkaMessage)]
#[repr(i32)]
pub(super) enum Level {
    High = 2,
    #[kafka(fallback)]
    Other(i32),
}

/// A newtype with a placeholder.
#[derive(Debug, Clone, PartialEq, KafkaMessage)]
pub(super) struct Replicas(#[kafka(with = AsInt<i16>)] NonZero<u32>);

/// A newtype that validates itself.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, KafkaMessage)]
#[kafka(with = Parsed, default = "7")]
pub(super) struct Name(String);

impl FromStr for Name {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        if text.is_empty() { Err("empty") } else { Ok(Self(text.to_owned())) }
    }
}

impl fmt::Display for Name {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

/// A positive number. Its `Default` is 3, or a new number each time while [`GENERATES_IDS`] is set.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct Id(i64);

pub(super) static GENERATES_IDS: AtomicBool = AtomicBool::new(false);

impl Default for Id {
    fn default() -> Self {
        static NEXT: AtomicI64 = AtomicI64::new(1);
        Self(if GENERATES_IDS.load(Relaxed) { NEXT.fetch_add(1, Relaxed) } else { 3 })
    }
}

impl TryFrom<i64> for Id {
    type Error = &'static str;

    fn try_from(number: i64) -> Result<Self, Self::Error> {
        if number > 0 { Ok(Self(number)) } else { Err("not positive") }
    }
}

impl From<Id> for i64 {
    fn from(id: Id) -> Self {
        id.0
    }
}

pub(super) trait Make: Sized {
    /// Returns `None` if the type cannot hold the value.
    fn make(value: &Value) -> Option<Self>;
}

pub(super) fn make<T: Make>(value: &Value) -> T {
    T::make(value).expect("a value of the type")
}

macro_rules! scalars {
    ($($($ty:ty),+: $pattern:pat => $made:expr;)+) => {$($(
        impl Make for $ty {
            fn make(value: &Value) -> Option<Self> {
                if let $pattern = value { $made } else { None }
            }
        }
    )+)+};
}

scalars! {
    bool: Value::Int(number) => Some(*number != 0);
    i8, i16, i32, u16, u32, u64, Id: Value::Int(number) => (*number).try_into().ok();
    i64: Value::Int(number) => Some(*number);
    NonZero<u32>: number @ Value::Int(_) => NonZero::new(Make::make(number)?);
    Replicas: number @ Value::Int(_) => Make::make(number).map(Self);
    ErrorCode: number @ Value::Int(_) => Make::make(number).map(ErrorCode);
    Color: number @ Value::Int(_) => Some(match Make::make(number)? { 0 => Self::Red, 1 => Self::Green, other => Self::Other(other) });
    Level: number @ Value::Int(_) => Some(match Make::make(number)? { 2 => Self::High, other => Self::Other(other) });
    SystemTime: millis @ Value::Int(_) => Some(Self::UNIX_EPOCH + Duration::make(millis)?);
    f64: Value::Float(number) => Some(*number);
    uuid::Uuid: Value::Bytes(bytes) => Self::from_slice(bytes).ok();
    String, KafkaString, Arc<str>: Value::Text(text) => Some(text.as_str().into());
    &str: Value::Text(text) => Some(text.clone().leak());
    Cow<'_, str>: Value::Text(text) => Some(text.clone().into());
    Name, IpAddr, SocketAddr, serde_json::Value: Value::Text(text) => text.parse().ok();
    Vec<u8>: Value::Bytes(bytes) => Some(bytes.clone());
    SecretBytes: Value::Bytes(bytes) => Some(Bytes::from(bytes.clone()).into());
    &[u8]: Value::Bytes(bytes) => Some(bytes.clone().leak());
    [u8; 2]: Value::Bytes(bytes) => bytes[..].try_into().ok();
    TaggedFields: Value::Struct(_, unknown) => Some(unknown.iter().cloned().collect());
}

impl Make for Duration {
    fn make(value: &Value) -> Option<Self> {
        match value {
            Value::Float(millis) => Some(Self::from_secs_f64(millis / 1000.0)),
            millis => Make::make(millis).map(Self::from_millis),
        }
    }
}

macro_rules! containers {
    ($(impl<$($param:ident $([$($bound:tt)+])?),+> $ty:ty: $value:ident => $made:expr;)+) => {$(
        impl<$($param: Make $($($bound)+)?),+> Make for $ty {
            fn make($value: &Value) -> Option<Self> {
                Some($made)
            }
        }
    )+};
}

containers! {
    impl<T> Option<T>: value => if let Value::Some(value) = value { Some(make(value)) } else { None };
    impl<T> Box<T>: value => Self::new(make(value));
    impl<K, V> (K, V): value => (make(&value.parts()[0]), make(&value.parts()[1]));
    impl<T> Vec<T>: value => collect(value);
    impl<T> Arc<[T]>: value => make::<Vec<T>>(value).into();
    impl<T [+ Ord]> BTreeSet<T>: value => collect(value);
    impl<T [+ Eq + std::hash::Hash]> HashSet<T>: value => collect(value);
    impl<K [+ Ord], V> BTreeMap<K, V>: value => collect(value);
    impl<K [+ Eq + std::hash::Hash], V> HashMap<K, V>: value => collect(value);
    impl<K [+ Eq + std::hash::Hash], V> IndexMap<K, V>: value => collect(value);
}

fn collect<C: FromIterator<T>, T: Make>(array: &Value) -> C {
    array.parts().iter().map(make::<T>).collect()
}
