//! Tests the request and response memory budgets that all connections share.

use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::time::Duration;

use kafka_wire::messages::ProduceRequest;
use kafka_wire::sasl::{Passwords, Users};
use kafka_wire::server::{
    Call, Context, Gate, Handle, Hook, Limit, Limits, Outcome, Reply, Server,
};
use kafka_wire::{
    Adapter, Codec, DecodeError, DecodeErrorKind, DefaultValue, EncodeError, FieldType,
    KafkaMessage, Reader, Writer,
};
use tokio::io::{AsyncReadExt, AsyncWriteExt, duplex};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout};

use crate::support::{WorkRequest, connect, frame, padded, server_with, stream, work};

const SECOND: Duration = Duration::from_secs(1);
const BUDGET: usize = 1_000_000;

/// A Produce request with trailing bytes, which the server ignores.
fn produce(size: usize) -> Vec<u8> {
    let mut frame = frame(0, &ProduceRequest { acks: 1, ..Default::default() }, 9);
    frame.resize(size, 0);
    frame[..4].copy_from_slice(&u32::try_from(size - 4).unwrap().to_be_bytes());
    frame
}

fn large(how: &str, time_ms: u16) -> Vec<u8> {
    frame(0, &WorkRequest { how: how.into(), time_ms, ..padded(200_000) }, 1)
}

/// Sends `bytes` on each of `count` connections, which stay open until the result is dropped.
async fn spawn_clients(server: &Server, count: usize, bytes: &[u8]) -> JoinSet<()> {
    let mut clients = JoinSet::new();
    for _ in 0..count {
        let (mut client, bytes) = (connect(server).0, bytes.to_vec());
        clients.spawn(async move {
            client.write(&bytes).await;
            client.ids().await;
        });
    }
    sleep(SECOND).await;
    clients
}

async fn assert_producers_pass(server: &Server) {
    let start = Instant::now();
    // The first one may overdraw the budget, so the second one shows whether there is room.
    let _stalled = spawn_clients(server, 1, &produce(100_000)[..90_000]).await;
    let (mut client, _) = connect(server);
    client.write(&produce(300_000)).await;
    assert!(client.frame().await.is_some());
    assert_eq!(start.elapsed(), SECOND);
}

#[tokio::test(start_paused = true)]
async fn frames_that_jointly_exceed_the_budget_do_not_deadlock() {
    let (server, _) = server_with(|it| it.queued_max_request_bytes = BUDGET);
    let mut clients = JoinSet::new();
    for number in 0..12 {
        let (mut client, _) = connect(&server);
        clients.spawn(async move {
            // In step, so that each frame holds a part before any is finished.
            for part in produce(BUDGET - number * 50_000).chunks(100_000) {
                client.write(part).await;
                sleep(SECOND).await;
            }
            client.frame().await.is_some()
        });
    }
    assert_eq!(clients.join_all().await, [true; 12]);
}

#[tokio::test(start_paused = true)]
async fn request_counts_toward_the_budget_until_its_response() {
    for how in ["", "later"] {
        let (server, worker) = server_with(|it| it.queued_max_request_bytes = BUDGET);
        let _clients = spawn_clients(&server, 8, &large(how, 50_000)).await;
        // At most two in half of the budget, and one beyond it.
        assert!((1..=3).contains(&worker.started()), "{}", worker.started());
        assert!(connect(&server).0.call(padded(1000)).await.is_some());

        // They wait for longer than `frame_timeout`.
        sleep(400 * SECOND).await;
        assert_eq!(worker.started(), 9);
    }
}

#[tokio::test(start_paused = true)]
async fn long_polls_do_not_starve_producers_of_memory() {
    let behind_a_poll =
        [frame(0, &work("later", u16::MAX), 1), produce(200_000).repeat(9)].concat();
    for bytes in [large("poll", 0), behind_a_poll] {
        let (server, _) = server_with(|it| it.queued_max_request_bytes = BUDGET);
        let _clients = spawn_clients(&server, 8, &bytes).await;
        assert_producers_pass(&server).await;
    }
}

