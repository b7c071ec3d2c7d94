//! Users, SCRAM credentials, ACLs and quotas.

use kafka_wire::ErrorCode as E;
use kafka_wire::messages::alter_client_quotas::{OpData, RequestEntityData, RequestEntryData};
use kafka_wire::messages::alter_user_scram_credentials::{
    ScramCredentialDeletion, ScramCredentialUpsertion,
};
use kafka_wire::messages::create_acls::AclCreation;
use kafka_wire::messages::delete_acls::DeleteAclsFilter;
use kafka_wire::messages::describe_client_quotas::ComponentData;
use kafka_wire::messages::*;
use kafka_wire::records::BatchOptions;
use kafka_wire::sasl::{Login, PasswordMechanism, ScramHash};

use crate::support::*;

const PLAIN: PasswordMechanism = PasswordMechanism::Plain;

async fn authenticate(
    cluster: &Cluster,
    mechanism: PasswordMechanism,
    user: &str,
    password: &str,
) -> Option<Client> {
    let mut client = client(cluster).await;
    client.authenticate(Login::new(mechanism, user, password)).await.ok().map(|_| client)
}

#[tokio::test]
async fn only_authenticated_clients_are_served() {
    let cluster = Cluster::builder()
        .user("alice", "secret")
        .user_with("bob", "word", &[PLAIN])
        .start()
        .unwrap();
    for mechanism in PasswordMechanism::ALL {
        let mut alice = authenticate(&cluster, mechanism, "alice", "secret").await.unwrap();
        assert_eq!(alice.send(&MetadataRequest::default()).await.unwrap().brokers.len(), 1);
        assert!(authenticate(&cluster, mechanism, "alice", "word").await.is_none());
        assert_eq!(
            authenticate(&cluster, mechanism, "bob", "word").await.is_some(),
            mechanism == PLAIN
        );
    }
    assert!(client(&cluster).await.send(&MetadataRequest::default()).await.is_err());
}

#[tokio::test]
async fn a_scram_credential_works_until_it_is_deleted() {
    let scram = PasswordMechanism::SCRAM_SHA_256;
    let cluster = Cluster::builder().user_with("admin", "secret", &[PLAIN, scram]).start().unwrap();
    let mut admin = authenticate(&cluster, PLAIN, "admin", "secret").await.unwrap();
    let salted_password = ScramHash::Sha256.salted_password("word", b"salt", 4096);
    let upsert = |iterations| AlterUserScramCredentialsRequest {
        upsertions: vec![ScramCredentialUpsertion {
            name: "bob".into(),
            mechanism: 1,
            iterations,
            salt: b"salt".to_vec().into(),
            salted_password: salted_password.clone().into(),
            ..Default::default()
        }],
        ..Default::default()
    };
    let deletions =
        vec![ScramCredentialDeletion { name: "bob".into(), mechanism: 1, ..Default::default() }];
    let delete = AlterUserScramCredentialsRequest { deletions, ..Default::default() };
    for (request, code, users) in [
        (upsert(10), E::UNACCEPTABLE_CREDENTIAL, 1),
        (upsert(4096), E::NONE, 2),
        (delete.clone(), E::NONE, 1),
        (delete, E::RESOURCE_NOT_FOUND, 1),
    ] {
        assert_eq!(admin.send(&request).await.unwrap().results[0].error_code, code);
        assert_eq!(
            admin
                .send(&DescribeUserScramCredentialsRequest::default())
                .await
                .unwrap()
                .results
                .len(),
            users
        );
        assert_eq!(authenticate(&cluster, scram, "bob", "word").await.is_some(), users == 2);
    }
}

