//! ACL storage, filtering and evaluation.

use std::collections::{BTreeMap, HashMap};

use kafka_wire::KafkaString;
use kafka_wire::messages::AccessControlEntryRecord;
use kafka_wire::server::Context;
use uuid::Uuid;

use crate::access::authorizer::{Authorizer, Operation, Target};

mod hosts;
mod index;

pub(crate) use hosts::Hosts;
use index::{AclRule, Index, Principals};

/// The wire value that matches anything in an enum field of an ACL filter.
pub(crate) const ANY: i8 = 1;
/// The wire value of the filter-only pattern type that selects every ACL that applies to a name.
const MATCH: i8 = 2;
/// The wire value of the pattern type that matches a resource name exactly.
pub(crate) const LITERAL: i8 = 3;
/// The wire value of the pattern type that matches a resource name prefix.
pub(crate) const PREFIXED: i8 = 4;
/// The wire value of the `DENY` permission type.
pub(crate) const DENY: i8 = 2;
/// The wire value of the `ALLOW` permission type.
pub(crate) const ALLOW: i8 = 3;
/// The operation that matches every other operation.
const ALL: i8 = 2;

const WILDCARD_PRINCIPAL: &str = "User:*";
/// A string that occurs in no real topic name. It is used to test access to an arbitrary topic, or
/// to an arbitrary topic under a prefix.
const UNNAMED: &str = "\0";

/// An ACL, with enum fields as wire values. With `Text = Option<&str>`, it is an ACL filter.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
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
    /// Lookup indexes over all ACLs, keyed by resource type and pattern type.
    pub(crate) indexes: BTreeMap<(i8, i8), Index>,
    pub(crate) is_enforced: bool,
    pub(crate) super_users: Vec<String>,
    /// The value of `allow.everyone.if.no.acl.found`.
    pub(crate) allows_if_no_acl: bool,
}

impl Acl {
    fn covers(&self, name: &str) -> bool {
        match self.pattern {
            PREFIXED => name.starts_with(self.name.as_str()),
            _ => self.name == name || self.name == "*",
        }
    }
}

impl From<&AccessControlEntryRecord> for Acl {
    fn from(record: &AccessControlEntryRecord) -> Self {
        Self {
            resource_type: record.resource_type,
            name: record.resource_name.as_str().into(),
            pattern: record.pattern_type,
            principal: record.principal.as_str().into(),
            host: record.host.as_str().into(),
            operation: record.operation,
            permission: record.permission_type,
        }
    }
}

impl AclRule {
    /// Whether the rule applies to `operation`. A rule that allows an operation such as `Read` or
    /// `Write` also allows describing the resource. Denying such an operation does not deny
    /// describing it.
    fn applies_to(&self, operation: Operation) -> bool {
        use Operation::*;
        let implied_by: &[Operation] = match operation {
            Describe if self.is_allowed => &[Read, Write, Delete, Alter],
            DescribeConfigs if self.is_allowed => &[AlterConfigs],
            _ => &[],
        };
        self.operation == ALL
            || implied_by.iter().chain([&operation]).any(|o| *o as i8 == self.operation)
    }
}

impl Filter<'_> {
    /// The resource type and name, if the filter selects a single resource.
    pub(crate) fn resource(&self) -> Option<(i8, &str)> {
        let name = self.name.filter(|_| self.resource_type != ANY && self.pattern != MATCH);
        Some((self.resource_type, name?))
    }

    fn matches(&self, acl: &Acl) -> bool {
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
        let acl = Acl::from(record);
        let rule = AclRule {
            hosts: Hosts::parse(&acl.host).unwrap_or(Hosts::Nobody),
            operation: acl.operation,
            is_allowed: acl.permission == ALLOW,
        };

        let index = self.indexes.entry((acl.resource_type, acl.pattern)).or_default();
        index.insert(acl.name.clone(), acl.principal.clone(), record.id, rule);
        self.by_id.insert(record.id, acl.clone());
        self.all.insert(acl, record.id);
    }

    pub(crate) fn remove(&mut self, id: Uuid) {
        let Some(acl) = self.by_id.remove(&id) else { return };
        self.all.remove(&acl);
        if let Some(index) = self.indexes.get_mut(&(acl.resource_type, acl.pattern)) {
            index.remove(&acl.name, &acl.principal, id);
        }
    }

    /// The ACLs that a filter matches, with their ids.
    pub(crate) fn matching<'a>(
        &'a self,
        filter: &'a Filter<'_>,
    ) -> impl Iterator<Item = (&'a Acl, &'a Uuid)> {
        // The ACLs of one resource are adjacent in the map, and `Acl::default()` sorts first.
        let resource = filter.resource();
        let (resource_type, name) = resource.unwrap_or_default();
        let first = Acl { resource_type, name: name.into(), ..Acl::default() };

        let candidates = self.all.range(first..).take_while(move |(acl, _)| {
            resource.is_none_or(|resource| resource == (acl.resource_type, acl.name.as_str()))
        });
        candidates.filter(|(acl, _)| filter.matches(acl))
    }

    /// Iterates over the rules of every ACL resource pattern that matches the given resource.
    fn covering(&self, resource_type: i8, name: &str) -> impl Iterator<Item = &Principals> {
        let index = |pattern| self.indexes.get(&(resource_type, pattern)).into_iter();
        let literal = index(LITERAL).flat_map(|index| [index.get(name), index.get("*")]).flatten();
        literal.chain(index(PREFIXED).flat_map(|index| index.prefixes_of(name)))
    }
}

impl Authorizer for Acls {
    fn allows(&self, context: &Context, operation: Operation, target: Target<'_>) -> bool {
        if !self.is_enforced {
            return true;
        }
        let principal = principal(context);
        if self.super_users.contains(&principal) {
            return true;
        }

        let (resource_type, name, _) = target.parts();
        let mut patterns = self.covering(resource_type, name).peekable();
        if patterns.peek().is_none() {
            return self.allows_if_no_acl;
        }

        // At least one rule must allow the operation, and none may deny it.
        let mut rules = patterns
            .flat_map(|pattern| [pattern.get(principal.as_str()), pattern.get(WILDCARD_PRINCIPAL)])
            .flatten()
            .flat_map(BTreeMap::values)
            .filter(|rule| rule.applies_to(operation) && rule.hosts.contains(context.peer().ip()))
            .peekable();
        rules.peek().is_some() && rules.all(|rule| rule.is_allowed)
    }

    fn allows_some_topic(&self, context: &Context, operation: Operation) -> bool {
        let allows = |name: &str| self.allows(context, operation, Target::Topic(name));
        if allows(UNNAMED) {
            return true;
        }

        let principal = principal(context);
        let applicable = self
            .all
            .keys()
            .filter(|acl| [&*principal, WILDCARD_PRINCIPAL].contains(&&*acl.principal));
        applicable.filter(|acl| acl.permission == ALLOW).any(|acl| match acl.pattern {
            PREFIXED => allows(&format!("{}{UNNAMED}", acl.name)),
            _ => allows(&acl.name),
        })
    }
}

pub(crate) fn principal(context: &Context) -> String {
    format!("User:{}", context.principal().unwrap_or("ANONYMOUS"))
}
