//! Null and `Option`.
#![allow(nonstandard_style, unused)]

mod nullable_without_version_range {
    use kafka_wire::{KafkaMessage, KafkaString};

    #[derive(Debug, KafkaMessage)]
    #[kafka(data, versions = "0-1", flexible = "none")]
    pub struct Racks {
        #[kafka(nullable)]
        pub a: Option<KafkaString>,
        #[kafka(nullable = true)]
        pub b: Option<KafkaString>,
    }
}

mod nullable_on_unsupported_type {
    use kafka_wire::KafkaMessage;
    use std::sync::Arc;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none")]
    pub struct Ledger {
        #[kafka(nullable = "0+")]
        pub boxed: Box<str>,
        #[kafka(nullable = "0+", default = empty)]
        pub shared: Arc<str>,
        #[kafka(nullable = "0+")]
        pub count: usize,
        #[kafka(default = null)]
        pub letter: char,
        #[kafka(default = null)]
        pub sum: u64,
    }
}

mod nullable_array_element {
    use kafka_wire::{KafkaMessage, KafkaString};

    #[derive(KafkaMessage)]
    pub struct Row {
        pub notes: Vec<Option<KafkaString>>,
    }
}

mod option_nullable_in_no_version {
    use kafka_wire::{KafkaMessage, KafkaString};

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(nullable = "none", default = empty)]
        pub note: Option<KafkaString>,
    }
}

mod in_parentheses {
    use kafka_wire::{KafkaMessage, KafkaString};

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Topic {
        #[kafka(nullable(2))]
        name: Option<KafkaString>,
        #[kafka(versions(2))]
        id: i32,
    }
}

mod partly_nullable_error_code {
    use kafka_wire::{ErrorCode, KafkaMessage};

    #[derive(KafkaMessage)]
    pub struct Entry {
        #[kafka(nullable = "1+")]
        pub code: Option<ErrorCode>,
    }
}

mod null_default_not_nullable_in_all_field_versions {
    use kafka_wire::{KafkaMessage, KafkaString};

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "3-5", flexible = "3+")]
    pub struct Ping {
        #[kafka(nullable = "3+")]
        pub host: Option<KafkaString>,
        #[kafka(nullable = "4+")]
        pub rack: Option<KafkaString>,
        #[kafka(nullable = "3-5", default = null)]
        pub user: Option<KafkaString>,
    }
}

mod nullable_range_outside_field_versions {
    use kafka_wire::{KafkaMessage, KafkaString};

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(versions = "2+", nullable = "0-1")]
        pub note: Option<KafkaString>,
        #[kafka(nullable = "5+")]
        pub owner: Option<KafkaString>,
    }
}

mod implicit_null_default_on_partly_nullable_field {
    use kafka_wire::{KafkaMessage, KafkaString};

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(nullable = "1+")]
        pub note: Option<KafkaString>,
        #[kafka(nullable = "0-1", versions = "2+")]
        pub page: Option<KafkaString>,
    }
}

mod null_default_of_an_option_of_a_number {
    use kafka_wire::KafkaMessage;
    use uuid::Uuid;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-4", flexible = "1+")]
    pub struct Topic {
        #[kafka(default = null)]
        leader: Option<i32>,
        #[kafka(default = null, nullable = "2+")]
        active: Option<bool>,
        #[kafka(default = null)]
        id: Option<Uuid>,
    }
}

mod null_default_on_partly_nullable_field {
    use kafka_wire::{KafkaMessage, KafkaString};

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(nullable = "1+", default = null)]
        pub note: Option<KafkaString>,
    }
}

mod null_without_option {
    use kafka_wire::{KafkaMessage, KafkaString};

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(default = null)]
        pub note: KafkaString,
        #[kafka(default = null)]
        pub count: i32,
    }
}

mod null_without_option_in_some_versions {
    use kafka_wire::{KafkaMessage, KafkaString};

    #[derive(KafkaMessage)]
    pub struct Part {
        x: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-2", flexible = "1+")]
    pub struct Topic {
        #[kafka(nullable = "1+", default = null)]
        name: KafkaString,
        #[kafka(nullable = "1+", default = null)]
        boxed: Box<Part>,
        #[kafka(nullable = "0+", default = null)]
        parts: Vec<Part>,
    }
}

mod nullable_on_integer {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(nullable = "1+")]
        pub count: i32,
    }
}

mod option_in_a_box {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Cell {
        pub count: i32,
    }

    #[derive(KafkaMessage)]
    pub struct Row {
        pub cell: Box<Option<Cell>>,
    }
}

mod option_in_a_box_as_an_element {
    use kafka_wire::KafkaMessage;

    #[derive(Debug, KafkaMessage)]
    pub struct Inner {
        pub id: i32,
    }

    #[derive(Debug, KafkaMessage)]
    pub struct Outer {
        pub inner: Vec<Box<Option<Inner>>>,
    }
}

mod option_of_a_number {
    use kafka_wire::KafkaMessage;
    use uuid::Uuid;

    #[derive(KafkaMessage)]
    pub struct Row {
        pub count: Option<i32>,
        pub open: Option<bool>,
        #[kafka(default = null)]
        pub id: Option<Uuid>,
    }
}

mod option_of_unsupported_integer {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-1", flexible = "none")]
    pub struct Ledger {
        #[kafka(nullable = "1+")]
        pub count: Option<usize>,
        #[kafka(default = null)]
        pub byte: Option<u8>,
    }
}

mod option_of_option {
    use kafka_wire::{KafkaMessage, KafkaString};

    #[derive(KafkaMessage)]
    pub struct Row {
        pub note: Option<Option<KafkaString>>,
    }
}

mod set_to_false {
    use kafka_wire::{KafkaMessage, KafkaString};

    #[derive(Debug, KafkaMessage)]
    #[kafka(data, versions = "0-1", flexible = "none")]
    pub struct Racks {
        #[kafka(nullable = false)]
        pub a: Option<KafkaString>,
        #[kafka(nullable = false)]
        pub b: KafkaString,
    }
}

mod true_without_option {
    use kafka_wire::{KafkaMessage, KafkaString};

    #[derive(KafkaMessage)]
    pub struct Entry {
        #[kafka(nullable = true)]
        pub name: KafkaString,
        #[kafka(nullable)]
        pub codes: Vec<i32>,
        #[kafka(nullable = true)]
        pub count: i32,
    }
}

mod without_option {
    use kafka_wire::{KafkaMessage, KafkaString};

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    pub struct Ledger {
        #[kafka(nullable = "1+")]
        pub note: KafkaString,
    }
}

fn main() {}
