//! The log of a record.
#![allow(nonstandard_style, unused)]

mod constant_as_log_name {
    use kafka_wire::KafkaMessage;

    const OFFSETS_TOPIC: &str = "__consumer_offsets";

    #[derive(KafkaMessage)]
    #[kafka(coordinator_key, api_key = 1, versions = "0", flexible = "none", log = OFFSETS_TOPIC)]
    pub struct GroupKey {
        pub id: i32,
    }
}

mod log_attribute_on_request {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::EndQuorumEpochResponse;

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 54, versions = "0-1", flexible = "1+", log = "__cluster_metadata")]
    #[kafka(response = EndQuorumEpochResponse)]
    pub struct MyRequest {
        pub id: i32,
    }
}

mod log_is_not_a_valid_topic_name {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(metadata, api_key = 1, versions = "0", flexible = "0+", log = "cluster metadata")]
    pub struct MyRecord {
        pub id: i32,
    }
}

mod unquoted_log_with_punctuation {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(metadata, api_key = 900, versions = "0", flexible = "none", log = my-log.v2)]
    pub struct LedgerRecord {
        pub count: i32,
    }
}

mod log_without_quotes {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(metadata, api_key = 1, versions = "0", flexible = "0+", log = __cluster_metadata)]
    pub struct MyRecord {
        pub id: i32,
    }
}

fn main() {}
