//! Sends and receives frames with timeouts. Checks can also send arbitrary bytes.

use std::cell::RefCell;
use std::io::{self, ErrorKind, Read, Write};
use std::net::{TcpStream, ToSocketAddrs};
use std::rc::Rc;
use std::time::{Duration, Instant};

use kafka_wire::blocking::Client;
use kafka_wire::inspect::{self, Tree};
use kafka_wire::sasl::Login;
use kafka_wire::{ApiKey, DecodeOptions, messages};

use crate::field::Field;
use crate::options::Options;
use crate::request::Request;
use crate::stop::{fail, late};
use crate::value::Value;

/// Maximum response size. It is far above any legitimate response, but catches most garbage size
/// prefixes.
const MAX_FRAME_BYTES: usize = 64 << 20;

/// A shared transcript of a check's requests and responses, with one line for each.
pub(crate) type Exchange = Rc<RefCell<Vec<String>>>;

pub(crate) struct Connection {
    stream: TcpStream,
    timeout: Duration,
    exchange: Exchange,
    pub(crate) client_id: Option<String>,
    pub(crate) next_correlation_id: i32,
    /// The number of unexpected bytes that followed the last field of the latest response.
    pub(crate) trailing_bytes: usize,
}

/// A request whose response is still to be read.
#[derive(Clone, Copy)]
pub(crate) struct Call {
    pub(crate) api: ApiKey,
    pub(crate) version: i16,
    correlation_id: i32,
    /// How long the request allows the broker to delay its response.
    allowed: Duration,
}

impl Connection {
    /// Connects and authenticates.
    pub(crate) fn open(
        address: &str,
        options: &Options,
        client_id: &str,
        exchange: Exchange,
    ) -> Self {
        let stream = connect(address, options.timeout).unwrap_or_else(|error| {
            broken(&format!("cannot connect to {address}"), &error, options.timeout)
        });

        if let Some((mechanism, user, password)) = &options.login {
            let limited = Limited::new(&stream, options.timeout);
            let login = Login::new(*mechanism, user.as_str(), password.as_str());
            if let Err(error) = Client::new(limited, Some(client_id.into())).authenticate(login) {
                fail(format!("cannot authenticate with {address}: {error}"));
            }
        }

        let client_id = Some(client_id.to_owned());
        Self {
            stream,
            timeout: options.timeout,
            exchange,
            client_id,
            next_correlation_id: 1,
            trailing_bytes: 0,
        }
    }

    /// Encodes a request with its size and header.
    pub(crate) fn frame(&mut self, request: &Request, version: i16) -> (Call, Vec<u8>) {
        let schema =
            messages::request_schema(request.api).expect("every Kafka API should have a schema");
        let mut request = request.clone();
        if schema.root.fields.iter().any(|field| field.name == "timeout_ms") {
            request = request.with("timeout_ms", self.timeout);
        }
        let body = request.body.to_encode(&schema.root, version);
        let bytes = inspect::write(schema, &body, version).unwrap_or_else(|error| {
            fail(format!("cannot build a request from earlier responses: {error}"))
        });

        let sent = Value::decoded(&body, version);
        self.exchange.borrow_mut().push(format!("> {} v{version} {sent}", name(request.api)));
        let tags: &[u8] = if schema.is_flexible(version) { &[0] } else { &[] };
        let (call, frame) = self.raw_frame(request.api, version, &[tags, &bytes].concat());
        let allowed = if request.is_prompt { Duration::ZERO } else { allowed_time(&sent) };
        (Call { allowed, ..call }, frame)
    }

    /// Builds a request frame by hand: the API key, version, correlation id and client id, followed
    /// by the raw bytes in `rest`.
    pub(crate) fn raw_frame(&mut self, api: ApiKey, version: i16, rest: &[u8]) -> (Call, Vec<u8>) {
        let correlation_id = self.next_correlation_id;
        self.next_correlation_id = correlation_id.wrapping_add(1);

        let client_id = self.client_id.as_deref();
        let length = client_id.map_or(-1, |id| {
            i16::try_from(id.len()).expect("the client id length should fit in an i16")
        });
        let parts: [&[u8]; 6] = [
            &api.0.to_be_bytes(),
            &version.to_be_bytes(),
            &correlation_id.to_be_bytes(),
            &length.to_be_bytes(),
            client_id.unwrap_or_default().as_bytes(),
            rest,
        ];
        let content = parts.concat();
        let size = u32::try_from(content.len())
            .expect("the request size should fit in a u32")
            .to_be_bytes();
        (
            Call { api, version, correlation_id, allowed: Duration::ZERO },
            [&size, content.as_slice()].concat(),
        )
    }

    pub(crate) fn write(&mut self, bytes: &[u8]) {
        if let Err(error) = self.stream.write_all(bytes) {
            broken("cannot send a request", &error, self.timeout);
        }
    }

    pub(crate) fn start(&mut self, request: &Request, version: i16) -> Call {
        let (call, frame) = self.frame(request, version);
        self.write(&frame);
        call
    }

    /// Sends a request and reads its response.
    pub(crate) fn call(&mut self, request: &Request, version: i16) -> Field {
        let call = self.start(request, version);
        self.finish(call)
    }

