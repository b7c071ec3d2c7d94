//! Authorization in custom handlers.

use kafka_broker::{Authorizer, Broker, MemoryStore, Operation, Target};
use kafka_wire::ErrorCode as E;
use kafka_wire::server::{Call, Context, Hook, Outcome};

use super::{FIRST, lines};
use crate::support::*;

/// Responds to every request with the result of [`Broker::authorize`].
struct Authorize(Broker);

impl Hook for Authorize {
    async fn around(&self, _: Call<'_>, context: &Context) -> Outcome {
        let result = self.0.authorize(context, Operation::Read, Target::Topic("orders"));
        Outcome::refuse(result.err().unwrap_or(E::OFFSET_OUT_OF_RANGE))
    }
}

struct Only(Operation);

impl Authorizer for Only {
    fn allows(&self, _: &Context, operation: Operation, _: Target<'_>) -> bool {
        operation == self.0
    }
}

#[tokio::test(start_paused = true)]
async fn authorize_in_a_hook_gives_the_same_result_and_log_lines_as_fetch() {
    let acls = || config().set("authorizer.class.name", "a");
    let super_user = || acls().set("super.users", "User:ANONYMOUS");
    for (config, reader, is_allowed) in [
        (config(), "User:bob", true),
        (acls(), "User:bob", false),
        (acls(), "User:ANONYMOUS", true),
        (super_user(), "User:bob", true),
        (config().with_authorizer(Only(Operation::Read)), "User:bob", true),
        (config().with_authorizer(Only(Operation::Write)), "User:ANONYMOUS", false),
    ] {
        let store = MemoryStore::new();
        let setup = with_orders(store.clone(), super_user()).await;
        let mut grant = create_acl("orders");
        grant.creations[0].principal = reader.into();
        grant.creations[0].operation = Operation::Read as i8;
        assert_eq!(
            Client::of(&setup.server()).send(&grant, 2).await.results[0].error_code,
            E::NONE
        );
        shut_down(setup).await;

        let broker = Broker::open(store, config).await.unwrap();
        let expected =
            if is_allowed { E::OFFSET_OUT_OF_RANGE } else { E::TOPIC_AUTHORIZATION_FAILED };
        let mut logs = Vec::new();
        lines();
        for server in [broker.server(), broker.server().with_hook(Authorize(broker.clone()))] {
            assert_eq!(
                Client::of(&server).fetch(&fetch(FIRST, 5, false)).await.error_code,
                expected
            );
            logs.push(lines());
        }
        assert_eq!(logs[0], logs[1]);
        assert_eq!(logs[0].is_empty(), is_allowed);
    }
}
