//! The authorization trait.

use kafka_wire::ErrorCode;
use kafka_wire::server::Context;

/// The name of the singleton `Cluster` resource.
pub(crate) const CLUSTER: &str = "kafka-cluster";

/// Custom authorization, installed with
/// [`Config::with_authorizer`](crate::Config::with_authorizer). For each request, the broker checks
/// the same permissions as Kafka.
///
/// Without a custom authorizer, the broker enforces Kafka ACLs if `authorizer.class.name` is set,
/// and otherwise allows everything.
///
/// **Deny by default, especially for [`Target::Cluster`].** Some cluster permissions skip the topic
/// check: `Create` and `Delete` let a client create and delete any topic.
///
/// With a custom authorizer, `super.users` and stored ACLs have no effect, and CreateAcls fails with
/// `SECURITY_DISABLED`. `Read` or `Write` does not imply `Describe`, so allow `Describe` too, because
/// clients need it for Metadata.
///
/// The broker holds a lock while calling these methods. Decide from in-memory state, and do not
/// call back into the broker.
pub trait Authorizer: Send + Sync + 'static {
    /// Returns whether the client may perform `operation` on `target`.
    fn allows(&self, context: &Context, operation: Operation, target: Target<'_>) -> bool;

    /// Returns whether the client may perform `operation` on at least one topic. A producer without
    /// the [`IdempotentWrite`](Operation::IdempotentWrite) permission still gets a producer id if
    /// it may write to any topic (KIP-679).
    ///
    /// The default implementation returns `true`, because a producer id alone grants no write
    /// access.
    fn allows_some_topic(&self, context: &Context, operation: Operation) -> bool {
        let _ = (context, operation);
        true
    }
}

/// A Kafka ACL operation. The discriminants are the wire values.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum Operation {
    /// Fetch from a topic; join a group, and commit its offsets.
    Read = 3,
    /// Produce to a topic; use a transactional id.
    Write,
    /// Create topics.
    Create,
    /// Delete a topic or its records, a group or its offsets.
    Delete,
    /// Add partitions; change leaders, ACLs and users.
    Alter,
    /// List a resource and view its state.
    Describe,
    /// Send inter-broker requests.
    ClusterAction,
    /// Read configs and quotas.
    DescribeConfigs,
    /// Change configs and quotas.
    AlterConfigs,
    /// Get a producer id.
    IdempotentWrite,
}

/// The resource that an operation is performed on.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum Target<'a> {
    /// A topic, by its name.
    Topic(&'a str),
    /// A group, by its id.
    Group(&'a str),
    /// The cluster as a whole.
    Cluster,
    /// A transactional id.
    Transaction(&'a str),
}

impl Target<'_> {
    /// Returns the resource type, the resource name and the error code for an authorization
    /// failure.
    pub(crate) fn parts(&self) -> (i8, &str, ErrorCode) {
        match self {
            Self::Topic(name) => (2, name, ErrorCode::TOPIC_AUTHORIZATION_FAILED),
            Self::Group(name) => (3, name, ErrorCode::GROUP_AUTHORIZATION_FAILED),
            Self::Cluster => (4, CLUSTER, ErrorCode::CLUSTER_AUTHORIZATION_FAILED),
            Self::Transaction(name) => (5, name, ErrorCode::TRANSACTIONAL_ID_AUTHORIZATION_FAILED),
        }
    }

    pub(crate) fn operations(&self) -> &'static [Operation] {
        use Operation::*;
        match self {
            Self::Topic(_) => {
                &[Read, Write, Create, Delete, Alter, Describe, DescribeConfigs, AlterConfigs]
            }
            Self::Group(_) => &[Read, Delete, Describe, DescribeConfigs, AlterConfigs],
            Self::Cluster => &[
                Create,
                Alter,
                Describe,
                ClusterAction,
                DescribeConfigs,
                AlterConfigs,
                IdempotentWrite,
            ],
            Self::Transaction(_) => &[Write, Describe],
        }
    }
}
