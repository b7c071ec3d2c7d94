//! Enums of records.
#![allow(nonstandard_style, unused)]

mod many_errors_in_one_enum {
    use bytes::Bytes;
    use kafka_wire::KafkaMessage;
    use kafka_wire::logs::LogRecords;
    use kafka_wire::messages::{GroupMetadataKey, GroupMetadataValue, PartitionRecord, TopicRecord};
    use kafka_wire::metadata_record::MetadataRecord;

    #[derive(Debug, KafkaMessage)]
    #[kafka(records = true, api_key = 3)]
    pub enum Record {
        #[kafka(versions = "1")]
        Topic(TopicRecord),
        Config,
        FeatureLevel(Option<PartitionRecord>),
        Group(GroupMetadataKey, Option<GroupMetadataValue>),
        Partition(PartitionRecord),
        #[kafka(fallback)]
        Other(Bytes),
        Unknown(MetadataRecord),
    }

    fn main() {
        let record = Record::from_bytes(None, None).unwrap();
        println!("{:?} {:?}", record.record, Record::TYPES);
    }
}

mod wrong_path_qualified_fallback_type {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(records)]
    pub enum Record {
        Topic(kafka_wire::messages::TopicRecord),
        #[kafka(fallback)]
        Other(kafka_wire::coordinator_record::CoordinatorRecord),
    }

    #[derive(KafkaMessage)]
    #[kafka(requests)]
    pub enum Request {
        Fetch(kafka_wire::messages::FetchRequest),
        #[kafka(fallback)]
        Other(kafka_wire::metadata_record::MetadataRecord),
    }
}

mod wrong_fallback_type {
    use kafka_wire::KafkaMessage;
    #[allow(unused_imports)]
    use kafka_wire::coordinator_record::CoordinatorRecord;
    use kafka_wire::messages::{GroupMetadataKey, GroupMetadataValue};

    #[derive(KafkaMessage)]
    #[kafka(records)]
    pub enum Record {
        Group(GroupMetadataKey, Option<GroupMetadataValue>),
        #[kafka(fallback)]
        Other(Vec<u8>),
    }
}

mod metadata_and_coordinator_fallbacks_swapped {
    use kafka_wire::KafkaMessage;
    #[allow(unused_imports)]
    use kafka_wire::coordinator_record::CoordinatorRecord;
    use kafka_wire::messages::{GroupMetadataKey, GroupMetadataValue, TopicRecord};
    #[allow(unused_imports)]
    use kafka_wire::metadata_record::MetadataRecord;

    #[derive(KafkaMessage)]
    #[kafka(records)]
    pub enum Record {
        Topic(TopicRecord),
        #[kafka(fallback)]
        Other(CoordinatorRecord),
    }

    #[derive(KafkaMessage)]
    #[kafka(records)]
    pub enum Group {
        Group(GroupMetadataKey, Option<GroupMetadataValue>),
        #[kafka(fallback)]
        Other(MetadataRecord),
    }
}

mod fallback_on_a_record {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::TopicRecord;
    use kafka_wire::metadata_record::MetadataRecord;

    #[derive(KafkaMessage)]
    #[kafka(records)]
    pub enum Record {
        #[kafka(fallback)]
        Topic(TopicRecord),
        #[kafka(fallback)]
        Other(MetadataRecord),
    }
}

mod key_and_value_as_named_fields {
    use kafka_wire::messages::{
        GroupMetadataKey, GroupMetadataValue, OffsetCommitKey, OffsetCommitValue,
    };
    use kafka_wire::KafkaMessage;
    use kafka_wire::coordinator_record::CoordinatorRecord;

    #[derive(KafkaMessage)]
    #[kafka(records)]
    pub enum Record {
        Group { key: GroupMetadataKey, value: Option<GroupMetadataValue> },
        Offset(OffsetCommitKey, Option<OffsetCommitValue>),
        #[kafka(fallback)]
        Other(CoordinatorRecord),
    }
}

mod no_variant {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(records)]
    pub enum Record {}
}

mod records_attribute_on_struct {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(records)]
    pub struct Record {
        pub topic: i32,
    }
}

