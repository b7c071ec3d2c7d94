//! Finds the fields that contain names, ids or addresses. Many of Kafka's have no `entityType`, so
//! tables list their names.

use super::Roles;
use crate::messages;
use crate::schema::{EntityType, FieldSchema, FieldType, MessageSchema, StructSchema};

/// What a field contains, for renaming.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Class {
    /// No name, id or address.
    Nothing,
    /// A name, id or address with a fixed entity type.
    Entity(EntityType),
    /// An ACL resource name. Holds the name of the sibling field that gives the resource type.
    AclResource(&'static str),
    /// A config resource name. Holds the name of the sibling field that gives the resource type.
    ConfigResource(&'static str),
    /// A quota entity name. The sibling field `EntityType` gives its type.
    QuotaEntity,
    /// A coordinator key. The sibling field `KeyType` gives its type.
    CoordinatorKey,
    /// A version-prefixed consumer subscription.
    Subscription,
    /// A version-prefixed consumer assignment.
    Assignment,
    /// A version-prefixed principal.
    Principal,
    /// A request with its header.
    Request,
    /// A response with its header.
    Response,
}

use Class::{AclResource, ConfigResource, Entity, Nothing};
use EntityType::{
    BrokerId, ClientHost, ClientPort, ClusterId, GroupId, NodeHost, NodePort, PrincipalName,
    ProducerId, TopicId, TopicName, TopicPattern, TransactionalId, TransactionalIdPattern,
};

impl Roles<'_> {
    /// The kind of name, id or address in a `field` of `owner`. If another field decides the kind,
    /// this is the general `ResourceName` or `CoordinatorKey`.
    #[must_use]
    pub fn entity(&self, owner: &StructSchema, field: &FieldSchema) -> Option<EntityType> {
        let in_place = self.twin.as_ref().and_then(|twin| Some((twin, twin.in_place_of(field)?)));
        let class = match in_place {
            Some((twin, kafka)) if field.entity_type.is_none() => {
                class(twin.kafka, true, kafka.owner, kafka.field)
            }
            _ => class(
                self.message,
                *self.has_table.get_or_init(|| has_table(self.message)),
                owner,
                field,
            ),
        };
        match class {
            Entity(entity) => Some(entity),
            AclResource(_) | ConfigResource(_) => Some(EntityType::ResourceName),
            Class::CoordinatorKey => Some(EntityType::CoordinatorKey),
            _ => None,
        }
    }
}

/// Per-struct overrides for field names whose meaning depends on the struct that contains them.
const IN_ONE_STRUCT: &[(&str, &str, Class)] = &[
    ("AclCreation", "Host", Entity(ClientHost)),
    ("AclCreation", "ResourceName", AclResource("ResourceType")),
    ("AclDescription", "Host", Entity(ClientHost)),
    ("DeleteAclsMatchingAcl", "Host", Entity(ClientHost)),
    ("DeleteAclsMatchingAcl", "ResourceName", AclResource("ResourceType")),
    ("DescribeAclsResource", "ResourceName", AclResource("ResourceType")),
    ("AccessControlEntryRecord", "Host", Entity(ClientHost)),
    ("AccessControlEntryRecord", "ResourceName", AclResource("ResourceType")),
    ("ComponentData", "Match", Class::QuotaEntity),
    ("EntityData", "EntityName", Class::QuotaEntity),
    ("DefaultPrincipalData", "Name", Entity(PrincipalName)),
    ("ScramCredentialDeletion", "Name", Entity(PrincipalName)),
    ("ScramCredentialUpsertion", "Name", Entity(PrincipalName)),
    ("UserName", "Name", Entity(PrincipalName)),
    ("UserScramCredentialRecord", "Name", Entity(PrincipalName)),
    ("RemoveUserScramCredentialRecord", "Name", Entity(PrincipalName)),
    ("FindCoordinatorRequest", "Key", Class::CoordinatorKey),
    ("FindCoordinatorRequest", "CoordinatorKeys", Class::CoordinatorKey),
    ("Coordinator", "Key", Entity(EntityType::CoordinatorKey)),
    ("TopicRecord", "Name", Entity(TopicName)),
    ("TopicIdPartitionEntry", "Name", Entity(TopicName)),
    ("TopicIdPartitionEntry", "Id", Entity(TopicId)),
    ("TopicInfo", "Name", Entity(TopicName)),
    ("AbortedTxn", "ProducerId", Entity(ProducerId)),
];

/// Messages whose `Endpoint` struct is the address of a Kafka Streams client, not of a broker.
const STREAMS_ENDPOINTS: &[&str] = &[
    "StreamsGroupDescribeResponse",
    "StreamsGroupHeartbeatRequest",
    "StreamsGroupHeartbeatResponse",
    "StreamsGroupMemberMetadataValue",
];

/// A lookup table from field name to class.
type Names = &'static [(&'static str, Class)];

