//! Entity types.
#![allow(nonstandard_style, unused)]

mod name_and_id_or_host_and_port_mixed_up {
    use kafka_wire::{KafkaMessage, KafkaString};
    use uuid::Uuid;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-1", flexible = "none")]
    pub struct Parts {
        #[kafka(entity = "topicName")]
        pub topic: Uuid,
        #[kafka(entity = "topicId")]
        pub name: KafkaString,
        #[kafka(entity = "topicId")]
        pub names: Vec<KafkaString>,
        #[kafka(entity = "nodePort")]
        pub host: KafkaString,
        #[kafka(entity = "nodeHost")]
        pub port: i32,
        #[kafka(entity = "clientHost")]
        pub client_port: u16,
        #[kafka(entity = "clientPort")]
        pub client_host: KafkaString,
        #[kafka(entity = "topicname")]
        pub misspelled: Uuid,
        #[kafka(entity = "topic_id")]
        pub snake_case: Option<KafkaString>,
        #[kafka(entity = "topicId", default = "none")]
        pub with_a_default: KafkaString,
    }
}

mod inexact_entity_name {
    use kafka_wire::{KafkaMessage, KafkaString};
    use uuid::Uuid;

    #[derive(KafkaMessage)]
    pub struct Row {
        #[kafka(entity = "topic")]
        pub topic: KafkaString,
        #[kafka(entity = "topic")]
        pub id: Uuid,
        #[kafka(entity = "broker")]
        pub broker: i32,
        #[kafka(entity = "node")]
        pub host: KafkaString,
        #[kafka(entity = group)]
        pub group: KafkaString,
        #[kafka(entity = "brokerIds")]
        pub brokers: Vec<i32>,
        #[kafka(entity = "port")]
        pub port: u16,
    }
}

mod entity_in_snake_case_or_parentheses {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Row {
        #[kafka(entity = "broker_id")]
        pub a: i32,
        #[kafka(entity(brokerId))]
        pub b: i32,
    }
}

mod entity_mismatches_lazy_array_element {
    use kafka_wire::{KafkaMessage, LazyArray};

    #[derive(KafkaMessage)]
    pub struct Row<'a> {
        #[kafka(entity = "brokerId")]
        pub nodes: LazyArray<'a, &'a str>,
    }
}

mod entity_mismatches_array_element {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none")]
    pub struct Ledger {
        #[kafka(entity = "brokerId")]
        pub nodes: Vec<String>,
        #[kafka(entity = "topicName")]
        pub topics: Vec<i32>,
    }
}

mod entity_mismatches_field_type {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Row {
        #[kafka(entity = "brokerId")]
        pub a: i64,
        #[kafka(entity = "topicName")]
        pub b: Vec<i32>,
        #[kafka(entity = "producerId")]
        pub c: i32,
    }

    /// The struct's error is not repeated where the struct is used.
    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none")]
    pub struct Rows {
        pub rows: Vec<Row>,
    }
}

mod entity_on_unsupported_integer_type {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Replicas {
        #[kafka(entity = "brokerId")]
        pub ids: Vec<u64>,
        #[kafka(entity = "brokerId")]
        pub leader: Option<usize>,
        #[kafka(entity = "producerId")]
        pub producer: u8,
    }
}

mod unknown_entity {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Row {
        #[kafka(entity = "leaderId")]
        pub a: i32,
        #[kafka(entity = "BrokerId")]
        pub b: i32,
        #[kafka(entity = brokerId)]
        pub c: i32,
    }
}

fn main() {}
