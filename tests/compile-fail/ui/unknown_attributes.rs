//! Keys that do not exist.
#![allow(nonstandard_style, unused)]

mod entity_misspelled_by_a_letter {
    use kafka_wire::{KafkaMessage, KafkaString};

    #[derive(KafkaMessage)]
    pub struct Node {
        #[kafka(entity = "topicNam")]
        pub name: KafkaString,
        #[kafka(entity = "trasactionalId")]
        pub id: KafkaString,
        #[kafka(entity = "topicName, groupId")]
        pub both: KafkaString,
        #[kafka(entity = ["topicName"])]
        pub one: KafkaString,
        #[kafka(entity = ["topicName", "groupId"])]
        pub two: KafkaString,
    }
}

mod separate_min_and_max_version_attributes {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, min_version = 0, max_version = 3, flexible = "2+")]
    pub struct Ledger {
        #[kafka(from = 1, to = 2)]
        pub first: i32,
        #[kafka(added = "1", removed = "3")]
        pub second: i32,
    }
}

mod flatten {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Common {
        pub index: i32,
    }

    #[derive(KafkaMessage)]
    pub struct Partition {
        #[kafka(flatten)]
        pub common: Common,
    }
}

mod json_keys_without_attribute_equivalent {
    use bytes::Bytes;
    use kafka_wire::{KafkaMessage, KafkaString};

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+", deprecatedVersions = "0")]
    pub struct Ledger {
        #[kafka(type = "int32")]
        pub count: i32,
        #[kafka(zeroCopy)]
        pub payload: Bytes,
        #[kafka(about = "where it came from")]
        pub origin: KafkaString,
    }
}

mod kind_as_a_value {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(kind = "data", versions = "0-1", flexible = "1+")]
    pub struct Ledger {
        pub count: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(message(data), versions = "0-1", flexible = "1+")]
    pub struct Page {
        pub count: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(type = "response", api_key = 900, versions = "0-1", flexible = "1+")]
    pub struct CountResponse {
        pub count: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(type = "coordinator-value", api_key = 3, versions = "0-1", flexible = "1+")]
    pub struct CountValue {
        pub count: i32,
    }
}

mod kind_repeated_as_json_type_key {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, type = "data", versions = "0", flexible = "none")]
    pub struct Page {
        pub count: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka("type": "data", data, versions = "0", flexible = "none")]
    pub struct Ledger {
        pub count: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(kind = data, versions = "0", flexible = "none")]
    pub struct Book {
        pub count: i32,
    }
}

mod misspelled_attribute {
    use kafka_wire::{KafkaMessage, KafkaString};

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(taged = 0, versions = "2+")]
        pub count: i32,
        #[kafka(default = null, nulable = "1+")]
        pub note: Option<KafkaString>,
        #[kafka(ignoreable)]
        pub page: i32,
        #[kafka(VERSIONS = "1+")]
        pub epoch: i32,
    }
}

mod misspelt_kind {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(metdata, api_key = 3, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        pub count: i32,
    }
}

mod synonyms_of_attribute_names {
    use kafka_wire::{KafkaMessage, KafkaString};

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 900, valid = "0", flexible = "none", response_type = PingResponse)]
    pub struct PingRequest {
        #[kafka(default_value = 3)]
        pub count: i32,
        #[kafka(default_values = 3)]
        pub size: i32,
        #[kafka(def = "x", added = "2+")]
        pub name: KafkaString,
    }

    #[derive(KafkaMessage)]
    #[kafka(rsp, api_key = 900, versions = "0", flexible = "none")]
    pub struct PingResponse {}

    #[derive(KafkaMessage)]
    #[kafka(metadata_record, api_key = 900, versions = "0", flexible = "none")]
    pub struct PingRecord {}

    #[derive(KafkaMessage)]
    #[kafka(key, api_key = 900, versions = "0", flexible = "none")]
    pub struct PingKey {}

    #[derive(KafkaMessage)]
    #[kafka(value, api_key = 900, versions = "0", flexible = "none")]
    pub struct PingValue {}

    #[derive(KafkaMessage)]
    #[kafka(RequestHeader, versions = "0", flexible = "none")]
    pub struct PingHeader {}
}

mod repr_inside_kafka_attribute {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(repr = i8)]
    pub enum State {
        Empty,
        Full,
        #[kafka(fallback)]
        Other(i8),
    }

    #[derive(KafkaMessage)]
    #[kafka(repr(C), data, versions = "0", flexible = "none")]
    pub struct Ledger {
        pub count: i32,
    }
}

mod conversion_attributes_from_other_derives {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Timeouts {
        #[kafka(as = "i32")]
        pub session: std::time::Duration,
        #[kafka(try_from = i32)]
        pub rebalance: std::time::Duration,
        #[kafka(map = |millis: u64| std::time::Duration::from_millis(millis))]
        pub poll: std::time::Duration,
        #[kafka(ignore)]
        pub hits: i32,
    }
}

mod unknown_attribute {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(colour = 3)]
        pub count: i32,
    }
}

mod versions_combined_with_since_or_until {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-5", min_version = 2, flexible = "none")]
    pub struct Ledger {
        #[kafka(versions = "1+", removed = 4)]
        pub first: i32,
        #[kafka(until = 4, versions = "2+")]
        pub second: i32,
        #[kafka(versions = "2+", since = 2)]
        pub third: i32,
        #[kafka(since = 1, versions = "0+", until = 3)]
        pub fourth: i32,
    }
}

mod since_or_until_instead_of_versions {
    use kafka_wire::{KafkaMessage, KafkaString};

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(since = 1)]
        pub first: i32,
        #[kafka(until = "2")]
        pub second: i32,
        #[kafka(removed = "2")]
        pub third: i32,
        #[kafka(compact)]
        pub fourth: KafkaString,
    }

    #[derive(KafkaMessage)]
    #[kafka(since = 1)]
    pub struct Row {
        pub first: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(data, since = 1, flexible = "none")]
    pub struct Book {
        pub first: i32,
    }
}

mod unsupported_encoding_attributes {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Delta {
        #[kafka(varint)]
        pub offset: i32,
        #[kafka(serialize_with = "millis")]
        pub timeout: i64,
    }
}

mod attributes_from_other_crates {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-5", flexible_since = 2)]
    pub struct Ledger {
        #[kafka(min_version = 1)]
        pub first: i32,
        #[kafka(max_version = 3)]
        pub second: i32,
        #[kafka(min_version = 1, max_version = 3)]
        pub third: i32,
        #[kafka(first_version = FIRST)]
        pub fourth: i32,
        #[kafka(compact = false)]
        pub fifth: String,
        #[kafka(skip_serializing_if = "Option::is_none")]
        pub sixth: Option<String>,
    }
}

fn main() {}
