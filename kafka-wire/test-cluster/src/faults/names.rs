//! The topics, partitions, groups and transactional ids that a request names, found by its schema.

use kafka_broker::__testing::Controls;
use kafka_wire::inspect::{Content, Role, Tree};
use kafka_wire::server::Call;
use kafka_wire::{ApiVersion, DecodeOptions, EntityType, FieldSchema, KafkaString};

/// What Kafka's schemas call the fields with partition indexes.
const PARTITION_FIELDS: [&str; 5] =
    ["Index", "Partition", "PartitionIndex", "PartitionIndexes", "Partitions"];

#[derive(Debug, Default)]
pub(crate) struct Names {
    pub(super) topics: Vec<KafkaString>,
    /// Each with the topic before it in the request.
    pub(super) partitions: Vec<(KafkaString, i64)>,
    pub(super) groups: Vec<KafkaString>,
    pub(super) transactional_ids: Vec<KafkaString>,
}

impl Names {
    pub(crate) fn of(call: &Call<'_>, version: ApiVersion, broker: &Controls) -> Self {
        let (body, mut names, mut last_field) = (call.body(), Self::default(), None);
        let tree = Tree::body(call.api().schema, &body, version, &DecodeOptions::new());
        for node in tree.nodes() {
            match node.role() {
                Role::Field(field) => last_field = Some(field),
                // The elements of an array of scalars follow their field.
                Role::Element(..) => {}
                _ => continue,
            }
            if let Some(field) = last_field {
                names.add(field, node.content(), broker);
            }
        }
        names
    }

    fn add(&mut self, field: &FieldSchema, content: Content<'_>, broker: &Controls) {
        match (content, field.entity_type, field.schema_name) {
            (Content::Text(name), Some(EntityType::TopicName), _)
            | (Content::Text(name), _, "ResourceName") => {
                self.topics.push(name.into());
            }
            (Content::Uuid(id), Some(EntityType::TopicId), _)
            | (Content::Uuid(id), _, "TopicId")
                if !id.is_nil() =>
            {
                self.topics.push(broker.topic_name(id).unwrap_or_default());
            }
            (Content::Text(id), Some(EntityType::GroupId), _) => self.groups.push(id.into()),
            (Content::Text(id), Some(EntityType::TransactionalId), _) => {
                self.transactional_ids.push(id.into())
            }
            // The keys of FindCoordinator are of either kind.
            (Content::Text(id), _, "Key" | "CoordinatorKeys") => {
                self.groups.push(id.into());
                self.transactional_ids.push(id.into());
            }
            (Content::Int(index), _, name) if PARTITION_FIELDS.contains(&name) => {
                self.partitions.push((self.topics.last().cloned().unwrap_or_default(), index));
            }
            _ => {}
        }
    }
}
