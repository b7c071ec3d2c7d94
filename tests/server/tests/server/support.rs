//! A test server whose behavior is scripted by each request, and connection helpers.

use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use bytes::Bytes;
use kafka_wire::frame::{decode_response, encode_request};
use kafka_wire::messages::produce::{PartitionProduceResponse, TopicProduceResponse};
use kafka_wire::messages::{ProduceRequest, ProduceResponse};
use kafka_wire::server::{Answer, Context, Handle, Limit, Limits, Peer, Refused, Reply, Server};
use kafka_wire::tokio::Connection;
use kafka_wire::{
    Codec, DecodeOptions, ErrorCode, KafkaMessage, KafkaString, Request, RequestHeader, Response,
};
use tokio::io::{AsyncRead, AsyncWrite, AsyncWriteExt, DuplexStream, duplex};
use tokio::task::JoinHandle;
use tokio::time::sleep;

#[derive(Debug, Clone, KafkaMessage)]
#[kafka(request, api_key = 1000, versions = "0-2", flexible = "1+", response = WorkResponse)]
pub(crate) struct WorkRequest {
    /// `later`, `poll`, `refuse`, `panic`, `long`, `memory`, or anything else for a plain answer.
    pub(crate) how: KafkaString,
    pub(crate) time_ms: u16,
    pub(crate) padding: Bytes,
}

#[derive(Debug, Clone, KafkaMessage)]
#[kafka(response, api_key = 1000, versions = "0-2", flexible = "1+")]
pub(crate) struct WorkResponse {
    pub(crate) error_code: ErrorCode,
    pub(crate) error_message: Option<KafkaString>,
    /// What the handler's context says.
    pub(crate) context: KafkaString,
    pub(crate) padding: Bytes,
    pub(crate) throttle_time_ms: i32,
}

#[derive(KafkaMessage)]
#[kafka(requests)]
pub(crate) enum Api {
    #[kafka(versions = "0-1")]
    Work(WorkRequest),
    Produce(Box<ProduceRequest>),
}

/// Counts the requests that have started, and the waits that have ended.
#[derive(Default)]
pub(crate) struct Worker(AtomicUsize, Arc<AtomicUsize>);

impl Worker {
    pub(crate) fn started(&self) -> usize {
        self.0.load(Ordering::Relaxed)
    }

    pub(crate) fn waited(&self) -> usize {
        self.1.load(Ordering::Relaxed)
    }
}

impl Handle<WorkRequest> for Worker {
    async fn handle(&self, request: WorkRequest, context: &Context) -> Reply<WorkResponse> {
        self.0.fetch_add(1, Ordering::Relaxed);
        let nth = context.state::<AtomicUsize>().fetch_add(1, Ordering::Relaxed);
        let (version, peer, listener) = (context.version(), context.peer(), context.listener());
        let (client, principal) = (context.client_id(), context.principal());
        let description = format!("{nth} v{version} {client:?} {peer} {listener} {principal:?}");
        let mut response = WorkResponse {
            context: description.into(),
            padding: request.padding,
            ..Default::default()
        };
        let time = Duration::from_millis(request.time_ms.into());
        let waited = Arc::clone(&self.1);
        let wait = async move {
            sleep(time).await;
            waited.fetch_add(1, Ordering::Relaxed);
        };

        match request.how.as_str() {
            "later" => {
                return Ok(Answer::later(async move {
                    wait.await;
                    Ok(response)
                }));
            }
            "slow down" => return Ok(Answer::now(response).throttled(time)),
            "slow down later" => return Ok(Answer::later(async { Ok(response) }).throttled(time)),
            "poll" => context.closed().await,
            "refuse" => return Err(Refused::new(ErrorCode::POLICY_VIOLATION, "no")),
            "long" => response.context = "x".repeat(40_000).into(),
            "memory" => response.context = context.memory_limit().to_string().into(),
            "panic" => panic!("a mistake"),
            _ => {}
        }
        if !time.is_zero() {
            wait.await;
        }
        Ok(response.into())
    }
}

/// A negative timeout is refused; any other is the error code of a partition.
impl Handle<ProduceRequest> for Worker {
    async fn handle(&self, request: ProduceRequest, _: &Context) -> Reply<ProduceResponse> {
        self.0.fetch_add(1, Ordering::Relaxed);
        let code = u8::try_from(request.timeout_ms).map_err(|_| ErrorCode::NOT_ENOUGH_REPLICAS)?;
        let partition =
            PartitionProduceResponse { error_code: ErrorCode(code.into()), ..Default::default() };
        let topic =
            TopicProduceResponse { partition_responses: vec![partition], ..Default::default() };
        Ok(ProduceResponse { responses: vec![topic], ..Default::default() }.into())
    }
}

