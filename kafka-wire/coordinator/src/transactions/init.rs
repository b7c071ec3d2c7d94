//! InitProducerId: allocates producer ids, bumps epochs and fences earlier producers.

use kafka_wire::messages::{InitProducerIdRequest, InitProducerIdResponse};
use kafka_wire::{ApiVersion, ErrorCode};

use super::coordinator::Transactions;
use super::requests::code;
use super::state::{LAST_EPOCH, Status, Transaction};
use crate::{Producer, Timestamp};

/// The first InitProducerId version that supports `PRODUCER_FENCED`.
const KNOWS_FENCED: ApiVersion = 4;

impl<T> Transactions<T> {
    pub(super) fn init(
        &mut self,
        now: Timestamp,
        version: ApiVersion,
        request: &InitProducerIdRequest,
    ) -> InitProducerIdResponse {
        let result = self.try_init(now, request);
        let producer = result.unwrap_or(Producer { id: -1, epoch: -1 });
        InitProducerIdResponse {
            error_code: code(&result, version, KNOWS_FENCED),
            producer_id: producer.id,
            producer_epoch: producer.epoch,
            ..Default::default()
        }
    }

    fn try_init(
        &mut self,
        now: Timestamp,
        request: &InitProducerIdRequest,
    ) -> Result<Producer, ErrorCode> {
        // A producer that is recovering from an error sends its current id and epoch (KIP-360).
        let claimed = match (request.producer_id, request.producer_epoch) {
            (-1, -1) => None,
            (-1, _) | (_, -1) => return Err(ErrorCode::INVALID_REQUEST),
            (id, epoch) => Some(Producer { id, epoch }),
        };
        let Some(id) = &request.transactional_id else { return self.new_producer() };

        let timeout_ms = request.transaction_timeout_ms;
        if id.is_empty() {
            return Err(ErrorCode::INVALID_REQUEST);
        } else if request.enable2_pc {
            return Err(ErrorCode::TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
        } else if request.keep_prepared_txn {
            return Err(ErrorCode::UNSUPPORTED_VERSION);
        } else if !(1..=self.config.max_timeout_ms).contains(&timeout_ms) {
            return Err(ErrorCode::INVALID_TRANSACTION_TIMEOUT);
        }

        let next = match self.by_id.get(id).cloned() {
            None => Transaction::new(self.new_producer()?, timeout_ms),
            Some(old) => {
                let (producer, last_epoch) = self.take_over(now, id, &old, claimed)?;
                let previous_id = old.producer.id;
                let protocol = old.protocol;
                let mut next = Transaction {
                    previous_id,
                    last_epoch,
                    protocol,
                    retired_id: old.retired_id,
                    is_inherited: old.is_inherited,
                    ..Transaction::new(producer, timeout_ms)
                };
                if producer.id != previous_id {
                    self.retire(previous_id, &mut next);
                }
                next
            }
        };
        let producer = next.producer;
        self.write(now, id, next)?;
        Ok(producer)
    }

    /// Handles InitProducerId for an existing transactional id, and returns the producer id and
    /// epoch to issue. Also returns the epoch that the client sent, if any. The caller keeps that
    /// epoch to recognize a retry of this request.
    fn take_over(
        &mut self,
        now: Timestamp,
        id: &str,
        old: &Transaction,
        claimed: Option<Producer>,
    ) -> Result<(Producer, Option<i16>), ErrorCode> {
        let is_known = |claimed: Producer| {
            claimed.id == old.producer.id
                || (claimed.id == old.previous_id && claimed.epoch >= LAST_EPOCH)
                || old.has_missed_renewal(claimed)
                || old.is_ahead_of_markers(claimed)
        };
        if !claimed.is_none_or(is_known) {
            return Err(ErrorCode::PRODUCER_FENCED);
        }

        // The previous transaction must complete first. The client retries.
        if old.status == Status::Ongoing {
            self.fence(now, id)?;
        }
        if matches!(old.status, Status::Ongoing | Status::Ending { .. }) {
            return Err(ErrorCode::CONCURRENT_TRANSACTIONS);
        }

        match claimed.map(|claimed| claimed.epoch) {
            // A retry: the response with the new producer id was lost.
            epoch if claimed.is_some_and(|producer| old.has_missed_renewal(producer)) => {
                Ok((old.producer, epoch))
            }
            // A new producer, or the current one after an error, gets the next epoch.
            epoch if epoch.is_none_or(|epoch| epoch == old.producer.epoch) => {
                if self.needs_new_id(old) {
                    // Flink takes epoch 0 to mean that the transactional id was never used. So, as
                    // in Kafka, a new producer gets epoch 0 here only if the old producer id has
                    // run out of epochs.
                    let skips_zero = claimed.is_none() && old.producer.epoch < LAST_EPOCH;
                    let renewed =
                        Producer { id: self.new_producer_id()?, epoch: skips_zero.into() };
                    return Ok((renewed, epoch));
                }
                Ok((Producer { epoch: old.producer.epoch + 1, ..old.producer }, epoch))
            }
            // A retry: the response with the new epoch was lost.
            epoch if epoch == old.last_epoch => Ok((old.producer, epoch)),
            // Another producer has taken over since.
            _ => Err(ErrorCode::PRODUCER_FENCED),
        }
    }

    pub(super) fn new_producer(&mut self) -> Result<Producer, ErrorCode> {
        Ok(Producer { id: self.new_producer_id()?, epoch: 0 })
    }
}
