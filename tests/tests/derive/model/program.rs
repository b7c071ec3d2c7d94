//! Checks the cases on standard input. The test appends the structs and `CHECKS`.

use std::fmt::Debug;
use std::time::Duration;

use kafka_wire::{Adapter, Each, KafkaMessage, KafkaMessageOwned, Millis};

/// A line `message|version|direction|value|bytes`. The value and the bytes are numbers, or `refused`.
#[derive(Debug)]
struct Case<'l> {
    version: i16,
    direction: &'l str,
    value: &'l str,
    bytes: &'l str,
}

fn main() {
    for line in std::io::stdin().lines().map(Result::unwrap) {
        let [message, version, direction, value, bytes] = *line.split('|').collect::<Vec<_>>()
        else {
            panic!("{line}");
        };
        let case = Case { version: version.parse().unwrap(), direction, value, bytes };
        CHECKS[message.parse::<usize>().unwrap()](&case);
    }
}

fn check<M: KafkaMessageOwned + Make + Debug + PartialEq>(case: &Case) {
    let value = (case.value != "refused").then(|| M::make(&mut numbers(case.value)));
    let bytes = (case.bytes != "refused")
        .then(|| numbers(case.bytes).map(|it| it as u8).collect::<Vec<_>>());

    if case.direction == "encode" {
        let encoded = value.as_ref().unwrap().to_bytes(case.version);
        assert_eq!(
            encoded.as_deref().ok(),
            bytes.as_deref(),
            "{value:?} gives {encoded:?} in {case:?}"
        );
    } else {
        let decoded = M::from_slice(&bytes.unwrap(), case.version);
        assert_eq!(decoded.as_ref().ok(), value.as_ref(), "{decoded:?} in {case:?}");
    }
}

type Numbers = std::vec::IntoIter<i64>;

fn numbers(text: &str) -> Numbers {
    text.split_whitespace().map(|number| number.parse().unwrap()).collect::<Vec<_>>().into_iter()
}

/// Makes a value from what `Value::numbers` of the test has written.
trait Make {
    fn make(numbers: &mut Numbers) -> Self;
}

macro_rules! integers {
    ($($ty:ty)+) => {$(
        impl Make for $ty {
            fn make(numbers: &mut Numbers) -> Self {
                numbers.next().unwrap().try_into().unwrap()
            }
        }
    )+};
}

integers!(u8 i8 i16 i32 i64 u64);

impl Make for Duration {
    fn make(numbers: &mut Numbers) -> Self {
        Self::from_millis(Make::make(numbers))
    }
}

impl Make for String {
    fn make(numbers: &mut Numbers) -> Self {
        Self::from_utf8(Make::make(numbers)).unwrap()
    }
}

impl<T: Make> Make for Option<T> {
    fn make(numbers: &mut Numbers) -> Self {
        (u8::make(numbers) == 1).then(|| T::make(numbers))
    }
}

impl<T: Make> Make for Vec<T> {
    fn make(numbers: &mut Numbers) -> Self {
        (0..u64::make(numbers)).map(|_| T::make(numbers)).collect()
    }
}

/// Reverses a text, and refuses `no` on the wire.
struct Reversed;

impl Adapter<String> for Reversed {
    type Wire = String;

    fn to_wire(text: &String) -> Result<String, &'static str> {
        Some(text.chars().rev().collect()).filter(|wire| wire != "no").ok_or("no")
    }
    fn from_wire(wire: String) -> Result<String, &'static str> {
        (wire != "no").then(|| wire.chars().rev().collect()).ok_or("no")
    }
    fn placeholder() -> String {
        "?".to_owned()
    }
}