#[tokio::test(start_paused = true)]
async fn unauthenticated_clients_do_not_starve_producers_of_memory() {
    let (open, _) = server_with(|it| it.queued_max_request_bytes = BUDGET);
    let secured = open.clone().with_sasl(Passwords::new(Users::new()));
    let _clients = spawn_clients(&secured, 30, &produce(500_000)[..140_000]).await;
    assert_producers_pass(&open).await;
}

#[tokio::test(start_paused = true)]
async fn partial_frames_reserve_little_more_than_the_bytes_received() {
    let (server, _) = server_with(|it| it.queued_max_request_bytes = 4 * BUDGET);
    let _clients = spawn_clients(&server, 10, &produce(900_000)[..140_000]).await;
    assert_producers_pass(&server).await;
}

#[tokio::test(start_paused = true)]
async fn closed_connections_return_their_memory() {
    let (server, worker) = server_with(|it| it.queued_max_request_bytes = BUDGET);
    drop(spawn_clients(&server, 8, &large("", 0)[..190_000]).await);
    sleep(SECOND).await;

    let mut clients = Vec::new();
    for _ in 0..3 {
        clients.push(spawn_clients(&server, 1, &large("poll", 0)).await);
    }
    assert_eq!(worker.started(), 3);
}

#[tokio::test(start_paused = true)]
async fn a_frame_beyond_the_whole_budget_closes_its_connection() {
    let (server, _) = server_with(|it| it.queued_max_request_bytes = BUDGET);
    let (mut client, served) = stream(&server);
    client.write_all(&produce(BUDGET + 1)[..10_000]).await.unwrap();
    assert_eq!(served.limit().await, Some(Limit::QueuedMaxRequestBytes));
}

#[tokio::test(start_paused = true)]
async fn cancelled_frame_read_does_not_block_other_connections_waiting_for_memory() {
    let mut limits = Limits::default();
    limits.queued_max_request_bytes = 100_000;
    let (gate, bytes) = (Gate::new(limits), produce(100_000));

    // The first fills the budget, the second overdraws it, and the others wait.
    let mut readers = Vec::new();
    for _ in 0..4 {
        let (mut ours, mut theirs) = duplex(bytes.len());
        let mut frames = gate.frames();
        ours.write_all(&bytes[..90_000]).await.unwrap();
        timeout(SECOND, frames.next(&mut theirs)).await.unwrap_err();
        readers.push((ours, theirs, frames));
    }

    drop(readers.remove(1));
    let (ours, theirs, frames) = readers.last_mut().unwrap();
    ours.write_all(&bytes[90_000..]).await.unwrap();
    let frame = timeout(SECOND, frames.next(theirs)).await.unwrap();
    assert!(frame.unwrap().unwrap() == bytes);
}

/// Lets each request wait for ten seconds before its handler runs.
struct Slow;

impl Hook for Slow {
    async fn around(&self, call: Call<'_>, _: &Context) -> Outcome {
        sleep(10 * SECOND).await;
        call.run().await
    }
}

#[tokio::test(start_paused = true)]
async fn decoded_request_size_counts_toward_the_budget() {
    let topic_data = vec![Default::default(); 2000];
    let decoded = size_of_val(&topic_data[..]);
    let bytes = frame(0, &ProduceRequest { acks: 1, topic_data, ..Default::default() }, 9);
    assert!(bytes.len() < 8 << 10);

    let mut limits = Limits::default();
    limits.queued_max_request_bytes = 3 * (decoded + bytes.len());
    let ((server, worker), gate) = (server_with(|_| {}), Gate::new(limits));
    let _clients = spawn_clients(&server.with_gate(gate.clone()).with_hook(Slow), 12, &bytes).await;
    assert_eq!(gate.queued_request_bytes(), gate.limits().queued_max_request_bytes);

    // Three fit, and one overdraws.
    for started in [4, 8, 12] {
        sleep(10 * SECOND).await;
        assert_eq!(worker.started(), started);
    }
    assert_eq!(gate.queued_request_bytes(), 0);
}

