//! Stores the installed faults and applies them to requests.

use std::cell::LazyCell;
use std::pin::Pin;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use std::vec;

use kafka_wire::ErrorCode;
use kafka_wire::server::{Call, Context, Outcome};
use tokio::sync::watch;
use tokio::time::sleep;

use super::errors;
use super::names::Names;
use super::request_filter::RequestFilter;
use crate::cluster_state::ClusterState;
use crate::sync::lock;

pub(super) type Condition = Box<dyn Fn(&Call<'_>, &Context) -> bool + Send>;

pub(crate) struct Rules {
    pub(crate) cluster_state: Arc<ClusterState>,
    /// The faults that may still fire, oldest first.
    active: Mutex<Vec<Rule>>,
    last_id: AtomicUsize,
}

pub(super) struct Rule {
    pub(super) conditions: Vec<Condition>,
    pub(super) is_after: bool,
    /// Whether the next matching fault also fires for the same request.
    pub(super) passes_on: bool,
    pub(super) action: Box<dyn Fn(&Call<'_>) -> Action + Send>,
    pub(super) state: Arc<State>,
}

/// State shared between a rule and its handles.
#[derive(Debug)]
pub(super) struct State {
    #[cfg(feature = "control")]
    pub(super) id: usize,
    /// The fault's id and action, such as `fault 1: close`.
    pub(super) name: Arc<str>,
    pub(super) request_filter: RequestFilter,
    /// The reason why the fault can never fire, if any.
    pub(super) mistake: Option<String>,
    pub(super) left: AtomicUsize,
    pub(super) fired: watch::Sender<usize>,
}

pub(super) enum Action {
    Error(ErrorCode),
    Replace(Outcome),
    Silence,
    Delay(Duration),
    Edit(Box<dyn FnOnce(Outcome) -> Outcome + Send>),
}

/// The faults that matched a request.
pub(crate) struct Firings(vec::IntoIter<Firing>);

struct Firing {
    is_after: bool,
    action: Action,
    state: Arc<State>,
}

impl Rules {
    pub(crate) fn new(cluster_state: ClusterState) -> Self {
        Self {
            cluster_state: Arc::new(cluster_state),
            active: Mutex::default(),
            last_id: AtomicUsize::new(0),
        }
    }

    pub(super) fn next_id(&self) -> usize {
        self.last_id.fetch_add(1, Relaxed) + 1
    }

    pub(super) fn add(&self, rule: Rule) {
        lock(&self.active).push(rule);
    }

    #[cfg(feature = "control")]
    pub(crate) fn clear(&self) {
        lock(&self.active).clear();
    }

    /// The faults that may still fire, oldest first.
    #[cfg(feature = "control")]
    pub(super) fn active(&self) -> Vec<Arc<State>> {
        let active = lock(&self.active);
        let states = active.iter().map(|rule| &rule.state);
        states.filter(|state| state.left.load(Relaxed) > 0).cloned().collect()
    }

    /// Fires the oldest fault that matches the request. If that fault has `passes_on` set, the next
    /// matching fault fires too, and so on.
    pub(crate) fn fire(&self, call: &Call<'_>, context: &Context) -> Option<Firings> {
        let names =
            LazyCell::new(|| Names::of(call, context.version(), &self.cluster_state.controls));
        let mut active = lock(&self.active);
        active.retain(|rule| rule.state.left.load(Relaxed) > 0);

        let mut firings = Vec::new();
        for rule in active.iter() {
            let State { request_filter, left, .. } = &*rule.state;
            if request_filter.selects(call.api().api_key, node(context), || &names)
                && rule.conditions.iter().all(|condition| condition(call, context))
                && left.try_update(Relaxed, Relaxed, |left| left.checked_sub(1)).is_ok()
            {
                let action = (rule.action)(call);
                let state = Arc::clone(&rule.state);
                firings.push(Firing { is_after: rule.is_after, action, state });
                if !rule.passes_on {
                    break;
                }
            }
        }
        (!firings.is_empty()).then(|| Firings(firings.into_iter()))
    }
}

impl Firings {
    pub(crate) fn names(&self) -> Vec<Arc<str>> {
        self.0.as_slice().iter().map(|firing| Arc::clone(&firing.state.name)).collect()
    }

    /// Handles a request with its faults applied. Boxed to keep the future small for requests
    /// without faults.
    pub(crate) fn run<'a>(
        mut self,
        call: Call<'a>,
        context: Context,
    ) -> Pin<Box<dyn Future<Output = Outcome> + Send + 'a>> {
        match self.0.next() {
            Some(firing) => Box::pin(firing.run(self, call, context)),
            None => Box::pin(call.run()),
        }
    }
}

impl Firing {
    async fn run(self, inner: Firings, call: Call<'_>, context: Context) -> Outcome {
        let Self { is_after, action, state } = self;
        let count = || state.fired.send_modify(|fired| *fired += 1);
        if let Action::Error(code) = action {
            let outcome = errors::respond(call, context.version(), code, is_after).await;
            count();
            return outcome;
        }

        let mut served = inner.run(call, context.clone());
        if is_after {
            served = Box::pin(std::future::ready(served.await));
        }
        count();

        match action {
            Action::Error(code) => Outcome::refuse(code),
            Action::Replace(outcome) => outcome,
            Action::Silence => {
                context.closed().await;
                Outcome::close()
            }
            Action::Delay(time) => {
                sleep(time).await;
                served.await
            }
            Action::Edit(edit) => edit(served.await),
        }
    }
}

/// The id of the node that received a request. Listeners are named `ID` or `ID/NAME`.
pub(crate) fn node(context: &Context) -> i32 {
    context.listener().split('/').next().and_then(|id| id.parse().ok()).unwrap_or(-1)
}
