//! The settings of one share group.

/// The settings of one share group. Pass the current values with each request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub struct ShareSettings {
    /// `group.share.max.size`: the maximum number of members.
    pub max_size: usize,
    /// `share.session.timeout.ms`: the maximum time between a member's heartbeats.
    pub session_timeout_ms: i32,
    /// `share.heartbeat.interval.ms`: the heartbeat interval sent to members.
    pub heartbeat_interval_ms: i32,
    /// `share.record.lock.duration.ms`: how long a member may hold a record.
    pub lock_duration_ms: i32,
    /// `share.delivery.count.limit`: the maximum number of delivery attempts per record.
    pub delivery_count_limit: i16,
    /// `share.partition.max.record.locks`: the limit on a partition's in-flight records, counted in
    /// offsets from its oldest unfinished record.
    pub max_record_locks: i32,
    /// `share.renew.acknowledge.enable`: whether members may renew their locks.
    pub may_renew: bool,
}

/// Kafka's defaults.
impl Default for ShareSettings {
    fn default() -> Self {
        Self {
            max_size: 200,
            session_timeout_ms: 45_000,
            heartbeat_interval_ms: 5000,
            lock_duration_ms: 30_000,
            delivery_count_limit: 5,
            max_record_locks: 2000,
            may_renew: true,
        }
    }
}