#[tokio::test(start_paused = true)]
async fn memory_beyond_the_ordinary_decode_limit_counts_toward_the_budget() {
    #[derive(Clone, KafkaMessage)]
    enum Step {
        #[kafka(default)]
        Wait,
        #[kafka(tagged = 0)]
        Copy { from: String, to: String, why: String },
    }
    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 20_000, versions = "0", flexible = "0+", response = PlanResponse)]
    struct PlanRequest {
        steps: Vec<Step>,
    }
    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 20_000, versions = "0", flexible = "0+")]
    struct PlanResponse {}

    #[derive(KafkaMessage)]
    #[kafka(requests)]
    enum Plans {
        Plan(PlanRequest),
    }

    struct Planner;

    impl Handle<PlanRequest> for Planner {
        async fn handle(&self, _: PlanRequest, _: &Context) -> Reply<PlanResponse> {
            Ok(PlanResponse {}.into())
        }
    }

    let steps = vec![Step::Wait; 100_000];
    let decoded = size_of_val(&steps[..]);
    let bytes = frame(0, &PlanRequest { steps }, 0);
    assert!(decoded > 32 * bytes.len());

    let gate = Gate::new(Limits::default());
    let server = Server::new::<Plans, _>(Planner);
    let slow = server.clone().with_gate(gate.clone()).with_hook(Slow);
    let _clients = spawn_clients(&slow, 1, &bytes).await;
    assert!(gate.queued_request_bytes() >= decoded);

    // The higher limit does not let one request exceed the whole budget.
    let mut limits = Limits::default();
    limits.queued_max_request_bytes = decoded / 2;
    let (mut client, served) = connect(&server.with_gate(Gate::new(limits)));
    client.write(&bytes).await;
    let error = served.result().await.unwrap_err();
    assert!(error.contains("memory"), "{error}");
}

#[tokio::test(start_paused = true)]
async fn request_is_not_decoded_before_its_memory_is_charged() {
    static DECODED: AtomicUsize = AtomicUsize::new(0);

    struct Counted;

    impl Adapter<i8> for Counted {
        type Wire = i8;

        fn to_wire(value: &i8) -> Result<i8, &'static str> {
            Ok(*value)
        }

        fn from_wire(wire: i8) -> Result<i8, &'static str> {
            DECODED.fetch_add(1, Relaxed);
            Ok(wire)
        }

        fn placeholder() -> i8 {
            0
        }
    }

    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 20_000, versions = "0", flexible = "0+", response = ListResponse)]
    struct ListRequest {
        names: Vec<String>,
        #[kafka(with = Counted)]
        last: i8,
    }
    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 20_000, versions = "0", flexible = "0+")]
    struct ListResponse {}

    #[derive(KafkaMessage)]
    #[kafka(requests)]
    enum Lists {
        List(ListRequest),
    }

    struct Lister;

    impl Handle<ListRequest> for Lister {
        async fn handle(&self, _: ListRequest, _: &Context) -> Reply<ListResponse> {
            Ok(ListResponse {}.into())
        }
    }

    let list = |count| frame(0, &ListRequest { names: vec![String::new(); count], last: 1 }, 0);
    let large = list(BUDGET * 2 / 3 / size_of::<String>());
    let small = list(100);
    DECODED.store(0, Relaxed);
    let mut limits = Limits::default();
    limits.queued_max_request_bytes = BUDGET;
    let server = Server::new::<Lists, _>(Lister).with_gate(Gate::new(limits)).with_hook(Slow);

    // None fits into half of the budget, so they overdraw it in turn.
    let _large = spawn_clients(&server, 4, &large).await;
    assert_eq!(DECODED.load(Relaxed), 1);
    let _small = spawn_clients(&server, 1, &small).await;
    assert_eq!(DECODED.load(Relaxed), 2);
    sleep(60 * SECOND).await;
    assert_eq!(DECODED.load(Relaxed), 5);
}

/// Claims as many bytes of memory as its value says, and replaces the error of that claim.
#[derive(Default)]
struct Claim(u32);

impl<'de> Codec<'de> for Claim {
    const TYPE: FieldType = FieldType::Uint32;

    fn decode(reader: &mut Reader<'de>) -> Result<Self, DecodeError> {
        let bytes = u32::decode(reader)?;
        match reader.reserve(bytes as usize) {
            Ok(()) if bytes > 0 => Ok(Self(bytes)),
            _ => Err(reader.error(DecodeErrorKind::Other("an invalid claim"))),
        }
    }

