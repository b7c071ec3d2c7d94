//! Wraps an async SASL mechanism to enforce the listener's maximum session lifetime.

use std::rc::Rc;

use kafka_broker::kafka_wire::sasl::{Rejected, ServerStep};
use kafka_broker::kafka_wire::server::{AsyncMechanism, Server};

/// A type-erased [`AsyncMechanism`] with its name.
#[derive(Clone)]
pub(crate) struct Mechanism {
    offer: Rc<dyn Fn(Server, u64) -> Server>,
}

#[derive(Clone)]
struct SessionLimited<M> {
    mechanism: M,
    max_session_ms: u64,
}

impl Mechanism {
    pub(crate) fn new(name: &str, mechanism: impl AsyncMechanism) -> Self {
        let offered = name.to_owned();
        let offer = move |server: Server, max_session_ms| {
            let limited = SessionLimited { mechanism: mechanism.clone(), max_session_ms };
            server.with_sasl_mechanism(offered.as_str(), limited)
        };
        Self { offer: Rc::new(offer) }
    }

    /// Enables the mechanism on `server`. Sessions last at most `max_session_ms`; 0 means no limit.
    pub(super) fn offer(&self, server: Server, max_session_ms: u64) -> Server {
        (self.offer)(server, max_session_ms)
    }
}

impl<M: AsyncMechanism> AsyncMechanism for SessionLimited<M> {
    async fn step(&mut self, token: &[u8]) -> Result<ServerStep, Rejected> {
        let step = self.mechanism.step(token).await?;
        let ends_earlier =
            step.lifetime_ms().is_some_and(|lifetime_ms| lifetime_ms < self.max_session_ms);
        if ends_earlier || self.max_session_ms == 0 {
            return Ok(step);
        }
        Ok(step.with_lifetime_ms(self.max_session_ms))
    }
}
