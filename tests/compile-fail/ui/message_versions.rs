//! The valid and flexible versions of a message.
#![allow(nonstandard_style, unused)]

mod coordinator_key_flexible {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(coordinator_key, api_key = 3, versions = "0", flexible = "0+")]
    pub struct Ledger {
        pub count: i32,
    }
}

mod coordinator_key_with_a_tag {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(coordinator_key, api_key = 900, versions = "0", flexible = "0+")]
    pub struct FirstKey {
        #[kafka(tagged = 0)]
        pub group: String,
    }

    #[derive(KafkaMessage)]
    #[kafka(coordinator_key, api_key = 901, versions = "0", flexible = "none")]
    pub struct SecondKey {
        #[kafka(tagged)]
        pub group: String,
    }
}

mod coordinator_key_with_two_versions {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(coordinator_key, api_key = 3, versions = "0-1", flexible = "none")]
    pub struct Ledger {
        pub count: i32,
    }
}

mod coordinator_key_with_open_ended_versions {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(coordinator_key, api_key = 900, versions = "0+", flexible = "1X")]
    pub struct GroupKey {
        pub group: String,
    }
}

mod flexible_on_nested_struct_with_map_key {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(versions = "0+", flexible = "2+")]
    pub struct Topic {
        #[kafka(map_key)]
        pub name: String,
    }
}

mod flexible_on_a_nested_struct {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(versions = "1+", flexible = "1+")]
    pub struct Row {
        pub count: i32,
    }
}

mod flexible_not_open_ended {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2-3")]
    pub struct Ledger {
        pub count: i32,
    }
}

mod no_flexible {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-1")]
    pub struct Ledger {
        pub count: i32,
    }
}

mod no_versions {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, flexible = "1+")]
    pub struct Ledger {
        pub count: i32,
    }
}

mod versions_none {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "none", flexible = "1+")]
    pub struct Ledger {
        pub count: i32,
    }
}

mod missing_message_ranges_with_versioned_fields {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 900, versions = "0-4", response = LedgerResponse)]
    pub struct LedgerRequest {
        #[kafka(versions = "2+", tagged = 0)]
        pub count: i32,
        #[kafka(tagged = 1, tagged_versions = "3+")]
        pub total: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 900, flexible = "2+")]
    pub struct LedgerResponse {
        pub count: i32,
        #[kafka(versions = "3+")]
        pub total: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(data, flexible = "none")]
    pub struct Ledger {
        #[kafka(versions = "1-5")]
        pub count: i32,
    }
}

mod open_ended_versions {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "1+", flexible = "1+")]
    pub struct Ledger {
        pub count: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-32767", flexible = "none")]
    pub struct Page;
}

fn main() {}
