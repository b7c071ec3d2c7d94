//! Header versions.
#![allow(nonstandard_style, unused)]

mod header_versions_above_the_valid_ones {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::EndQuorumEpochResponse;

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 54, versions = "0-1", flexible = "1+", header_versions = "0: 1, 1-4: 2, 5+: 3")]
    #[kafka(response = EndQuorumEpochResponse)]
    pub struct MyRequest {
        pub id: i32,
    }
}

mod header_versions_after_version_0 {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::EndQuorumEpochResponse;

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 54, versions = "0-1", flexible = "1+", header_versions = "1+: 2")]
    #[kafka(response = EndQuorumEpochResponse)]
    pub struct MyRequest {
        pub id: i32,
    }
}

mod header_versions_in_another_order {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 54, versions = "0-3", flexible = "none")]
    #[kafka(header_versions = "2+: 1, 0-1: 0")]
    pub struct MyResponse {
        pub id: i32,
    }
}

mod header_versions_keep_their_numbers {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::EndQuorumEpochResponse;

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 900, versions = "0-1", flexible = "1+", header_versions = "0: 1, 1: 1")]
    pub struct AResponse {}

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 901, versions = "0-1", flexible = "0+", header_versions = "0: 1, 1: 1")]
    pub struct BResponse {}

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 902, versions = "0-1", flexible = "none", header_versions = "0: 1, 1: 1")]
    pub struct CResponse {}

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 903, versions = "0-1", header_versions = "0: 1, 1: 1")]
    pub struct WithoutFlexibleResponse {}

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 904, versions = "0-1", header_versions = "0: 0, 1: 1")]
    pub struct FlexibleLaterResponse {}

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 905, versions = "0-1", header_versions = "0-1: 0")]
    pub struct NeverFlexibleResponse {}

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 906, versions = "0-1", header_versions = 1)]
    pub struct WithoutEntriesResponse {}

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 907, versions = "0-2", header_versions = "0+: 0")]
    pub struct WithATagResponse {
        #[kafka(tagged = 0, versions = "1+")]
        pub tagged: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 54, versions = "0-2", flexible = "2+", response = EndQuorumEpochResponse)]
    #[kafka(header_versions = "0: 1, 1-2: 2")]
    pub struct KeptRequest {}

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 54, versions = "0-4", flexible = "2+", response = EndQuorumEpochResponse)]
    #[kafka(header_versions = "0-1: 1, 1-3: 2, 4+: 3")]
    pub struct OverlapRequest {}

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 54, versions = "0-4", flexible = "2+", response = EndQuorumEpochResponse)]
    #[kafka(header_versions = "0-1: 1, 3+: 2")]
    pub struct GapRequest {}

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 54, versions = "0-4", flexible = "2+", response = EndQuorumEpochResponse)]
    #[kafka(header_versions = "1+: 3")]
    pub struct WithoutVersion0Request {}

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 54, versions = "0-4", flexible = "2+", response = EndQuorumEpochResponse)]
    #[kafka(header_versions = "0+: 1")]
    pub struct TooLowRequest {}

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 54, versions = "0-4", flexible = "2+", response = EndQuorumEpochResponse)]
    #[kafka(header_versions = "0-1: 2, 2+: 1")]
    pub struct FallingRequest {}
}

mod header_versions_not_flexible {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::EndQuorumEpochResponse;

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 54, versions = "0-1", flexible = "1+", header_versions = "0+: 1")]
    #[kafka(response = EndQuorumEpochResponse)]
    pub struct MyRequest {
        pub id: i32,
    }
}

mod header_versions_of_api_versions {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 18, versions = "0-3", flexible = "3+", header_versions = "0-2: 0, 3+: 1")]
    pub struct MyMessage {
        pub id: i32,
    }
}

mod header_versions_of_data {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none", header_versions = "0+: 1")]
    pub struct MyMessage {
        pub id: i32,
    }
}

mod header_versions_of_no_header {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::EndQuorumEpochResponse;

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 54, versions = "0-1", flexible = "1+", header_versions = "0: 1, 1+: 4")]
    #[kafka(response = EndQuorumEpochResponse)]
    pub struct MyRequest {
        pub id: i32,
    }
}

mod header_versions_of_one_flexible_to_come {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(
        response,
        api_key = 54,
        versions = "0-1",
        flexible = "2+",
        header_versions = "0-1: 0, 2+: 1"
    )]
    pub struct EndQuorumEpochResponse {
        pub error: i16,
    }
}

mod header_versions_of_the_other_side {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 900, versions = "0-2", flexible = "2+", response = PingResponse)]
    #[kafka(header_versions = "0-1: 0, 2+: 1")]
    pub struct PingRequest;

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 900, versions = "0-2", flexible = "2+")]
    #[kafka(header_versions = "0-1: 1, 2+: 2")]
    pub struct PingResponse;
}

mod header_versions_that_fall {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::EndQuorumEpochResponse;

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 54, versions = "0-1", flexible = "1+", header_versions = "0: 2, 1+: 1")]
    #[kafka(response = EndQuorumEpochResponse)]
    pub struct MyRequest {
        pub id: i32,
    }
}

mod header_versions_with_a_gap {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::EndQuorumEpochResponse;

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 54, versions = "0-3", flexible = "3+", header_versions = "0-1: 1, 3+: 2")]
    #[kafka(response = EndQuorumEpochResponse)]
    pub struct MyRequest {
        pub id: i32,
    }
}

mod header_versions_with_an_end {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::EndQuorumEpochResponse;

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 54, versions = "0-1", flexible = "1+", header_versions = "0: 1, 1: 2")]
    #[kafka(response = EndQuorumEpochResponse)]
    pub struct MyRequest {
        pub id: i32,
    }
}

mod header_versions_without_a_range {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::EndQuorumEpochResponse;

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 54, versions = "0-1", flexible = "1+", header_versions = "1, 2")]
    #[kafka(response = EndQuorumEpochResponse)]
    pub struct MyRequest {
        pub id: i32,
    }
}

mod header_versions_without_quotes {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::EndQuorumEpochResponse;

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 54, versions = "0-1", flexible = "1+", header_versions = 1)]
    #[kafka(response = EndQuorumEpochResponse)]
    pub struct MyRequest {
        pub id: i32,
    }
}

fn main() {}
