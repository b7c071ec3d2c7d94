use kafka_broker::{Authorizer, Operation, Target};
use kafka_wire::server::Context;

/// Reserves the cluster and the topics that start with `private.` for `admin`.
pub struct PrivateTopics;

impl Authorizer for PrivateTopics {
    fn allows(&self, context: &Context, _: Operation, target: Target<'_>) -> bool {
        let is_public = match target {
            Target::Topic(name) => !name.starts_with("private."),
            Target::Group(_) | Target::Transaction(_) => true,
            // Permissions on the cluster would let a client create or delete any topic.
            _ => false,
        };
        is_public || context.principal() == Some("admin")
    }
}
