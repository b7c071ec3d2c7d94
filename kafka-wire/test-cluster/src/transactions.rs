//! Connects the transaction coordinator with the partitions and the groups.

use kafka_coordinator::transactions::{
    Marker, OFFSETS_TOPIC, Output, TransactionRequest, TransactionResponse, Write,
};
use kafka_wire::{ApiVersion, ErrorCode};

use crate::broker::State;
use crate::topics::TRANSACTIONS_TOPIC;

impl State {
    /// Asks the coordinator. Records and markers are written at once, so the answer never waits.
    pub(crate) fn ask_transactions<R: TryFrom<TransactionResponse>>(
        &mut self,
        version: ApiVersion,
        request: impl Into<TransactionRequest>,
    ) -> Result<R, ErrorCode> {
        // A transaction that has timed out ends first, so that the request does not meet it ending.
        let now = self.end_overdue();
        let exists = |topic: &str, index| self.topics.partition(topic, index).is_ok();
        self.transactions.handle(now, (), version, request.into(), exists);
        let response = match self.serve_transactions() {
            Some(Output::Answer { response, .. }) => response.try_into().ok(),
            _ => None,
        };
        response.ok_or(ErrorCode::UNKNOWN_SERVER_ERROR)
    }

    /// Asks the coordinator whether a write may open a transaction in its partition. Old clients do
    /// not know that an error may be `abortable`.
    pub(crate) fn verify(&mut self, write: &Write<'_>, abortable: bool) -> Result<(), ErrorCode> {
        let now = self.end_overdue();
        self.transactions.verify(now, (), write);
        match self.serve_transactions() {
            Some(Output::Verified { result: Err(ErrorCode::TRANSACTION_ABORTABLE), .. })
                if !abortable =>
            {
                Err(ErrorCode::INVALID_TXN_STATE)
            }
            Some(Output::Verified { result, .. }) => result,
            _ => Err(ErrorCode::UNKNOWN_SERVER_ERROR),
        }
    }

    /// Writes the coordinator's records and markers, and returns its answer if there is one.
    pub(crate) fn serve_transactions(&mut self) -> Option<Output<()>> {
        let mut answer = None;
        while let Some(output) = self.transactions.poll() {
            match output {
                Output::Store { transactional_id, record, mark } => {
                    self.store(TRANSACTIONS_TOPIC, &transactional_id, &[record], None);
                    self.transactions.stored(mark);
                }
                Output::WriteMarkers(markers) => {
                    for (topic, index) in &markers.partitions {
                        // The partition is deleted, or has a newer marker: neither needs this one.
                        let _ = self.write_marker(topic, *index, &markers.marker);
                    }
                    self.transactions.markers_written(self.now(), &markers);
                }
                Output::Answer { .. } | Output::Verified { .. } => answer = Some(output),
            }
        }
        answer
    }

    pub(crate) fn write_marker(
        &mut self,
        topic: &str,
        index: i32,
        marker: &Marker,
    ) -> Result<(), ErrorCode> {
        let now = self.now();
        let partition = self.topics.partition_mut(topic, index)?;
        partition.log.append_marker(marker, partition.epoch, now)?;
        partition.end_fetches();
        if topic == OFFSETS_TOPIC {
            self.groups.end_transaction(marker.producer_id, marker.committed);
        }
        Ok(())
    }

    /// Returns the time up to which all timeouts are served.
    fn end_overdue(&mut self) -> i64 {
        let now = self.now();
        self.transactions.advance(now);
        self.serve_transactions();
        now
    }
}
