//! Tests the coordinator in a server, with clients on in-memory streams.

use std::io;
use std::sync::atomic::AtomicI64;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use kafka_coordinator::groups::{
    GroupHost, GroupRequest, GroupService, GroupState, Groups, Resource,
};
use kafka_coordinator::{Producer, Record, Write};
use kafka_wire::messages::{
    ApiVersionsRequest, HeartbeatRequest, HeartbeatResponse, OffsetCommitResponse,
    OffsetFetchRequest,
};
use kafka_wire::server::{Answer, Context, Handle, Include, Peer, Reply, Server};
use kafka_wire::tokio::Client;
use kafka_wire::{ApiKey, ErrorCode, KafkaMessage};
use tokio::io::DuplexStream;
use tokio::sync::{mpsc, oneshot};
use tokio::time::timeout;

use super::support::{START, commit, config, consumer_join, join, topic};

const DENIED: ErrorCode = ErrorCode::GROUP_AUTHORIZATION_FAILED;

#[derive(KafkaMessage)]
#[kafka(requests)]
enum Api {
    Groups(GroupRequest),
}

struct Broker {
    groups: GroupService,
}

impl Include<GroupRequest> for Broker {
    type Handler = GroupService;

    fn handler(&self) -> &GroupService {
        &self.groups
    }
}

/// Records, and the way to report the end of their write. Dropping it fails the write.
type Started = (Vec<Record>, oneshot::Sender<()>);

/// A clock that the test moves, and a disk that it completes, if it has one.
#[derive(Default)]
struct Host {
    elapsed: Arc<AtomicI64>,
    disk: Option<mpsc::UnboundedSender<Started>>,
}

impl GroupHost for Host {
    fn store(&self, records: Vec<Record>, _: Option<Producer>) -> Write {
        let Some(disk) = &self.disk else { return Write::done() };
        let (done, stored) = oneshot::channel();
        disk.send((records, done)).unwrap();
        Write::later(async { stored.await.map_err(|_| io::Error::other("disk full")) })
    }

    fn admit(&self, api: ApiKey, resource: Resource<'_>, _: &Context) -> Result<(), ErrorCode> {
        match (api, resource) {
            (_, Resource::Group("moved")) => Err(ErrorCode::NOT_COORDINATOR),
            (ApiKey::OFFSET_COMMIT, Resource::Group("read-only")) => Err(DENIED),
            _ => Ok(()),
        }
    }

    fn now(&self) -> i64 {
        START + self.elapsed.load(Relaxed)
    }
}

fn groups<T>(initial_delay_ms: i32) -> Groups<T> {
    let mut config = config();
    config.group_initial_rebalance_delay_ms = initial_delay_ms;
    let mut groups = Groups::new(config, 1);
    groups.put_topic(topic(0, 2));
    groups
}

async fn connect(service: &GroupService) -> Client<DuplexStream> {
    connect_to(Server::new::<Api, _>(Broker { groups: service.clone() })).await
}

async fn connect_to(server: Server) -> Client<DuplexStream> {
    let (near, far) = tokio::io::duplex(1 << 16);
    let peer = Peer::new(([127, 0, 0, 1], 1).into());
    tokio::spawn(async move { server.serve_connection(far, peer).await });
    let mut client = Client::new(near, Some("c".into()));
    client
        .negotiate(&ApiVersionsRequest {
            client_software_name: "test".into(),
            client_software_version: "1".into(),
            ..Default::default()
        })
        .await
        .unwrap();
    client
}

#[tokio::test]
async fn join_waits_for_the_initial_rebalance_delay_on_the_host_clock() {
    let host = Host::default();
    let elapsed = host.elapsed.clone();
    let service = GroupService::new(groups(3000), host);
    let mut client = connect(&service).await;
    assert_eq!(
        client.send(&consumer_join("moved", "m")).await.unwrap().error_code,
        ErrorCode::NOT_COORDINATOR
    );

    let request = join("g", 0);
    let (response, ()) = tokio::join!(client.send_at(&request, 3), async {
        let preparing = |state| state == GroupState::PreparingRebalance;
        service.wait_until(|groups| groups.summary("g").filter(|g| preparing(g.state))).await;
        elapsed.store(3000, Relaxed);
        service.with(|_, _| ());
    });
    let response = response.unwrap();
    assert_eq!((response.error_code, response.generation_id), (ErrorCode::NONE, 1));
    assert!(response.member_id.starts_with("c-"));
}

