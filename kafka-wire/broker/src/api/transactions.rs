//! Authorizes transaction requests and routes them to their coordinators.

use std::mem::take;
use std::ops::Range;

use kafka_coordinator::transactions::{
    Output, TransactionRequest, TransactionResponse, Transactions, Write,
};
use kafka_wire::messages::add_partitions_to_txn::{
    AddPartitionsToTxnPartitionResult, AddPartitionsToTxnTopicResult,
};
use kafka_wire::messages::describe_transactions::TransactionState;
use kafka_wire::messages::*;
use kafka_wire::server::{Context, Refused};
use kafka_wire::{ApiVersion, ErrorCode};

use super::delegation::check_form;
use super::fan_out::by_partition;
use crate::access::authorizer::{Operation, Target};
use crate::broker::Broker;
use crate::log::load_in_background;
use crate::metadata::state::State;
use crate::metadata::topics::{TRANSACTIONS_TOPIC, is_internal};

/// The first AddPartitionsToTxn version that only brokers may send. From this version on, a request
/// can carry several transactions.
const FROM_BROKERS: ApiVersion = 4;

handles!(InitProducerIdRequest => init);
handles!(AddPartitionsToTxnRequest => add_partitions);
handles!(AddOffsetsToTxnRequest => add_offsets);
handles!(EndTxnRequest => end);
handles!(DescribeTransactionsRequest => describe);
handles!(ListTransactionsRequest => list);

