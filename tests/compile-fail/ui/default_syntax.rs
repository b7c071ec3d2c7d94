//! Defaults in another notation.
#![allow(nonstandard_style, unused)]

mod arithmetic_expression {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Limits {
        #[kafka(default = 1024 * 1024)]
        pub bytes: i32,
        #[kafka(default = 2 * (1 << 4) - 1)]
        pub mask: i16,
        #[kafka(default = 16 * 16)]
        pub too_large: i8,
    }
}

mod default_without_value {
    use kafka_wire::{KafkaMessage, KafkaString};

    #[derive(Debug, KafkaMessage)]
    pub struct Flags {
        #[kafka(default)] pub text: KafkaString,
        #[kafka(default)] pub items: Vec<i32>,
    }
}

mod unsupported_rust_value_syntax {
    use bytes::Bytes;
    use kafka_wire::{KafkaMessage, KafkaString};

    #[derive(KafkaMessage)]
    pub struct Row {
        #[kafka(default = b"abc")]
        pub bytes: Bytes,
        #[kafka(default = [1, 2])]
        pub array: Vec<i32>,
        #[kafka(default = -NaN)]
        pub float: f64,
        #[kafka(default = "x".into())]
        pub text: KafkaString,
        #[kafka(default = Some("x"))]
        pub note: Option<KafkaString>,
    }
}

mod expression_instead_of_literal {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Row {
        #[kafka(default = i32::MAX)]
        pub first: i32,
        #[kafka(default = 1 + 1)]
        pub second: i32,
        #[kafka(default = MAX)]
        pub third: i32,
        #[kafka(default = "5".len())]
        pub fourth: i32,
        #[kafka(default = 1 as i32, ignorable)]
        pub fifth: i32,
    }
}

mod empty_default_on_integer {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Row {
        #[kafka(default = empty)]
        pub first: i32,
    }
}

mod out_of_range_literal_from_macro {
    use kafka_wire::KafkaMessage;

    macro_rules! row {
        ($name:ident, $default:literal) => {
            #[derive(KafkaMessage)]
            pub struct $name {
                #[kafka(default = $default)]
                pub count: i8,
            }
        };
    }

    row!(Row, 300);
}

mod default_wrapped_in_some {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none")]
    pub struct Ledger {
        #[kafka(default = Some(1))]
        pub count: Option<i32>,
        #[kafka(default = Some("x"))]
        pub text: Option<String>,
        #[kafka(default = Some(vec![]))]
        pub all: Option<Vec<i32>>,
        #[kafka(default = Some(true))]
        pub flag: bool,
        #[kafka(default = Option::Some(COUNT))]
        pub constant: i32,
    }
}

mod rust_spelling_of_null_or_empty {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Row {
        #[kafka(default = None)]
        pub first: Option<String>,
        #[kafka(default = Vec::new())]
        pub second: Option<String>,
        #[kafka(default = NULL)]
        pub third: Option<String>,
        #[kafka(default = Default::default())]
        pub fourth: bool,
    }
}

mod uppercase_radix_prefix {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-1", flexible = "0+")]
    pub struct Row {
        #[kafka(default = 0X10)]
        pub first: i32,
        #[kafka(default = -0B1)]
        pub second: i32,
        #[kafka(tagged = 0X0)]
        pub third: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(metadata, api_key = 0X10, versions = "0-1", flexible = "1+")]
    pub struct Ledger {
        pub count: i32,
    }
}

mod with_a_leading_zero {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-1", flexible = "1+")]
    pub struct Ledger {
        #[kafka(default = 010)]
        pub count: i32,
        #[kafka(default = -017)]
        pub page: i8,
        #[kafka(default = 08)]
        pub line: i64,
    }
}

mod with_a_plus_sign {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-1", flexible = "1+")]
    pub struct Ledger {
        #[kafka(default = +1)]
        pub count: i32,
    }
}

mod negative_hex_literal {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Row {
        #[kafka(default = -0x5)]
        pub first: i32,
    }
}

mod literal_with_type_suffix {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Row {
        #[kafka(default = 5i32)]
        pub first: i32,
        #[kafka(default = 5u8)]
        pub second: i32,
        #[kafka(default = 0.5f64)]
        pub third: i32,
    }
}

mod constant_without_a_path {
    const NO_LEADER: i32 = -1;

    #[derive(kafka_wire::KafkaMessage)]
    pub struct Partition {
        #[kafka(default = NO_LEADER)]
        pub leader: i32,
    }
}

fn main() {}
