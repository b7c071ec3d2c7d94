//! Builds a store with the table count of a store of over a terabyte, for benchmarks.

use futures_util::future::join_all;
use kafka_broker::{Broker, Config, Record};
use s3_broker::{Options, SlateStore};

const PARTITIONS: i32 = 1000;
/// Each round fills 20 extents, and each extent becomes a table.
const ROUNDS: i64 = 250;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "takes minutes: set S3_BROKER_STORE to a new s3://bucket/prefix, and the AWS_* variables"]
async fn aged_store_reopens_without_losing_offsets() {
    let url = std::env::var("S3_BROKER_STORE").unwrap().parse().unwrap();
    let start = async |options| {
        let store = SlateStore::connect(&url, options).await.unwrap();
        Broker::open(store, Config::new("127.0.0.1:1")).await.unwrap()
    };

    let mut options = Options::default();
    options.generation_bytes = 15_000;
    let broker = start(options).await;
    broker.create_topic("aged", PARTITIONS.try_into().unwrap(), &[]).await.unwrap();
    let record = [Record::new(None, Some(vec![7; 182].into()))];
    for _ in 0..ROUNDS {
        let appends = (0..PARTITIONS).map(|partition| broker.append("aged", partition, &record));
        assert!(join_all(appends).await.iter().all(Result::is_ok));
    }
    broker.run(async {}).await.unwrap();

    let broker = start(Options::default()).await;
    for partition in [0, PARTITIONS - 1] {
        assert_eq!(broker.offsets("aged", partition).await.unwrap(), 0..ROUNDS);
    }
    broker.run(async {}).await.unwrap();
}