/// Returns the table that maps field names to classes, for fields of type `element` or `[]element`.
/// The table is sorted by name length and then by name. Fields that are not in the table are not
/// renamed; a test lists those fields.
const fn names(element: &FieldType) -> Names {
    match element {
        FieldType::Int32 => &[
            ("Isr", Entity(BrokerId)),
            ("Port", Entity(NodePort)),
            ("Leader", Entity(BrokerId)),
            ("NewIsr", Entity(BrokerId)),
            ("NodeId", Entity(BrokerId)),
            ("VotedId", Entity(BrokerId)),
            ("VoterId", Entity(BrokerId)),
            ("BrokerId", Entity(BrokerId)),
            ("IsrNodes", Entity(BrokerId)),
            ("LeaderId", Entity(BrokerId)),
            ("Replicas", Entity(BrokerId)),
            ("BrokerIds", Entity(BrokerId)),
            ("ReplicaId", Entity(BrokerId)),
            ("CandidateId", Entity(BrokerId)),
            ("ControllerId", Entity(BrokerId)),
            ("LastKnownElr", Entity(BrokerId)),
            ("ReplicaNodes", Entity(BrokerId)),
            ("AddingReplicas", Entity(BrokerId)),
            ("OfflineReplicas", Entity(BrokerId)),
            ("RemovingReplicas", Entity(BrokerId)),
            ("PreferredSuccessors", Entity(BrokerId)),
            ("PreferredReadReplica", Entity(BrokerId)),
            ("EligibleLeaderReplicas", Entity(BrokerId)),
        ],
        FieldType::Int64 => &[
            ("ProducerId", Entity(ProducerId)),
            ("NextProducerId", Entity(ProducerId)),
            ("ProducerIdStart", Entity(ProducerId)),
            ("ProducerIdFilters", Entity(ProducerId)),
            ("PreviousProducerId", Entity(ProducerId)),
            ("OngoingTxnProducerId", Entity(ProducerId)),
            ("V3AndBelowProducerId", Entity(ProducerId)),
        ],
        FieldType::Uint16 => &[("Port", Entity(NodePort))],
        FieldType::Uuid => &[("TopicId", Entity(TopicId)), ("topicId", Entity(TopicId))],
        FieldType::String => &[
            ("Host", Entity(NodeHost)),
            ("User", Entity(PrincipalName)),
            ("Owner", Entity(EntityType::Principal)),
            ("Topic", Entity(TopicName)),
            ("group", Entity(GroupId)),
            ("topic", Entity(TopicName)),
            ("Groups", Entity(GroupId)),
            ("Topics", Entity(TopicName)),
            ("GroupId", Entity(GroupId)),
            ("GroupIds", Entity(GroupId)),
            ("Renewers", Entity(EntityType::Principal)),
            ("ClusterId", Entity(ClusterId)),
            ("Principal", Entity(EntityType::Principal)),
            ("Requester", Entity(EntityType::Principal)),
            ("SinkTopic", Entity(TopicName)),
            ("TopicName", Entity(TopicName)),
            ("ClientHost", Entity(ClientHost)),
            ("HostFilter", Entity(ClientHost)),
            ("TopicNames", Entity(TopicName)),
            ("clientHost", Entity(ClientHost)),
            ("GroupsNames", Entity(GroupId)),
            ("ResourceName", ConfigResource("ResourceType")),
            ("SourceTopics", Entity(TopicName)),
            ("PrincipalName", Entity(PrincipalName)),
            ("PrincipalFilter", Entity(EntityType::Principal)),
            ("TransactionalId", Entity(TransactionalId)),
            ("SourceTopicRegex", Entity(TopicPattern)),
            ("TransactionalIds", Entity(TransactionalId)),
            ("RegularExpression", Entity(TopicPattern)),
            ("OwnerPrincipalName", Entity(PrincipalName)),
            ("ResourceNameFilter", AclResource("ResourceTypeFilter")),
            ("SubscribedTopicNames", Entity(TopicName)),
            ("SubscribedTopicRegex", Entity(TopicPattern)),
            ("RepartitionSinkTopics", Entity(TopicName)),
            ("TransactionalIdPattern", Entity(TransactionalIdPattern)),
            ("V3AndBelowTransactionalId", Entity(TransactionalId)),
            ("TokenRequesterPrincipalName", Entity(PrincipalName)),
        ],
        FieldType::Bytes => &[
            ("Metadata", Class::Subscription),
            ("Assignment", Class::Assignment),
            ("assignment", Class::Assignment),
            ("RequestData", Class::Request),
            ("ResponseData", Class::Response),
            ("subscription", Class::Subscription),
            ("userEndPoint", Entity(ClientHost)),
            ("MemberMetadata", Class::Subscription),
            ("MemberAssignment", Class::Assignment),
            ("RequestPrincipal", Class::Principal),
            ("ClientHostAddress", Entity(ClientHost)),
        ],
        _ => &[],
    }
}

/// Whether the built-in tables apply to `message`. They do if its name, kind and API key match one
/// of the built-in messages.
pub(crate) fn has_table(message: &MessageSchema) -> bool {
    message.is_built_in()
        || messages::schema(message.name())
            .is_some_and(|known| known.kind == message.kind && known.api_key == message.api_key)
}

/// Classifies a field of `structure`. Messages that the table does not cover rely on the `entity`
/// attribute alone.
pub(crate) fn class(
    message: &MessageSchema,
    has_table: bool,
    structure: &StructSchema,
    field: &FieldSchema,
) -> Class {
    if let Some(entity) = field.entity_type {
        return Entity(entity);
    }
    let element = match &field.ty {
        FieldType::Array(element) => *element,
        ty => ty,
    };
    let names = names(element);
    if !has_table || names.is_empty() {
        return Nothing;
    }
    let name = field.schema_name;
    if structure.name == "Endpoint" && STREAMS_ENDPOINTS.contains(&message.name()) {
        match name {
            "Host" => return Entity(ClientHost),
            "Port" => return Entity(ClientPort),
            _ => {}
        }
    }
    let here = IN_ONE_STRUCT.iter().find(|row| row.1 == name && row.0 == structure.name);
    if let Some(row) = here {
        return row.2;
    }
    let key = (name.len(), name);
    match names.binary_search_by_key(&key, |row| (row.0.len(), row.0)) {
        Ok(at) => names.get(at).map_or(Nothing, |row| row.1),
        Err(_) => Nothing,
    }
}
