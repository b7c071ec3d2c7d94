//! Custom compile errors for library types that Kafka does not support, such as `HashMap`. The
//! derive normally recognizes these types by name. The impls here produce the error when a type
//! alias hides the name, or when the name could also refer to a user-defined type.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::collections::{BinaryHeap, LinkedList, VecDeque};
use alloc::rc::Rc;
use alloc::sync::Arc;
use core::cell::{Cell, RefCell};
use core::ops::Range;
use core::time::Duration;

#[cfg(feature = "std")]
use std::{
    collections::{HashMap, HashSet},
    ffi::OsString,
    path::PathBuf,
    sync::{Mutex, RwLock},
};

use bytes::BytesMut;

use super::{
    Codec, DecodeError, DecodeErrorKind, DefaultValue, EncodeError, EncodeErrorKind, FieldType,
    MISPLACED, Misplaced, Nullable, Reader, StructSchema, Writer,
};

/// Never implemented. Reports that Kafka has no type `T`.
#[doc(hidden)]
#[diagnostic::on_unimplemented(
    message = "`{T}` is not a Kafka type; use the type from the schema, or convert to it with `#[kafka(with = <adapter>)]`",
    label = "not a Kafka type",
    note = "Kafka's numbers are i8, i16, i32, i64, u16, u32 and f64; an array is a `Vec`, and a string is a `String` or `kafka_wire::KafkaString`",
    note = "bytes with a length prefix are `kafka_wire::bytes::Bytes`, or a `[u8; N]` with `kafka_wire::AsBytes`, and 16 bytes without one are `kafka_wire::uuid::Uuid`"
)]
pub trait OnTheWire<T> {}

/// Never implemented. Reports that the type `T` has a ready adapter.
#[doc(hidden)]
#[diagnostic::on_unimplemented(
    message = "`{T}` is not a Kafka type; wrap it in a newtype if it is a type argument, and add `#[kafka(with = <adapter>)]` with an adapter from the note, or use the type from the schema",
    label = "needs an adapter",
    note = "`kafka_wire::AsInt<…>` converts an integer to the schema's integer type, `kafka_wire::AsSet` a set to an array (for a set of such integers, write `AsSet<AsInt<…>>`), and `kafka_wire::AsString` an `Arc<str>` or `Rc<str>` to a string"
)]
pub trait NeedsAdapter<T> {}

/// Never implemented. Reports that a `Duration` needs an adapter to select its integer width.
#[doc(hidden)]
#[diagnostic::on_unimplemented(
    message = "a `Duration` needs an adapter; add `#[kafka(with = kafka_wire::Millis)]` if the schema has int32 milliseconds, or `with = kafka_wire::Millis<i64>` for int64; for a `Vec<Duration>`, wrap the adapter in `kafka_wire::Each<…>`",
    label = "needs an adapter",
    note = "for `Option<Duration>`, also add `none = <value>` (the value that peers send for `None`), or `optional` if `None` means absent"
)]
pub trait Milliseconds {}

/// Never implemented. Reports that a map must be written as an array of structs.
#[doc(hidden)]
#[diagnostic::on_unimplemented(
    message = "`{T}` is not supported, because Kafka's only collection type is the array; add `#[kafka(with = kafka_wire::AsMap)]`, or use a `Vec` of structs",
    label = "not a Kafka type"
)]
pub trait ArrayOfStructs<T> {}

/// Never implemented. Reports that a group of values must be written as a struct.
#[doc(hidden)]
#[diagnostic::on_unimplemented(
    message = "`{T}` is not a Kafka type; use a struct with named fields that derives `KafkaMessage`",
    label = "not a Kafka type"
)]
pub trait StructOfFields<T> {}

misplaced! {
    impl<'de> u8 where OnTheWire<u8>, OnTheWire<u8>;
    impl<'de> u64 where NeedsAdapter<u64>, NeedsAdapter<u64>;
    impl<'de> u128 where NeedsAdapter<u128>, NeedsAdapter<u128>;
    impl<'de> i128 where NeedsAdapter<i128>, NeedsAdapter<i128>;
    impl<'de> f32 where OnTheWire<f32>, OnTheWire<f32>;
    impl<'de> usize where NeedsAdapter<usize>, NeedsAdapter<usize>;
    impl<'de> isize where NeedsAdapter<isize>, NeedsAdapter<isize>;
    impl<'de> Duration where Milliseconds, Milliseconds;
    impl<'de> char where OnTheWire<char>, OnTheWire<char>;
    impl<'de> BytesMut where OnTheWire<Self>, OnTheWire<Self>;
    impl<'de, T> BTreeSet<T> where NeedsAdapter<Self>, NeedsAdapter<Self>;
    impl<'de, T> VecDeque<T> where OnTheWire<Self>, OnTheWire<Self>;
    impl<'de, T> LinkedList<T> where OnTheWire<Self>, OnTheWire<Self>;
    impl<'de, T> BinaryHeap<T> where OnTheWire<Self>, OnTheWire<Self>, Self: Default;
    impl<'de, T; N> [T; N] where OnTheWire<Self>, OnTheWire<Self>, Self: Default;
    impl<'de, K, V> BTreeMap<K, V> where ArrayOfStructs<Self>, ArrayOfStructs<Self>;
    impl<'de, T> Rc<T> where OnTheWire<Self>, OnTheWire<Self>, Self: Default;
    impl<'de, T> Arc<T> where OnTheWire<Self>, OnTheWire<Self>, Self: Default;
    impl<'de> Rc<str> where NeedsAdapter<Self>, NeedsAdapter<Self>;
    impl<'de> Arc<str> where NeedsAdapter<Self>, NeedsAdapter<Self>;
    impl<'de, T> Cell<T> where OnTheWire<Self>, OnTheWire<Self>, Self: Default;
    impl<'de, T> RefCell<T> where OnTheWire<Self>, OnTheWire<Self>, Self: Default;
    impl<'de, T> Range<T> where StructOfFields<Self>, StructOfFields<Self>, Self: Default;
}

#[cfg(feature = "std")]
misplaced! {
    impl<'de, T> HashSet<T> where NeedsAdapter<Self>, NeedsAdapter<Self>;
    impl<'de, K, V> HashMap<K, V> where ArrayOfStructs<Self>, ArrayOfStructs<Self>;
    impl<'de, T> Mutex<T> where OnTheWire<Self>, OnTheWire<Self>, Self: Default;
    impl<'de, T> RwLock<T> where OnTheWire<Self>, OnTheWire<Self>, Self: Default;
    impl<'de> OsString where OnTheWire<Self>, OnTheWire<Self>;
    impl<'de> PathBuf where OnTheWire<Self>, OnTheWire<Self>;
}
