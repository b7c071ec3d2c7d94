//! Tests our client against Kafka.

use std::net::TcpStream;
use std::thread;
use std::time::{Duration, Instant};

use kafka_wire::blocking::Client;
use kafka_wire::messages::alter_user_scram_credentials::ScramCredentialUpsertion;
use kafka_wire::messages::metadata::MetadataRequestTopic;
use kafka_wire::messages::produce::{PartitionProduceData, TopicProduceData};
use kafka_wire::messages::{
    AlterUserScramCredentialsRequest, ApiVersionsRequest, MetadataRequest, ProduceRequest,
};
use kafka_wire::records::RecordBatchBuilder;
use kafka_wire::requests::{NodeIdentity, check_api_versions};
use kafka_wire::sasl::{Login, PasswordMechanism, SaslError, ScramHash};
use kafka_wire::{ApiKey, ErrorCode};

use crate::Result;
use crate::listener::LIFETIME;
use crate::peers::LIMIT;

/// Runs all cases and describes the outcome.
pub fn all(address: &str) -> Result<&'static str> {
    let mut admin = connect(address)?;
    admin.authenticate(Login::new(PasswordMechanism::Plain, "admin", "admin-secret"))?;
    for hash in [ScramHash::Sha256, ScramHash::Sha512] {
        set_password(&mut admin, hash)?;
    }
    expected_nodes(&mut admin)?;
    eventually(|| produce_by_name(&mut admin))?;
    for mechanism in PasswordMechanism::ALL {
        check_authentication(address, mechanism)
            .map_err(|error| format!("{mechanism}: {error}"))?;
    }
    Ok("each mechanism authenticated with frames and with raw tokens, again on the same \
        connection, and refused; produced by name; node identities checked alike")
}

fn connect(address: &str) -> Result<Client<TcpStream>> {
    let stream = TcpStream::connect(address)?;
    stream.set_read_timeout(Some(LIMIT))?;
    Ok(Client::new(stream, Some("tests".into())))
}

/// Repeats a step until the broker has applied a change of its metadata.
fn eventually<T>(mut step: impl FnMut() -> Result<T>) -> Result<T> {
    let end = Instant::now() + LIMIT;
    loop {
        match step() {
            Err(_) if Instant::now() < end => thread::sleep(Duration::from_millis(100)),
            result => return result,
        }
    }
}

fn set_password(admin: &mut Client<TcpStream>, hash: ScramHash) -> Result<()> {
    let upsertions = vec![ScramCredentialUpsertion {
        name: "alice".into(),
        mechanism: hash.number(),
        iterations: 4096,
        salt: "salt".into(),
        salted_password: hash.salted_password("secret", b"salt", 4096).into(),
        ..Default::default()
    }];
    let response =
        admin.send(&AlterUserScramCredentialsRequest { upsertions, ..Default::default() })?;
    Ok(response.results.iter().try_for_each(|result| result.error_code.ok())?)
}

fn check_authentication(address: &str, mechanism: PasswordMechanism) -> Result<()> {
    let login = Login::new(mechanism, "alice", "secret");
    eventually(|| Ok(connect(address)?.authenticate(login.clone())?))?;

    // Kafka answers Metadata only to an authenticated client.
    let mut client = connect(address)?;
    for _ in 0..2 {
        let lifetime = client.authenticate(login.clone())?;
        if lifetime != Some(LIFETIME) {
            return Err(format!("the session lasts {lifetime:?}").into());
        }
        client.send(&MetadataRequest::default())?;
    }

    // A client sends raw tokens to a server that seems to lack SaslAuthenticate.
    let mut raw = connect(address)?;
    let others = client.inner().supported().iter();
    raw.inner()
        .set_supported(others.filter(|(key, _)| *key != ApiKey::SASL_AUTHENTICATE).collect());
    raw.authenticate(login)?;
    raw.send(&MetadataRequest::default())?;

    let mut rejected = connect(address)?;
    match rejected.authenticate(Login::new(mechanism, "alice", "wrong")) {
        Err(SaslError::Refused { error_code: ErrorCode::SASL_AUTHENTICATION_FAILED, .. }) => {}
        other => return Err(format!("a wrong password gives {other:?}").into()),
    }
    match rejected.server_mechanisms() {
        names if names.len() == PasswordMechanism::ALL.len() => Ok(()),
        names => Err(format!("Kafka lists {names:?}").into()),
    }
}

/// Compares Kafka's answers to ApiVersions for right and wrong nodes with ours (KIP-1242).
fn expected_nodes(client: &mut Client<TcpStream>) -> Result<()> {
    let cluster = client.send(&MetadataRequest::default())?.cluster_id.ok_or("no cluster id")?;
    let node = NodeIdentity::new(cluster.clone(), 1);
    for cluster_id in [None, Some(cluster), Some("other".into())] {
        for node_id in [-2, -1, 1, 2] {
            let request = ApiVersionsRequest {
                client_software_name: "tests".into(),
                client_software_version: "1".into(),
                cluster_id: cluster_id.clone(),
                node_id,
                ..Default::default()
            };
            let theirs = client.send_at(&request, 5)?.error_code.ok();
            let ours = check_api_versions(&request, 5, Some(&node));
            if theirs != ours {
                return Err(format!("Kafka: {theirs:?}, here: {ours:?}: {request:?}").into());
            }
        }
    }
    Ok(())
}

/// Produces to a topic without its id, which the newest version of Produce would need.
fn produce_by_name(client: &mut Client<TcpStream>) -> Result<()> {
    let topic = MetadataRequestTopic { name: Some("named".into()), ..Default::default() };
    client.send(&MetadataRequest { topics: Some(vec![topic]), ..Default::default() })?;

    let mut batch = RecordBatchBuilder::default();
    batch.append(0, None, Some(b"value"), &[])?;
    let records = Some(batch.build()?.into());
    let partition_data = vec![PartitionProduceData { records, ..Default::default() }];
    let topic = TopicProduceData { name: "named".into(), partition_data, ..Default::default() };
    let request = ProduceRequest { acks: 1, topic_data: vec![topic], ..Default::default() };
    let response = client.send(&request)?;
    let partition = response.responses.iter().flat_map(|topic| &topic.partition_responses).next();
    Ok(partition.ok_or("no partition in the response")?.error_code.ok()?)
}
