//! The flexible versions of a field.
#![allow(nonstandard_style, unused)]

mod field_flexible_where_message_is_not {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(flexible = "1+")]
        pub a: String,
        #[kafka(flexible = "0-1")]
        pub b: String,
    }
}

mod flexible_on_integer_array_or_records {
    use kafka_wire::{KafkaMessage, Records};

    #[derive(KafkaMessage)]
    pub struct Row {
        #[kafka(flexible = "none")]
        pub a: i32,
        #[kafka(flexible = "none")]
        pub b: Vec<String>,
        #[kafka(flexible = "none")]
        pub c: Records,
    }
}

mod flexible_on_array {
    use kafka_wire::KafkaMessage;

    type Byte = u8;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-1", flexible = "1+")]
    pub struct Ledger {
        #[kafka(flexible = "none")]
        pub body: Vec<Byte>,
        #[kafka(flexible = "none")]
        pub counts: Vec<i32>,
    }
}

mod flexible_set_to_true {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Row {
        #[kafka(flexible = true)]
        pub text: String,
        #[kafka(flexible = "1X")]
        pub count: i32,
    }
}

fn main() {}
