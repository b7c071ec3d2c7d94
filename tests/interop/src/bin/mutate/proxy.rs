//! A test cluster behind a proxy that mutates one field of one response.

use std::io::{self, Read, Write};
use std::net::{Shutdown, TcpListener, TcpStream};
use std::sync::{Arc, Mutex, MutexGuard, mpsc};
use std::thread;

use kafka_test_cluster::Cluster;
use kafka_wire::inspect::{self, StructValue, Tree, Value};
use kafka_wire::records::{BatchOptions, RecordBatchBuilder};
use kafka_wire::{ApiKey, DecodeOptions, ErrorCode, FieldSchema, FieldType, messages};

/// No check judges these fields, or a change would send the check to another address.
const UNTOUCHED: &[&str] =
    &["throttle_time_ms", "error_message", "host", "port", "rack", "node_endpoints"];

/// The client ids of requests that are no part of a check.
const HELPERS: [&[u8]; 2] = [b"kafka-check-cleanup", b"kafka-check-setup"];

pub(crate) struct Proxy {
    pub(crate) address: String,
    state: Arc<Mutex<State>>,
    _cluster: Cluster,
}

/// Another value for one field of an answer's schema, in each element that has a value of this kind.
#[derive(Clone, Copy)]
pub(crate) struct Change {
    pub(crate) answer: Answer,
    field: &'static FieldSchema,
    pub(crate) kind: Kind,
}

/// Which answer to a check is meant. Answers with another error do not count, because a check may
/// get any number of those while it polls.
#[derive(Clone, Copy, PartialEq)]
pub(crate) struct Answer {
    pub(crate) api: ApiKey,
    has_error: bool,
    /// How many such answers precede it.
    index: usize,
}

/// The kinds of fields, starting with those whose change says most about a check.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Kind {
    Error,
    Value,
    Success,
    Array,
}

impl Kind {
    fn of(field: &str, value: &Value) -> Self {
        match value {
            Value::Int(0) if field.ends_with("error_code") => Self::Success,
            Value::Int(_) if field.ends_with("error_code") => Self::Error,
            Value::Array(_) => Self::Array,
            _ => Self::Value,
        }
    }
}

#[derive(Default)]
struct State {
    change: Option<Change>,
    answers: Vec<(ApiKey, bool)>,
    /// Whether the runner has asked for the broker's versions, which it does first.
    has_started: bool,
    possible: Vec<Change>,
}

impl Change {
    pub(crate) fn explains(&self, failure: &str) -> bool {
        failure.contains(self.field.name)
    }
}

impl PartialEq for Change {
    fn eq(&self, other: &Self) -> bool {
        (self.answer, self.kind) == (other.answer, other.kind)
            && std::ptr::eq(self.field, other.field)
    }
}

impl Proxy {
    pub(crate) fn start() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a free port");
        let address = listener.local_addr().expect("an address");
        let builder = Cluster::builder().advertise("127.0.0.1", address.port());
        let cluster = builder.start().expect("a cluster");

        let state = Arc::<Mutex<State>>::default();
        let (upstream, shared) = (cluster.address(1), state.clone());
        thread::spawn(move || {
            for client in listener.incoming().flatten() {
                let broker = TcpStream::connect(upstream).expect("the cluster runs");
                let state = shared.clone();
                thread::spawn(move || relay(&client, &broker, &state));
            }
        });
        Self { address: address.to_string(), state, _cluster: cluster }
    }

    /// Prepares for the next run of a check.
    pub(crate) fn arm(&self, change: Option<Change>) {
        *lock(&self.state) = State { change, ..State::default() };
    }

    /// A change for each field of each answer in the last run, which had no change.
    pub(crate) fn possible_changes(&self) -> Vec<Change> {
        lock(&self.state).possible.clone()
    }
}

fn lock(state: &Mutex<State>) -> MutexGuard<'_, State> {
    state.lock().expect("no relay panics")
}

fn relay(mut client: &TcpStream, mut broker: &TcpStream, state: &Mutex<State>) {
    let _ = client.set_nodelay(true).and_then(|()| broker.set_nodelay(true));
    let (sender, requests) = mpsc::channel();
    thread::scope(|scope| {
        scope.spawn(move || {
            while let Ok(request) = read_frame(&mut client) {
                let _ = sender.send(request.clone());
                let _ = write_frame(&mut broker, &request);
            }
            broker.shutdown(Shutdown::Both)
        });

        while let Ok(response) = read_frame(&mut broker) {
            // A write with acks=0 has no answer, so the correlation id decides.
            let request = requests.iter().find(|request| request.get(4..8) == response.get(..4));
            let changed = request.and_then(|request| change(&mut lock(state), &request, &response));
            let _ = write_frame(&mut client, &changed.unwrap_or(response));
        }
        let _ = client.shutdown(Shutdown::Both);
    });
}

