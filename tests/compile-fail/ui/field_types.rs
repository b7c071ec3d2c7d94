//! Types that Kafka does not have.
#![allow(nonstandard_style, unused)]

mod array_of_arrays {
    use std::collections::HashSet;
    use std::sync::Arc;

    use kafka_wire::{KafkaMessage, LazyArray};

    #[derive(KafkaMessage)]
    pub struct Row<'a> {
        pub a: Vec<Vec<i32>>,
        pub b: Option<Vec<Vec<String>>>,
        pub fixed: Vec<[i32; 2]>,
        pub set: Vec<HashSet<i32>>,
        pub shared: LazyArray<'a, Arc<Vec<i32>>>,
        pub slice: Vec<&'a [i32]>,
        pub boxed: Box<Vec<[i32; 2]>>,
    }

    #[derive(KafkaMessage)]
    pub struct Rows(Option<Vec<[i32; 2]>>);

    #[derive(KafkaMessage)]
    pub struct Assignment {
        #[kafka(entity = "brokerId")]
        pub replicas: Vec<Vec<i32>>,
    }
}

mod array_of_records {
    use kafka_wire::{KafkaMessage, Records};

    #[derive(KafkaMessage)]
    pub struct Row {
        pub a: Vec<Records>,
    }
}

mod reference_or_cow_of_owned_type {
    use std::borrow::Cow;

    use bytes::Bytes;
    use kafka_wire::KafkaMessage;
    #[allow(unused_imports)]
    use kafka_wire::{Records, RecordsRef};

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none")]
    pub struct Row<'a> {
        pub name: &'a String,
        pub list: &'a Vec<i32>,
        pub head: &'a Bytes,
        pub body: &'a [u8; 4],
        pub more: &'a Records,
        pub text: Cow<'a, String>,
        pub data: Cow<'a, Vec<u8>>,
        pub rows: Cow<'a, [i32]>,
    }
}

mod boxed_or_optional_scalar {
    use kafka_wire::{KafkaMessage, KafkaString};

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none")]
    pub struct Row {
        pub count: Box<Option<i32>>,
        pub name: Box<Option<KafkaString>>,
        pub hash: Option<[u8; 16]>,
    }
}

mod fixed_array {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Row {
        pub a: [i32; 3],
        pub b: [u8; 16],
    }
}

mod unsupported_f32 {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Row {
        pub a: f32,
    }
}

mod function_or_raw_pointer {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Row {
        pub a: fn(),
        pub b: *const i32,
        pub c: Box<dyn Fn()>,
    }
}

mod int_array_of_bytes {
    use kafka_wire::{IntArray, KafkaMessage};

    #[derive(KafkaMessage)]
    pub struct Row<'a> {
        pub payload: IntArray<'a, u8>,
    }
}

mod int_array_of_non_integers {
    use kafka_wire::{IntArray, KafkaMessage};

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "0+")]
    pub struct Broker<'a> {
        pub flags: IntArray<'a, bool>,
        pub names: Option<IntArray<'a, &'a str>>,
    }

    #[derive(KafkaMessage)]
    #[kafka(optimize_for = code_size)]
    pub struct Rack<'a> {
        pub weights: IntArray<'a, f64>,
        pub ids: IntArray<'a, i16>,
    }
}

mod unsupported_integer_types {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Row {
        pub a: usize,
        pub b: u8,
        pub c: u64,
        pub d: i128,
        pub e: Vec<isize>,
    }
}

mod lazy_array_of_bytes {
    use kafka_wire::{KafkaMessage, LazyArray};

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none")]
    pub struct Ledger<'a> {
        pub first: LazyArray<'a, u8>,
        pub second: Option<LazyArray<'a, u8>>,
    }
}

mod unsupported_map_types {
    use std::collections::HashMap;

    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Row {
        pub a: HashMap<String, i32>,
        pub b: std::collections::BTreeMap<i32, i32>,
    }
}

mod unsupported_std_types {
    use std::net::IpAddr;
    use std::num::{NonZero, NonZeroI64, Wrapping};
    use std::path::PathBuf;
    use std::sync::Arc;
    use std::sync::atomic::AtomicI32;
    use std::time::SystemTime;

    use kafka_wire::KafkaMessage;
    use kafka_wire::frame::RequestFrame;