/// Asks the coordinator whether each write may open a transaction in its partition. All writes must
/// have the same transactional id.
pub(super) async fn verify(broker: &Broker, writes: &[Write<'_>]) -> Vec<Result<(), ErrorCode>> {
    let Some(first) = writes.first() else { return Vec::new() };
    match broker.0.transactions.of(first.transactional_id).await {
        Ok(coordinator) => coordinator.verify(writes).await,
        Err(code) => vec![Err(code); writes.len()],
    }
}

/// Checks that the client may use the transactional id `id` and that this node is its coordinator.
/// Returns the `__transaction_state` partition that the id maps to.
async fn admit(broker: &Broker, context: &Context, id: &str) -> Result<i32, ErrorCode> {
    broker.state().permissions.check(context, Operation::Write, Target::Transaction(id))?;
    broker.0.transactions.ensure_topic().await?;

    let state = broker.state();
    check_node(&state, context, id)?;
    Ok(state.topics.partition_of(TRANSACTIONS_TOPIC, id))
}

/// Checks that this node coordinates `id`. An empty id passes, so that any node can report it as
/// invalid.
fn check_node(state: &State, context: &Context, id: &str) -> Result<(), ErrorCode> {
    if id.is_empty() { Ok(()) } else { state.check_coordinator(context, TRANSACTIONS_TOPIC, id) }
}

fn may_see(state: &State, context: &Context, id: &str) -> Result<(), ErrorCode> {
    state.permissions.check(context, Operation::Describe, Target::Transaction(id))?;
    check_node(state, context, id)
}

async fn call_coordinator<R: TryFrom<TransactionResponse>>(
    broker: &Broker,
    index: i32,
    request: impl Into<TransactionRequest>,
    context: &Context,
) -> Result<R, Refused> {
    let response =
        broker.0.transactions.get(index).await?.call(request.into(), context.version()).await?;
    response.try_into().map_err(|_| ErrorCode::UNKNOWN_SERVER_ERROR.into())
}

/// Handles a request that needs no stored transaction state. A temporary, empty coordinator serves
/// it, so the request does not wait for a coordinator's log to load.
fn handle_stateless<R: TryFrom<TransactionResponse>>(
    broker: &Broker,
    request: impl Into<TransactionRequest>,
    context: &Context,
    producer_ids: Range<i64>,
) -> Result<R, Refused> {
    let mut empty = Transactions::new(broker.0.transactions.kind.config.clone(), 0, producer_ids);
    empty.handle(0, (), context.version(), request.into(), |_, _| false);
    let response = match empty.poll() {
        Some(Output::Answer { response, .. }) => response.try_into().ok(),
        _ => None,
    };
    response.ok_or_else(|| ErrorCode::UNKNOWN_SERVER_ERROR.into())
}

async fn init(
    broker: &Broker,
    request: InitProducerIdRequest,
    context: &Context,
) -> Result<InitProducerIdResponse, Refused> {
    let Some(id) = &request.transactional_id else {
        broker.state().permissions.check_idempotent(context)?;
        return handle_stateless(
            broker,
            request,
            context,
            broker.0.transactions.kind.producer_ids.take(1),
        );
    };
    let index = admit(broker, context, id).await?;
    call_coordinator(broker, index, request, context).await
}

async fn add_partitions(
    broker: &Broker,
    mut request: AddPartitionsToTxnRequest,
    context: &Context,
) -> Result<AddPartitionsToTxnResponse, Refused> {
    let id = ("v3_and_below_transactional_id", !request.v3_and_below_transactional_id.is_empty());
    check_form(context, id, ("transactions", !request.transactions.is_empty()), FROM_BROKERS)?;

    if context.version() < FROM_BROKERS {
        let id = &request.v3_and_below_transactional_id;
        broker.state().permissions.check(context, Operation::Write, Target::Transaction(id))?;
        if let Some(error_response) = reject_unauthorized_topics(&broker.state(), &request, context)
        {
            return Ok(error_response);
        }
        let index = admit(broker, context, id).await?;
        let response = call_coordinator(broker, index, request, context).await?;
        open_added_logs(broker, &response, context);
        return Ok(response);
    }

    let parts = {
        let state = broker.state();
        state.permissions.check(context, Operation::ClusterAction, Target::Cluster)?;
        for transaction in &request.transactions {
            state.check_coordinator(context, TRANSACTIONS_TOPIC, &transaction.transactional_id)?;
        }
        by_partition(&state, TRANSACTIONS_TOPIC, take(&mut request.transactions), |transaction| {
            &transaction.transactional_id
        })
    };
    let mut response = AddPartitionsToTxnResponse::default();
    for (index, transactions) in parts.into_iter().filter(|(_, part)| !part.is_empty()) {
        let part = AddPartitionsToTxnRequest { transactions, ..Default::default() };
        let mut part_response: AddPartitionsToTxnResponse =
            call_coordinator(broker, index, part, context).await?;
        response.results_by_transaction.append(&mut part_response.results_by_transaction);
    }
    Ok(response)
}

/// Starts opening the logs of the partitions that a client has added to its transaction.
///
/// A transactional Produce request blocks its connection until its logs are open. librdkafka sends
/// one request per partition, so it would otherwise open them one at a time.
fn open_added_logs(broker: &Broker, response: &AddPartitionsToTxnResponse, context: &Context) {
    let mut logs = Vec::new();
    for topic in &response.results_by_topic_v3_and_below {
        let state = broker.state();
        for result in &topic.results_by_partition {
            if !result.partition_error_code.is_error() {
                let log = state.leader_log(context, &topic.name, result.partition_index, -1);
                logs.extend(log.cloned());
            }
        }
    }
    load_in_background(logs);
}

/// Returns an error response if the request names a topic that the client may not write to. In that
/// case, none of the partitions are added to the transaction.
fn reject_unauthorized_topics(
    state: &State,
    request: &AddPartitionsToTxnRequest,
    context: &Context,
) -> Option<AddPartitionsToTxnResponse> {
    let may_write = |name: &str| {
        !is_internal(name)
            && state.permissions.check(context, Operation::Write, Target::Topic(name)).is_ok()
    };
    if request.v3_and_below_topics.iter().all(|topic| may_write(&topic.name)) {
        return None;
    }

    let results = request.v3_and_below_topics.iter().map(|topic| {
        let is_allowed = may_write(&topic.name);
        let partitions = topic.partitions.iter().map(|&index| AddPartitionsToTxnPartitionResult {
            partition_index: index,
            partition_error_code: match state.topics.partition(&topic.name, index) {
                _ if !is_allowed => ErrorCode::TOPIC_AUTHORIZATION_FAILED,
                Ok(_) => ErrorCode::OPERATION_NOT_ATTEMPTED,
                Err(code) => code,
            },
            ..Default::default()
        });
        AddPartitionsToTxnTopicResult {
            name: topic.name.clone(),
            results_by_partition: partitions.collect(),
            ..Default::default()
        }
    });
    let results_by_topic_v3_and_below = results.collect();
    Some(AddPartitionsToTxnResponse { results_by_topic_v3_and_below, ..Default::default() })
}

async fn add_offsets(
    broker: &Broker,
    request: AddOffsetsToTxnRequest,
    context: &Context,
) -> Result<AddOffsetsToTxnResponse, Refused> {
    let id = &request.transactional_id;
    broker.state().permissions.check(context, Operation::Write, Target::Transaction(id))?;
    broker.state().permissions.check(context, Operation::Read, Target::Group(&request.group_id))?;
    let index = admit(broker, context, id).await?;
    call_coordinator(broker, index, request, context).await
}

async fn end(
    broker: &Broker,
    request: EndTxnRequest,
    context: &Context,
) -> Result<EndTxnResponse, Refused> {
    let index = admit(broker, context, &request.transactional_id).await?;
    call_coordinator(broker, index, request, context).await
}

async fn describe(
    broker: &Broker,
    request: DescribeTransactionsRequest,
    context: &Context,
) -> Result<DescribeTransactionsResponse, Refused> {
    broker.0.transactions.ensure_topic().await?;
    let parts =
        by_partition(&broker.state(), TRANSACTIONS_TOPIC, request.transactional_ids, |id| id);
    let mut response = DescribeTransactionsResponse::default();
    for (index, transactional_ids) in parts {
        let part = DescribeTransactionsRequest { transactional_ids, ..Default::default() };
        let mut part_response: DescribeTransactionsResponse =
            call_coordinator(broker, index, part, context).await?;
        response.transaction_states.append(&mut part_response.transaction_states);
    }

    let state = broker.state();
    for described in &mut response.transaction_states {
        let transactional_id = described.transactional_id.clone();
        if let Err(error_code) = may_see(&state, context, &transactional_id) {
            *described = TransactionState { error_code, transactional_id, ..Default::default() };
        }
        let is_visible = |topic: &str| {
            state.permissions.allows(context, Operation::Describe, Target::Topic(topic))
        };
        described.topics.retain(|topic| is_visible(&topic.topic));
    }
    Ok(response)
}

async fn list(
    broker: &Broker,
    request: ListTransactionsRequest,
    context: &Context,
) -> Result<ListTransactionsResponse, Refused> {
    // An empty coordinator is enough to validate the filters.
    let mut response: ListTransactionsResponse =
        handle_stateless(broker, request.clone(), context, 0..0)?;
    if response.error_code.is_error() {
        return Ok(response);
    }
    for index in broker.0.transactions.indexes() {
        let mut part: ListTransactionsResponse =
            call_coordinator(broker, index, request.clone(), context).await?;
        match part.error_code {
            ErrorCode::NONE => response.transaction_states.append(&mut part.transaction_states),
            ErrorCode::NOT_COORDINATOR => {
                return Err(ErrorCode::COORDINATOR_LOAD_IN_PROGRESS.into());
            }
            _ => return Ok(part),
        }
    }

    let state = broker.state();
    response.transaction_states.retain(|listed| {
        let id = &listed.transactional_id;
        state.permissions.allows(context, Operation::Describe, Target::Transaction(id))
            && check_node(&state, context, id).is_ok()
    });
    response
        .transaction_states
        .sort_unstable_by(|a, b| a.transactional_id.cmp(&b.transactional_id));
    Ok(response)
}
