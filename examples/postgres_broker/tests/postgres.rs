//! Tests the store against a PostgreSQL server. `tests/interop/run postgres` starts one, and runs these tests.
#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "tests fail by panicking")]

use std::assert_matches;
use std::collections::BTreeSet;
use std::future::pending;
use std::sync::Arc;
use std::time::Duration;

use kafka_broker::{Block, CheckOptions, Log, LogName, Store, StoreError, check_store_with};
use postgres_broker::{Database, PostgresLog, PostgresStore};
use tokio::io::copy_bidirectional;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::Notify;
use tokio::task::{JoinSet, yield_now};
use tokio::time::{sleep, timeout};
use tokio_postgres::{Client, NoTls};

/// Creates a database, and returns its URL and a connection to it.
async fn create(name: &str, options: &str) -> (String, Client) {
    let server = std::env::var("POSTGRES_BROKER_SERVER").expect("postgres://user@host:port");
    let sql = format!("CREATE DATABASE {name} {options}");
    connect(&format!("{server}/postgres")).await.batch_execute(&sql).await.expect("a new name");

    let url = format!("{server}/{name}");
    let client = connect(&url).await;
    (url, client)
}

async fn connect(url: &str) -> Client {
    let (client, connection) = tokio_postgres::connect(url, NoTls).await.expect("a server");
    tokio::spawn(connection);
    client
}

async fn connect_error(url: &str) -> String {
    format!("{:?}", Database::connect(url).await.expect_err("a refusal"))
}

async fn store(url: &str) -> PostgresStore {
    PostgresStore::new(&Database::connect(url).await.unwrap())
}

async fn open(store: &PostgresStore, name: &str) -> Arc<PostgresLog> {
    Arc::new(store.open(&LogName::new(name).unwrap(), 1).await.unwrap())
}

/// Opens `log-0` and the following ones at the same time.
async fn open_many(store: &PostgresStore, count: usize) -> Vec<Arc<PostgresLog>> {
    let tasks = Vec::from_iter((0..count).map(|index| {
        let store = store.clone();
        tokio::spawn(async move { open(&store, &format!("log-{index}")).await })
    }));
    let mut logs = Vec::new();
    for task in tasks {
        logs.push(task.await.unwrap());
    }
    logs
}

fn block(offset: i64, size: usize) -> Block {
    Block { offsets: offset..offset + 1, bytes: vec![7; size].into() }
}

async fn number(client: &Client, sql: &str) -> i64 {
    client.query_one(sql, &[]).await.unwrap().get(0)
}

/// Waits until exactly `count` sessions in the client's database match `condition`.
async fn until_sessions(client: &Client, condition: &str, count: i64) {
    let sql = format!(
        "SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND {condition}"
    );
    let reached = async {
        while number(client, &sql).await != count {
            sleep(Duration::from_millis(10)).await;
        }
    };
    timeout(Duration::from_secs(60), reached).await.unwrap();
}

/// Returns the manual's first SQL block that contains `word`.
fn documented_sql(word: &str) -> &'static str {
    let blocks = include_str!("../../../docs/postgres.md").split("```");
    blocks.filter_map(|block| block.strip_prefix("sql\n")).find(|sql| sql.contains(word)).unwrap()
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL"]
async fn store_passes_conformance_with_serializable_default_isolation() {
    let (url, client) = create("contract", "").await;
    let sql = "ALTER DATABASE contract SET default_transaction_isolation = serializable";
    client.batch_execute(sql).await.unwrap();

    // Both find an empty database.
    let (first, second) = tokio::join!(Database::connect(&url), Database::connect(&url));
    let (first, second) =
        (PostgresStore::new(&first.unwrap()), PostgresStore::new(&second.unwrap()));
    assert_eq!(check_store_with(&first, &second, &CheckOptions::default()).await, []);
}

#[tokio::test]
#[ignore = "needs PostgreSQL"]
async fn rejects_database_with_unrelated_tables_without_modifying_it() {
    let (url, client) = create("shop", "").await;
    client.batch_execute("CREATE TABLE orders (id int)").await.unwrap();

    assert!(connect_error(&url).await.contains("contains unrelated tables"));
    let sql = "SELECT FROM pg_namespace WHERE nspname = 'kafka'";
    assert!(client.query(sql, &[]).await.unwrap().is_empty());
}

