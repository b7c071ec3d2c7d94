//! The versions in which a field is tagged.
#![allow(nonstandard_style, unused)]

mod tagged_before_first_flexible_version {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(tagged = 0)]
        pub count: i32,
        #[kafka(tagged = 1, versions = "1+")]
        pub page: i32,
        #[kafka(tagged = 2, tagged_versions = "1+", versions = "0+")]
        pub line: i32,
    }
}

mod tagged_before_or_after_field_exists {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-5", flexible = "2+")]
    pub struct Ledger {
        #[kafka(tagged = 0, tagged_versions = "0+", versions = "3-4")]
        pub amount: i64,
        #[kafka(tagged = 1, tagged_versions = "4+", versions = "3-4")]
        pub count: i32,
    }
}

mod missing_tag_number_in_partly_flexible_message {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-2", flexible = "1+")]
    pub struct Row {
        #[kafka(tagged)]
        pub count: i32,
    }
}

mod flexible_starts_above_valid_versions {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-2", flexible = "5+")]
    pub struct Topic {
        #[kafka(tagged = 0, versions = "3+")]
        later: i32,
        #[kafka(tagged = 1, versions = "1+")]
        id: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-2", flexible = "5+")]
    pub struct Partition {
        #[kafka(tagged = 0, tagged_versions = "2+")]
        id: i32,
    }
}

mod two_tagged_fields_in_non_flexible_message {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "none")]
    pub struct Ledger {
        #[kafka(tagged = 0, versions = "1+")]
        pub first: i32,
        #[kafka(tagged = 1)]
        pub second: i32,
    }
}

mod in_a_field_that_is_not_compact {
    use kafka_wire::{KafkaMessage, KafkaString};

    #[derive(KafkaMessage)]
    #[kafka(header, versions = "0-2", flexible = "2+")]
    pub struct Header {
        #[kafka(versions = "1+", flexible = "none", tagged = 0)]
        pub client_id: KafkaString,
        #[kafka(versions = "2+", flexible = "none", tagged = 1)]
        pub client_rack: KafkaString,
    }
}

mod in_no_version {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(tagged = 0, tagged_versions = "none")]
        pub count: i32,
        #[kafka(tagged = 1, versions = "none")]
        pub page: i32,
    }
}

mod tagged_map_key {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Row {
        #[kafka(tagged = 0, versions = "2+", map_key)]
        pub count: i32,
    }

    #[derive(KafkaMessage)]
    pub struct RowBeforeFlexible {
        #[kafka(map_key, entity = "topicName", tagged = 0, versions = "0+", tagged_versions = "1-3")]
        pub count: i32,
        #[kafka(tagged = 1, versions = "2+")]
        pub page: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-5", flexible = "2+")]
    pub struct Rows {
        #[kafka(map_key, entity = "topicName")]
        pub count: i32,
        pub rows: Vec<RowBeforeFlexible>,
    }
}

mod tagged_field_in_non_flexible_message {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "none")]
    pub struct Ledger {
        #[kafka(tagged = 0, versions = "2+")]
        pub count: i32,
    }
}

mod null_default_in_some_tagged_versions {
    use kafka_wire::{KafkaMessage, KafkaString};

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-4", flexible = "1+")]
    pub struct Topic {
        #[kafka(versions = "1+", tagged = 0, tagged_versions = "2+", nullable = "3+", default = null)]
        given: Option<KafkaString>,
        #[kafka(versions = "1+", tagged = 1, tagged_versions = "2+", nullable = "3+")]
        implied: Option<KafkaString>,
        #[kafka(versions = "1+", tagged = 2, tagged_versions = "2+", nullable = "3+", default = empty)]
        empty: Option<KafkaString>,
    }
}

mod null_in_some_tagged_versions {
    use kafka_wire::{KafkaMessage, KafkaString};

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(tagged = 0, versions = "2+", nullable = "3+", default = empty)]
        pub note: Option<KafkaString>,
        #[kafka(tagged = 1, versions = "2+", nullable = "3+")]
        pub page: Option<KafkaString>,
    }
}

mod partly_nullable_tag_in_non_flexible_message {
    use kafka_wire::{KafkaMessage, KafkaString};

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-4", flexible = "none")]
    pub struct Row {
        #[kafka(versions = "3+", tagged = 0, nullable = "4+")]
        pub rack: Option<KafkaString>,
    }
}

mod nullable_field_tagged_before_flexible {
    use kafka_wire::{KafkaMessage, KafkaString};

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-5", flexible = "4+")]
    pub struct Ledger {
        #[kafka(tagged = 0, tagged_versions = "3+", nullable = "4+")]
        pub owner: Option<KafkaString>,
        #[kafka(tagged = 1, versions = "3+", nullable = "5+")]
        pub note: Option<KafkaString>,
    }
}

mod tagged_outside_field_versions {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(tagged = 0, tagged_versions = "2+", versions = "3+")]
        pub count: i32,
        #[kafka(tagged = 1, tagged_versions = "2+", versions = "0-2")]
        pub page: i32,
    }
}

mod tagged_records_field {
    use kafka_wire::{KafkaMessage, Records};

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(tagged = 0, versions = "2+")]
        pub batch: Records,
    }
}

mod tagged_versions_without_tag {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(tagged_versions = "2+")]
        pub count: i32,
    }
}

mod tagged_versions_not_open_ended {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(tagged = 0, tagged_versions = "2-3")]
        pub count: i32,
    }
}

mod malformed_range_in_non_flexible_message {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-2", flexible = "none")]
    pub struct Ledger {
        #[kafka(tagged = 0, tagged_versions = "1X")]
        pub first: i32,
    }
}

mod tagged_versions_on_untaggable_fields {
    use kafka_wire::{KafkaMessage, Records};

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-5", flexible = "2+")]
    pub struct Rows {
        #[kafka(tagged_versions = "2+", versions = "0+")]
        pub records: Records,
        #[kafka(tagged_versions = "2+", versions = "0+", flexible = "none")]
        pub never_compact: String,
        pub rows: Vec<Row>,
    }

    #[derive(KafkaMessage)]
    pub struct Row {
        #[kafka(map_key, tagged_versions = "2+", versions = "0+")]
        pub key: i32,
        pub value: i32,
    }
}

mod versions_that_end_before_flexible {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-4", flexible = "2+")]
    pub struct Row {
        #[kafka(tagged = 0, versions = "0-1")]
        pub count: i32,
        #[kafka(tagged = 1, versions = "0+", tagged_versions = "1")]
        pub size: i32,
        #[kafka(tagged = 2, versions = "1+", tagged_versions = "0+")]
        pub rest: i32,
        #[kafka(tagged = 3, versions = "0-3", tagged_versions = "1-3")]
        pub last: i32,
    }
}

mod tagged_field_versions_not_open_ended {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(tagged = 0, versions = "2-3")]
        pub count: i32,
    }
}

mod missing_tag_number_in_non_flexible_message {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none")]
    pub struct Ledger {
        #[kafka(tagged)]
        pub first: i32,
        #[kafka(tagged = "1")]
        pub second: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none")]
    pub struct Page {
        #[kafka(tagged_versions = "0+")]
        pub first: i32,
    }
}

mod without_compact_length {
    use kafka_wire::{KafkaMessage, KafkaString};

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(tagged = 0, versions = "2+", flexible = "none")]
        pub note: KafkaString,
        #[kafka(tagged = 1, versions = "2+", flexible = "3+")]
        pub page: KafkaString,
        #[kafka(tagged = 2, flexible = "none")]
        pub title: KafkaString,
    }
}

fn main() {}
