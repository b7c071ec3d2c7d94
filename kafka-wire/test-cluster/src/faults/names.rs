//! Uses a request's schema to extract its topics, partitions, groups and transactional ids.

use std::ptr;

use kafka_broker::__testing::Controls;
use kafka_wire::inspect::{Content, Role, Tree};
use kafka_wire::internal::{self, Roles, served_request};
use kafka_wire::messages::FindCoordinatorRequest;
use kafka_wire::server::Call;
use kafka_wire::{
    ApiVersion, DecodeOptions, EntityType, FieldSchema, KafkaString, MessageSchema, StructSchema,
};

/// The `KeyType` of a transactional id in FindCoordinator.
const TRANSACTION: i8 = 1;

#[derive(Debug, Default)]
pub(crate) struct Names {
    pub(crate) topics: Vec<KafkaString>,
    /// The partitions in the request, as pairs of topic name and partition index. Each index is
    /// paired with the last topic that precedes it in the request.
    pub(super) partitions: Vec<(KafkaString, i64)>,
    pub(crate) groups: Vec<KafkaString>,
    pub(crate) transactional_ids: Vec<KafkaString>,
}

/// The kind of resource that a field refers to.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    Topic,
    Partition,
    Group,
    TransactionalId,
    /// A FindCoordinator key, which is either a group id or a transactional id.
    Key,
}

/// The fields of a request that refer to a resource.
pub(super) struct Fields(Vec<(&'static FieldSchema, Kind)>);

impl Fields {
    pub(super) fn of(request: &MessageSchema, version: ApiVersion) -> Self {
        let mut fields = Self(Vec::new());
        fields.add(&Roles::new(request, version), &request.root);
        fields
    }

    /// Whether a field of this kind exists at any depth.
    pub(super) fn have(&self, kind: Kind) -> bool {
        let is_key = matches!(kind, Kind::Group | Kind::TransactionalId);
        self.0.iter().any(|(_, other)| *other == kind || (is_key && *other == Kind::Key))
    }

    fn add(&mut self, roles: &Roles<'_>, schema: &StructSchema) {
        for field in schema.fields {
            let kind = match roles.entity(schema, field) {
                Some(EntityType::TopicName | EntityType::TopicId | EntityType::ResourceName) => {
                    Some(Kind::Topic)
                }
                Some(EntityType::GroupId) => Some(Kind::Group),
                Some(EntityType::TransactionalId) => Some(Kind::TransactionalId),
                Some(EntityType::CoordinatorKey) => Some(Kind::Key),
                _ => {
                    (roles.of(field) == Some(internal::Role::Partition)).then_some(Kind::Partition)
                }
            };
            match field.ty.nested() {
                Some(nested) => self.add(roles, nested),
                None => self.0.extend(kind.map(|kind| (field, kind))),
            }
        }
    }

    fn kind_of(&self, field: &FieldSchema) -> Option<Kind> {
        self.0.iter().find(|(other, _)| ptr::eq(*other, field)).map(|(_, kind)| *kind)
    }
}

impl Names {
    pub(crate) fn of(call: &Call<'_>, version: ApiVersion, broker: &Controls) -> Self {
        let key = match served_request::<FindCoordinatorRequest>(call) {
            Some(request) if request.key_type == TRANSACTION => Kind::TransactionalId,
            Some(_) => Kind::Group,
            None => Kind::Key,
        };

        let body = call.body();
        let tree = Tree::body(call.api().schema, &body, version, &DecodeOptions::new());
        let fields = Fields::of(call.api().schema, version);
        let mut names = Self::default();
        let mut kind = None;
        for node in tree.nodes() {
            match node.role() {
                Role::Field(field) => kind = fields.kind_of(field),
                // The elements of an array of scalars follow their field.
                Role::Element(..) => {}
                _ => continue,
            }
            if let Some(kind) = kind {
                names.add(if kind == Kind::Key { key } else { kind }, node.content(), broker);
            }
        }
        names
    }

    fn add(&mut self, kind: Kind, content: Content<'_>, broker: &Controls) {
        match (kind, content) {
            (Kind::Topic, Content::Text(name)) => self.topics.push(name.into()),
            (Kind::Topic, Content::Uuid(id)) if !id.is_nil() => {
                self.topics.push(broker.topic_name(id).unwrap_or_default());
            }
            (Kind::Partition, Content::Int(index)) => {
                self.partitions.push((self.topics.last().cloned().unwrap_or_default(), index));
            }
            (Kind::Group, Content::Text(id)) => self.groups.push(id.into()),
            (Kind::TransactionalId, Content::Text(id)) => self.transactional_ids.push(id.into()),
            (Kind::Key, Content::Text(id)) => {
                self.groups.push(id.into());
                self.transactional_ids.push(id.into());
            }
            _ => {}
        }
    }
}
