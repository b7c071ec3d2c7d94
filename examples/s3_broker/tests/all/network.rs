//! An in-memory object store with fault injection: tests can delay, duplicate and drop requests.

use std::fmt;
use std::ops::Range;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use async_trait::async_trait;
use bytes::Bytes;
use futures_util::stream::BoxStream;
use futures_util::{StreamExt, TryStreamExt};
use kafka_broker::{Block, Log, LogName, Store};
use object_store::memory::InMemory;
use object_store::path::Path;
use object_store::*;
use s3_broker::{Listing, Options, S3Store, SlateStore, has_chains};
use tokio::sync::oneshot;
use url::Url;

pub const CHAINS_PROBE: &str = "conditional-writes.probe";

/// What happens to the next conditional put.
#[derive(Debug)]
pub enum Fault {
    /// The PUT arrives when the test releases it, even if its caller was cancelled.
    Delayed(Gate),
    /// The PUT succeeds, but the client gets a server error and retries when the test releases it.
    Repeated(Gate),
    /// The PUT succeeds, but the client gets an error.
    ResponseLost,
    /// The PUT fails with S3's 409, because another PUT is in progress.
    Conflict,
}

/// A fault that applies to all requests of one kind until the test removes it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Rule {
    RejectPuts,
    RejectPutsWithoutCondition,
    HoldPuts,
    /// A get of one of SlateDB's tables takes a minute.
    SlowTables,
    FailTableReads,
}

#[derive(Debug)]
pub struct Gate {
    reached: oneshot::Sender<()>,
    released: oneshot::Receiver<()>,
}

/// Returns a gate, a signal that a PUT is waiting at it, and a handle that opens it.
pub fn gate() -> (Gate, oneshot::Receiver<()>, oneshot::Sender<()>) {
    let (reached, is_reached) = oneshot::channel();
    let (release, released) = oneshot::channel();
    (Gate { reached, released }, is_reached, release)
}

impl Gate {
    async fn pass(self) {
        let _ = self.reached.send(());
        let _ = self.released.await;
    }
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Cost {
    pub puts: usize,
    pub gets: usize,
    pub lists: usize,
    pub listed_names: usize,
    pub bytes_read: u64,
}

#[derive(Debug, Default)]
pub struct Network {
    pub memory: Arc<InMemory>,
    pub ignores_conditions: bool,
    pub put_time: Duration,
    pub get_time: Duration,
    pub fault: Mutex<Option<Fault>>,
    pub rule: Mutex<Option<Rule>>,
    pub cost: Arc<Mutex<Cost>>,
}

impl Network {
    pub async fn store(self: &Arc<Self>) -> S3Store {
        create_chains(&self.memory, Path::default()).await;
        S3Store::new(self.clone(), Path::default(), Listing::Sorted).await.unwrap()
    }

    pub async fn slate(self: &Arc<Self>, options: Options) -> SlateStore {
        SlateStore::new(self.clone(), Path::default(), options).await.unwrap()
    }

    /// Returns another process's connection to the same objects.
    pub fn other_client(&self) -> Arc<Self> {
        Arc::new(Self { memory: self.memory.clone(), ..Self::default() })
    }

    pub fn set_rule(&self, rule: Option<Rule>) {
        *self.rule.lock().unwrap() = rule;
    }

    fn has_rule(&self, rule: Rule) -> bool {
        *self.rule.lock().unwrap() == Some(rule)
    }

    /// The objects in a folder.
    pub async fn objects(&self, directory: &str) -> Vec<ObjectMeta> {
        self.memory.list(Some(&directory.into())).try_collect().await.unwrap()
    }

    /// Flips a bit of `text` in each of SlateDB's tables that contains it, and returns the originals.
    pub async fn corrupt(&self, text: &str) -> Vec<(Path, Bytes)> {
        let mut originals = Vec::new();
        for ObjectMeta { location, .. } in self.objects("slatedb/compacted").await {
            let original = self.memory.get(&location).await.unwrap().bytes().await.unwrap();
            if let Some(index) = memchr::memmem::find(&original, text.as_bytes()) {
                let mut bytes = original.to_vec();
                bytes[index] ^= 1;
                self.memory.put(&location, bytes.into()).await.unwrap();
                originals.push((location, original));
            }
        }
        assert!(!originals.is_empty(), "no table contains {text:?}");
        originals
    }

    pub async fn restore(&self, originals: Vec<(Path, Bytes)>) {
        for (location, bytes) in originals {
            self.memory.put(&location, bytes.into()).await.unwrap();
        }
    }

    pub fn fail_next_put(&self, fault: Fault) {
        *self.fault.lock().unwrap() = Some(fault);
    }

    /// The cost since the last call.
    pub fn take_cost(&self) -> Cost {
        std::mem::take(&mut self.cost.lock().unwrap())
    }

