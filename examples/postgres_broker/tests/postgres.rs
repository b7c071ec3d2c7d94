//! The store on a running PostgreSQL. `tests/interop/run postgres` starts one, and runs these tests.
#![allow(clippy::unwrap_used, reason = "tests fail by panicking")]

use kafka_broker::{CheckOptions, check_store_with};
use postgres_broker::{Database, PostgresStore};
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

async fn refusal(url: &str) -> String {
    format!("{:?}", Database::connect(url).await.expect_err("a refusal"))
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL"]
async fn keeps_the_contract_whatever_the_default_isolation() {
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
async fn refuses_a_database_of_something_else_and_leaves_it_alone() {
    let (url, client) = create("shop", "").await;
    client.batch_execute("CREATE TABLE orders (id int)").await.unwrap();

    assert!(refusal(&url).await.contains("has tables of something else"));
    let sql = "SELECT FROM pg_namespace WHERE nspname = 'kafka'";
    assert!(client.query(sql, &[]).await.unwrap().is_empty());
}

#[tokio::test]
#[ignore = "needs PostgreSQL"]
async fn allows_tables_beside_its_own_but_no_newer_format() {
    let (url, client) = create("newer", "").await;
    Database::connect(&url).await.unwrap();
    client.batch_execute("CREATE TABLE report (id int)").await.unwrap();
    Database::connect(&url).await.unwrap();

    client.batch_execute("UPDATE kafka.format SET version = 2").await.unwrap();
    assert!(refusal(&url).await.contains("has format 2, and this broker reads 1"));
}

#[tokio::test]
#[ignore = "needs PostgreSQL"]
async fn refuses_an_encoding_that_cannot_hold_all_json() {
    let (url, _) = create("latin", "ENCODING LATIN1 LOCALE 'C' TEMPLATE template0").await;
    assert!(refusal(&url).await.contains("has the encoding LATIN1"));
}
