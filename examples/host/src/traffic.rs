//! A server hook that measures request latency, and the bytes produced and fetched per topic. The
//! broker's `Status` does not include these metrics.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use kafka_broker::kafka_wire::internal::served_request;
use kafka_broker::kafka_wire::messages::{
    FetchResponse, ProduceRequest, ProduceResponse, ShareFetchResponse,
};
use kafka_broker::kafka_wire::server::{Call, Context, Hook, Outcome};
use kafka_broker::kafka_wire::uuid::Uuid;
use kafka_broker::kafka_wire::{ApiKey, KafkaString, Records};
use kafka_broker::{Broker, TopicInfo};
use tokio::time::Instant;

/// The upper bounds of the latency histogram buckets, in seconds.
pub(crate) const BOUNDS: [f64; 10] = [0.001, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 1.0, 5.0, 30.0];

/// The traffic counters, shared between clones.
#[derive(Clone, Default)]
pub(crate) struct Traffic(Arc<Mutex<Counts>>);

#[derive(Clone, Copy, Default)]
pub(crate) struct Latency {
    /// Cumulative histogram buckets: for each of the [`BOUNDS`], the number of requests that took
    /// at most that long.
    pub(crate) within: [u64; BOUNDS.len()],
    pub(crate) count: u64,
    pub(crate) seconds: f64,
}

#[derive(Clone, Copy, Default)]
pub(crate) struct TopicBytes {
    pub(crate) produced: u64,
    pub(crate) fetched: u64,
}

#[derive(Default)]
struct Counts {
    latencies: BTreeMap<ApiKey, Latency>,
    /// Byte counts per topic. Only successful requests add entries, so clients cannot grow this map
    /// with nonexistent topics.
    bytes: HashMap<TopicKey, TopicBytes>,
    /// The name and id of each existing topic.
    topics: Vec<(KafkaString, Uuid)>,
}

/// Identifies a topic: by name in older request versions, and by id in newer ones.
#[derive(Clone, PartialEq, Eq, Hash)]
enum TopicKey {
    /// A copy of the topic name. A `KafkaString` would keep the whole request frame in memory.
    Name(Arc<str>),
    Id(Uuid),
}

/// The size of the batch for each partition of a Produce request.
type Batches = HashMap<(TopicKey, i32), u64>;

impl Traffic {
    /// Tracks topic creation and deletion until the broker stops.
    pub(crate) async fn follow_topics(&self, broker: &Broker) {
        let mut known = Vec::new();
        while let Ok(topics) = broker.topics_changed(&known).await {
            self.set_topics(&topics);
            known = topics;
        }
    }

    pub(crate) fn latencies(&self) -> BTreeMap<ApiKey, Latency> {
        self.counts().latencies.clone()
    }

    /// The byte counts of all non-internal topics, sorted by name.
    pub(crate) fn topics(&self) -> Vec<(KafkaString, TopicBytes)> {
        let counts = self.counts();
        let sums = counts.topics.iter().map(|(name, id)| {
            let mut sum = TopicBytes::default();
            for bytes in TopicKey::both(name, *id).iter().filter_map(|key| counts.bytes.get(key)) {
                sum.produced += bytes.produced;
                sum.fetched += bytes.fetched;
            }
            (name.clone(), sum)
        });
        sums.collect()
    }

    fn set_topics(&self, topics: &[TopicInfo]) {
        let keys: HashSet<_> =
            topics.iter().flat_map(|topic| TopicKey::both(&topic.name, topic.id)).collect();
        let mut counts = self.counts();
        counts.bytes.retain(|key, _| keys.contains(key));
        counts.topics = topics.iter().map(|topic| (topic.name.clone(), topic.id)).collect();
    }

    fn counts(&self) -> MutexGuard<'_, Counts> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Hook for Traffic {
    async fn around(&self, call: Call<'_>, _: &Context) -> Outcome {
        let api_key = call.api().api_key;
        let batches = served_request(&call).map(batches_of);
        let began = Instant::now();
        let outcome = call.run().await;
        let seconds = began.elapsed().as_secs_f64();

        let mut counts = self.counts();
        counts.latencies.entry(api_key).or_default().add(seconds);
        if let Some((response, batches)) = outcome.response().zip(batches.as_ref()) {
            counts.add_produced(response, batches);
        } else if let Some(response) = outcome.response::<FetchResponse>() {
            for topic in &response.responses {
                let bytes =
                    topic.partitions.iter().map(|partition| size(partition.records.as_ref())).sum();
                counts.add_fetched(&topic.topic, topic.topic_id, bytes);
            }
        } else if let Some(response) = outcome.response::<ShareFetchResponse>() {
            for topic in &response.responses {
                let bytes =
                    topic.partitions.iter().map(|partition| size(partition.records.as_ref())).sum();
                counts.add_fetched("", topic.topic_id, bytes);
            }
        }
        outcome
    }
}

impl Latency {
    fn add(&mut self, seconds: f64) {
        for (count, bound) in self.within.iter_mut().zip(BOUNDS) {
            *count += u64::from(seconds <= bound);
        }
        self.count += 1;
        self.seconds += seconds;
    }
}

impl Counts {
    fn add_produced(&mut self, response: &ProduceResponse, batches: &Batches) {
        for topic in &response.responses {
            let key = TopicKey::new(&topic.name, topic.topic_id);
            let stored = topic
                .partition_responses
                .iter()
                .filter(|partition| !partition.error_code.is_error());
            let bytes: u64 =
                stored.filter_map(|partition| batches.get(&(key.clone(), partition.index))).sum();
            if bytes > 0 {
                self.bytes.entry(key).or_default().produced += bytes;
            }
        }
    }

    fn add_fetched(&mut self, name: &str, id: Uuid, bytes: u64) {
        if bytes > 0 {
            self.bytes.entry(TopicKey::new(name, id)).or_default().fetched += bytes;
        }
    }
}

impl TopicKey {
    fn new(name: &str, id: Uuid) -> Self {
        if id.is_nil() { Self::Name(name.into()) } else { Self::Id(id) }
    }

    fn both(name: &str, id: Uuid) -> [Self; 2] {
        [Self::Name(name.into()), Self::Id(id)]
    }
}

fn batches_of(request: &ProduceRequest) -> Batches {
    let mut batches = Batches::new();
    for topic in &request.topic_data {
        let key = TopicKey::new(&topic.name, topic.topic_id);
        for data in &topic.partition_data {
            batches.insert((key.clone(), data.index), size(data.records.as_ref()));
        }
    }
    batches
}

fn size(records: Option<&Records>) -> u64 {
    records.map_or(0, |records| records.len() as u64)
}
