//! Compares direct and delegated calls of every API.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex};

use bytes::Bytes;
use kafka_broker::{Authorizer, Broker, MemoryStore, Operation, Target};
use kafka_wire::frame::ResponseFrame;
use kafka_wire::inspect::{StructValue, Value, read, sample_value, write};
use kafka_wire::messages::{request_schema, response_schema};
use kafka_wire::server::Context;
use kafka_wire::uuid::Uuid;
use kafka_wire::{
    ApiKey, ApiVersion, DecodeOptions, EntityType, FieldSchema, KafkaMessage, Request,
    RequestHeader, VersionRange,
};

use super::private_api::{APIS, DelegateRequest, connect};
use super::with_offset;
use crate::support::*;

/// Allows everything except some permissions, and records what it is asked.
#[derive(Clone, Default)]
struct Recorder(Arc<Mutex<Recording>>);

#[derive(Default)]
struct Recording {
    denied: Vec<String>,
    permissions: BTreeSet<String>,
    /// The API keys in the headers.
    keys: BTreeSet<i16>,
}

impl Authorizer for Recorder {
    fn allows(&self, context: &Context, operation: Operation, target: Target<'_>) -> bool {
        let permission = format!("{operation:?} {target:?}");
        let mut recording = self.0.lock().unwrap();
        recording.keys.insert(context.header().request_api_key.0);
        recording.permissions.insert(permission.clone());
        !recording.denied.contains(&permission)
    }
}

#[derive(Clone, Copy)]
enum Route {
    Direct,
    Delegated,
}

/// The permissions that a request was checked for, and the error codes in its response.
#[derive(Debug, PartialEq)]
struct Outcome {
    permissions: BTreeSet<String>,
    errors: BTreeSet<i64>,
}

/// A request for the topic `orders`, the group `billing` and the transactional id `app`.
fn request(api: ApiKey, version: ApiVersion, topic_id: Uuid) -> Bytes {
    fn fill(field: &FieldSchema, value: &mut Value, topic_id: Uuid) {
        match (&mut *value, field.entity_type, field.schema_name) {
            (Value::Array(all), _, "StateFilters" | "ProducerIdFilters") => all.clear(),
            (Value::Array(all), ..) => all.iter_mut().for_each(|it| fill(field, it, topic_id)),
            (Value::Struct(it), ..) => it.fields_mut().for_each(|(f, it)| fill(f, it, topic_id)),
            (Value::Text(text), Some(EntityType::GroupId), _) => *text = "billing".into(),
            (Value::Text(text), Some(EntityType::TransactionalId), _) => *text = "app".into(),
            (Value::Text(text), ..) => *text = "orders".into(),
            (Value::Uuid(id), ..) => *id = topic_id,
            (Value::Bool(flag), _, name) => *flag = name.starts_with("Include"),
            (Value::Int(number), _, "Acks") => *number = 1,
            (Value::Int(number), _, "ResourceType") => *number = 2,
            (Value::Int(number), _, "ReplicaId") => *number = -1,
            _ => {}
        }
    }
    let schema = request_schema(api).unwrap();
    let mut request = sample_value(schema, version);
    for (field, value) in request.fields_mut().filter(|(field, _)| field.is_positional(version)) {
        fill(field, value, topic_id);
    }
    write(schema, &request, version).unwrap().into()
}

fn collect_errors(value: &StructValue, errors: &mut BTreeSet<i64>) {
    for (field, value) in value.fields() {
        match value {
            Value::Int(code) if *code != 0 && field.schema_name.ends_with("ErrorCode") => {
                errors.insert(*code);
            }
            Value::Array(elements) => elements.iter().for_each(|element| {
                if let Value::Struct(element) = element {
                    collect_errors(element, errors);
                }
            }),
            _ => {}
        }
    }
}

/// Returns the response body.
async fn send_directly(broker: &Broker, api: ApiKey, version: ApiVersion, body: &[u8]) -> Bytes {
    let header =
        RequestHeader { request_api_key: api, request_api_version: version, ..Default::default() };
    let header = header.to_bytes(api.request_header_version(version).unwrap()).unwrap();
    let size = i32::try_from(header.len() + body.len()).unwrap().to_be_bytes();
    let response = Client::of(&broker.server()).send_frame([&size, &*header, body].concat()).await;
    ResponseFrame::from_bytes(&response.unwrap(), api, version).unwrap().body
}