#[tokio::test]
async fn rebalance_timer_fires_after_the_host_clock_jumps_forward() {
    struct Jumping(Arc<AtomicI64>, std::time::Instant);
    impl GroupHost for Jumping {
        fn store(&self, _: Vec<Record>, _: Option<Producer>) -> Write {
            Write::done()
        }

        fn now(&self) -> i64 {
            self.0.load(Relaxed) + i64::try_from(self.1.elapsed().as_millis()).unwrap()
        }
    }
    let jumped = Arc::new(AtomicI64::new(START));
    let service = GroupService::new(groups(5), Jumping(jumped.clone(), std::time::Instant::now()));
    let joining = async {
        let mut client = connect(&service).await;
        jumped.fetch_add(1_000_000, Relaxed);
        client.send_at(&join("g", 0), 3).await
    };
    tokio::select! {
        error = service.run() => panic!("{error}"),
        response = joining => assert_eq!(response.unwrap().generation_id, 1),
    }
}

#[tokio::test]
async fn failed_write_returns_not_coordinator_and_reload_recovers() {
    let (disk, mut writes) = mpsc::unbounded_channel();
    let service = GroupService::new(groups(0), Host { disk: Some(disk), ..Default::default() });
    let running = tokio::spawn({
        let service = service.clone();
        async move { service.run().await }
    });
    let mut client = connect(&service).await;
    let mut log = Vec::new();
    for (offset, code) in [(5, ErrorCode::NONE), (6, ErrorCode::NOT_COORDINATOR)] {
        let request = commit("g", 0, offset, "");
        let (response, ()) = tokio::join!(client.send_at(&request, 9), async {
            let (records, done) = writes.recv().await.unwrap();
            if !code.is_error() {
                log.extend(records);
                done.send(()).unwrap();
            }
        });
        assert_eq!(response.unwrap().topics[0].partitions[0].error_code, code);
    }
    assert_eq!(running.await.unwrap().to_string(), "disk full");

    let mut loaded = groups(0);
    log.iter().for_each(|record| loaded.replay(record, None).unwrap());
    service.replace(loaded);
    assert_eq!(service.wait_until(|groups| groups.committed("g", "t0", 0)).await, 5);
}

/// A host whose writes are what the function returns.
struct Writes<F>(F);

impl<F: Fn() -> Write + Send + Sync + 'static> GroupHost for Writes<F> {
    fn store(&self, _: Vec<Record>, _: Option<Producer>) -> Write {
        self.0()
    }
}

#[tokio::test(start_paused = true)]
async fn panicking_or_hung_write_fails_the_coordinator() {
    type Start = fn() -> Write;
    let writes: [(Start, &str); 3] = [
        (|| panic!("disk error"), "a write to the coordinator log panicked"),
        (
            || Write::later(async { panic!("disk error") }),
            "a write to the coordinator log panicked",
        ),
        (
            || Write::later(std::future::pending()),
            "a write to the coordinator log timed out after 5s",
        ),
    ];
    for (write, cause) in writes {
        let service = GroupService::new(groups(0), Writes(write));
        let (mut client, request) = (connect(&service).await, commit("g", 0, 5, ""));
        let (response, error) = tokio::join!(client.send_at(&request, 9), service.run());
        assert_eq!(
            response.unwrap().topics[0].partitions[0].error_code,
            ErrorCode::NOT_COORDINATOR
        );
        assert_eq!(error.to_string(), cause);

        // Nobody reads the offset that the log lacks.
        let fetch = OffsetFetchRequest { group_id: "g".into(), topics: None, ..Default::default() };
        assert_eq!(client.send_at(&fetch, 7).await.unwrap().error_code, ErrorCode::NOT_COORDINATOR);
    }
}

