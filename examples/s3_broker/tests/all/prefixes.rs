//! Tests the startup checks of the prefix and the bucket.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpListener;
use std::process::Command;
use std::sync::Arc;
use std::time::Duration;

use kafka_broker::{Broker, Config, Log, LogName, Store};
use object_store::ObjectStoreExt;
use object_store::path::Path;
use s3_broker::{Listing, Options, S3Store, SlateStore, has_chains};
use url::Url;

use crate::network::{
    CHAINS_PROBE, Network, Rule, block, create_chains_at, filled, name, scaled_down,
};
use crate::tracked::{COLLECTED, busy_and_quiet};

const MARKER: &str = "metadata/0000000000000000000-0000000000";

async fn open_error(network: &Arc<Network>) -> String {
    let store = SlateStore::new(network.clone(), Path::default(), scaled_down()).await;
    store.unwrap_err().to_string()
}

#[tokio::test]
async fn chain_and_slatedb_stores_reject_each_others_prefix() {
    let directory = tempfile::tempdir().unwrap();
    let url = |name| Url::from_file_path(directory.path().join(name)).unwrap();

    create_chains_at(&url("old")).await;
    let old = S3Store::connect(&url("old")).await.unwrap();
    Broker::open(old, Config::new("127.0.0.1:1")).await.unwrap();
    assert!(has_chains(&url("old")).await.unwrap());
    let error = SlateStore::connect(&url("old"), Options::default()).await.unwrap_err();
    assert_eq!(error.to_string(), "the prefix uses the chain format; open it with S3Store");

    assert!(!has_chains(&url("new")).await.unwrap());
    SlateStore::connect(&url("new"), Options::default()).await.unwrap();
    assert!(!has_chains(&url("new")).await.unwrap());
    let error = S3Store::connect(&url("new")).await.unwrap_err();
    assert_eq!(error.to_string(), "the prefix uses the SlateDB format; open it with SlateStore");
}

#[cfg(unix)]
#[tokio::test]
async fn new_local_store_is_private_and_existing_directories_keep_their_modes() {
    use std::os::unix::fs::PermissionsExt;

    let directory = tempfile::tempdir().unwrap();
    let path = |name| directory.path().join(name);
    std::fs::create_dir(path("existing")).unwrap();
    std::fs::set_permissions(path("existing"), PermissionsExt::from_mode(0o755)).unwrap();
    for name in ["missing/store", "existing"] {
        let url = Url::from_file_path(path(name)).unwrap();
        SlateStore::connect(&url, Options::default()).await.unwrap();
    }

    let mode = |name| path(name).metadata().unwrap().permissions().mode() & 0o777;
    assert_eq!(["missing/store", "existing/slatedb", "existing"].map(mode), [0o700, 0o700, 0o755]);
}

#[tokio::test]
async fn chain_store_rejects_a_new_prefix_and_writes_nothing() {
    let network = Arc::<Network>::default();
    network.memory.put(&"photos/1-2".into(), "not ours".into()).await.unwrap();
    let error = S3Store::new(network.clone(), Path::default(), Listing::Sorted).await.unwrap_err();
    assert!(error.to_string().ends_with("use SlateStore for a new prefix"), "{error}");
    assert_eq!(network.take_cost().puts, 0);
}

#[tokio::test]
async fn chain_store_opens_a_prefix_without_its_probe_object() {
    // Only the metadata log has the format marker.
    for name in ["metadata", "log"].map(|name| LogName::new(name).unwrap()) {
        let network = Arc::<Network>::default();
        let log = network.store().await.open(&name, 1).await.unwrap();
        log.append(&[block(0..1)]).await.unwrap();
        network.memory.delete(&CHAINS_PROBE.into()).await.unwrap();

        let store = S3Store::new(network, Path::default(), Listing::Sorted).await.unwrap();
        let log = store.open(&name, 2).await.unwrap();
        assert_eq!(log.read(0, 100).await.unwrap(), [block(0..1)]);
    }
}

