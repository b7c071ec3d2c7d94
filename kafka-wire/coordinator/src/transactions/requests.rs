//! The transaction coordinator's request and response types.

use kafka_wire::messages::describe_transactions::TransactionState;
use kafka_wire::messages::*;
use kafka_wire::{ApiVersion, ErrorCode, KafkaMessage, KafkaString};

macro_rules! apis {
    ($($api:ident($request:ident, $response:ident),)*) => {
        /// A request for [`Transactions::handle`](super::Transactions::handle), created with
        /// `into`. To accept all of these APIs in your own `#[kafka(requests)]` enum, add one
        /// variant that wraps this type.
        #[derive(Debug, Clone, PartialEq, KafkaMessage)]
        #[kafka(requests)]
        #[non_exhaustive]
        pub enum TransactionRequest {
            $(#[doc = concat!(stringify!($api), ".")] $api($request),)*
        }

        /// The response to a [`TransactionRequest`], in the variant of the same name. Extract it
        /// with `try_into`.
        #[derive(Debug, Clone, PartialEq)]
        #[non_exhaustive]
        pub enum TransactionResponse {
            $(#[doc = concat!(stringify!($api), ".")] $api($response),)*
        }

        $(
            impl From<$request> for TransactionRequest {
                fn from(request: $request) -> Self {
                    Self::$api(request)
                }
            }

            impl TryFrom<TransactionResponse> for $response {
                type Error = TransactionResponse;

                fn try_from(response: TransactionResponse) -> Result<Self, Self::Error> {
                    match response {
                        TransactionResponse::$api(response) => Ok(response),
                        other => Err(other),
                    }
                }
            }
        )*
    };
}

apis! {
    InitProducerId(InitProducerIdRequest, InitProducerIdResponse),
    AddPartitionsToTxn(AddPartitionsToTxnRequest, AddPartitionsToTxnResponse),
    AddOffsetsToTxn(AddOffsetsToTxnRequest, AddOffsetsToTxnResponse),
    EndTxn(EndTxnRequest, EndTxnResponse),
    DescribeTransactions(DescribeTransactionsRequest, DescribeTransactionsResponse),
    ListTransactions(ListTransactionsRequest, ListTransactionsResponse),
}

impl TransactionResponse {
    /// Replaces every result in the response with an error.
    pub(super) fn set_error(&mut self, error_code: ErrorCode) {
        match self {
            Self::InitProducerId(r) => {
                *r =
                    InitProducerIdResponse { error_code, producer_epoch: -1, ..Default::default() };
            }
            Self::AddPartitionsToTxn(r) => {
                let batched =
                    r.results_by_transaction.iter_mut().flat_map(|t| &mut t.topic_results);
                let topics = batched.chain(&mut r.results_by_topic_v3_and_below);
                let partitions = topics.flat_map(|topic| &mut topic.results_by_partition);
                partitions.for_each(|partition| partition.partition_error_code = error_code);
            }
            Self::AddOffsetsToTxn(r) => r.error_code = error_code,
            Self::EndTxn(r) => *r = EndTxnResponse { error_code, ..Default::default() },
            Self::DescribeTransactions(r) => {
                for state in &mut r.transaction_states {
                    *state = failed(&state.transactional_id, error_code);
                }
            }
            Self::ListTransactions(r) => {
                *r = ListTransactionsResponse { error_code, ..Default::default() };
            }
        }
    }
}

/// The DescribeTransactions error entry for a transactional id.
pub(super) fn failed(id: &KafkaString, error_code: ErrorCode) -> TransactionState {
    TransactionState { error_code, transactional_id: id.clone(), ..Default::default() }
}

/// Converts a result to an error code. `first` is the first API version that supports
/// `PRODUCER_FENCED`. In earlier versions, that error becomes `INVALID_PRODUCER_EPOCH`, which older
/// clients understand (KIP-588).
pub(super) fn code<V>(
    result: &Result<V, ErrorCode>,
    version: ApiVersion,
    first: ApiVersion,
) -> ErrorCode {
    match ErrorCode::of(result) {
        ErrorCode::PRODUCER_FENCED if version < first => ErrorCode::INVALID_PRODUCER_EPOCH,
        code => code,
    }
}