#[tokio::test]
async fn write_future_can_call_the_service_without_deadlock() {
    let slot = Arc::new(OnceLock::<GroupService>::new());
    let inner = slot.clone();
    let host = Writes(move || {
        let slot = inner.clone();
        Write::later(async move {
            slot.get().unwrap().with(|_, _| ());
            slot.get().unwrap().flush();
            Ok(())
        })
    });
    let service = slot.get_or_init(|| GroupService::new(groups(0), host));
    let response = connect(service).await.send_at(&commit("g", 0, 5, ""), 9).await.unwrap();
    assert_eq!(response.topics[0].partitions[0].error_code, ErrorCode::NONE);
}

#[tokio::test(start_paused = true)]
async fn run_reports_an_unencodable_record_but_not_an_explicit_resignation() {
    let service = GroupService::new(groups(0), Host::default());
    let run = || timeout(Duration::from_secs(60), service.run());
    let request = commit(&"g".repeat(32_768), 0, 5, "");
    let send = async || service.ask_as_host(8, request.clone().into()).await;

    let (error, _) = tokio::join!(run(), send());
    assert!(error.unwrap().to_string().starts_with("cannot encode a record"));

    // An unreported failure does not outlive its coordinator.
    service.replace(groups(0));
    let _ = send().await;
    service.replace(groups(0));
    run().await.unwrap_err();

    service.with(|groups, _| groups.resign());
    let _ = send().await;
    run().await.unwrap_err();
}

#[tokio::test]
async fn admit_receives_the_api_of_a_delegated_request() {
    #[derive(KafkaMessage)]
    #[kafka(requests)]
    enum OwnApi {
        Heartbeat(HeartbeatRequest),
    }

    /// Commits an offset for each heartbeat.
    struct Committer(GroupService);
    impl Handle<HeartbeatRequest> for Committer {
        async fn handle(
            &self,
            request: HeartbeatRequest,
            context: &Context,
        ) -> Reply<HeartbeatResponse> {
            let response = self.0.call(commit(&request.group_id, 0, 5, "").into(), context).await?;
            let error_code =
                OffsetCommitResponse::try_from(response)?.topics[0].partitions[0].error_code;
            Ok(Answer::now(HeartbeatResponse { error_code, ..Default::default() }))
        }
    }

    let service = GroupService::new(groups(0), Host::default());
    let mut client = connect_to(Server::new::<OwnApi, _>(Committer(service))).await;
    for (group, code) in [("g", ErrorCode::NONE), ("read-only", DENIED)] {
        let request = HeartbeatRequest { group_id: group.into(), ..Default::default() };
        assert_eq!(client.send(&request).await.unwrap().error_code, code);
    }
}

#[tokio::test]
async fn host_commits_without_authorization_and_lists_all_offsets() {
    let service = GroupService::new(groups(0), Host::default());
    let commit_as_host = async |group, offset| {
        let response = service.ask_as_host(9, commit(group, 0, offset, "").into()).await?;
        OffsetCommitResponse::try_from(response).map(|it| it.topics[0].partitions[0].error_code)
    };
    let all = || {
        service.with(|groups, _| {
            let line = |(group, topic, index, offset)| format!("{group} {topic}-{index} {offset}");
            let mut lines = Vec::from_iter(groups.all_committed().map(line));
            lines.sort();
            lines
        })
    };

    assert_eq!(commit_as_host("g", 5).await, Ok(ErrorCode::NONE));
    assert_eq!(commit_as_host("read-only", 6).await, Ok(ErrorCode::NONE));
    assert_eq!(all(), ["g t0-0 5", "read-only t0-0 6"]);

    service.with(|groups, _| groups.resign());
    assert_eq!(commit_as_host("g", 7).await, Ok(ErrorCode::NOT_COORDINATOR));
    assert_eq!(all(), [""; 0]);
}
