//! Runs a Kafka request in the process.

use kafka_wire::internal::{call_handler, context_for, local_context};
use kafka_wire::server::{Context, Refused};
use kafka_wire::{ApiKey, ApiVersion, ErrorCode, RequestOwned};

use crate::api::Api;
use crate::broker::Broker;
use crate::error::Error;
use crate::runtime::sync::with_timeout;

/// Whose permissions apply to a [`Broker::call`].
#[derive(Debug, Clone, Copy)]
#[non_exhaustive]
pub enum Caller<'a> {
    /// The application that embeds the broker. It may do everything, and has no quota. Neither the
    /// ACLs nor a custom [`Authorizer`](crate::Authorizer) are consulted.
    Host,
    /// The client that sent the request with this context. Its permissions and quotas apply, and
    /// the audit log names it.
    Client(&'a Context),
}

impl Broker {
    /// Runs a Kafka request in `version` with the permissions of `caller`, without a connection.
    ///
    /// Set the request's fields as a client would for that version. **Check the error codes in the
    /// response**, because most APIs report errors, including denials, per topic or partition. A
    /// Produce request waits for the store and returns its real result, even with `acks = 0`.
    ///
    /// ```
    /// use kafka_broker::kafka_wire::ErrorCode;
    /// use kafka_broker::kafka_wire::messages::DeleteTopicsRequest;
    /// use kafka_broker::{Broker, Caller, Config, MemoryStore};
    ///
    /// # #[tokio::main(flavor = "current_thread")]
    /// # async fn main() -> Result<(), kafka_broker::Error> {
    /// let broker = Broker::open(MemoryStore::new(), Config::new("localhost:9092")).await?;
    /// broker.create_topic("orders", 1, &[]).await?;
    ///
    /// let request = DeleteTopicsRequest { topic_names: vec!["orders".into()], ..Default::default() };
    /// let response = broker.call(Caller::Host, request, 5).await?;
    /// assert_eq!(response.responses[0].error_code, ErrorCode::NONE);
    /// # Ok(())
    /// # }
    /// ```
    ///
    /// `M` can also be your own struct for one of Kafka's APIs, if it has Kafka's layout in `version`.
    /// The broker ignores its private tags.
    ///
    /// The request goes to the built-in handler, so it skips the server's hooks, replaced APIs and
    /// request metrics. A [`Validator`](crate::Validator) still applies. If a client exceeds its
    /// quota, this method waits for the throttle time before it returns. If you drop the future,
    /// the request may still take effect.
    ///
    /// # Errors
    /// Returns [`Refused`](crate::ErrorKind::Refused) if the whole request is rejected. The code is
    /// `UNSUPPORTED_VERSION` if the broker does not serve the API or `version`, `INVALID_REQUEST` if the
    /// request cannot be encoded in it or has another layout, and `ILLEGAL_SASL_STATE` for a SASL request. Also fails whenever
    /// [`topics`](Self::topics) does.
    pub async fn call<M: RequestOwned + 'static>(
        &self,
        caller: Caller<'_>,
        request: M,
        version: ApiVersion,
    ) -> Result<M::Response, Error> {
        if matches!(M::API_KEY, ApiKey::SASL_HANDSHAKE | ApiKey::SASL_AUTHENTICATE) {
            let text = "only a connection can authenticate";
            return Err(Refused::new(ErrorCode::ILLEGAL_SASL_STATE, text).into());
        }
        let code = match M::SCHEMA.versions.contains(version) {
            true => ErrorCode::INVALID_REQUEST,
            false => ErrorCode::UNSUPPORTED_VERSION,
        };
        let body =
            request.to_bytes(version).map_err(|error| Refused::new(code, error.to_string()))?;
        let connection = match caller {
            Caller::Host => self.0.host.get_or_init(|| local_context(&self.server())),
            Caller::Client(context) => context,
        };
        let context = context_for(connection, M::API_KEY, version, body);

        let respond = async {
            let call = call_handler::<Api, _, M>(self.clone(), request, &context);
            let (response, throttle_time) = call.await?;
            if !throttle_time.is_zero() {
                with_timeout(throttle_time, context.closed()).await;
            }
            Ok(response)
        };
        // Boxed, because a handler's future can be large.
        self.under_lease(Box::pin(respond)).await
    }
}
