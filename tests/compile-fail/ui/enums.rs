//! Enums over an integer.
#![allow(nonstandard_style, unused)]

mod default_marked_as_in_std {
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

mod default_marked_outside_of_an_enum {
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

mod enum_of_another_integer {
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

mod enum_of_unsigned_bytes {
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

mod enum_of_values {
    use kafka_wire::{KafkaMessage, KafkaString};

    #[derive(Debug, KafkaMessage)]
    pub enum Value {
        Int(i32),
        Text(KafkaString),
    }
}

mod enum_wider_than_its_integer {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[repr(u8)]
    pub enum Level {
        Low = 0,
        High = 200,
    }
}

mod enum_with_parameters {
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

mod enum_without_the_repr_of_its_fallback {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub enum State {
        Empty,
        #[kafka(fallback)]
        Other(i32),
    }
}

mod fallback_before_uncounted_variants {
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

mod fallback_of_another_type {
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

mod fallback_that_holds_nothing {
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

mod fallback_with_a_number_and_no_value {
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

mod fallback_with_a_number_of_its_own {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[repr(i8)]
    pub enum State {
        Empty = 0,
        #[kafka(fallback)]
        Other(i8) = 9,
    }
}

mod fallback_with_no_free_number_after_all {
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

mod fallback_without_a_value_before_others {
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

mod fallback_without_number {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[repr(i8)]
    pub enum State {
        Empty,
        #[kafka(fallback)]
        Other,
    }
}

mod misspelt_fallback_without_a_number {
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

mod no_free_number_at_the_end {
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

mod numbers_that_do_not_fit {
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

mod on_enum_with_data {
    use kafka_wire::{KafkaMessage, KafkaString};

    #[derive(Debug, Clone, PartialEq, KafkaMessage)]
    pub enum Either {
        Signed { value: i32 },
        Text { note: KafkaString, length: i64 },
    }
}

mod second_fallback_of_another_form {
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

mod union_of_numbers {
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

mod unmarked_fallback_of_another_type {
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

mod variant_numbered_by_code {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[repr(i8)]
    pub enum State {
        Empty = 1 + 1,
        #[kafka(fallback)]
        Other(i8),
    }
}

mod variant_that_holds_a_value {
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
