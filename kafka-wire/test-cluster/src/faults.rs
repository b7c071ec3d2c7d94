//! Faults: which requests they choose, what they do to them, and the handle that counts them.

use std::fmt;
use std::marker::PhantomData;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use kafka_wire::server::{Call, Context, Outcome};
use kafka_wire::{ApiKey, Codec, ErrorCode, KafkaString, Request};
use tokio::runtime::Handle;
use tokio::sync::watch;
use tokio::time::sleep;

use crate::sync::lock;
use crate::wait::Wait;

mod names;

pub(crate) use names::Names;

type OfCall<T> = Box<dyn Fn(&Call<'_>) -> T + Send>;

/// The faults that may still fire, oldest first.
pub(crate) type Rules = Arc<Mutex<Vec<Rule>>>;

/// Stands for all types of requests in [`Cluster::fault_any`](crate::Cluster::fault_any).
#[derive(Debug)]
pub enum AnyRequest {}

/// Chooses requests, then says what happens to them. The last call sets the fault and returns its
/// [`Fault`].
///
/// A fault fires once unless you say otherwise. It applies to a whole request: an error goes to all
/// partitions in it. If several faults choose a request, only the oldest fires.
#[must_use = "end with what happens, such as `.error(code)`"]
pub struct FaultBuilder<M> {
    rules: Rules,
    runtime: Handle,
    choice: Choice,
    times: usize,
    is_after: bool,
    request: PhantomData<fn(M)>,
}

/// A fault that has been set. It stays when this handle is dropped.
#[derive(Debug, Clone)]
pub struct Fault {
    runtime: Handle,
    counts: Arc<Counts>,
}

#[derive(Debug)]
struct Counts {
    left: AtomicUsize,
    fired: watch::Sender<usize>,
}

#[derive(Default)]
struct Choice {
    api: Option<ApiKey>,
    node: Option<i32>,
    topic: Option<KafkaString>,
    partition: Option<i32>,
    group: Option<KafkaString>,
    transactional_id: Option<KafkaString>,
    conditions: Vec<OfCall<bool>>,
}

pub(crate) struct Rule {
    choice: Choice,
    is_after: bool,
    action: OfCall<Action>,
    counts: Arc<Counts>,
}

enum Action {
    Replace(Outcome),
    Silence,
    Delay(Duration),
    Edit(Box<dyn FnOnce(Outcome) -> Outcome + Send>),
}

/// A fault that has chosen a request.
pub(crate) struct Firing {
    is_after: bool,
    action: Action,
    counts: Arc<Counts>,
}

impl<M> FaultBuilder<M> {
    pub(crate) fn new(rules: &Rules, runtime: &Handle, api: Option<ApiKey>) -> Self {
        let (rules, runtime) = (Arc::clone(rules), runtime.clone());
        let choice = Choice { api, ..Choice::default() };
        Self { rules, runtime, choice, times: 1, is_after: false, request: PhantomData }
    }

    /// Chooses only requests to this node.
    pub fn node(mut self, node: i32) -> Self {
        self.choice.node = Some(node);
        self
    }

    /// Chooses only requests that name this topic, by name or by id.
    pub fn topic(mut self, topic: &str) -> Self {
        self.choice.topic = Some(topic.into());
        self
    }

    /// Chooses only requests that name this partition, of the chosen topic if there is one.
    pub fn partition(mut self, partition: i32) -> Self {
        self.choice.partition = Some(partition);
        self
    }

    /// Chooses only requests that name this group.
    pub fn group(mut self, group: &str) -> Self {
        self.choice.group = Some(group.into());
        self
    }

    /// Chooses only requests that name this transactional id.
    pub fn transactional_id(mut self, id: &str) -> Self {
        self.choice.transactional_id = Some(id.into());
        self
    }

    /// Fires for this many requests.
    pub fn times(self, times: usize) -> Self {
        Self { times, ..self }
    }

    /// Fires until it is [removed](Fault::remove).
    pub fn always(self) -> Self {
        self.times(usize::MAX)
    }

    /// Lets the request take effect first, so that only its answer is wrong, late or lost.
    pub fn after_effect(self) -> Self {
        Self { is_after: true, ..self }
    }

    /// Answers with an error code, in the places where the API's response has one.
    pub fn error(self, code: ErrorCode) -> Fault {
        self.set(move |_| Action::Replace(Outcome::refuse(code)))
    }

    /// Closes the connection instead of answering.
    pub fn close(self) -> Fault {
        self.set(|_| Action::Replace(Outcome::close()))
    }

    /// Answers neither this request nor later ones of its connection, and keeps the connection open.
    pub fn silence(self) -> Fault {
        self.set(|_| Action::Silence)
    }

    /// Serves the request after this much real time.
    pub fn delay(self, time: Duration) -> Fault {
        self.set(move |_| Action::Delay(time))
    }

    /// Answers with this throttle time, and serves the connection's next request only after it.
    pub fn throttle(self, time: Duration) -> Fault {
        self.after_effect()
            .set(move |_| Action::Edit(Box::new(move |outcome| outcome.throttled(time))))
    }

    fn set(self, action: impl Fn(&Call<'_>) -> Action + Send + 'static) -> Fault {
        let counts = Arc::new(Counts { left: self.times.into(), fired: watch::Sender::new(0) });
        let (choice, is_after, action) = (self.choice, self.is_after, Box::new(action));
        lock(&self.rules).push(Rule { choice, is_after, action, counts: Arc::clone(&counts) });
        Fault { runtime: self.runtime, counts }
    }
}

/// The closures run on the cluster's thread. They must not block, set faults, or stop a node.
impl<M: Request + 'static> FaultBuilder<M>
where
    M::Response: Codec<'static> + Send + 'static,
{
    /// Chooses only requests for which `condition` holds.
    pub fn when(mut self, condition: impl Fn(&M) -> bool + Send + 'static) -> Self {
        self.choice.conditions.push(Box::new(move |call| call.request().is_some_and(&condition)));
        self
    }

    /// Answers with the response that `respond` makes.
    pub fn respond(self, respond: impl Fn(&M) -> M::Response + Send + 'static) -> Fault {
        self.when(|_| true).set(move |call| {
            Action::Replace(
                call.request().map(&respond).map_or_else(Outcome::close, Outcome::respond),
            )
        })
    }

    /// Serves the request, and lets `edit` change the response: for example, the error code of one
    /// partition.
    pub fn edit(self, edit: impl Fn(&mut M::Response) + Send + Sync + 'static) -> Fault {
        let edit = Arc::new(edit);
        self.after_effect().set(move |_| {
            let edit = Arc::clone(&edit);
            Action::Edit(Box::new(move |mut outcome| {
                outcome.response_mut().map(&*edit);
                outcome
            }))
        })
    }
}

impl<M> fmt::Debug for FaultBuilder<M> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("FaultBuilder").field("api", &self.choice.api).finish_non_exhaustive()
    }
}

