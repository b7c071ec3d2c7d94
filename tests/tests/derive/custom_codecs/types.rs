//! Hand-written codecs of each kind of type. Each leaves the cursor in another version, and has only the provided
//! methods of `Nullable`.

use kafka_wire::{
    Codec, DecodeError, DefaultValue, EncodeError, FieldType, KafkaMessage, Nullable, Reader,
    Writer,
};

/// Has the bytes of `T`.
#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct Careless<T>(pub(crate) T);

impl<'de, T: Codec<'de>> Codec<'de> for Careless<T> {
    const TYPE: FieldType = T::TYPE;

    fn decode(reader: &mut Reader<'de>) -> Result<Self, DecodeError> {
        let value = T::decode(reader).map(Self);
        reader.set_version(99, !reader.is_flexible());
        value
    }

    fn encode(&self, writer: &mut Writer) -> Result<(), EncodeError> {
        let result = self.0.encode(writer);
        writer.set_version(99, !writer.is_flexible());
        result
    }

    fn is_default(&self, default: DefaultValue) -> bool {
        self.0.is_default(default)
    }

    fn from_default(default: DefaultValue) -> Self {
        Self(T::from_default(default))
    }
}

impl<'de, T: Codec<'de>> Nullable<'de> for Careless<T> {}

/// A derived type around a hand-written one.
#[derive(Debug, Clone, PartialEq, KafkaMessage)]
pub(crate) struct Name(pub(crate) Careless<String>);
