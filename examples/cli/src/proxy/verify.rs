//! Round-trips every message and record batch, and compares the bytes.

use std::collections::{BTreeMap, BTreeSet};
use std::error::Error;
use std::fmt::Write as _;
use std::mem;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};

use bytes::Bytes;
use kafka_wire::any_message::{self, AnyMessage, MessageCodec};
use kafka_wire::explain::Secrets;
use kafka_wire::inspect::{self, Tree, Value};
use kafka_wire::messages::{FetchResponse, ProduceRequest, ShareFetchResponse};
use kafka_wire::records::Decompressor;
use kafka_wire::{
    ApiKey, ApiVersion, DecodeErrorKind, DecodeOptions, FieldType, MessageKind, MessageSchema,
    Reader, Records,
};

use crate::proxy::apis::Apis;
use crate::proxy::{lock, say};

/// Statistics for `--verify`: how many messages were forwarded, and how many changed when they were
/// decoded and re-encoded.
#[derive(Debug)]
pub(crate) struct Verified {
    apis: Arc<Apis>,
    passed: Mutex<BTreeMap<(ApiKey, ApiVersion), Counts>>,
    different: AtomicU64,
    show_secrets: bool,
}

/// Counts for one API and version.
#[derive(Debug, Default)]
struct Counts {
    requests: u64,
    responses: u64,
    /// Number of record batches verified.
    batches: u64,
    /// Number of broker addresses rewritten in responses.
    addresses: u64,
}

impl Verified {
    pub(crate) fn new(apis: Arc<Apis>, show_secrets: bool) -> Self {
        Self { apis, passed: Mutex::default(), different: AtomicU64::new(0), show_secrets }
    }

    /// Decodes and re-encodes a message body, and returns the bytes to forward. If the result
    /// differs from `body`, or the round trip fails, reports a difference and returns the original
    /// bytes.
    pub(crate) fn reencode(
        &self,
        key: ApiKey,
        schema: &'static MessageSchema,
        version: ApiVersion,
        body: &Bytes,
    ) -> Bytes {
        let codec = any_message::codec(schema.name());
        let result = match codec.filter(|_| !self.apis.catalogue.is_added(schema)) {
            Some(codec) => round_trip(codec, body, version),
            None => round_trip_by_schema(schema, body, version),
        };
        let mut passed = self.lock();
        let counts = passed.entry((key, version)).or_default();
        match schema.kind {
            MessageKind::Request => counts.requests += 1,
            _ => counts.responses += 1,
        }
        match result {
            Ok((reencoded, batches)) if reencoded == body => {
                counts.batches += batches;
                reencoded
            }
            Ok((reencoded, _)) => {
                let at = reencoded.iter().zip(body).take_while(|(one, other)| one == other).count();
                self.differs(
                    schema,
                    version,
                    body,
                    &format!("the re-encoded bytes differ at byte {at}"),
                )
            }
            Err(error) => self.differs(schema, version, body, &error.to_string()),
        }
    }

    fn differs(
        &self,
        schema: &'static MessageSchema,
        version: ApiVersion,
        body: &Bytes,
        reason: &str,
    ) -> Bytes {
        self.different.fetch_add(1, Ordering::Relaxed);
        let secrets = match self.show_secrets {
            true => Secrets::default(),
            false => self.apis.catalogue.secrets_in_tree(
                &Tree::body(schema, body, version, &DecodeOptions::new()),
                None,
                None,
            ),
        };
        let what = if secrets.is_empty() { "body" } else { "body (secrets zeroed)" };
        // Print hex, which `explain` accepts as input.
        let hex = hex::encode(secrets.mask(body));
        say(format_args!("{} version {version} differs: {reason}; {what}: {hex}", schema.name()));
        body.clone()
    }

    /// Counts one broker address that the proxy rewrote in a response.
    pub(crate) fn address(&self, key: ApiKey, version: ApiVersion) {
        self.lock().entry((key, version)).or_default().addresses += 1;
    }

