//! Tests handlers that delegate a request and modify its response.

use std::sync::Arc;
use std::time::Duration;

use kafka_wire::server::{Context, Handle, Reply, Server};
use kafka_wire::{ErrorCode, KafkaMessage};
use tokio::time::{Instant, sleep};

use crate::support::{WorkRequest, WorkResponse, Worker, connect, server, work};

const TIME: Duration = Duration::from_millis(100);

#[derive(KafkaMessage)]
#[kafka(requests)]
enum CustomApi {
    Work(WorkRequest),
}

/// Sets the response's padding at once, and then waits. It refuses requests that have padding.
struct Changer(Worker);

impl Handle<WorkRequest> for Changer {
    async fn handle(&self, request: WorkRequest, context: &Context) -> Reply<WorkResponse> {
        let is_rejected = !request.padding.is_empty();
        let answer = self.0.handle(request, context).await?;
        let answer = answer.map(|it| WorkResponse { padding: "changed".into(), ..it });
        let wait = async move |response| {
            sleep(TIME).await;
            if is_rejected { Err(ErrorCode::POLICY_VIOLATION.into()) } else { Ok(response) }
        };
        answer.and_then(wait).await
    }
}

fn changing() -> Server {
    server().0.with_apis::<CustomApi, _>(Arc::new(Changer(Worker::default())))
}

#[tokio::test(start_paused = true)]
async fn wrapping_handler_modifies_responses_concurrently_only_if_deferred() {
    for (how, expected) in [("", 3 * TIME), ("later", TIME)] {
        let (mut client, _) = connect(&changing());
        let start = Instant::now();
        client.send(&vec![work(how, 0); 3]).await;
        for _ in 0..3 {
            assert_eq!(client.read::<WorkResponse>(1).await.unwrap().1.padding, "changed");
        }
        assert_eq!(start.elapsed(), expected);

        let rejected = client.call(WorkRequest { padding: "x".into(), ..work(how, 0) }).await;
        assert_eq!(rejected.unwrap().error_code, ErrorCode::POLICY_VIOLATION);
    }
}

#[tokio::test(start_paused = true)]
async fn modified_response_keeps_its_throttle_time() {
    for how in ["slow down", "slow down later"] {
        let response = connect(&changing()).0.call(work(how, 300)).await.unwrap();
        assert_eq!((&response.padding[..], response.throttle_time_ms), (&b"changed"[..], 300));
    }
}
