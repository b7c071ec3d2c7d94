//! The derived codecs of all messages in the catalogue, type-erased.

use std::any::Any;
use std::fmt::Debug;

use bytes::Bytes;
use kafka_wire::__private::{decode_struct, encode_struct};
use kafka_wire::json::{self, Json};
use kafka_wire::messages::for_each_message;
use kafka_wire::{
    DecodeError, DecodeOptions, EncodeError, MessageSchema, PathSegment, Reader, Writer,
};

use super::message::Message;

/// A message: its schema and its derived codec.
pub struct Derived {
    pub schema: &'static MessageSchema,
    pub from_bytes: fn(&Bytes, i16) -> Read<DecodeError>,
    pub from_slice: fn(&[u8], i16) -> Read<DecodeError>,
    pub from_json: fn(&Json, i16) -> Read<json::Error>,
    decode_by_walk: fn(&mut Reader<'_>) -> Read<DecodeError>,
}

type Read<E> = Result<Box<dyn Value>, E>;

/// A value of any message.
pub trait Value: Debug {
    fn to_bytes(&self, version: i16) -> Result<Bytes, EncodeError>;
    fn encode_into(&self, version: i16, buf: &mut Vec<u8>) -> Result<(), EncodeError>;
    fn to_segments(&self, version: i16) -> Result<Vec<Bytes>, EncodeError>;
    fn encoded_len(&self, version: i16) -> Result<usize, EncodeError>;
    fn encode_by_walk(&self, writer: &mut Writer) -> Result<(), EncodeError>;
    fn to_json(&self, version: i16) -> Result<Json, json::Error>;
    fn is(&self, other: &dyn Value) -> bool;
    fn as_any(&self) -> &dyn Any;
}

/// All messages of the catalogue, by name.
pub static CATALOGUE: &[Derived] = {
    macro_rules! table {
        ($($message:ty),* $(,)?) => { &[$(Derived::of::<$message>()),*] };
    }
    for_each_message!(table)
};

/// Finds the message with this name.
pub fn derived(name: &str) -> &'static Derived {
    let named = CATALOGUE.iter().find(|message| message.schema.name() == name);
    named.unwrap_or_else(|| panic!("no message is called {name}"))
}

impl Derived {
    /// Checks that the walk gives the `expected` result of `from_bytes`, and encodes the same bytes. In
    /// flexible versions, the public functions of a message with straight-line code never take the walk.
    pub fn check_walk(
        &self,
        bytes: &Bytes,
        version: i16,
        expected: Result<&(dyn Value + 'static), &DecodeError>,
    ) {
        if !self.schema.is_flexible(version) {
            return;
        }
        let place = || format!("{} {version} {}", self.schema.name(), hex::encode(bytes));
        let mut reader = Reader::shared(bytes, &DecodeOptions::new()).at_version(version, true);
        let walked = (self.decode_by_walk)(&mut reader);
        match (walked.and_then(|value| reader.finish().map(|()| value)), expected) {
            (Ok(walked), Ok(expected)) => {
                // NaN is not equal to itself.
                if expected.is(expected) {
                    assert!(walked.is(expected), "{}", place());
                }
                let mut again = Vec::new();
                let result = Writer::append(&mut again, |writer| {
                    writer.set_version(version, true);
                    walked.encode_by_walk(writer)
                });
                assert_eq!(
                    result.map(|()| again.into()),
                    expected.to_bytes(version),
                    "{}",
                    place()
                );
            }
            (Err(walked), Err(expected)) => assert_eq!(
                (walked.kind(), segments(&walked), walked.offset()),
                (expected.kind(), segments(expected), expected.offset()),
                "{}",
                place()
            ),
            (walked, expected) => panic!("{}: {walked:?}, but {expected:?}", place()),
        }
    }

    const fn of<M: Message + 'static>() -> Self {
        Self {
            schema: M::SCHEMA,
            from_bytes: |bytes, version| M::from_bytes(bytes, version).map(boxed),
            from_slice: |bytes, version| M::from_slice(bytes, version).map(boxed),
            from_json: |json, version| json::from_json::<M>(json, version).map(boxed),
            decode_by_walk: |reader| decode_struct::<M>(reader).map(boxed),
        }
    }
}

/// The path of an error, with only the tag for a tagged field. The walk alone does not look tags up.
fn segments(error: &DecodeError) -> Vec<PathSegment> {
    let by_tag = |segment| match segment {
        PathSegment::Field(field) | PathSegment::TaggedField(field) => {
            field.tag.map_or(segment, PathSegment::UnknownTag)
        }
        _ => segment,
    };
    error.path().segments().map(by_tag).collect()
}

fn boxed<M: Message + 'static>(message: M) -> Box<dyn Value> {
    Box::new(message)
}

impl<M: Message + 'static> Value for M {
    fn to_bytes(&self, version: i16) -> Result<Bytes, EncodeError> {
        M::to_bytes(self, version)
    }
    fn encode_into(&self, version: i16, buf: &mut Vec<u8>) -> Result<(), EncodeError> {
        M::encode_into(self, version, buf)
    }
    fn to_segments(&self, version: i16) -> Result<Vec<Bytes>, EncodeError> {
        M::to_segments(self, version)
    }
    fn encoded_len(&self, version: i16) -> Result<usize, EncodeError> {
        M::encoded_len(self, version)
    }
    fn encode_by_walk(&self, writer: &mut Writer) -> Result<(), EncodeError> {
        encode_struct(self, writer)
    }
    fn to_json(&self, version: i16) -> Result<Json, json::Error> {
        json::to_json(self, version)
    }
    fn is(&self, other: &dyn Value) -> bool {
        other.as_any().downcast_ref() == Some(self)
    }
    fn as_any(&self) -> &dyn Any {
        self
    }
}

/// Encodes `value` and checks that all ways to encode give the same bytes.
#[track_caller]
pub fn written(value: &dyn Value, version: i16) -> Bytes {
    let bytes = value.to_bytes(version).expect("the version can carry it");
    let mut buf = b"before".to_vec();
    value.encode_into(version, &mut buf).expect("as above");
    assert_eq!(buf.strip_prefix(b"before"), Some(&bytes[..]), "version {version}");
    assert_eq!(value.to_segments(version).expect("as above").concat(), bytes, "version {version}");
    assert_eq!(value.encoded_len(version), Ok(bytes.len()), "version {version}");
    bytes
}
