//! Keys and values pasted from Kafka's JSON.
#![allow(nonstandard_style, unused)]

mod json_in_braces {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka({ "type": "data", "validVersions": "0-3", "flexibleVersions": "2+" })]
    pub struct Ledger {
        #[kafka({ "versions": "1+", "ignorable": true, "default": "-1" })]
        pub count: i32,
    }
}

mod json_keys_in_quotes {
    use kafka_wire::KafkaMessage;

    #[derive(Debug, KafkaMessage)]
    #[kafka(data, "validVersions": "0-1", "flexibleVersions": "none")]
    pub struct Pasted {
        pub id: i32,
    }
}

mod request_schema_pasted_as_attributes {
    use kafka_wire::{KafkaMessage, KafkaString};

    #[derive(KafkaMessage)]
    #[kafka(
        "apiKey": 99, "type": "request", "listeners": ["broker", "controller"], "name": "FooRequest",
        "validVersions": "0-3", "flexibleVersions": "2+", "latestVersionUnstable": false,
        response = FooResponse
    )]
    pub struct FooRequest {
        #[kafka("name": "Topics", "type": "[]string", "versions": "0+", "nullableVersions": "2+",
            "entityType": "topicName", "ignorable": true)]
        pub topics: Option<Vec<KafkaString>>,
        #[kafka("type": "int32", "versions": "1+", "default": "-1", "about": "The id.")]
        pub id: i32,
        #[kafka("type": "bytes", "versions": "2+", "zeroCopy": true, "tag": 0, "taggedVersions": "2+")]
        pub batch: Vec<u8>,
        #[kafka("default": "0x7fffffff", "mapKey": false)]
        pub limit: i32,
        #[kafka("versions": "0+", "fields": [{ "name": "Id", "type": "int32", "versions": "0+" }])]
        pub rows: Vec<Row>,
    }

    #[derive(KafkaMessage)]
    pub struct Row {
        #[kafka("mapKey": true)]
        pub id: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka("type": "response", "apiKey": 99, "validVersions": "0-3", "flexibleVersions": "2+")]
    pub struct FooResponse {
        #[kafka("default": "null", "nullableVersions": "0+")]
        pub text: Option<KafkaString>,
        #[kafka("default": "", "flexibleVersions": "none")]
        pub empty: KafkaString,
    }

    #[derive(KafkaMessage)]
    #[kafka("type": "metadata", "apiKey": 3, "validVersions": "0", "flexibleVersions": "0+")]
    pub struct TopicRecord {
        pub name: KafkaString,
    }
}

mod json_key_as_attribute_name {
    use kafka_wire::{KafkaMessage, KafkaString};

    #[derive(KafkaMessage)]
    #[kafka(data, validVersions = "0-3", flexibleVersions = "2+")]
    pub struct Ledger {
        #[kafka(versions = "2+", tag = 0, taggedVersions = "2+")]
        pub count: i32,
        #[kafka(nullableVersions = "0+")]
        pub note: Option<KafkaString>,
        #[kafka(entityType = "brokerId")]
        pub broker: i32,
    }
}

mod json_type_key_and_name_without_request_suffix {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(type = "request", api_key = 900, versions = "0-1", flexible = "1+", response = Pong)]
    pub struct Ping {
        pub count: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 901, versions = "0-1", flexible = "1+", response = Pung, name = "Pang")]
    pub struct Pang {
        pub count: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(type = "response", api_key = 900, versions = "0-1", flexible = "1+")]
    pub struct Pong {
        pub count: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 901, versions = "0-1", flexible = "1+")]
    pub struct Pung {
        pub count: i32,
    }
}

fn main() {}
