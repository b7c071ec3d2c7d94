//! A broker whose operator can freeze the list of topics until the next restart.

use std::process::ExitCode;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};

use clap::Parser;
use host::{Opened, Program, Settings};
use kafka_broker::{Broker, Config, MemoryStore, Operation, Target};
use kafka_wire::server::{Answer, Call, Context, Handle, Hook, Outcome, Reply};
use kafka_wire::{ApiKey, ErrorCode, KafkaMessage};

/// An in-memory Kafka broker whose operator can freeze the list of topics.
#[derive(Parser)]
#[command(version)]
struct Args {
    #[command(flatten)]
    topics: host::Topics,
    #[command(flatten)]
    host: host::Args,
}

#[derive(Debug, KafkaMessage)]
#[kafka(request, api_key = 30000, versions = "0", flexible = "0+", response = FreezeResponse)]
struct FreezeRequest {
    is_frozen: bool,
}

#[derive(Debug, KafkaMessage)]
#[kafka(response, api_key = 30000, versions = "0", flexible = "0+")]
struct FreezeResponse {
    error_code: ErrorCode,
}

#[derive(KafkaMessage)]
#[kafka(requests)]
enum PrivateApi {
    Freeze(FreezeRequest),
}

struct Freeze {
    broker: Broker,
    operator: String,
    is_on: AtomicBool,
    refusals: AtomicU64,
}

impl Handle<FreezeRequest> for Freeze {
    async fn handle(&self, request: FreezeRequest, context: &Context) -> Reply<FreezeResponse> {
        // The sender needs the Alter permission on the cluster, and must also be the operator.
        self.broker.authorize(context, Operation::Alter, Target::Cluster)?;
        if context.principal() != Some(&self.operator) {
            return Err(ErrorCode::CLUSTER_AUTHORIZATION_FAILED.into());
        }
        self.is_on.store(request.is_frozen, Relaxed);
        Ok(Answer::now(FreezeResponse { error_code: ErrorCode::NONE }))
    }
}

struct RefuseWhileFrozen(Arc<Freeze>);

impl Hook for RefuseWhileFrozen {
    async fn around(&self, call: Call<'_>, _: &Context) -> Outcome {
        let is_change = matches!(call.api().api_key, ApiKey::CREATE_TOPICS | ApiKey::DELETE_TOPICS);
        if is_change && self.0.is_on.load(Relaxed) {
            self.0.refusals.fetch_add(1, Relaxed);
            return Outcome::refuse(ErrorCode::POLICY_VIOLATION);
        }
        call.run().await
    }
}

fn metrics(freeze: &Freeze) -> String {
    let count = freeze.refusals.load(Relaxed);
    format!("# TYPE acme_refusals_total counter\nacme_refusals_total {count}\n")
}

#[tokio::main]
async fn main() -> ExitCode {
    let args: Args = host::parse_args();
    let open = async |config: Config, settings: &Settings| {
        // Otherwise a Metadata request could create a topic.
        let config = config.set("auto.create.topics.enable", false);
        let broker = Broker::open(MemoryStore::new(), config).await?;
        args.topics.create(&broker).await?;

        let freeze = Arc::new(Freeze {
            broker: broker.clone(),
            operator: settings.get("acme.operator")?,
            is_on: AtomicBool::new(false),
            refusals: AtomicU64::new(0),
        });
        Ok(Opened::from(broker)
            .with_server(|server| server.with_apis::<PrivateApi, _>(Arc::clone(&freeze)))
            .with_server(|server| server.with_outer_hook(RefuseWhileFrozen(Arc::clone(&freeze))))
            .with_metrics(move || metrics(&freeze)))
    };

    let is_user = |name: &str| if name.is_empty() { Err("expected a username") } else { Ok(()) };
    let program = Program::new("hosted_broker").with_setting("acme.operator", "", is_user);
    program.run(&args.host, open).await
}
