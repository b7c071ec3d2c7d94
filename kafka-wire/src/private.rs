//! The items that the derive's generated code uses. They are not public API and can change in any
//! release, so the derive requires exactly this version of the crate.

use alloc::boxed::Box;
use alloc::vec::Vec;
use core::marker::PhantomData;

pub use crate::adapter::collections::maps::MapEntry;
pub use crate::codec::{
    Block, BlockMut, Conversion, Field, FieldPairs, FieldReader, FieldWriter, Methods, Null,
    NumberInOption, OptionalField, Struct, TagSection, WireLayout, decode_struct, encode_struct,
    struct_of,
};
pub use crate::logs::record_codec::{RecordCodec, RecordParts};
pub use crate::requests::{Included, RequestCodec};
pub use crate::schema::{
    check_api_key, check_default, check_field, check_option, check_pair, check_record, check_served,
};

// Public items, so that the expansion needs only one import.
pub use core::option::{Option, Option::None, Option::Some};
pub use core::result::{Result, Result::Ok};

pub use crate::coordinator_record::CoordinatorRecord;
pub use crate::frame::RequestFrame;
pub use crate::int_enum::IntEnum;
pub use crate::logs::{LogRecords, RecordBytes, RecordType};
pub use crate::metadata_record::MetadataRecord;
pub use crate::requests::{
    FallbackVisitor, Received, RequestApi, RequestError, Requests, Variant, VisitVariants, Visitor,
};
pub use crate::{
    Adapter, ApiKey, ApiVersion, Codec, DecodeError, DefaultValue, EncodeError, EntityType,
    FieldSchema, FieldType, HeaderVersion, KafkaMessage, Listener, MessageKind, MessageSchema,
    Nullable, Reader, Request, RequestHeader, Response, StructSchema, VersionRange, Writer,
};

use crate::adapter::Specialized;
use crate::codec::{AdapterMethods, LazyArray};
use crate::schema::{FloatConstant, IntegerConstant};
use crate::tagged::TaggedFields;

/// Provides compile-time information about a field or variant type, even if the type is invalid.
///
/// This uses inherent-impl specialization. If `T` implements the required trait, an inherent
/// constant is used; if not, the placeholder from `Unknown` is. The derive can therefore still
/// check the other fields and variants while rustc reports the invalid type.
#[derive(Debug)]
pub struct Known<T>(PhantomData<T>);

impl<T: Codec<'static>> Known<T> {
    pub const TYPE: FieldType = <T as Codec<'static>>::TYPE;
    pub const LAYOUT: WireLayout = <T as Field<'static>>::LAYOUT;
}

impl<T: Variant<'static>> Known<T> {
    pub const INCLUDED: &'static [RequestApi] = T::INCLUDED;
    pub const SCHEMAS: (&'static MessageSchema, &'static MessageSchema) = T::SCHEMAS;
}

impl<T: RecordCodec<'static>> Known<T> {
    pub const MESSAGE: &'static MessageSchema = T::MESSAGE;
}

impl<T> Known<Option<T>> {
    pub const IS_PLACED: bool = true;
}

impl Known<TaggedFields> {
    pub const IS_PLACED: bool = true;
}

impl Known<f64> {
    pub const __CONSTANT: FloatConstant = FloatConstant;
}

impl<T: Derived> Known<T> {
    pub const IS_DERIVED: bool = true;
}

impl<'de, A: Specialized<'de, T>, T> Known<(A, T)> {
    pub const METHODS: AdapterMethods<T, A::Wire> = A::SPECIALIZED;
}

impl<T> Known<(T, T)> {
    pub const __HOLDS: bool = true;
}

impl<T> Known<(Vec<T>, T)> {
    pub const __HOLDS: bool = true;
}

impl<T> Known<(LazyArray<'_, T>, T)> {
    pub const __HOLDS: bool = true;
}

impl<T> Known<(Box<T>, T)> {
    pub const __HOLDS: bool = true;
}

