//! The fault injection API.

use std::any::type_name;
use std::fmt;
use std::marker::PhantomData;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use kafka_wire::internal::served_request;
use kafka_wire::requests::RequestApi;
use kafka_wire::server::{Call, Outcome};
use kafka_wire::{ApiKey, Codec, ErrorCode, KafkaMessage, MessageSchema, Request};
use tokio::runtime::Handle;
use tokio::sync::watch;

use crate::cluster_state::ClusterState;
use crate::transcript::Entry;
use crate::wait::Wait;

mod errors;
mod names;
mod request_filter;
mod rules;
mod shares;

pub(crate) use names::Names;
use request_filter::RequestFilter;
use rules::{Action, Condition, Rule, State};
pub(crate) use rules::{Rules, node};

/// Sentinel value of `times` for a fault that fires until it is removed.
const ALWAYS: usize = usize::MAX;
/// Number of requests shown when a wait times out.
const NEAREST: usize = 5;

/// Marker type that matches every request, for [`Cluster::fault_any`](crate::Cluster::fault_any).
#[derive(Debug)]
pub enum AnyRequest {}

/// Builds a fault from request filters and an action. Calling an action method installs the fault
/// and returns its [`Fault`] handle.
///
/// A fault fires once by default. It applies to the whole request, so an error is reported for all
/// partitions in the request.
///
/// If several faults match a request, only the oldest fires. There is one exception: after a delay
/// or throttle with [`always`](Self::always), the next matching fault also fires.
#[must_use = "the fault is not installed until you call an action such as `.error(code)`"]
pub struct FaultBuilder<M> {
    rules: Arc<Rules>,
    runtime: Handle,
    request_filter: RequestFilter,
    conditions: Vec<Condition>,
    times: usize,
    is_after: bool,
    /// The reason why a closure can never run, if any.
    wrong_type: Option<String>,
    request: PhantomData<fn(M)>,
}

/// A handle to an installed fault. Dropping the handle does not remove the fault.
#[derive(Debug, Clone)]
pub struct Fault {
    runtime: Handle,
    state: Arc<State>,
    cluster_state: Arc<ClusterState>,
}

impl<M> FaultBuilder<M> {
    pub(crate) fn new(rules: &Arc<Rules>, runtime: &Handle, api: Option<ApiKey>) -> Self {
        Self {
            rules: Arc::clone(rules),
            runtime: runtime.clone(),
            request_filter: RequestFilter { api, ..RequestFilter::default() },
            conditions: Vec::new(),
            times: 1,
            is_after: false,
            wrong_type: None,
            request: PhantomData,
        }
    }

    #[cfg(feature = "control")]
    pub(crate) fn api(mut self, api: Option<ApiKey>) -> Self {
        self.request_filter.api = api;
        self
    }

    /// Matches only requests to this node.
    pub fn node(mut self, node: i32) -> Self {
        self.request_filter.node = Some(node);
        self
    }

    /// Matches only requests that refer to this topic, by name or by id.
    pub fn topic(mut self, topic: &str) -> Self {
        self.request_filter.topic = Some(topic.into());
        self
    }

    /// Matches only requests that refer to this partition index. If a topic filter is also set, the
    /// partition must belong to that topic.
    pub fn partition(mut self, partition: i32) -> Self {
        self.request_filter.partition = Some(partition);
        self
    }

    /// Matches only requests that refer to this group.
    pub fn group(mut self, group: &str) -> Self {
        self.request_filter.group = Some(group.into());
        self
    }

    /// Matches only requests that refer to this transactional id.
    pub fn transactional_id(mut self, id: &str) -> Self {
        self.request_filter.transactional_id = Some(id.into());
        self
    }

    /// Makes the fault fire for this many matching requests.
    pub fn times(self, times: usize) -> Self {
        Self { times, ..self }
    }

    /// Makes the fault fire for every matching request until the fault is [removed](Fault::remove).
    pub fn always(self) -> Self {
        self.times(ALWAYS)
    }

    /// Lets the broker process the request before the fault fires. The request takes effect, and
    /// the fault affects only its response.
    pub fn after_effect(self) -> Self {
        Self { is_after: true, ..self }
    }