#[tokio::test]
async fn format_marker_records_slatedb_version_and_rejects_others() {
    let network = Arc::<Network>::default();
    network.memory.put(&"photos/1-2".into(), "not ours".into()).await.unwrap();
    network.slate(scaled_down()).await;

    let marker = network.memory.get(&MARKER.into()).await.unwrap().bytes().await.unwrap();
    assert_eq!(marker, "kfk2: s3_broker's format 2, on SlateDB 0.18.0\n");
    // Before you raise this version, check that it and 0.18.0 read each other's objects.
    assert!(include_str!("../../Cargo.toml").contains("\nslatedb = { version = \"=0.19.0\""));

    network.memory.put(&MARKER.into(), "kfk2 0.25".into()).await.unwrap();
    assert_eq!(open_error(&network).await, "the prefix has the unknown format \"kfk2 0.25\"");
}

#[tokio::test(start_paused = true)]
async fn open_fails_if_marker_manifest_or_wal_object_is_missing() {
    for expired in [MARKER, "slatedb/manifest/", "slatedb/wal/00000000000000000002"] {
        let network = Arc::<Network>::default();
        filled(&network.slate(scaled_down()).await, 1, [0..1, 1..2]).await;
        // The dropped store still writes a manifest.
        tokio::time::sleep(Duration::from_secs(1)).await;
        for object in network.objects("").await {
            if object.location.as_ref().starts_with(expired) {
                network.memory.delete(&object.location).await.unwrap();
            }
        }

        let start = async {
            let store = SlateStore::new(network.clone(), Path::default(), scaled_down()).await?;
            store.open(&name(), 2).await
        };
        let error = start.await.expect_err(expired).to_string();
        assert!(error.contains(expired.trim_end_matches('/')), "{error}");
    }
}

#[tokio::test]
async fn rejects_new_prefix_that_needs_percent_encoding() {
    for (prefix, twin) in [("zürich", "z%C3%BCrich"), ("a/team~1", "a/team%7E1"), ("5%", "5%25")] {
        let network = Arc::<Network>::default();
        let store = SlateStore::new(network.clone(), Path::parse(prefix).unwrap(), scaled_down());
        let error = store.await.unwrap_err().to_string();
        assert!(error.contains(&format!("{prefix} under {twin},")), "{error}");
        assert_eq!(network.objects("").await, []);
    }

    let network = Arc::<Network>::default();
    let prefix = "a b/c=d+e_f.g";
    let store = SlateStore::new(network.clone(), Path::parse(prefix).unwrap(), Options::default());
    filled(&store.await.unwrap(), 1, [0..1, 1..2]).await;
    assert!(network.objects("").await.iter().all(|it| it.location.as_ref().starts_with(prefix)));
}

#[tokio::test(start_paused = true)]
async fn existing_non_ascii_prefix_opens_and_can_be_migrated() {
    let network = Arc::<Network>::default();
    let open = async |prefix, epoch| {
        let prefix = Path::parse(prefix).unwrap();
        SlateStore::new(network.clone(), prefix, scaled_down()).await?.open(&name(), epoch).await
    };
    let copy = async |from: &str, to: &str| {
        for object in network.objects("").await {
            if let Some(rest) = object.location.as_ref().strip_prefix(from) {
                let key = Path::parse(format!("{to}{rest}")).unwrap();
                network.memory.copy(&object.location, &key).await.unwrap();
            }
        }
    };
    // With a marker, the prefix is not new.
    network.slate(scaled_down()).await;
    copy("metadata/", "zürich/metadata/").await;
    let blocks = [block(0..1), block(1..2)];
    open("zürich", 1).await.unwrap().append(&blocks).await.unwrap();
    assert_eq!(open("zürich", 2).await.unwrap().read(0, 100).await.unwrap(), blocks);
    // The dropped store still writes a manifest.
    tokio::time::sleep(Duration::from_secs(1)).await;

    copy("zürich/", "zurich/").await;
    copy("z%C3%BCrich/", "zurich/").await;
    assert_eq!(open("zurich", 3).await.unwrap().read(0, 100).await.unwrap(), blocks);

    copy("zürich/", "köln/").await;
    let error = open("köln", 3).await.unwrap_err().to_string();
    assert!(error.contains("are missing from k%C3%B6ln,"), "{error}");
}

