//! `--http`: probes and metrics, and the question that a standby asks there.

use std::convert::Infallible;
use std::future::pending;
use std::io;

use examples::address::HostPort;
use hyper::header::{ALLOW, CONTENT_TYPE, HeaderValue};
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper::{Method, Request, Response, StatusCode};
use hyper_util::rt::{TokioIo, TokioTimer};
use kafka_broker::kafka_wire::server::{Gate, Limits};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::Mutex;
use tokio::task::spawn_blocking;
use tracing::info;

use crate::metrics;
use crate::state::{Report, Role, State};

/// Leaves the file descriptors to Kafka's clients.
const MOST_CONNECTIONS: usize = 256;
const LONGEST_ANSWER: u64 = 4096;

/// Serves until the process ends.
pub(crate) async fn start(address: &str, state: State) -> Result<(), String> {
    let about = |error| format!("--http {address}: {error}");
    let listener = TcpListener::bind(address).await.map_err(about)?;
    info!("serves probes and metrics at http://{}", listener.local_addr().map_err(about)?);

    let mut limits = Limits::default();
    limits.max_connections = MOST_CONNECTIONS;
    tokio::spawn(async move {
        let serve = |stream, _| serve(stream, state.clone());
        Gate::new(limits).accept(listener, pending(), serve).await;
    });
    Ok(())
}

/// Asks the process at `address` what it is doing.
pub(crate) async fn ask(address: &HostPort) -> io::Result<Report> {
    let mut stream = TcpStream::connect((address.host.as_str(), address.port)).await?;
    // In HTTP/1.0, the body is all that follows the head.
    stream.write_all(format!("GET /health HTTP/1.0\r\nHost: {address}\r\n\r\n").as_bytes()).await?;
    let mut answer = String::new();
    stream.take(LONGEST_ANSWER).read_to_string(&mut answer).await?;

    let report = answer.split_once("\r\n\r\n").and_then(|(_, body)| body.parse().ok());
    report.ok_or_else(|| io::Error::other(format!("{address} is not the --http of a broker")))
}

async fn serve(stream: TcpStream, state: State) -> io::Result<()> {
    let service = service_fn(|request| answer(request, &state));
    let mut http = http1::Builder::new();
    http.timer(TokioTimer::new()).half_close(true);
    // A client that leaves or speaks no HTTP is not worth a line in the log.
    let _ = http.serve_connection(TokioIo::new(stream), service).await;
    Ok(())
}

async fn answer<B>(request: Request<B>, state: &State) -> Result<Response<String>, Infallible> {
    let report = state.report();
    let (status, body) = match request.uri().path() {
        _ if ![Method::GET, Method::HEAD].contains(request.method()) => {
            (StatusCode::METHOD_NOT_ALLOWED, "use GET\n".into())
        }
        "/ready" if report.role != Role::Serving => {
            (StatusCode::SERVICE_UNAVAILABLE, format!("{report}\n"))
        }
        "/health" | "/ready" => (StatusCode::OK, format!("{report}\n")),
        "/metrics" => match scrape(report.role, state).await {
            Ok(text) => (StatusCode::OK, text),
            Err(error) => (StatusCode::INTERNAL_SERVER_ERROR, format!("{error}\n")),
        },
        _ => (StatusCode::NOT_FOUND, "there are /health, /ready and /metrics\n".into()),
    };

    let mut response = Response::new(body);
    *response.status_mut() = status;
    let plain = HeaderValue::from_static("text/plain; version=0.0.4; charset=utf-8");
    response.headers_mut().insert(CONTENT_TYPE, plain);
    response.headers_mut().insert(ALLOW, HeaderValue::from_static("GET, HEAD"));
    Ok(response)
}

/// Many partitions take long, so this runs on a thread where it delays no client and no probe.
async fn scrape(role: Role, state: &State) -> io::Result<String> {
    static ONE_AT_A_TIME: Mutex<()> = Mutex::const_new(());
    let turn = ONE_AT_A_TIME.lock().await;
    let broker = state.broker();
    let text = spawn_blocking(move || {
        let _turn = turn;
        metrics::text(role, broker.map(|it| it.status()))
    });
    text.await?.map_err(io::Error::other)
}
