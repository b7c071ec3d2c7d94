//! The control server: a JSON-over-HTTP API for tests in any language, and a dashboard.

use std::future::pending;
use std::net::{SocketAddr, ToSocketAddrs};
use std::sync::Arc;
use std::time::Duration;
use std::{fmt, io};

use bytes::Bytes;
use http_body_util::{BodyExt, LengthLimitError, Limited};
use hyper::body::{Body, Incoming};
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper::{Request, Response, StatusCode};
use hyper_util::rt::{TokioIo, TokioTimer};
use kafka_wire::inspect::Tree;
use kafka_wire::server::Gate;
use tokio::net::TcpStream;
use tokio::time::timeout;

use crate::cluster::Cluster;
use crate::sockets::{Runtime, bind};

mod configs;
mod faults;
mod groups;
mod guard;
mod input;
mod list;
mod nodes;
mod page;
mod reply;
mod requests;
mod routes;
mod shares;
mod state;
mod topics;

use guard::Guard;
use reply::{Content, Problem, Reply};
use state::{Render, State};

const BODY_BYTES: usize = 1 << 20;
/// How long a client may take to send a body.
const BODY_TIMEOUT: Duration = Duration::from_secs(30);
/// How long to keep draining a request after its response has been sent.
const LINGER: Duration = Duration::from_secs(2);

/// The settings of the control server, for [`Builder::control`](crate::Builder::control).
#[must_use]
pub struct Control {
    address: String,
    token: Option<String>,
    render: Render,
}

impl Control {
    /// Listens on `HOST:PORT`; port 0 picks a free port. A non-loopback address requires a token.
    pub fn new(address: &str) -> Self {
        Self { address: address.into(), token: None, render: page::plain_frames }
    }

    /// Requires this token on every request. Clients send it in an `Authorization: Bearer` header.
    /// In a browser, enter it as the password, with any user name.
    pub fn token(self, token: &str) -> Self {
        Self { token: Some(token.into()), ..self }
    }

    /// Sets the function that renders the dashboard's detail page for a request. `render` receives
    /// the page title and the decoded request and response frames, with secrets zeroed. It returns
    /// HTML, and must escape all text. By default, each frame's bytes and field tree are shown as
    /// plain text.
    pub fn frames(self, render: fn(&str, &[Tree<'_>]) -> String) -> Self {
        Self { render, ..self }
    }

    /// Starts the control server and returns its URL and runtime. The server runs on a dedicated
    /// thread, because some `Cluster` methods block while they wait for the cluster's thread.
    pub(crate) fn start(self, cluster: Cluster, hosts: &[String]) -> io::Result<(String, Runtime)> {
        let requested_address = self.address.clone();
        self.listen(cluster, hosts).map_err(|error| {
            io::Error::new(
                error.kind(),
                format!("cannot start the control server on {requested_address}: {error}"),
            )
        })
    }

    fn listen(self, cluster: Cluster, hosts: &[String]) -> io::Result<(String, Runtime)> {
        let address = self.address.to_socket_addrs()?.min_by_key(SocketAddr::is_ipv6);
        let address = address.ok_or(io::ErrorKind::AddrNotAvailable)?;
        let guard = Guard::new(address.ip(), &[hosts, &[self.address]].concat(), self.token)
            .map_err(|text| io::Error::new(io::ErrorKind::InvalidInput, text))?;

        let runtime = Runtime::start()?;
        let listener = {
            let _inside = runtime.handle.enter();
            bind(address)?.listen(128)?
        };
        let url = match listener.local_addr()? {
            bound if bound.ip().is_unspecified() => format!("http://localhost:{}", bound.port()),
            bound => format!("http://{bound}"),
        };

        let server = Arc::new(Server { guard, state: State::new(cluster, self.render) });
        runtime.handle.spawn(async move {
            let serve = |stream, _| Arc::clone(&server).serve(stream);
            Gate::default().accept(listener, pending(), serve).await;
        });
        Ok((url, runtime))
    }
}

/// Omits the token.
impl fmt::Debug for Control {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Control").field("address", &self.address).finish_non_exhaustive()
    }
}

struct Server {
    guard: Guard,
    state: State,
}

impl Server {
    async fn serve(self: Arc<Self>, mut stream: TcpStream) -> io::Result<()> {
        let service = service_fn(|request| Arc::clone(&self).respond(request));
        let mut http = http1::Builder::new();
        http.timer(TokioTimer::new()).half_close(true);
        // Disconnects and invalid HTTP are not worth logging.
        let _ = http.serve_connection(TokioIo::new(&mut stream), service).await;

        // Closing with unread bytes would reset the connection before the client reads the error
        // response.
        let _ = timeout(LINGER, tokio::io::copy(&mut stream, &mut tokio::io::sink())).await;
        Ok(())
    }

    async fn respond(self: Arc<Self>, request: Request<Incoming>) -> Result<Response<Content>, !> {
        let reply = self.dispatch(request).await;
        Ok(reply::response(reply).await)
    }

    async fn dispatch(&self, request: Request<Incoming>) -> Result<Reply, Problem> {
        self.guard.check(request.headers())?;
        let (head, body) = request.into_parts();
        let body = read(body).await?;
        routes::dispatch(&self.state, head.method.as_str(), &head.uri, &body)
    }
}

async fn read(body: Incoming) -> Result<Bytes, Problem> {
    let too_large = || Problem::new(StatusCode::PAYLOAD_TOO_LARGE, "a body has at most 1 MiB");
    if body.size_hint().lower() > BODY_BYTES as u64 {
        return Err(too_large());
    }

    match timeout(BODY_TIMEOUT, Limited::new(body, BODY_BYTES).collect()).await {
        Ok(Ok(collected)) => Ok(collected.to_bytes()),
        Ok(Err(error)) if error.is::<LengthLimitError>() => Err(too_large()),
        Ok(Err(error)) => Err(Problem::bad(error)),
        Err(_) => {
            Err(Problem::new(StatusCode::REQUEST_TIMEOUT, "the body has not arrived in time"))
        }
    }
}