    #[derive(KafkaMessage)]
    pub struct Row {
        pub path: PathBuf,
        pub address: IpAddr,
        pub at: SystemTime,
        pub count: NonZero<i32>,
        pub sum: NonZeroI64,
        pub epoch: AtomicI32,
        pub hash: Wrapping<u64>,
        pub size: Arc<usize>,
        pub frame: RequestFrame,
        pub sizes: Vec<Option<usize>>,
        pub twice: Option<Option<u64>>,
        pub paths: Option<Option<PathBuf>>,
    }
}

mod phantom_data {
    use kafka_wire::KafkaMessage;
    use std::marker::PhantomData;

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none")]
    pub struct Ledger<T> {
        pub count: i32,
        pub marker: PhantomData<T>,
    }

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none")]
    pub struct Page<'a, T> {
        pub name: &'a str,
        pub marker: PhantomData<T>,
        pub other: PhantomData<&'a ()>,
    }

    #[derive(KafkaMessage)]
    pub struct Id<T>(PhantomData<T>);
}

mod unsupported_references {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Row<'a> {
        pub a: &'a mut str,
        pub b: &'a [i32],
        pub c: &'a String,
        pub d: Vec<&'a i32>,
    }
}

mod reference_to_a_reference {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Row<'a> {
        pub text: &'a &'a str,
        pub bytes: &'a &'a [u8],
        pub deep: &'a &'a &'a str,
        pub mutable: &'a mut &'a str,
        pub element: Vec<&'a &'a str>,
        pub or_null: Option<&'a &'a str>,
    }
}

mod unsupported_set_or_deque {
    use std::collections::{HashSet, VecDeque};

    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Row {
        pub a: HashSet<i32>,
        pub b: VecDeque<i32>,
    }
}

mod unsupported_arc_mutex_or_phantom_data {
    use std::sync::Arc;

    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Row {
        pub a: Arc<String>,
        pub b: std::marker::PhantomData<i32>,
        pub c: std::sync::Mutex<i32>,
    }
}

mod arc_of_str_or_bytes {
    use kafka_wire::KafkaMessage;
    use std::sync::Arc;

    #[derive(Debug, KafkaMessage)]
    pub struct Shared {
        pub text: Arc<str>,
        pub bytes: Arc<[u8]>,
    }
}

mod static_lifetime {
    use std::borrow::Cow;

    use bytes::Bytes;
    use kafka_wire::{IntArray, KafkaMessage, LazyArray, RecordsRef};

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none")]
    pub struct Chunk {
        pub topic: &'static str,
        pub payload: Option<&'static [u8]>,
        pub rack: Cow<'static, str>,
        pub records: RecordsRef<'static>,
        pub replicas: IntArray<'static, i32>,
        pub names: Vec<&'static str>,
        pub headers: LazyArray<'static, Header>,
        pub key: Bytes,
    }

    #[derive(Clone, KafkaMessage)]
    pub struct Header(i32);

    #[derive(KafkaMessage)]
    pub struct Topic(&'static str);

    #[derive(KafkaMessage)]
    pub struct Borrowed<'b> {
        pub name: &'b str,
        pub topic: Option<Topics<'static>>,
        pub topics: Vec<Topics<'static>>,
    }

    #[derive(KafkaMessage)]
    pub struct Topics<'a>(&'a str);

    fn main() {
        let _ = Chunk::from_slice(b"", 0);
    }
}

mod unsupported_char_or_boxed_str {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Row {
        pub a: char,
        pub b: Box<str>,
    }
}

mod unsupported_tuples {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Row {
        pub a: (i32, i32),
        pub b: (),
        pub elements: Vec<Option<(i32, i32)>>,
        pub twice: Option<Option<(i32, i32)>>,
    }
}

mod u8_in_path_qualified_lazy_array {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Entry<'a> {
        pub codes: kafka_wire::LazyArray<'a, u8>,
    }
}

mod custom_type_named_uuid {
    use kafka_wire::KafkaMessage;
    use uuid::Uuid;

    #[derive(KafkaMessage)]
    pub struct Row {
        #[kafka(default = 5)]
        pub first: Uuid,
        #[kafka(entity = "producerId")]
        pub second: Uuid,
        pub third: Option<Uuid>,
    }
}

mod unsized_types {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    pub struct Topic {
        pub id: i32,
        pub name: str,
    }

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none")]
    pub struct Chunk {
        pub payload: [u8],
    }

    #[derive(KafkaMessage)]
    pub struct Any(dyn Send);
}

fn main() {}
