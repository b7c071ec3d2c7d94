//! The field that keeps unknown tagged fields.
#![allow(nonstandard_style, unused)]

mod newtype_of_tagged_fields {
    use kafka_wire::{KafkaMessage, TaggedFields};

    #[derive(KafkaMessage)]
    pub struct Unknown(TaggedFields);
}

mod tagged_fields_twice {
    use kafka_wire::{KafkaMessage, TaggedFields};

    #[derive(KafkaMessage)]
    pub struct Row {
        pub unknown: TaggedFields,
        #[kafka(versions = "2+")]
        pub others: kafka_wire::TaggedFields,
    }
}

mod tagged_fields_twice_with_attributes {
    use kafka_wire::{KafkaMessage, TaggedFields};

    #[derive(KafkaMessage)]
    pub struct Row {
        #[kafka(unknown_tagged_fields)]
        pub first: TaggedFields,
        #[kafka(tagged)]
        pub second: TaggedFields,
    }
}

mod field_named_unknown_tagged_fields_with_wrong_type {
    use std::collections::HashMap;

    use kafka_wire::{KafkaMessage, KafkaString, TaggedFields};

    #[derive(KafkaMessage)]
    pub struct Node {
        pub unknown_tagged_fields: HashMap<u32, Vec<u8>>,
    }

    #[derive(KafkaMessage)]
    pub struct Rack {
        pub unknown_tagged_fields: Vec<Vec<u8>>,
    }

    #[derive(KafkaMessage)]
    pub struct Shelf {
        #[kafka(tagged = 0)]
        pub unknown_tagged_fields: Option<KafkaString>,
    }
}

mod unknown_tagged_fields_in_a_map {
    use bytes::Bytes;
    use kafka_wire::KafkaMessage;
    use std::collections::BTreeMap;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        pub count: i32,
        pub unknown_tagged_fields: BTreeMap<i32, Bytes>,
    }
}

mod unknown_tagged_fields_in_an_option {
    use kafka_wire::{KafkaMessage, TaggedFields};

    #[derive(KafkaMessage)]
    pub struct Row {
        #[kafka(tagged = 0, nullable = "1+")]
        pub unknown: Option<TaggedFields>,
    }

    #[derive(KafkaMessage)]
    pub struct Page {
        pub unknown: Vec<TaggedFields>,
        pub others: Box<TaggedFields>,
    }

    #[derive(KafkaMessage)]
    pub struct Sheet {
        pub unknown: TaggedFields,
        #[kafka(tagged = 0)]
        pub others: Option<TaggedFields>,
    }
}

mod map_field_named_tagged_fields {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    struct Ledger {
        tagged_fields: std::collections::BTreeMap<i32, Vec<u8>>,
    }
}

mod unknown_tagged_fields_with_wrong_type {
    use std::collections::BTreeMap;

    use kafka_wire::{KafkaMessage, TaggedFields};

    type Tags = TaggedFields;

    #[derive(KafkaMessage)]
    pub struct Row {
        #[kafka(unknown_tagged_fields)]
        pub unknown: BTreeMap<u32, Vec<u8>>,
    }

    #[derive(KafkaMessage)]
    pub struct Cell {
        #[kafka(unknown_tagged_fields)]
        pub unknown: Vec<u8>,
    }

    #[derive(KafkaMessage)]
    pub struct Maybe {
        pub maybe: Option<TaggedFields>,
    }

    #[derive(KafkaMessage)]
    pub struct Cells {
        pub boxed: Box<TaggedFields>,
    }

    #[derive(KafkaMessage)]
    pub struct Right {
        #[kafka(unknown_tagged_fields)]
        pub unknown: Tags,
    }
}

mod unknown_tagged_fields_on_the_struct {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+", unknown_tagged_fields)]
    pub struct Ledger {
        pub count: i32,
    }
}

mod unknown_tagged_fields_twice {
    use kafka_wire::{KafkaMessage, TaggedFields};

    #[derive(KafkaMessage)]
    pub struct Row {
        #[kafka(unknown_tagged_fields)]
        pub unknown: TaggedFields,
        #[kafka(unknown_tagged_fields)]
        pub others: TaggedFields,
    }
}

mod unknown_tagged_fields_with_versions {
    use kafka_wire::{KafkaMessage, TaggedFields};

    #[derive(KafkaMessage)]
    pub struct Row {
        #[kafka(unknown_tagged_fields, versions = "2+", ignorable)]
        pub unknown: TaggedFields,
    }
}

fn main() {}
