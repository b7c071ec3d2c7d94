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

mod null_in_quotes_of_an_array {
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

mod null_in_quotes_where_null_is_not_always_legal {
    use kafka_wire::KafkaMessage;

    #[derive(Debug, KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Members {
        #[kafka(nullable = "2+", default = "null")]
        pub ids: Option<Vec<i32>>,
    }
}

mod null_of_a_wrong_type {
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

mod null_where_it_is_not_always_legal {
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

mod of_a_bool {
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

mod of_a_box_of_text {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Ledger {
        #[kafka(default = "x")]
        pub text: Box<str>,
        #[kafka(default = -1)]
        pub count: Box<i32>,
    }
}

mod of_a_float64 {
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

mod of_a_string {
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

mod of_a_uint16 {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Row {
        #[kafka(default = -1)]
        pub first: u16,
        #[kafka(default = 65536)]
        pub second: u16,
    }
}

mod of_a_uint32 {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Row {
        #[kafka(default = -1)]
        pub first: u32,
        #[kafka(default = 4294967296)]
        pub second: u32,
    }
}

mod of_a_uuid {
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

mod of_an_array {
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

mod of_an_int16 {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Row {
        #[kafka(default = 32768)]
        pub first: i16,
        #[kafka(default = 0xffff)]
        pub second: i16,
    }
}

mod of_an_int32 {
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

mod of_an_int64 {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Row {
        #[kafka(default = 9223372036854775808)]
        pub first: i64,
        #[kafka(default = 0xffff_ffff_ffff_ffff_ffff_ffff_ffff_ffff_ff)]
        pub second: i64,
    }
}

mod of_an_int8 {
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

mod of_an_integer_that_kafka_lacks {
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

mod of_bytes {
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

mod of_code_for_a_type_of_ones_own {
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

mod of_records {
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
