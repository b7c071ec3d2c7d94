//! A full disk, files that shrink, and the manual's recipes.

use std::future::pending;
use std::path::Path;
use std::time::{Duration, Instant};
use std::{env, fs, io};

use kafka_broker::{Block, Broker, Config, Log, LogName, Record, Store};
use kafka_wire::ErrorCode;
use kafka_wire::messages::delete_records::{DeleteRecordsPartition, DeleteRecordsTopic};
use kafka_wire::messages::offset_commit::{OffsetCommitRequestPartition, OffsetCommitRequestTopic};
use kafka_wire::messages::*;
use kafka_wire::tokio::Client;
use rusqlite::{Connection, OpenFlags};
use sqlite_broker::{SqliteLog, SqliteStore};
use tempfile::{TempDir, tempdir, tempdir_in};
use tokio::net::{TcpListener, TcpStream};
use tokio::time::sleep;

const MIB: u64 = 1 << 20;

async fn until(condition: impl AsyncFn() -> bool) {
    let start = Instant::now();
    while !condition().await {
        assert!(start.elapsed() < Duration::from_secs(60), "it never holds");
        sleep(Duration::from_millis(10)).await;
    }
}

fn size(path: &Path) -> u64 {
    fs::metadata(path).unwrap().len()
}

/// The SQL of the manual's command that starts with these words.
fn recipe(command: &str) -> &'static str {
    let manual = concat!(
        include_str!("../../../../docs/running.md"),
        include_str!("../../../../docs/upgrading-from-0.1.md"),
    );
    manual
        .lines()
        .find_map(|line| line.strip_prefix(command))
        .unwrap()
        .trim_matches([' ', '"', ')'])
}

fn block(offset: i64) -> Block {
    Block { offsets: offset..offset + 1, bytes: vec![offset.to_le_bytes()[0]; 1 << 20].into() }
}

/// A log with the blocks before `end`, which one commit has stored.
async fn filled(path: &Path, end: i64) -> SqliteLog {
    let store = SqliteStore::new(path).await.unwrap();
    let log = store.open(&LogName::new("topic-0").unwrap(), 1).await.unwrap();
    let start = log.offsets().await.unwrap().end;
    log.append(&(start..end).map(block).collect::<Vec<_>>()).await.unwrap();
    log
}

#[tokio::test]
async fn the_files_shrink_after_a_trim() {
    let directory = tempdir().unwrap();
    let [path, wal] = ["broker.db", "broker.db-wal"].map(|name| directory.path().join(name));
    let log = filled(&path, 30).await;
    assert!(size(&path) > 30 * MIB);

    log.trim(28).await.unwrap();
    until(async || size(&path) < 4 * MIB && size(&wal) <= 20 * MIB).await;
    assert_eq!(log.read(28, usize::MAX).await.unwrap(), [block(28), block(29)]);
}

#[tokio::test]
async fn database_without_auto_vacuum_shrinks_after_documented_conversion() {
    let directory = tempdir().unwrap();
    let path = directory.path().join("broker.db");
    let run = |sql| Connection::open(&path).unwrap().execute_batch(sql).unwrap();
    drop(filled(&path, 8).await);
    run("PRAGMA auto_vacuum = NONE; VACUUM");

    filled(&path, 9).await.trim(4).await.unwrap();
    run(recipe("sqlite3 broker.db"));
    let log = filled(&path, 12).await;
    log.trim(11).await.unwrap();
    until(async || size(&path) < 3 * MIB).await;
    assert_eq!(log.read(11, 1).await.unwrap(), [block(11)]);
}

#[tokio::test(flavor = "multi_thread")]
async fn backup_during_writes_contains_all_acknowledged_blocks() {
    let directory = tempdir().unwrap();
    let [path, backup] = ["broker.db", "backup.db"].map(|name| directory.path().join(name));
    let log = filled(&path, 4).await;
    let writes = tokio::spawn(async move {
        for offset in 4..12 {
            log.append(&[block(offset)]).await.unwrap();
        }
    });

    let sql = recipe("(umask 077 && sqlite3 -readonly broker.db")
        .replace("backup.db", backup.to_str().unwrap());
    let reader = Connection::open_with_flags(&path, OpenFlags::SQLITE_OPEN_READ_ONLY).unwrap();
    reader.execute_batch(&sql).unwrap();
    writes.await.unwrap();

    let restored = filled(&backup, 0).await;
    let end = restored.offsets().await.unwrap().end;
    assert!(end >= 4);
    assert_eq!(restored.read(0, usize::MAX).await.unwrap(), Vec::from_iter((0..end).map(block)));
}

/// Holds a snapshot until it is dropped, as a backup does.
fn begin_backup(path: &Path) -> Connection {
    let reader = Connection::open_with_flags(path, OpenFlags::SQLITE_OPEN_READ_ONLY).unwrap();
    reader.execute_batch("BEGIN").unwrap();
    reader.query_row("SELECT count(*) FROM logs", [], |_| Ok(())).unwrap();
    reader
}

#[tokio::test]
async fn shrinking_is_deferred_until_running_backup_ends() {
    let directory = tempdir().unwrap();
    let [path, wal] = ["broker.db", "broker.db-wal"].map(|name| directory.path().join(name));
    let store = SqliteStore::new(&path).await.unwrap();
    let log = store.open(&LogName::new("topic-0").unwrap(), 1).await.unwrap();
    for offset in 0..80 {
        log.append(&[block(offset)]).await.unwrap();
    }

    // The pauses leave time for shrinking, which must not start yet.
    let backup = begin_backup(&path);
    for _ in 0..50 {
        log.trim(45).await.unwrap();
        sleep(Duration::from_millis(10)).await;
    }
    assert!(size(&wal) < 24 * MIB, "{}", size(&wal));

    drop(backup);
    until(async || size(&path) < 50 * MIB && size(&wal) <= 20 * MIB).await;
    assert_eq!(log.read(79, 1).await.unwrap(), [block(79)]);
}

