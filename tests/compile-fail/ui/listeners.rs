//! Listeners.
#![allow(nonstandard_style, unused)]

mod listener_twice {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 900, versions = "0-1", flexible = "1+")]
    pub struct LedgerResponse {
        pub count: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 900, versions = "0-1", flexible = "1+", response = LedgerResponse, listeners(broker, broker))]
    pub struct LedgerRequest {
        pub count: i32,
    }
}

mod listeners_as_array_or_strings {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 900, versions = "0-1", flexible = "1+")]
    pub struct LedgerResponse {
        pub count: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 900, versions = "0-1", flexible = "1+", response = LedgerResponse, listeners = ["zkBroker", "broker"])]
    pub struct LedgerRequest {
        pub count: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 900, versions = "0-1", flexible = "1+", response = LedgerResponse, listeners("controller"))]
    pub struct PageRequest {
        pub count: i32,
    }
}

mod empty_listeners {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 900, versions = "0-1", flexible = "1+")]
    pub struct LedgerResponse {
        pub count: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 900, versions = "0-1", flexible = "1+", response = LedgerResponse, listeners())]
    pub struct LedgerRequest {
        pub count: i32,
    }
}

mod empty_listeners_on_response {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 900, versions = "0", flexible = "none", listeners())]
    pub struct LedgerResponse {
        pub count: i32,
    }
}

mod capitalized_or_zk_broker_listener {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::VoteResponse;

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 52, versions = "0", flexible = "0+", response = VoteResponse, listeners(Broker, zkBroker))]
    pub struct LedgerRequest {
        pub count: i32,
    }
}

mod listeners_on_a_response {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 900, versions = "0-1", flexible = "1+", listeners(broker))]
    pub struct LedgerResponse {
        pub count: i32,
    }
}

mod listeners_without_a_list {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 900, versions = "0-1", flexible = "1+")]
    pub struct LedgerResponse {
        pub count: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 900, versions = "0-1", flexible = "1+", response = LedgerResponse, listeners = broker)]
    pub struct LedgerRequest {
        pub count: i32,
    }
}

mod unknown_listener {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 900, versions = "0-1", flexible = "1+")]
    pub struct LedgerResponse {
        pub count: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 900, versions = "0-1", flexible = "1+", response = LedgerResponse, listeners(broker, zk_broker))]
    pub struct LedgerRequest {
        pub count: i32,
    }
}

fn main() {}
