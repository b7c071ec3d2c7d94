//! Attributes that are malformed.
#![allow(nonstandard_style, unused)]

mod wrong_punctuation_after_attribute {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(versions: "1+", ignorable)]
        pub count: i32,
        #[kafka(ignorable;)]
        pub page: i32,
        #[kafka(map-key, kafka::versions = "1+")]
        pub line: i32,
    }
}

mod extra_comma {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(versions = "1+",, ignorable)]
        pub count: i32,
    }
}

mod crate_in_quotes {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+", crate = "kafka_wire")]
    pub struct Ledger {
        pub count: i32,
    }
}

mod missing_or_malformed_values {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(metadata, api_key = , versions = , flexible = , log = )]
    pub struct WithoutValues {
        #[kafka(versions())]
        pub in_empty_parentheses: i32,
        #[kafka(name &)]
        pub sign: i32,
        #[kafka(entity = )]
        pub entity: i32,
        #[kafka("versions": foo)]
        pub of_json: i32,
        #[kafka("versions": "1+")]
        pub equal_to_the_example: i32,
    }
}

mod flag_set_to_false {
    use kafka_wire::KafkaMessage;

    #[derive(Debug, KafkaMessage)]
    pub struct Entry {
        #[kafka(versions = "1+", ignorable = false)]
        pub count: i32,
        #[kafka(map_key = false)]
        pub id: i32,
    }
}

mod flag_with_a_value {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(ignorable = true)]
        pub count: i32,
        #[kafka(ignorable(true))]
        pub page: i32,
    }
}

mod duplicate_attribute {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(versions = "1+", ignorable)]
        #[kafka(versions = "2+", ignorable)]
        pub count: i32,
    }
}

mod missing_equals_sign {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(metadata, api_key = 900, versions = "0", flexible = "none", log __cluster_metadata)]
    #[kafka(optimize_for speed)]
    pub struct Row {
        #[kafka(name Total)]
        pub count: i32,
        #[kafka(entity brokerId, ignorable)]
        pub node: i32,
        #[kafka(default -5, versions 0+)]
        pub epoch: i32,
        #[kafka(default null)]
        pub rack: Option<String>,
    }
}

mod kind_with_a_value {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(response = true, api_key = 900, versions = "0", flexible = "none")]
    pub struct PingResponse {}

    #[derive(KafkaMessage)]
    #[kafka(response(PongRequest), api_key = 901, versions = "0", flexible = "none")]
    pub struct PongResponse {}

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 900, versions = "0", flexible = "none", response = true)]
    pub struct PingRequest {}
}

mod malformed_optimize_for {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-4", flexible = "2+", optimize_for(size))]
    pub struct Point {
        x: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-4", flexible = "2+", optimize_for = "size")]
    pub struct Line {
        x: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-4", flexible = "2+", optimize_for("Speed"))]
    pub struct Plane {
        x: i32,
    }
}

mod no_comma {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(versions = "1+" ignorable default = 3)]
        pub count: i32,
    }
}

mod value_without_attribute_name {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka("1+")]
        pub count: i32,
    }
}

mod kafka_attribute_without_parentheses {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka]
        pub count: i32,
        #[kafka = "1+"]
        pub page: i32,
    }
}

mod no_value {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(versions)]
        pub count: i32,
        #[kafka(versions = "2+", tagged)]
        pub page: i32,
    }
}

mod missing_value_after_equals_sign {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(versions = , ignorable)]
        pub count: i32,
    }
}

mod missing_equals_signs_and_commas {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 900, versions = "0", flexible = "none", response PingResponse listeners broker)]
    pub struct PingRequest {
        pub count: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 900, versions = "0", flexible = "none")]
    pub struct PingResponse {
        pub count: i32,
    }
}

mod semicolons_between_attributes {
    use kafka_wire::KafkaMessage;

    #[derive(Debug, KafkaMessage)]
    #[kafka(data; versions = "0-1"; flexible = "none")]
    pub struct Separated {
        #[kafka(versions = "1+"; default = 3)]
        pub a: i32,
    }
}

mod value_in_parentheses {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(versions("1+"))]
        pub count: i32,
    }
}

mod missing_value_before_next_attribute {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 900, versions = "0", flexible = "0+", response = name = "RowRequest")]
    pub struct RowRequest {
        #[kafka(name = tagged = 0)]
        pub count: i32,
        #[kafka(default = ignorable)]
        pub node: i32,
        #[kafka(default = versions = "0+")]
        pub epoch: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 900, versions = "0", flexible = "0+")]
    pub struct RowResponse {
        #[kafka(default = )]
        pub text: String,
    }
}

mod positional_values {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(response, 900, "0-1", "1+")]
    pub struct RowResponse {
        #[kafka("1+")]
        pub first: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(metadata(900, 0, 1), versions = "0-1", flexible = "none")]
    pub struct RowRecord {
        pub first: i32,
    }
}

fn main() {}
