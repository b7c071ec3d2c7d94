//! The API key of a message.
#![allow(nonstandard_style, unused)]

mod api_key_as_name_instead_of_number {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = ApiKey::HEARTBEAT, versions = "0-1", flexible = "1+")]
    pub struct OfAPath {}

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = kafka_wire::ApiKey::API_VERSIONS.0, versions = "0-1", flexible = "1+")]
    pub struct OfTheNumber {}

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = ApiKey::Heartbeat as i16, versions = "0-1", flexible = "1+")]
    pub struct OfACast {}

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = find_coordinator, versions = "0-1", flexible = "1+")]
    pub struct InLowerCase {}

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = HEARTBEAT_KEY, versions = "0-1", flexible = "1+")]
    pub struct OfAConstant {}

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = "LeaderAndIsr", versions = "0-1", flexible = "1+")]
    pub struct InQuotes {}

    #[derive(KafkaMessage)]
    #[kafka(response, api_key: ApiKey::FETCH, versions = "0-1", flexible = "1+")]
    pub struct AfterAColon {}

    #[derive(KafkaMessage)]
    #[kafka(response, api_key(ApiKey::FETCH), versions = "0-1", flexible = "1+")]
    pub struct InParentheses {}

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = KEY, versions = "0-1", flexible = "1+")]
    pub struct HeartbeatResponse {}
}

mod api_key_in_quotes {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(metadata, api_key = "54", versions = "0-1", flexible = "1+")]
    pub struct Ledger {
        pub count: i32,
    }
}

mod api_key_is_not_a_number {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(metadata, api_key = Ledger, versions = "0-1", flexible = "1+")]
    pub struct Ledger {
        pub count: i32,
    }
}

mod api_key_negative {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(metadata, api_key = -1, versions = "0-1", flexible = "1+")]
    pub struct Ledger {
        pub count: i32,
    }
}

mod api_key_on_data {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, api_key = 900, versions = "0-1", flexible = "1+")]
    pub struct Ledger {
        pub count: i32,
    }
}

mod api_key_too_large {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(metadata, api_key = 40000, versions = "0-1", flexible = "1+")]
    pub struct Ledger {
        pub count: i32,
    }
}

mod api_key_with_a_fraction {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(metadata, api_key = 1.0, versions = "0-1", flexible = "1+")]
    pub struct Ledger {
        pub count: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(metadata, api_key = 1.5, versions = "0-1", flexible = "1+")]
    pub struct Page {
        pub count: i32,
    }
}

mod api_key_with_a_suffix {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(metadata, api_key = 54i16, versions = "0-1", flexible = "1+")]
    pub struct Ledger {
        pub count: i32,
    }
}

mod no_api_key {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(metadata, versions = "0-1", flexible = "1+")]
    pub struct Ledger {
        pub count: i32,
    }
}

mod data_kind_with_numeric_argument {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data(900), versions = "0", flexible = "none")]
    pub struct Ledger {
        pub count: i32,
    }
}

fn main() {}
