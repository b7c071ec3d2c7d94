//! Numbers, bools and UUIDs: big-endian, with a fixed width, and the same in every version.

use kafka_rules::uuid::from_base64;
use uuid::Uuid;

use super::{Block, BlockMut, Codec, IntElement, Methods, Reader, WireLayout, Writer};
use crate::error::{DecodeError, EncodeError};
use crate::schema::{DefaultValue, FieldType};

/// The parts of [`Codec`] that all fixed-width types share. `$from` and `$to` convert from and to an
/// array of bytes.
macro_rules! fixed_width {
    ($rust:ty, $type:ident, $from:expr, $to:expr) => {
        const TYPE: FieldType = FieldType::$type;
        const METHODS: Methods<'de, Self> = {
            #[inline(always)]
            fn from_block(block: &mut Block<'_>) -> $rust {
                $from(block.take_array())
            }

            #[inline(always)]
            fn to_block(value: &$rust, block: &mut BlockMut<'_>) {
                block.put_array($to(*value));
            }

            Methods::new(WireLayout::number(FieldType::$type.width()), from_block, to_block)
        };

        #[inline(always)]
        fn decode(reader: &mut Reader<'de>) -> Result<Self, DecodeError> {
            Ok($from(reader.take_array()?))
        }

        #[inline(always)]
        fn encode(&self, writer: &mut Writer) -> Result<(), EncodeError> {
            writer.put_array($to(*self));
            Ok(())
        }
    };
}

macro_rules! integer {
    ($($rust:ty: $type:ident;)*) => {$(
        impl<'de> Codec<'de> for $rust {
            fixed_width!($rust, $type, <$rust>::from_be_bytes, <$rust>::to_be_bytes);

            #[inline(always)]
            fn is_default(&self, default: DefaultValue) -> bool {
                *self == Self::from_default(default)
            }

            #[inline]
            #[allow(
                clippy::cast_possible_truncation,
                clippy::cast_sign_loss,
                reason = "a default is checked against the type when the message is compiled"
            )]
            fn from_default(default: DefaultValue) -> Self {
                match default {
                    DefaultValue::Int(value) => value as Self,
                    _ => 0,
                }
            }
        }

        impl IntElement for $rust {}
    )*};
}

integer! {
    i8: Int8;
    i16: Int16;
    i32: Int32;
    i64: Int64;
    u16: Uint16;
    u32: Uint32;
}

/// Calls the macro `$then` with the `$before` tokens followed by the list of fixed-width types:
/// `bool`, the numeric types and `Uuid`.
macro_rules! numbers {
    ($then:ident $($before:tt)*) => {
        $then! { $($before)* bool i8 i16 i32 i64 u16 u32 f64 uuid::Uuid }
    };
}

pub(crate) use numbers;

impl<'de> Codec<'de> for bool {
    // As in Kafka, any nonzero byte is true.
    fixed_width!(bool, Bool, |[byte]: [u8; 1]| byte != 0, |value| [u8::from(value)]);

    #[inline(always)]
    fn is_default(&self, default: DefaultValue) -> bool {
        *self == Self::from_default(default)
    }

    #[inline(always)]
    fn from_default(default: DefaultValue) -> Self {
        matches!(default, DefaultValue::Bool(true))
    }
}

impl<'de> Codec<'de> for f64 {
    fixed_width!(f64, Float64, f64::from_be_bytes, f64::to_be_bytes);

    /// As in Kafka, NaN never equals the default, and -0.0 equals 0.0.
    #[inline]
    #[allow(clippy::float_cmp, reason = "Kafka compares so")]
    fn is_default(&self, default: DefaultValue) -> bool {
        *self == Self::from_default(default)
    }

    #[inline]
    #[allow(clippy::cast_precision_loss, reason = "an integer literal stands for a float here")]
    fn from_default(default: DefaultValue) -> Self {
        match default {
            DefaultValue::Float(value) => value,
            DefaultValue::Int(value) => value as Self,
            _ => 0.0,
        }
    }
}

impl<'de> Codec<'de> for Uuid {
    fixed_width!(Uuid, Uuid, Uuid::from_bytes, Uuid::into_bytes);

    #[inline(always)]
    fn is_default(&self, default: DefaultValue) -> bool {
        *self == Self::from_default(default)
    }

    #[inline(always)]
    fn from_default(default: DefaultValue) -> Self {
        match default {
            // The derive has checked the text.
            DefaultValue::Text(base64) => Self::from_u128(from_base64(base64).unwrap_or(0)),
            _ => Self::nil(),
        }
    }
}