mod key_value_variant_among_metadata_variants {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::{
        FeatureLevelRecord, GroupMetadataKey, GroupMetadataValue, TopicRecord,
    };

    #[derive(KafkaMessage)]
    #[kafka(records)]
    pub enum Record {
        Topic(TopicRecord),
        Group(GroupMetadataKey, Option<GroupMetadataValue>),
        Feature(FeatureLevelRecord),
    }
}

mod option_behind_an_alias {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::{OffsetCommitKey, OffsetCommitValue};

    pub type Committed = Option<OffsetCommitValue>;

    #[derive(KafkaMessage)]
    #[kafka(records)]
    pub enum Record {
        Offset(OffsetCommitKey, Committed),
    }
}

mod key_value_variants_without_records_attribute {
    use kafka_wire::KafkaMessage;
    use kafka_wire::coordinator_record::CoordinatorRecord;
    use kafka_wire::messages::{OffsetCommitKey, OffsetCommitValue};

    #[derive(KafkaMessage)]
    pub enum Group {
        Offset(OffsetCommitKey, Option<OffsetCommitValue>),
        #[kafka(fallback)]
        Other(CoordinatorRecord),
    }
}

mod record_with_invalid_log_name {
    use kafka_wire::metadata_record::MetadataRecord;
    use kafka_wire::KafkaMessage;
    use uuid::Uuid;

    #[derive(KafkaMessage)]
    #[kafka(metadata, api_key = 3, versions = "0", flexible = "0+", log = "__cluster_metadata")]
    pub struct TopicRecord {
        id: Uuid,
    }

    #[derive(KafkaMessage)]
    #[kafka(metadata, api_key = 4, versions = "0", flexible = "0+", log = "my/log")]
    pub struct PartRecord {
        id: Uuid,
    }

    #[derive(KafkaMessage)]
    #[kafka(records)]
    pub enum Record {
        Topic(TopicRecord),
        Part(Box<PartRecord>),
        #[kafka(fallback)]
        Other(MetadataRecord),
    }
}

mod record_of_kind_data {
    use kafka_wire::{KafkaMessage, KafkaString};
    use kafka_wire::metadata_record::MetadataRecord;

    #[derive(KafkaMessage)]
    #[kafka(metadata, api_key = 2, versions = "0", flexible = "0+")]
    pub struct TopicRecord {
        pub name: KafkaString,
    }

    #[derive(KafkaMessage)]
    #[kafka(data, api_key = 3, versions = "0", flexible = "0+")]
    pub struct PartitionRecord {
        pub id: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(records)]
    pub enum Record {
        Topic(TopicRecord),
        Partition(PartitionRecord),
        #[kafka(fallback)]
        Other(MetadataRecord),
    }
}

mod catch_all_variant_without_fallback_attribute {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::TopicRecord;
    use kafka_wire::metadata_record::MetadataRecord;

    #[derive(KafkaMessage)]
    #[kafka(records)]
    pub enum Record {
        Topic(TopicRecord),
        Other(MetadataRecord),
    }
}

mod records_without_api_key {
    use kafka_wire::KafkaMessage;

    #[derive(KafkaMessage)]
    #[kafka(metadata, versions = "0", flexible = "0+")]
    pub struct FirstRecord {
        id: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(metadata, versions = "0", flexible = "0+")]
    pub struct SecondRecord {
        id: i32,
    }

    #[derive(KafkaMessage)]
    #[kafka(records)]
    pub enum Record {
        First(FirstRecord),
        Second(SecondRecord),
    }
}

mod extra_requests_attribute_on_records_enum {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::TopicRecord;

    #[derive(KafkaMessage)]
    #[kafka(requests, records)]
    pub enum Record {
        Topic(TopicRecord),
    }
}

mod extra_records_attribute_on_requests_enum {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::EndQuorumEpochRequest;

    #[derive(KafkaMessage)]
    #[kafka(requests, records)]
    pub enum Request {
        EndQuorumEpoch(EndQuorumEpochRequest),
    }
}

mod two_malformed_fallbacks {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::TopicRecord;
    #[allow(unused_imports)]
    use kafka_wire::metadata_record::MetadataRecord;