/// Fallback constants for a type that does not implement the required trait.
pub trait Unknown {
    /// The wire type. Falls back to an unnamed struct if the type has no codec.
    const TYPE: FieldType = FieldType::Struct(&StructSchema::new("", &[]));
    /// The wire layout. Falls back to one that declares nothing.
    const LAYOUT: WireLayout = WireLayout::VALUE;
    /// For a pair of an adapter and its type, the specialized functions. Falls back to none.
    const METHODS: () = ();
    /// Whether the type is `Option` or `TaggedFields`. Misuse of these two types is already
    /// reported on the field, so other checks skip them.
    const IS_PLACED: bool = false;
    /// The request and response schemas. Falls back to placeholders if the type is not a request.
    const SCHEMAS: (&'static MessageSchema, &'static MessageSchema) = {
        const NONE: &MessageSchema =
            &MessageSchema::new(MessageKind::Data, VersionRange::NONE, StructSchema::EMPTY);
        (NONE, NONE)
    };
    /// The APIs that the type lists if it is a request enum. Falls back to an empty list for any
    /// other type.
    const INCLUDED: &'static [RequestApi] = &[];
    /// The schema of a log record message. Falls back to a placeholder for any other type.
    const MESSAGE: &'static MessageSchema = Self::SCHEMAS.0;
    /// Whether the type is a struct that derives `KafkaMessage`.
    const IS_DERIVED: bool = false;
    /// Whether the first type of a pair is the second type, or an array or box of it. The
    /// underscores avoid an ambiguity with a constant of a user's blanket trait.
    const __HOLDS: bool = false;
    /// Converts a constant of this type to a schema default.
    const __CONSTANT: IntegerConstant = IntegerConstant;
}

impl<T> Unknown for Known<T> {}

/// A derived struct or tuple struct that does not contain itself.
pub trait DoesNotContainItself {}

/// A derived struct or tuple struct.
pub trait Derived {}

/// Represents a field's type, written as `fn(T)`, in the check that rejects recursive structs. The
/// check descends into `T` only if `DERIVED` is true, meaning that `T` is a derived struct.
#[derive(Debug)]
pub struct Nested<T, const DERIVED: bool>(PhantomData<T>);

impl<T> DoesNotContainItself for Nested<fn(T), false> {}
impl<T: DoesNotContainItself> DoesNotContainItself for Nested<fn(T), true> {}

/// A deferred [`DoesNotContainItself`] bound for a message's field types. Because of the lifetime
/// parameter, rustc checks the bound only where the message is nested in another type, not where
/// the message is defined.
pub trait Through<'a> {}

impl<T: DoesNotContainItself> Through<'_> for T {}

/// A placeholder response type for a request that is missing its `response` attribute. The derive
/// reports the missing attribute separately.
#[derive(Debug, Default)]
pub struct NoResponse;

impl KafkaMessage for NoResponse {
    const SCHEMA: &'static MessageSchema = &MessageSchema::new(
        MessageKind::Response,
        VersionRange::ALL,
        StructSchema::new("NoResponse", &[]),
    );
}

impl Response for NoResponse {
    const API_KEY: ApiKey = ApiKey(0);
}

/// A no-op codec, so that using the request in a server does not cause a second compile error.
#[diagnostic::do_not_recommend]
impl<'de> Codec<'de> for NoResponse {
    const TYPE: FieldType = FieldType::Struct(&StructSchema::EMPTY);

    fn decode(_: &mut Reader<'de>) -> Result<Self, DecodeError> {
        Ok(Self)
    }

    fn encode(&self, _: &mut Writer) -> Result<(), EncodeError> {
        Ok(())
    }

    fn is_default(&self, _: DefaultValue) -> bool {
        true
    }
}

/// Fails the compilation of a `default` or `none` that names a variant of an enum with data.
#[inline]
#[track_caller]
pub const fn variant_as_default() -> i64 {
    panic!(
        "a variant of an enum with data cannot be a field's `default` or `none`; remove that attribute, and mark the variant with `#[kafka(default)]`, or make the field a nullable `Option`"
    )
}
