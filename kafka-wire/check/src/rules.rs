//! The rules, one module for each area. `docs/check.md` says how to add a rule.

mod api_versions;
mod classic_groups;
mod configs;
mod consumer_groups;
mod corners;
mod fetch;
mod frames;
mod group_admin;
mod idempotence;
mod log_offsets;
mod metadata;
mod offsets;
mod produce;
mod share_groups;
mod share_records;
mod share_topics;
mod static_members;
mod topics;
mod transactions;
mod transactions_v2;

pub(crate) const AREAS: &[&[crate::rule::Rule]] = &[
    frames::RULES,
    api_versions::RULES,
    metadata::RULES,
    produce::RULES,
    idempotence::RULES,
    fetch::RULES,
    log_offsets::RULES,
    topics::RULES,
    configs::RULES,
    classic_groups::RULES,
    static_members::RULES,
    group_admin::RULES,
    consumer_groups::RULES,
    offsets::RULES,
    share_groups::RULES,
    share_records::RULES,
    share_topics::RULES,
    transactions::RULES,
    transactions_v2::RULES,
    corners::RULES,
];

/// Common imports for the rule modules.
mod prelude {
    pub(super) use std::time::{Duration, Instant};

    pub(super) use kafka_wire::records::{BatchOptions, Compression, RecordHeader};
    pub(super) use kafka_wire::{ApiKey, ErrorCode as E};
    pub(super) use uuid::Uuid;

    pub(super) use crate::batch::*;
    pub(super) use crate::field::Field;
    pub(super) use crate::request::{Request, Route, request};
    pub(super) use crate::rule::rules;
    pub(super) use crate::session::{Kind, Session};
    pub(super) use crate::steps::groups::*;
    pub(super) use crate::steps::logs::*;
    pub(super) use crate::steps::shares::*;
    pub(super) use crate::steps::topics::*;
    pub(super) use crate::steps::transactions::*;
    pub(super) use crate::stop::{fail, skip};
    pub(super) use crate::value::{EMPTY, NULL, ToValue, Value, fields};
}
