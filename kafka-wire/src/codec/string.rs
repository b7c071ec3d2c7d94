//! Length-prefixed UTF-8 strings.

use alloc::borrow::{Borrow, Cow, ToOwned};
use alloc::string::String;
use core::fmt;
use core::ops::Deref;

use kafka_text::{INLINE, Text};

use super::{Codec, Methods, Nullable, Reader, Writer, null_is_a_length};
use crate::error::{DecodeError, EncodeError};
use crate::schema::{DefaultValue, FieldType};

/// A string that is cheap to clone: up to 23 bytes are inline, and longer text is
/// reference-counted.
///
/// A decoded string is a copy, so it does not keep the frame's buffer alive.
///
/// It is encoded as its length in bytes, followed by at most 32767 bytes of UTF-8. The length is an
/// int16, or in flexible versions a uvarint of the length plus 1.
///
/// ```
/// use kafka_wire::KafkaString;
///
/// let name = KafkaString::from("orders");
/// assert_eq!(name, "orders");
/// assert_eq!(name.as_str().len(), 6);
/// ```
#[derive(Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct KafkaString(Text);

impl Clone for KafkaString {
    // Out of line, so that it is not duplicated in every struct's derived `Clone`.
    #[inline(never)]
    fn clone(&self) -> Self {
        Self(self.0.clone())
    }
}

// Unlike a slice of the frame, long text costs an allocation. In return, a name that outlives its
// message does not keep the frame alive, and the type has 24 bytes instead of 32.

impl KafkaString {
    /// Creates an empty string.
    #[must_use]
    pub const fn new() -> Self {
        Self(Text::new())
    }

    /// Creates a string from a static `text` without copying or allocating. Usable in constants.
    ///
    /// ```
    /// use kafka_wire::KafkaString;
    ///
    /// const TOPIC: KafkaString = KafkaString::from_static("__share_group_state");
    /// assert_eq!(TOPIC, KafkaString::from("__share_group_state"));
    /// ```
    #[must_use]
    pub const fn from_static(text: &'static str) -> Self {
        Self(Text::from_static(text))
    }

    /// Returns the contents as a string slice.
    #[must_use]
    #[inline]
    pub fn as_str(&self) -> &str {
        self.0.as_str()
    }
}

impl KafkaString {
    /// Fast path that copies the first `length` bytes if they are valid UTF-8 and fit inline. On
    /// `None`, the caller must use the slow path.
    #[inline(always)]
    pub(crate) fn from_short(bytes: &[u8], length: usize) -> Option<Self> {
        match Text::from_ascii_prefix(bytes, length) {
            Some(text) => Some(Self(text)),
            None if length > INLINE => None,
            None => Text::from_utf8(bytes.get(..length)?).map(Self),
        }
    }

    #[inline(always)]
    pub(crate) fn text(&self) -> &Text {
        &self.0
    }
}

impl Deref for KafkaString {
    type Target = str;

    #[inline]
    fn deref(&self) -> &str {
        self.as_str()
    }
}

impl AsRef<str> for KafkaString {
    fn as_ref(&self) -> &str {
        self.as_str()
    }
}

impl Borrow<str> for KafkaString {
    fn borrow(&self) -> &str {
        self.as_str()
    }
}

impl From<&str> for KafkaString {
    #[inline]
    fn from(text: &str) -> Self {
        Self(Text::from(text))
    }
}

impl From<String> for KafkaString {
    fn from(text: String) -> Self {
        Self(Text::from(text))
    }
}

impl core::str::FromStr for KafkaString {
    type Err = !;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        Ok(text.into())
    }
}

impl From<KafkaString> for String {
    fn from(text: KafkaString) -> Self {
        text.0.into()
    }
}

impl PartialEq<str> for KafkaString {
    fn eq(&self, other: &str) -> bool {
        self.as_str() == other
    }
}

impl PartialEq<&str> for KafkaString {
    fn eq(&self, other: &&str) -> bool {
        self.as_str() == *other
    }
}

