//! Topics that accept only JSON objects.

use kafka_broker::kafka_wire::server::Context;
use kafka_broker::{BatchError, Config, ProducedBatch, TopicInfo, Validator};
use serde_json::{Map, Value};

const CONFIG: &str = "sql.json";

/// Adds the topic config `sql.json`. If it is `true`, each value must be a JSON object.
pub fn with_json_topics(config: Config) -> Config {
    config.with_topic_config(CONFIG, "false", str::parse::<bool>).with_validator(OnlyObjects)
}

pub(crate) fn is_json(topic: &TopicInfo) -> bool {
    topic.config(CONFIG) == Some("true")
}

/// Returns a record's value as text if it is a JSON object.
pub(crate) fn object(value: Option<&[u8]>) -> Result<&str, String> {
    let text = str::from_utf8(value.ok_or("the value is null")?);
    let text = text.map_err(|error| format!("the value is not UTF-8: {error}"))?;
    // The parser's depth limit also protects PostgreSQL's stack.
    match serde_json::from_str::<Map<String, Value>>(text) {
        Ok(_) => Ok(text),
        Err(error) => Err(format!("the value is not a JSON object: {error}")),
    }
}

struct OnlyObjects;

impl Validator for OnlyObjects {
    async fn validate(&self, batch: &ProducedBatch, _: &Context) -> Result<(), BatchError> {
        if !is_json(batch.topic()) {
            return Ok(());
        }
        batch.check_records(|record| object(record.value))
    }
}