    /// Responds with an error code, in the field where Kafka reports that code.
    ///
    /// A topic or partition error can be reported only for a topic that the request lists. With
    /// such a code, the fault therefore does not fire for Metadata, Fetch, ShareFetch or
    /// ShareAcknowledge requests that list no topics. Likewise, `INVALID_RECORD_STATE` does not
    /// fire for a ShareFetch without acknowledgements. DescribeLogDirs before version 3 does not
    /// report the code.
    pub fn error(mut self, code: ErrorCode) -> Fault {
        self.conditions
            .push(Box::new(move |call, context| errors::can_report(call, context.version(), code)));
        self.set(&format!("error {code}"), false, move |_| Action::Error(code))
    }

    /// Closes the connection instead of responding.
    pub fn close(self) -> Fault {
        self.set("close", false, |_| Action::Replace(Outcome::close()))
    }

    /// Stops responding on the connection, starting with this request, but keeps it open.
    pub fn silence(self) -> Fault {
        self.set("silence", false, |_| Action::Silence)
    }

    /// Delays the request by this much real time.
    pub fn delay(self, time: Duration) -> Fault {
        self.set(&format!("delay {time:?}"), true, move |_| Action::Delay(time))
    }

    /// Responds with this throttle time, and mutes the connection for that long.
    pub fn throttle(self, time: Duration) -> Fault {
        self.after_effect().set(&format!("throttle {time:?}"), true, move |_| {
            Action::Edit(Box::new(move |outcome| outcome.throttled(time)))
        })
    }

    fn set(
        self,
        description: &str,
        only_slows: bool,
        action: impl Fn(&Call<'_>) -> Action + Send + 'static,
    ) -> Fault {
        let Self {
            rules, runtime, request_filter, conditions, times, is_after, wrong_type, ..
        } = self;
        let cluster_state = Arc::clone(&rules.cluster_state);
        let id = rules.next_id();
        let state = Arc::new(State {
            #[cfg(feature = "control")]
            id,
            name: format!("fault {id}: {description}").into(),
            mistake: request_filter
                .why_never_matches(&cluster_state)
                .or(wrong_type)
                .or_else(|| (times == 0).then(|| "times is 0".into())),
            request_filter,
            left: times.into(),
            fired: watch::Sender::new(0),
        });

        cluster_state
            .transcript
            .note(format_args!("set {} for {}", state.name, state.request_filter));
        if let Some(reason) = &state.mistake {
            cluster_state
                .transcript
                .note(format_args!("warning: this fault can never fire: {reason}"));
        }

        let falls_through = only_slows && times == ALWAYS;
        let action = Box::new(action);
        rules.add(Rule {
            conditions,
            is_after,
            passes_on: falls_through,
            action,
            state: Arc::clone(&state),
        });
        Fault { runtime, state, cluster_state }
    }
}

/// These methods take closures, which run on the cluster's thread. A closure must not block, set
/// faults, or stop a node. If a closure panics, the request's connection closes, and the test fails
/// when the cluster is dropped.
///
/// A closure must take the type that the cluster serves, which is the built-in message unless you
/// replace the API. With another struct, the fault never fires, and the transcript has a warning.
impl<M: Request + 'static> FaultBuilder<M>
where
    M::Response: Codec<'static> + Send + 'static,
{
    /// Matches only requests for which `condition` returns true.
    pub fn when(mut self, condition: impl Fn(&M) -> bool + Send + 'static) -> Self {
        self.conditions.push(Box::new(move |call, _| served_request(call).is_some_and(&condition)));
        self.require_served::<M>(|api| api.schema)
    }

    /// Sends the response that `respond` returns.
    pub fn respond(self, respond: impl Fn(&M) -> M::Response + Send + 'static) -> Fault {
        self.when(|_| true).set("respond", false, move |call| {
            Action::Replace(
                served_request(call).map(&respond).map_or_else(Outcome::close, Outcome::respond),
            )
        })
    }

    /// Serves the request, and lets `edit` change the response: for example, the error code of one
    /// partition.
    pub fn edit(self, edit: impl Fn(&mut M::Response) + Send + Sync + 'static) -> Fault {
        let edit = Arc::new(edit);
        let fault = self.require_served::<M::Response>(|api| api.response);
        fault.after_effect().set("edit", false, move |_| {
            let edit = Arc::clone(&edit);
            Action::Edit(Box::new(move |mut outcome| {
                outcome.response_mut().map(&*edit);
                outcome
            }))
        })
    }

    /// Disables the fault if the cluster uses another type than `T`, which a closure takes.
    fn require_served<T: KafkaMessage>(
        mut self,
        schema_of: fn(&RequestApi) -> &'static MessageSchema,
    ) -> Self {
        let api = self.rules.cluster_state.apis.iter().find(|api| api.api_key == M::API_KEY);
        if let Some(served) = api.map(schema_of).filter(|served| *served != T::SCHEMA) {
            self.conditions.push(Box::new(|_, _| false));
            self.wrong_type = Some(format!(
                "its closure takes {}, but the cluster uses another struct; use the cluster's {}",
                type_name::<T>(),
                served.name()
            ));
        }
        self
    }
}

impl<M> fmt::Debug for FaultBuilder<M> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("FaultBuilder")
            .field("api", &self.request_filter.api)
            .finish_non_exhaustive()
    }
}