#[tokio::test]
#[ignore = "needs PostgreSQL"]
async fn reconnect_accepts_extra_tables_but_rejects_a_newer_format_version() {
    let (url, client) = create("newer", "").await;
    Database::connect(&url).await.unwrap();
    client.batch_execute("CREATE TABLE report (id int)").await.unwrap();
    Database::connect(&url).await.unwrap();

    client.batch_execute("UPDATE kafka.format SET version = 2").await.unwrap();
    assert!(
        connect_error(&url).await.contains("has format 2, but this broker supports only format 1")
    );
}

#[tokio::test]
#[ignore = "needs PostgreSQL"]
async fn rejects_database_with_latin1_encoding() {
    let (url, _) = create("latin", "ENCODING LATIN1 LOCALE 'C' TEMPLATE template0").await;
    assert!(connect_error(&url).await.contains("has the encoding LATIN1"));
}

#[tokio::test]
#[ignore = "needs PostgreSQL"]
async fn role_with_documented_grants_can_create_a_store_only_in_an_empty_schema() {
    let (url, client) = create("shared", "").await;
    let app = url.replacen("kafka@", "app@", 1);
    client.batch_execute("CREATE TABLE orders (id int); CREATE ROLE app LOGIN").await.unwrap();
    client.batch_execute("REVOKE ALL ON DATABASE shared FROM PUBLIC").await.unwrap();
    client
        .batch_execute(&documented_sql("GRANT").replace("DATABASE kafka", "DATABASE shared"))
        .await
        .unwrap();

    client.batch_execute("CREATE TABLE kafka.offsets (id int)").await.unwrap();
    assert!(connect_error(&app).await.contains("contains unrelated tables"));
    client.batch_execute("DROP TABLE kafka.offsets").await.unwrap();

    let log = open(&store(&app).await, "log").await;
    log.append(&[block(0, 1)]).await.unwrap();
    assert_eq!(log.read(0, 1).await.unwrap(), [block(0, 1)]);
}

#[tokio::test]
#[ignore = "needs PostgreSQL"]
async fn replacing_the_tables_stops_writes_until_the_new_identity_is_read() {
    let (url, client) = create("replaced", "").await;
    let store = store(&url).await;
    let original = store.identity().await.unwrap();
    let log = open(&store, "log").await;
    log.append(&[block(0, 1)]).await.unwrap();
    client.batch_execute("VACUUM FULL").await.unwrap();
    assert_eq!(store.identity().await.unwrap(), original);

    // As after `pg_restore --clean`, the connections stay open and the rows are the same.
    let sql = "CREATE TABLE kafka.copy (LIKE kafka.logs INCLUDING ALL);
        INSERT INTO kafka.copy OVERRIDING SYSTEM VALUE TABLE kafka.logs;
        DROP TABLE kafka.logs CASCADE; ALTER TABLE kafka.copy RENAME TO logs";
    client.batch_execute(sql).await.unwrap();
    assert_matches!(log.append(&[block(1, 1)]).await, Err(StoreError::Restored));
    assert_matches!(log.offsets().await, Err(StoreError::Restored));
    let reopened = store.open(&LogName::new("log").unwrap(), 1).await;
    assert_matches!(reopened, Err(StoreError::Restored));

    assert_ne!(store.identity().await.unwrap(), original);
    assert_eq!(open(&store, "log").await.offsets().await.unwrap(), 0..1);
}

#[tokio::test]
#[ignore = "needs PostgreSQL"]
async fn identity_has_the_parts_that_the_server_does_not_hide() {
    let (url, client) = create("managed", "").await;
    let sql = "CREATE ROLE tenant LOGIN; GRANT CREATE ON DATABASE managed TO tenant";
    client.batch_execute(sql).await.unwrap();
    let system = number(&client, "SELECT system_identifier FROM pg_control_system()").await;

    for (hidden, expected) in [
        ("pg_control_checkpoint", format!("system {system}, timeline 00000001")),
        ("pg_walfile_name", format!("system {system}")),
        ("pg_control_system", "unknown system, timeline 00000001".into()),
        ("pg_control_system, pg_current_wal_lsn", "unknown system".into()),
    ] {
        let sql = format!(
            "GRANT EXECUTE ON FUNCTION pg_control_system, pg_walfile_name TO PUBLIC;
            REVOKE EXECUTE ON FUNCTION {hidden} FROM PUBLIC"
        );
        client.batch_execute(&sql).await.unwrap();
        let identity = store(&url.replacen("kafka@", "tenant@", 1)).await.identity().await.unwrap();
        assert!(identity.starts_with(&format!("{expected}, database ")), "{identity}");
    }
}

