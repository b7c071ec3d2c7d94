//! Client identity and authorization hooks.

use std::fmt;

use kafka_wire::ErrorCode;

use crate::Producer;

use super::guard::Guard;

/// A resource that a request accesses. The request's API determines the operation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum Resource<'a> {
    /// A group. To deny access, return `NOT_COORDINATOR` or `GROUP_AUTHORIZATION_FAILED`.
    /// ListGroups omits the groups that you deny.
    Group(&'a str),
    /// A topic in a subscription or an offset request. To deny access, return
    /// `TOPIC_AUTHORIZATION_FAILED`.
    ///
    /// Denied topics are excluded from the matches of a regex subscription. That check is made for
    /// the member whose heartbeat triggers the regex evaluation.
    ///
    /// ConsumerGroupDescribe fails for a group whose
    /// assignments include a denied topic.
    Topic(&'a str),
    /// The transaction of a TxnOffsetCommit request. Return an error unless the transaction is open
    /// and includes the group. If you check this asynchronously, use a [`Guard`].
    Transaction {
        /// The transactional id.
        id: &'a str,
        /// The producer id and epoch given in the request, not yet verified.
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
    /// Creates an unrestricted client from the request header's client id and the peer address.
    /// Kafka formats addresses as `/127.0.0.1`.
    #[must_use]
    pub fn new(id: &'a str, host: &'a str) -> Self {
        Self { id, host, admit: &|_| Ok(()), guard: None }
    }

    /// Sets the authorization callback, which runs for each resource in the request. An error fails
    /// only that resource; the rest of the request is still handled.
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

    /// Like `admit`, but also rejects an empty group id.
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
