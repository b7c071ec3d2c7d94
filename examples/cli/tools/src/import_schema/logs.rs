//! Maps each Kafka module to the internal topic that stores its records, because the schemas do not
//! contain this information. Also generates an enum of each topic's record types.

use std::path::Path;

use kafka_wire::{MessageKind, logs};

use crate::import_schema::group::{self, Group};
use crate::import_schema::names;
use crate::import_schema::schema::Message;

/// One of Kafka's internal topics, and the Kafka module that contains its record schemas.
struct Log {
    module: &'static str,
    /// The directory of the schemas within the module's jar.
    resources: &'static str,
    topic: &'static str,
    constant: &'static str,
    records: &'static str,
}

const LOGS: &[Log] = &[
    Log {
        module: "metadata",
        resources: "common/metadata",
        topic: logs::CLUSTER_METADATA,
        constant: "CLUSTER_METADATA",
        records: "ClusterMetadataRecord",
    },
    Log {
        module: "group-coordinator",
        resources: "common/message",
        topic: logs::CONSUMER_OFFSETS,
        constant: "CONSUMER_OFFSETS",
        records: "ConsumerOffsetsRecord",
    },
    Log {
        module: "transaction-coordinator",
        resources: "common/message",
        topic: logs::TRANSACTION_STATE,
        constant: "TRANSACTION_STATE",
        records: "TransactionStateRecord",
    },
    Log {
        module: "share-coordinator",
        resources: "common/message",
        topic: logs::SHARE_GROUP_STATE,
        constant: "SHARE_GROUP_STATE",
        records: "ShareGroupStateRecord",
    },
    Log {
        module: "storage",
        resources: "message",
        topic: logs::REMOTE_LOG_METADATA,
        constant: "REMOTE_LOG_METADATA",
        records: "RemoteLogMetadataRecord",
    },
];

/// Returns the internal topic that stores records of this message type, if any.
pub(crate) fn of(message: &Message) -> Option<&'static str> {
    message.kind.value.filter(|kind| kind.is_record()).and_then(|_| of_directory(message))
}

/// Returns the topic of the Kafka module whose directory holds the schema, if any.
pub(crate) fn of_directory(message: &Message) -> Option<&'static str> {
    // Resolve `.`, `..` and symlinks, so that every spelling of the path gives the same result.
    let typed = Path::new(".").join(message.folder()?);
    let directory = typed.canonicalize().unwrap_or(typed);
    LOGS.iter().find(|log| log.has_schemas_in(&directory)).map(|log| log.topic)
}

impl Log {
    /// Whether `directory` is named after the module or its jar, or is the module's schema directory
    /// in Kafka's sources or in the unpacked jar. No other parent directory counts, because a
    /// user's project can have any name.
    fn has_schemas_in(&self, directory: &Path) -> bool {
        let is_jar = |path: &Path| {
            let name = path.file_name().and_then(|name| name.to_str());
            let rest = name.and_then(|name| name.strip_prefix("kafka-")?.strip_prefix(self.module));
            let is_version = |text: &str| text.starts_with(|c: char| c.is_ascii_digit());
            rest.is_some_and(|rest| {
                rest.is_empty() || rest.strip_prefix('-').is_some_and(is_version)
            })
        };
        let in_sources = Path::new(self.module).join("src/main/resources").join(self.resources);
        let jar = directory.ancestors().nth(Path::new(self.resources).iter().count());
        directory.ends_with(self.module)
            || is_jar(directory)
            || directory.ends_with(in_sources)
            || directory.ends_with(self.resources) && jar.is_some_and(is_jar)
    }
}

/// Generates kafka-wire's `logs/records.rs`, which has an enum of record types for each internal
/// topic.
pub(crate) fn enums(groups: &[Group<'_>]) -> String {
    let mut out = String::from(
        "//! The records of Kafka's logs, imported from its schemas.

use crate::coordinator_record::CoordinatorRecord;
use crate::metadata_record::MetadataRecord;
use crate::{KafkaMessage, messages};
",
    );
    for log in LOGS {
        let of_log = groups.iter().filter(|group| {
            group.messages.first().is_some_and(|message| of(message) == Some(log.topic))
        });
        let mut of_log: Vec<_> = of_log.collect();
        of_log.sort_by_key(|group| group.messages.first().and_then(|message| message.api_key));
        if !of_log.is_empty() {
            push_enum(&mut out, log, &of_log);
        }
    }
    out
}

fn push_enum(out: &mut String, log: &Log, groups: &[&Group<'_>]) {
    let Log { constant, records, .. } = log;
    out.push_str(&format!(
        "
/// A record of the log [`{constant}`](super::{constant}).
#[derive(Debug, Clone, PartialEq, KafkaMessage)]
#[kafka(records)]
#[non_exhaustive]
pub enum {records} {{
"
    ));
    let mut fallback = "MetadataRecord";
    for group in groups {
        let Some(first) = group.messages.first() else { continue };
        let number = first.api_key.unwrap_or_default();
        let base = group::base(first);
        let variant = names::plain(base.trim_suffix("Record"));
        let field_types: Vec<_> = group
            .messages
            .iter()
            .map(|message| {
                let name = format!("messages::{}", names::of_message(message));
                match message.kind.value {
                    Some(MessageKind::CoordinatorValue) => format!("Option<{name}>"),
                    _ => name,
                }
            })
            .collect();
        if field_types.len() > 1 {
            fallback = "CoordinatorRecord";
        }
        out.push_str(&format!("    /// Record type {number}.\n"));
        let line = format!("    {variant}({}),\n", field_types.join(", "));
        match line.len() <= 101 {
            true => out.push_str(&line),
            false => {
                out.push_str(&format!("    {variant}(\n"));
                field_types.iter().for_each(|ty| out.push_str(&format!("        {ty},\n")));
                out.push_str("    ),\n");
            }
        }
    }
    out.push_str(&format!(
        "    /// A record of any other type or of an unknown version, undecoded.
    #[kafka(fallback)]
    Other({fallback}),
}}
"
    ));
}