    #[derive(KafkaMessage)]
    #[kafka(records)]
    pub enum Record<'a> {
        Topic(TopicRecord),
        #[kafka(fallback)]
        Other(&'a [u8]),
        #[kafka(fallback)]
        More,
    }
}

mod record_in_arc_or_cow {
    use std::borrow::Cow;
    use std::sync::Arc;

    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::{
        FeatureLevelRecord, GroupMetadataKey, GroupMetadataValue, TopicRecord,
    };

    #[derive(KafkaMessage)]
    #[kafka(records)]
    pub enum Record<'a> {
        Topic(Cow<'a, TopicRecord>),
        Feature(Arc<FeatureLevelRecord>),
    }

    #[derive(KafkaMessage)]
    #[kafka(records)]
    pub enum Group {
        Group(Arc<GroupMetadataKey>, Option<Box<GroupMetadataValue>>),
    }
}

mod two_fallbacks {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::TopicRecord;
    use kafka_wire::metadata_record::MetadataRecord;

    #[derive(KafkaMessage)]
    #[kafka(records)]
    pub enum Record {
        Topic(TopicRecord),
        #[kafka(fallback)]
        Other(MetadataRecord),
        #[kafka(fallback)]
        More(MetadataRecord),
    }
}

mod metadata_and_coordinator_records_mixed {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::{GroupMetadataKey, GroupMetadataValue, TopicRecord};

    #[derive(KafkaMessage)]
    #[kafka(records)]
    pub enum Record {
        Topic(TopicRecord),
        Group(GroupMetadataKey, Option<GroupMetadataValue>),
    }
}

mod unit_variant_as_catch_all {
    #[allow(unused_imports)]
    use kafka_wire::metadata_record::MetadataRecord;
    #[allow(unused_imports)]
    use kafka_wire::coordinator_record::CoordinatorRecord;
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::{GroupMetadataKey, GroupMetadataValue, TopicRecord};

    #[derive(KafkaMessage)]
    #[kafka(records)]
    pub enum Record {
        Topic(TopicRecord),
        Other,
    }

    #[derive(KafkaMessage)]
    #[kafka(records)]
    pub enum OffsetsRecord {
        Group(GroupMetadataKey, Option<GroupMetadataValue>),
        Unknown,
    }
}

mod value_before_its_key {
    use kafka_wire::KafkaMessage;
    use kafka_wire::coordinator_record::CoordinatorRecord;
    use kafka_wire::messages::{OffsetCommitKey, OffsetCommitValue};

    #[derive(KafkaMessage)]
    #[kafka(records)]
    pub enum Record {
        Offset(Option<OffsetCommitValue>, OffsetCommitKey),
        #[kafka(fallback)]
        Other(CoordinatorRecord),
    }
}

mod value_that_is_not_optional {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::{GroupMetadataKey, GroupMetadataValue};

    #[derive(KafkaMessage)]
    #[kafka(records)]
    pub enum Record {
        Group(GroupMetadataKey, GroupMetadataValue),
    }
}

mod metadata_variants_with_coordinator_fallback {
    use kafka_wire::KafkaMessage;
    #[allow(unused_imports)]
    use kafka_wire::coordinator_record::CoordinatorRecord;
    use kafka_wire::messages::{FeatureLevelRecord as Feature, RemoveTopicRecord as Second, TopicRecord};
    #[allow(unused_imports)]
    use kafka_wire::metadata_record::MetadataRecord;

    #[derive(KafkaMessage)]
    #[kafka(records)]
    pub enum Record {
        Topic(TopicRecord),
        Feature(Feature),
        #[kafka(fallback)]
        Other(CoordinatorRecord),
    }

    #[derive(KafkaMessage)]
    #[kafka(records)]
    pub enum Features {
        First(Feature),
        Second(Second),
        #[kafka(fallback)]
        Other(CoordinatorRecord),
    }
}

mod variant_with_extra_version_field {
    use kafka_wire::KafkaMessage;
    use kafka_wire::messages::{PartitionRecord, TopicRecord};

    #[derive(KafkaMessage)]
    #[kafka(records)]
    pub enum Record {
        Topic(i16, TopicRecord),
        Partition(PartitionRecord, i16),
    }
}

fn main() {}
