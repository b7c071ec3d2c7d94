//! Plays random schedules: a stream that splits, stalls and closes, and handlers that finish in any
//! order. `SCHEDULES=1000000` plays more than the default, and `SEED` sets the first one.

use std::cell::RefCell;
use std::future::poll_fn;
use std::pin::{Pin, pin};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::task::{self, Poll, Wake, Waker};
use std::{env, io};

use kafka_wire::messages::{ProduceRequest, ProduceResponse};
use kafka_wire::server::{Answer, Context, Handle, Limits, Refused, Reply, Server};
use kafka_wire::{ErrorCode, KafkaMessage};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::runtime::Builder;
use tokio::task::coop::unconstrained;

use crate::seeded::Random;
use crate::support::{frame, peer};

/// One request and its handler.
#[derive(Debug, Default)]
struct Plan {
    is_deferred: bool,
    is_refused: bool,
    has_response: bool,
    may_finish: bool,
    is_finished: bool,
    waker: Option<Waker>,
}

#[derive(Default)]
struct Handlers {
    plans: Vec<Plan>,
    started: usize,
}

#[derive(KafkaMessage)]
#[kafka(requests)]
enum Api {
    Produce(ProduceRequest),
}

struct Planned(Arc<Mutex<Handlers>>, usize);

impl Handle<ProduceRequest> for Planned {
    async fn handle(&self, _: ProduceRequest, context: &Context) -> Reply<ProduceResponse> {
        let index = usize::try_from(context.header().correlation_id).unwrap();
        let is_deferred = {
            let mut handlers = self.0.lock().unwrap();
            assert_eq!(handlers.started, index, "requests start in order, once");
            handlers.started += 1;
            let running = || handlers.plans[..index].iter().filter(|plan| !plan.is_finished);
            assert!(running().all(|plan| plan.is_deferred) && running().count() < self.1);
            handlers.plans[index].is_deferred
        };
        let handlers = Arc::clone(&self.0);
        let finished = poll_fn(move |cx| {
            let plan = &mut handlers.lock().unwrap().plans[index];
            (plan.is_finished, plan.waker) = (plan.may_finish, Some(cx.waker().clone()));
            match (plan.is_finished, plan.is_refused) {
                (false, _) => Poll::Pending,
                (true, true) => Poll::Ready(Err(Refused::from(ErrorCode::INVALID_RECORD))),
                (true, false) => Poll::Ready(Ok(ProduceResponse::default())),
            }
        });
        if is_deferred { Ok(Answer::later(finished)) } else { finished.await.map(Answer::now) }
    }
}

/// A stream that moves only the bytes that the schedule has granted. Like TLS, it sends only when flushed.
#[derive(Default)]
struct Wire {
    input: Vec<u8>,
    readable: usize,
    writable: usize,
    unflushed: Vec<u8>,
    output: Vec<u8>,
    /// Writes fail once this many bytes are out.
    breaks_at: Option<usize>,
    is_reset: bool,
    reader: Option<Waker>,
    writer: Option<Waker>,
}

struct Stream<'a>(&'a RefCell<Wire>);

impl AsyncRead for Stream<'_> {
    fn poll_read(
        self: Pin<&mut Self>,
        cx: &mut task::Context<'_>,
        buf: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let wire = &mut *self.0.borrow_mut();
        if wire.readable == 0 {
            wire.reader = Some(cx.waker().clone());
            return Poll::Pending;
        }
        if wire.input.is_empty() && wire.is_reset {
            return Poll::Ready(Err(io::ErrorKind::ConnectionReset.into()));
        }
        let count = wire.readable.min(wire.input.len()).min(buf.remaining());
        buf.put_slice(wire.input.drain(..count).as_slice());
        wire.readable -= count;
        Poll::Ready(Ok(()))
    }
}

impl Wire {
    fn poll_writable(&mut self, cx: &task::Context<'_>) -> Poll<io::Result<()>> {
        if self.breaks_at.is_some_and(|at| self.output.len() >= at) {
            return Poll::Ready(Err(io::ErrorKind::BrokenPipe.into()));
        }
        if self.writable == 0 {
            self.writer = Some(cx.waker().clone());
            return Poll::Pending;
        }
        Poll::Ready(Ok(()))
    }
}

impl AsyncWrite for Stream<'_> {
    fn poll_write(
        self: Pin<&mut Self>,
        cx: &mut task::Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        let wire = &mut *self.0.borrow_mut();
        task::ready!(wire.poll_writable(cx))?;
        let count = wire.writable.min(bytes.len());
        wire.unflushed.extend(&bytes[..count]);
        wire.writable -= count;
        Poll::Ready(Ok(count))
    }

    fn poll_flush(self: Pin<&mut Self>, cx: &mut task::Context<'_>) -> Poll<io::Result<()>> {
        let wire = &mut *self.0.borrow_mut();
        wire.poll_writable(cx).map_ok(|()| wire.output.append(&mut wire.unflushed))
    }

    fn poll_shutdown(self: Pin<&mut Self>, _: &mut task::Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }
}

