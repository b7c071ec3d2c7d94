//! CreateAcls, DescribeAcls and DeleteAcls.

use kafka_wire::messages::{AccessControlEntryRecord, RemoveAccessControlEntryRecord};
use kafka_wire::messages::{create_acls::*, delete_acls::*, describe_acls::*};
use kafka_wire::server::{Context, Refused};

use super::{error_of, invalid_request};
use crate::acls::{ALLOW, ANY, Acl, DENY, Filter, LITERAL, PREFIXED};
use crate::authorizer::{CLUSTER, Operation, Target};
use crate::draft::Draft;
use crate::limits::check_room;
use crate::records::Change;
use crate::state::State;

/// Kafka's highest numbers for a type of resource and for an operation, and that of the cluster.
const LAST_RESOURCE: i8 = 7;
const LAST_OPERATION: i8 = 15;
const CLUSTER_RESOURCE: i8 = 4;

changes!(CreateAclsRequest => create);
reads!(DescribeAclsRequest => describe);
changes!(DeleteAclsRequest => delete);

/// DescribeAcls and DeleteAcls give a filter in fields of the same names.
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
    if is_known { Ok(filter) } else { Err(invalid_request("the filter has an unknown number")) }
}

fn create(
    state: &mut Draft<'_>,
    request: CreateAclsRequest,
    context: &Context,
) -> Result<CreateAclsResponse, Refused> {
    state.rights.check(context, Operation::Alter, Target::Cluster)?;
    let results = request.creations.iter().map(|creation| {
        let Refused { code: error_code, message: error_message } =
            error_of(create_one(state, creation));
        AclCreationResult { error_code, error_message, ..Default::default() }
    });
    Ok(CreateAclsResponse { results: results.collect(), ..Default::default() })
}

fn create_one(state: &mut Draft<'_>, creation: &AclCreation) -> Result<(), Refused> {
    let (name, principal, host) = (&*creation.resource_name, &*creation.principal, &*creation.host);
    let is_specific = (ANY + 1..=LAST_RESOURCE).contains(&creation.resource_type)
        && matches!(creation.resource_pattern_type, LITERAL | PREFIXED)
        && (ANY + 1..=LAST_OPERATION).contains(&creation.operation)
        && matches!(creation.permission_type, DENY | ALLOW);
    if !is_specific {
        return Err(invalid_request(
            "an ACL needs one known resource type, pattern, operation and permission",
        ));
    } else if name.is_empty() || (creation.resource_type == CLUSTER_RESOURCE && name != CLUSTER) {
        return Err(invalid_request(
            "the resource needs a name; that of the cluster is kafka-cluster",
        ));
    } else if !principal.contains(':') {
        return Err(invalid_request("write the principal as TYPE:NAME, such as User:alice"));
    }
    check_room(state.rights.acls.all.len(), [name, principal, host])?;

    let acl = Acl {
        resource_type: creation.resource_type,
        name: name.into(),
        pattern: creation.resource_pattern_type,
        principal: principal.into(),
        host: host.into(),
        operation: creation.operation,
        permission: creation.permission_type,
    };
    if !state.rights.acls.all.contains_key(&acl) {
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
    state.rights.check(context, Operation::Describe, Target::Cluster)?;
    let filter = filter!(request)?;
    let found: Vec<_> = state.rights.acls.all.keys().filter(|acl| filter.matches(acl)).collect();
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
    state.rights.check(context, Operation::Alter, Target::Cluster)?;
    let results = request.filters.iter().map(|fields| {
        let filter = filter!(fields);
        let is_deleted = |acl: &Acl| filter.as_ref().is_ok_and(|filter| filter.matches(acl));
        let deleted = state.rights.acls.all.iter().filter(|(acl, _)| is_deleted(acl));
        let deleted: Vec<_> = deleted.map(|(acl, id)| (acl.clone(), *id)).collect();
        let matching = deleted.into_iter().map(|(acl, id)| {
            state.write(Change::RemoveAcl(RemoveAccessControlEntryRecord {
                id,
                ..Default::default()
            }));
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
        });
        let Refused { code: error_code, message: error_message } = error_of(filter);
        DeleteAclsFilterResult {
            error_code,
            error_message,
            matching_acls: matching.collect(),
            ..Default::default()
        }
    });
    Ok(DeleteAclsResponse { filter_results: results.collect(), ..Default::default() })
}
