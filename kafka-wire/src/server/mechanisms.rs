//! A server's synchronous and async SASL mechanisms.

use std::pin::Pin;
use std::sync::Arc;

use bytes::Bytes;

use crate::codec::KafkaString;
use crate::sasl::{Mechanisms, Rejected, ServerMechanism, ServerStep};

/// An async SASL mechanism for [`Server::with_sasl_mechanism`](super::Server::with_sasl_mechanism),
/// such as OAUTHBEARER with a call to an identity provider. Write `step` as an `async fn`.
///
/// Each exchange runs on a fresh clone, so fields can hold state between steps.
///
/// If a step exceeds [`Limits::authentication_timeout`](super::Limits::authentication_timeout), the
/// server cancels it and closes the connection without a response. Clients retry after a
/// disconnect, but many treat a rejection as fatal. So if the identity provider is down, keep
/// retrying within the step instead of rejecting the client.
pub trait AsyncMechanism: Clone + Send + Sync + 'static {
    /// Evaluates a token from the client. The token is untrusted input.
    ///
    /// # Errors
    /// If the client's credentials are wrong, or if the token is malformed.
    fn step(&mut self, token: &[u8]) -> impl Future<Output = Result<ServerStep, Rejected>> + Send;
}

/// The type-erased mechanisms of a server.
#[derive(Clone, Default)]
pub(super) struct AnyMechanisms {
    /// Async mechanisms. They shadow synchronous mechanisms with the same name.
    waiting: Vec<(KafkaString, Arc<dyn AnyAsync>)>,
    immediate: Option<Arc<dyn Mechanisms<Mechanism = Exchange> + Send + Sync>>,
}

/// The mechanism state of one SASL exchange. The sans-I/O SASL state machine cannot await. So the
/// server runs an async mechanism's step first, and stores the result here for the state machine to
/// pick up.
pub(super) enum Exchange {
    Immediate(Box<dyn ServerMechanism + Send>),
    /// An async mechanism waiting for the client's next token.
    Idle(Box<dyn AnyAsync>),
    /// An async step is running or was cancelled.
    Stepping,
    Stepped(Box<dyn AnyAsync>, Result<ServerStep, Rejected>),
}

/// A running step, which resolves to the updated exchange.
type Step = Pin<Box<dyn Future<Output = Exchange> + Send>>;

/// A type-erased [`AsyncMechanism`].
pub(super) trait AnyAsync: Send + Sync {
    fn start(&self) -> Exchange;
    fn step(self: Box<Self>, token: Bytes) -> Step;
}

/// Adapter that type-erases the exchanges of `M` by boxing them.
struct Boxing<M>(M);

impl AnyMechanisms {
    pub(super) fn set_immediate<M>(&mut self, mechanisms: M)
    where
        M: Mechanisms<Mechanism: Send + 'static> + Send + Sync + 'static,
    {
        self.immediate = Some(Arc::new(Boxing(mechanisms)));
    }

    pub(super) fn add_waiting(&mut self, name: KafkaString, mechanism: impl AsyncMechanism) {
        self.waiting.retain(|(other, _)| *other != name);
        self.waiting.push((name, Arc::new(mechanism)));
    }

    fn waiting(&self, name: &str) -> Option<&dyn AnyAsync> {
        self.waiting.iter().find(|(known, _)| known == name).map(|(_, mechanism)| &**mechanism)
    }
}

impl Mechanisms for AnyMechanisms {
    type Mechanism = Exchange;

    fn names(&self) -> Vec<KafkaString> {
        let mut names = self.immediate.as_ref().map_or_default(|mechanisms| mechanisms.names());
        names.retain(|name| self.waiting(name).is_none());
        names.extend(self.waiting.iter().map(|(name, _)| name.clone()));
        names
    }

    fn start(&self, name: &str) -> Option<Exchange> {
        self.waiting(name).map(AnyAsync::start).or_else(|| self.immediate.as_ref()?.start(name))
    }
}

impl<M: Mechanisms<Mechanism: Send + 'static>> Mechanisms for Boxing<M> {
    type Mechanism = Exchange;

    fn names(&self) -> Vec<KafkaString> {
        self.0.names()
    }

    fn start(&self, name: &str) -> Option<Exchange> {
        Some(Exchange::Immediate(Box::new(self.0.start(name)?)))
    }
}

impl<M: AsyncMechanism> AnyAsync for M {
    fn start(&self) -> Exchange {
        Exchange::Idle(Box::new(self.clone()))
    }

    fn step(mut self: Box<Self>, token: Bytes) -> Step {
        Box::pin(async move {
            let result = AsyncMechanism::step(&mut *self, &token).await;
            Exchange::Stepped(self, result)
        })
    }
}

impl Exchange {
    /// Starts a step if the mechanism is async. The caller replaces this exchange with the future's
    /// output.
    pub(super) fn begin_step(&mut self, token: Bytes) -> Option<Step> {
        match std::mem::replace(self, Self::Stepping) {
            Self::Idle(mechanism) => return Some(mechanism.step(token)),
            other => *self = other,
        }
        None
    }
}

impl ServerMechanism for Exchange {
    fn step(&mut self, token: &[u8]) -> Result<ServerStep, Rejected> {
        if let Self::Immediate(mechanism) = self {
            return mechanism.step(token);
        }
        let Self::Stepped(mechanism, result) = std::mem::replace(self, Self::Stepping) else {
            return Err(Rejected::new("the SASL exchange was interrupted"));
        };
        *self = Self::Idle(mechanism);
        result
    }
}