fn read_frame(stream: &mut dyn Read) -> io::Result<Vec<u8>> {
    let mut size = [0; 4];
    stream.read_exact(&mut size)?;
    let mut frame = vec![0; u32::from_be_bytes(size) as usize];
    stream.read_exact(&mut frame)?;
    Ok(frame)
}

fn write_frame(stream: &mut dyn Write, frame: &[u8]) -> io::Result<()> {
    let size = u32::try_from(frame.len()).map_err(io::Error::other)?;
    stream.write_all(&[&size.to_be_bytes(), frame].concat())
}

/// Returns the changed answer, if this is the one to change. Without a change, notes its fields.
fn change(state: &mut State, request: &[u8], frame: &[u8]) -> Option<Vec<u8>> {
    let [a, b, c, d] = *request.first_chunk()?;
    let api = ApiKey(i16::from_be_bytes([a, b]));
    if !std::mem::replace(&mut state.has_started, true)
        || HELPERS.iter().any(|id| request.get(10..).is_some_and(|rest| rest.starts_with(id)))
        || state.change.as_ref().is_some_and(|change| change.answer.api != api)
    {
        return None;
    }

    // A version from the future is answered in version 0.
    let schema = messages::response_schema(api)?;
    let version = Some(i16::from_be_bytes([c, d]))
        .filter(|each| schema.versions.contains(*each))
        .unwrap_or(0);
    let mut body = Tree::response(schema, frame, version, &DecodeOptions::new()).to_value().ok()?;
    let header = frame.get(..frame.len() - inspect::write(schema, &body, version).ok()?.len())?;

    let mut has_error = false;
    visit(&mut body, version, &mut |field, value| {
        has_error |= Kind::of(field.name, value) == Kind::Error;
    });
    let index = state.answers.iter().filter(|each| **each == (api, has_error)).count();
    let answer = Answer { api, has_error, index };
    state.answers.push((api, has_error));

    visit(&mut body, version, &mut |field, value| {
        let change = Change { answer, field, kind: Kind::of(field.name, value) };
        if state.change == Some(change) {
            *value = other(field.name, &field.ty, value);
        } else if state.change.is_none() && !state.possible.contains(&change) {
            state.possible.push(change);
        }
    });
    Some([header, &inspect::write(schema, &body, version).ok()?].concat())
}

fn visit(
    value: &mut StructValue,
    version: i16,
    each: &mut dyn FnMut(&'static FieldSchema, &mut Value),
) {
    for (field, value) in value.fields_mut() {
        if !field.versions.contains(version) || UNTOUCHED.contains(&field.name) {
            continue;
        }

        each(field, value);
        let nested = match value {
            Value::Array(elements) => elements.as_mut_slice(),
            value => std::slice::from_mut(value),
        };
        for element in nested {
            if let Value::Struct(inner) = element {
                visit(inner, version, each);
            }
        }
    }
}

/// Another well-formed value for a field.
fn other(field: &str, ty: &FieldType, value: &Value) -> Value {
    match (value, ty) {
        (Value::Int(0), _) if field.ends_with("error_code") => {
            Value::Int(ErrorCode::UNKNOWN_SERVER_ERROR.0.into())
        }
        (Value::Int(_), _) if field.ends_with("error_code") => Value::Int(0),
        (Value::Int(number), _) => Value::Int(if *number < 0 { 1 } else { -2 }),
        (Value::Bool(value), _) => Value::Bool(!value),
        (Value::Text(text), _) => Value::Text(format!("{text}x")),
        (Value::Uuid(_), _) => Value::Uuid(kafka_wire::uuid::Uuid::nil()),
        (_, FieldType::Records) => Value::Bytes(other_records()),
        (Value::Bytes(bytes), _) => Value::Bytes([bytes.as_slice(), b"x"].concat()),
        (Value::Array(elements), _) if !elements.is_empty() => Value::Array(Vec::new()),
        (_, FieldType::Array(element)) => Value::Array(vec![Value::zero(element)]),
        _ => Value::zero(ty),
    }
}

/// Two valid batches that no check writes. They end after every check's log.
fn other_records() -> Vec<u8> {
    let batch = |offset| {
        let mut builder = RecordBatchBuilder::new(BatchOptions::new().with_base_offset(offset))
            .expect("valid options");
        builder.append(1, None, Some(b"other"), &[]).expect("a valid record");
        builder.build().expect("a valid batch")
    };
    [batch(50), batch(51)].concat()
}
