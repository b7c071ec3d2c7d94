//! The `--http` server for health probes and metrics. Also contains the HTTP client with which a
//! standby polls its peer's server.

use std::fmt::Display;
use std::future::pending;
use std::io;
use std::sync::Arc;
use std::time::Duration;

use examples_support::address::HostPort;
use hyper::header::{ALLOW, CONTENT_TYPE, HeaderValue};
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper::{Method, Request, Response, StatusCode, Uri};
use hyper_util::rt::{TokioIo, TokioTimer};
use kafka_broker::kafka_wire::server::{Gate, Limits};
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::Semaphore;
use tokio::time::timeout;
use tracing::info;

use crate::metrics::{self, Text};
use crate::state::{Report, Role, State};

mod body;

use body::Body;

/// Maximum number of HTTP connections. It is low to leave most file descriptors for Kafka clients.
const MAX_CONNECTIONS: usize = 256;
const MAX_RESPONSE_BYTES: u64 = 4096;
/// The maximum buffer size per connection, which bounds the memory that a stalled client holds.
const BUFFER: usize = 64 << 10;
/// Maximum number of concurrent `/metrics` scrapes. Each scrape keeps a snapshot of the broker's
/// status in memory. The limit is two so that a single slow scraper cannot block the others.
const MAX_SCRAPES: usize = 2;
const SCRAPE_TIMEOUT: Duration = Duration::from_secs(30);

/// The HTTP routes. Clones share the limit on concurrent scrapes.
#[derive(Clone)]
pub(crate) struct Routes {
    state: State,
    turns: Arc<Semaphore>,
}

/// Starts the HTTP server, which runs until the process exits.
pub(crate) async fn start(address: &str, state: State) -> Result<(), String> {
    let with_context = |error| format!("--http {address}: {error}");
    let listener = TcpListener::bind(address).await.map_err(with_context)?;
    info!("serving probes and metrics at http://{}", listener.local_addr().map_err(with_context)?);

    let mut limits = Limits::default();
    limits.max_connections = MAX_CONNECTIONS;
    let routes = Routes::new(state);
    tokio::spawn(async move {
        let serve = |stream, _| routes.clone().serve(stream);
        Gate::new(limits).accept(listener, pending(), serve).await;
    });
    Ok(())
}

/// Requests `/health` from the broker process whose `--http` address is `address`, and parses its
/// status.
pub(crate) async fn fetch_report(address: &HostPort) -> io::Result<Report> {
    let mut stream = TcpStream::connect((address.host.as_str(), address.port)).await?;
    // HTTP/1.0 has no chunked encoding, so the body is everything after the headers.
    stream.write_all(format!("GET /health HTTP/1.0\r\nHost: {address}\r\n\r\n").as_bytes()).await?;
    let mut response = String::new();
    stream.take(MAX_RESPONSE_BYTES).read_to_string(&mut response).await?;

    let report = response.split_once("\r\n\r\n").and_then(|(_, body)| body.parse().ok());
    report.ok_or_else(|| io::Error::other(format!("{address} is not a broker's --http address")))
}

impl Routes {
    pub(crate) fn new(state: State) -> Self {
        Self { state, turns: Arc::new(Semaphore::new(MAX_SCRAPES)) }
    }

    pub(crate) async fn serve(self, stream: impl AsyncRead + AsyncWrite + Unpin) -> io::Result<()> {
        let service = service_fn(|request| self.respond(request));
        let mut http = http1::Builder::new();
        http.timer(TokioTimer::new()).half_close(true).max_buf_size(BUFFER);
        // Disconnects and malformed requests are not worth logging.
        let _ = http.serve_connection(TokioIo::new(stream), service).await;
        Ok(())
    }

    async fn respond<B>(&self, request: Request<B>) -> Result<Response<Body>, !> {
        let report = self.state.report();
        let (status, body) = match request.uri().path() {
            _ if ![Method::GET, Method::HEAD].contains(request.method()) => {
                (StatusCode::METHOD_NOT_ALLOWED, line("use GET"))
            }
            "/ready" if report.role != Role::Serving => {
                (StatusCode::SERVICE_UNAVAILABLE, line(report))
            }
            "/ready" => match self.unmet_condition() {
                Some(why) => (StatusCode::SERVICE_UNAVAILABLE, line(format!("{report}\n{why}"))),
                None => (StatusCode::OK, line(report)),
            },
            "/health" => (StatusCode::OK, line(report)),
            "/metrics" => match wants_partitions(request.uri()) {
                Some(has_partitions) => (StatusCode::OK, self.scrape(has_partitions).await),
                None => {
                    (StatusCode::BAD_REQUEST, line("write partitions=true or partitions=false"))
                }
            },
            _ => (StatusCode::NOT_FOUND, line("there are /health, /ready and /metrics")),
        };

        let mut response = Response::new(body);
        *response.status_mut() = status;
        let plain = HeaderValue::from_static("text/plain; version=0.0.4; charset=utf-8");
        response.headers_mut().insert(CONTENT_TYPE, plain);
        response.headers_mut().insert(ALLOW, HeaderValue::from_static("GET, HEAD"));
        Ok(response)
    }

    fn unmet_condition(&self) -> Option<String> {
        self.state.served()?.probes.conditions.iter().find_map(|check| check().err())
    }

    async fn scrape(&self, has_partitions: bool) -> Body {
        let turn = Arc::clone(&self.turns).acquire_owned().await;
        let (text, parts) = Text::new();
        let written = metrics::write(text, self.state.clone(), has_partitions);
        tokio::spawn(async move {
            let _turn = turn;
            let _ = timeout(SCRAPE_TIMEOUT, written).await;
        });
        Body::Parts(parts)
    }
}

fn line(text: impl Display) -> Body {
    Body::Whole(format!("{text}\n"))
}

/// Parses the `partitions` query parameter. Returns `None` if its value is invalid.
fn wants_partitions(uri: &Uri) -> Option<bool> {
    let mut parameters = uri.query().unwrap_or_default().split('&');
    parameters
        .find_map(|parameter| parameter.strip_prefix("partitions="))
        .unwrap_or("true")
        .parse()
        .ok()
}
