//! Tests defaults that name a variant or a constant.

use kafka_wire::{Adapter, DefaultValue, ErrorCode, KafkaMessage};

#[derive(Debug, PartialEq, KafkaMessage)]
#[repr(u32)]
enum State {
    Empty,
    Stable = 4_000_000_000,
    #[kafka(fallback)]
    Other(u32),
}

#[derive(Debug, PartialEq, KafkaMessage)]
struct BrokerId(i32);

const NO_LEADER: BrokerId = BrokerId(-1);

#[derive(Debug, PartialEq, KafkaMessage)]
#[kafka(data, versions = "0-1", flexible = "1+")]
struct Status<'a, T> {
    #[kafka(default = ErrorCode::NONE)]
    error_code: ErrorCode,
    #[kafka(versions = "1+", default = State::Stable)]
    state: State,
    #[kafka(versions = "1+", tagged = 0, default = self::NO_LEADER)]
    leader: BrokerId,
    name: &'a str,
    extra: T,
}

#[test]
fn schema_stores_the_numeric_value_of_a_named_default() {
    let fields = Status::<i8>::SCHEMA.root.fields.iter().take(3);
    let defaults: Vec<_> = fields.map(|field| field.default).collect();
    assert_eq!(defaults, [0, 4_000_000_000, -1].map(DefaultValue::Int));
}

#[test]
fn variants_and_constants_behave_like_literal_defaults() {
    let status = Status::<i8>::default();
    assert_eq!((&status.state, &status.leader), (&State::Stable, &NO_LEADER));
    assert_eq!(Status::from_slice(b"\0\0\0\0\0", 0).as_ref().ok(), Some(&status));
    assert_eq!(status.to_bytes(1).expect("bytes"), &b"\0\0\xee\x6b\x28\0\x01\0\0"[..]); // no tag
    assert!(Status { state: State::Empty, ..status }.to_bytes(0).is_err());
}

const NO_EPOCH: i32 = -1;

#[test]
fn integer_field_accepts_a_constant_as_its_default() {
    #[derive(Debug, PartialEq, KafkaMessage)]
    #[kafka(data, versions = "0-1", flexible = "1+")]
    struct Position {
        #[kafka(versions = "1+", tagged = 0, default = self::NO_EPOCH)]
        epoch: i32,
        #[kafka(versions = "1+", default = u32::MAX)]
        limit: u32,
    }

    let position = Position { epoch: -1, limit: u32::MAX };
    assert_eq!(Position::from_slice(b"", 0).as_ref().ok(), Some(&position));
    assert_eq!(position.to_bytes(1).expect("bytes"), &b"\xff\xff\xff\xff\0"[..]); // no tag
    assert_eq!(Position::SCHEMA.root.fields[0].default, DefaultValue::Int(-1));
}

const UNLIMITED: f64 = f64::MAX;
const UNKNOWN: f64 = f64::NAN;

struct Identity;

impl<T: Copy + Default> Adapter<T> for Identity {
    type Wire = T;

    fn to_wire(value: &T) -> Result<T, &'static str> {
        Ok(*value)
    }

    fn from_wire(wire: T) -> Result<T, &'static str> {
        Ok(wire)
    }

    fn placeholder() -> T {
        T::default()
    }
}

#[test]
fn constant_keeps_its_value_with_an_adapter() {
    #[derive(Debug, PartialEq, KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "0+")]
    struct Quota<T> {
        #[kafka(with = Identity, none = self::UNLIMITED)]
        limit: Option<f64>,
        #[kafka(with = Identity, none = self::UNKNOWN)]
        usage: Option<f64>,
        #[kafka(with = Identity, tagged = 0, default = std::f64::consts::LN_2)]
        decay: f64,
        #[kafka(with = Identity, tagged = 1, default = self::NO_EPOCH)]
        epoch: i32,
        #[kafka(with = Identity, tagged = 2, none = i64::MAX)]
        expiry: Option<i64>,
        extra: T,
    }

    let decay = std::f64::consts::LN_2;
    let quota = Quota { limit: None, usage: None, decay, epoch: -1, expiry: None, extra: 0_i8 };
    let bytes = [&f64::MAX.to_be_bytes()[..], &f64::NAN.to_be_bytes(), b"\0\0"].concat();
    assert_eq!(quota.to_bytes(0).expect("bytes"), bytes);
    assert_eq!(Quota::from_slice(&bytes, 0), Ok(quota));
    assert_eq!(Quota::<i8>::SCHEMA.root.fields[4].default, DefaultValue::Int(i64::MAX));
}
