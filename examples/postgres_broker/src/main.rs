//! A durable broker on PostgreSQL: `cargo run -p postgres_broker -- --url postgres://user@host/database`.
//!
//! See `docs/postgres.md` for the manual. `examples/host` provides everything except the store and
//! the JSON topics.

use std::process::ExitCode;

use examples_support::program;
use host::Opened;
use kafka_broker::{Broker, Error, ErrorKind};
use postgres_broker::{Database, PostgresStore, copy_json_topics, with_json_topics};

/// A Kafka broker that keeps everything in PostgreSQL. A topic with the config sql.json=true accepts
/// only JSON objects, and its committed records appear in the table kafka.records.
#[derive(clap::Parser)]
#[command(version = host::VERSION)]
struct Args {
    /// postgres://USER@HOST:PORT/DATABASE. The database must be empty on first startup. The
    /// password is read from PGPASSWORD. For TLS, add ?sslmode=verify-full&sslrootcert=FILE.
    #[arg(long, value_name = "URL")]
    url: String,
    #[command(flatten)]
    topics: host::Topics,
    #[command(flatten)]
    host: host::Args,
}

#[tokio::main]
async fn main() -> ExitCode {
    let args: Args = program::parse();
    if let Err(error) = Database::check_url(&args.url) {
        return program::exit_code("postgres_broker", Err(error));
    }
    tokio::spawn(Database::watch(args.url.clone()));

    let open = async |config| {
        let database = Database::connect(&args.url).await?;
        let broker = Broker::open(PostgresStore::new(&database), with_json_topics(config)).await;
        let broker = broker.inspect_err(explain_cleanup)?;
        args.topics.create(&broker).await?;
        Ok(Opened::new(broker.clone(), copy_json_topics(broker, database)))
    };
    host::run("postgres_broker", &args.host, open).await
}

/// Logs cleanup instructions if startup failed because the database contains no cluster. Connecting
/// has already created the broker's tables, and they must be dropped before restoring a backup,
/// because `pg_restore` fails if they exist.
fn explain_cleanup(error: &Error) {
    if error.kind() == ErrorKind::NoCluster {
        tracing::error!(
            "the database has the broker's tables but no cluster; before restoring a backup into it, \
             stop the broker and run: DROP TABLE kafka.format, kafka.blocks, kafka.logs, kafka.positions, \
             kafka.records"
        );
    }
}
