//! Uses a request's schema to extract its topics, partitions, groups and transactional ids.

use kafka_broker::__testing::Controls;
use kafka_wire::inspect::{Content, Role, Tree};
use kafka_wire::internal::served_request;
use kafka_wire::messages::FindCoordinatorRequest;
use kafka_wire::server::Call;
use kafka_wire::{ApiVersion, DecodeOptions, EntityType, FieldSchema, KafkaString, StructSchema};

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

impl Kind {
    fn of(field: &FieldSchema) -> Option<Self> {
        Some(match (field.entity_type, field.schema_name) {
            (Some(EntityType::TopicName | EntityType::TopicId), _)
            | (_, "ResourceName" | "TopicId") => Self::Topic,
            (Some(EntityType::GroupId), _) => Self::Group,
            (Some(EntityType::TransactionalId), _) => Self::TransactionalId,
            (_, "Key" | "CoordinatorKeys") => Self::Key,
            (_, "Index" | "Partition" | "PartitionIndex" | "PartitionIndexes" | "Partitions") => {
                Self::Partition
            }
            _ => return None,
        })
    }

    /// Whether `schema` has a field of this kind at any depth.
    pub(super) fn is_in(self, schema: &StructSchema) -> bool {
        schema.fields.iter().any(|field| match (field.ty.nested(), Self::of(field)) {
            (Some(nested), _) => self.is_in(nested),
            (None, Some(Self::Key)) => matches!(self, Self::Group | Self::TransactionalId),
            (None, kind) => kind == Some(self),
        })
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
        let mut names = Self::default();
        let mut kind = None;
        for node in tree.nodes() {
            match node.role() {
                Role::Field(field) => kind = Kind::of(field),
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
