//! Schema names.
#![allow(nonstandard_style, unused)]

mod constant_as_name {
    use kafka_wire::KafkaMessage;

    const ROW_NAME: &str = "TableRow";

    #[derive(KafkaMessage)]
    #[kafka(name = ROW_NAME)]
    pub struct Row {
        #[kafka(name = self::ROW_NAME)]
        pub isr: i32,
    }
}

mod non_ascii_name_with_ascii_uppercase {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Row {
        pub ß: i32,
    }
}

mod message_in_snake_case {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 900, versions = "0", flexible = "none", response = ping_response)]
    pub struct ping_request {
        pub count: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 900, versions = "0", flexible = "none", name = "ping_it")]
    pub struct ping_response {
        pub count: i32,
    }
}

mod nested_struct_in_snake_case {
    use kafka_wire::KafkaMessage;

    #[derive(Debug, KafkaMessage)]
    #[allow(non_camel_case_types)]
    pub struct topic_data {
        pub id: i32,
    }
}

mod not_a_schema_name {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Row {
        #[kafka(name = "item_count")]
        pub count: i32,
        #[kafka(name = "1st")]
        pub first: i32,
        #[kafka(name = "")]
        pub page: i32,
    }
}

mod invalid_request_or_response_name {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 900, versions = "0", flexible = "none", response = FirstResponse, name = First)]
    pub struct FirstRequest {
        pub count: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 900, versions = "0", flexible = "none", name = first_response)]
    pub struct FirstResponse {
        pub count: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 901, versions = "0", flexible = "none", response = SecondResponse, name = "second_one")]
    pub struct SecondRequest {
        pub count: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 901, versions = "0", flexible = "none")]
    pub struct SecondResponse {
        pub count: i32,
    }
}

mod non_ascii_or_numeric_field_name {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Row {
        pub größe: i32,
        pub _1: i32,
    }
}

mod request_in_snake_case_without_response {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 900, versions = "0", flexible = "none")]
    pub struct ping_request {
        pub count: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 900, versions = "0", flexible = "none")]
    pub struct PingResponse {
        pub count: i32,
    }
}

mod request_name_does_not_end_in_request {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::FetchResponse;

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 1, versions = "4", flexible = "none", response = FetchResponse)]
    pub struct FetchRequestRef<'a> {
        pub name: &'a str,
    }
}

mod struct_with_underscore {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Row_Data {
        pub count: i32,
    }
}

mod struct_without_capital {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(name = "row")]
    pub struct Row {
        pub count: i32,
    }
}

mod duplicate_name {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Row {
        pub count: i32,
        #[kafka(name = "Count")]
        pub page: i32,
    }
}

mod names_differ_only_in_first_letter_case {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Row {
        #[kafka(name = "count")]
        pub total: i32,
        pub count: i32,
    }
}

mod names_collide_in_snake_case {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Row {
        #[kafka(name = "COUNT")]
        pub total: i32,
        pub count: i32,
    }
}

mod duplicate_name_in_three_capitalizations {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Row {
        #[kafka(name = "Count")]
        pub first: i32,
        pub count: i32,
        #[kafka(name = "COUNT")]
        pub second: i32,
        #[kafka(name = "count")]
        pub third: i32,
    }
}

mod unquoted_name_with_punctuation {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none", name = page-info)]
    pub struct Ledger {
        #[kafka(name = first.count)]
        pub first: i32,
        #[kafka(name = Second::Count)]
        pub second: i32,
    }
}

mod without_quotes {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Row {
        #[kafka(name = Isr)]
        pub isr: i32,
    }
}

fn main() {}
