//! Who sends a request, and what the embedder lets it reach.

use std::fmt;

use kafka_wire::ErrorCode;

use crate::Producer;

use super::guard::Guard;

/// Something that a request names. The request's API tells what it wants to do with it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum Resource<'a> {
    /// A group. Refuse it with `NOT_COORDINATOR` or `GROUP_AUTHORIZATION_FAILED`. ListGroups leaves
    /// out the groups that you refuse.
    Group(&'a str),
    /// A topic in a subscription or with offsets. Refuse it with `TOPIC_AUTHORIZATION_FAILED`.
    ///
    /// A regular expression skips the topics that you refuse to the member whose heartbeat resolves
    /// it. ConsumerGroupDescribe refuses a group whose assignments have such a topic.
    Topic(&'a str),
    /// The transaction of a TxnOffsetCommit. Refuse it unless it is open and includes the group.
    /// If you must wait to learn that, use a [`Guard`].
    Transaction {
        /// The transactional id.
        id: &'a str,
        /// The producer that the request claims to be.
        producer: Producer,
        /// The group whose offsets the transaction commits.
        group: &'a str,
    },
}

type Admit<'a> = &'a dyn Fn(Resource<'_>) -> Result<(), ErrorCode>;

/// The sender of a request.
#[derive(Clone, Copy)]
pub struct Client<'a> {
    pub(super) id: &'a str,
    pub(super) host: &'a str,
    admit: Admit<'a>,
    pub(super) guard: Option<Guard>,
}

impl<'a> Client<'a> {
    /// Creates a client that may do everything, from the client id in the request's header and the
    /// peer's address. Kafka writes addresses as `/127.0.0.1`.
    #[must_use]
    pub fn new(id: &'a str, host: &'a str) -> Self {
        Self { id, host, admit: &|_| Ok(()), guard: None }
    }

    /// Sets a check for everything that the request names. Its error goes to the matching place in
    /// the response, and the rest of the request is served.
    #[must_use]
    pub fn with_admit(self, admit: Admit<'a>) -> Self {
        Self { admit, ..self }
    }

    /// Makes a TxnOffsetCommit fail if its transaction has ended since you took `guard`.
    #[must_use]
    pub fn with_guard(self, guard: Guard) -> Self {
        Self { guard: Some(guard), ..self }
    }

    pub(super) fn admit(&self, resource: Resource<'_>) -> Result<(), ErrorCode> {
        (self.admit)(resource)
    }

    /// Admits a group in an API that does not allow the empty group id.
    pub(super) fn admit_named(&self, group: &str) -> Result<(), ErrorCode> {
        self.admit(Resource::Group(group))?;
        if group.is_empty() { Err(ErrorCode::INVALID_GROUP_ID) } else { Ok(()) }
    }
}

impl fmt::Debug for Client<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Client").field("id", &self.id).field("host", &self.host).finish()
    }
}