#[tokio::test]
async fn acls_are_enforced_if_there_is_an_authorizer() {
    const DENIED: E = E::TOPIC_AUTHORIZATION_FAILED;
    for authorizer in ["", "any"] {
        let builder = Cluster::builder()
            .config("authorizer.class.name", authorizer)
            .config("super.users", "User:admin");
        let builder = builder.user_with("admin", "a", &[PLAIN]).user_with("bob", "b", &[PLAIN]);
        let cluster = builder.topic("orders", 1).topic("other", 1).start().unwrap();
        let mut admin = authenticate(&cluster, PLAIN, "admin", "a").await.unwrap();
        let mut bob = authenticate(&cluster, PLAIN, "bob", "b").await.unwrap();
        let id = topic(&mut admin, "orders").await;
        // Whether bob may write and read, and how many topics he sees.
        let mut expect = async |expected| {
            let write = produced(&mut bob, &produce("", id, batch(BatchOptions::new(), &["a"])))
                .await
                .error_code;
            let read = partition(&bob.send(&fetch(id, 0)).await.unwrap()).error_code;
            let metadata =
                bob.send(&MetadataRequest { topics: None, ..Default::default() }).await.unwrap();
            let expected = if authorizer.is_empty() { (E::NONE, E::NONE, 2) } else { expected };
            assert_eq!((write, read, metadata.topics.len()), expected);
        };
        expect((DENIED, DENIED, 0)).await;
        // Allow writing to the prefix, allow all on every topic, deny writing to this one.
        for (name, resource_pattern_type, operation, permission_type, expected) in [
            ("ord", 4, 4, 3, (E::NONE, DENIED, 1)),
            ("*", 3, 2, 3, (E::NONE, E::NONE, 2)),
            ("orders", 3, 4, 2, (DENIED, E::NONE, 2)),
        ] {
            let (resource_name, principal, host) = (name.into(), "User:bob".into(), "*".into());
            let acl = AclCreation {
                resource_type: 2,
                resource_name,
                resource_pattern_type,
                principal,
                host,
                operation,
                permission_type,
                ..Default::default()
            };
            let any = AclCreation { operation: 1, ..acl.clone() };
            let results = admin
                .send(&CreateAclsRequest { creations: vec![acl, any], ..Default::default() })
                .await
                .unwrap()
                .results;
            assert_eq!(
                (results[0].error_code, results[1].error_code),
                (E::NONE, E::INVALID_REQUEST)
            );
            expect(expected).await;
        }
        // The ACLs that cover a name, and those with exactly that name.
        for (pattern_type_filter, count) in [(2, 3), (1, 1)] {
            let request = DescribeAclsRequest {
                resource_type_filter: 2,
                resource_name_filter: Some("orders".into()),
                pattern_type_filter,
                principal_filter: None,
                host_filter: None,
                operation: 1,
                permission_type: 1,
                ..Default::default()
            };
            assert_eq!(admin.send(&request).await.unwrap().resources.len(), count);
        }
        let allowing = DeleteAclsFilter {
            resource_type_filter: 1,
            resource_name_filter: None,
            pattern_type_filter: 1,
            principal_filter: None,
            host_filter: None,
            operation: 1,
            permission_type: 3,
            ..Default::default()
        };
        let deleted = admin
            .send(&DeleteAclsRequest { filters: vec![allowing], ..Default::default() })
            .await
            .unwrap();
        assert_eq!(deleted.filter_results[0].matching_acls.len(), 2);
        expect((DENIED, DENIED, 0)).await;

        let beat = HeartbeatRequest { group_id: "group".into(), ..Default::default() };
        let init = InitProducerIdRequest { transactional_id: None, ..Default::default() };
        let codes =
            (bob.send(&beat).await.unwrap().error_code, bob.send(&init).await.unwrap().error_code);
        let denied = (E::GROUP_AUTHORIZATION_FAILED, E::CLUSTER_AUTHORIZATION_FAILED);
        assert_eq!(
            codes,
            if authorizer.is_empty() { (E::UNKNOWN_MEMBER_ID, E::NONE) } else { denied }
        );
    }
}

