//! The requests of the transaction coordinator: who may send them, and to which node.

use kafka_wire::ErrorCode;
use kafka_wire::messages::describe_transactions::TransactionState;
use kafka_wire::messages::*;
use kafka_wire::server::{Context, Refused};

use super::node;
use crate::acls::{Operation, Target};
use crate::broker::State;
use crate::topics::TRANSACTIONS_TOPIC;

answers!(InitProducerIdRequest => init);
answers!(AddPartitionsToTxnRequest => add_partitions);
answers!(AddOffsetsToTxnRequest => add_offsets);
answers!(EndTxnRequest => end);
answers!(DescribeTransactionsRequest => describe);
answers!(ListTransactionsRequest => list);

fn admit(
    state: &mut State,
    context: &Context,
    operation: Operation,
    id: &str,
) -> Result<(), ErrorCode> {
    state.acls.check(context, operation, Target::Transaction(id))?;
    state.need_topic(TRANSACTIONS_TOPIC);
    // Any node tells a client that the empty id is invalid.
    if id.is_empty() {
        Ok(())
    } else {
        state.topics.check_coordinator(node(context), TRANSACTIONS_TOPIC, id)
    }
}

fn init(
    state: &mut State,
    request: InitProducerIdRequest,
    context: &Context,
) -> Result<InitProducerIdResponse, Refused> {
    match &request.transactional_id {
        Some(id) => admit(state, context, Operation::Write, id)?,
        None => state.acls.check_idempotent(context)?,
    }
    Ok(state.ask_transactions(context.version(), request)?)
}

fn add_partitions(
    state: &mut State,
    request: AddPartitionsToTxnRequest,
    context: &Context,
) -> Result<AddPartitionsToTxnResponse, Refused> {
    if context.version() >= 4 {
        state.acls.check(context, Operation::ClusterAction, Target::Cluster)?;
    } else {
        admit(state, context, Operation::Write, &request.v3_and_below_transactional_id)?;
    }
    for topic in &request.v3_and_below_topics {
        state.acls.check(context, Operation::Write, Target::Topic(&topic.name))?;
    }
    for transaction in &request.transactions {
        state.topics.check_coordinator(
            node(context),
            TRANSACTIONS_TOPIC,
            &transaction.transactional_id,
        )?;
    }
    Ok(state.ask_transactions(context.version(), request)?)
}

fn add_offsets(
    state: &mut State,
    request: AddOffsetsToTxnRequest,
    context: &Context,
) -> Result<AddOffsetsToTxnResponse, Refused> {
    admit(state, context, Operation::Write, &request.transactional_id)?;
    state.acls.check(context, Operation::Read, Target::Group(&request.group_id))?;
    Ok(state.ask_transactions(context.version(), request)?)
}

fn end(
    state: &mut State,
    request: EndTxnRequest,
    context: &Context,
) -> Result<EndTxnResponse, Refused> {
    admit(state, context, Operation::Write, &request.transactional_id)?;
    Ok(state.ask_transactions(context.version(), request)?)
}

fn describe(
    state: &mut State,
    request: DescribeTransactionsRequest,
    context: &Context,
) -> Result<DescribeTransactionsResponse, Refused> {
    let mut response: DescribeTransactionsResponse =
        state.ask_transactions(context.version(), request)?;
    for described in &mut response.transaction_states {
        let transactional_id = described.transactional_id.clone();
        if let Err(error_code) = admit(state, context, Operation::Describe, &transactional_id) {
            *described = TransactionState { error_code, transactional_id, ..Default::default() };
        }
        described.topics.retain(|of| {
            state.acls.check(context, Operation::Describe, Target::Topic(&of.topic)).is_ok()
        });
    }
    Ok(response)
}

fn list(
    state: &mut State,
    request: ListTransactionsRequest,
    context: &Context,
) -> Result<ListTransactionsResponse, Refused> {
    let mut response: ListTransactionsResponse =
        state.ask_transactions(context.version(), request)?;
    response.transaction_states.retain(|listed| {
        admit(state, context, Operation::Describe, &listed.transactional_id).is_ok()
    });
    Ok(response)
}