struct Woken(AtomicBool);

impl Wake for Woken {
    fn wake(self: Arc<Self>) {
        self.0.store(true, Ordering::Relaxed);
    }
}

/// Returns the number of responses.
fn play(seed: u64) -> usize {
    let mut random = Random(seed);
    let (mut wire, mut handlers, mut ends) = (Wire::default(), Handlers::default(), Vec::new());
    let most = [4, 12, 50][random.below(3)];
    for id in (0..).take(1 + random.below(most)) {
        let plan = Plan {
            is_deferred: random.below(2) == 0,
            is_refused: random.below(12) == 0,
            has_response: random.below(5) > 0,
            may_finish: random.below(3) == 0,
            ..Plan::default()
        };
        let transactional_id = (random.below(60) == 0).then(|| "x".repeat(9000).into());
        let request = ProduceRequest {
            acks: plan.has_response.into(),
            transactional_id,
            ..Default::default()
        };
        wire.input.extend(frame(id, &request, 9));
        ends.push(wire.input.len());
        handlers.plans.push(plan);
    }
    if random.below(3) == 0 {
        wire.input.truncate(random.below(wire.input.len()));
    }
    wire.breaks_at = (random.below(6) == 0).then(|| random.below(200));
    wire.is_reset = random.below(6) == 0;
    // Every whole request is answered, up to one that fails without a response.
    let whole = ends.iter().take_while(|end| **end <= wire.input.len()).count();
    let plans = (0..).zip(&handlers.plans[..whole]);
    let plans = plans.take_while(|(_, plan)| plan.has_response || !plan.is_refused);
    let expected: Vec<i32> =
        plans.filter(|(_, plan)| plan.has_response).map(|(id, _)| id).collect();

    let (wire, handlers) = (RefCell::new(wire), Arc::new(Mutex::new(handlers)));
    let mut limits = Limits::default();
    limits.max_in_flight = 1 + random.below(8);
    let planned = Planned(Arc::clone(&handlers), limits.max_in_flight);
    let server = Server::new::<Api, _>(planned).with_limits(limits);
    let mut served = pin!(unconstrained(server.serve_connection(Stream(&wire), peer())));
    let woken = Arc::new(Woken(AtomicBool::new(true)));
    let waker = Waker::from(Arc::clone(&woken));
    // The connection is polled only when it was woken, so a lost wake-up fails the schedule.
    for step in 0.. {
        assert!(step < 100_000, "seed {seed}: the connection is stuck");
        if random.below(2) == 0
            && woken.0.swap(false, Ordering::Relaxed)
            && served.as_mut().poll(&mut task::Context::from_waker(&waker)).is_ready()
        {
            break;
        }
        let (wire, most) = (&mut *wire.borrow_mut(), [3, 40, 40, 5000][random.below(4)]);
        let waiting = match random.below(3) {
            0 => {
                wire.readable = 1 + random.below(most);
                wire.reader.take()
            }
            1 => {
                wire.writable = 1 + random.below(most);
                wire.writer.take()
            }
            _ => {
                let handlers = &mut *handlers.lock().unwrap();
                let index = handlers.started.saturating_sub(1 + random.below(8));
                handlers.plans[index].may_finish = true;
                handlers.plans[index].waker.take()
            }
        };
        waiting.into_iter().for_each(Waker::wake);
    }

    let (wire, handlers) = (wire.borrow(), handlers.lock().unwrap());
    assert!(handlers.plans[..handlers.started].iter().all(|plan| plan.is_finished), "seed {seed}");
    let (mut ids, mut rest) = (Vec::new(), wire.output.as_slice());
    while let Some((size, after)) = rest.split_first_chunk() {
        let (response, after) = after.split_at(u32::from_be_bytes(*size) as usize);
        ids.push(i32::from_be_bytes(*response.first_chunk().unwrap()));
        rest = after;
    }
    let is_broken = wire.breaks_at.is_some_and(|at| wire.output.len() >= at);
    let is_right = if is_broken { expected.starts_with(&ids) } else { expected == ids };
    assert!(is_right && rest.is_empty(), "seed {seed}: {ids:?}, expected {expected:?}");
    ids.len()
}

#[test]
fn random_task_interleavings_never_reorder_lose_or_repeat_a_response() {
    // Only for its timers. The schedule stands in for the scheduler.
    let runtime = Builder::new_current_thread().enable_time().start_paused(true).build().unwrap();
    let _entered = runtime.enter();

    let setting = |name, default| env::var(name).map_or(default, |text| text.parse().unwrap());
    let (first, count) = (setting("SEED", 0), setting("SCHEDULES", 2000));
    let responses: usize = (first..first + count).map(play).sum();
    println!("{count} schedules, {responses} responses");
    assert!(responses > 0);
}
