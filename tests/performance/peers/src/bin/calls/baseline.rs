//! The derive's overhead: our messages against handwritten code for a single version.
//!
//! The handwritten code checks no version, keeps no tagged fields, and has no useful errors.

mod end_quorum_epoch;
mod fetch;
mod wire;

use std::hint::black_box;

use ours::KafkaMessageOwned;
use peers::inputs;
use peers::row::{Input, Row, SCALES};

use wire::{Cursor, Room, Wire};

const HANDWRITTEN: &str = "single-version code";

pub fn time() {
    let calls = ["EndQuorumEpoch, decode", "EndQuorumEpoch, encode"];
    compare::<_, end_quorum_epoch::Request>(calls, "request v1", 1, inputs::end_quorum_epoch);

    let calls = ["Fetch, decode", "Fetch, encode"];
    let response = |scale| inputs::fetch_response(scale, 100);
    compare::<_, fetch::Response>(calls, "response v17, batches of 100 B", 17, response);
}

fn compare<M: KafkaMessageOwned, H: Wire>(
    [decode_call, encode_call]: [&'static str; 2],
    name: &'static str,
    version: i16,
    build: fn(usize) -> M,
) {
    for scale in SCALES {
        let message = build(scale);
        let bytes = message.to_bytes(version).unwrap();
        let input = Input { name, scale, bytes: bytes.len() };

        let decode = || Cursor::whole::<H>(black_box(&bytes)).unwrap();
        Row::new(decode_call, input, || M::from_bytes(black_box(&bytes), version).unwrap())
            .against(HANDWRITTEN, decode)
            .print();

        let (handwritten, mut theirs) = (decode(), Vec::new());
        let encode = |buf: &mut Vec<u8>| {
            // A reused buffer already has this length, so nothing is zeroed.
            buf.resize(black_box(&handwritten).size(), 0);
            handwritten.put(Room(buf));
        };
        encode(&mut theirs);
        assert_eq!(theirs, bytes);

        let mut ours = Vec::new();
        let row = Row::new(encode_call, input, || {
            ours.clear();
            black_box(&message).encode_into(version, black_box(&mut ours)).unwrap();
        });
        row.against(HANDWRITTEN, || encode(black_box(&mut theirs))).print();
    }
}