#[tokio::test]
#[ignore = "needs PostgreSQL"]
async fn trim_takes_one_statement_per_8192_blocks() {
    let (url, client) = create("trimmed", "").await;
    let log = open(&store(&url).await, "log").await;
    log.append(&Vec::from_iter((0..13_000).map(|offset| block(offset, 1)))).await.unwrap();
    let sql = "CREATE SEQUENCE statements;
        CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql
            AS 'BEGIN PERFORM nextval(''statements''); RETURN NULL; END';
        CREATE TRIGGER note AFTER DELETE ON kafka.blocks EXECUTE FUNCTION note()";
    client.batch_execute(sql).await.unwrap();

    for (offset, statements) in [(4096, 1), (12_999, 3)] {
        log.trim(offset).await.unwrap();
        assert_eq!(log.offsets().await.unwrap(), offset..13_000);
        assert_eq!(number(&client, "SELECT last_value FROM statements").await, statements);
    }
}

#[tokio::test]
#[ignore = "needs PostgreSQL"]
async fn documented_query_skips_json_containing_nul() {
    let (url, client) = create("nul", "").await;
    store(&url).await;
    let sql = r#"INSERT INTO kafka.records
        SELECT 'orders', md5('')::uuid, 0, number, 0, NULL, format('{"item": "%s"}', item)::json
        FROM unnest(ARRAY['\u0000', 'tea', 'rice']) WITH ORDINALITY AS given (item, number)"#;
    client.batch_execute(sql).await.unwrap();

    assert_eq!(number(&client, documented_sql("SELECT")).await, 2);
}

#[tokio::test]
#[ignore = "needs PostgreSQL"]
async fn dropping_store_call_cancels_its_statement_on_the_server() {
    let (url, client) = create("locked", "").await;
    // Only a cancellation can end the statements.
    let store = store(&format!("{url}?options=-c%20statement_timeout%3D0")).await;
    let log = open(&store, "log").await;
    let locker = connect(&url).await;
    locker.batch_execute("BEGIN; LOCK kafka.blocks").await.unwrap();

    let waiting = |count| until_sessions(&client, "wait_event_type = 'Lock'", count);
    let blocks = [block(0, 1)];
    tokio::select! {
        ended = async { tokio::join!(log.read(0, 1), log.append(&blocks)) } => panic!("{ended:?}"),
        () = waiting(2) => {}
    }
    waiting(0).await;

    locker.batch_execute("COMMIT").await.unwrap();
    assert_eq!(log.offsets().await.unwrap(), 0..0);
}

#[tokio::test]
#[ignore = "needs PostgreSQL"]
async fn concurrent_log_opens_are_pipelined_and_fail_independently() {
    let (url, client) = create("pipelined", "").await;
    let store = store(&url).await;
    let sql = "ALTER TABLE kafka.logs ADD CHECK (name <> 'log-20'), ADD session int DEFAULT pg_backend_pid();
        INSERT INTO kafka.logs (name, epoch) VALUES ('log-21', 2)";
    client.batch_execute(sql).await.unwrap();

    let opens = (0..65).map(|index| {
        let store = store.clone();
        let name = LogName::new(&format!("log-{index}")).unwrap();
        async move { store.open(&name, 1).await.is_err().then_some(index) }
    });
    let failed = JoinSet::from_iter(opens).join_all().await;
    assert_eq!(Vec::from_iter(BTreeSet::from_iter(failed.into_iter().flatten())), [20, 21]);
    assert_eq!(number(&client, "SELECT count(*) FROM kafka.logs").await, 64);

    // One open finds an idle connection, and the others are dealt to 15 pipelines in turn.
    let sql = "SELECT count(DISTINCT (substr(name, 5)::int % 15, session)) FROM kafka.logs
        WHERE name NOT IN ('log-0', 'log-21')";
    assert_eq!(number(&client, sql).await, 15);
}

#[tokio::test]
#[ignore = "needs PostgreSQL"]
async fn reads_blocked_by_a_table_lock_use_every_connection_of_the_pool() {
    let (url, client) = create("spread", "").await;
    let log = open(&store(&url).await, "log").await;
    let locker = connect(&url).await;
    locker.batch_execute("BEGIN; LOCK kafka.blocks").await.unwrap();

    let reads = (0..15).map(|_| Arc::clone(&log)).map(|log| async move { log.read(0, 1).await });
    let reads = JoinSet::from_iter(reads);
    until_sessions(&client, "wait_event_type = 'Lock'", 15).await;
    locker.batch_execute("COMMIT").await.unwrap();
    assert!(reads.join_all().await.iter().all(Result::is_ok));
}