impl Fault {
    /// How often it has fired. A fault after the effect counts once the effect is there.
    #[must_use]
    pub fn fired(&self) -> usize {
        *self.counts.fired.borrow()
    }

    /// Waits until it has fired this many times.
    pub fn wait(&self, times: usize) -> Wait<()> {
        let (mut fired, fault) = (self.counts.fired.subscribe(), self.clone());
        // The handle in `describe` keeps the sender alive, so this does not fail.
        let until = async move { drop(fired.wait_for(|fired| *fired >= times).await) };
        let describe =
            move || format!("a fault to fire {times} times; it has fired {}", fault.fired());
        Wait::new(&self.runtime, until, describe)
    }

    /// Stops it from firing again.
    pub fn remove(&self) {
        self.counts.left.store(0, Relaxed);
    }
}

impl Rule {
    pub(crate) fn may_fire(&self) -> bool {
        self.counts.left.load(Relaxed) > 0
    }

    /// Fires if it chooses this request. Finding the `names` takes time, so it asks for them last.
    pub(crate) fn fire<'a>(
        &self,
        call: &Call<'_>,
        context: &Context,
        names: impl Fn() -> &'a Names,
    ) -> Option<Firing> {
        let Choice { api, node: id, topic, partition, group, transactional_id, conditions } =
            &self.choice;
        let is_partition = |index: i32, (of, named): &(KafkaString, i64)| {
            *named == i64::from(index) && topic.as_ref().is_none_or(|topic| topic == of)
        };
        let is_chosen = api.is_none_or(|api| api == call.api().api_key)
            && id.is_none_or(|id| id == node(context))
            && topic.as_ref().is_none_or(|topic| names().topics.contains(topic))
            && partition.is_none_or(|index| {
                names().partitions.iter().any(|named| is_partition(index, named))
            })
            && group.as_ref().is_none_or(|group| names().groups.contains(group))
            && transactional_id.as_ref().is_none_or(|id| names().transactional_ids.contains(id))
            && conditions.iter().all(|holds| holds(call))
            && self.counts.left.fetch_update(Relaxed, Relaxed, |left| left.checked_sub(1)).is_ok();
        is_chosen.then(|| Firing {
            is_after: self.is_after,
            action: (self.action)(call),
            counts: Arc::clone(&self.counts),
        })
    }
}

impl Firing {
    pub(crate) async fn run(self, call: Call<'_>, context: &Context) -> Outcome {
        let served = if self.is_after { Ok(call.run().await) } else { Err(call) };
        self.counts.fired.send_modify(|fired| *fired += 1);
        let edit = match self.action {
            Action::Replace(outcome) => return outcome,
            Action::Silence => {
                context.closed().await;
                return Outcome::close();
            }
            Action::Delay(time) => {
                sleep(time).await;
                Box::new(|outcome| outcome)
            }
            Action::Edit(edit) => edit,
        };
        edit(match served {
            Ok(outcome) => outcome,
            Err(call) => call.run().await,
        })
    }
}

/// The node that got a request. Each node's listener has its id as its name.
pub(crate) fn node(context: &Context) -> i32 {
    context.listener().parse().unwrap_or(-1)
}
