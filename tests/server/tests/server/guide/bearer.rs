use kafka_wire::sasl::{Rejected, ServerStep};
use kafka_wire::server::AsyncMechanism;

/// Your client of an identity provider.
pub trait Provider: Clone + Send + Sync + 'static {
    /// The user of a valid token, and the milliseconds until the token expires.
    fn user_of(&self, token: &str) -> impl Future<Output = Option<(String, u64)>> + Send;
}

#[derive(Clone)]
pub struct Bearer<P>(pub P);

impl<P: Provider> AsyncMechanism for Bearer<P> {
    async fn step(&mut self, message: &[u8]) -> Result<ServerStep, Rejected> {
        let mut pairs = str::from_utf8(message).unwrap_or_default().split('\x01');
        let token = pairs.find_map(|pair| pair.strip_prefix("auth=Bearer "));
        let token = token.ok_or(Rejected::new("expected a bearer token"))?;

        let (user, left_ms) = self.0.user_of(token).await.ok_or(Rejected::new("invalid token"))?;
        Ok(ServerStep::done(user).with_lifetime_ms(left_ms))
    }
}
