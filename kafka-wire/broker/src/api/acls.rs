//! CreateAcls, DescribeAcls and DeleteAcls.

use std::collections::BTreeSet;

use kafka_wire::ErrorCode;
use kafka_wire::messages::{AccessControlEntryRecord, RemoveAccessControlEntryRecord};
use kafka_wire::messages::{create_acls::*, delete_acls::*, describe_acls::*};
use kafka_wire::server::{Context, Refused};

use super::{error_of, invalid_request};
use crate::access::acls::{ALLOW, ANY, Acl, DENY, Filter, Hosts, LITERAL, PREFIXED};
use crate::access::authorizer::{CLUSTER, Operation, Target};
use crate::limits::check_capacity;
use crate::metadata::draft::Draft;
use crate::metadata::records::Change;
use crate::metadata::state::State;

/// The highest valid wire value of an ACL resource type.
const LAST_RESOURCE: i8 = 7;
/// The highest valid wire value of an ACL operation.
const LAST_OPERATION: i8 = 15;
/// The wire value of the cluster resource type.
const CLUSTER_RESOURCE: i8 = 4;

/// The maximum number of broad filters in one DeleteAcls request. A filter is broad if it can match
/// more than one resource, which requires a scan of all ACLs.
const MAX_SCANNING_FILTERS: usize = 1000;

changes!(CreateAclsRequest => create);
reads!(DescribeAclsRequest => describe);
changes!(DeleteAclsRequest => delete);

/// Builds a filter from a DescribeAcls or DeleteAcls request. Both use the same field names.
macro_rules! filter {
    ($fields:expr) => {
        checked(Filter {
            resource_type: $fields.resource_type_filter,
            name: $fields.resource_name_filter.as_deref(),
            pattern: $fields.pattern_type_filter,
            principal: $fields.principal_filter.as_deref(),
            host: $fields.host_filter.as_deref(),
            operation: $fields.operation,
            permission: $fields.permission_type,
        })
    };
}

