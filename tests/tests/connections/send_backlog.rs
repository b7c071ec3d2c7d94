//! Tests the memory and the contents of a send buffer that rarely drains.
#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "tests fail by panicking")]

use std::io::IoSlice;

use bytes::{Buf, BufMut, Bytes, BytesMut};
use kafka_wire::frame::SendBuffer;

use crate::counting::usage;
use crate::seeded::Random;

const COPIED: Bytes = Bytes::from_static(&[1; 1023]);
const SHARED: Bytes = Bytes::from_static(&[2; 1024]);
/// The documented capacity of an empty buffer, plus its bookkeeping.
const SMALL: usize = 129 << 10;

/// Puts a frame that consists of `parts`, and that fails at its end unless `is_valid`.
fn put_frame(out: &mut SendBuffer, parts: &[Bytes], is_valid: bool) {
    let result = out.put_frame(|writer| {
        parts.iter().for_each(|part| writer.put_shared(part));
        if is_valid { Ok(()) } else { writer.put_length(usize::MAX) }
    });
    assert_eq!(result.is_ok(), is_valid);
}

#[test]
fn shared_value_is_dropped_with_its_last_byte() {
    let value = Bytes::from(vec![7; 5000]);
    let mut out = SendBuffer::new();
    out.put_bytes(&value);
    out.put_bytes(&COPIED);
    out.advance(value.len() - 1);
    assert!(!value.is_unique());
    out.advance(1);
    assert!(value.is_unique());
}

#[test]
fn steady_backlog_stops_allocating() {
    for parts in [&[COPIED][..], &[SHARED], &[COPIED, SHARED]] {
        for depth in [1, 300] {
            let mut out = SendBuffer::new();
            parts.iter().cycle().take(depth).for_each(|part| out.put_bytes(part));
            let mut pass_through = |count| {
                for part in parts.iter().cycle().take(count) {
                    out.put_bytes(part);
                    out.advance(part.len());
                }
            };
            let ((), first) = usage(|| pass_through(2000));
            assert!(first.peak <= SMALL + 4 * depth * COPIED.len(), "{first:?}");
            let ((), later) = usage(|| pass_through(5000));
            assert_eq!(later.calls, 0, "depth {depth}");
        }
    }
}

#[test]
fn memory_of_a_burst_or_failed_frame_is_freed_without_draining() {
    let parts: Vec<_> = [COPIED, SHARED].into_iter().cycle().take(10_000).collect();
    for is_valid in [true, false] {
        let mut out = SendBuffer::new();
        let ((), used) = usage(|| {
            out.put_bytes(&COPIED);
            put_frame(&mut out, &parts, is_valid);
            while out.remaining() > 2000 {
                out.advance(1500);
            }
            out.put_bytes(&COPIED);
        });
        assert!(used.held <= SMALL, "{used:?}");
    }
}

#[test]
fn compaction_moves_fewer_bytes_than_are_sent() {
    let mut out = SendBuffer::new();
    put_frame(&mut out, &vec![COPIED; 2000], true);
    let total = out.remaining();
    let mut moved = 0;
    while out.remaining() > 1500 {
        let unmoved = out.chunk()[1500..].as_ptr();
        out.advance(1500);
        assert_eq!(out.chunk().as_ptr(), unmoved, "only a put compacts");
        out.put_bytes(&Bytes::new());
        if out.chunk().as_ptr() != unmoved {
            moved += out.remaining();
        }
    }
    assert!(moved < total, "{moved} of {total}");
}

#[test]
fn random_operations_match_a_byte_queue() {
    let source: Bytes = (0..251).cycle().take(5000).collect();
    let size_mixes = [&[0, 1, 700, 1023][..], &[1024, 1500], &[0, 9, 1023, 1024, 4000]];
    for (seed, sizes) in (0..6).zip(size_mixes.iter().cycle()) {
        let mut random = Random(seed);
        let (mut out, mut model) = (SendBuffer::new(), BytesMut::new());
        for step in 1..3000 {
            let parts: Vec<_> = (0..random.below(4))
                .map(|_| source.slice(random.below(251)..).slice(..random.pick(sizes)))
                .collect();
            match random.below(4) {
                0 => put_frame(&mut out, &parts, false),
                1 => {
                    put_frame(&mut out, &parts, true);
                    let body = parts.concat();
                    model.put_u32(body.len().try_into().unwrap());
                    model.put_slice(&body);
                }
                _ => {
                    parts.iter().for_each(|part| out.put_bytes(part));
                    model.put_slice(&parts.concat());
                }
            }

            let chunk = out.chunk().len();
            let count = random.pick(&[0, 1, 900, chunk.saturating_sub(1), chunk, model.len() / 3]);
            let count = match step % 1400 {
                0 => model.len(),
                _ => count.min(model.len().saturating_sub(1)),
            };
            out.advance(count);
            model.advance(count);
            assert!(has_contents(&out, &model), "seed {seed}, step {step}");
        }
    }
}

fn has_contents(out: &SendBuffer, expected: &[u8]) -> bool {
    let mut slices = [IoSlice::new(&[]); 256];
    let count = out.chunks_vectored(&mut slices);
    let chunks: Vec<&[u8]> = slices[..count].iter().map(|slice| &**slice).collect();
    out.remaining() == expected.len() && chunks.concat() == expected && out.chunk() == &*slices[0]
}
