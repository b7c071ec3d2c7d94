//! The numbers of tags.
#![allow(nonstandard_style, unused)]

mod missing_tag_number_after_pasted_json {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "0+")]
    pub struct Ledger {
        #[kafka({"tag": 0, "versions": "0+"})]
        pub first: i32,
        #[kafka(tagged)]
        pub second: i32,
    }
}

mod several_invalid_tags_in_one_struct {
    use kafka_wire::{KafkaMessage, KafkaString};

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-1", flexible = "0+")]
    pub struct Ranges {
        #[kafka(tagged = "0+")]
        pub first: i32,
        #[kafka(tagged = "0+")]
        pub second: i32,
        #[kafka(tagged = 5)]
        pub third: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-1", flexible = "0+")]
    pub struct ManyMistakes {
        #[kafka(tagged)]
        pub without: i32,
        #[kafka(tagged = 0)]
        pub right: i32,
        #[kafka(tagged = 0)]
        pub taken: i32,
        #[kafka(tagged = 7)]
        pub after_a_gap: i32,
        #[kafka(tagged = "2+")]
        pub range: i32,
        #[kafka(tagged = -1)]
        pub negative: KafkaString,
    }

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-1", flexible = "0+")]
    pub struct OtherKeys {
        #[kafka(tag = "5")]
        pub text: i32,
        #[kafka(tag = 5)]
        pub number: i32,
        #[kafka(tagged(3))]
        pub list: i32,
        #[kafka(tagged_versions = "0+")]
        pub versions: i32,
        #[kafka("tag": 3)]
        pub pasted: i32,
    }
}

mod first_tag_missing {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    struct Ledger {
        #[kafka(versions = "2+", tagged = 1)]
        page: i32,
        #[kafka(versions = "2+", tagged = "2")]
        line: i32,
        #[kafka(versions = "2+", tag = 3)]
        column: i32,
    }
}

mod fraction {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(tagged = 0.0, versions = "2+")]
        pub count: i32,
    }
}

mod gap {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(tagged = 0, versions = "2+")]
        pub count: i32,
        #[kafka(tagged = 2, versions = "2+")]
        pub page: i32,
        #[kafka(tagged = 5, versions = "2+")]
        pub line: i32,
    }
}

mod gap_after_a_wrong_tag {
    use kafka_wire::{KafkaMessage, Records};

    #[derive(KafkaMessage)]
    pub struct Row {
        #[kafka(tagged)]
        pub first: i32,
        #[kafka(tagged = 2)]
        pub second: i32,
    }

    #[derive(KafkaMessage)]
    pub struct Page {
        #[kafka(tagged = "x")]
        pub first: i32,
        #[kafka(tagged = 3)]
        pub second: i32,
        #[kafka(tagged = 5)]
        pub third: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "0+")]
    pub struct Ledger {
        #[kafka(tagged = 0)]
        pub records: Records,
        #[kafka(tagged = 1)]
        pub first: i32,
        #[kafka(tagged = 2)]
        pub second: i32,
    }
}

mod gap_before_a_tag_in_quotes {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "1+")]
    pub struct Ledger {
        #[kafka(tagged = "1", versions = "1+")]
        pub first: i32,
        #[kafka(tagged = 2, versions = "1+")]
        pub second: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "1+")]
    pub struct Book {
        #[kafka(tagged = "1", versions = "1+")]
        pub first: i32,
        #[kafka(tag = "2", versions = "1+")]
        pub second: i32,
    }
}

mod in_quotes {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(tagged = "0", versions = "2+")]
        pub count: i32,
    }
}

mod in_quotes_with_a_gap {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(tagged = "1", versions = "2+")]
        pub count: i32,
    }
}

mod negative {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(tagged = -1, versions = "2+")]
        pub count: i32,
    }
}

mod one_tag_three_times {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Ledger {
        #[kafka(tagged = 0)]
        pub page: i32,
        #[kafka(tagged = 0)]
        pub line: i32,
        #[kafka(tagged = 0)]
        pub column: i32,
    }
}

mod set_to_false {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(tagged = false)]
        pub count: i32,
    }
}

mod missing_tag_numbers_with_tag_0_in_use {
    use kafka_wire::KafkaMessage;

    #[derive(Debug, KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "0+")]
    pub struct Tags {
        #[kafka(tagged = 0)]
        pub a: i32,
        #[kafka(tagged)]
        pub b: i32,
        #[kafka(tagged_versions = "1+")]
        pub c: i32,
    }
}

mod duplicate_tag {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(tagged = 0, versions = "2+")]
        pub count: i32,
        #[kafka(tagged = 0, versions = "2+")]
        pub page: i32,
    }
}

mod duplicate_tag_before_gap {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "0+")]
    pub struct Row {
        #[kafka(tagged = 0)]
        pub count: i32,
        #[kafka(tagged = 0)]
        pub size: i32,
        #[kafka(tagged = 5)]
        pub rest: i32,
    }
}

mod duplicate_tag_and_quoted_tag {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "0+")]
    pub struct Ledger {
        #[kafka(tagged = 0)]
        pub first: i32,
        #[kafka(tagged = 1)]
        pub second: i32,
        #[kafka(tagged = 1)]
        pub third: i32,
        #[kafka(tagged = "3")]
        pub fourth: i32,
    }
}

mod too_large {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(tagged = 2147483648, versions = "2+")]
        pub count: i32,
    }
}

mod versions_or_flag_as_the_tag {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    struct Ledger {
        #[kafka(tagged = "3+")]
        page: i32,
        #[kafka(tag = 1, tagged = "2+")]
        line: i32,
        #[kafka(tagged, tag = 2, versions = "2+")]
        column: i32,
    }
}

mod with_a_suffix {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(tagged = 0u32, versions = "2+")]
        pub count: i32,
    }
}

mod duplicate_private_tag {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(private_tags)]
    pub struct Partition {
        #[kafka(tagged = 10000)]
        pub tier: i8,
        #[kafka(tagged = 10000)]
        pub zone: i8,
    }
}

fn main() {}
