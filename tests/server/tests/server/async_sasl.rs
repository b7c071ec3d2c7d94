//! Tests asynchronous SASL mechanisms.

use std::future::pending;
use std::time::Duration;

use bytes::Bytes;
use kafka_wire::ErrorCode;
use kafka_wire::messages::{
    SaslAuthenticateRequest, SaslAuthenticateResponse, SaslHandshakeRequest, SaslHandshakeResponse,
};
use kafka_wire::sasl::{Passwords, Rejected, ServerStep, Users};
use kafka_wire::server::{AsyncMechanism, Call, Context, Hook, Limit, Outcome, Server};
use tokio::io::DuplexStream;
use tokio::time::{Instant, sleep, timeout};

use crate::support::{Raw, WorkResponse, connect, frame, server, work};

const SECOND: Duration = Duration::from_secs(1);

/// Takes a second for each token, and joins the tokens up to `.` into the principal.
#[derive(Clone, Default)]
struct Remote(String);

impl AsyncMechanism for Remote {
    async fn step(&mut self, token: &[u8]) -> Result<ServerStep, Rejected> {
        sleep(SECOND).await;
        match token {
            b"hang" => pending().await,
            b"wrong" => Err(Rejected::new("invalid token")),
            b"." => Ok(ServerStep::done(self.0.clone()).with_lifetime_ms(100_000)),
            _ => {
                self.0 += str::from_utf8(token).unwrap();
                Ok(ServerStep::next("more"))
            }
        }
    }
}

fn secured() -> Server {
    server().0.with_sasl_mechanism("REMOTE", Remote::default())
}

fn handshake(mechanism: &str, version: i16) -> Vec<u8> {
    frame(0, &SaslHandshakeRequest { mechanism: mechanism.into() }, version)
}

/// Sends a handshake, the tokens and a request at once, and reads the answer to the handshake.
async fn authenticate(
    client: &mut Raw<DuplexStream>,
    mechanism: &str,
    tokens: &[&'static str],
) -> SaslHandshakeResponse {
    client.write(&handshake(mechanism, 1)).await;
    for token in tokens {
        let auth_bytes = Bytes::from_static(token.as_bytes()).into();
        client
            .write(&frame(1, &SaslAuthenticateRequest { auth_bytes, ..Default::default() }, 2))
            .await;
    }
    client.write(&frame(2, &work("", 0), 1)).await;
    client.read(1).await.unwrap().1
}

async fn read_auth_result(client: &mut Raw<DuplexStream>) -> ErrorCode {
    client.read::<SaslAuthenticateResponse>(2).await.unwrap().1.error_code
}

async fn assert_principal(client: &mut Raw<DuplexStream>, principal: &str) {
    let context = client.read::<WorkResponse>(1).await.unwrap().1.context;
    assert!(context.ends_with(&format!("Some({principal:?})")), "{context}");
}

#[tokio::test(start_paused = true)]
async fn requests_wait_for_authentication_and_reauthentication() {
    let (mut client, _) = connect(&secured());
    for _ in 0..2 {
        let start = Instant::now();
        authenticate(&mut client, "REMOTE", &["al", "ice", "."]).await;
        for _ in 0..3 {
            assert_eq!(read_auth_result(&mut client).await, ErrorCode::NONE);
        }
        assert_principal(&mut client, "alice").await;
        assert_eq!(start.elapsed(), 3 * SECOND);
        sleep(99 * SECOND).await;
    }
}

#[tokio::test(start_paused = true)]
async fn async_mechanism_accepts_raw_tokens_after_handshake_v0() {
    let (mut client, _) = connect(&secured());
    let tokens = b"\0\0\0\x03bob\0\0\0\x01.".to_vec();
    client.write(&[handshake("REMOTE", 0), tokens, frame(2, &work("", 0), 1)].concat()).await;
    client.read::<SaslHandshakeResponse>(0).await.unwrap();
    assert_eq!(client.frame().await.unwrap(), &b"\0\0\0\x04more"[..]);
    assert_eq!(client.frame().await.unwrap(), &[0; 4][..]);
    assert_principal(&mut client, "bob").await;
}

#[tokio::test(start_paused = true)]
async fn rejected_client_gets_an_error_and_is_not_served() {
    let (mut client, _) = connect(&secured());
    authenticate(&mut client, "REMOTE", &["wrong", "."]).await;
    assert_eq!(read_auth_result(&mut client).await, ErrorCode::SASL_AUTHENTICATION_FAILED);
    assert!(client.ids().await.is_empty());
}

#[tokio::test(start_paused = true)]
async fn hung_sasl_step_times_out_and_closes_the_connection() {
    for is_renewal in [false, true] {
        let (mut client, served) = connect(&secured());
        if is_renewal {
            authenticate(&mut client, "REMOTE", &["."]).await;
            read_auth_result(&mut client).await;
            assert_principal(&mut client, "").await;
        }
        let start = Instant::now();
        authenticate(&mut client, "REMOTE", &["hang"]).await;
        assert!(client.ids().await.is_empty());
        assert_eq!(start.elapsed(), 30 * SECOND);
        assert_eq!(served.limit().await, Some(Limit::AuthenticationTimeout));
    }
}

struct Impatient;

impl Hook for Impatient {
    async fn around(&self, call: Call<'_>, _: &Context) -> Outcome {
        let outcome = timeout(2 * SECOND, call.run()).await;
        outcome.unwrap_or_else(|_| Outcome::refuse(ErrorCode::REQUEST_TIMED_OUT))
    }
}

#[tokio::test(start_paused = true)]
async fn authentication_fails_after_a_hook_cancels_a_sasl_step() {
    let (mut client, _) = connect(&secured().with_hook(Impatient));
    authenticate(&mut client, "REMOTE", &["hang", "."]).await;
    assert_eq!(read_auth_result(&mut client).await, ErrorCode::REQUEST_TIMED_OUT);
    assert!(client.ids().await.is_empty());
}

#[tokio::test(start_paused = true)]
async fn password_mechanisms_are_offered_alongside_custom_ones() {
    let server = secured().with_sasl(Passwords::new(Users::new().with("alice", "secret")));
    let server = server.with_sasl_mechanism("SCRAM-SHA-256", Remote::default());
    for (mechanism, token, principal) in
        [("PLAIN", "\0alice\0secret", "alice"), ("REMOTE", ".", ""), ("SCRAM-SHA-256", ".", "")]
    {
        let (mut client, _) = connect(&server);
        let offered = authenticate(&mut client, mechanism, &[token]).await.mechanisms;
        assert_eq!(offered, ["PLAIN", "SCRAM-SHA-512", "REMOTE", "SCRAM-SHA-256"]);
        assert_eq!(read_auth_result(&mut client).await, ErrorCode::NONE);
        assert_principal(&mut client, principal).await;
    }
}
