//! DescribeTransactions and ListTransactions.

use std::collections::HashSet;

use kafka_wire::messages::describe_transactions::{TopicData, TransactionState};
use kafka_wire::messages::{
    DescribeTransactionsRequest, DescribeTransactionsResponse, ListTransactionsRequest,
    ListTransactionsResponse, list_transactions,
};
use kafka_wire::{ErrorCode, KafkaString};

use super::coordinator::Transactions;
use super::requests::failed;
use super::state::{STATUS_NAMES, Status, Transaction};
use crate::Timestamp;
use crate::pattern::select;

impl<T> Transactions<T> {
    /// Returns the start time of the oldest open transaction. A transaction counts as open until
    /// all its markers are written.
    #[must_use]
    pub fn oldest_start(&self) -> Option<Timestamp> {
        let is_open = |status| matches!(status, Status::Ongoing | Status::Ending { .. });
        self.by_id.values().filter(|state| is_open(state.status)).map(|state| state.started).min()
    }

    pub(super) fn describe(
        &self,
        request: &DescribeTransactionsRequest,
    ) -> DescribeTransactionsResponse {
        // Deduplicate the ids, so that a small request cannot cause a huge response.
        let mut seen = HashSet::new();
        let ids = request.transactional_ids.iter().filter(|id| seen.insert(*id));
        let states = ids.map(|id| match self.by_id.get(id) {
            Some(state) => described(id, state),
            None if id.is_empty() => failed(id, ErrorCode::INVALID_REQUEST),
            None => failed(id, ErrorCode::TRANSACTIONAL_ID_NOT_FOUND),
        });
        DescribeTransactionsResponse { transaction_states: states.collect(), ..Default::default() }
    }

    pub(super) fn list(
        &self,
        now: Timestamp,
        request: &ListTransactionsRequest,
    ) -> ListTransactionsResponse {
        let pattern = request.transactional_id_pattern.as_deref().filter(|text| !text.is_empty());
        let matching = match pattern.map(|text| select(text, self.by_id.keys(), &mut 0)).transpose()
        {
            Ok(matching) => matching,
            Err(error_code) => {
                return ListTransactionsResponse { error_code, ..Default::default() };
            }
        };

        let states: HashSet<&str> = request.state_filters.iter().map(KafkaString::as_str).collect();
        let producers: HashSet<i64> = request.producer_id_filters.iter().copied().collect();
        let duration = request.duration_filter;
        let listed = self.by_id.iter().filter(|(id, state)| {
            (states.is_empty() || states.contains(state.status.name()))
                && (producers.is_empty() || producers.contains(&state.producer.id))
                && (duration < 0 || now.saturating_sub(state.started) > duration)
                && matching.as_ref().is_none_or(|ids| ids.binary_search(id).is_ok())
        });
        let listed = listed.map(|(id, state)| list_transactions::TransactionState {
            transactional_id: id.clone(),
            producer_id: state.producer.id,
            transaction_state: state.status.name().into(),
            ..Default::default()
        });

        let unknown =
            request.state_filters.iter().filter(|name| !STATUS_NAMES.contains(&name.as_str()));
        ListTransactionsResponse {
            unknown_state_filters: unknown.cloned().collect(),
            transaction_states: listed.collect(),
            ..Default::default()
        }
    }
}

fn described(id: &KafkaString, state: &Transaction) -> TransactionState {
    let topics = state.partitions.iter().map(|(topic, partitions)| TopicData {
        topic: topic.clone(),
        partitions: partitions.iter().copied().collect(),
        ..Default::default()
    });
    TransactionState {
        transactional_id: id.clone(),
        transaction_state: state.status.name().into(),
        transaction_timeout_ms: state.timeout_ms,
        transaction_start_time_ms: state.started,
        producer_id: state.producer.id,
        producer_epoch: state.producer.epoch,
        topics: topics.collect(),
        ..Default::default()
    }
}
