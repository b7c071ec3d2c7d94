//! Connects a client to its broker and passes frames in both directions.

use std::collections::VecDeque;
use std::io;
use std::net::SocketAddr;
use std::sync::{Mutex, MutexGuard};
use std::time::Duration;

use bytes::Bytes;
use kafka_wire::DecodeOptions;
use kafka_wire::frame::{RequestFrame, SendBuffer};
use kafka_wire::pairing::Pairing;
use kafka_wire::server::{Limit, Limits};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;
use tokio::sync::Notify;
use tokio::time::{Instant, sleep};
use tokio_util::io::{InspectReader, InspectWriter};

use crate::raw_tokens::RawTokens;
use crate::request_log::Logged;
use crate::rewrite::{Passed, Rewriter};
use crate::{Result, lock};

/// What both directions share.
#[derive(Debug)]
struct Connection<'a> {
    rewriter: &'a Rewriter,
    peer: SocketAddr,
    state: Mutex<State>,
    /// When a byte last moved, on either side.
    active: Mutex<Instant>,
    /// Notified when the proxy has an answer of its own, or when the client has sent its last
    /// request.
    news: Notify,
    /// Notified when the client has received an answer.
    sent: Notify,
}

#[derive(Debug)]
struct State {
    /// The answers that the client waits for, in the order of its requests, as Kafka requires.
    awaited: VecDeque<Awaited>,
    pairing: Pairing<Logged>,
    raw_tokens: RawTokens,
    /// Whether the client has sent its last request.
    finished: bool,
}

#[derive(Debug)]
enum Awaited {
    /// The broker's response to the oldest request in the pairing.
    Response,
    /// An answer by the proxy itself.
    Local(Bytes),
}

/// Passes frames until one side closes, a limit is exceeded, or the proxy stops and all answers have
/// arrived.
///
/// Each direction waits for its writes to finish, so a peer that reads slowly slows down the other
/// one, and the proxy holds at most one frame per direction.
pub(crate) async fn pass(
    rewriter: &Rewriter,
    client: &mut TcpStream,
    peer: SocketAddr,
    broker: TcpStream,
) -> Result<()> {
    // Each write is a complete frame, so waiting for more bytes only delays it.
    broker.set_nodelay(true)?;

    let state = Mutex::new(State {
        awaited: VecDeque::new(),
        pairing: Pairing::new(),
        raw_tokens: RawTokens::default(),
        finished: false,
    });
    let active = Mutex::new(Instant::now());
    let connection =
        Connection { rewriter, peer, state, active, news: Notify::new(), sent: Notify::new() };
    let limits = connection.limits();

    let moved = |_: &[u8]| *lock(&connection.active) = Instant::now();
    let (from_client, to_client) = client.split();
    let (from_broker, to_broker) = broker.into_split();
    let requests = connection
        .requests(InspectReader::new(from_client, moved), InspectWriter::new(to_broker, moved));
    let responses = connection
        .responses(InspectReader::new(from_broker, moved), InspectWriter::new(to_client, moved));
    tokio::pin!(responses);

    let sent = tokio::select! {
        sent = requests => sent,
        received = &mut responses => return received,
        () = connection.idle(limits.connections_max_idle) => {
            return Err(Limit::ConnectionsMaxIdle.into());
        }
    };

    // No further request passes, also after a bad one. The broker still owes answers.
    connection.lock().finished = true;
    connection.news.notify_one();
    let received = tokio::select! {
        received = responses => received,
        () = connection.idle(limits.half_close_timeout) => Err(Limit::HalfCloseTimeout.into()),
    };
    sent.and(received)
}

/// Writes all of `out`.
async fn send(stream: impl AsyncWrite + Unpin, out: SendBuffer) -> io::Result<()> {
    let mut connection = kafka_wire::tokio::Connection::new(stream, DecodeOptions::new());
    connection.out = out;
    connection.flush().await
}

