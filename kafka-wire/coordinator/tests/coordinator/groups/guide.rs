//! The glue that `docs/coordinators.md` shows for groups.

use std::sync::{Arc, Mutex};

use kafka_coordinator::groups::{
    GroupConfig, GroupHost, GroupRequest, GroupService, Groups, Topic, Write,
};
use kafka_coordinator::{Producer, Record};
use kafka_wire::server::Include;
use kafka_wire::{DecodeError, KafkaMessage};

use super::service::connect;
use super::support::{commit, topic};

#[derive(KafkaMessage)]
#[kafka(requests)]
pub(super) enum Api {
    Groups(GroupRequest),
}

pub(super) struct Broker {
    pub(super) groups: GroupService,
}

impl Include<GroupRequest> for Broker {
    type Handler = GroupService;

    fn handler(&self) -> &GroupService {
        &self.groups
    }
}

/// Stands for `__consumer_offsets` in your storage.
#[derive(Clone, Default)]
struct OffsetsLog(Arc<Mutex<Vec<Record>>>);

impl GroupHost for OffsetsLog {
    fn store(&self, records: Vec<Record>, _: Option<Producer>) -> Write {
        self.0.lock().unwrap().extend(records);
        Write::done()
    }
}

fn start_groups(log: OffsetsLog, topics: &[Topic], seed: u64) -> Result<GroupService, DecodeError> {
    let mut groups = Groups::new(GroupConfig::default(), seed);
    topics.iter().for_each(|topic| groups.put_topic(topic.clone()));
    log.0.lock().unwrap().iter().try_for_each(|record| groups.replay(record, None))?;
    let service = GroupService::new(groups, log);
    let running = service.clone();
    tokio::spawn(async move { running.run().await });
    Ok(service)
}

#[tokio::test]
async fn committed_offset_survives_a_restart() {
    let (log, topics) = (OffsetsLog::default(), [topic(0, 1)]);
    let groups = start_groups(log.clone(), &topics, 1).unwrap();
    let mut client = connect(&groups).await;
    client.send_at(&commit("g", 0, 5, ""), 9).await.unwrap();

    let restarted = start_groups(log, &topics, 2).unwrap();
    assert_eq!(restarted.with(|groups, _| groups.committed("g", "t0", 0)), Some(5));
}