pub(crate) fn server() -> (Server, Arc<Worker>) {
    server_with(|_| {})
}

pub(crate) fn server_with(change: impl FnOnce(&mut Limits)) -> (Server, Arc<Worker>) {
    let (mut limits, worker) = (Limits::default(), Arc::<Worker>::default());
    change(&mut limits);
    (Server::from_arc::<Api, _>(Arc::clone(&worker)).with_limits(limits), worker)
}

pub(crate) fn work(how: &str, time_ms: u16) -> WorkRequest {
    WorkRequest { how: how.into(), time_ms, padding: Bytes::new() }
}

pub(crate) fn padded(length: usize) -> WorkRequest {
    WorkRequest { padding: vec![7; length].into(), ..work("", 0) }
}

pub(crate) fn frame<M: Request + Codec<'static>>(id: i32, request: &M, version: i16) -> Vec<u8> {
    let header = RequestHeader {
        request_api_key: M::API_KEY,
        request_api_version: version,
        correlation_id: id,
        client_id: Some("tests".into()),
        ..Default::default()
    };
    let mut frame = Vec::new();
    encode_request(&header, request, &mut frame).unwrap();
    frame
}

pub(crate) fn peer() -> Peer {
    Peer::new(([192, 0, 2, 1], 50_000).into())
}

/// How the server's side of a connection ends.
pub(crate) struct Served(JoinHandle<io::Result<()>>);

impl Served {
    pub(crate) async fn result(self) -> Result<(), String> {
        self.0.await.unwrap().map_err(|error| error.to_string())
    }

    pub(crate) async fn limit(self) -> Option<Limit> {
        Limit::of(&self.0.await.unwrap().unwrap_err())
    }
}

pub(crate) fn stream(server: &Server) -> (DuplexStream, Served) {
    let ((ours, theirs), server) = (duplex(16 << 10), server.clone());
    (ours, Served(tokio::spawn(async move { server.serve_connection(theirs, peer()).await })))
}

pub(crate) fn connect(server: &Server) -> (Raw<DuplexStream>, Served) {
    let (stream, served) = stream(server);
    (Raw::new(stream), served)
}

/// A client that sends any bytes at any time.
pub(crate) struct Raw<S>(Connection<S>);

impl<S: AsyncRead + AsyncWrite + Unpin> Raw<S> {
    pub(crate) fn new(stream: S) -> Self {
        Self(Connection::new(stream, DecodeOptions::new()))
    }

    /// Writes as much as the server takes before it closes the connection.
    pub(crate) async fn write(&mut self, bytes: &[u8]) {
        self.0.out.put_bytes(&Bytes::copy_from_slice(bytes));
        let _ = self.0.flush().await;
    }

    /// Sends version 1 of the requests at once, with correlation ids from 0.
    pub(crate) async fn send(&mut self, requests: &[WorkRequest]) {
        let frames = (0..).zip(requests).flat_map(|(id, request)| frame(id, request, 1));
        self.write(&frames.collect::<Vec<_>>()).await;
    }

    pub(crate) async fn frame(&mut self) -> Option<Bytes> {
        self.0.next_frame().await.ok()?
    }

    pub(crate) async fn read<R: Response + for<'de> Codec<'de>>(
        &mut self,
        version: i16,
    ) -> Option<(i32, R)> {
        let frame = self.frame().await?;
        let (header, response) = decode_response(&frame, version, &DecodeOptions::new()).unwrap();
        Some((header.correlation_id, response))
    }

    /// `None` if the server closes the connection instead of answering.
    pub(crate) async fn call(&mut self, request: WorkRequest) -> Option<WorkResponse> {
        self.send(&[request]).await;
        Some(self.read(1).await?.1)
    }

    /// The correlation ids of all responses until the server closes the connection.
    pub(crate) async fn ids(&mut self) -> Vec<i32> {
        let mut ids = Vec::new();
        while let Some(frame) = self.frame().await {
            ids.push(i32::from_be_bytes(frame[4..8].try_into().unwrap()));
        }
        ids
    }

    /// Closes the sending half. Nothing may have been read ahead.
    pub(crate) async fn finish(self) -> Self {
        let mut stream = self.0.into_stream();
        stream.shutdown().await.unwrap();
        Self::new(stream)
    }
}