/// An empty directory on a file system of 100 MiB, which only one test may use at a time.
fn small_disk() -> TempDir {
    tempdir_in(env::var_os("SMALL_DISK").expect("`.ci/run full-disk` sets SMALL_DISK")).unwrap()
}

#[tokio::test]
#[ignore = "needs a small file system; `.ci/run full-disk` runs it"]
async fn writes_resume_after_a_backup_has_filled_the_disk() {
    let disk = small_disk();
    let [path, wal] = ["broker.db", "broker.db-wal"].map(|name| disk.path().join(name));
    let log = filled(&path, 1).await;

    // Records take their share of the disk, and then the same pages are written again and again.
    let backup = begin_backup(&path);
    let mut end = 1;
    while log.append(&[block(end)]).await.is_ok() {
        end += 1;
    }
    while log.replace(&[Block { offsets: 0..1, bytes: vec![7; 1 << 20].into() }]).await.is_ok()
        && log.replace(&[block(0)]).await.is_ok()
    {}
    assert!(size(&wal) > 30 * MIB);
    log.append(&[block(end)]).await.unwrap_err();

    drop(backup);
    until(async || log.append(&[block(end)]).await.is_ok()).await;
    assert!(size(&wal) <= 20 * MIB);
    assert_eq!(log.read(1, usize::MAX).await.unwrap(), Vec::from_iter((1..=end).map(block)));
}

#[tokio::test]
#[ignore = "needs a small file system; `.ci/run full-disk` runs it"]
async fn deletion_and_retention_free_space_on_full_disk() {
    let disk = small_disk();
    let [path, other] = ["broker.db", "other"].map(|name| disk.path().join(name));
    let start = async || {
        let config = Config::new("localhost:9092").set("log.retention.check.interval.ms", 50);
        Broker::open(SqliteStore::new(&path).await.unwrap(), config).await.unwrap()
    };
    let records = [Record::new(None, Some(vec![7; 200_000].into()))];
    let retry = async |broker: &Broker, topic| {
        until(async || broker.append(topic, 0, &records).await.is_ok()).await;
    };
    let fill = async |broker: &Broker, topic| {
        retry(broker, topic).await;
        while broker.append(topic, 0, &records).await.is_ok() {}
        assert!(broker.offsets(topic, 0).await.unwrap().end > 10);
        // From the second failure on, the log pauses, and its queue fills.
        for _ in 0..3 {
            let _ = broker.append(topic, 0, &records).await;
        }
    };

    // Records fill the disk, and while the broker is stopped, another program takes the rest.
    let broker = start().await;
    for topic in ["first", "second", "third"] {
        broker.create_topic(topic, 1, &[]).await.unwrap();
    }
    fill(&broker, "first").await;
    broker.run(async {}).await.unwrap();
    drop(broker);
    until(async || !path.with_extension("db-wal").exists()).await;
    io::copy(&mut io::repeat(1), &mut fs::File::create(&other).unwrap()).unwrap_err();

    let broker = start().await;
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let mut client =
        Client::new(TcpStream::connect(listener.local_addr().unwrap()).await.unwrap(), None);
    let serving = broker.clone();
    tokio::spawn(async move { serving.serve(listener, pending()).await });
    assert_eq!(broker.read("first", 0, 0, 1).await.unwrap()[0].value, records[0].value);

    // A group can commit, although the disk has no room for the smallest record.
    broker.append("second", 0, &[Record::new(None, None)]).await.unwrap_err();
    let find = FindCoordinatorRequest { key: "readers".into(), ..Default::default() };
    client.send_at(&find, 3).await.unwrap();
    let partitions = vec![OffsetCommitRequestPartition::default()];
    let topics =
        vec![OffsetCommitRequestTopic { name: "first".into(), partitions, ..Default::default() }];
    let commit = OffsetCommitRequest { group_id: "readers".into(), topics, ..Default::default() };
    let committed = client.send_at(&commit, 8).await.unwrap();
    assert_eq!(committed.topics[0].partitions[0].error_code, ErrorCode::NONE);

    // Each kind of deletion makes room for the next topic, also while a producer retries.
    let delete = DeleteTopicsRequest { topic_names: vec!["first".into()], ..Default::default() };
    client.send_at(&delete, 5).await.unwrap();
    until(async || size(&path) < 2 * MIB).await;
    fill(&broker, "second").await;

    let partitions = vec![DeleteRecordsPartition { offset: -1, ..Default::default() }];
    let topics =
        vec![DeleteRecordsTopic { name: "second".into(), partitions, ..Default::default() }];
    let delete = DeleteRecordsRequest { topics, ..Default::default() };
    tokio::join!(retry(&broker, "second"), client.send_at(&delete, 2)).1.unwrap();
    until(async || size(&path) < 2 * MIB).await;
    fill(&broker, "third").await;

    let retention = incremental_alter_configs::AlterableConfig {
        name: "retention.ms".into(),
        value: Some("1".into()),
        ..Default::default()
    };
    let resources = vec![incremental_alter_configs::AlterConfigsResource {
        resource_type: 2,
        resource_name: "third".into(),
        configs: vec![retention],
        ..Default::default()
    }];
    let alter = IncrementalAlterConfigsRequest { resources, ..Default::default() };
    tokio::join!(retry(&broker, "third"), client.send_at(&alter, 1)).1.unwrap();
    until(async || size(&path) < 2 * MIB).await;
}
