// The start of the program that `two_paths.rs` writes.

use std::fmt::Debug;
use std::sync::Arc;

use kafka_wire::values::{Values, assert_round_trip};
use kafka_wire::{Adapter, Codec, KafkaMessage, KafkaString, LazyArray};

#[path = "custom_codecs/types.rs"]
mod types;

use types::{Careless, Name};

#[derive(Debug, Clone)]
struct Odd(i16);

/// Refuses one number while it decodes, and one text while it encodes.
struct Picky;

impl Adapter<Odd> for Picky {
    type Wire = i16;

    fn to_wire(value: &Odd) -> Result<i16, &'static str> {
        Ok(value.0)
    }
    fn from_wire(number: i16) -> Result<Odd, &'static str> {
        if number == i16::MIN { Err("the least number") } else { Ok(Odd(number)) }
    }
    fn placeholder() -> Odd {
        Odd(1)
    }
}

impl Adapter<Arc<str>> for Picky {
    type Wire = Name;

    fn to_wire(text: &Arc<str>) -> Result<Name, &'static str> {
        if text.contains('\x01') { Err("a control") } else { Ok(Name(Careless(text.to_string()))) }
    }
    fn from_wire(name: Name) -> Result<Arc<str>, &'static str> {
        Ok(name.0.0.into())
    }
    fn placeholder() -> Arc<str> {
        "".into()
    }
}

trait Message: KafkaMessage + Codec<'static> + Debug {}
impl<M: KafkaMessage + Codec<'static> + Debug> Message for M {}

/// The value or the error, and the value's bytes or errors in every version.
fn outcome<M: Message>(bytes: &'static [u8], version: i16) -> String {
    let message = M::from_slice(bytes, version);
    let again = |message: &M| {
        let versions = M::SCHEMA.versions.iter();
        versions.map(|to| (message.to_bytes(to), message.encoded_len(to))).collect::<Vec<_>>()
    };
    format!("{message:?} {:?}", message.as_ref().map(again))
}

fn compare<A: Message, B: Message, C: Message>() {
    // The schema writes these bytes without any codec, so the three cannot agree on a mistake.
    assert_round_trip::<A>();

    let mut values = Values::new(1);
    for version in A::SCHEMA.versions.iter() {
        let samples =
            std::iter::repeat_with(|| values.bytes(A::SCHEMA, version).expect("a version"));
        for good in samples.filter(|bytes| bytes.len() < 400).take(10) {
            let mut inputs = vec![good.clone()];
            for at in (0..good.len()).step_by(good.len() / 8 + 1) {
                inputs.push(good[..at].to_vec());
                inputs.push([&good[..at], &[[0, 1, 0xff][at % 3]], &good[at + 1..]].concat());
            }

            for bytes in inputs {
                let bytes = &*bytes.leak();
                let expected = outcome::<A>(bytes, version);
                assert_eq!(outcome::<B>(bytes, version), expected, "{bytes:02x?} in {version}");
                assert_eq!(outcome::<C>(bytes, version), expected, "{bytes:02x?} in {version}");
            }
        }
    }
}
