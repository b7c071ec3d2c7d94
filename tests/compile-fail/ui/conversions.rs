//! The keys `none`, `optional`, `with` and `skip`, and `nullable = empty`.
#![allow(nonstandard_style, unused)]

mod optional_without_an_option {
    #[derive(kafka_wire::KafkaMessage)]
    pub struct Position {
        #[kafka(optional)]
        pub epoch: i32,
    }
}

mod optional_with_a_value {
    #[derive(kafka_wire::KafkaMessage)]
    pub struct Position {
        #[kafka(optional = true)]
        pub rack: Option<String>,
    }
}

mod option_without_optional_attribute {
    #[derive(kafka_wire::KafkaMessage)]
    pub struct Position {
        pub epoch: Option<i32>,
        pub rack: Option<Option<String>>,
    }
}

mod null_in_an_optional_field {
    #[derive(kafka_wire::KafkaMessage)]
    pub struct Position {
        #[kafka(optional, nullable = "0+")]
        pub rack: Option<String>,
        #[kafka(optional, default = null)]
        pub host: Option<String>,
        #[kafka(optional)]
        pub epoch: Option<Option<i32>>,
        #[kafka(optional)]
        pub zone: Option<Option<Option<String>>>,
    }
}

mod conversion_attributes_on_struct {
    #[derive(kafka_wire::KafkaMessage)]
    #[kafka(optional, with = kafka_wire::Millis)]
    pub struct Position {
        pub epoch: i32,
    }
}

mod missing_or_quoted_adapter {
    use std::time::Duration;

    #[derive(kafka_wire::KafkaMessage)]
    pub struct Timeouts {
        #[kafka(with)]
        pub session: Duration,
        #[kafka(with = "kafka_wire::Millis")]
        pub rebalance: Duration,
    }
}

mod named_default_with_an_adapter {
    #[derive(kafka_wire::KafkaMessage)]
    pub struct Timeouts {
        #[kafka(with = kafka_wire::Millis, default = std::time::Duration::MAX)]
        pub session: std::time::Duration,
    }
}

mod none_without_an_option {
    #[derive(kafka_wire::KafkaMessage)]
    pub struct Position {
        #[kafka(none = -1)]
        pub leader: i32,
    }
}

mod none_with_conflicting_attributes {
    #[derive(kafka_wire::KafkaMessage)]
    pub struct Position {
        #[kafka(none = -1, default = 0)]
        pub leader: Option<i32>,
        #[kafka(none = -1, optional)]
        pub epoch: Option<i32>,
        #[kafka(none = empty, nullable = "1+")]
        pub rack: Option<String>,
        #[kafka(none = -1)]
        pub offset: Option<Option<i64>>,
    }
}

mod none_with_a_wrong_value {
    #[derive(kafka_wire::KafkaMessage)]
    pub struct Position {
        #[kafka(none)]
        pub leader: Option<i32>,
        #[kafka(none = "-1")]
        pub epoch: Option<i32>,
        #[kafka(none = -1)]
        pub port: Option<u16>,
        #[kafka(none = 0)]
        pub id: Option<uuid::Uuid>,
        #[kafka(none = uuid::Uuid::nil())]
        pub directory: Option<uuid::Uuid>,
        #[kafka(none = null)]
        pub rack: Option<String>,
        #[kafka(none = None)]
        pub offset: Option<i64>,
    }
}

mod option_of_uuid_without_none_attribute {
    #[derive(kafka_wire::KafkaMessage)]
    pub struct Position {
        pub id: Option<uuid::Uuid>,
    }
}

mod null_as_empty_on_a_wrong_type {
    #[derive(kafka_wire::KafkaMessage)]
    pub struct Position {
        #[kafka(nullable = empty)]
        pub replicas: Option<Vec<i32>>,
        #[kafka(nullable = empty)]
        pub epoch: i32,
        #[kafka(nullable = empty)]
        pub header: Box<kafka_wire::ResponseHeader>,
    }
}

