//! Header versions.
#![allow(nonstandard_style, unused)]

mod range_starts_above_valid_versions {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::EndQuorumEpochResponse;

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 54, versions = "0-1", flexible = "1+", header_versions = "0: 1, 1-4: 2, 5+: 3")]
    #[kafka(response = EndQuorumEpochResponse)]
    pub struct MyRequest {
        pub id: i32,
    }
}

mod first_range_starts_after_version_0 {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::EndQuorumEpochResponse;

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 54, versions = "0-1", flexible = "1+", header_versions = "1+: 2")]
    #[kafka(response = EndQuorumEpochResponse)]
    pub struct MyRequest {
        pub id: i32,
    }
}

mod ranges_out_of_order {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 54, versions = "0-3", flexible = "none")]
    #[kafka(header_versions = "2+: 1, 0-1: 0")]
    pub struct MyResponse {
        pub id: i32,
    }
}

mod suggestions_do_not_change_header_versions {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::MetadataResponse;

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
    #[kafka(request, api_key = 3, versions = "0-2", flexible = "2+", response = MetadataResponse)]
    #[kafka(header_versions = "0: 1, 1-2: 2")]
    pub struct KeptRequest {}

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 3, versions = "0-4", flexible = "2+", response = MetadataResponse)]
    #[kafka(header_versions = "0-1: 1, 1-3: 2, 4+: 3")]
    pub struct OverlapRequest {}

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 3, versions = "0-4", flexible = "2+", response = MetadataResponse)]
    #[kafka(header_versions = "0-1: 1, 3+: 2")]
    pub struct GapRequest {}

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 3, versions = "0-4", flexible = "2+", response = MetadataResponse)]
    #[kafka(header_versions = "1+: 3")]
    pub struct WithoutVersion0Request {}

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 3, versions = "0-4", flexible = "2+", response = MetadataResponse)]
    #[kafka(header_versions = "0+: 1")]
    pub struct TooLowRequest {}

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 3, versions = "0-4", flexible = "2+", response = MetadataResponse)]
    #[kafka(header_versions = "0-1: 2, 2+: 1")]
    pub struct FallingRequest {}
}

mod flexible_version_with_non_flexible_header {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::EndQuorumEpochResponse;

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 54, versions = "0-1", flexible = "1+", header_versions = "0+: 1")]
    #[kafka(response = EndQuorumEpochResponse)]
    pub struct MyRequest {
        pub id: i32,
    }
}

mod api_versions_response_with_nonzero_header_version {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 18, versions = "0-3", flexible = "3+", header_versions = "0-2: 0, 3+: 1")]
    pub struct MyMessage {
        pub id: i32,
    }
}

mod header_versions_on_data_message {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none", header_versions = "0+: 1")]
    pub struct MyMessage {
        pub id: i32,
    }
}

mod nonexistent_header_version {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::EndQuorumEpochResponse;

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 54, versions = "0-1", flexible = "1+", header_versions = "0: 1, 1+: 4")]
    #[kafka(response = EndQuorumEpochResponse)]
    pub struct MyRequest {
        pub id: i32,
    }
}

mod range_for_future_flexible_version {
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

mod request_and_response_header_versions_swapped {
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

mod decreasing_header_versions {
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
    use kafka_wire::messages::MetadataResponse;

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 3, versions = "0-3", flexible = "3+", header_versions = "0-1: 1, 3+: 2")]
    #[kafka(response = MetadataResponse)]
    pub struct MyRequest {
        pub id: i32,
    }
}

mod last_range_not_open_ended {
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
