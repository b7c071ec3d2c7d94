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
struct Limited<M> {
    mechanism: M,
    longest_ms: u64,
}

impl Mechanism {
    pub(crate) fn new(name: &str, mechanism: impl AsyncMechanism) -> Self {
        let offered = name.to_owned();
        let offer = move |server: Server, longest_ms| {
            let limited = Limited { mechanism: mechanism.clone(), longest_ms };
            server.with_sasl_mechanism(offered.as_str(), limited)
        };
        Self { offer: Rc::new(offer) }
    }

    /// Enables the mechanism on `server`. Sessions last at most `longest_ms`; 0 means no limit.
    pub(super) fn offer(&self, server: Server, longest_ms: u64) -> Server {
        (self.offer)(server, longest_ms)
    }
}

impl<M: AsyncMechanism> AsyncMechanism for Limited<M> {
    async fn step(&mut self, token: &[u8]) -> Result<ServerStep, Rejected> {
        let step = self.mechanism.step(token).await?;
        let ends_earlier = step.lifetime_ms().is_some_and(|own| own < self.longest_ms);
        if ends_earlier || self.longest_ms == 0 {
            return Ok(step);
        }
        Ok(step.with_lifetime_ms(self.longest_ms))
    }
}
