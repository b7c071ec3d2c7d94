//! ACLs: which of them a filter matches, and what they allow.

use std::collections::{BTreeMap, HashMap};

use kafka_wire::KafkaString;
use kafka_wire::messages::AccessControlEntryRecord;
use kafka_wire::server::Context;
use uuid::Uuid;

use crate::authorizer::{Authorizer, Operation, Target};

/// Kafka's numbers for patterns and permissions. `ANY` is for filters, in every field.
pub(crate) const ANY: i8 = 1;
const MATCH: i8 = 2;
pub(crate) const LITERAL: i8 = 3;
pub(crate) const PREFIXED: i8 = 4;
pub(crate) const DENY: i8 = 2;
pub(crate) const ALLOW: i8 = 3;
/// The operation that stands for all others.
const ALL: i8 = 2;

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

#[derive(Debug, Clone, Default)]
pub(crate) struct Acls {
    /// Each ACL with its id in the metadata.
    pub(crate) all: BTreeMap<Acl, Uuid>,
    pub(crate) by_id: HashMap<Uuid, Acl>,
    pub(crate) is_enforced: bool,
    pub(crate) super_users: Vec<String>,
    /// Whether everybody may use a resource without ACLs.
    pub(crate) is_open: bool,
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
    pub(crate) fn insert(&mut self, record: &AccessControlEntryRecord) {
        let acl = Acl {
            resource_type: record.resource_type,
            name: record.resource_name.as_str().into(),
            pattern: record.pattern_type,
            principal: record.principal.as_str().into(),
            host: record.host.as_str().into(),
            operation: record.operation,
            permission: record.permission_type,
        };
        self.by_id.insert(record.id, acl.clone());
        self.all.insert(acl, record.id);
    }

    pub(crate) fn remove(&mut self, id: Uuid) {
        if let Some(acl) = self.by_id.remove(&id) {
            self.all.remove(&acl);
        }
    }
}

impl Authorizer for Acls {
    fn allows(&self, context: &Context, operation: Operation, target: Target<'_>) -> bool {
        if !self.is_enforced {
            return true;
        }
        let (resource_type, name, _) = target.parts();
        let principal = format!("User:{}", context.principal().unwrap_or("ANONYMOUS"));
        let host = context.peer().ip().to_string();

        let of_target =
            self.all.keys().filter(|it| it.resource_type == resource_type && it.covers(name));
        let mut of_target = of_target.peekable();
        let is_unguarded = self.is_open && of_target.peek().is_none();
        let mut permissions = of_target
            .filter(|acl| [principal.as_str(), "User:*"].contains(&acl.principal.as_str()))
            .filter(|acl| {
                [host.as_str(), "*"].contains(&acl.host.as_str()) && acl.is_about(operation)
            })
            .peekable();
        let is_allowed =
            permissions.peek().is_some() && permissions.all(|acl| acl.permission == ALLOW);
        is_allowed || is_unguarded || self.super_users.contains(&principal)
    }

    fn allows_some_topic(&self, context: &Context, operation: Operation) -> bool {
        let mut names = self.all.keys().map(|acl| acl.name.as_str()).chain([""]);
        names.any(|name| self.allows(context, operation, Target::Topic(name)))
    }
}
