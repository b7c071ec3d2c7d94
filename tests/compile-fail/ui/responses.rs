//! The response of a request.
#![allow(nonstandard_style, unused)]

mod no_response {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 900, versions = "0-1", flexible = "1+")]
    pub struct LedgerRequest {
        pub count: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 900, versions = "0-1", flexible = "1+")]
    pub struct LedgerResponse {
        pub count: i32,
    }
}

mod response_in_quotes {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 900, versions = "0-1", flexible = "1+", response = "LedgerResponse")]
    pub struct LedgerRequest {
        pub count: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 900, versions = "0-1", flexible = "1+")]
    pub struct LedgerResponse {
        pub count: i32,
    }
}

mod response_attribute_names_non_response_type {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::{VoteRequest, VoteResponse};

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 52, versions = "0-1", flexible = "none", response = FirstRequest)]
    pub struct FirstRequest;

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 52, versions = "0-1", flexible = "none")]
    pub struct FirstResponse;

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 52, versions = "0-1", flexible = "0+", response = Option<VoteResponse>)]
    pub struct SecondRequest;

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 52, versions = "0-1", flexible = "0+", response = VoteRequest)]
    pub struct ThirdRequest;

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 52, versions = "0-1", flexible = "none", response = ())]
    pub struct FourthRequest;

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 52, versions = "0-1", flexible = "none")]
    pub struct FourthResponse;
}

mod response_attribute_names_own_struct {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(response = PingReply, api_key = 900, versions = "0", flexible = "none")]
    pub struct PingReply {
        pub count: i32,
    }
}

mod response_on_a_response {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 900, versions = "0-1", flexible = "1+")]
    pub struct LedgerResponse {
        pub count: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 900, versions = "0-1", flexible = "1+", response = LedgerResponse)]
    pub struct AnswerResponse {
        pub count: i32,
    }
}

mod response_that_names_its_request {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 900, versions = "0", flexible = "none", request = PingRequest)]
    pub struct PingResponse;
}

mod response_with_a_lifetime {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 900, versions = "0", flexible = "none", response = LedgerResponse<'_>)]
    pub struct LedgerRequest {
        pub count: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 900, versions = "0", flexible = "none", response = LedgerResponse<'r>)]
    pub struct BorrowedLedgerRequest<'a> {
        pub name: &'a str,
    }

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 900, versions = "0", flexible = "none")]
    pub struct LedgerResponse<'a> {
        pub name: &'a str,
    }
}

mod struct_literal_as_response_type {
    pub mod messages {
        use kafka_wire::KafkaMessage;

        #[derive(KafkaMessage)]
        #[kafka(response, api_key = 900, versions = "0", flexible = "none")]
        pub struct PingResponse {
            pub id: i32,
        }
    }

    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 900, versions = "0", flexible = "none")]
    #[kafka(response = messages::PingResponse { id })]
    pub struct PingRequest;
}

mod response_without_a_type {
    use kafka_wire::KafkaMessage;

    #[derive(Debug, KafkaMessage)]
    #[kafka(request, api_key = 900, versions = "0-1", flexible = "1+", response)]
    pub struct PingRequest;

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 900, versions = "0-1", flexible = "1+")]
    pub struct PingResponse {
        pub count: i32,
    }
}

mod response_attribute_on_data_message {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none", response = Receipt)]
    pub struct Order;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none")]
    pub struct Receipt;
}

fn main() {}