#[tokio::test]
#[ignore = "needs PostgreSQL"]
async fn dropping_store_calls_cancels_all_pipelined_statements() {
    let (url, client) = create("abandoned", "").await;
    let store = store(&format!("{url}?options=-c%20statement_timeout%3D0")).await;
    let log = open(&store, "log").await;
    let locker = connect(&url).await;
    locker.batch_execute("BEGIN; LOCK kafka.blocks").await.unwrap();

    // One read finds an idle connection, and the others form 15 pipelines of three.
    let reads = (0..46).map(|_| Arc::clone(&log)).map(|log| async move { log.read(0, 1).await });
    let reads = JoinSet::from_iter(reads);
    until_sessions(&client, "wait_event_type = 'Lock'", 15).await;
    drop(reads);

    // Only the two sessions of this test remain.
    until_sessions(&client, "backend_type = 'client backend'", 2).await;
    locker.batch_execute("COMMIT").await.unwrap();
    assert_eq!(log.read(0, 1).await.unwrap(), []);
}

#[tokio::test]
#[ignore = "needs PostgreSQL"]
async fn unresponsive_connection_invalidates_the_whole_pool() {
    let (url, _) = create("silent", "").await;
    let server = url.split(['@', '/']).nth(3).unwrap().to_owned();
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = url.replace(&server, &listener.local_addr().unwrap().to_string());

    // Simulates a firewall that silently drops its open connections on demand.
    let forget = Arc::new(Notify::new());
    let forgotten = Arc::clone(&forget);
    tokio::spawn(async move {
        loop {
            let mut near = listener.accept().await.unwrap().0;
            let mut far = TcpStream::connect(&server).await.unwrap();
            let forgotten = Arc::clone(&forgotten);
            tokio::spawn(async move {
                tokio::select! {
                    _ = copy_bidirectional(&mut near, &mut far) => {}
                    () = forgotten.notified() => pending().await,
                }
            });
        }
    });

    // Concurrent trims fill the pool, because they are not pipelined.
    let logs = open_many(&store(&url).await, 30).await;
    let trims = logs.iter().cloned().map(|log| async move { log.trim(0).await.unwrap() });
    JoinSet::from_iter(trims).join_all().await;
    forget.notify_waiters();
    yield_now().await;

    let mut timeouts = 0;
    while timeout(Duration::from_secs(3), logs[0].offsets()).await.map(Result::unwrap).is_err() {
        timeouts += 1;
    }
    assert!((1..8).contains(&timeouts), "{timeouts} of 15 connections were tried");
}

/// Appends a block of `size` bytes to each log at the same time, and returns the indexes that failed.
async fn append_to_all(logs: &[Arc<PostgresLog>], offset: i64, size: usize) -> Vec<usize> {
    let appends = logs.iter().cloned().enumerate().map(|(index, log)| async move {
        log.append(&[block(offset, size)]).await.is_err().then_some(index)
    });
    let failed = JoinSet::from_iter(appends).join_all().await;
    Vec::from_iter(BTreeSet::from_iter(failed.into_iter().flatten()))
}

#[tokio::test]
#[ignore = "needs PostgreSQL"]
async fn batches_appends_up_to_size_limit_except_for_metadata_log() {
    let (url, client) = create("gathered", "").await;
    let store = store(&url).await;
    let mut logs = open_many(&store, 200).await;
    logs.push(open(&store, "metadata").await);

    // `xmin` is the transaction that has written a row.
    assert_eq!(append_to_all(&logs, 0, 1).await, [0; 0]);
    assert!(number(&client, "SELECT count(DISTINCT xmin::text) FROM kafka.blocks").await <= 10);
    let sql = "SELECT count(*) FROM kafka.logs
        WHERE xmin = (SELECT xmin FROM kafka.logs WHERE name = 'metadata')";
    assert_eq!(number(&client, sql).await, 1);

    assert_eq!(append_to_all(&logs[..12], 1, 1 << 20).await, [0; 0]);
    let sql =
        "SELECT sum(length(bytes)) FROM kafka.blocks GROUP BY xmin::text ORDER BY 1 DESC LIMIT 1";
    assert_eq!(number(&client, sql).await, 8 << 20);
    assert_eq!(append_to_all(&logs[..2], 2, 9 << 20).await, [0; 0]);
}