    fn encode(&self, writer: &mut Writer) -> Result<(), EncodeError> {
        self.0.encode(writer)
    }

    fn is_default(&self, _: DefaultValue) -> bool {
        self.0 == 0
    }
}

#[tokio::test(start_paused = true)]
async fn requests_that_fit_run_together_although_their_codec_hides_what_they_need() {
    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 20_000, versions = "0", flexible = "0+", response = ClaimResponse)]
    struct ClaimRequest {
        claim: Claim,
    }
    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 20_000, versions = "0", flexible = "0+")]
    struct ClaimResponse {}

    #[derive(KafkaMessage)]
    #[kafka(requests)]
    enum Claims {
        Claim(ClaimRequest),
    }

    struct Granter;

    impl Handle<ClaimRequest> for Granter {
        async fn handle(&self, _: ClaimRequest, _: &Context) -> Reply<ClaimResponse> {
            Ok(ClaimResponse {}.into())
        }
    }

    let mut limits = Limits::default();
    limits.queued_max_request_bytes = BUDGET;
    limits.request_memory = Some(usize::MAX);
    let server = Server::new::<Claims, _>(Granter).with_limits(limits).with_hook(Slow);
    let start = Instant::now();
    let mut clients = JoinSet::new();
    for bytes in [0, 100_000, 100_000, 100_000] {
        let (mut client, _) = connect(&server);
        clients.spawn(async move {
            client.write(&frame(0, &ClaimRequest { claim: Claim(bytes) }, 0)).await;
            assert_eq!(client.frame().await.is_some(), bytes > 0);
        });
    }
    clients.join_all().await;
    assert_eq!(start.elapsed(), 10 * SECOND);
}

#[tokio::test(start_paused = true)]
async fn large_decoded_request_starts_behind_a_deferred_one() {
    let topic_data = vec![Default::default(); 2000];
    let large = frame(1, &ProduceRequest { acks: 1, topic_data, ..Default::default() }, 9);
    let (server, worker) = server_with(|_| {});
    let bytes = [frame(0, &work("later", 5000), 1), large].concat();
    let _clients = spawn_clients(&server, 1, &bytes).await;
    assert_eq!(worker.started(), 2);
}

#[tokio::test(start_paused = true)]
async fn produce_requests_may_exceed_max_in_flight_up_to_a_byte_limit() {
    let bytes = [frame(0, &work("later", 5000), 1), produce(2048).repeat(200)].concat();
    // Each counts 4 KiB, and these requests may take a quarter of the budget.
    for (per_connection, total, extra) in
        [(0, BUDGET, 0), (40 << 10, BUDGET, 10), (usize::MAX, 320 << 10, 20)]
    {
        let (server, worker) = server_with(|it| {
            (it.max_in_flight_produce_bytes, it.queued_max_request_bytes) = (per_connection, total);
        });
        let ((mut reader, mut writer), bytes) =
            (tokio::io::split(stream(&server).0), bytes.clone());
        tokio::spawn(async move { writer.write_all(&bytes).await.and(writer.shutdown().await) });
        sleep(SECOND).await;
        assert_eq!(worker.started(), 16 + extra);

        reader.read_to_end(&mut Vec::new()).await.unwrap();
        assert_eq!(worker.started(), 201);
    }
}

#[tokio::test(start_paused = true)]
async fn client_that_stops_reading_is_closed_only_when_the_response_budget_is_full() {
    let (server, _) = server_with(|it| it.queued_max_response_bytes = BUDGET);
    let request = frame(0, &padded(BUDGET * 2 / 3), 1);
    let (mut stalled, served) = stream(&server);
    stalled.write_all(&request).await.unwrap();
    let closed = tokio::spawn(async { (served.limit().await, Instant::now()) });
    sleep(61 * SECOND).await;

    let ((mut slow, _), full_since) = (stream(&server), Instant::now());
    slow.write_all(&request).await.unwrap();
    for _ in 0..33 {
        sleep(SECOND).await;
        slow.read_exact(&mut [0; 20_000]).await.unwrap();
    }
    let expected = (Some(Limit::QueuedMaxResponseBytes), full_since + 4 * SECOND);
    assert_eq!(closed.await.unwrap(), expected);
}
