//! Byte types with abbreviated or redacted `Debug` output.

use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;
use core::ops::Deref;

use bytes::Bytes;

use super::bytes::bytes;
use super::{Codec, Methods, Nullable, Reader, Writer, null_is_a_length};
use crate::debug::{Brief, Length};
use crate::error::{DecodeError, EncodeError};
use crate::schema::{DefaultValue, FieldType, Marks};

/// A zero-copy bytes field that shares the message's buffer.
///
/// It works like [`Bytes`], except that `Debug` prints only the length and the first sixteen bytes,
/// so that you can log any message.
///
/// It is encoded as a length prefix followed by the bytes. The prefix is an int32, or in flexible
/// versions a uvarint of the length plus 1.
///
/// ```
/// use kafka_wire::KafkaBytes;
///
/// let bytes = KafkaBytes::from(vec![0xab; 1 << 20]);
/// assert_eq!(format!("{bytes:?}"), "1048576 bytes abababababababababababababababab…");
/// assert_eq!(bytes.slice(..2), &[0xab; 2][..]);
/// ```
#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct KafkaBytes(Bytes);

/// A zero-copy bytes field that holds a secret, such as a password hash.
///
/// `Debug` prints only the number of bytes, so that logging a message reveals no secret. Kafka's
/// messages use this type for SASL tokens, SCRAM salts and keys, and delegation token HMACs. The
/// message inside an `Envelope` uses it too, because it may contain any of these secrets. The
/// encoding is the same as for [`KafkaBytes`].
///
/// A field of this type is also hidden by `explain::Secrets`, whatever its name, and by the commands
/// that read your exported schemas.
///
/// The protection has limits:
///
/// - The rows and values of [`inspect`](crate#features), and `json`, show secrets, because they are
///   meant for debugging or re-encoding messages.
/// - The memory is not zeroized on drop.
/// - `==` is not constant-time. Use a constant-time comparison for attacker-controlled values.
///
/// ```
/// use kafka_wire::SecretBytes;
///
/// let secret = SecretBytes::from("tiger");
/// assert_eq!(format!("{secret:?}"), "SecretBytes(5 bytes)");
/// assert_eq!(secret.expose(), &b"tiger"[..]);
/// ```
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct SecretBytes(Bytes);

impl KafkaBytes {
    /// Creates an empty value.
    #[must_use]
    pub const fn new() -> Self {
        Self(Bytes::new())
    }

    /// Returns the underlying bytes.
    #[must_use]
    pub fn as_bytes(&self) -> &Bytes {
        &self.0
    }
}

impl SecretBytes {
    /// Returns the secret bytes.
    #[must_use]
    pub fn expose(&self) -> &Bytes {
        &self.0
    }

    /// Consumes the wrapper and returns the secret bytes without copying.
    #[must_use]
    pub fn into_exposed(self) -> Bytes {
        self.0
    }

    /// The number of bytes.
    #[must_use]
    pub fn len(&self) -> usize {
        self.0.len()
    }

    /// Whether there are no bytes.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

impl Deref for KafkaBytes {
    type Target = Bytes;

    #[inline]
    fn deref(&self) -> &Bytes {
        &self.0
    }
}

impl AsRef<[u8]> for KafkaBytes {
    fn as_ref(&self) -> &[u8] {
        &self.0
    }
}

impl From<KafkaBytes> for Bytes {
    fn from(bytes: KafkaBytes) -> Self {
        bytes.0
    }
}

impl<T: ?Sized> PartialEq<&T> for KafkaBytes
where
    Bytes: PartialEq<T>,
{
    fn eq(&self, other: &&T) -> bool {
        self.0 == **other
    }
}

macro_rules! equal {
    ($($other:ty)*) => {$(
        impl PartialEq<$other> for KafkaBytes {
            fn eq(&self, other: &$other) -> bool {
                self.0 == *other
            }
        }
    )*};
}

equal!(Bytes [u8] Vec<u8> str String);

impl fmt::Debug for KafkaBytes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        Brief(&self.0).fmt(f)
    }
}

impl fmt::Debug for SecretBytes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "SecretBytes({})", Length(self.0.len()))
    }
}

macro_rules! from {
    ($($bytes:ident: $($other:ty)*;)*) => {$($(
        impl From<$other> for $bytes {
            fn from(bytes: $other) -> Self {
                Self(bytes.into())
            }
        }
    )*)*};
}

from! {
    KafkaBytes: Bytes Vec<u8> &'static [u8] &'static str;
    SecretBytes: Bytes Vec<u8> &'static [u8] &'static str;
}

bytes! {
    impl KafkaBytes as Bytes = |bytes, reader| reader.share(bytes).map(KafkaBytes),
        |value, writer| (&value.0[..], writer.put_shared(&value.0));
    impl SecretBytes as Bytes marked Marks::SECRET = |bytes, reader| reader.share(bytes).map(SecretBytes),
        |value, writer| (&value.0[..], writer.put_shared(&value.0));
}