#[tokio::test]
#[ignore = "needs PostgreSQL"]
async fn failed_append_does_not_fail_other_logs_in_its_batch() {
    let (url, client) = create("refused", "").await;
    let store = store(&url).await;
    let mut logs = open_many(&store, 6).await;

    // Log 1 has a newer handle, which appends too. Log 2 ends elsewhere, and log 3 has a newer owner.
    logs.push(open(&store, "log-1").await);
    logs[2].append(&[block(0, 2)]).await.unwrap();
    store.open(&LogName::new("log-3").unwrap(), 2).await.unwrap();
    assert_eq!(append_to_all(&logs, 0, 1).await, [1, 2, 3]);
    assert_matches!(logs[3].append(&[block(0, 1)]).await, Err(StoreError::Fenced));

    // A stray row makes the server fail the whole statement.
    let sql = "INSERT INTO kafka.blocks SELECT id, 1, 2, '' FROM kafka.logs WHERE name = 'log-4'";
    client.batch_execute(sql).await.unwrap();
    assert_eq!(append_to_all(&logs, 1, 3).await, [1, 3, 4]);
    for (index, first) in [(0, 1), (2, 2), (5, 1), (6, 1)] {
        assert_eq!(logs[index].read(0, 100).await.unwrap(), [block(0, first), block(1, 3)]);
    }
}

/// The broker's error for `url`, in an environment without `PG*` variables. A valid URL gets as far as
/// the invalid `--set`, so nothing connects.
fn startup_error(url: &str) -> String {
    let mut broker = std::process::Command::new(env!("CARGO_BIN_EXE_postgres_broker"));
    for (name, _) in std::env::vars_os().filter(|it| it.0.to_string_lossy().starts_with("PG")) {
        broker.env_remove(name);
    }
    let output = broker.args(["--url", url, "--listen=127.0.0.1:0", "--set=x"]).output().unwrap();
    String::from_utf8(output.stderr).unwrap()
}

#[test]
fn errors_never_quote_the_password_of_a_connection_string() {
    for (url, expected) in [
        ("postgres://127.0.0.1/db?user=me@corp&password=secret", "--set"),
        ("postgres://127.0.0.1?user=me@corp&password=secret", "--set"),
        ("postgres://app:a?b=/secret@127.0.0.1/db?sslmode=require", "--set"),
        ("\"postgres://app:secret@127.0.0.1/db?sslmode=require\"", "expected postgres://"),
        ("jdbc:postgresql://app:secret@127.0.0.1/db?ssl=true", "expected postgres://"),
        ("postgres://127.0.0.1/db?typo=1&password=a@secret", "parameter 1 "),
        ("postgres://127.0.0.1/db?password=a&secret=b", "parameter 2 "),
        ("host=127.0.0.1 password=a secret user=app", "parameter 3 "),
        ("postgres://127.0.0.1/db?sslpassword=secret", "parameter sslpassword is unsupported"),
        ("host=127.0.0.1 client_encoding=secret", "parameter client_encoding is unsupported"),
        ("host=127.0.0.1 password=a secret sslcert=b", "parameter 3 "),
        ("postgres://127.0.0.1/db?password=a&sslcertsecret=b", "parameter 2 "),
        ("postgres://app:a@secret@127.0.0.1/db", "malformed"),
        ("postgres://app:a@secret/b@127.0.0.1/db", "malformed"),
        ("postgres://127.0.0.1/db&password=secret", "malformed"),
        ("postgres://127.0.0.1/db?sslrootcert=a?password=secret", "malformed"),
        ("host=127.0.0.1 user= password=secret", "malformed"),
        ("postgres://127.0.0.1/db?sslmode=require;pwd=secret", "invalid sslmode"),
    ] {
        let error = startup_error(url);
        assert!(error.contains(expected) && !error.contains("secret"), "{url}: {error}");
    }
}

#[test]
fn pem_text_in_sslrootcert_is_not_quoted() {
    let pem = "-----BEGIN PRIVATE KEY-----\nsecret\n-----END PRIVATE KEY-----";
    let error = Database::check_url(&format!("host=127.0.0.1 sslrootcert='{pem}'")).unwrap_err();
    assert_eq!(
        error.to_string(),
        "sslrootcert: found PEM text or its base64 form; put the PEM text in a file, and pass its path"
    );
}

#[test]
fn contents_of_a_malformed_sslrootcert_are_not_quoted() {
    let name = format!("malformed-{}.pem", std::process::id());
    let path = std::path::Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
    std::fs::write(&path, r"-----BEGIN PRIVATE KEY-----\nsecret\n-----END PRIVATE KEY-----\n")
        .unwrap();
    let quoted = path.display().to_string().replace('\\', r"\\");
    let error = Database::check_url(&format!("host=127.0.0.1 sslrootcert='{quoted}'")).unwrap_err();
    std::fs::remove_file(&path).unwrap();

    let why = "is malformed PEM: a block is unterminated or is not valid base64";
    assert_eq!(error.to_string(), format!("sslrootcert {} {why}", path.display()));
}