#[tokio::test]
async fn client_quotas_are_validated_stored_and_described() {
    let cluster = cluster();
    let mut client = client(&cluster).await;
    let rate = "producer_byte_rate";
    for (entity, key, value, code) in [
        (&[("user", Some("alice"))][..], rate, 1.0, E::NONE),
        (&[("user", Some("alice")), ("client-id", None)], rate, 2.0, E::NONE),
        (&[("user", None)], rate, 4.0, E::NONE),
        (&[("user", None)], rate, 0.0, E::INVALID_REQUEST),
        (&[("ip", None)], rate, 1.0, E::INVALID_REQUEST),
        (&[("user", None), ("ip", None)], "connection_creation_rate", 1.0, E::INVALID_REQUEST),
    ] {
        let entity = entity.iter().map(|(kind, name)| RequestEntityData {
            entity_type: (*kind).into(),
            entity_name: name.map(Into::into),
            ..Default::default()
        });
        let ops = vec![OpData { key: key.into(), value, ..Default::default() }];
        let entries =
            vec![RequestEntryData { entity: entity.collect(), ops, ..Default::default() }];
        let response =
            client.send(&AlterClientQuotasRequest { entries, ..Default::default() }).await;
        assert_eq!(response.unwrap().entries[0].error_code, code);
    }
    for (match_type, name, strict, sum) in [
        (0, Some("alice"), false, "3"),
        (0, Some("alice"), true, "1"),
        (1, None, false, "4"),
        (2, None, true, "5"),
    ] {
        let component = ComponentData {
            entity_type: "user".into(),
            match_type,
            r#match: name.map(Into::into),
            ..Default::default()
        };
        let request = DescribeClientQuotasRequest {
            components: vec![component],
            strict,
            ..Default::default()
        };
        let entries = client.send(&request).await.unwrap().entries.unwrap();
        assert_eq!(entries.iter().map(|entry| entry.values[0].value).sum::<f64>().to_string(), sum);
    }
}

#[cfg(feature = "tls")]
#[tokio::test]
#[allow(deprecated, reason = "ring lacks post-quantum algorithms, but builds quickly")]
async fn a_client_that_trusts_the_certificate_connects_with_tls() {
    use tokio_rustls::rustls::pki_types::{CertificateDer, pem::PemObject};
    use tokio_rustls::rustls::{ClientConfig, RootCertStore, crypto};

    let cluster = Cluster::builder().nodes(2).tls().start().unwrap();
    let mut roots = RootCertStore::empty();
    roots
        .add(CertificateDer::from_pem_slice(cluster.certificate().unwrap().as_bytes()).unwrap())
        .unwrap();
    let config = ClientConfig::builder_with_provider(crypto::ring::default_provider().into());
    let config =
        config.with_safe_default_protocol_versions().unwrap().with_root_certificates(roots);
    let connector =
        tokio_rustls::TlsConnector::from(std::sync::Arc::new(config.with_no_client_auth()));
    for (node, host) in [(1, "127.0.0.1"), (2, "localhost")] {
        let stream =
            connector.connect(host.try_into().unwrap(), stream(&cluster, node).await).await;
        kafka_wire::tokio::Client::new(stream.unwrap(), None).negotiate(&hello()).await.unwrap();
    }
    assert!(Client::new(stream(&cluster, 1).await, None).negotiate(&hello()).await.is_err());
}

/// OpenSSL tries only the first trusted certificate with a subject.
#[cfg(feature = "tls")]
#[test]
fn the_certificates_of_two_clusters_have_different_subjects() {
    use tokio_rustls::rustls::RootCertStore;
    use tokio_rustls::rustls::pki_types::{CertificateDer, pem::PemObject};

    let mut trusted = RootCertStore::empty();
    for _ in 0..2 {
        let pem = Cluster::builder().tls().start().unwrap().certificate().unwrap();
        trusted.add(CertificateDer::from_pem_slice(pem.as_bytes()).unwrap()).unwrap();
    }
    assert_ne!(trusted.roots[0].subject, trusted.roots[1].subject);
}