    /// Reads the next response, which must correspond to `call`.
    pub(crate) fn finish(&mut self, call: Call) -> Field {
        let Call { api, version, correlation_id, allowed } = call;
        let about = format!("{} v{version}", name(api));
        let limit = allowed + self.timeout;
        let frame = self
            .read(limit)
            .unwrap_or_else(|error| broken(&format!("no response to {about}"), &error, limit));

        let found = frame.first_chunk().map(|id| i32::from_be_bytes(*id));
        if let Some(found) = found.filter(|found| *found != correlation_id) {
            fail(format!("{}.correlation_id: expected {correlation_id}, got {found}", name(api)));
        }

        let schema = messages::response_schema(api).expect("every Kafka API should have a schema");
        let decode = |bytes| Tree::response(schema, bytes, version, &DecodeOptions::new());
        let tree = decode(frame.as_slice());
        // Clients ignore trailing bytes, so only one rule checks for them.
        let (used, trailing) = frame.split_at(tree.read().min(frame.len()));
        self.trailing_bytes = trailing.len();
        let value = match tree.to_value().or_else(|error| decode(used).to_value().or(Err(error))) {
            Ok(body) => Value::decoded(&body, version),
            Err(error) => fail(format!("the response to {about} is malformed: {error}")),
        };
        self.exchange.borrow_mut().push(format!("< {about} {value}"));
        Field { path: name(api).to_owned(), value }
    }

    /// Whether the broker sends something, or closes the connection, within `time`.
    pub(crate) fn responds_within(&self, time: Duration) -> bool {
        let peeked =
            self.stream.set_read_timeout(Some(time)).and_then(|()| self.stream.peek(&mut [0]));
        !peeked.is_err_and(|error| is_timeout(&error))
    }

    /// Asserts that the broker closes the connection without responding.
    #[track_caller]
    pub(crate) fn closes(&mut self) {
        let expected = "expected the broker to close the connection";
        match Limited::new(&self.stream, self.timeout).read(&mut [0]) {
            Ok(1..) => fail(format!("{expected}, got a response")),
            Err(error) if is_timeout(&error) => late(format!("{expected}, but it stayed open")),
            _ => {}
        }
    }

    fn read(&self, limit: Duration) -> io::Result<Vec<u8>> {
        let mut stream = Limited::new(&self.stream, limit);
        let mut size = [0; 4];
        stream.read_exact(&mut size)?;

        let size = i32::from_be_bytes(size);
        let length = usize::try_from(size).ok().filter(|length| *length <= MAX_FRAME_BYTES);
        let length =
            length.ok_or_else(|| io::Error::other(format!("invalid frame size: {size} bytes")))?;
        let mut frame = vec![0; length];
        stream.read_exact(&mut frame)?;
        Ok(frame)
    }
}

pub(crate) fn name(api: ApiKey) -> &'static str {
    api.name().unwrap_or("an unknown API")
}

/// How long the request's own timeout field allows the broker to delay the response. JoinGroup v0
/// has no rebalance timeout, so its session timeout is used.
fn allowed_time(request: &Value) -> Duration {
    let Value::Struct(fields) = request else { return Duration::ZERO };
    let names = ["rebalance_timeout_ms", "session_timeout_ms", "max_wait_ms", "timeout_ms"];
    let millis = names.iter().find_map(|name| match fields.iter().find(|(each, _)| each == name) {
        Some((_, Value::Int(millis))) => u64::try_from(*millis).ok(),
        _ => None,
    });
    Duration::from_millis(millis.unwrap_or_default())
}

fn connect(address: &str, timeout: Duration) -> io::Result<TcpStream> {
    let mut result = Err(io::Error::other("the hostname did not resolve"));
    for address in address.to_socket_addrs()? {
        result = result.or_else(|_| TcpStream::connect_timeout(&address, timeout));
    }

    let stream = result?;
    stream.set_nodelay(true)?;
    stream.set_write_timeout(Some(timeout))?;
    Ok(stream)
}

fn is_timeout(error: &io::Error) -> bool {
    matches!(error.kind(), ErrorKind::WouldBlock | ErrorKind::TimedOut)
}

fn broken(what: &str, error: &io::Error, limit: Duration) -> ! {
    match error.kind() {
        _ if is_timeout(error) => late(format!("{what} within the time limit of {limit:?}")),
        ErrorKind::UnexpectedEof | ErrorKind::ConnectionReset => {
            fail(format!("{what}: the broker closed the connection"))
        }
        _ => fail(format!("{what}: {error}")),
    }
}

/// A socket whose reads share one deadline, so that a trickle of bytes cannot stall a check.
struct Limited<'a> {
    stream: &'a TcpStream,
    deadline: Instant,
}

impl<'a> Limited<'a> {
    fn new(stream: &'a TcpStream, timeout: Duration) -> Self {
        Self { stream, deadline: Instant::now() + timeout }
    }
}

impl Read for Limited<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        loop {
            let left = self.deadline.saturating_duration_since(Instant::now());
            if left.is_zero() {
                return Err(ErrorKind::TimedOut.into());
            }

            self.stream.set_read_timeout(Some(left))?;
            match self.stream.read(buffer) {
                Err(error) if error.kind() == ErrorKind::Interrupted => {}
                result => return result,
            }
        }
    }
}

impl Write for Limited<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.stream.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
