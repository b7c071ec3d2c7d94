//! Version ranges.
#![allow(nonstandard_style, unused)]

mod start_greater_than_end {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(versions = "9-7")]
        pub count: i32,
    }
}

mod upper_bound_only {
    use kafka_wire::KafkaMessage;

    #[derive(Debug, KafkaMessage)]
    #[kafka(data, versions = "0-9", flexible = "none")]
    pub struct Below {
        #[kafka(versions = "<3")]
        pub a: i32,
        #[kafka(versions = "<=3")]
        pub b: i32,
        #[kafka(versions = "..3")]
        pub c: i32,
        #[kafka(versions = "..=3")]
        pub d: i32,
    }
}

mod uppercase_none {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(versions = "NONE")]
        pub count: i32,
    }
}

mod malformed_closed_range_where_open_ended_required {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-4", flexible = "0 - 3")]
    pub struct Ledger {
        #[kafka(tagged = 0, versions = "<3")]
        pub first: i32,
        #[kafka(tagged = 1, tagged_versions = "9-7")]
        pub second: i32,
    }
}

mod non_ascii_digits {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(versions = "١+")]
        pub count: i32,
    }
}

mod empty {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(versions = "")]
        pub count: i32,
    }
}

mod start_too_large {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "99999+")]
    pub struct Ledger {
        #[kafka(versions = "40000+")]
        pub count: i32,
        #[kafka(versions = "70000+", tagged = 0)]
        pub limit: i32,
        #[kafka(versions = "50000")]
        pub rest: i32,
    }
}

mod in_parentheses {
    use kafka_wire::{KafkaMessage, KafkaString};

    #[derive(KafkaMessage)]
    #[kafka(data, versions(0, 4), flexible(2, 4))]
    pub struct Topic {
        #[kafka(versions(1, 3))]
        pair: i32,
        #[kafka(versions("1", "3"))]
        quoted: i32,
        #[kafka(versions(1..=3))]
        inclusive: i32,
        #[kafka(versions(1..3))]
        exclusive: i32,
        #[kafka(versions(0, 2, 4))]
        three: i32,
        #[kafka(versions("1 - 3"))]
        spaced: i32,
        #[kafka(tagged = 0, tagged_versions(2, 4))]
        tag: i32,
        #[kafka(nullable(0, 32767))]
        name: Option<KafkaString>,
    }
}

mod negative {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(versions = "-1+")]
        pub count: i32,
    }
}

mod no_end {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(versions = "0-")]
        pub count: i32,
    }
}

mod malformed_range_in_each_attribute {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "1X", flexible = "1X")]
    pub struct Ledger {
        #[kafka(versions = "1X")]
        pub first: i32,
        #[kafka(nullable = "1X", default = empty)]
        pub second: Option<String>,
        #[kafka(tagged = 0, versions = "2+", tagged_versions = "1X")]
        pub third: i32,
        #[kafka(tagged = 1, versions = "1X")]
        pub fourth: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(versions = "1X")]
    pub struct Page {
        pub first: i32,
    }
}

mod no_start {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(versions = "+3")]
        pub count: i32,
    }
}

mod none_without_quotes {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = None, flexible = None)]
    pub struct Ledger {
        #[kafka(nullable = None, default = empty)]
        pub text: Option<String>,
    }
}

mod number_where_open_ended_range_required {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = 2)]
    pub struct Ledger {
        #[kafka(versions = "2+", tagged = 0, tagged_versions = 3)]
        pub count: i32,
    }
}

mod open_ended_without_quotes {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(versions = 2+)]
        pub count: i32,
    }
}

mod rust_range {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(versions = "1..4")]
        pub count: i32,
    }
}

mod spaces {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(versions = " 1 - 3 ")]
        pub count: i32,
    }
}

mod struct_in_no_version {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(versions = "none")]
    pub struct Row {
        pub count: i32,
    }
}

mod too_large {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(versions = "0-32768")]
        pub count: i32,
    }
}

mod two_ranges {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(versions = "0-1,3-4")]
        pub count: i32,
    }
}

mod version_with_v_prefix {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "v0-v3", flexible = "V2+")]
    pub struct Ledger {
        #[kafka(introduced = "v2")]
        pub count: i32,
        #[kafka(since = "v1", until = "v2")]
        pub page: i32,
        #[kafka(versions = "v3")]
        pub line: i32,
    }
}

mod without_quotes {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(versions = 7)]
        pub count: i32,
        #[kafka(versions = '1')]
        pub page: i32,
    }
}

mod word_instead_of_range {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(versions = "all")]
        pub count: i32,
    }
}

fn main() {}
