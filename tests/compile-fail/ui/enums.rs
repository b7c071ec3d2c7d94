//! Enums over an integer.
#![allow(nonstandard_style, unused)]

mod std_default_attribute_on_variant {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[repr(i8)]
    pub enum Isolation {
        #[default]
        ReadUncommitted = 0,
        ReadCommitted = 1,
        #[kafka(fallback)]
        Other(i8),
    }
}

mod misplaced_std_default_attribute {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[default]
    pub struct Row {
        #[default]
        pub id: i32,
        #[default = 5]
        pub size: i32,
        #[default(-1)]
        #[kafka(versions = "1+")]
        pub epoch: i32,
        #[default = 7]
        #[kafka(default = 8)]
        pub count: i32,
    }

    #[derive(KafkaMessage)]
    #[default]
    pub struct Epoch(#[default] pub i32);

    #[derive(KafkaMessage)]
    #[repr(i8)]
    #[default(Read)]
    pub enum Isolation {
        Read = 0,
        #[kafka(fallback)]
        Other(#[default] i8),
    }
}

mod default_variant_that_is_not_0 {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[repr(i8)]
    enum Level {
        Low,
        #[default]
        High,
        #[kafka(fallback)]
        Other(i8),
    }

    #[derive(KafkaMessage)]
    #[repr(i8)]
    enum Acks {
        #[kafka(default)]
        All = -1,
        Leader = 1,
        #[kafka(fallback)]
        Other(i8),
    }
}

mod unsupported_repr {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[repr(u8)]
    pub enum State {
        Empty,
        #[kafka(fallback)]
        Other(u8),
    }
}

mod enum_of_strings {
    use kafka_wire::{KafkaMessage, KafkaString};

    #[derive(KafkaMessage)]
    pub enum Assignor {
        #[kafka(name = "range")]
        Range,
        #[kafka(name = "roundrobin")]
        RoundRobin,
        #[kafka(fallback)]
        Other(KafkaString),
    }
}

mod repr_u8_with_discriminants_above_127 {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[repr(u8)]
    pub enum Level {
        Low = 0,
        High = 200,
        Higher,
        #[kafka(fallback)]
        Other(u8),
    }
}

mod enum_with_tuple_variants {
    use kafka_wire::{KafkaMessage, KafkaString};

    #[derive(Debug, KafkaMessage)]
    pub enum Value {
        Int(i32),
        Text(KafkaString),
    }
}

mod repr_u8_above_127_without_fallback {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[repr(u8)]
    pub enum Level {
        Low = 0,
        High = 200,
    }
}

mod generic_enum {
    use std::marker::PhantomData;

    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[repr(i8)]
    pub enum State<T> {
        Empty = 0,
        #[kafka(fallback)]
        Other(T),
    }

    #[derive(KafkaMessage)]
    #[repr(i8)]
    pub enum Size<T> {
        Small = 0,
        #[kafka(fallback)]
        Other(i8),
        Marker(PhantomData<T>),
    }

    #[derive(KafkaMessage)]
    #[repr(i16)]
    pub enum Kind<const N: usize> {
        Debit = 0,
        #[kafka(fallback)]
        Other(i16),
    }
}

mod enum_with_two_fallbacks {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[repr(i8)]
    pub enum State {
        Empty,
        #[kafka(fallback)]
        Other(i8),
        #[kafka(fallback)]
        Unknown(i8),
    }
}

mod enum_without_fallback {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[repr(i8)]
    pub enum State {
        Empty,
        Full,
    }
}

mod enum_without_repr {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub enum State {
        Empty,
        #[kafka(fallback)]
        Other(i8),
    }
}

mod missing_repr_with_i32_fallback {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub enum State {
        Empty,
        #[kafka(fallback)]
        Other(i32),
    }
}

mod fallback_before_implicit_discriminants {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[repr(i8)]
    pub enum Level {
        #[kafka(fallback)]
        Other(i8),
        Low,
        High,
    }
}

mod fallback_type_differs_from_repr {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[repr(i8)]
    pub enum State {
        Empty,
        #[kafka(fallback)]
        Other(i32),
    }
}

mod fallback_that_borrows {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[repr(i8)]
    pub enum Borrowed<'a> {
        First = 1,
        #[kafka(fallback)]
        Other(&'a i8),
    }

    #[derive(KafkaMessage)]
    #[repr(i8)]
    pub enum Generic<T> {
        First = 1,
        #[kafka(fallback)]
        Other(T),
    }
}

mod unit_fallback_with_discriminant {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[repr(i8)]
    pub enum State {
        Empty = 0,
        #[kafka(fallback)]
        Unknown = -1,
    }

    #[derive(KafkaMessage)]
    #[repr(i8)]
    pub enum Size {
        #[kafka(fallback)]
        Unknown = -1,
        Small = 0,
        Large = 1,
    }
}

mod fallback_with_discriminant_instead_of_field {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[repr(i8)]
    pub enum State {
        Zero = 0,
        #[kafka(fallback)]
        Unknown = -1,
    }

    #[derive(KafkaMessage)]
    #[repr(i8)]
    pub enum Level {
        #[kafka(fallback)]
        Unknown = -1,
        Zero = 0,
        One = 1,
    }
}

mod fallback_with_explicit_discriminant {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[repr(i8)]
    pub enum State {
        Empty = 0,
        #[kafka(fallback)]
        Other(i8) = 9,
    }
}

mod fallback_between_explicit_and_implicit_discriminants {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[repr(i16)]
    pub enum Kind {
        A = 1,
        #[kafka(fallback)]
        Other(i16),
        B,
        C = 0,
    }
}

mod unit_fallback_as_first_variant {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[repr(i8)]
    pub enum State {
        #[kafka(fallback)]
        Unknown,
        Zero,
        One,
    }
}

mod fallback_without_field {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[repr(i8)]
    pub enum State {
        Empty,
        #[kafka(fallback)]
        Other,
    }
}

mod misspelled_fallback_on_unit_variant {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[repr(i8)]
    pub enum State {
        Up = 0,
        Down = 1,
        #[kafka(other)]
        Unknown,
    }

    #[derive(KafkaMessage)]
    #[repr(i8)]
    pub enum Mode {
        #[kafka(falback)]
        Unknown,
        Up = 1,
    }
}

mod missing_fallback_with_next_discriminant_unavailable {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[repr(i8)]
    pub enum State {
        Zero = 0,
        Other = 1,
        Unrecognized = -1,
    }

    #[derive(KafkaMessage)]
    #[repr(i8)]
    pub enum Level {
        Zero = 0,
        Max = 127,
    }
}

mod out_of_range_discriminants_in_attributes {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[repr(i8)]
    pub enum Kind {
        #[kafka(value = 300)]
        Debit,
        #[kafka(-129)]
        Credit,
        #[kafka("400")]
        Neither,
        #[kafka(fallback)]
        Other(i8),
    }

    #[derive(KafkaMessage)]
    pub enum Level {
        #[kafka(value = 300)]
        Low,
        #[kafka("40000")]
        High,
        #[kafka(fallback)]
        Other,
    }
}

mod enum_with_struct_variants {
    use kafka_wire::{KafkaMessage, KafkaString};

    #[derive(Debug, Clone, PartialEq, KafkaMessage)]
    pub enum Either {
        Signed { value: i32 },
        Text { note: KafkaString, length: i64 },
    }
}

mod two_malformed_fallbacks {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[repr(i8)]
    pub enum State {
        First = 1,
        #[kafka(fallback)]
        Other(i16),
        #[kafka(fallback)]
        More,
    }
}

mod enum_used_as_union {
    use kafka_wire::{KafkaMessage, KafkaString};

    #[derive(KafkaMessage)]
    pub enum Value {
        Text(KafkaString),
        Int(i64),
    }

    #[derive(KafkaMessage)]
    pub enum Mixed {
        Text(KafkaString),
        Int(i64),
        Flag(bool),
        Ratio(f64),
    }

    #[derive(KafkaMessage)]
    pub enum Number {
        Int(i64),
        Ratio(f64),
    }
}

mod unmarked_fallback_with_wrong_type {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[repr(i8)]
    pub enum Wider {
        Low,
        Other(i16),
    }

    #[derive(KafkaMessage)]
    pub enum Unsigned {
        Low,
        Other(u8),
    }
}

mod expression_as_discriminant {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[repr(i8)]
    pub enum State {
        Empty = 1 + 1,
        #[kafka(fallback)]
        Other(i8),
    }
}

mod non_fallback_variant_with_fields {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[repr(i8)]
    pub enum State {
        Empty,
        Full(i32),
        Open { count: i32 },
        #[kafka(fallback)]
        Other(i8),
    }
}

fn main() {}