impl PartialEq<String> for KafkaString {
    fn eq(&self, other: &String) -> bool {
        self.as_str() == other
    }
}

impl PartialEq<KafkaString> for String {
    fn eq(&self, other: &KafkaString) -> bool {
        self == other.as_str()
    }
}

impl fmt::Debug for KafkaString {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(self.as_str(), f)
    }
}

impl fmt::Display for KafkaString {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self.as_str(), f)
    }
}

/// Implements [`Codec`] and [`Nullable`] for a string type.
///
/// - `read` and `read_nullable` decode the text, and `make` converts it to the string type.
/// - `put` encodes the string.
/// - `put_in_room` encodes it only if the buffer does not need to grow.
macro_rules! string {
    ($(
        impl $rust:ty = ($read:ident, $read_nullable:ident), |$reader:ident, $found:ident| $make:expr,
            |$text:ident| ($inner:expr, $put:ident, $put_in_room:ident);
    )*) => {$(
        impl<'de> Codec<'de> for $rust {
            const TYPE: FieldType = FieldType::String;
            #[allow(
                clippy::extra_unused_lifetimes,
                clippy::ptr_arg,
                reason = "the signatures are those of `Methods`"
            )]
            const METHODS: Methods<'de, Self> = {
                #[inline(always)]
                fn decode_flexible<'de>(
                    $reader: &mut Reader<'de>,
                ) -> Result<$rust, DecodeError> {
                    let $found = $reader.$read(true)?;
                    $make
                }

                #[inline(always)]
                fn encode_flexible<'de>(
                    $text: &$rust,
                    writer: &mut Writer,
                ) -> Result<(), EncodeError> {
                    writer.$put($inner, true)
                }

                #[inline(always)]
                fn encode_in_room<'de>($text: &$rust, writer: &mut Writer) -> bool {
                    let flexible = writer.is_flexible();
                    writer.$put_in_room($inner, flexible)
                }

                Methods { decode_flexible, encode_flexible, encode_in_room, ..Methods::VALUE }
            };

            #[inline]
            fn min_size(_: i16, flexible: bool) -> usize {
                if flexible { 1 } else { 2 }
            }

            #[inline(always)]
            fn decode($reader: &mut Reader<'de>) -> Result<Self, DecodeError> {
                let $found = $reader.$read($reader.is_flexible())?;
                $make
            }

            #[inline(always)]
            fn encode(&self, writer: &mut Writer) -> Result<(), EncodeError> {
                let $text = self;
                let flexible = writer.is_flexible();
                writer.$put($inner, flexible)
            }

            #[inline(always)]
            fn is_default(&self, default: DefaultValue) -> bool {
                match default {
                    DefaultValue::Text(text) => **self == *text,
                    _ => self.is_empty(),
                }
            }

            #[inline(always)]
            fn from_default(default: DefaultValue) -> Self {
                match default {
                    DefaultValue::Text(text) => text.into(),
                    _ => Self::default(),
                }
            }
        }

        impl<'de> Nullable<'de> for $rust {
            null_is_a_length!(
                put_null_str,
                |$reader, flexible| {
                    match $reader.$read_nullable(flexible)? {
                        Some($found) => $make.map(Some),
                        None => Ok(None),
                    }
                }
            );
        }
    )*};
}

string! {
    impl KafkaString = (text, nullable_text), |reader, text| Ok(KafkaString(text)),
        |text| (&text.0, put_text_in, put_text_in_room);
    impl String = (str_in, nullable_str_in), |reader, text| {
            reader.reserve(text.len())?;
            Ok(text.to_owned())
        },
        |text| (text, put_str_in, put_str_in_room);
    impl &'de str = (str_in, nullable_str_in), |reader, text| Ok(text),
        |text| (text, put_str_in, put_str_in_room);
    impl Cow<'de, str> = (str_in, nullable_str_in), |reader, text| Ok(Cow::Borrowed(text)),
        |text| (text, put_str_in, put_str_in_room);
}