    fn lock(&self) -> MutexGuard<'_, BTreeMap<(ApiKey, ApiVersion), Counts>> {
        lock(&self.passed)
    }

    /// Whether every message and batch so far has re-encoded to its original bytes.
    pub(crate) fn is_same(&self) -> bool {
        self.different.load(Ordering::Relaxed) == 0
    }

    /// Formats the counts as a table, with one row per API and version.
    pub(crate) fn report(&self) -> String {
        let passed = self.lock();
        let mut text =
            format!("{:>9} {:>9} {:>9} {:>9}\n", "requests", "responses", "batches", "addresses");
        let mut messages = 0;
        let mut batches = 0;
        let mut apis = BTreeSet::new();
        for ((key, version), counts) in passed.iter() {
            let Counts { requests, responses, batches: checked, addresses } = counts;
            let name = self.apis.label(*key);
            _ = writeln!(
                text,
                "{requests:>9} {responses:>9} {checked:>9} {addresses:>9}  {name} version {version}"
            );
            messages += requests + responses;
            batches += checked;
            apis.insert(key);
        }
        _ = write!(
            text,
            "{messages} messages of {} APIs in {} versions, {batches} batches, different: {}",
            apis.len(),
            passed.len(),
            self.different.load(Ordering::Relaxed)
        );
        text
    }
}

/// The result of a round trip: the re-encoded message and its batch count.
type Again = Result<(Bytes, u64), Box<dyn Error>>;

fn round_trip(codec: &MessageCodec, body: &Bytes, version: ApiVersion) -> Again {
    let mut reader = Reader::shared(body, &DecodeOptions::new());
    let message = codec.read(&mut reader, version)?;
    let batches = verify_batches(&*message)?;
    Ok((with_rest(message.encode(version)?, body.slice(reader.offset()..)), batches))
}

/// Same as [`round_trip`], for a message from `--schemas`, which has no struct.
fn round_trip_by_schema(
    schema: &'static MessageSchema,
    body: &Bytes,
    version: ApiVersion,
) -> Again {
    let read =
        |length| inspect::read(schema, &body.slice(..length), version, &DecodeOptions::new());
    let (message, length) = match read(body.len()) {
        Err(error) if matches!(error.kind(), DecodeErrorKind::TrailingBytes { .. }) => {
            (read(error.offset())?, error.offset())
        }
        message => (message?, body.len()),
    };
    let encoded = inspect::write(schema, &message, version)?;

    let mut fields = Vec::new();
    take_records(&FieldType::Struct(&schema.root), &mut Value::Struct(message), &mut fields);
    Ok((with_rest(encoded.into(), body.slice(length..)), verify_records(&fields)?))
}

/// Appends the bytes that followed a message. librdkafka sends extra bytes after some requests, and
/// Kafka ignores them.
fn with_rest(message: Bytes, rest: Bytes) -> Bytes {
    if rest.is_empty() { message } else { [message, rest].concat().into() }
}

/// Moves the `records` fields inside `value` to `found`.
fn take_records(ty: &FieldType, value: &mut Value, found: &mut Vec<Records>) {
    match (ty, value) {
        (FieldType::Records, Value::Bytes(bytes)) => found.push(mem::take(bytes).into()),
        (FieldType::Array(ty), Value::Array(elements)) => {
            elements.iter_mut().for_each(|element| take_records(ty, element, found));
        }
        (_, Value::Struct(value)) => {
            // A chunk of a snapshot can start in the middle of a batch.
            let fields = value.fields_mut().filter(|(field, _)| field.name != "unaligned_records");
            fields.for_each(|(field, value)| take_records(&field.ty, value, found));
        }
        _ => {}
    }
}

/// Decodes and rebuilds the batches in a message. Returns the batch count.
fn verify_batches(message: &dyn AnyMessage) -> Result<u64, Box<dyn Error>> {
    let fields: Vec<&Records> = if let Some(produce) = message.downcast_ref::<ProduceRequest>() {
        let partitions = produce.topic_data.iter().flat_map(|topic| &topic.partition_data);
        partitions.filter_map(|partition| partition.records.as_ref()).collect()
    } else if let Some(fetch) = message.downcast_ref::<FetchResponse>() {
        let partitions = fetch.responses.iter().flat_map(|topic| &topic.partitions);
        partitions.filter_map(|partition| partition.records.as_ref()).collect()
    } else if let Some(fetch) = message.downcast_ref::<ShareFetchResponse>() {
        let partitions = fetch.responses.iter().flat_map(|topic| &topic.partitions);
        partitions.filter_map(|partition| partition.records.as_ref()).collect()
    } else {
        return Ok(0);
    };
    verify_records(fields)
}

fn verify_records<'r>(
    fields: impl IntoIterator<Item = &'r Records>,
) -> Result<u64, Box<dyn Error>> {
    let mut decompressor = Decompressor::default();
    let mut count = 0;
    for batch in fields.into_iter().flat_map(|records| records.batches()) {
        batch?.verify_round_trip(&mut decompressor)?;
        count += 1;
    }
    Ok(count)
}