mod skip_with_value_or_other_attributes {
    #[derive(kafka_wire::KafkaMessage)]
    pub struct Position {
        #[kafka(skip, versions = "1+")]
        pub received: Option<std::time::Instant>,
        #[kafka(skip = "0-2")]
        pub epoch: i32,
        #[kafka(skip = false)]
        pub count: i32,
    }
}

mod expression_as_default {
    #[derive(kafka_wire::KafkaMessage)]
    pub struct Position {
        #[kafka(with = kafka_wire::Millis, default = std::time::Duration::from_secs(30))]
        pub wait: std::time::Duration,
        #[kafka(optional, default = Some(-1))]
        pub epoch: Option<i32>,
    }
}

mod optional_with_versions {
    #[derive(kafka_wire::KafkaMessage)]
    pub struct Position {
        #[kafka(optional = "1+")]
        pub rack: Option<String>,
    }
}

mod inline_optional_without_a_default {
    #[derive(kafka_wire::KafkaMessage)]
    struct Partition {
        #[kafka(optional)]
        leader: Option<i32>,
        #[kafka(versions = "0+", optional, tagged = 0, tagged_versions = "2+")]
        epoch: Option<i32>,
    }
}

mod types_that_have_an_adapter {
    #[derive(kafka_wire::KafkaMessage)]
    struct Node {
        offset: u64,
        offsets: Vec<u64>,
        listener: std::net::SocketAddr,
        rack: std::sync::Arc<str>,
        started: std::time::SystemTime,
        voters: std::collections::BTreeSet<i32>,
        epochs: std::collections::HashMap<i32, i32>,
        segments: std::collections::BTreeSet<u64>,
        hash: [u8; 32],
        parts: std::num::NonZeroU32,
    }
}

mod typed_id_with_a_skipped_marker {
    #[derive(kafka_wire::KafkaMessage)]
    struct Id<T>(uuid::Uuid, #[kafka(skip)] std::marker::PhantomData<T>);
}

mod map_key_on_the_value_of_a_map_entry {
    #[derive(kafka_wire::KafkaMessage)]
    #[kafka(map_entry)]
    struct Entry {
        value: i8,
        #[kafka(map_key)]
        node: i8,
    }

    #[derive(kafka_wire::KafkaMessage)]
    struct Stored {
        #[kafka(with = kafka_wire::AsMap<Entry>)]
        items: std::collections::BTreeMap<i8, i8>,
    }
}

mod map_entry_with_three_fields {
    #[derive(kafka_wire::KafkaMessage)]
    #[kafka(map_entry)]
    struct Setting {
        name: String,
        value: String,
        source: i8,
    }
}

mod newtype_converted_as_a_whole_without_a_default {
    #[derive(kafka_wire::KafkaMessage)]
    #[kafka(with = kafka_wire::Parsed)]
    struct TopicName(String);
}

mod newtype_with_two_adapters {
    #[derive(kafka_wire::KafkaMessage)]
    #[kafka(with = kafka_wire::Parsed, default = "0")]
    struct Offset(#[kafka(with = kafka_wire::AsInt<i64>)] u64);
}

mod newtype_with_a_null_default {
    #[derive(kafka_wire::KafkaMessage)]
    #[kafka(default = null)]
    struct Rack(String);
}

mod newtype_with_a_default_or_entity_of_another_type {
    #[derive(kafka_wire::KafkaMessage)]
    #[kafka(default = 300, entity = "topicName")]
    struct Level(i8);
}

mod generic_newtype_with_a_default {
    #[derive(kafka_wire::KafkaMessage)]
    #[kafka(default = -1)]
    struct Id<T>(T);
}

mod ignorable_field_that_is_newer_than_its_message {
    #[derive(kafka_wire::KafkaMessage)]
    #[kafka(data, versions = "0-1", flexible = "none")]
    struct Quota {
        #[kafka(versions = "2+", ignorable)]
        burst: i32,
    }
}

fn main() {}
