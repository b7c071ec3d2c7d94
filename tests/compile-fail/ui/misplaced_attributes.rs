//! Keys in the wrong place.
#![allow(nonstandard_style, unused)]

mod fallback_on_field {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(fallback)]
        pub count: i32,
    }
}

mod field_attribute_on_struct {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+", nullable = "1+")]
    struct Ledger {
        note: Option<String>,
    }

    #[derive(KafkaMessage)]
    struct BrokerId(#[kafka(default = -1)] i32);
}

mod message_attribute_on_field {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(data)]
        pub count: i32,
        #[kafka(api_key = 3)]
        pub page: i32,
        #[kafka(response = kafka_wire::messages::VoteResponse)]
        pub epoch: i32,
    }
}

mod field_attributes_on_enum {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(versions = "1+")]
    #[repr(i8)]
    pub enum State {
        Empty,
        #[kafka(fallback, ignorable)]
        Other(#[kafka(default = 1)] i8),
    }
}

mod attribute_on_newtype_field {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct BrokerId(#[kafka(default = -1)] i32);
}

mod message_attributes_in_nested_struct {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(key = "name")]
    pub struct Topic {
        pub name: String,
    }

    #[derive(KafkaMessage)]
    #[kafka(id(index))]
    pub struct Partition {
        #[kafka(api_key = 3)]
        pub index: i32,
        #[kafka(listeners(broker), log = "ledger")]
        pub leader: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(key: "Host")]
    pub struct Node {
        #[kafka(apiKey = 3)]
        pub host: String,
        #[kafka(api_key: 3)]
        pub port: i32,
    }
}

mod kind_on_newtype {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(metadata, api_key = 54, versions = "0-1")]
    pub struct BrokerId(i32);
}

mod listeners_on_field {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 900, versions = "0-1", flexible = "1+", response = LedgerResponse)]
    pub struct LedgerRequest {
        #[kafka(listeners(broker))]
        pub count: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 900, versions = "0-1", flexible = "1+")]
    pub struct LedgerResponse {
        pub count: i32,
    }
}

mod api_key_on_field_instead_of_message {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(response, versions = "0", flexible = "0+")]
    pub struct PingResponse {
        #[kafka(api_key = 900)]
        pub id: i32,
    }
}

mod tagged_on_struct {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+", tagged = 0)]
    pub struct Ledger {
        pub count: i32,
    }
}

mod unknown_attribute_on_struct {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+", colour = 3)]
    pub struct Ledger {
        pub count: i32,
    }
}

mod unknown_attribute_on_variant {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[repr(i8)]
    pub enum State {
        #[kafka(initial)]
        Empty,
        #[kafka(ignored)]
        Full,
        #[kafka(fallback)]
        Other(i8),
    }
}

fn main() {}