fn checked(filter: Filter<'_>) -> Result<Filter<'_>, Refused> {
    let is_known = (ANY..=LAST_RESOURCE).contains(&filter.resource_type)
        && (ANY..=PREFIXED).contains(&filter.pattern)
        && (ANY..=LAST_OPERATION).contains(&filter.operation)
        && (ANY..=ALLOW).contains(&filter.permission);
    if is_known { Ok(filter) } else { Err(invalid_request("the filter has an unknown enum value")) }
}

fn create(
    state: &mut Draft<'_>,
    request: CreateAclsRequest,
    context: &Context,
) -> Result<CreateAclsResponse, Refused> {
    state.permissions.check(context, Operation::Alter, Target::Cluster)?;
    if let Some(reason) = state.permissions.acls_disabled()
        && !state.configs.emulates_kafka
    {
        return Err(Refused::new(ErrorCode::SECURITY_DISABLED, reason));
    }
    let results = request.creations.iter().map(|creation| {
        let Refused { code: error_code, message: error_message } =
            error_of(create_one(state, creation));
        AclCreationResult { error_code, error_message, ..Default::default() }
    });
    Ok(CreateAclsResponse { results: results.collect(), ..Default::default() })
}

fn create_one(state: &mut Draft<'_>, creation: &AclCreation) -> Result<(), Refused> {
    let name = &*creation.resource_name;
    let principal = &*creation.principal;
    let host = &*creation.host;
    let is_specific = (ANY + 1..=LAST_RESOURCE).contains(&creation.resource_type)
        && matches!(creation.resource_pattern_type, LITERAL | PREFIXED)
        && (ANY + 1..=LAST_OPERATION).contains(&creation.operation)
        && matches!(creation.permission_type, DENY | ALLOW);
    if !is_specific {
        return Err(invalid_request(
            "an ACL's resource type, pattern type, operation and permission type must not be \
             ANY, MATCH or unknown",
        ));
    } else if name.is_empty() || (creation.resource_type == CLUSTER_RESOURCE && name != CLUSTER) {
        return Err(invalid_request(
            "the resource name must not be empty; a cluster resource must be named kafka-cluster",
        ));
    } else if !principal.contains(':') {
        return Err(invalid_request("invalid principal; expected TYPE:NAME, such as User:alice"));
    } else if Hosts::parse(host).is_none() {
        return Err(invalid_request(
            "invalid host; expected *, an IP address, or a range such as 10.0.0.0/8",
        ));
    }
    check_capacity(state.permissions.acls.all.len(), [name, principal, host])?;

    let acl = Acl {
        resource_type: creation.resource_type,
        name: name.into(),
        pattern: creation.resource_pattern_type,
        principal: principal.into(),
        host: host.into(),
        operation: creation.operation,
        permission: creation.permission_type,
    };
    if !state.permissions.acls.all.contains_key(&acl) {
        state.write(Change::Acl(AccessControlEntryRecord {
            id: state.storage.clock.new_id(),
            resource_type: acl.resource_type,
            resource_name: acl.name,
            pattern_type: acl.pattern,
            principal: acl.principal,
            host: acl.host,
            operation: acl.operation,
            permission_type: acl.permission,
            ..Default::default()
        }));
    }
    Ok(())
}

fn describe(
    state: &State,
    request: DescribeAclsRequest,
    context: &Context,
) -> Result<DescribeAclsResponse, Refused> {
    state.permissions.check(context, Operation::Describe, Target::Cluster)?;
    let filter = filter!(request)?;
    let found: Vec<_> = state.permissions.acls.matching(&filter).map(|(acl, _)| acl).collect();
    let resources = found.chunk_by(|a, b| {
        (a.resource_type, &a.name, a.pattern) == (b.resource_type, &b.name, b.pattern)
    });
    let resources = resources.filter_map(|acls| {
        let first = acls.first()?;
        let acls = acls.iter().map(|acl| AclDescription {
            principal: acl.principal.clone(),
            host: acl.host.clone(),
            operation: acl.operation,
            permission_type: acl.permission,
            ..Default::default()
        });
        Some(DescribeAclsResource {
            resource_type: first.resource_type,
            resource_name: first.name.clone(),
            pattern_type: first.pattern,
            acls: acls.collect(),
            ..Default::default()
        })
    });
    Ok(DescribeAclsResponse {
        error_message: None,
        resources: resources.collect(),
        ..Default::default()
    })
}

fn delete(
    state: &mut Draft<'_>,
    request: DeleteAclsRequest,
    context: &Context,
) -> Result<DeleteAclsResponse, Refused> {
    state.permissions.check(context, Operation::Alter, Target::Cluster)?;
    let filters: Vec<_> = request.filters.iter().map(|fields| filter!(fields)).collect();
    if filters.iter().flatten().filter(|filter| filter.resource().is_none()).count()
        > MAX_SCANNING_FILTERS
    {
        return Err(too_many_matches());
    }

    // Each filter reports all its matches, so an ACL that matches several filters appears several
    // times in the response. These duplicates count against the request's memory limit.
    let mut budget = context.memory_limit();
    let mut deleted = BTreeSet::new();
    let mut filter_results = Vec::new();
    for filter in filters {
        let mut matching_acls = Vec::new();
        for (acl, id) in filter.iter().flat_map(|filter| state.permissions.acls.matching(filter)) {
            if !deleted.insert(*id) {
                let texts = acl.name.len() + acl.principal.len() + acl.host.len();
                budget = budget
                    .checked_sub(size_of::<DeleteAclsMatchingAcl>() + texts)
                    .ok_or_else(too_many_matches)?;
            }
            matching_acls.push(reported(acl.clone()));
        }

        let Refused { code: error_code, message: error_message } = error_of(filter);
        filter_results.push(DeleteAclsFilterResult {
            error_code,
            error_message,
            matching_acls,
            ..Default::default()
        });
    }

    for id in deleted {
        state.write(Change::RemoveAcl(RemoveAccessControlEntryRecord { id, ..Default::default() }));
    }
    Ok(DeleteAclsResponse { filter_results, ..Default::default() })
}

fn reported(acl: Acl) -> DeleteAclsMatchingAcl {
    DeleteAclsMatchingAcl {
        error_message: None,
        resource_type: acl.resource_type,
        resource_name: acl.name,
        pattern_type: acl.pattern,
        principal: acl.principal,
        host: acl.host,
        operation: acl.operation,
        permission_type: acl.permission,
        ..Default::default()
    }
}

fn too_many_matches() -> Refused {
    Refused::new(ErrorCode::POLICY_VIOLATION, "the filters are too broad; send fewer at a time")
}
