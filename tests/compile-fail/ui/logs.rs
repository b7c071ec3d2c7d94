//! The log of a record.
#![allow(nonstandard_style, unused)]

mod log_constant {
    use kafka_wire::KafkaMessage;

    const OFFSETS_TOPIC: &str = "__consumer_offsets";

    #[derive(KafkaMessage)]
    #[kafka(coordinator_key, api_key = 1, versions = "0", flexible = "none", log = OFFSETS_TOPIC)]
    pub struct GroupKey {
        pub id: i32,
    }
}

mod log_of_a_request {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::EndQuorumEpochResponse;

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 54, versions = "0-1", flexible = "1+", log = "__cluster_metadata")]
    #[kafka(response = EndQuorumEpochResponse)]
    pub struct MyRequest {
        pub id: i32,
    }
}

mod log_that_is_no_topic {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(metadata, api_key = 1, versions = "0", flexible = "0+", log = "cluster metadata")]
    pub struct MyRecord {
        pub id: i32,
    }
}

mod log_with_other_signs {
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
