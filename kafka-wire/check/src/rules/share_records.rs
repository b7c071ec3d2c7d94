//! How the members of a share group acquire and acknowledge records (KIP-932).

use super::prelude::*;

rules!(
    /// A member's first fetch returns the acquired records with a delivery count of 1.
    #[api(SHARE_FETCH)]
    fn first_delivery_has_the_records(t: &Session) {
        let result = t.delivery(&t.worker(), &|fetch| fetch);
        result.get("acquired_records").at(0).is("first_offset", 0).is("delivery_count", 1);
        result.batches().records().each("value").equals(values(3));
    }

    /// In the mode `record_limit`, a member acquires only a part of a larger batch (KIP-1206).
    #[api(SHARE_FETCH, "2+")]
    fn record_limit_cuts_a_batch(t: &Session) {
        let limit = |fetch: Request| fetch.with("share_acquire_mode", 1).with("max_records", 1);
        let range = t.delivery(&t.worker(), &limit).one("acquired_records");
        range.is("first_offset", 0).is("last_offset", 0);
    }

    /// While a member holds records, another member gets only later ones.
    #[api(SHARE_FETCH)]
    fn held_records_are_locked(t: &Session) {
        let other = colleague(t, &t.holder());
        t.append(&other.partition, batch(1));
        t.delivery(&other, &|fetch| fetch).one("acquired_records").is("first_offset", 3);
    }

    /// A fetch that skips a session epoch gets INVALID_SHARE_SESSION_EPOCH.
    #[api(SHARE_FETCH)]
    fn session_counts_its_requests(t: &Session) {
        let worker = t.holder();
        t.send(worker.fetch().with("share_session_epoch", worker.session_epoch.get() + 1))
            .error(E::INVALID_SHARE_SESSION_EPOCH);
    }

    /// A fetch in a session that was never opened gets SHARE_SESSION_NOT_FOUND.
    #[api(SHARE_FETCH)]
    fn session_must_be_opened(t: &Session) {
        t.send(t.worker().fetch().with("share_session_epoch", 1)).error(E::SHARE_SESSION_NOT_FOUND);
    }

    /// A fetch can carry acknowledgements, whose error is reported in a separate field.
    #[api(SHARE_FETCH)]
    fn fetch_acknowledges(t: &Session) {
        let worker = t.holder();
        // The first record stays in flight, and no record comes back.
        let batches = [fields! { first_offset: 1, last_offset: 1, acknowledge_types: [ACCEPT] }];
        for code in [E::NONE, E::INVALID_RECORD_STATE] {
            let fetch = worker.fetch().with("acknowledgement_batches", &batches);
            t.in_turn(&worker, fetch).ok().is("acknowledge_error_code", code);
        }
    }

    /// A released record is delivered again, but accepted and rejected records are not.
    #[api(SHARE_ACKNOWLEDGE)]
    fn only_released_records_come_back(t: &Session) {
        let worker = t.holder();
        t.in_turn(&worker, worker.acknowledge(&[ACCEPT, REJECT, RELEASE])).ok();
        t.acquired(&worker, 1).equals([fields! { offset: 2, delivery_count: 2 }]);
    }

    /// Acknowledging a record that another member holds gets INVALID_RECORD_STATE.
    #[api(SHARE_ACKNOWLEDGE)]
    fn only_the_holder_acknowledges(t: &Session) {
        let other = colleague(t, &t.holder());
        t.send(other.fetch()).ok();
        other.session_epoch.set(1);
        t.in_turn(&other, other.acknowledge(&[ACCEPT])).error(E::INVALID_RECORD_STATE);
    }

    /// Closing a share session with epoch -1 releases the records that the member has not
    /// acknowledged.
    #[api(SHARE_ACKNOWLEDGE)]
    fn closing_releases_the_rest(t: &Session) {
        let worker = t.holder();
        let other = colleague(t, &worker);
        t.in_turn(&worker, worker.acknowledge(&[ACCEPT]).with("share_session_epoch", -1)).ok();
        t.acquired(&other, 2).each("offset").equals([1, 2]);
    }
);

/// Adds a second member to the share group of `worker`, and returns the new member.
fn colleague(t: &Session<'_>, worker: &Worker) -> Worker {
    let _step = t.step("joining a share group");
    let other = worker.colleague();
    t.enlist(&other);
    other
}
