//! A private API alongside Kafka's APIs. `cargo run -p private_api` serves both on a free local
//! port and calls them.
//!
//! `api.rs` defines the messages, and `server.rs` their handlers. A private API works like any
//! other: the server advertises it, the client negotiates its version, and codec errors name the
//! field.

use std::error::Error;
use std::io::{self, Write};

use kafka_wire::client::ClientError;
use kafka_wire::messages::{ApiVersionsRequest, MetadataRequest};
use kafka_wire::server::Peer;
use kafka_wire::tokio::Client;
use kafka_wire::{KafkaString, Request};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpListener, TcpStream};

use api::TopicSizesRequest;

mod api;
mod server;

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Box<dyn Error>> {
    let listener = TcpListener::bind("127.0.0.1:0").await?;
    let stream = TcpStream::connect(listener.local_addr()?).await?;
    let (accepted, address) = listener.accept().await?;
    let server = server::server();
    let (report, served) =
        tokio::join!(run_client(stream), server.serve_connection(accepted, Peer::new(address)));
    served?;
    io::stdout().write_all(report?.as_bytes())?;
    Ok(())
}

/// Queries the server and formats its responses.
async fn run_client(stream: impl AsyncRead + AsyncWrite + Unpin) -> Result<String, ClientError> {
    let mut client = Client::new(stream, Some("private_api".into()));
    client.negotiate(&ApiVersionsRequest::default()).await?;
    let mut text = "The server supports\n".to_owned();
    for (api_key, versions) in client.inner().supported().iter() {
        text += &format!("  {:<15}{versions}\n", api_key.to_string());
    }

    // `None` requests all topics. The default, an empty list, requests none.
    let metadata = client.send(&MetadataRequest { topics: None, ..Default::default() }).await?;
    let mut topics: Vec<_> = metadata.topics.into_iter().filter_map(|topic| topic.name).collect();
    topics.push(KafkaString::from("returns"));

    let newest = client.inner().supported().newest_of::<TopicSizesRequest>();
    text += &format!("{}, version {}, says\n", TopicSizesRequest::API_KEY, newest.unwrap_or(-1));
    for topic in client.send(&TopicSizesRequest { topics }).await?.topics {
        text += &match topic.error_code.is_error() {
            true => format!("  {:<15}{}\n", topic.name, topic.error_code),
            false => {
                format!("  {:<15}{} bytes, {} records\n", topic.name, topic.bytes, topic.records)
            }
        };
    }
    Ok(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    async fn serve(stream: tokio::io::DuplexStream) -> io::Result<()> {
        server::server().serve_connection(stream, Peer::new(([127, 0, 0, 1], 0).into())).await
    }

    #[tokio::test]
    async fn client_calls_metadata_and_custom_api_on_one_server() {
        let (client, server) = tokio::io::duplex(64);
        let (report, served) = tokio::join!(run_client(client), serve(server));
        served.expect("the server ends with its client");
        assert_eq!(
            report.expect("answers"),
            "The server supports\n  \
               Metadata       0-13\n  \
               ApiVersions    0-5\n  \
               ApiKey(30000)  0-1\n\
             ApiKey(30000), version 1, says\n  \
               orders         47110 bytes, 815 records\n  \
               payments       2048 bytes, 16 records\n  \
               returns        UNKNOWN_TOPIC_OR_PARTITION (3)\n"
        );
    }

    #[tokio::test]
    async fn empty_topic_list_requests_all_topics_only_in_version_0() {
        for (version, count) in [(0, 2), (1, 0)] {
            let (client, server) = tokio::io::duplex(64);
            let request = MetadataRequest::default();
            let client = async { Client::new(client, None).send_at(&request, version).await };
            let (response, _) = tokio::join!(client, serve(server));
            assert_eq!(response.expect("a response").topics.len(), count);
        }
    }

    #[tokio::test]
    async fn version_0_response_omits_field_added_in_version_1() {
        let (client, server) = tokio::io::duplex(64);
        let client = async {
            let mut client = Client::new(client, None);
            let request = TopicSizesRequest { topics: vec!["orders".into()] };
            client.send_at(&request, 0).await.expect("an answer").topics
        };
        let (topics, _) = tokio::join!(client, serve(server));
        assert_eq!(topics.iter().map(|t| (t.bytes, t.records)).collect::<Vec<_>>(), [(47110, -1)]);
    }
}
