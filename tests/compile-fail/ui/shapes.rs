//! Tuple structs, boxes and other shapes.
#![allow(nonstandard_style, unused)]

mod box_of_non_struct {
    use kafka_wire::{KafkaMessage, KafkaString};

    #[derive(KafkaMessage)]
    pub struct Row {
        pub first: Box<i32>,
        pub second: Option<Box<KafkaString>>,
        pub third: Vec<Box<i8>>,
        #[kafka(default = empty)]
        pub fourth: Box<Box<Vec<i32>>>,
    }
}

mod boxes_in_a_box {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Ledger {
        pub counts: Box<Vec<Box<i32>>>,
        pub count: Option<Box<Box<i32>>>,
    }
}

mod message_as_a_tuple_struct {
    use kafka_wire::KafkaMessage;

    #[derive(Debug, KafkaMessage)]
    #[kafka(response, api_key = 900, versions = "0-1", flexible = "1+")]
    pub struct PingResponse(pub i32);
}

mod message_in_empty_parentheses {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 900, versions = "0", flexible = "none")]
    pub struct PingResponse();
}

mod newtype_of_an_option {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Note(Option<String>);
}

mod newtype_of_an_optional_number {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct BrokerId(Option<i32>);
}

mod newtypes_of_nested_unsupported_types {
    use std::sync::Arc;

    use kafka_wire::{KafkaMessage, TaggedFields};

    #[derive(KafkaMessage)]
    pub struct Size(Option<usize>);

    #[derive(KafkaMessage)]
    pub struct Host(Option<Option<String>>);

    #[derive(KafkaMessage)]
    pub struct Names(Box<Option<Vec<String>>>);

    #[derive(KafkaMessage)]
    pub struct Unknown(Option<TaggedFields>);

    #[derive(KafkaMessage)]
    pub struct Shared(Arc<TaggedFields>);

    #[derive(KafkaMessage)]
    pub struct Payload(Vec<Option<u8>>);
}

mod newtype_of_usize {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Offset(usize);
}

mod newtype_with_a_marker {
    use std::marker::PhantomData;

    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Id<T>(i64, PhantomData<T>);
}

mod newtype_with_message_attributes {
    use kafka_wire::{KafkaMessage, KafkaString};

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "0+")]
    pub struct GroupId(pub KafkaString);

    #[derive(KafkaMessage)]
    #[kafka(data)]
    pub struct MemberId(pub KafkaString);

    #[derive(KafkaMessage)]
    #[kafka(data, name = "Instance")]
    pub struct InstanceId(pub KafkaString);
}

mod repr_packed_struct {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none")]
    #[repr(C, packed)]
    pub struct Point {
        pub x: i32,
        #[kafka(ignorabel)]
        pub y: i8,
    }

    #[derive(KafkaMessage)]
    #[repr(packed(2))]
    pub struct BrokerId(i32);

    fn main() {
        let _ = (Point::default().to_bytes(0), BrokerId::default());
    }
}

mod recursive_struct {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Row {
        pub rows: Vec<Row>,
        pub parent: Option<Box<Self>>,
    }

    #[derive(KafkaMessage)]
    pub struct Tree<T> {
        pub value: T,
        pub children: Vec<Self>,
    }

    #[derive(KafkaMessage)]
    pub struct Uuid {
        pub parts: Vec<Self>,
    }

    #[derive(KafkaMessage)]
    pub struct Records {
        pub next: Option<Box<Self>>,
        pub previous: Option<Box<Records>>,
    }

    #[derive(KafkaMessage)]
    pub struct Bytes(pub Box<Self>);
}

mod tuple_struct_with_two_fields {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Pair(i32, i64);
}

mod tuple_struct_of_wrong_types {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Pair(u64, pub Option<i32>);

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none")]
    pub struct Message(f32, Option<bool>);
}

mod tuple_struct_without_fields {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Nothing();
}

mod union_item {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub union Number {
        int: i32,
        float: f64,
    }
}

fn main() {}
