//! Recognizes a request for all topics whose error response would look like an empty list.
//!
//! An entry without a name is no place for the code: Java's admin client lists it as a topic, and
//! librdkafka ignores it in ElectLeaders.

use super::asked::Asked;
use crate::api_key::ApiKey;
use crate::error::DecodeError;
use crate::error_code::ErrorCode;
use crate::schema::FieldType;
use crate::version::ApiVersion;

/// Whether `request` asks for all topics, and its client would miss `code`. `is_written` says
/// whether the response has the code.
///
/// DescribeLogDirs 1 and 2 have no code either, but Java reads their empty response as a denial.
pub(super) fn hides_error(
    api_key: ApiKey,
    version: ApiVersion,
    request: &mut Asked<'_>,
    code: ErrorCode,
    is_written: bool,
) -> Result<bool, DecodeError> {
    // Kafka's broker also responds with an empty list if the client gets the code `denial`.
    let (array, is_empty_all, denial) = match api_key {
        ApiKey::METADATA => ("Topics", version == 0, ErrorCode::TOPIC_AUTHORIZATION_FAILED),
        ApiKey::DESCRIBE_TOPIC_PARTITIONS => {
            ("Topics", true, ErrorCode::TOPIC_AUTHORIZATION_FAILED)
        }
        ApiKey::ELECT_LEADERS => {
            ("TopicPartitions", false, ErrorCode::CLUSTER_AUTHORIZATION_FAILED)
        }
        _ => return Ok(false),
    };
    // Java's `listTopics` ignores the top-level code of Metadata, so it would not retry.
    let is_ignored = api_key == ApiKey::METADATA && code.is_retriable();
    if !code.is_error() || code == denial || (is_written && !is_ignored) {
        return Ok(false);
    }

    let Some(mut topics) = request.field(array)? else { return Ok(false) };
    let FieldType::Array(element) = topics.ty else { return Ok(false) };
    let count = topics.reader.count_of(element, topics.null)?;
    Ok(count.is_none_or(|count| count == 0 && is_empty_all))
}