/// Sends one request to a new broker that grants every permission except `denied`.
async fn call(api: ApiKey, version: ApiVersion, denied: &[String], route: Route) -> Outcome {
    let recorder = Recorder::default();
    let broker = with_offset(MemoryStore::new(), config().with_authorizer(recorder.clone())).await;
    transactional(&mut Client::of(&broker.server()), "app").await;
    *recorder.0.lock().unwrap() = Recording { denied: denied.into(), ..Default::default() };
    let body = request(api, version, broker.topic("orders").await.unwrap().id);

    let (key, response) = match route {
        Route::Direct => (api, Ok(send_directly(&broker, api, version, &body).await)),
        Route::Delegated => {
            let request = DelegateRequest { api_key: api, version, body };
            let response = connect(&broker).send(&request, version).await;
            (DelegateRequest::API_KEY, result(response.error_code, response.body))
        }
    };
    let mut errors = BTreeSet::new();
    match response {
        Ok(body) => {
            let response =
                read(response_schema(api).unwrap(), &body, version, &DecodeOptions::new());
            collect_errors(&response.unwrap(), &mut errors);
        }
        Err(code) => _ = errors.insert(code.0.into()),
    }

    let Recording { permissions, keys, .. } = std::mem::take(&mut *recorder.0.lock().unwrap());
    assert!(keys.iter().all(|seen| *seen == key.0), "{api}: the authorizer saw the keys {keys:?}");
    Outcome { permissions, errors }
}

/// Compares both routes with all permissions, and then without each one that is checked. A denial
/// can lead to further checks, which are denied too. Returns the number of denials.
async fn compare(api: ApiKey, version: ApiVersion) -> usize {
    let mut seen = BTreeSet::new();
    let mut pending = vec![Vec::new()];
    while let Some(denied) = pending.pop() {
        let direct = call(api, version, &denied, Route::Direct).await;
        let delegated = call(api, version, &denied, Route::Delegated).await;
        assert_eq!(delegated, direct, "{api} {version} without {denied:?}");

        let new = direct.permissions.into_iter().filter(|it| seen.insert(it.clone()));
        pending.extend(new.map(|permission| [&denied[..], &[permission]].concat()));
    }
    seen.len()
}

/// The APIs that `Broker` handles, with their versions. The server itself handles the others.
fn handled(broker: &Broker) -> Vec<(ApiKey, VersionRange)> {
    let others = [ApiKey::API_VERSIONS, ApiKey::SASL_HANDSHAKE, ApiKey::SASL_AUTHENTICATE];
    let server = broker.server();
    let apis = server.apis().filter(|api| !others.contains(&api.api_key));
    apis.map(|api| (api.api_key, api.versions)).collect()
}

#[tokio::test(start_paused = true)]
async fn delegated_request_needs_the_permissions_of_a_direct_one() {
    let broker = Broker::open(MemoryStore::new(), config()).await.unwrap();
    for (api, versions) in handled(&broker) {
        assert!(APIS.contains(&api), "add {api} to the table in private_api.rs");

        // Older DescribeLogDirs responses have no field for the code.
        let oldest = if api == ApiKey::DESCRIBE_LOG_DIRS { 3 } else { versions.min() };
        let mut denials = 0;
        for version in BTreeSet::from([oldest, versions.max()]) {
            denials += compare(api, version).await;
        }
        assert!(denials > 0, "the request for {api} reaches no permission check");
    }
}

#[tokio::test(start_paused = true)]
async fn delegated_request_gets_no_response_without_the_lease() {
    let broker = with_offset(MemoryStore::new(), config()).await;
    let topic_id = broker.topic("orders").await.unwrap().id;
    shut_down(broker.clone()).await;

    for (api, versions) in handled(&broker) {
        let version = versions.max();
        let body = request(api, version, topic_id);
        let mut client = connect(&broker);
        client.queue(&DelegateRequest { api_key: api, version, body }, version);
        assert!(client.receive::<DelegateRequest>(version).await.is_none(), "{api}");
    }
}
