//! The servers that are measured. Their handlers do nothing.

use std::future::pending;
use std::pin::pin;
use std::time::{Duration, Instant};
use std::{hint, io, mem};

use kafka_wire::messages::*;
use kafka_wire::requests::{Received, Requests};
use kafka_wire::server::{Answer, Call, Context, Handle, Hook, Limits, Outcome, Reply, Server};
use kafka_wire::tokio::Connection;
use kafka_wire::{DecodeOptions, KafkaMessage, KafkaString};
use tokio::net::{TcpListener, TcpStream};
use tokio::time::{sleep, timeout};
use tokio_util::sync::CancellationToken;

#[derive(KafkaMessage)]
#[kafka(requests)]
enum Api {
    Metadata(MetadataRequest),
    Produce(ProduceRequest),
    Heartbeat(HeartbeatRequest),
}

enum Backend {
    Instant,
    Serial,
    Deferred,
}

impl Handle<MetadataRequest> for Backend {
    async fn handle(&self, _: MetadataRequest, _: &Context) -> Reply<MetadataResponse> {
        Ok(Answer::now(MetadataResponse::default()))
    }
}

impl Handle<HeartbeatRequest> for Backend {
    async fn handle(&self, request: HeartbeatRequest, _: &Context) -> Reply<HeartbeatResponse> {
        hint::black_box(&request);
        Ok(Answer::now(HeartbeatResponse::default()))
    }
}

impl Handle<ProduceRequest> for Backend {
    async fn handle(&self, _: ProduceRequest, _: &Context) -> Reply<ProduceResponse> {
        let stored = async {
            sleep(Duration::from_millis(50)).await;
            Ok(ProduceResponse::default())
        };
        match self {
            Self::Instant => Ok(Answer::now(ProduceResponse::default())),
            Self::Serial => stored.await.map(Answer::now),
            Self::Deferred => Ok(Answer::later(stored)),
        }
    }
}

impl Hook for Backend {
    async fn around(&self, call: Call<'_>, _: &Context) -> Outcome {
        call.run().await
    }
}

#[tokio::main]
pub(crate) async fn serve(kind: &str) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    eprintln!("listens on {}", listener.local_addr().unwrap());
    let server = match kind {
        "loop" => loop {
            let served = by_hand(listener.accept().await.unwrap().0);
            tokio::spawn(CancellationToken::new().run_until_cancelled_owned(served));
        },
        "serial" => Server::new::<Api, _>(Backend::Serial),
        "deferred" => Server::new::<Api, _>(Backend::Deferred),
        "hook" => Server::new::<Api, _>(Backend::Instant).with_hook(Backend::Instant),
        _ => Server::new::<Api, _>(Backend::Instant),
    };
    let mut limits = Limits::default();
    (limits.max_connections, limits.max_connections_per_ip) = (usize::MAX, usize::MAX);
    server.with_limits(limits).serve(listener, pending()).await;
}

/// The baseline: the loop of `examples/broker` at commit 72343c4d, without its branch for SASL.
async fn by_hand(stream: TcpStream) -> io::Result<()> {
    const IDLE: Duration = Duration::from_mins(10);
    stream.set_nodelay(true)?;
    let (options, start) = (DecodeOptions::new(), Instant::now());
    let mut connection = Connection::new(stream, options);
    while let Some(frame) = timeout(IDLE, connection.next_frame()).await?? {
        let mut out = mem::take(&mut connection.out);
        hint::black_box(start.elapsed().as_millis());
        let Received { header, request, responder, .. } = Api::from_frame_with(&frame, &options)?;
        hint::black_box(header.client_id.as_deref().map(KafkaString::from));
        {
            let mut respond = pin!(async {
                let Api::Heartbeat(request) = hint::black_box(request) else { unreachable!() };
                responder.for_request(&request).encode(&HeartbeatResponse::default(), &mut out)
            });
            tokio::select! {
                biased;
                responded = &mut respond => responded?,
                closed = connection.closed() => closed?,
            }
        }
        drop(frame);
        connection.out = out;
        timeout(IDLE, connection.flush()).await??;
    }
    Ok(())
}