    /// The objects of the log.
    pub async fn keys(&self) -> Vec<Path> {
        self.objects(name().as_str()).await.into_iter().map(|entry| entry.location).collect()
    }
}

/// Creates a prefix in the chain format that has no logs, which the library cannot do.
pub async fn create_chains(objects: &dyn ObjectStore, prefix: Path) {
    objects.put(&prefix.join(CHAINS_PROBE), "probe".into()).await.unwrap();
}

/// Same as [`create_chains`], for a URL.
pub async fn create_chains_at(url: &Url) {
    // This call also installs the crypto provider that an S3 client needs.
    assert!(!has_chains(url).await.unwrap());
    let (objects, prefix) = parse_url_opts(url, std::env::vars()).unwrap();
    create_chains(&objects, prefix).await;
}

/// Small extents, and few ticks in a simulated hour.
pub fn scaled_down() -> Options {
    let mut options = Options::default();
    options.flush_interval = Duration::from_secs(1);
    options.generation_bytes = 1 << 20;
    options
}

pub fn name() -> LogName {
    LogName::new("log").unwrap()
}

pub fn block(offsets: Range<i64>) -> Block {
    Block { bytes: format!("{offsets:?}").into(), offsets }
}

/// Opens the log and makes one append for each range.
pub async fn filled<S: Store>(
    store: &S,
    epoch: u64,
    appends: impl IntoIterator<Item = Range<i64>>,
) -> S::Log {
    let log = store.open(&name(), epoch).await.unwrap();
    for offsets in appends {
        log.append(&[block(offsets)]).await.unwrap();
    }
    log
}

impl fmt::Display for Network {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("network")
    }
}

#[async_trait]
impl ObjectStore for Network {
    async fn put_opts(&self, key: &Path, bytes: PutPayload, how: PutOptions) -> Result<PutResult> {
        self.cost.lock().unwrap().puts += 1;
        if !self.put_time.is_zero() {
            tokio::time::sleep(self.put_time).await;
        }
        while self.has_rule(Rule::HoldPuts) {
            tokio::time::sleep(Duration::from_secs(1)).await;
        }
        if self.has_rule(Rule::RejectPuts)
            || (self.has_rule(Rule::RejectPutsWithoutCondition) && how.mode == PutMode::Overwrite)
        {
            return Err(Error::PermissionDenied { path: key.to_string(), source: "403".into() });
        }
        if self.ignores_conditions || how.mode == PutMode::Overwrite {
            return self.memory.put(key, bytes).await;
        }

        let fault = self.fault.lock().unwrap().take();
        let (memory, key) = (self.memory.clone(), key.clone());
        let request = tokio::spawn(async move {
            let put = || memory.put_opts(&key, bytes.clone(), how.clone());
            match fault {
                None => {}
                Some(Fault::Delayed(gate)) => gate.pass().await,
                Some(Fault::Repeated(gate)) => {
                    put().await?;
                    gate.pass().await;
                }
                Some(Fault::ResponseLost) => {
                    put().await?;
                    return Err(Error::Generic { store: "network", source: "timed out".into() });
                }
                Some(Fault::Conflict) => {
                    return Err(Error::AlreadyExists {
                        path: key.to_string(),
                        source: "409".into(),
                    });
                }
            }
            put().await
        });
        request.await.unwrap()
    }

    async fn get_opts(&self, key: &Path, options: GetOptions) -> Result<GetResult> {
        self.cost.lock().unwrap().gets += 1;
        let is_table = key.as_ref().contains("/compacted/");
        if self.has_rule(Rule::FailTableReads) && is_table {
            return Err(Error::Generic { store: "network", source: "503".into() });
        }
        if self.has_rule(Rule::SlowTables) && is_table {
            tokio::time::sleep(Duration::from_secs(60)).await;
        } else if !self.get_time.is_zero() {
            tokio::time::sleep(self.get_time).await;
        }
        let object = self.memory.get_opts(key, options).await?;
        self.cost.lock().unwrap().bytes_read += object.range.end - object.range.start;
        Ok(object)
    }

    fn list(&self, prefix: Option<&Path>) -> BoxStream<'static, Result<ObjectMeta>> {
        self.list_with_offset(prefix, &Path::default())
    }

    fn list_with_offset(
        &self,
        prefix: Option<&Path>,
        after: &Path,
    ) -> BoxStream<'static, Result<ObjectMeta>> {
        let cost = self.cost.clone();
        cost.lock().unwrap().lists += 1;
        let entries = self.memory.list_with_offset(prefix, after);
        entries.inspect(move |_| cost.lock().unwrap().listed_names += 1).boxed()
    }

    fn delete_stream(
        &self,
        keys: BoxStream<'static, Result<Path>>,
    ) -> BoxStream<'static, Result<Path>> {
        self.memory.delete_stream(keys)
    }

    async fn put_multipart_opts(
        &self,
        key: &Path,
        options: PutMultipartOptions,
    ) -> Result<Box<dyn MultipartUpload>> {
        self.memory.put_multipart_opts(key, options).await
    }

    async fn list_with_delimiter(&self, prefix: Option<&Path>) -> Result<ListResult> {
        self.memory.list_with_delimiter(prefix).await
    }

    async fn copy_opts(&self, from: &Path, to: &Path, options: CopyOptions) -> Result<()> {
        self.memory.copy_opts(from, to, options).await
    }
}
