//! Defaults that do not fit their field.
#![allow(nonstandard_style, unused)]

mod null_in_quotes {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-1", flexible = "1+")]
    pub struct Ledger {
        #[kafka(default = "null")]
        pub note: Option<String>,
        #[kafka(default = "null")]
        pub name: String,
    }
}

mod quoted_null_on_array_or_bytes {
    use bytes::Bytes;
    use kafka_wire::{KafkaMessage, KafkaString};

    #[derive(KafkaMessage)]
    pub struct Row {
        #[kafka(default = "null")]
        pub topics: Option<Vec<KafkaString>>,
        #[kafka(default = "null")]
        pub metadata: Option<Bytes>,
        #[kafka(default = "null", nullable = "1+")]
        pub protocols: Option<Vec<KafkaString>>,
    }
}

mod quoted_null_on_partly_nullable_field {
    use kafka_wire::KafkaMessage;

    #[derive(Debug, KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Members {
        #[kafka(nullable = "2+", default = "null")]
        pub ids: Option<Vec<i32>>,
    }
}

mod null_default_on_unsupported_type {
    use std::collections::HashSet;

    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Row<'a> {
        #[kafka(default = null)]
        pub count: u64,
        #[kafka(default = null)]
        pub small: Option<u64>,
        #[kafka(default = null)]
        pub boxed: Box<u64>,
        #[kafka(default = null)]
        pub set: HashSet<i32>,
        #[kafka(default = null)]
        pub text: &'a String,
    }
}

mod misspelled_null_on_partly_nullable_field {
    use kafka_wire::{KafkaMessage, KafkaString};

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-2", flexible = "2+")]
    pub struct GroupMember {
        #[kafka(nullable = "1+", default = None)]
        pub none: Option<KafkaString>,
        #[kafka(nullable = "1+", default = NULL)]
        pub capitals: Option<KafkaString>,
        #[kafka(nullable = "1+", default = nil)]
        pub nil: Option<KafkaString>,
        #[kafka(nullable = "1+", default = Option::None)]
        pub path: Option<KafkaString>,
        #[kafka(nullable = "1+", default = Some(null))]
        pub in_some: Option<KafkaString>,
        #[kafka(nullable = "1+", default = "null")]
        pub in_quotes: Option<KafkaString>,
        #[kafka(nullable_versions = "1+", default = None)]
        pub misspelled: Option<KafkaString>,
        #[kafka(nullableVersions = "1+", default = null)]
        pub of_json: Option<KafkaString>,
        #[kafka("nullableVersions": "1+", "default": "null")]
        pub json: Option<KafkaString>,
        #[kafka("nullableVersions": "0+", "default": "null")]
        pub json_everywhere: Option<KafkaString>,
        #[kafka(nullable = "2+", default(None))]
        pub list: Option<Vec<i32>>,
        #[kafka(nullable = "1+", default: None)]
        pub colon: Option<KafkaString>,
        #[kafka(versions = "1+", nullable = "1+", default = None)]
        pub everywhere: Option<KafkaString>,
        #[kafka(nullable = "none", default = None)]
        pub never: Option<KafkaString>,
    }
}

mod invalid_bool_default {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Row {
        #[kafka(default = 1)]
        pub first: bool,
        #[kafka(default = "true")]
        pub second: bool,
        #[kafka(default = maybe)]
        pub third: bool,
        #[kafka(default = 0.5)]
        pub fourth: bool,
    }
}

mod default_on_boxed_str_or_integer {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Ledger {
        #[kafka(default = "x")]
        pub text: Box<str>,
        #[kafka(default = -1)]
        pub count: Box<i32>,
    }
}

mod invalid_float64_default {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Row {
        #[kafka(default = "0.5")]
        pub first: f64,
        #[kafka(default = 1e400)]
        pub second: f64,
        #[kafka(default = nan)]
        pub third: f64,
        #[kafka(default = f64::INFINITY)]
        pub fourth: f64,
        #[kafka(default = true)]
        pub fifth: f64,
    }
}

mod invalid_string_default {
    use kafka_wire::{KafkaMessage, KafkaString};

    #[derive(KafkaMessage)]
    pub struct Row {
        #[kafka(default = 5)]
        pub first: KafkaString,
        #[kafka(default = 'x')]
        pub second: KafkaString,
        #[kafka(default = b"x")]
        pub third: KafkaString,
    }
}

mod uint16_default_out_of_range {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Row {
        #[kafka(default = -1)]
        pub first: u16,
        #[kafka(default = 65536)]
        pub second: u16,
    }
}

mod uint32_default_out_of_range {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Row {
        #[kafka(default = -1)]
        pub first: u32,
        #[kafka(default = 4294967296)]
        pub second: u32,
    }
}

