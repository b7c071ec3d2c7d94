//! The kind of a message, and keys that depend on it.
#![allow(nonstandard_style, unused)]

mod message_kind_on_enum {
    use kafka_wire::{KafkaMessage, KafkaString};

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-1", flexible = "none")]
    pub enum Payload {
        Text(KafkaString),
        Number(i32),
    }

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 900, versions = "0", flexible = "none", response = PingResponse)]
    pub enum PingRequest {
        Ping,
        Pong,
    }

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 900, versions = "0", flexible = "none")]
    pub struct PingResponse {}

    fn main() {
        Payload::default().to_bytes(0).unwrap();
    }
}

mod message_attributes_on_nested_struct {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(log = "__ledger", latest_version_unstable)]
    pub struct Entry {
        pub amount: i64,
    }
}

mod request_without_required_attributes {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(request)]
    pub struct LedgerRequest {
        pub count: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 54, versions = "0-1", flexible = "1+")]
    pub struct LedgerResponse {
        pub count: i32,
    }
}

mod kind_in_the_plural {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(requests, api_key = 900, versions = "0-3", flexible = "2+", response = PingResponse)]
    pub struct PingRequest;

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 900, versions = "0-3", flexible = "2+")]
    pub struct PingResponse;

    #[derive(KafkaMessage)]
    #[kafka(records, api_key = 1, versions = "0-3", flexible = "2+")]
    pub struct OffsetValue;

    #[derive(KafkaMessage)]
    #[kafka(records, api_key = 2, versions = "0-3", flexible = "2+")]
    pub struct Offset;

    #[derive(KafkaMessage)]
    #[kafka(metadata, records, api_key = 3, versions = "0-3", flexible = "2+")]
    pub struct TopicRecord;

    #[derive(KafkaMessage)]
    #[kafka(headers, versions = "0-3", flexible = "2+")]
    pub struct Envelope;
}

mod kind_conflicts_with_other_attributes {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 12, versions = "0-3", flexible = "2+")]
    struct HeartbeatResponse;

    #[derive(KafkaMessage)]
    #[kafka(data, api_key = 12, versions = "0-3", flexible = "2+")]
    struct HeartbeatRequest;

    #[derive(KafkaMessage)]
    #[kafka(coordinator_key, api_key = 3, versions = "0-3", flexible = "2+")]
    struct GroupValue;

    #[derive(KafkaMessage)]
    #[kafka(coordinator_key, api_key = 3, versions = "0", flexible = "0-1")]
    struct GroupKey;

    #[derive(KafkaMessage)]
    #[kafka(versions = "0-3", flexible = "2+")]
    struct PingResponse;
}

mod latest_version_unstable_on_data {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-1", flexible = "1+", latest_version_unstable)]
    pub struct Ledger {
        pub count: i32,
    }
}

mod map_key_on_top_level_field {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(map_key)]
        pub count: i32,
    }
}

mod map_key_without_a_kind {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(api_key = 3, versions = "0-1", flexible = "0+", log = "__ledger")]
    pub struct LedgerValue {
        #[kafka(map_key)]
        pub number: i64,
    }
}

mod nested_struct_marked_as_data {
    use kafka_wire::{KafkaMessage, KafkaString};

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "1+")]
    pub struct Topics {
        pub topics: Vec<Topic>,
        #[kafka(versions = "1+")]
        pub partitions: Vec<Partition>,
    }

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0+")]
    pub struct Topic {
        pub name: KafkaString,
        #[kafka(tagged = 0, versions = "1+", nullable = "1+")]
        pub rack: Option<KafkaString>,
    }

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "1+")]
    pub struct Partition {
        pub index: i32,
        #[kafka(versions = "2+")]
        pub leader: i32,
    }
}

mod no_kind {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(api_key = 900, versions = "0-1", flexible = "1+")]
    pub struct Ledger {
        pub count: i32,
    }
}

mod request_name_without_request_suffix {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 900, versions = "0-1", flexible = "1+")]
    pub struct LedgerResponse {
        pub count: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 900, versions = "0-1", flexible = "1+", response = LedgerResponse)]
    pub struct LedgerQuery {
        pub count: i32,
    }
}

mod response_and_request {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(request, response, api_key = 900, versions = "0", flexible = "none")]
    pub struct PingResponse {
        pub count: i32,
    }
}

mod two_kinds {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 900, versions = "0-1", flexible = "1+")]
    pub struct LedgerResponse {
        pub count: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(request, data, api_key = 900, versions = "0-1", flexible = "1+", response = LedgerResponse)]
    pub struct LedgerRequest {
        pub count: i32,
    }
}

fn main() {}