impl Connection<'_> {
    fn lock(&self) -> MutexGuard<'_, State> {
        lock(&self.state)
    }

    fn limits(&self) -> &Limits {
        self.rewriter.cluster.clients.limits()
    }

    /// Resolves when no byte has moved for `time`.
    async fn idle(&self, time: Duration) {
        loop {
            let idle = lock(&self.active).elapsed();
            match time.saturating_sub(idle) {
                Duration::ZERO => return,
                left => sleep(left).await,
            }
        }
    }

    /// Waits until the client's next frame may be read.
    async fn ready(&self) {
        let must_wait = |state: &State| {
            state.raw_tokens.awaits_handshake()
                || state.awaited.len() >= self.limits().max_in_flight
                // No broker holds back the proxy's own answers if the client never reads.
                || matches!(state.awaited.back(), Some(Awaited::Local(_)))
        };
        while must_wait(&self.lock()) {
            self.sent.notified().await;
        }
    }

    /// Passes frames from the client to the broker.
    async fn requests(
        &self,
        mut client: impl AsyncRead + Unpin,
        mut broker: impl AsyncWrite + Unpin,
    ) -> Result<()> {
        let cluster = &self.rewriter.cluster;
        let mut frames = cluster.clients.frames();
        let stopped = cluster.stop.cancelled();
        tokio::pin!(stopped);
        loop {
            let frame = tokio::select! {
                biased;
                () = &mut stopped => {
                    // A long poll has the whole time for its answer from here.
                    *lock(&self.active) = Instant::now();
                    return Ok(());
                }
                frame = frames.next(&mut client) => match frame? {
                    Some(frame) => frame,
                    None => return Ok(()),
                },
            };

            let mut out = SendBuffer::new();
            self.request(&frame, &mut out)?;
            // `out` has its own copy, and the wait can be long.
            drop(frame);

            let passed = async {
                send(&mut broker, out).await?;
                self.ready().await;
                io::Result::Ok(())
            };
            let left = async {
                frames.closed(&mut client).await;
                self.idle(self.limits().half_close_timeout).await;
            };
            tokio::select! {
                           biased;
                           passed = passed => passed?,
                           () = left => return Err(Limit::HalfCloseTimeout.into()),
            }
        }
    }

    fn request(&self, bytes: &Bytes, out: &mut SendBuffer) -> Result<()> {
        let rules = &self.rewriter.cluster.rules;
        let mut state = self.lock();
        if state.raw_tokens.takes_token(bytes, rules) {
            out.put_bytes(bytes);
            return Ok(());
        }

        let mut frame = RequestFrame::from_bytes(bytes)?;
        let logged = Logged::begin(rules.log.as_ref(), self.peer, &frame, bytes.len());
        match self.rewriter.request(&mut frame)? {
            Passed::On => {
                state.raw_tokens.request(&frame);
                match (state.pairing.request(&frame, logged)?, &rules.log) {
                    (None, _) => state.awaited.push_back(Awaited::Response),
                    // Produce with acks = 0 gets no response.
                    (Some(one_way), Some(log)) => log.one_way(&one_way),
                    (Some(_), None) => {}
                }
                // The proxy knows the header version, whatever the API.
                out.put_bytes(&frame.to_bytes()?);
            }
            Passed::Refused(answer) => {
                let bytes = answer.as_ref().map(|answer| answer.to_bytes()).transpose()?;
                if let Some(log) = &rules.log {
                    log.refused(logged, answer.as_ref().zip(bytes.as_ref().map(Bytes::len)));
                }
                state.awaited.extend(bytes.map(Awaited::Local));
                self.news.notify_one();
            }
        }
        Ok(())
    }

    /// Passes frames from the broker to the client.
    async fn responses(
        &self,
        mut broker: impl AsyncRead + Unpin,
        mut client: impl AsyncWrite + Unpin,
    ) -> Result<()> {
        let mut frames = self.rewriter.cluster.brokers.frames();
        loop {
            let mut out = SendBuffer::new();
            self.lock().local_answers(&mut out);
            send(&mut client, out).await?;
            self.sent.notify_one();
            if self.lock().is_done() {
                return Ok(());
            }

            let frame = tokio::select! {
                () = self.news.notified() => continue,
                frame = frames.next(&mut broker) => frame?,
            };
            let Some(frame) = frame else { return self.lock().closed_by_broker() };

            let mut out = SendBuffer::new();
            self.response(&frame, &mut out)?;
            drop(frame);
            send(&mut client, out).await?;
        }
    }

    fn response(&self, bytes: &Bytes, out: &mut SendBuffer) -> Result<()> {
        let state = &mut *self.lock();
        if state.raw_tokens.takes_answer(bytes, state.pairing.oldest().map(|(request, _)| request))
        {
            out.put_bytes(bytes);
            return Ok(());
        }

        state.local_answers(out);
        // If no request is in flight, the pairing returns the error.
        let mut paired = state.pairing.response(bytes)?;
        state.awaited.pop_front();
        state.raw_tokens.response(&paired.response);

        self.rewriter.response(&mut paired)?;
        out.put_bytes(&paired.response.to_bytes()?);
        if let Some(log) = &self.rewriter.cluster.rules.log {
            log.answered(paired, bytes.len());
        }
        Ok(())
    }
}

impl State {
    /// Writes the proxy's own answers that are next in order.
    fn local_answers(&mut self, out: &mut SendBuffer) {
        while let Some(Awaited::Local(answer)) = self.awaited.front() {
            out.put_bytes(answer);
            self.awaited.pop_front();
        }
    }

    fn is_done(&self) -> bool {
        self.finished && self.awaited.is_empty() && !self.raw_tokens.awaits_answer()
    }

    fn closed_by_broker(&self) -> Result<()> {
        match self.awaited.len() {
            0 => Ok(()),
            left => {
                Err(format!("the broker closed the connection and left {left} requests unanswered")
                    .into())
            }
        }
    }
}
