//! Frames, headers and pipelining.

use super::prelude::*;

rules!(
    /// A response echoes the correlation id of its request, whatever its value.
    #[api(API_VERSIONS)]
    fn any_correlation_id_is_echoed(t: &Session) {
        let mut connection = t.connect(&Route::Bootstrap);
        for id in [0, -1, i32::MAX, i32::MIN, 7, 7] {
            connection.next_correlation_id = id;
            connection.call(&api_versions(), t.version).ok();
        }
    }

    /// The client id may be null or empty.
    #[api(API_VERSIONS)]
    fn client_id_is_optional(t: &Session) {
        let mut connection = t.connect(&Route::Bootstrap);
        for id in [None, Some(String::new())] {
            connection.client_id = id;
            connection.call(&api_versions(), t.version).ok();
        }
    }

    /// A request may arrive in fragments, even within its size prefix.
    #[api(API_VERSIONS)]
    fn request_may_arrive_in_pieces(t: &Session) {
        let mut connection = t.connect(&Route::Bootstrap);
        let (call, frame) = connection.frame(&api_versions(), t.version);
        for piece in frame.chunks(3) {
            connection.write(piece);
            std::thread::sleep(Duration::from_millis(1));
        }
        connection.finish(call).ok();
    }

    /// Requests that arrive in one packet all get responses, in order.
    #[api(API_VERSIONS)]
    fn requests_may_share_a_packet(t: &Session) {
        let mut connection = t.connect(&Route::Bootstrap);
        let (calls, frames): (Vec<_>, Vec<_>) =
            (0..10).map(|_| connection.frame(&api_versions(), t.version)).unzip();
        connection.write(&frames.concat());
        for call in calls {
            connection.finish(call).ok();
        }
    }

    /// The response to a fast request does not overtake an earlier request that is still waiting.
    #[api(FETCH)]
    fn responses_keep_their_order(t: &Session) {
        let partition = t.partition();
        let mut connection = t.connect(&partition.route);
        let slow = connection.start(&partition.fetch(0).with("max_wait_ms", 100), t.version);
        let quick = connection.start(&api_versions(), 0);
        connection.finish(slow).ok();
        connection.finish(quick).ok();
    }

    /// Pipelined batches are appended in the order of their requests.
    #[api(PRODUCE)]
    fn pipelined_writes_keep_their_order(t: &Session) {
        let partition = t.filled(1);

        let mut connection = t.connect(&partition.route);
        let calls =
            [1, 2, 3, 4].map(|count| connection.start(&partition.produce(batch(count)), t.version));
        for (call, offset) in calls.into_iter().zip([1, 2, 4, 7]) {
            connection
                .finish(call)
                .one("responses.partition_responses")
                .ok()
                .is("base_offset", offset);
        }
    }

    /// An unknown tagged field in a request's header or body is ignored (KIP-482).
    #[api(API_VERSIONS, "3-4")]
    fn unknown_tag_is_ignored(t: &Session) {
        let mut connection = t.connect(&Route::Bootstrap);
        for parts in [[ONE_TAG, SOFTWARE, NO_TAGS], [NO_TAGS, SOFTWARE, ONE_TAG]] {
            let (call, frame) =
                connection.raw_frame(ApiKey::API_VERSIONS, t.version, &parts.concat());
            connection.write(&frame);
            connection.finish(call).ok();
        }
    }

    /// A response has no trailing bytes after its last field.
    #[api(METADATA, "1+")]
    fn response_has_no_trailing_bytes(t: &Session) {
        let mut connection = t.connect(&Route::Bootstrap);
        connection.call(&request!(METADATA { topics: EMPTY }), t.version).ok();
        if connection.trailing_bytes > 0 {
            fail(format!("Metadata: expected 0 trailing bytes, got {}", connection.trailing_bytes));
        }
    }

    /// A client that stalls within a frame does not hold up other clients.
    #[api(API_VERSIONS, "0")]
    fn half_a_frame_blocks_nobody(t: &Session) {
        let mut stalled = t.connect(&Route::Bootstrap);
        stalled.write(&[0, 0, 0, 100, 0, 18]);
        t.send(api_versions()).ok();
    }
);

const NO_TAGS: &[u8] = &[0];
/// An encoded tagged field section with one unknown field: tag 99, with two bytes of data.
const ONE_TAG: &[u8] = &[1, 99, 2, 0xca, 0xfe];
/// The body fields of an ApiVersions request: client software name `a` and version `1`, encoded as
/// compact strings.
const SOFTWARE: &[u8] = b"\x02a\x021";
