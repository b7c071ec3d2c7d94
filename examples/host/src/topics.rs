//! The optional `--topic` flag, which creates topics at startup.

use std::num::NonZeroUsize;

use kafka_broker::kafka_wire::ErrorCode;
use kafka_broker::{Broker, Error, ErrorKind};

// A doc comment here would replace the binary's description in `--help`.
#[expect(missing_docs, reason = "clap would show them")]
#[derive(Debug, clap::Args)]
#[group(id = "host-topics")]
pub struct Topics {
    /// Create this topic if it does not exist, with one partition by default. Can be repeated.
    #[arg(long, value_name = "NAME[:PARTITIONS]", value_parser = topic)]
    topic: Vec<(String, NonZeroUsize)>,
}

impl Topics {
    /// Creates the topics named by `--topic`. Existing topics are left unchanged.
    ///
    /// # Errors
    /// Same as [`Broker::create_topic`].
    pub async fn create(&self, broker: &Broker) -> Result<(), Error> {
        const EXISTS: ErrorKind = ErrorKind::Refused(ErrorCode::TOPIC_ALREADY_EXISTS);
        for (name, partitions) in &self.topic {
            let created = broker.create_topic(name, partitions.get(), &[]).await;
            created.or_else(|error| if error.kind() == EXISTS { Ok(()) } else { Err(error) })?;
        }
        Ok(())
    }
}

/// Parses and validates a `NAME[:PARTITIONS]` argument. The broker also validates the topic name,
/// but a standby would only discover an invalid name during a failover.
fn topic(text: &str) -> Result<(String, NonZeroUsize), &'static str> {
    let (name, partitions) = text.split_once(':').unwrap_or((text, "1"));
    let is_legal = |byte: u8| byte.is_ascii_alphanumeric() || b"._-".contains(&byte);
    if !(1..=249).contains(&name.len()) || !name.bytes().all(is_legal) || matches!(name, "." | "..")
    {
        return Err(
            "write a name of 1 to 249 ASCII letters, digits, `.`, `_` and `-`, but not `.` or `..`",
        );
    }
    Ok((
        name.into(),
        partitions.parse().map_err(|_| "write NAME:PARTITIONS, with at least 1 partition")?,
    ))
}
