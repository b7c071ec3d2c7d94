//! Checks for memory amplification. Each API of both coordinators gets requests with long names and
//! one long list, against a large state that the response could repeat.

use kafka_coordinator::groups::{self, Client, GroupConfig, GroupRequest, Groups, Topic};
use kafka_coordinator::transactions::{
    self, TransactionConfig, TransactionRequest, TransactionResponse, Transactions,
};
use kafka_wire::messages::*;
use kafka_wire::{ApiKey, Base64Uuid, FieldType, KafkaMessage, StructSchema, json};
use serde_json::{Value, json};
use uuid::Uuid;

use crate::counting::{Counting, usage};

#[global_allocator]
static ALLOCATOR: Counting = Counting;

const ENTRIES: usize = 400;
const LONG: usize = 20_000;
const TOPIC_ID: Uuid = Uuid::from_u128(7);

const APIS: &str = "JoinGroup SyncGroup Heartbeat LeaveGroup ConsumerGroupHeartbeat ConsumerGroupDescribe \
    OffsetCommit TxnOffsetCommit OffsetFetch OffsetDelete ListGroups DescribeGroups DeleteGroups \
    InitProducerId AddPartitionsToTxn AddOffsetsToTxn EndTxn DescribeTransactions ListTransactions";

/// Builds a request from its schema.
#[derive(Debug, Clone, Copy)]
struct Shape {
    version: i16,
    /// The list that has many entries.
    list: &'static str,
    /// Whether the entries name different partitions.
    distinct: bool,
    /// The length of the names outside that list.
    names: usize,
}

impl Shape {
    /// `entry` is the position in the long list, inside of which names are short.
    fn fields(&self, schema: &StructSchema, entry: Option<usize>) -> Value {
        let present = schema.fields.iter().filter(|field| field.versions.contains(self.version));
        let values = present.map(|field| {
            let mut key = field.schema_name.to_owned();
            key[..1].make_ascii_lowercase();
            let is_new_member = schema.name == "JoinGroupRequest" && key == "memberId";
            (
                key,
                if is_new_member {
                    json!("")
                } else {
                    self.value(field.schema_name, &field.ty, entry)
                },
            )
        });
        Value::Object(values.collect())
    }

    fn value(&self, name: &str, ty: &FieldType, entry: Option<usize>) -> Value {
        let has = |word| name.contains(word);
        let text = |length| json!("x".repeat(if entry.is_none() { length } else { 1 }));
        match ty {
            FieldType::Array(_) if name == "TopicPartitions" && self.list != name => json!([]),
            FieldType::Array(element) if name == self.list && entry.is_none() => {
                (0..ENTRIES).map(|at| self.value(name, element, Some(at))).collect()
            }
            FieldType::Array(element) => json!([self.value(name, element, entry)]),
            FieldType::Struct(schema) => self.fields(schema, entry),
            FieldType::Uuid => json!(Base64Uuid(TOPIC_ID).to_string()),
            FieldType::Bytes => json!(""),
            FieldType::Bool => json!(false),
            FieldType::String if has("Regex") || has("Pattern") => {
                json!("()".repeat(self.names / 2))
            }
            FieldType::String if has("Instance") || has("Assignor") => Value::Null,
            FieldType::String if name == "Name" || has("Topic") => json!("t"),
            FieldType::String if has("Metadata") => text(4000),
            FieldType::String => text(self.names),
            _ if has("Timeout") => json!(10_000),
            _ if has("Partition") => json!(entry.filter(|_| self.distinct).unwrap_or(0)),
            _ if has("Generation") || has("Retention") => json!(-1),
            _ => json!(0),
        }
    }
}

