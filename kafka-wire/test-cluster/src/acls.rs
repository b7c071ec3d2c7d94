//! ACLs: which of them a filter matches, and what they allow.

use std::collections::BTreeSet;

use kafka_wire::server::Context;
use kafka_wire::{ErrorCode, KafkaString};

/// Kafka's numbers for patterns and permissions. `ANY` is for filters, in every field.
pub(crate) const ANY: i8 = 1;
const MATCH: i8 = 2;
pub(crate) const LITERAL: i8 = 3;
pub(crate) const PREFIXED: i8 = 4;
pub(crate) const DENY: i8 = 2;
pub(crate) const ALLOW: i8 = 3;
/// The operation that stands for all others.
const ALL: i8 = 2;
/// The name of the only resource of the type `Cluster`.
pub(crate) const CLUSTER: &str = "kafka-cluster";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Operation {
    Read = 3,
    Write,
    Create,
    Delete,
    Alter,
    Describe,
    ClusterAction,
    DescribeConfigs,
    AlterConfigs,
    IdempotentWrite,
}

/// What an operation is done to.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Target<'a> {
    Topic(&'a str),
    Group(&'a str),
    Cluster,
    Transaction(&'a str),
}

/// An ACL, with Kafka's numbers. With `Option<&str>` for its texts, it is a filter.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Acl<Text = KafkaString> {
    pub(crate) resource_type: i8,
    pub(crate) name: Text,
    pub(crate) pattern: i8,
    pub(crate) principal: Text,
    pub(crate) host: Text,
    pub(crate) operation: i8,
    pub(crate) permission: i8,
}

pub(crate) type Filter<'a> = Acl<Option<&'a str>>;

#[derive(Debug, Default)]
pub(crate) struct Acls {
    pub(crate) all: BTreeSet<Acl>,
    pub(crate) is_enforced: bool,
    pub(crate) super_users: Vec<String>,
    /// Whether everybody may use a resource without ACLs.
    pub(crate) is_open: bool,
}

impl Target<'_> {
    /// The resource's type and name, and the error for a client that may not use it.
    fn parts(&self) -> (i8, &str, ErrorCode) {
        match self {
            Self::Topic(name) => (2, name, ErrorCode::TOPIC_AUTHORIZATION_FAILED),
            Self::Group(name) => (3, name, ErrorCode::GROUP_AUTHORIZATION_FAILED),
            Self::Cluster => (4, CLUSTER, ErrorCode::CLUSTER_AUTHORIZATION_FAILED),
            Self::Transaction(name) => (5, name, ErrorCode::TRANSACTIONAL_ID_AUTHORIZATION_FAILED),
        }
    }

    fn operations(&self) -> &'static [Operation] {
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

impl Acl {
    fn covers(&self, name: &str) -> bool {
        match self.pattern {
            PREFIXED => name.starts_with(self.name.as_str()),
            _ => self.name == name || self.name == "*",
        }
    }

    /// Whoever may use a resource may describe it too. A denial implies nothing.
    fn is_about(&self, operation: Operation) -> bool {
        use Operation::*;
        let implied_by: &[Operation] = match operation {
            Describe if self.permission == ALLOW => &[Read, Write, Delete, Alter],
            DescribeConfigs if self.permission == ALLOW => &[AlterConfigs],
            _ => &[],
        };
        self.operation == ALL
            || implied_by.iter().chain([&operation]).any(|o| *o as i8 == self.operation)
    }
}

impl Filter<'_> {
    pub(crate) fn matches(&self, acl: &Acl) -> bool {
        let number = |wanted, found| wanted == ANY || wanted == found;
        let text = |wanted: Option<&str>, found: &str| wanted.is_none_or(|wanted| wanted == found);
        let has_name = match self.pattern {
            MATCH => self.name.is_none_or(|name| acl.covers(name)),
            pattern => number(pattern, acl.pattern) && text(self.name, &acl.name),
        };
        has_name
            && number(self.resource_type, acl.resource_type)
            && text(self.principal, &acl.principal)
            && text(self.host, &acl.host)
            && number(self.operation, acl.operation)
            && number(self.permission, acl.permission)
    }
}

impl Acls {
    /// Checks that the sender of a request may do `operation` to `target`.
    pub(crate) fn check(
        &self,
        context: &Context,
        operation: Operation,
        target: Target<'_>,
    ) -> Result<(), ErrorCode> {
        if !self.is_enforced {
            return Ok(());
        }
        let (resource_type, name, error) = target.parts();
        let principal = format!("User:{}", context.principal().unwrap_or("ANONYMOUS"));
        let host = context.peer().ip().to_string();
        let mut of_target = self
            .all
            .iter()
            .filter(|acl| acl.resource_type == resource_type && acl.covers(name))
            .peekable();
        let is_unguarded = self.is_open && of_target.peek().is_none();
        let mut permissions = of_target
            .filter(|acl| [principal.as_str(), "User:*"].contains(&acl.principal.as_str()))
            .filter(|acl| {
                [host.as_str(), "*"].contains(&acl.host.as_str()) && acl.is_about(operation)
            })
            .peekable();
        let is_allowed =
            permissions.peek().is_some() && permissions.all(|acl| acl.permission == ALLOW);
        if is_allowed || is_unguarded || self.super_users.contains(&principal) {
            Ok(())
        } else {
            Err(error)
        }
    }

    /// Checks that the sender may be an idempotent producer: it needs that right, or the right to
    /// write to some topic (KIP-679).
    pub(crate) fn check_idempotent(&self, context: &Context) -> Result<(), ErrorCode> {
        self.check(context, Operation::IdempotentWrite, Target::Cluster).or_else(|error| {
            let mut names = self.all.iter().map(|acl| acl.name.as_str()).chain([""]);
            let writes = |name| self.check(context, Operation::Write, Target::Topic(name)).is_ok();
            if names.any(writes) { Ok(()) } else { Err(error) }
        })
    }

    /// The bit field of the operations that the sender may do, if it `is_asked` for (KIP-430).
    pub(crate) fn operations(&self, context: &Context, target: Target<'_>, is_asked: bool) -> i32 {
        if !is_asked {
            return i32::MIN;
        }
        let allowed =
            target.operations().iter().filter(|o| self.check(context, **o, target).is_ok());
        allowed.map(|operation| 1 << *operation as i8).sum()
    }
}
