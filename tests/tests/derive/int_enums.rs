//! Tests the conversions of enums over an integer.

use kafka_wire::*;

#[derive(Debug, PartialEq, KafkaMessage)]
#[repr(i8)]
enum Level {
    Low = -1,
    High = 1,
    #[kafka(fallback)]
    Other(i8),
}

#[test]
fn every_i8_round_trips_through_the_enum() {
    use kafka_wire::int_enum::IntEnum;

    assert_eq!([-1, 0, 1].map(Level::from_number), [Level::Low, Level::Other(0), Level::High]);
    assert!((i8::MIN..=i8::MAX).all(|number| Level::from_number(number).to_number() == number));
}

#[test]
fn user_conversions_do_not_collide_with_derived_ones() {
    trait Numbered {
        fn to_number(&self) -> i8 {
            9
        }
    }
    impl Numbered for Level {}

    assert_eq!(Level::from(5).to_number(), 9);
}

impl From<i8> for Level {
    fn from(number: i8) -> Self {
        Self::Other(number)
    }
}