/// The names of a struct's lists, with those of its nested structs.
fn lists(schema: &'static StructSchema, version: i16) -> Vec<&'static str> {
    let present = schema.fields.iter().filter(|field| field.versions.contains(version));
    let lists = present.filter(|field| matches!(field.ty, FieldType::Array(_))).flat_map(|field| {
        let nested = field.ty.nested().map(|nested| lists(nested, version));
        nested.into_iter().flatten().chain([field.schema_name])
    });
    lists.collect()
}

struct Broker {
    groups: Groups<()>,
    transactions: Transactions<()>,
}

impl Broker {
    /// Has a group with a large offset, and an open transaction, with ids of this length.
    fn new(names: usize) -> Self {
        let mut groups = Groups::new(GroupConfig::default(), 0);
        groups.put_topic(Topic { name: "t".into(), id: TOPIC_ID, partitions: ENTRIES as i32 });
        let transactions = Transactions::new(TransactionConfig::default(), 0, 0..10);
        let mut broker = Self { groups, transactions };

        let shape = Shape { version: 2, list: "", distinct: false, names };
        for api in ["OffsetCommit", "InitProducerId", "AddPartitionsToTxn"] {
            broker.send(api, shape.version, &body(api, shape));
        }
        assert_eq!(broker.groups.committed(&"x".repeat(names), "t", 0), Some(0));
        broker
    }

    /// Decodes and handles a request, and encodes its answer.
    fn send(&mut self, api: &str, version: i16, body: &[u8]) {
        let key = ApiKey(schema(&format!("{api}Request")).unwrap().api_key.unwrap());
        let Some(request) = GroupRequest::from_body(key, version, body).unwrap() else {
            return self.send_transactional(api, version, body);
        };
        self.groups.handle(1, (), &Client::new("c", ""), version, request);
        while let Some(output) = self.groups.poll() {
            match output {
                groups::Output::Store { mark, .. } => self.groups.stored(mark),
                groups::Output::Answer { response, .. } => _ = response.to_body(version).unwrap(),
            }
        }
    }

    fn send_transactional(&mut self, api: &str, version: i16, body: &[u8]) {
        macro_rules! serve {
            ($($api:ident: $request:ident,)*) => {
                let request: TransactionRequest = match api {
                    $(stringify!($api) => $request::from_slice(body, version).unwrap().into(),)*
                    _ => panic!("{api}"),
                };
                self.transactions.handle(1, (), version, request, |_, _| true);
                while let Some(output) = self.transactions.poll() {
                    match output {
                        transactions::Output::Store { mark, .. } => self.transactions.stored(mark),
                        $(transactions::Output::Answer { response: TransactionResponse::$api(response), .. } => {
                            response.to_bytes(version).unwrap();
                        })*
                        _ => {}
                    }
                }
            };
        }
        serve! {
            InitProducerId: InitProducerIdRequest,
            AddPartitionsToTxn: AddPartitionsToTxnRequest,
            AddOffsetsToTxn: AddOffsetsToTxnRequest,
            EndTxn: EndTxnRequest,
            DescribeTransactions: DescribeTransactionsRequest,
            ListTransactions: ListTransactionsRequest,
        }
    }
}

fn body(api: &str, shape: Shape) -> Vec<u8> {
    let schema = schema(&format!("{api}Request")).unwrap();
    json::encode(schema, &shape.fields(&schema.root, None).into(), shape.version).unwrap()
}

#[test]
fn peak_memory_is_linear_in_request_size() {
    for api in APIS.split_whitespace() {
        let root = &schema(&format!("{api}Request")).unwrap().root;
        let versions = Vec::from_iter((0..20).filter(|&one| root.versions.contains(one)));
        for version in [versions[0], versions[versions.len() - 1]] {
            for list in lists(root, version).into_iter().chain([""]) {
                for (names, distinct) in [(1, false), (LONG, false), (LONG, true)] {
                    let shape = Shape { version, list, distinct, names };
                    let (mut broker, body) = (Broker::new(names), body(api, shape));
                    let ((), used) = usage(|| broker.send(api, version, &body));
                    let bound = (3 << 20) + 100 * body.len();
                    assert!(
                        used.peak <= bound,
                        "{api} {shape:?}: {used:?} for {} bytes",
                        body.len()
                    );
                }
            }
        }
    }
}