mod invalid_uuid_default {
    use kafka_wire::KafkaMessage;
    use uuid::Uuid;

    #[derive(KafkaMessage)]
    pub struct Row {
        #[kafka(default = "AAAA")]
        pub short: Uuid,
        #[kafka(default = "01234567-89ab-cdef-fedc-ba9876543210")]
        pub in_hex: Uuid,
        #[kafka(default = "ASNFZ4mrze/+3LqYdlQyEA")]
        pub in_another_base64: Uuid,
        #[kafka(default = "AAECAwQFBgcICQoLDA0ODxAR")]
        pub long: Uuid,
        #[kafka(default = 0)]
        pub number: Uuid,
    }
}

mod invalid_array_default {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Row {
        #[kafka(default = "[]")]
        pub first: Vec<i32>,
        #[kafka(default = [])]
        pub second: Vec<i32>,
        #[kafka(default = vec![1])]
        pub third: Vec<i32>,
    }
}

mod int16_default_out_of_range {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Row {
        #[kafka(default = 32768)]
        pub first: i16,
        #[kafka(default = 0xffff)]
        pub second: i16,
    }
}

mod invalid_int32_default {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Row {
        #[kafka(default = 2147483648)]
        pub first: i32,
        #[kafka(default = 1.0)]
        pub second: i32,
        #[kafka(default = "5")]
        pub third: i32,
        #[kafka(default = 1e3)]
        pub fourth: i32,
        #[kafka(default = true)]
        pub fifth: i32,
    }
}

mod int64_default_out_of_range {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Row {
        #[kafka(default = 9223372036854775808)]
        pub first: i64,
        #[kafka(default = 0xffff_ffff_ffff_ffff_ffff_ffff_ffff_ffff_ff)]
        pub second: i64,
    }
}

mod int8_default_out_of_range {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Row {
        #[kafka(default = 128)]
        pub first: i8,
        #[kafka(default = -129)]
        pub second: i8,
        #[kafka(default = 0x80)]
        pub third: i8,
    }
}

mod default_on_unsupported_integer_type {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Entry {
        #[kafka(default = -1)]
        pub count: usize,
        #[kafka(default = 200)]
        pub code: u8,
        #[kafka(default = true)]
        pub is_open: u8,
    }
}

mod invalid_bytes_default {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Row {
        #[kafka(default = "AAAA")]
        pub first: Vec<u8>,
        #[kafka(default = [])]
        pub second: Vec<u8>,
        #[kafka(default = b"x")]
        pub third: Vec<u8>,
    }
}

mod expression_default_on_custom_or_built_in_type {
    use kafka_wire::{ErrorCode, KafkaMessage, KafkaString};

    #[derive(KafkaMessage)]
    pub struct BrokerId(i32);

    #[derive(KafkaMessage)]
    pub struct Inner {
        pub count: i32,
    }

    #[derive(KafkaMessage)]
    #[repr(i8)]
    pub enum Level {
        L,
        #[kafka(fallback)]
        Other(i8),
    }

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none")]
    pub struct Broker {
        #[kafka(default = BrokerId(3))]
        pub id: BrokerId,
        #[kafka(default = BrokerId::new(-3))]
        pub next: BrokerId,
        #[kafka(default = Level::L)]
        pub level: Level,
        #[kafka(default = ErrorCode::NONE)]
        pub error: ErrorCode,
        #[kafka(default = Inner { count: 1 })]
        pub inner: Inner,
        #[kafka(default = Inner::default())]
        pub other: Inner,
        #[kafka(default = none)]
        pub rack: Option<KafkaString>,
        #[kafka(default = EMPTY)]
        pub zone: KafkaString,
        #[kafka(default = b"x")]
        pub host: KafkaString,
        #[kafka(default = format!("x"))]
        pub name: KafkaString,
        #[kafka(default = i32::from(3u8))]
        pub port: i32,
        #[kafka(default = if true { 1 } else { 2 })]
        pub side: i32,
        #[kafka(default = -infinity)]
        pub load: f64,
    }
}

mod invalid_records_default {
    use kafka_wire::{KafkaMessage, Records};

    #[derive(KafkaMessage)]
    pub struct Row {
        #[kafka(default = "x")]
        pub first: Records,
        #[kafka(default = 0)]
        pub second: Records,
    }
}

mod constant_for_a_string {
    use kafka_wire::{KafkaMessage, KafkaString};

    pub const NO_RACK: &str = "none";

    #[derive(KafkaMessage)]
    pub struct Node {
        #[kafka(default = self::NO_RACK)]
        pub rack: KafkaString,
    }
}

fn main() {}