#[tokio::test(start_paused = true)]
async fn existing_non_ascii_prefix_frees_deleted_records() {
    let network = Arc::<Network>::default();
    network.slate(scaled_down()).await;
    let marker = Path::parse(format!("zürich/{MARKER}")).unwrap();
    network.memory.copy(&MARKER.into(), &marker).await.unwrap();
    let open = || SlateStore::new(network.clone(), Path::parse("zürich").unwrap(), scaled_down());

    let store = open().await.unwrap();
    let (busy, mut quiet) = busy_and_quiet(&store).await;
    store.delete(&busy.name).await.unwrap();
    tokio::time::sleep(COLLECTED).await;

    let objects = network.objects("").await;
    let kept: u64 = objects.iter().map(|object| object.size).sum();
    assert!(kept < 20_000_000 / 10, "{kept} bytes are left of 20 MB");
    let mut tables = objects.iter().filter(|object| object.location.extension() == Some("sst"));
    assert!(tables.all(|table| table.location.as_ref().starts_with("z%C3%BCrich/")));
    quiet.reopen(&open().await.unwrap(), 2).await;
}

#[tokio::test]
async fn rejects_prefix_with_chain_objects_but_no_format_marker() {
    let network = Arc::<Network>::default();
    filled(&network.store().await, 1, [0..1, 1..2]).await;
    assert!(open_error(&network).await.contains(&format!("{MARKER} is missing")));
}

#[tokio::test]
async fn rejects_bucket_missing_conditional_or_unconditional_put() {
    let careless = Arc::new(Network { ignores_conditions: true, ..Default::default() });
    assert!(open_error(&careless).await.contains("no conditional writes"));

    let strict = Arc::<Network>::default();
    strict.set_rule(Some(Rule::RejectPutsWithoutCondition));
    assert!(open_error(&strict).await.starts_with("an unconditional PUT failed"));
    assert_eq!([careless.objects("").await, strict.objects("").await], [[], []]);
}

/// Expects each method and gives its status, headers and body. All later requests get a 403.
fn serve(listener: TcpListener, responses: &[(&str, &str, &str)]) {
    let mut responses = responses.iter();
    for stream in listener.incoming() {
        let mut stream = BufReader::new(stream.unwrap());
        let lines = stream.by_ref().lines().map(Result::unwrap);
        let head: Vec<_> = lines.take_while(|line| !line.is_empty()).collect();
        let length = head.iter().find_map(|line| line.strip_prefix("content-length: "));
        stream.read_exact(&mut vec![0; length.map_or(0, |it| it.parse().unwrap())]).unwrap();

        let (method, status, body) = responses.next().unwrap_or(&("", "403 X", ""));
        assert!(head[0].starts_with(method), "{head:?}");
        let headers = format!("connection: close\r\netag: e\r\ncontent-length: {}", body.len());
        write!(stream.get_mut(), "HTTP/1.1 {status}\r\n{headers}\r\n\r\n{body}").unwrap();
    }
}

#[test]
fn startup_retries_http_409_and_logs_bucket_expiry_versioning_and_http_403() {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let endpoint = format!("http://{}", listener.local_addr().unwrap());
    let responses = &[
        ("GET", "404 X", ""),
        ("GET", "200 X", "<ListBucketResult></ListBucketResult>"),
        ("PUT", "409 X", ""),
        ("PUT", "200 X\r\nx-amz-expiration: rule-id=\"monthly\"", ""),
        ("PUT", "412 X", ""),
        ("PUT", "200 X\r\nx-amz-version-id: 7", ""),
    ];
    std::thread::spawn(move || serve(listener, responses));

    let output = Command::new(env!("CARGO_BIN_EXE_s3_broker"))
        .args(["--store=s3://bucket/prefix", "--listen=127.0.0.1:0"])
        .env_clear()
        .envs([("AWS_ACCESS_KEY_ID", "key"), ("AWS_SECRET_ACCESS_KEY", "secret")])
        .envs([("AWS_ENDPOINT", &*endpoint), ("AWS_ALLOW_HTTP", "true")])
        .output()
        .unwrap();

    let stderr = String::from_utf8(output.stderr).unwrap();
    assert!(!output.status.success());
    for text in ["rule-id=\"monthly\"", "has versioning", "rejected PUT /bucket/prefix/"] {
        assert!(stderr.contains(text), "{stderr}");
    }
}