impl Fault {
    /// Returns how many times the fault has fired. An `after_effect` fault is counted once the
    /// request has taken effect.
    #[must_use]
    pub fn fired(&self) -> usize {
        *self.state.fired.borrow()
    }

    /// Waits until the fault has fired this many times.
    pub fn wait(&self, times: usize) -> Wait<()> {
        let mut fired = self.state.fired.subscribe();
        let fault = self.clone();
        // The handle in `describe` keeps the sender alive, so this does not fail.
        let until = async move { drop(fired.wait_for(|fired| *fired >= times).await) };
        let describe = move || match fault.fired() {
            0 => format!("a fault to fire {times} times; it has fired 0\n{}", fault.explain()),
            fired => format!("a fault to fire {times} times; it has fired {fired}"),
        };
        let fault = self.clone();
        Wait::new(&self.runtime, until, describe).with_details(move || match fault.fired() {
            0 => String::new(),
            _ => fault.explain(),
        })
    }

    /// Removes the fault, so that it does not fire again.
    pub fn remove(&self) {
        self.state.left.store(0, Relaxed);
    }

    #[cfg(feature = "control")]
    pub(crate) fn id(&self) -> usize {
        self.state.id
    }

    /// The faults that may still fire, oldest first.
    #[cfg(feature = "control")]
    pub(crate) fn active(rules: &Rules, runtime: &Handle) -> Vec<Self> {
        let handle = |state| Self {
            runtime: runtime.clone(),
            state,
            cluster_state: Arc::clone(&rules.cluster_state),
        };
        rules.active().into_iter().map(handle).collect()
    }

    /// Describes the fault's id, action and filters.
    pub(crate) fn summary(&self) -> String {
        format!("{} for {}", self.state.name, self.state.request_filter)
    }

    /// How many more times the fault can fire, or `None` if there is no limit.
    #[cfg(feature = "control")]
    pub(crate) fn left(&self) -> Option<usize> {
        Some(self.state.left.load(Relaxed)).filter(|left| *left < ALWAYS / 2)
    }

    /// Explains why the fault cannot fire, if a reason is known.
    pub(crate) fn warning(&self) -> Option<String> {
        let never =
            self.state.mistake.as_ref().map(|reason| format!("it can never fire: {reason}"));
        never.or_else(|| self.state.request_filter.missing(&self.cluster_state))
    }

    /// Describes the fault for a timeout message, including any reason why it cannot fire. Also
    /// lists the latest requests to the fault's API, or the latest requests of any type if that API
    /// has received none.
    fn explain(&self) -> String {
        let summary = self.summary();
        let request_filter = &self.state.request_filter;
        let warning = self.warning().map_or_default(|text| format!("warning: {text}\n"));

        let matches_api = |entry: &Entry| {
            entry.exchange().is_some_and(|exchange| Some(exchange.api) == request_filter.api)
        };
        let mut nearest = self.cluster_state.transcript.lines(NEAREST, matches_api);
        if nearest.is_empty() {
            nearest =
                self.cluster_state.transcript.lines(NEAREST, |entry| entry.exchange().is_some());
        }
        match nearest.is_empty() {
            true => format!("It is {summary}\n{warning}No request has arrived."),
            false => {
                format!("It is {summary}\n{warning}The nearest requests:\n{nearest}")
            }
        }
    }
}
